//! Parses versions from file and directory names.
//!
//! A version is a leading number, a number after `v`, a date or a trailing number: `1.proto`,
//! `0003-add-note.binpb`, `order-v10.json`, `v1.4/`, `order-2024-03-01.proto`, `order-7.avsc`.

use std::path::Path;

use chrono::Month;
use itertools::Itertools;

use crate::source::arguments::{input_stem, is_input_name};
use crate::vfs::{VersionOrder, is_release_stage};

/// The words that take the place of a version, as in `order-latest.avsc`.
const LATEST: [&str; 2] = ["latest", "current"];

/// A file stem or directory name with a version.
#[derive(Clone, Debug)]
pub struct VersionName {
    /// The lowercase text before the version, without separators or a `v`: `order` for `order-v2`.
    pub prefix: String,
    /// The components, most significant first.
    pub version: Vec<u64>,
    /// The text after the version: `add-note` for `0003-add-note`.
    pub suffix: String,
    /// Whether the version is a plain integer after a word other than `v` or `version`, as in `ch07`.
    pub is_ordinal: bool,
    /// Whether only the separators around the number suggest a version, as in `order-1.1-hotfix`.
    pub is_guessed: bool,
}

impl VersionName {
    pub fn parse(stem: &str) -> Option<Self> {
        let (before, rest) = stem.split_at(version_start(without_build(stem))?);
        let version = components(stem)?;
        let is_separator = |c: char| !c.is_alphanumeric();
        let words = before.trim_end_matches(is_separator);
        let marker = ["version", "Version", "V"]
            .iter()
            .find_map(|marker| words.strip_suffix(marker));
        let unmarked = marker.or_else(|| follows_v(words).then(|| &words[..words.len() - 1]));
        Some(Self {
            prefix: unmarked
                .unwrap_or(words)
                .trim_end_matches(is_separator)
                .to_lowercase(),
            suffix: after_numbers(rest).to_owned(),
            is_guessed: clear_version_start(without_build(stem)).is_none(),
            is_ordinal: unmarked.is_none() && !words.is_empty() && version.len() == 1,
            version,
        })
    }

    /// Parses the last component of a path, which is a file if it has the extension of an input.
    pub fn of_path(path: &Path) -> Option<Self> {
        Self::parse(stem(path)?)
    }

    /// Whether the name is nothing but a version, like `v1` or `2`.
    pub fn is_bare(&self) -> bool {
        self.prefix.is_empty() && self.suffix.is_empty()
    }

    /// Whether the version starts with a year.
    pub fn is_dated(&self) -> bool {
        matches!(self.version[..], [first, ..] if is_year(&first.to_string()))
    }

    /// Returns the words of the prefix that are no part of a date: `order` for `order-05-jan-2024`.
    pub fn family(&self) -> Vec<String> {
        words(&self.prefix)
    }

    /// Whether `word` has the major version after a `v`, as `OrderV2` and `shopv2pb` do for 2.1.
    pub(super) fn follows_v_in(&self, word: &str) -> bool {
        let after_v = word.split(['V', 'v']).skip(1);
        let mut numbers = after_v.filter_map(|rest| rest.split(|c| !is_digit(c)).next());
        numbers.any(|digits| self.has_major(digits))
    }

    /// Whether a `package` has the major version, as `shop_2` does. Inside a word, as in `b2b`, a number needs the `v`.
    pub(super) fn is_in_package(&self, package: &str) -> bool {
        package.split(['.', '_']).any(|word| {
            let last = word.rsplit(|c| !is_digit(c)).next();
            self.follows_v_in(word) || last.is_some_and(|digits| self.has_major(digits))
        })
    }

    fn has_major(&self, digits: &str) -> bool {
        digits.parse().ok().as_ref() == self.version.first()
    }

    /// Returns the version without trailing zeros, because `v2` can be renamed to `v2.0`.
    pub fn numbers(&self) -> &[u64] {
        let last = self.version.iter().rposition(|&number| number > 0);
        &self.version[..last.map_or(0, |last| last + 1)]
    }

