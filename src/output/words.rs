//! Phrases that several formats use.

use std::fmt::Display;

use crate::model::Location;

/// `1 version`, `2 versions`.
pub(super) fn count(number: usize, noun: &str) -> String {
    format!("{number} {noun}{}", if number == 1 { "" } else { "s" })
}

/// [`count`] for each number that is not zero.
pub(super) fn counts<'a>(numbers: impl IntoIterator<Item = (usize, &'a str)>) -> Vec<String> {
    let present = numbers.into_iter().filter(|(number, _)| *number > 0);
    present.map(|(number, noun)| count(number, noun)).collect()
}

/// [`counts`] that continue a list: `, 1 error, 2 warnings`.
pub(super) fn more<'a>(numbers: impl IntoIterator<Item = (usize, &'a str)>) -> String {
    counts(numbers).iter().flat_map(|count| [", ", count]).collect()
}

/// `a, b, c`.
pub(super) fn commas(items: impl IntoIterator<Item = impl Display>) -> String {
    items.into_iter().map(|item| item.to_string()).collect::<Vec<_>>().join(", ")
}

/// The first names of `total` things: `a and b`, `a, b and 5 other versions`.
pub(super) fn first_of(names: impl IntoIterator<Item = String>, total: usize, noun: &str) -> String {
    let mut items: Vec<String> = names.into_iter().collect();
    if total > items.len() {
        items.push(count(total - items.len(), &format!("other {noun}")));
    }
    match items.split_last() {
        Some((last, first @ [_, ..])) => format!("{} and {last}", first.join(", ")),
        _ => items.concat(),
    }
}

/// `money.proto:9:3`.
pub(super) fn position(at: &Location) -> String {
    format!("{}:{}:{}", at.file, at.line, at.column)
}
