//! Every format stays well-formed for arbitrary names and text, and cannot be used to inject
//! terminal or CI runner commands.

use std::sync::Arc;

use pulldown_cmark::{Event, Options, Parser, Tag};
use serde_json::Value;

use super::{Random, repeat, sample};
use crate::model::{Description, ErrorKind, InputError, Location, Origin, Version};
use crate::output::{Format, ReportView};
use crate::tests::schemas::subject;
use crate::{CheckReport, Status, Strategy, check};

fn written(format: Format, report: &CheckReport) -> String {
    crate::tests::render(format, ReportView::Check(report)).stdout
}

/// Delimiters of lines, commands, elements and attributes, and terminal control sequences.
const SPECIAL: [&str; 29] = [
    "|",
    "`",
    "\\",
    "<b>",
    "[a](b)",
    "**",
    "# ",
    "\n",
    "\r\n",
    "::error::",
    "##[error]",
    "%",
    "%0A",
    ",",
    "<",
    "]]>",
    "&",
    "\"",
    "'",
    "\0",
    "\u{1b}[31m",
    "\u{85}",
    "\u{2028}",
    "\u{ffff}",
    "\u{202e}",
    "../",
    "git:",
    "é",
    "😀",
];

fn text(random: &mut Random) -> String {
    let count = random.below(6);
    let piece = |_| match random.below(2) {
        0 => (*random.pick(&SPECIAL)).to_owned(),
        _ => char::from_u32(number(random) % 0x11_0000)
            .unwrap_or('x')
            .to_string(),
    };
    (0..count).map(piece).collect()
}

fn number(random: &mut Random) -> u32 {
    u32::try_from(random.next() % (1 << 32)).expect("32 bits")
}

/// A random location, possibly invalid or out of range for its line.
fn location(random: &mut Random) -> Option<Location> {
    let mut place = || {
        if random.below(5) == 0 {
            number(random)
        } else {
            number(random) % 20
        }
    };
    let [line, column, end_line, end_column] = [place(), place(), place(), place()];
    let line_text = (random.below(2) == 0).then(|| text(random).into());
    let file = Origin::Path(text(random));
    (random.below(4) > 0).then_some(Location {
        file,
        line,
        column,
        end_line,
        end_column,
        text: line_text,
    })
}

/// Two findings, an error and a note.
fn report(random: &mut Random) -> CheckReport {
    let schema = |kind| format!("syntax = 'proto3'; message M {{ {kind} a = 1; {kind} b = 2; }}");
    let mut report = check(&subject(
        Strategy::Full,
        None,
        ["int32", "string"].map(schema),
    ));
    let [label, root, text, other] = [text(random), text(random), text(random), text(random)];
    let location = location(random);
    let version = |name: &str| Arc::new(Version::new(Origin::Path(name.to_owned()), None));
    let result = &mut report.subjects[0];
    for (at, finding) in result.subject.findings.iter_mut().enumerate() {
        finding.element = format!("{other}{at}");
        let description = Description::new(format!("{text}{at}"), &other).labels(&text, &other);
        finding.description = Description {
            difference: Some(root.clone()),
            ..description.consequence(&text)
        };
        finding.location.clone_from(&location);
        for occurrence in &mut finding.occurrences {
            occurrence.existing = Some(version(&other));
            occurrence.location.clone_from(&location);
            (occurrence.facts.path, occurrence.broker_line) =
                (Some(text.clone()), Some(text.clone()));
        }
    }
    result
        .subject
        .comparisons
        .iter_mut()
        .for_each(|comparison| comparison.existing = version(&other));
    result.subject.findings[1].status = Status::Accepted(crate::model::Acceptance {
        reason: text.clone(),
        file: Some(text.clone().into()),
    });
    (
        result.subject.name,
        result.subject.root,
        result.subject.proposed,
    ) = (Some(text.clone()), Some(root), version(&label));
    let error = InputError::new(ErrorKind::InvalidSchema, &Origin::Path(label), &text).help(other);
    result
        .subject
        .diagnostics
        .push(InputError { location, ..error });
    result.broker_line = Some(text.clone());
    result.subject.diagnostics.note(text);
    report
}

