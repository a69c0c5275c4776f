//! Turns a doc comment into the `doc` that Avro's compiler would write, so that a team can switch
//! to the generated schemas without a finding.

use itertools::Itertools;

const BLANKS: [char; 2] = [' ', '\t'];

/// Strips the margin from the text between `/**` and `*/`.
pub(super) fn without_margin(comment: &str) -> String {
    let text = comment.trim();
    without_stars(text, "**")
        .or_else(|| without_stars(text, "*"))
        .unwrap_or_else(|| without_indentation(text))
}

/// Strips `stars` and one blank from the start of each line. Returns `None` if any line has no such
/// prefix.
fn without_stars(text: &str, stars: &str) -> Option<String> {
    let mut lines = Vec::new();
    for line in text.lines() {
        let rest = line.trim_start_matches(BLANKS).strip_prefix(stars)?;
        lines.push(rest.strip_prefix(BLANKS).unwrap_or(rest));
    }
    Some(lines.join("\n"))
}

/// Strips the indentation common to all lines after the first.
fn without_indentation(text: &str) -> String {
    let indentation = |line: &str| line.len() - line.trim_start_matches(BLANKS).len();
    let later_lines = text.lines().skip(1);
    let shared = later_lines.map(indentation).min().unwrap_or_default();

    text.lines()
        .map(|line| &line[shared.min(indentation(line))..])
        .join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn margins() {
        let cases = [
            (" a ", "a"),
            ("\n * a\n *   b\n *\n *c\n ", "a\n  b\n\nc"),
            ("\n ** a\n ** b\n ", "a\nb"),
            (" a\n    b\n      c ", "a\nb\n  c"),
            (" a\n * b\n ", "a\n* b"),
            ("\n * a\n\n * b\n ", "* a\n\n * b"),
        ];
        for (comment, doc) in cases {
            assert_eq!(without_margin(comment), doc, "{comment}");
        }
    }
}
