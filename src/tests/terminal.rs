//! Terminal output: widths, colors, and unusual source lines. Piped output is never wrapped.

use std::fmt::Write as _;

use super::snapshot::snapshot;
use crate::output::explain::page;
use crate::output::{self, Format, Style};
use crate::vfs::RepoPaths;
use crate::{Source, Strategy, Subject, check, rules};

fn order(fields: &str) -> String {
    format!("syntax = \"proto3\";\npackage shop;\nmessage Order {{\n{fields}\n}}\n")
}

fn plain(width: usize) -> Style {
    Style {
        width: Some(width),
        ..Style::default()
    }
}

fn colored(width: usize) -> Style {
    Style {
        color: true,
        ..plain(width)
    }
}

/// Renders the report for two sources.
fn report(old: String, new: String, style: Style) -> String {
    let subject = Subject::new(
        Source::text("new.proto", new),
        [Source::text("old.proto", old)],
    );
    let report = check(&Subject {
        strategy: Some(Strategy::Backward),
        ..subject
    });
    output::render(
        output::ReportView::Check(&report),
        Format::Text,
        style,
        &RepoPaths::default(),
    )
}

/// Tricky source lines: description, old line, new line.
const LINES: [(&str, &str, &str); 8] = [
    ("tabs", "\t\tint32\tid = 1;", "\t\tstring\tid = 1;"),
    ("CR LF", "  int32 id = 1;\r", "  string id = 1;\r"),
    (
        "wide characters",
        "  /* 注文番号 */ int32 id = 1;",
        "  /* 注文番号 */ string id = 1;",
    ),
    (
        "combining characters",
        "  /* e\u{301} */ int32 id = 1;",
        "  /* e\u{301} */ string id = 1;",
    ),
    (
        "an emoji of several characters",
        "  /* 👩\u{200d}🔧 */ int32 id = 1;",
        "  /* 👩\u{200d}🔧 */ string id = 1;",
    ),
    (
        "characters that reverse text",
        "  /* \u{202e}esrever\u{2066} */ int32 id = 1;",
        "  /* \u{202e}\u{200f} */ string id = 1;",
    ),
    (
        "control characters",
        "  /* \u{1b}[31m \u{7} \u{9b} */ int32 id = 1;",
        "  /* \u{1b}]0;x\u{7} */ string id = 1;",
    ),
    ("a byte order mark", "int32 id=1;", "string id=1;"),
];

#[test]
fn unusual_source_lines() {
    let mut out = String::new();
    for (what, old, new) in LINES {
        let mark = if what == "a byte order mark" {
            "\u{feff}"
        } else {
            ""
        };
        let [old, new] = [old, new].map(|fields| format!("{mark}{}", order(fields)));
        writeln!(out, "## {what}\n\n{}", report(old, new, plain(80))).expect("memory");
    }
    let fields = (2..170)
        .map(|number| format!("int32 f{number} = {number};"))
        .collect::<Vec<_>>()
        .join(" ");
    let long = "very_".repeat(30);
    for (what, fields) in [
        ("a long line", fields),
        ("a long name", format!("int32 {long}long = 2;")),
    ] {
        let text = report(
            order(&fields),
            order(&fields.replacen("int32", "string", 1)),
            plain(60),
        );
        writeln!(out, "## {what}\n\n{text}").expect("memory");
    }
    snapshot("tests/snapshots/text/lines.txt", &out);
}

#[test]
fn colors_do_not_change_how_a_report_is_wrapped() {
    let shown = |style| {
        report(
            order("int32 id = 1; int32 gone = 2;"),
            order("string id = 1;"),
            style,
        )
    };
    assert_ne!(shown(colored(50)), shown(plain(50)));
    assert_eq!(without_colors(&shown(colored(50))), shown(plain(50)));
    // The summary is never wrapped, so that scripts can find it.
    assert!(
        shown(plain(50))
            .lines()
            .rev()
            .skip(1)
            .all(|line| line.chars().count() <= 50),
        "{}",
        shown(plain(50))
    );
}

#[test]
fn terminals_get_wrapped_text_without_markup() {
    for rule in rules::all() {
        for width in [40, 80, 300] {
            let text = page(rule, plain(width));
            let code = |line: &&str| line.starts_with("    ");
            for line in text.lines().filter(|line| !code(line)) {
                assert!(
                    !line.starts_with('#') && !line.contains('`') && !line.contains("**"),
                    "{}: {line}",
                    rule.id
                );
                // Tables and long words are not wrapped.
                let is_prose = line.trim_start().contains(' ')
                    && (!line.contains("  ") || line.starts_with(' '));
                assert!(
                    !is_prose || line.chars().count() <= width.min(100),
                    "{}: {line}",
                    rule.id
                );
            }
            assert_eq!(text.lines().next(), Some(rule.id));
        }
        assert_eq!(
            without_colors(&page(rule, colored(80))),
            page(rule, plain(80)),
            "{}: colors do not change the layout",
            rule.id
        );
        assert!(page(rule, Style::default()).starts_with(rule.page));
    }
}

fn without_colors(text: &str) -> String {
    let mut parts = text.split("\u{1b}[");
    let first = parts.next().unwrap_or_default().to_owned();
    parts.fold(first, |out, part| {
        out + part.split_once('m').map_or("", |(_, rest)| rest)
    })
}
