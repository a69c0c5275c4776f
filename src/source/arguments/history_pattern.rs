//! The patterns of the `histories` setting, which declare the paths that are versions of each other.

use std::fmt;
use std::path::{Path, PathBuf};
use std::str::FromStr;

use itertools::Itertools;

use crate::model::{InvalidValue, Location};
use crate::vfs::{VersionOrder, is_release_stage};
use crate::wording;

const PLACEHOLDER: &str = "{version}";

const SEPARATORS: [char; 3] = ['.', '-', '_'];

/// A path with one `{version}`, such as `topics/*/{version}.avsc`. The paths that only differ in that part form one history.
///
/// A version is an optional `v`, numbers joined by `.`, `-` or `_`, and an optional pre-release such as `-rc1`. A `*` stays
/// within one name, and takes as little as it can. After the version in the same name, it is a description, which does not
/// tell histories apart. With a `/` at the end, each version is a directory.
///
/// ```
/// let mut inputs = protoward::Inputs::default();
/// inputs.histories.push("topics/*/{version}.avsc".parse()?);
/// # Ok::<(), protoward::InvalidValue>(())
/// ```
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct HistoryPattern {
    text: String,
    /// The names before the one with the version.
    outer: Vec<String>,
    /// The rest of that name, on each side of the version.
    prefix: String,
    suffix: String,
    /// The names after it.
    inner: Vec<String>,
    /// Where the settings have it.
    pub(crate) location: Option<Location>,
}

/// A path that a pattern matches.
#[derive(Debug, PartialEq, Eq)]
pub struct PatternMatch {
    /// The directory whose entries have the version in their names.
    pub directory: PathBuf,
    /// The path of the version in there.
    pub entry: PathBuf,
    /// The `entry` without its version and description. It is the same for all versions of a history.
    pub history: String,
    pub numbers: Vec<u64>,
    /// Empty for a final release.
    pub prerelease: String,
}

struct VersionInName<'n> {
    before: &'n str,
    numbers: Vec<u64>,
    prerelease: &'n str,
}

impl PatternMatch {
    pub fn order(&self) -> VersionOrder {
        VersionOrder::of_file(&self.numbers, &self.prerelease)
    }
}

impl HistoryPattern {
    /// Whether each version is a directory.
    pub(crate) fn is_for_directories(&self) -> bool {
        self.text.ends_with('/')
    }

    /// Whether the name with the version is the last one, unlike in `{version}/order.avsc`.
    pub(crate) fn ends_with_version(&self) -> bool {
        self.inner.is_empty()
    }

    /// Returns the version that `path` is, or is in. `path` is relative to the settings.
    pub(crate) fn matches(&self, path: &Path) -> Option<PatternMatch> {
        let names: Vec<_> = path
            .iter()
            .map(|name| name.to_str())
            .collect::<Option<_>>()?;
        let (outer, rest) = names.split_at_checked(self.outer.len())?;
        let (name, rest) = rest.split_first()?;
        let (inner, below) = rest.split_at_checked(self.inner.len())?;
        if !all_match(&self.outer, outer)
            || !all_match(&self.inner, inner)
            || !(below.is_empty() || self.is_for_directories())
        {
            return None;
        }

        let VersionInName {
            before,
            numbers,
            prerelease,
        } = self.find_version(name)?;
        Some(PatternMatch {
            directory: outer.iter().collect(),
            entry: [name].into_iter().chain(inner).collect(),
            history: [before].iter().chain(inner).join("/"),
            numbers,
            prerelease: prerelease.to_owned(),
        })
    }

    /// Whether the names with the version are directly in `directory`, which is relative to the settings.
    pub(crate) fn has_versions_in(&self, directory: &Path) -> bool {
        directory.iter().count() == self.outer.len() && self.may_lead_to_version(directory)
    }

    /// Whether `path`, which is relative to the settings, can be a version or a directory above one.
    pub(crate) fn may_lead_to_version(&self, path: &Path) -> bool {
        path.iter().enumerate().all(|(depth, name)| {
            let name = name.to_string_lossy();
            let glob = match depth.checked_sub(self.outer.len()) {
                None => self.outer.get(depth),
                Some(0) => return self.find_version(&name).is_some(),
                Some(below) => self.inner.get(below - 1),
            };
            glob.is_some_and(|glob| matches_name(glob, &name))
        })
    }

    /// Returns the first version in `name` that lets the rest match, and the longest one that starts there.
    fn find_version<'n>(&self, name: &'n str) -> Option<VersionInName<'n>> {
        let starts = name.match_indices(|c: char| c.is_ascii_digit() || matches!(c, 'v' | 'V'));
        let is_in_number = |offset: usize| {
            let (before, after) = name.split_at(offset);
            before.ends_with(is_digit) && after.starts_with(is_digit)
        };
        let ends = (1..=name.len()).rev().filter(|&end| {
            name.is_char_boundary(end)
                && !is_in_number(end)
                && matches_name(&self.suffix, &name[end..])
        });
        let ends = ends.collect_vec();
        for (start, _) in starts {
            if is_in_number(start) || !matches_name(&self.prefix, &name[..start]) {
                continue;
            }
            for &end in ends.iter().filter(|&&end| end > start) {
                if let Some((numbers, prerelease)) = parse_version(&name[start..end]) {
                    return Some(VersionInName {
                        before: &name[..start],
                        numbers,
                        prerelease,
                    });
                }
            }
        }
        None
    }
}