    pub fn order(&self) -> VersionOrder {
        VersionOrder::of_file(&self.version, &self.suffix)
    }
}

/// Returns the words of a path without its versions and their descriptions, which all versions of a schema have in common:
/// `order` for `Order.avsc`, `order_v2_add_note.avsc`, `v2/order.avsc` and `order/latest.avsc`.
pub fn unversioned(path: &Path) -> String {
    words_of_path(path, |_| String::new())
}

/// Like [`unversioned`], if the words after a version are no description: `order-v3-value` can succeed `order-value`.
pub fn unversioned_with_suffixes(path: &Path) -> String {
    words_of_path(path, |suffix| words(suffix).concat())
}

fn words_of_path(path: &Path, of_suffix: impl Fn(&str) -> String) -> String {
    let names = path
        .iter()
        .map(Path::new)
        .map(|name| match VersionName::of_path(name) {
            Some(version) if version.prefix.is_empty() && !is_release_stage(&version.suffix) => {
                words(&version.suffix).concat()
            }
            Some(version) => version.family().concat() + &of_suffix(&version.suffix),
            None => {
                let mut words = words(stem(name).unwrap_or_default());
                words.pop_if(|last| LATEST.contains(&last.as_str()));
                words.concat()
            }
        });
    names.filter(|name| !name.is_empty()).dedup().join("/")
}

fn words(text: &str) -> Vec<String> {
    let words = text.split(|letter: char| !letter.is_alphabetic());
    let words = words.filter(|word| !word.is_empty() && word.parse::<Month>().is_err());
    words.map(str::to_lowercase).collect()
}

/// Returns the last component of a path, without the extension of an input.
pub fn stem(path: &Path) -> Option<&str> {
    if is_input_name(path) {
        input_stem(path)?.to_str()
    } else {
        path.file_name()?.to_str()
    }
}

/// Returns the offset at which the version starts in `stem`.
fn version_start(stem: &str) -> Option<usize> {
    // As a last resort, take a number that is a word of its own, as in `order-1.1.1-hotfix`.
    let is_word = |start: &usize| {
        let rest = stem[*start..].trim_start_matches(|c| is_digit(c) || c == '.');
        stem[..*start].ends_with(['-', '_']) && rest.starts_with(['-', '_'])
    };
    clear_version_start(stem).or_else(|| number_starts(stem).into_iter().find(is_word))
}

fn clear_version_start(stem: &str) -> Option<usize> {
    let starts = number_starts(stem);
    let certain = starts
        .iter()
        .find(|start| is_certainly_version(stem, **start));
    // A number that is not clearly a version is only used if it ends the name, as in `order-7` and
    // `order-7-rc1`.
    let trailing = starts
        .iter()
        .find(|start| after_numbers(without_stage(&stem[**start..])).is_empty());
    certain.or(trailing).copied()
}

/// Returns the version components in a file stem.
fn components(stem: &str) -> Option<Vec<u64>> {
    let stem = without_build(stem);
    let start = version_start(stem)?;

    let mut parts = Vec::new();
    for digits in leading_numbers(without_stage(&stem[start..])) {
        // Split `20240301` so that it sorts like `2024-03-01`.
        if is_compact_date(digits) {
            parts.extend([&digits[..4], &digits[4..6], &digits[6..8], &digits[8..]]);
        } else {
            parts.push(digits);
        }
    }
    parts.retain(|digits| !digits.is_empty());
    parts.iter().map(|digits| digits.parse().ok()).collect()
}

/// Returns the offset of each number in a name.
fn number_starts(stem: &str) -> Vec<usize> {
    let digits = stem.match_indices(is_digit).map(|(offset, _)| offset);
    digits
        .filter(|offset| !stem[..*offset].ends_with(is_digit))
        .collect()
}

/// Whether the number at `start` begins the name, begins a date or follows a `v`.
fn is_certainly_version(stem: &str, start: usize) -> bool {
    match leading_numbers(&stem[start..])[..] {
        [year, _, ..] if is_year(year) => true,
        [first, ..] => start == 0 || follows_v(&stem[..start]) || is_compact_date(first),
        [] => false,
    }
}

