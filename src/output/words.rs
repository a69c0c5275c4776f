//! Phrases that several formats use.

use std::fmt::Display;

use itertools::Itertools;
use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, utf8_percent_encode};

use crate::model::Location;

/// `1 version`, `2 versions`.
pub fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// [`count`] for each number that is not zero.
pub(super) fn counts<'a>(numbers: impl IntoIterator<Item = (usize, &'a str)>) -> Vec<String> {
    let present = numbers.into_iter().filter(|(number, _)| *number > 0);
    present.map(|(number, noun)| count(number, noun)).collect()
}

/// [`counts`] that continue a list: `, 1 error, 2 warnings`.
pub(super) fn more<'a>(numbers: impl IntoIterator<Item = (usize, &'a str)>) -> String {
    counts(numbers)
        .iter()
        .flat_map(|count| [", ", count])
        .collect()
}

/// `a, b, c`.
pub(super) fn commas(items: impl IntoIterator<Item = impl Display>) -> String {
    items.into_iter().join(", ")
}

/// The first names of `total` things: `a and b`, `a, b and 5 other versions`.
pub(super) fn first_of(
    names: impl IntoIterator<Item = String>,
    total: usize,
    noun: &str,
) -> String {
    let mut items: Vec<String> = names.into_iter().collect();
    if total > items.len() {
        items.push(count(total - items.len(), &format!("other {noun}")));
    }
    crate::wording::join_with_and(&items)
}

/// The parts of a sentence, and whether each stands between backticks.
pub(super) fn spans(text: &str) -> impl Iterator<Item = (&str, bool)> {
    // After a backtick in a name or value, nobody can tell what is code.
    let most = if text.matches('`').count().is_multiple_of(2) {
        usize::MAX
    } else {
        1
    };
    text.splitn(most, '`')
        .zip([false, true].into_iter().cycle())
}

/// A path as it appears in a URI.
pub(super) fn encoded(path: &str) -> impl Display {
    const ENCODED: &AsciiSet = &NON_ALPHANUMERIC
        .remove(b'-')
        .remove(b'.')
        .remove(b'_')
        .remove(b'~')
        .remove(b'/');
    utf8_percent_encode(path, ENCODED)
}

/// `money.proto:9:3`.
pub(super) fn position(at: &Location) -> String {
    format!("{}:{}:{}", at.file, at.line, at.column)
}