fn all_match(globs: &[String], names: &[&str]) -> bool {
    let mut pairs = globs.iter().zip(names);
    pairs.all(|(glob, name)| matches_name(glob, name))
}

/// Ignores case, so that a version saved as `3.AVSC` does not leave its history.
fn matches_name(glob: &str, name: &str) -> bool {
    wording::matches(glob, &name.to_ascii_lowercase())
}

fn is_digit(letter: char) -> bool {
    letter.is_ascii_digit()
}

/// Splits `v1.2-rc1` into its numbers and `rc1`.
fn parse_version(text: &str) -> Option<(Vec<u64>, &str)> {
    let text = text.strip_prefix(['v', 'V']).unwrap_or(text);
    let (digits, stage) = text.split_at(text.find(char::is_alphabetic).unwrap_or(text.len()));
    let digits = match stage {
        "" => digits,
        _ if !is_release_stage(stage) || !stage.ends_with(char::is_alphanumeric) => return None,
        _ => digits.strip_suffix(SEPARATORS).unwrap_or(digits),
    };
    let parse = |number: &str| number.parse().ok().filter(|_| number.starts_with(is_digit));
    let numbers = digits.split(SEPARATORS).map(parse).collect::<Option<_>>()?;
    Some((numbers, stage))
}

impl FromStr for HistoryPattern {
    type Err = InvalidValue;

    fn from_str(text: &str) -> Result<Self, InvalidValue> {
        let invalid = |problem| InvalidValue(format!("the pattern `{text}` {problem}"));
        let path = text.strip_prefix("./").unwrap_or(text);
        let path = path.strip_suffix('/').unwrap_or(path).to_ascii_lowercase();
        let Some((before, after)) = path.split(PLACEHOLDER).collect_tuple() else {
            return Err(invalid(
                "needs exactly one `{version}`, as in `topics/*/{version}.avsc`",
            ));
        };
        if path.contains('\\') {
            return Err(invalid("has a `\\`: separate its names with `/`"));
        }
        if path.split('/').any(|name| matches!(name, "" | "." | "..")) {
            return Err(invalid(
                "must be a path below the settings, without `..` or a leading `/`",
            ));
        }
        if path.contains("**") || [before, after].concat().contains(['{', '}', '?', '[']) {
            return Err(invalid(
                "has a wildcard other than `*`: write one `*` for each name, or several patterns",
            ));
        }

        let mut outer = before.split('/').map(str::to_owned).collect_vec();
        let mut inner = after.split('/').map(str::to_owned);
        Ok(Self {
            text: text.to_owned(),
            prefix: outer.pop().unwrap_or_default(),
            outer,
            suffix: inner.next().unwrap_or_default(),
            inner: inner.collect(),
            location: None,
        })
    }
}

impl fmt::Display for HistoryPattern {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(&self.text)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn versions_in_paths() {
        for (pattern, path, expected) in [
            ("t/*/{version}.avsc", "t/a/V1.2.AVSC", " [1, 2] "),
            (
                "*-{version}.proto",
                "a-v1-value-3.proto",
                "a-v1-value- [3] ",
            ),
            (
                "*-{version}.proto",
                "a-2024-03-01.proto",
                "a- [2024, 3, 1] ",
            ),
            ("*{version}.proto", "é12.proto", "é [12] "),
            ("{version}_*.avsc", "002_add_2fa.avsc", " [2] "),
            ("{version}_*.avsc", "1_2_note.avsc", " [1, 2] "),
            ("r/{version}/", "r/v2.0-rc1/a/b.proto", " [2, 0] rc1"),
            ("{version}/*.avsc", "3/order.avsc", "/order.avsc [3] "),
            ("{version}.avsc", "1-hotfix.avsc", "none"),
            ("{version}.avsc", "1..2.avsc", "none"),
            ("{version}.avsc", "1.+2.avsc", "none"),
            ("{version}.avsc", "1.avsc/a.avsc", "none"),
            ("*/{version}.avsc", "a/b/1.avsc", "none"),
        ] {
            let pattern: HistoryPattern = pattern.parse().expect("a pattern");
            let found = pattern
                .matches(path.as_ref())
                .map_or("none".to_owned(), |found| {
                    format!("{} {:?} {}", found.history, found.numbers, found.prerelease)
                });
            assert_eq!(found, expected, "{pattern} {path}");
        }
    }
}
