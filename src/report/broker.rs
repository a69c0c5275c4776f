//! For each topic, the line that the broker would print (contract, section 3).

use std::fmt::Write as _;
use std::io;

use crate::history::{Occurrence, Report};
use crate::rules::{Facts, MAX_VALUE, Rule, cut};

/// The longest path, in UTF-16 units.
const MAX_PATH: usize = 768;
/// The longest line.
const MAX_LINE: usize = 2_048;

/// Writes one line for each topic that the broker would refuse: its first finding.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(report: &Report, out: &mut dyn io::Write) -> io::Result<()> {
    for subject in &report.subjects {
        if let Some(finding) = subject.findings.first() {
            writeln!(out, "{}", line(finding.rule, &finding.occurrences[0]))?;
        }
    }
    Ok(())
}

/// The broker's line for an occurrence.
pub(super) fn line(rule: Option<&Rule>, occurrence: &Occurrence) -> String {
    let mut out = String::new();
    if let (Some(text), true) = (&occurrence.text, occurrence.is_whole_line) {
        return text.clone();
    }
    if let Some(rule) = rule {
        out += rule.id;
        out += ": ";
        // Refusals that are not a rule do not name the version.
        if let Some(version) = occurrence.existing.as_ref().and_then(|version| version.number) {
            put(&mut out, format_args!("existingSchemaVersion={version}, "));
        }
    }
    match (&occurrence.facts, &occurrence.text) {
        (Some(facts), _) => out += &comparison(occurrence, facts),
        (None, Some(text)) => match occurrence.schema() {
            Some(schema) => put(&mut out, format_args!("schema={}, detail={text}", schema.name())),
            None => out += text,
        },
        (None, None) => put(&mut out, format_args!("strategy={}", value(&occurrence.strategy))),
    }
    cut(&out, MAX_LINE)
}

fn comparison(occurrence: &Occurrence, facts: &Facts) -> String {
    let mut out = format!("strategy={}", value(&occurrence.strategy));
    if let Some(direction) = occurrence.direction {
        put(&mut out, format_args!(", direction={}", direction.name()));
    }
    if let Some(fingerprint) = occurrence.fingerprint {
        put(&mut out, format_args!(", existingSchemaSha256={fingerprint}"));
    }
    if let Some(schema) = occurrence.schema() {
        put(&mut out, format_args!(", schema={}", schema.name()));
    }
    put(&mut out, format_args!(", path={}", path(occurrence.path.as_deref().unwrap_or_default())));
    if let Some(field) = occurrence.field {
        put(&mut out, format_args!(", field={field}"));
    }
    match facts {
        Facts::Change { writer, reader } => {
            put(&mut out, format_args!(", writer={}, reader={}", value(writer), value(reader)));
        }
        Facts::Unsupported { side, detail } => {
            let detail = value(&detail.to_string());
            put(&mut out, format_args!(", side={}, detail={detail}", side.name()));
        }
        Facts::Limit { work, limit } => put(&mut out, format_args!(", work={work}, limit={limit}")),
    }
    out
}

/// Shortens a path as the broker does.
pub(super) fn path(path: &str) -> String {
    cut(path, MAX_PATH)
}

/// Shortens a value as the broker does.
pub(super) fn value(value: &str) -> String {
    cut(value, MAX_VALUE)
}

fn put(out: &mut String, text: std::fmt::Arguments<'_>) {
    // Writing to a string cannot fail.
    let _ = out.write_fmt(text);
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::history::{Direction, Role, Version};
    use crate::rules::{self, Side};
    use crate::source::Fingerprint;

    fn occurrence(path: &str, writer: &str, reader: &str) -> Occurrence {
        Occurrence {
            direction: Some(Direction::Backward),
            fingerprint: Some(Fingerprint([0xab; 32])),
            path: Some(path.to_owned()),
            field: Some(1),
            facts: Some(Facts::Change { writer: writer.to_owned(), reader: reader.to_owned() }),
            ..Occurrence::before_comparison("FULL")
        }
    }

    fn version(number: u64) -> Version {
        Version { number: Some(number), label: String::new() }
    }

    #[test]
    fn a_line_has_the_order_of_the_contract() {
        let rule = Some(&rules::type_changed::RULE);
        let mut it = occurrence("ex.A.x", "INT32", "STRING");
        let hex = "ab".repeat(32);
        let rest = format!(
            "strategy=FULL, direction=BACKWARD, existingSchemaSha256={hex}, path=ex.A.x, field=1, writer=INT32, reader=STRING"
        );
        assert_eq!(line(rule, &it), format!("TYPE_CHANGED: {rest}"));
        it.existing = Some(version(7));
        assert_eq!(line(rule, &it), format!("TYPE_CHANGED: existingSchemaVersion=7, {rest}"));
    }

    #[test]
    fn an_unsupported_construct_names_its_schema() {
        let rule = Some(&rules::unsupported_feature::RULE);
        let detail = crate::schema::Unsupported::Extensible;
        let mut it = occurrence("ex.A", "", "");
        (it.field, it.facts) = (None, Some(Facts::Unsupported { side: Side::Reader, detail }));
        let end = "side=reader, detail=extension range or MessageSet";
        assert!(line(rule, &it).ends_with(&format!("schema=proposed, path=ex.A, {end}")));
        it.direction = Some(Direction::Forward);
        assert!(line(rule, &it).ends_with(&format!("schema=existing, path=ex.A, {end}")));
    }

    #[test]
    fn values_paths_and_lines_are_cut_in_utf16_units() {
        let units = |text: &str| text.encode_utf16().count();
        let rule = Some(&rules::type_changed::RULE);
        let text = line(rule, &occurrence(&"p".repeat(769), &"\u{1f600}".repeat(200), &"r".repeat(256)));
        assert!(text.contains(&format!("path={}..., field", "p".repeat(765))));
        assert!(text.contains(&format!(
            "writer={}?..., reader={}",
            "\u{1f600}".repeat(126),
            "r".repeat(256)
        )));
        assert!(units(&text) <= 2_048);
        let text = Some("x".repeat(3_000));
        assert_eq!(units(&line(rule, &Occurrence { text, ..Occurrence::before_comparison("") })), 2_048);
    }

    #[test]
    fn lines_before_a_comparison_are_short() {
        let rule = Some(&rules::schema_reconstruction_failed::RULE);
        let text = Some("invalid native descriptor".to_owned());
        let mut it = Occurrence { text, ..Occurrence::before_comparison("FULL") };
        assert_eq!(line(rule, &it), "SCHEMA_RECONSTRUCTION_FAILED: invalid native descriptor");
        it.existing = Some(version(2));
        assert_eq!(
            line(rule, &it),
            "SCHEMA_RECONSTRUCTION_FAILED: existingSchemaVersion=2, invalid native descriptor"
        );
        assert_eq!(line(None, &it), "invalid native descriptor");
        let rule = Some(&rules::unsupported_feature::RULE);
        (it.text, it.unsupported) = (Some("why".to_owned()), Some(Role::Existing));
        assert_eq!(
            line(rule, &it),
            "UNSUPPORTED_FEATURE: existingSchemaVersion=2, schema=existing, detail=why"
        );
        let rule = Some(&rules::unknown_strategy::RULE);
        assert_eq!(line(rule, &Occurrence::before_comparison("HALF")), "UNKNOWN_STRATEGY: strategy=HALF");
    }
}
