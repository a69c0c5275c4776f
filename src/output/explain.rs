//! The output of `protoward explain`: the list of rules, and their pages.

use std::iter::Peekable;
use std::str::Lines;

use strum::EnumMessage;

use crate::model::{Choice, Level, Profile, Rule, RuleClass, Strategy};
use crate::output::parts::printer::{Color, Printer, Style};
use crate::rules;

/// The maximum width of prose, even on wider terminals.
const MAX_WIDTH: usize = 100;
const CODE_FENCE: &str = "```";

/// Returns the title of the section of the list that has `rule`.
fn section_of(rule: &Rule) -> &'static str {
    let [errors, harm, undecided, warnings, info, json] = SECTIONS;
    match rule.class.in_profile(Profile::default()) {
        _ if rule.class == RuleClass::Undecided => undecided,
        _ if rule.can_show_harm => harm,
        Level::Error => errors,
        Level::Warning => warnings,
        Level::Info => info,
        Level::Off => json,
    }
}

const SECTIONS: [&str; 6] = [
    "errors: fail the check",
    "errors if a value or a call is harmed, and otherwise warnings",
    "undecided: fail the check, because something cannot be compared",
    "warnings: fail the check with --deny, and most with --profile api",
    "info: counted, and listed with --verbose",
    "JSON: fail the check behind an HTTP route, or with --profile json or api",
];

/// Lists all rules with their summaries, grouped by level in the default profile.
///
/// When not writing to a terminal, each rule stays on one line for easy searching.
pub fn list(style: Style) -> String {
    let id_width = rules::all().map(|rule| rule.id.len()).max().unwrap_or(0);

    style.render(|out| {
        for section in SECTIONS {
            out.paint(Color::Bold, section).end_paragraph();
            for rule in rules::all().filter(|rule| section_of(rule) == section) {
                let id_column = format!("  {:id_width$}  ", rule.id);
                print_prose(out, &id_column, rule.summary);
            }
            out.end_line();
        }
        out.put("Run `protoward explain RULE` for details on a rule, or `protoward explain PIP-246` for the core.")
            .wrap(0);
    })
}

/// Returns a rule's page, followed by its level in each profile.
pub fn page(rule: &Rule, style: Style) -> String {
    let page = rule.page.trim_end();
    let mut markdown = format!("{page}\n\n## Level in each profile\n\n");
    for profile in Profile::listed() {
        let item = format!("- `{profile}`: {}\n", describe_level(rule, profile));
        markdown += &item;
    }
    document(&markdown, style)
}

/// Returns the meaning of a strategy, followed by a page about all of them.
pub fn strategy(strategy: Strategy, style: Style) -> String {
    let meaning = strategy.get_documentation().unwrap_or_default().trim();
    let page = include_str!("strategies.md");
    document(&format!("# {strategy}\n\n{meaning}\n\n{page}"), style)
}

/// Formats a page for terminals, and leaves it as Markdown otherwise.
pub fn document(markdown: &str, style: Style) -> String {
    let is_terminal = style.color || style.width.is_some();
    if !is_terminal {
        return markdown.to_owned();
    }

    let width = style.width.unwrap_or(MAX_WIDTH).min(MAX_WIDTH);
    let page_style = Style {
        width: Some(width),
        ..style
    };
    page_style.render(|out| print_markdown(out, markdown))
}

/// Describes a rule's level in a profile, including any exception: `off, but an error behind an
/// HTTP route`.
fn describe_level(rule: &Rule, profile: Profile) -> String {
    let level = rule.class.in_profile(profile);
    if rule.can_show_harm && level < RuleClass::Loss.in_profile(profile) {
        return format!("error if a value or a call is harmed, and otherwise {level}");
    }
    let exception = match (rule.class, profile) {
        (RuleClass::Break, Profile::Wire) => ", but info if no value or call is affected",
        (RuleClass::Break, Profile::Pulsar) => {
            ", but a warning for a topic if the broker accepts the change"
        }
        (RuleClass::Json, Profile::Wire | Profile::Standard | Profile::Confluent) => {
            ", but an error behind an HTTP route"
        }
        (RuleClass::Json, Profile::Pulsar)
        | (
            RuleClass::Removal,
            Profile::Wire | Profile::Standard | Profile::Confluent | Profile::Pulsar,
        ) => ", but a warning behind an HTTP route",
        _ => "",
    };
    format!("{level}{exception}")
}

