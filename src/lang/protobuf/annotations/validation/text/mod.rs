//! String and bytes rules, and the search for a string that passes some rules and fails others.
//!
//! The entry point is [`TextCheck`]. Every check, including a `format`, is converted to a pattern for
//! [`crate::lang::text`], and `witness` describes the string that the search finds.

mod format;
pub mod witness;

use std::collections::BTreeSet;

use regex_syntax::hir::{Hir, Look};

pub use self::format::TextFormat;
use super::answer::Answer;
use crate::lang::text::pattern::{self, Dialect};
use crate::lang::text::{Automaton, Budget, Certainty, Encoding, TextCondition, Undecidable};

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
            Self::Pattern(source) => pattern::parse(source, Dialect::Re2, budget)?,
            Self::Format(format) if format.is_binary() && encoding == Encoding::Utf8 => {
                return Err(Undecidable);
            }
            Self::Format(format) => {
                pattern::parse(&format.pattern(certainty), Dialect::Re2, budget)?
            }
        };
        let must_match = !matches!(self, Self::NotIn(_) | Self::NotContains(_));
        Ok(TextCondition {
            pattern,
            must_match,
        })
    }
}

fn matches_empty(source: &str, budget: &mut Budget) -> Result<bool, Undecidable> {
    let pattern = pattern::parse(source, Dialect::Re2, budget)?;
    Automaton::new(&pattern, budget)?.matches("")
}
