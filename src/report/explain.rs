//! The documentation pages of rules and notes, and the list of them.

use std::io;

use owo_colors::Style as Color;

use super::{BOLD, Style};
use crate::notes::NOTE_KINDS;
use crate::rules::{RULES, Verdict};

const CODE: Color = Color::new().cyan();
const CAPTION: Color = Color::new().dimmed();

/// The maximum width of prose, even on wider terminals.
const MAX_WIDTH: usize = 100;

/// The page of a rule or a note.
#[derive(Clone, Copy, Debug)]
pub struct Page {
    /// The id, such as `TYPE_CHANGED`.
    pub id: &'static str,
    /// What the rule or note reports, in one line.
    pub summary: &'static str,
    /// The page in Markdown.
    pub text: &'static str,
    /// How a finding affects the verdict. Notes do not affect it.
    pub verdict: Verdict,
}

/// Refusals by a registry are findings without a rule.
pub(super) const REFUSED: Page = Page {
    id: "REFUSED",
    summary: "the registry refuses the schema",
    text: "# REFUSED\n\nThe registry refuses the schema before it compares anything.\n\nThe finding contains the reason and what to do about it.\n",
    verdict: Verdict::Incompatible,
};

/// All rules and notes.
pub fn pages() -> impl Iterator<Item = Page> {
    let rules = RULES.iter().map(|rule| Page {
        id: rule.id,
        summary: rule.summary,
        text: rule.page,
        verdict: rule.verdict,
    });
    let kinds = NOTE_KINDS.iter().map(|kind| Page {
        id: kind.id,
        summary: kind.summary,
        text: kind.page,
        verdict: Verdict::Compatible,
    });
    rules.chain(kinds)
}

/// The page with an id. Includes the ids of findings that are neither a rule nor a note.
pub fn page(id: &str) -> Option<Page> {
    pages().chain([REFUSED]).find(|page| page.id == id)
}

/// Writes the list of all rules and notes.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write_list(style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let longest = pages().map(|page| page.id.len()).max().unwrap_or_default();
    // Files and pipes get one line for each page, which is easier to search.
    let width = style.width.unwrap_or(usize::MAX);
    for (verdict, title) in [
        (Verdict::Incompatible, "rules: fail the check"),
        (Verdict::Undecided, "undecided: something cannot be compared"),
        (Verdict::Compatible, "notes: fail the check only with --deny"),
    ] {
        writeln!(out, "{}\n", style.paint(title, BOLD))?;
        for page in pages().filter(|page| page.verdict == verdict) {
            write_wrapped(&format!("  {:longest$}  ", page.id), page.summary, width, style, out)?;
        }
        writeln!(out)?;
    }
    writeln!(out, "Run `protoward explain RULE` to show a page.")
}

/// Writes a page: formatted on a terminal, as Markdown elsewhere.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(page: &str, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    if !style.color && style.width.is_none() {
        return out.write_all(page.as_bytes());
    }
    let width = style.width.unwrap_or(MAX_WIDTH).min(MAX_WIDTH);
    let mut lines = page.lines().peekable();
    let mut follows_item: Option<bool> = None;
    while let Some(line) = lines.next() {
        if line.trim().is_empty() {
            continue;
        }
        let marker = list_marker(line);
        // An empty line between all blocks, except between the items of a list.
        if follows_item.is_some_and(|follows_item| !follows_item || marker.is_none()) {
            writeln!(out)?;
        }
        follows_item = Some(marker.is_some());
        if let Some(tag) = line.strip_prefix("```") {
            // `proto writer`: the language is obvious, and the rest is a caption.
            if let Some((_, caption)) = tag.split_once(' ') {
                writeln!(out, "  {}", style.paint(caption, CAPTION))?;
            }
            for line in lines.by_ref().take_while(|line| *line != "```") {
                let line = style.paint(line.trim_end(), CODE);
                writeln!(out, "{}", if line.is_empty() { line } else { format!("    {line}") })?;
            }
        } else if line.starts_with('#') {
            writeln!(out, "{}", style.paint(line.trim_start_matches('#').trim(), BOLD))?;
        } else if line.starts_with('|') {
            let mut rows = vec![line];
            while let Some(row) = lines.next_if(|line| line.starts_with('|')) {
                rows.push(row);
            }
            write_table(&rows, width, style, out)?;
        } else {
            let mut text = line[marker.map_or(0, str::len)..].trim().to_owned();
            while let Some(more) = lines.next_if(|line| continues(line)) {
                text.extend([" ", more.trim()]);
            }
            let start = marker.map_or(String::new(), |marker| format!("{marker:>3} "));
            write_wrapped(&start, &text, width, style, out)?;
        }
    }
    Ok(())
}

/// The `-` or `12.` at the start of a list item.
fn list_marker(line: &str) -> Option<&str> {
    let (marker, _) = line.split_once(' ')?;
    let is_number = |digits: &str| !digits.is_empty() && digits.bytes().all(|byte| byte.is_ascii_digit());
    (marker == "-" || marker.strip_suffix('.').is_some_and(is_number)).then_some(marker)
}

/// Whether a line belongs to the paragraph or list item before it.
fn continues(line: &str) -> bool {
    let starts_block = line.starts_with(['#', '|']) || line.starts_with("```") || list_marker(line).is_some();
    !line.trim().is_empty() && !starts_block
}