/// Formats Markdown for a terminal. Supports only the syntax used in rule pages: headings,
/// paragraphs, lists, code and two-column tables.
fn print_markdown(out: &mut Printer, markdown: &str) {
    let mut lines = markdown.lines().peekable();
    while let Some(line) = lines.next() {
        if let Some(tag) = line.strip_prefix(CODE_FENCE) {
            print_code_block(out, tag, &mut lines);
        } else if line.starts_with('#') {
            let heading = line.trim_start_matches(['#', ' ']);
            out.paint(Color::Bold, heading).end_line();
        } else if is_table_row(line) {
            print_table_as_list(out, &mut lines);
        } else if line.is_empty() {
            out.end_line();
        } else {
            print_paragraph(out, line, &mut lines);
        }
    }
}

/// Prints a code block, consuming lines through the closing fence. `tag` is the opening fence's
/// info string.
fn print_code_block(out: &mut Printer, tag: &str, lines: &mut Peekable<Lines<'_>>) {
    // In a tag such as `proto writer`, drop the language and use the rest as a caption.
    if let Some((_language, caption)) = tag.split_once(' ') {
        out.put("  ").paint(Color::Dim, caption).end_line();
    }

    for line in lines.take_while(|line| *line != CODE_FENCE) {
        let indented = format!("    {line}");
        out.paint(Color::Code, indented.trim_end()).end_line();
    }
}

/// Prints a table as a list, so that it fits any width: `| a | b |` becomes `- a: b`.
///
/// `lines` must start after the header row. The rest of the table is consumed.
fn print_table_as_list(out: &mut Printer, lines: &mut Peekable<Lines<'_>>) {
    // Skip the `|---|---|` below the header.
    lines.next_if(|line| is_table_row(line));

    while let Some(row) = lines.next_if(|line| is_table_row(line)) {
        let item = row.trim_matches(['|', ' ']).replace(" | ", ": ");
        print_prose(out, "  - ", &item);
    }
}

/// Rewraps and prints a paragraph or list item, consuming its continuation lines.
fn print_paragraph(out: &mut Printer, first_line: &str, lines: &mut Peekable<Lines<'_>>) {
    let (prefix, first_text) = match split_list_item(first_line) {
        Some((marker, text)) => (format!("{marker:>3} "), text),
        None => (String::new(), first_line),
    };

    let mut text = first_text.trim().to_owned();
    while let Some(line) = lines.next_if(|line| continues_paragraph(line)) {
        text += " ";
        text += line.trim();
    }
    print_prose(out, &prefix, &text);
}

/// Splits the first line of a list item into its marker, such as `-` or `12.`, and the text after
/// it. Returns `None` for any other line.
fn split_list_item(line: &str) -> Option<(&str, &str)> {
    let (marker, text) = line.split_once(' ')?;
    let is_marker = match marker.strip_suffix('.') {
        Some(number) => number.parse::<u32>().is_ok(),
        None => marker == "-",
    };
    is_marker.then_some((marker, text))
}

fn is_table_row(line: &str) -> bool {
    line.starts_with('|')
}

fn continues_paragraph(line: &str) -> bool {
    let starts_block = line.starts_with('#')
        || line.starts_with(CODE_FENCE)
        || is_table_row(line)
        || split_list_item(line).is_some();
    !line.is_empty() && !starts_block
}

/// Prints `text` after `prefix` with a hanging indent. Code spans are colored and their backticks
/// removed.
fn print_prose(out: &mut Printer, prefix: &str, text: &str) {
    out.put(prefix);
    for (index, piece) in text.split('`').enumerate() {
        let is_code = index % 2 == 1;
        let color = if is_code { Color::Code } else { Color::Plain };
        out.paint(color, piece);
    }
    out.wrap(prefix.len());
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_page_on_a_terminal() {
        let page = concat!(
            "# A\n\n",
            "One\ntwo.\n\n",
            "- x\n  y\n1. n\n\n",
            "| a | b |\n|---|---|\n| `c` | d |\n\n",
            "```proto writer\n# no\n\n```\n",
            "end",
        );
        let expected = concat!(
            "A\n\n",
            "One two.\n\n",
            "  - x y\n 1. n\n\n",
            "  - c: d\n\n",
            "  writer\n    # no\n\n",
            "end\n",
        );

        let printed = Style::default().render(|out| print_markdown(out, page));
        assert_eq!(printed, expected);
    }
}
