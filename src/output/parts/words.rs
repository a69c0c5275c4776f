//! Helpers that keep counts, lists and positions consistent across formats.

use std::fmt::Display;

use itertools::Itertools;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::model::Location;
use crate::wording;

/// An extra line attached to a finding or error, such as `help: keep the field`.
pub struct Detail {
    /// The label before the colon.
    pub keyword: String,
    pub text: String,
}

impl Detail {
    pub fn new(keyword: &str, text: impl Into<String>) -> Self {
        Self {
            keyword: keyword.to_owned(),
            text: text.into(),
        }
    }
}

/// Formats a count, pluralizing the noun as needed: `1 version`, `2 versions`.
pub fn count(number: usize, noun: &str) -> String {
    let ending = if number == 1 { "" } else { "s" };
    format!("{number} {noun}{ending}")
}

/// Returns a [`count`] for each nonzero number.
pub fn counts(numbers: &[(usize, &str)]) -> Vec<String> {
    numbers
        .iter()
        .filter(|(number, _)| *number > 0)
        .map(|(number, noun)| count(*number, noun))
        .collect()
}

/// Lists the [`counts`]: `1 error, 2 warnings`. Returns `None` if all numbers are zero.
pub fn list_counts(numbers: &[(usize, &str)]) -> Option<String> {
    let counts = counts(numbers);
    if counts.is_empty() {
        return None;
    }
    Some(counts.join(", "))
}

/// Like [`list_counts`], but continues a list: `, 1 error, 2 warnings`. Returns an empty string if
/// all numbers are zero.
pub fn trailing_counts(numbers: &[(usize, &str)]) -> String {
    match list_counts(numbers) {
        Some(counts) => format!(", {counts}"),
        None => String::new(),
    }
}

/// Joins items with commas: `a, b, c`.
pub fn commas(items: impl IntoIterator<Item = impl Display>) -> String {
    items.into_iter().join(", ")
}

/// Lists the first few of `total` items and counts the rest: `a, b and 5 other versions`, or just
/// `a and b` if none are omitted.
pub fn abridged_list(
    first_names: impl IntoIterator<Item = String>,
    total: usize,
    noun: &str,
) -> String {
    let mut items: Vec<String> = first_names.into_iter().collect();
    if total > items.len() {
        items.push(count(total - items.len(), &format!("other {noun}")));
    }
    wording::join_with_and(&items)
}

/// A part of a sentence that is either all prose or all code.
pub struct SentenceSpan<'a> {
    pub text: &'a str,
    /// Whether the span was enclosed in backticks.
    pub is_code: bool,
}

/// Splits a sentence into prose and code spans. If the backticks are unbalanced, the whole sentence
/// is prose.
pub fn split_at_backticks(sentence: &str) -> impl Iterator<Item = SentenceSpan<'_>> {
    // A stray backtick in a quoted name or value makes it impossible to tell which parts are code.
    let is_balanced = sentence.matches('`').count().is_multiple_of(2);
    let max_spans = if is_balanced { usize::MAX } else { 1 };

    // Spans alternate between prose and code, starting with prose.
    sentence
        .splitn(max_spans, '`')
        .enumerate()
        .map(|(index, text)| SentenceSpan {
            text,
            is_code: index % 2 == 1,
        })
}

/// Returns a path as it appears in a URI: `proto/a%20b.proto`.
pub fn percent_encode_path(path: &str) -> impl Display {
    const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
        .remove(b'-')
        .remove(b'.')
        .remove(b'_')
        .remove(b'~')
        .remove(b'/');
    utf8_percent_encode(path, ENCODED)
}

/// Right-pads `text` with spaces to `width` characters.
///
/// Use this when the width depends on the input, because `format!` panics on widths above 65,535.
pub fn pad(text: &str, width: usize) -> String {
    let missing = width.saturating_sub(text.chars().count());
    format!("{text}{}", " ".repeat(missing))
}

/// Formats the start of a location: `money.proto:9:3`.
pub fn position(location: &Location) -> String {
    format!("{}:{}:{}", location.file, location.line, location.column)
}