#[test]
fn every_format_stays_well_formed() {
    repeat(sample(150), |random| {
        let report = report(random);
        for format in [Format::Json, Format::Gitlab] {
            assert!(serde_json::from_str::<Value>(&written(format, &report)).is_ok());
        }
        check_uris(&serde_json::from_str(&written(Format::Sarif, &report)).expect("JSON"));
        let xml = written(Format::Junit, &report);
        assert!(roxmltree::Document::parse(&xml).is_ok(), "{xml}");

        let github = written(Format::Github, &report);
        let lines: Vec<_> = github
            .split(['\n', '\r'])
            .filter(|line| !line.is_empty())
            .collect();
        assert_eq!(lines.len(), 5, "four commands and a summary: {github}");
        assert!(
            lines[..4].iter().all(|line| line.starts_with("::")),
            "{github}"
        );
        assert!(lines[4].starts_with("protoward: "), "{github}");

        check_markdown(&written(Format::Markdown, &report));

        let is_control =
            |c: char| c.is_control() && c != '\n' || ('\u{202a}'..='\u{202e}').contains(&c);
        for format in [Format::Text, Format::Short, Format::Broker] {
            let rendered = crate::tests::render(format, ReportView::Check(&report));
            let text = rendered.stdout + &rendered.stderr;
            assert!(!text.contains(is_control), "{text:?}");
        }
        assert_eq!(written(Format::Short, &report).lines().count(), 3);
    });
}

/// Asserts that an independent parser sees only our own markup, with two error rows and one row for
/// the accepted break.
fn check_markdown(markdown: &str) {
    let (mut rows, mut headings) = (0, 0);
    for event in Parser::new_ext(markdown, Options::ENABLE_TABLES) {
        match event {
            Event::Start(Tag::TableRow) => rows += 1,
            Event::Start(Tag::Heading { .. }) => headings += 1,
            Event::Start(Tag::Link { dest_url, .. }) => {
                assert!(dest_url.contains("#L"), "{markdown}");
            }
            Event::Html(html) | Event::InlineHtml(html) => {
                assert!(
                    ["<br>", "<code>", "</code>"].contains(&&*html),
                    "{markdown}"
                );
            }
            _ => {}
        }
    }
    assert_eq!((rows, headings), (3, 2), "{markdown}");
    let mut table = markdown.lines().filter(|line| line.starts_with('|'));
    assert!(
        table.all(|line| line.matches('|').count() == 3),
        "{markdown}"
    );
}

/// URIs must not contain special characters.
fn check_uris(sarif: &Value) {
    let mut next = vec![sarif];
    while let Some(value) = next.pop() {
        match value {
            Value::Object(members) => next.extend(members.values()),
            Value::Array(items) => next.extend(items),
            _ => {}
        }
        if let Some(uri) = value.get("uri").and_then(Value::as_str) {
            let is_plain = |c: char| c.is_ascii_alphanumeric() || "-._~/%".contains(c);
            assert!(
                uri.strip_prefix("file:")
                    .unwrap_or(uri)
                    .chars()
                    .all(is_plain),
                "{uri}"
            );
        }
    }
}

#[test]
fn every_format_reports_run_level_findings() {
    let schema = |kind| format!("syntax = 'proto3'; message M {{ {kind} a = 1; }}");
    let run = |kinds: [&'static str; 2]| check(&subject(Strategy::Full, None, kinds.map(schema)));
    let mut finding = run(["int32", "string"]).subjects[0]
        .subject
        .findings
        .remove(0);
    finding.occurrences.truncate(1);
    finding.occurrences[0].existing = None;
    finding.occurrences[0].broker_line = None;

    let mut report = run(["int32", "int32"]);
    report.findings.push(finding);
    assert_eq!(report.verdict(), crate::Verdict::Incompatible);

    for &format in <Format as strum::VariantArray>::VARIANTS {
        let rendered = crate::tests::render(format, ReportView::Check(&report));
        let text = rendered.stdout + &rendered.stderr;
        assert!(text.contains("from int32 to string"), "{format}: {text}");
    }

    let json: Value = serde_json::from_str(&written(Format::Json, &report)).expect("JSON");
    assert_eq!(json["findings"][0]["element"], "M.a");
    assert_eq!(json["summary"]["errors"], 1);

    let total = "1 breaking change about unchecked files";
    assert!(written(Format::Github, &report).trim_end().ends_with(total));
    assert!(written(Format::Text, &report).contains("1 breaking change"));
    report.subjects.clear();
    assert!(written(Format::Text, &report).contains(&format!("0 subjects; {total}")));
}