/// Skips the numbers and separators at the start of `text`.
fn after_numbers(text: &str) -> &str {
    text.trim_start_matches(|c| is_digit(c) || SEPARATORS.contains(&c))
}

/// Strips [build metadata](https://semver.org/#spec-item-10): returns `2.3.2` for `2.3.2+40`. A `+` before
/// the version, as in `c++-v2`, is part of the name.
fn without_build(stem: &str) -> &str {
    match stem.split_once('+') {
        Some((release, _)) if version_start(release).is_some() => release,
        _ => stem,
    }
}

/// Strips a release stage: returns `1.2` for `1.2rc1`. Any other text is returned unchanged.
fn without_stage(text: &str) -> &str {
    let suffix = after_numbers(text);
    if is_release_stage(suffix) {
        &text[..text.len() - suffix.len()]
    } else {
        text
    }
}

/// How the version in a name is written.
#[derive(Clone, Copy, PartialEq, Eq)]
enum VersionNotation {
    /// Like `7` or `v1.4`.
    Number,
    /// Like `2024`, which may be a year or a number.
    Year,
    /// A date starting with the year and a numeric month.
    Date,
    /// Any other date: `11-02-12`, `01-03-2024`, `2024-jan-05`, `01032024`.
    UnclearDate,
}

/// Whether the names sort chronologically. They don't if numbers are mixed with dates like `2024-03-01`,
/// or if there are no plain numbers, and one of several names is an unclear date such as `01-03-2024`.
pub fn have_clear_order(stems: &[&str]) -> bool {
    let notations: Vec<VersionNotation> = stems.iter().map(|stem| notation(stem)).collect();
    if notations.contains(&VersionNotation::Number) {
        // Alongside version numbers, `10.11.12` is a version rather than a date.
        return !notations.contains(&VersionNotation::Date);
    }
    notations.len() < 2 || !notations.contains(&VersionNotation::UnclearDate)
}

fn notation(stem: &str) -> VersionNotation {
    let stem = without_build(stem);
    let parts = stem.split(|letter| !is_digit(letter));
    let numbers: Vec<&str> = parts.filter(|digits| !digits.is_empty()).collect();
    let has_year = |digits: &&str| is_year(digits) || is_compact_date(digits);
    match numbers[..] {
        [only] if is_compact_date(only) => VersionNotation::Date,
        [only] if only.len() == 8 && is_year(&only[4..]) => VersionNotation::UnclearDate,
        [only] if is_year(only) => VersionNotation::Year,
        _ if ends_with_year(stem, &numbers) => VersionNotation::UnclearDate,
        _ if numbers.iter().any(has_year) => notation_with_year(stem),
        _ if ends_with_short_date(stem, &numbers) => VersionNotation::UnclearDate,
        _ => VersionNotation::Number,
    }
}

/// Classifies a name containing a year and at least one other number.
fn notation_with_year(stem: &str) -> VersionNotation {
    match components(stem).unwrap_or_default()[..] {
        [first, _, ..] if is_year(&first.to_string()) => VersionNotation::Date,
        // The date only annotates a leading version, as in `v1.4-2024-03-01`.
        [_, _, ..] => VersionNotation::Number,
        _ => VersionNotation::UnclearDate,
    }
}

/// Whether a name ends with a year-last date such as `01-03-2024`, or consists of a month and year
/// such as `03-2024`.
fn ends_with_year(stem: &str, numbers: &[&str]) -> bool {
    match numbers {
        [.., day, month, year] => {
            may_be_day_or_month(stem, day) && may_be_day_or_month(stem, month) && is_year(year)
        }
        [month, year] => may_be_day_or_month(stem, month) && is_year(year) && !has_v(stem),
        _ => false,
    }
}

/// Whether a name ends with a date that has a two-digit year, such as `11-02-12`.
fn ends_with_short_date(stem: &str, numbers: &[&str]) -> bool {
    let Some(last) = numbers.last_chunk::<3>() else {
        return false;
    };
    // A year has two digits, so `1-0-2` is a version.
    let has_year = last[0].len() == 2 || last[2].len() == 2;
    has_year
        && !last.contains(&"0")
        && !has_v(stem)
        && last.iter().all(|digits| may_be_day_or_month(stem, digits))
}

