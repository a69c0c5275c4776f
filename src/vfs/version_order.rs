//! Sorts git tags and versioned file names by their version.
//!
//! The order is that of [Semantic Versioning](https://semver.org/#spec-item-11), but few projects follow
//! the specification exactly. Case and separators are therefore ignored, and `2.0.Final` is a release, as
//! in [Maven](https://maven.apache.org/pom.html#version-order-specification).

use itertools::Itertools;

/// Words that mark a final release.
const FINAL_WORDS: [&str; 3] = ["final", "ga", "release"];
/// Words that mark a pre-release.
const PRERELEASE_WORDS: [&str; 9] = [
    "alpha", "beta", "canary", "dev", "nightly", "pre", "preview", "rc", "snapshot",
];
/// Words that only mark a pre-release if a number follows, as in `M1`.
const NUMBERED_PRERELEASE_WORDS: [&str; 5] = ["a", "b", "cr", "m", "milestone"];

/// The sort key of a version. These are in ascending order: `1.9`, `1.10-M1`, `1.10-rc2`, `1.10-RC10`,
/// `1.10`, `1.10+2`, `1.10.1`.
///
/// Field order matters for the derived ordering.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct VersionOrder {
    /// The numbers without trailing zeros, so that `2.0.0-rc1` precedes `2.0`.
    numbers: Vec<u64>,
    stage: Stage,
    /// How many numbers were written, including trailing zeros. This keeps `2` distinct from `2.0`, because
    /// a tag such as `v2` is often moved to each new 2.x release.
    precision: usize,
    /// The text after a `+`.
    build: Vec<Identifier>,
}

#[derive(Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Stage {
    Prerelease(Vec<Identifier>),
    Final,
}

/// A run of digits or of letters.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord)]
enum Identifier {
    Number(u64),
    /// In lower case.
    Word(String),
}

impl VersionOrder {
    /// Returns the key of a tag. Even an unknown `suffix`, as in `1.2-test`, marks a pre-release.
    pub fn of_tag(numbers: &[u64], suffix: &str) -> Self {
        let (label, build) = suffix.split_once('+').unwrap_or((suffix, ""));
        Self::new(numbers, identifiers(label), build)
    }

    /// Returns the key of a file or directory. Only known words mark a pre-release, because the `suffix`
    /// can also be a description, as in `3-add-note`.
    pub fn of_file(numbers: &[u64], suffix: &str) -> Self {
        let (label, build) = suffix.split_once('+').unwrap_or((suffix, ""));
        Self::new(
            numbers,
            find_prerelease(&identifiers(label)).to_vec(),
            build,
        )
    }

    fn new(mut numbers: &[u64], mut label: Vec<Identifier>, build: &str) -> Self {
        let precision = numbers.len();
        while let [leading @ .., 0] = numbers {
            numbers = leading;
        }

        // `CR1` (candidate release) means `RC1`, but would sort alphabetically before the milestone `M1`.
        for identifier in &mut label {
            if matches!(identifier, Identifier::Word(word) if word == "cr") {
                *identifier = Identifier::Word("rc".to_owned());
            }
        }
        let stage = if label.is_empty() || is_final(&label) {
            Stage::Final
        } else {
            Stage::Prerelease(label)
        };
        Self {
            numbers: numbers.to_vec(),
            stage,
            precision,
            build: identifiers(build),
        }
    }

    /// Returns the numbers without trailing zeros: `[2]` for `2.0.0-rc1`.
    pub fn numbers(&self) -> &[u64] {
        &self.numbers
    }

    /// Whether several numbers were written, including trailing zeros: true for `2.0`, false for `2`.
    pub fn has_several_numbers(&self) -> bool {
        self.precision > 1
    }

    /// Whether this only counts as a pre-release because it has a suffix, as `1.2-hotfix` does.
    pub fn has_unknown_stage(&self) -> bool {
        matches!(&self.stage, Stage::Prerelease(label) if find_prerelease(label).is_empty())
    }

    pub fn is_prerelease(&self) -> bool {
        self.stage != Stage::Final
    }
}

/// Whether `text` is nothing but the stage of a release, such as `RC1` or `Final`.
pub fn is_release_stage(text: &str) -> bool {
    let label = identifiers(text);
    is_final(&label) || (!label.is_empty() && find_prerelease(&label) == label)
}

fn is_final(label: &[Identifier]) -> bool {
    matches!(label, [Identifier::Word(word)] if FINAL_WORDS.contains(&word.as_str()))
}

/// Returns the part of a description that marks a pre-release: `rc` and `1` in `order-rc1-draft`.
fn find_prerelease(label: &[Identifier]) -> &[Identifier] {
    let is_marker = |index: usize| match &label[index..] {
        [Identifier::Word(word), ..] if PRERELEASE_WORDS.contains(&word.as_str()) => true,
        [Identifier::Word(word), Identifier::Number(_), ..] => {
            NUMBERED_PRERELEASE_WORDS.contains(&word.as_str())
        }
        _ => false,
    };
    let Some(start) = (0..label.len()).find(|&index| is_marker(index)) else {
        return &[];
    };

    let is_description = |index| matches!(label[index], Identifier::Word(_)) && !is_marker(index);
    let end = (start..label.len()).find(|&index| is_description(index));
    &label[start..end.unwrap_or(label.len())]
}

fn identifiers(text: &str) -> Vec<Identifier> {
    let mut identifiers = Vec::new();
    for part in text.split(|c: char| !c.is_alphanumeric()) {
        for (is_number, run) in &part.chars().chunk_by(char::is_ascii_digit) {
            let run: String = run.collect();
            identifiers.push(if is_number {
                // Parsing only fails if the number is too large.
                Identifier::Number(run.parse().unwrap_or(u64::MAX))
            } else {
                Identifier::Word(run.to_lowercase())
            });
        }
    }
    identifiers
}
