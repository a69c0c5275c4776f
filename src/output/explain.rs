//! The list of rules, and their pages.

use clap::ValueEnum;
use itertools::Itertools;

use super::printer::{BOLD, CODE, Color, DIM, Printer, Style};
use crate::model::{Level, Levels, Profile, Rule};
use crate::rules;

/// The maximum width of prose, even on wider terminals.
const MAX_WIDTH: usize = 100;

/// All rules, by their level in the default profile. Outside a terminal, each takes one line, which is easier to search.
pub fn list(style: Style) -> String {
    let width = rules::all().map(|rule| rule.id.len()).max().unwrap_or(0);
    let group = |rule: &Rule| {
        (
            rule.levels.in_profile(Profile::default()),
            rule.levels == Levels::Undecided,
        )
    };
    style.render(|out| {
        for (level, is_undecided, title) in [
            (Level::Error, false, "errors: fail the check"),
            (
                Level::Error,
                true,
                "undecided: fail the check, because something cannot be compared",
            ),
            (
                Level::Warning,
                false,
                "warnings: fail the check with --deny, and most with --profile api",
            ),
            (
                Level::Info,
                false,
                "harmless changes: counted, and listed with --verbose",
            ),
            (
                Level::Off,
                false,
                "JSON: fail the check behind an HTTP route, or with --profile json or api",
            ),
        ] {
            out.paint(BOLD, title).end_paragraph();
            for rule in rules::all().filter(|rule| group(rule) == (level, is_undecided)) {
                print_prose(out, &format!("  {:width$}  ", rule.id), rule.summary);
            }
            out.end_line();
        }
        out.line("Run `protoward explain RULE` to show a page.");
    })
}

/// The page of a rule and its level in each profile: formatted on a terminal, and Markdown elsewhere.
pub fn page(rule: &Rule, style: Style) -> String {
    let level = |profile: &Profile| format!("- `{profile}`: {}\n", level(rule.levels, *profile));
    let levels: String = Profile::value_variants().iter().map(level).collect();
    let markdown = format!(
        "{}\n\n## Level in each profile\n\n{levels}",
        rule.page.trim_end()
    );
    if !style.color && style.width.is_none() {
        return markdown;
    }
    let width = style.width.map_or(MAX_WIDTH, |width| width.min(MAX_WIDTH));
    Style {
        width: Some(width),
        ..style
    }
    .render(|out| print_markdown(out, &markdown))
}

fn level(levels: Levels, profile: Profile) -> String {
    let exception = match (levels, profile) {
        (Levels::Break, Profile::Wire) => ", but info if no value or call is affected",
        (Levels::Break, Profile::Pulsar) => {
            ", but a warning for a topic if the broker accepts the change"
        }
        (Levels::Json, Profile::Wire | Profile::Standard) => ", but an error behind an HTTP route",
        (Levels::Json, Profile::Pulsar) => ", but a warning behind an HTTP route",
        _ => "",
    };
    format!("{}{exception}", levels.in_profile(profile))
}

/// Prints the Markdown that pages use: headings, paragraphs, lists, code, and tables of two columns.
fn print_markdown(out: &mut Printer, markdown: &str) {
    let mut lines = markdown.lines().peekable();
    while let Some(line) = lines.next() {
        if let Some(tag) = line.strip_prefix("```") {
            // In `proto writer`, the language is obvious, and the rest is a caption.
            if let Some((_, caption)) = tag.split_once(' ') {
                out.put("  ").paint(DIM, caption).end_line();
            }
            for code in lines.by_ref().take_while(|line| *line != "```") {
                out.paint(CODE, format!("    {code}").trim_end()).end_line();
            }
        } else if line.starts_with('#') {
            out.paint(BOLD, line.trim_start_matches(['#', ' ']))
                .end_line();
        } else if line.starts_with('|') {
            // A list fits any width, and needs neither the header nor the line below it.
            for row in std::iter::from_fn(|| lines.next_if(|line| line.starts_with('|'))).skip(1) {
                print_prose(
                    out,
                    "  - ",
                    &row.trim_matches(['|', ' ']).replace(" | ", ": "),
                );
            }
        } else if line.is_empty() {
            out.end_line();
        } else {
            let (marker, text) = list_item(line).unwrap_or(("", line));
            let more = std::iter::from_fn(|| lines.next_if(|line| continues_paragraph(line)));
            let text = std::iter::once(text).chain(more).map(str::trim).join(" ");
            let start = if marker.is_empty() {
                String::new()
            } else {
                format!("{marker:>3} ")
            };
            print_prose(out, &start, &text);
        }
    }
}

/// The `-` or `12.` at the start of a list item, and the text after it.
fn list_item(line: &str) -> Option<(&str, &str)> {
    let is_number = |marker: &str| {
        marker
            .strip_suffix('.')
            .is_some_and(|it| it.parse::<u32>().is_ok())
    };
    line.split_once(' ')
        .filter(|(marker, _)| *marker == "-" || is_number(marker))
}

fn continues_paragraph(line: &str) -> bool {
    !(line.is_empty()
        || line.starts_with(['#', '|'])
        || line.starts_with("```")
        || list_item(line).is_some())
}

/// Prints a text after `start`, and indents its further lines as far. Backticks become color.
fn print_prose(out: &mut Printer, start: &str, text: &str) {
    out.put(start);
    for (at, piece) in text.split('`').enumerate() {
        out.paint(if at % 2 == 1 { CODE } else { Color::new() }, piece);
    }
    out.wrap(start.len());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_on_a_terminal() {
        let page = "# A\n\nOne\ntwo.\n\n- x\n  y\n1. n\n\n| a | b |\n|---|---|\n| `c` | d |\n\n```proto writer\n# no\n\n```\nend";
        let expected = "A\n\nOne two.\n\n  - x y\n 1. n\n\n  - c: d\n\n  writer\n    # no\n\nend\n";
        assert_eq!(
            Style::default().render(|out| print_markdown(out, page)),
            expected
        );
    }
}
