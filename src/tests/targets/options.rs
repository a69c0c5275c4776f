//! Fuzz targets for options. Each input line is a fragment inserted into a source template, so that
//! most mutations reach the rules instead of causing syntax errors.

use super::check_texts;
use crate::output::{Format, ReportView};
use crate::tests::render;
use crate::{CheckReport, Finding};

/// The old and the new `google.api.http` of a method, without the outer braces. Returns whether a route breaks.
pub(crate) fn routes(bytes: &[u8]) -> bool {
    const FIELDS: &str = "string id = 1; string name = 2; M part = 3;";
    const EDITED_FIELDS: &str = "string key = 1; M part = 3; string name = 4;";
    let source = |fields: &str, route: &str, more: &str| {
        let method = format!(
            "rpc Get(M) returns (M) {{ option (google.api.http) = {{ {route}\n}}; {more} }}"
        );
        format!("syntax = 'proto3'; message M {{ {fields} }} service S {{ {method} }}")
    };
    let is_route = |finding: &Finding| finding.rule.id == "HTTP_ROUTE_CHANGED";
    let [old, new] = lines(bytes);
    // A semicolon could end the option early.
    if old.contains(';') {
        return false;
    }
    let before = source(FIELDS, &old, "");

    // Routes are only read if some option differs.
    let same = check_texts(
        &before,
        source(FIELDS, &old, "option idempotency_level = IDEMPOTENT;"),
    );
    assert!(
        !same.findings().any(is_route),
        "a route breaks itself: {same:#?}"
    );

    let kept = check_texts(
        &before,
        source(
            FIELDS,
            &format!("get: '/**' additional_bindings {{ {old}\n}}"),
            "",
        ),
    );
    for finding in kept.findings().filter(|finding| is_route(finding)) {
        assert!(
            finding.description.message.contains("malformed"),
            "the route was kept: {finding:#?}"
        );
    }

    let reports =
        [FIELDS, EDITED_FIELDS].map(|fields| check_texts(&before, source(fields, &new, "")));
    let report: CheckReport = reports.into_iter().collect();
    render(Format::Text, ReportView::Check(&report));
    report.findings().any(is_route)
}

/// The type of a field, its old and its new options, and the other statements of the old and the new message. Returns whether
/// validation is tighter.
pub(crate) fn validation(bytes: &[u8]) -> bool {
    let [field_type, old, new, old_rest, new_rest] = lines(bytes);
    // These could end the field early or comment out part of it.
    if [&field_type, &old, &new]
        .iter()
        .any(|line| line.contains(';') || line.contains("/*"))
    {
        return false;
    }
    let source = |options: &str, rest: &str| {
        let field = format!("{field_type}\nf = 1 [{options}\n];");
        format!("syntax = 'proto3'; enum E {{ A = 0; B = 2; }} message M {{ {field} {rest}\n}}")
    };
    let is_tighter = |finding: &Finding| finding.rule.id == "VALIDATION_TIGHTENED";
    let (before, after) = (source(&old, &old_rest), source(&new, &new_rest));

    // Rules are only read if the field or the message differs.
    let options = format!("(google.api.field_behavior) = IMMUTABLE, {old}");
    let rest = format!("option no_standard_descriptor_accessor = true; {old_rest}");
    let same = check_texts(&before, source(&options, &rest));
    assert!(
        !same.findings().any(is_tighter),
        "rules are tighter than themselves: {same:#?}"
    );

    let report = check_texts(&before, &after);
    render(Format::Text, ReportView::Check(&report));
    // An example inside `f` means that the old options skipped its message, and so rejected less.
    let is_about_value = |finding: &Finding| {
        let consequence = finding.description.consequence.as_ref();
        finding.element == "M.f" && consequence.is_some_and(|text| !text.contains("`f."))
    };
    if report
        .findings()
        .any(|finding| is_tighter(finding) && is_about_value(finding))
    {
        let from_nothing = check_texts(source("json_name = 'f'", &old_rest), &after);
        let is_undecided = |finding: &Finding| finding.rule.id == "OPTION_CHANGED";
        assert!(
            from_nothing
                .findings()
                .any(|finding| is_tighter(finding) || is_undecided(finding)),
            "the new rules refuse nothing: {report:#?}"
        );
    }
    report.findings().any(is_tighter)
}

/// The first `N` lines, padded with empty strings.
fn lines<const N: usize>(bytes: &[u8]) -> [String; N] {
    let mut lines = bytes.split(|byte| *byte == b'\n');
    std::array::from_fn(|_| String::from_utf8_lossy(lines.next().unwrap_or_default()).into_owned())
}