/// Whether `digits` could be a day or month. A single digit only qualifies in names without dots,
/// because `1.2.3` is not a date.
fn may_be_day_or_month(stem: &str, digits: &str) -> bool {
    digits.len() == 2 || (digits.len() == 1 && !stem.contains('.'))
}

/// Whether any number in `stem` has a `v` prefix.
fn has_v(stem: &str) -> bool {
    let starts = number_starts(stem);
    starts.iter().any(|start| follows_v(&stem[..*start]))
}

/// Separators between version components, or between a date and time.
const SEPARATORS: [char; 4] = ['-', '_', '.', 'T'];

/// Returns the numbers at the start of `text`. Only the first can be followed by letters.
fn leading_numbers(text: &str) -> Vec<&str> {
    let (first, rest) = text.split_at(text.find(|c| !is_digit(c)).unwrap_or(text.len()));
    let more = rest
        .strip_prefix(SEPARATORS)
        .into_iter()
        .flat_map(|rest| rest.split(SEPARATORS));
    let parts = std::iter::once(first).chain(more);
    parts
        .take_while(|part| !part.is_empty() && part.chars().all(is_digit))
        .collect()
}

/// Whether `before` ends with a `v` that marks a version number. A `v` inside a word, as in `rev2`,
/// does not.
fn follows_v(before: &str) -> bool {
    before
        .strip_suffix(['v', 'V'])
        .is_some_and(|rest| !rest.ends_with(char::is_alphanumeric))
}

fn is_digit(c: char) -> bool {
    c.is_ascii_digit()
}

fn is_year(digits: &str) -> bool {
    digits.len() == 4 && ("1990".."2100").contains(&digits)
}

fn is_compact_date(digits: &str) -> bool {
    digits.len() >= 8 && is_year(&digits[..4]) && ("01"..="12").contains(&&digits[4..6])
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_in_names() {
        for (stem, expected) in [
            ("0003-add-note", &[3][..]),
            ("V2", &[2]),
            ("order-v10", &[10]),
            ("order_v2_final3", &[2]),
            ("v1.10", &[1, 10]),
            ("order-2024-03-01", &[2024, 3, 1]),
            ("order-20240301-final", &[2024, 3, 1]),
            ("order-2024-11-01-v2", &[2024, 11, 1]),
            ("v1.2rc1", &[1, 2]),
            ("order-1.2-RC3", &[1, 2]),
            ("2.3.2+40", &[2, 3, 2]),
            ("order-1.2rc1+20240301", &[1, 2]),
            ("c++-v2", &[2]),
            ("3-2fa", &[3]),
            ("order (1)", &[]),
            ("rev2", &[2]),
            ("é9", &[9]),
            ("order-1.1.1-hotfix", &[1, 1, 1]),
            ("order_7_final", &[7]),
            ("order-3d", &[]),
            ("rev2-x", &[]),
            ("vv3x", &[]),
            ("v", &[]),
            ("", &[]),
        ] {
            assert_eq!(components(stem).unwrap_or_default(), expected, "{stem}");
        }
    }

    #[test]
    fn dates_start_with_the_year() {
        let is_unclear = |stem| !have_clear_order(&[stem, "2024-03-01"]);
        for stem in [
            "11-02-12",
            "1-11-24",
            "v1-01-03-2024",
            "05-jan-2024",
            "2024-jan-05",
            "01032024",
        ] {
            assert!(is_unclear(stem), "{stem}");
        }
        for stem in ["2024-03-02", "20240302", "2024"] {
            assert!(!is_unclear(stem), "{stem}");
        }
    }

    #[test]
    fn dates_and_numbers_do_not_mix() {
        for stem in ["v10.11.12", "1.2.3", "order-7"] {
            assert!(!have_clear_order(&[stem, "2024-03-01"]), "{stem}");
            assert!(
                have_clear_order(&[stem, "v2", "10.11.12", "2024"]),
                "{stem}"
            );
        }
    }
}
