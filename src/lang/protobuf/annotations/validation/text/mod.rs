//! String and bytes rules, and the search for a string that passes some rules and fails others.
//!
//! The entry point is [`TextCheck`]. Every check, including a `format`, is converted to a
//! `pattern`. `search` runs one `automaton` per pattern over a reduced `alphabet` until it finds a
//! `witness`.

mod format;
mod pattern;
mod alphabet;
mod automaton;
mod witness;
mod search;

use std::collections::BTreeSet;

use regex_syntax::hir::{Hir, Look};

use self::automaton::Automaton;
pub use self::format::TextFormat;
use self::search::TextCondition;
pub use self::search::TextQuery;
use super::answer::Answer;
use super::budget::{Budget, Undecidable};

/// A constraint on the contents of a string or bytes value. Size limits are separate.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextCheck {
    /// The value must be in a set. Used for `const` and `in`.
    In(BTreeSet<Vec<u8>>),
    NotIn(BTreeSet<Vec<u8>>),
    Prefix(Vec<u8>),
    Suffix(Vec<u8>),
    Contains(Vec<u8>),
    NotContains(Vec<u8>),
    /// A regular expression in RE2 syntax.
    Pattern(String),
    Format(TextFormat),
}

/// How to approximate a rule that cannot be modeled exactly.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Certainty {
    /// Under-approximate: exclude doubtful strings.
    Certainly,
    /// Over-approximate: include doubtful strings.
    Possibly,
}

/// How the characters produced by a search are encoded as bytes.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Encoding {
    Utf8,
    /// Each character is one byte. This covers all values of a `bytes` field.
    Latin1,
}

impl Encoding {
    fn width(self, character: char) -> u64 {
        match self {
            Self::Utf8 => character.len_utf8() as u64,
            Self::Latin1 => 1,
        }
    }

    fn encode(self, text: String) -> Vec<u8> {
        match self {
            Self::Utf8 => text.into_bytes(),
            Self::Latin1 => text.chars().flat_map(u8::try_from).collect(),
        }
    }

    /// Returns the pattern that matches exactly these bytes.
    fn literal(self, bytes: &[u8]) -> Result<Hir, Undecidable> {
        let text: String = match self {
            Self::Utf8 => str::from_utf8(bytes).map_err(|_| Undecidable)?.to_owned(),
            Self::Latin1 => bytes.iter().copied().map(char::from).collect(),
        };
        Ok(Hir::literal(text.into_bytes()))
    }
}

impl TextCheck {
    /// Whether this check trivially implies `other`.
    pub fn implies(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::In(few), Self::In(many)) | (Self::NotIn(many), Self::NotIn(few)) => {
                few.is_subset(many)
            }
            (Self::Format(narrow), Self::Format(wide)) => narrow.implies(*wide),
            _ => self == other,
        }
    }

    /// Whether the empty string passes.
    pub fn allows_empty(&self, budget: &mut Budget) -> Answer {
        match self {
            Self::In(listed) => listed.contains(&Vec::new()).into(),
            Self::NotIn(listed) => (!listed.contains(&Vec::new())).into(),
            Self::Prefix(part) | Self::Suffix(part) | Self::Contains(part) => {
                part.is_empty().into()
            }
            Self::NotContains(part) => (!part.is_empty()).into(),
            Self::Format(format) => format.allows_empty(),
            Self::Pattern(source) => {
                matches_empty(source, budget).map_or(Answer::Unknown, Answer::from)
            }
        }
    }

    /// Returns the total size of the check's literals, in bytes.
    fn literal_size(&self) -> usize {
        match self {
            Self::In(listed) | Self::NotIn(listed) => listed.iter().map(Vec::len).sum(),
            Self::Prefix(part)
            | Self::Suffix(part)
            | Self::Contains(part)
            | Self::NotContains(part) => part.len(),
            Self::Pattern(_) | Self::Format(_) => 0,
        }
    }

    /// Returns the condition for passing this check with the given `certainty`.
    pub fn condition(
        &self,
        certainty: Certainty,
        encoding: Encoding,
        budget: &mut Budget,
    ) -> Result<TextCondition, Undecidable> {
        budget.spend(self.literal_size())?;
        let start = Hir::look(Look::Start);
        let end = Hir::look(Look::End);
        let pattern = match self {
            Self::In(listed) | Self::NotIn(listed) => {
                let literals = listed.iter().map(|value| encoding.literal(value));
                let any = Hir::alternation(literals.collect::<Result<_, _>>()?);
                Hir::concat(vec![start, any, end])
            }
            Self::Prefix(part) => Hir::concat(vec![start, encoding.literal(part)?]),
            Self::Suffix(part) => Hir::concat(vec![encoding.literal(part)?, end]),
            Self::Contains(part) | Self::NotContains(part) => encoding.literal(part)?,
            Self::Pattern(source) => pattern::parse(source, budget)?,
            Self::Format(format) if format.is_binary() && encoding == Encoding::Utf8 => {
                return Err(Undecidable);
            }
            Self::Format(format) => pattern::parse(&format.pattern(certainty), budget)?,
        };
        let must_match = !matches!(self, Self::NotIn(_) | Self::NotContains(_));
        Ok(TextCondition {
            pattern,
            must_match,
        })
    }
}

fn matches_empty(source: &str, budget: &mut Budget) -> Result<bool, Undecidable> {
    let mut automaton = Automaton::new(&pattern::parse(source, budget)?, budget)?;
    let start = automaton.start()?;
    automaton.matches_at_end(start)
}
