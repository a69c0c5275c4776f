//! Recognizes an enum value behind another prefix or case: `Sent`, `SENT` and `STATUS_SENT` are the same.

use std::collections::BTreeSet;

use foldhash::HashMap;

use super::members::{Member, Type};
use crate::wording::simple_name;

/// How many words a prefix can have.
const MAX_WORDS: usize = 8;

/// The prefixes of the values of an enum.
pub(super) struct Prefixes<'p> {
    name: &'p str,
    /// Those that most of its values have, or most of the edited ones.
    common: BTreeSet<&'p str>,
}

impl<'p> Prefixes<'p> {
    pub(super) fn of(enumeration: &Type<'p>, edited: &[Member<'p>]) -> Self {
        let all: Vec<_> = enumeration.members().collect();
        Self {
            name: enumeration.name,
            common: common(&all).into_iter().chain(common(edited)).collect(),
        }
    }

    /// What the name of a value says with and without each prefix, in lower case and without underscores.
    pub(super) fn meanings(&self, value: &str) -> Vec<String> {
        let rests = self
            .common
            .iter()
            .filter_map(|prefix| value.strip_prefix(prefix));
        let names = [value, without_name_of(self.name, value)]
            .into_iter()
            .chain(rests);
        names
            .map(|name| name.replace('_', "").to_ascii_lowercase())
            .collect()
    }
}

/// The prefixes of more than half of some values, and of at least two. A prefix ends where a word starts: `STATUS_`, or `k` in `kSent`.
fn common<'p>(values: &[Member<'p>]) -> Vec<&'p str> {
    let mut counts: HashMap<&str, usize> = HashMap::default();
    for Member { name, .. } in values {
        let ends_word = |at: &usize| {
            matches!(
                name.as_bytes()[at - 1..=*at],
                [b'_', _] | [b'a'..=b'z', b'A'..=b'Z']
            )
        };
        for at in (1..name.len()).filter(ends_word).take(MAX_WORDS) {
            *counts.entry(&name[..at]).or_default() += 1;
        }
    }
    counts
        .into_iter()
        .filter(|(_, count)| *count > (values.len() / 2).max(1))
        .map(|it| it.0)
        .collect()
}

/// The name of a value without that of its enum: `PAID` for `ORDER_STATUS_PAID` in `OrderStatus`.
pub fn without_name_of<'v>(enumeration: &str, value: &'v str) -> &'v str {
    let strip = |rest: &'v str, letter: char| {
        rest.trim_start_matches('_')
            .strip_prefix(|first: char| first.eq_ignore_ascii_case(&letter))
    };
    let mut letters = simple_name(enumeration)
        .chars()
        .filter(|letter| *letter != '_');
    let rest = letters.try_fold(value, strip);
    // In `OrderStatusPaid`, only the case shows where the next word starts.
    let starts_word =
        |rest: &&str| rest.starts_with(char::is_uppercase) && value.contains(char::is_lowercase);
    rest.and_then(|rest| rest.strip_prefix('_').or(Some(rest).filter(starts_word)))
        .unwrap_or(value)
}