/// Writes aligned columns. The last one is wrapped.
fn write_table(rows: &[&str], width: usize, style: Style, out: &mut dyn io::Write) -> io::Result<()> {
    let cells = |row: &&str| -> Vec<Vec<(String, usize)>> {
        row.trim_matches('|').split('|').map(|cell| words(cell, style)).collect()
    };
    let mut rows: Vec<_> = rows.iter().filter(|row| !row.starts_with("|--")).map(cells).collect();
    for (word, _) in rows[0].iter_mut().flatten() {
        *word = style.paint(word, BOLD);
    }
    let last = rows.iter().map(Vec::len).max().unwrap_or(1) - 1;
    let widest = |column: usize| rows.iter().filter_map(|row| row.get(column)).map(|cell| length(cell)).max();
    let widths: Vec<usize> = (0..last).map(|column| widest(column).unwrap_or(0) + 2).collect();
    let indent = widths.iter().sum();
    for row in rows {
        let mut start = String::new();
        for (cell, width) in row.iter().zip(&widths) {
            start += &wrap(cell, usize::MAX).concat();
            start += &" ".repeat(width - length(cell));
        }
        let text = row.get(last).map_or(Vec::new(), |cell| wrap(cell, width.saturating_sub(indent).max(20)));
        write_lines(&start, indent, &text, out)?;
    }
    Ok(())
}

/// Writes a text with something in front of its first line, and indents the other lines as far.
fn write_wrapped(
    start: &str,
    text: &str,
    width: usize,
    style: Style,
    out: &mut dyn io::Write,
) -> io::Result<()> {
    let indent = start.len();
    write_lines(start, indent, &wrap(&words(text, style), width.saturating_sub(indent)), out)
}

fn write_lines(start: &str, indent: usize, lines: &[String], out: &mut dyn io::Write) -> io::Result<()> {
    let first = lines.first().map_or("", String::as_str);
    writeln!(out, "{}", format!("{start}{first}").trim_end())?;
    lines.iter().skip(1).try_for_each(|line| writeln!(out, "{:indent$}{line}", ""))
}

/// The words of a text, each with its length. Markup for `code` and **strong** text becomes color.
fn words(text: &str, style: Style) -> Vec<(String, usize)> {
    let mut open = None;
    let mut word = |word: &str| {
        let (mut out, mut length, mut piece) = (String::new(), 0, String::new());
        let paint = |piece: &mut String, mark| match (&*std::mem::take(piece), mark) {
            ("", _) => String::new(),
            (text, None) => text.to_owned(),
            (text, Some(mark)) => style.paint(text, if mark == '`' { CODE } else { BOLD }),
        };
        for c in word.chars() {
            if matches!(c, '`' | '*') && open.is_none_or(|mark| mark == c) {
                out += &paint(&mut piece, open);
                open = if open.is_none() { Some(c) } else { None };
            } else {
                piece.push(c);
                length += 1;
            }
        }
        (out + &paint(&mut piece, open), length)
    };
    text.replace("**", "*").split(' ').filter(|word| !word.is_empty()).map(&mut word).collect()
}

/// Breaks words into lines. A word that is too long gets its own line.
fn wrap(words: &[(String, usize)], width: usize) -> Vec<String> {
    let mut out: Vec<String> = Vec::new();
    let mut column = 0;
    for (word, length) in words {
        match out.last_mut() {
            Some(line) if column + 1 + length <= width => {
                line.extend([" ", word]);
                column += 1 + length;
            }
            _ => {
                out.push(word.clone());
                column = *length;
            }
        }
    }
    out
}

/// The length of words in one line.
fn length(words: &[(String, usize)]) -> usize {
    words.iter().map(|(_, length)| length + 1).sum::<usize>().saturating_sub(1)
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAIN: Style = Style { color: false, quiet: false, width: Some(20) };

    #[test]
    fn a_page_on_a_terminal() {
        let page = "# A\n\nOne\ntwo.\n\n- x\n  y\n- z\n1. n\n\n| a | b |\n|---|---|\n| `cc` | d |\n\n```proto writer\n# no\n\n```\nend";
        let mut out = Vec::new();
        write(page, PLAIN, &mut out).expect("memory");
        let expected =
            "A\n\nOne two.\n\n  - x y\n  - z\n 1. n\n\na   b\ncc  d\n\n  writer\n    # no\n\n\nend\n";
        assert_eq!(String::from_utf8_lossy(&out), expected);
    }

    #[test]
    fn text_is_wrapped_without_its_marks() {
        let found = words("one `two three`, *four*five  six", PLAIN);
        assert_eq!(length(&found), "one two three, fourfive six".len());
        assert_eq!(wrap(&found, 10), ["one two", "three,", "fourfive", "six"]);
        assert_eq!(wrap(&found, 3), ["one", "two", "three,", "fourfive", "six"]);
        assert_eq!(wrap(&words("`*_UNKNOWN` is `a*b`", PLAIN), 80), ["*_UNKNOWN is a*b"]);
        let colored = words("`a b`.", Style { color: true, ..PLAIN });
        assert_eq!(wrap(&colored, 80), ["\u{1b}[36ma\u{1b}[0m \u{1b}[36mb\u{1b}[0m."]);
    }
}
