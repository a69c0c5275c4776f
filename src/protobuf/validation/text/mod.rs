//! Compares the rules for strings and bytes.
//!
//! Each rule becomes a pattern or a limit for the size. Then `search` looks for a string that
//! passes all old rules and fails a new one. It does so twice, because some rules are only partly
//! known: if no string *possibly* does, the new rule is no tighter, and one that *certainly* does
//! proves that it is.
//!
//! The empty string is a case of its own, since rules can exempt it. Searches leave it out.

mod format;
mod pattern;
mod alphabet;
mod automaton;
mod search;
mod witness;

use std::collections::BTreeSet;

use regex_syntax::hir::{Hir, Look};

pub use self::format::TextFormat;

use self::automaton::Automaton;
use self::search::{TextCondition, TextQuery};
use super::answer::{Answer, Inclusion};
use super::budget::{Budget, Undecidable};
use super::constraint::{Check, Constraint, Measure, SizeLimit};
use super::domain::Domain;

/// How many strings are found one by one to show that there are enough of them.
const MAX_ENUMERATED: u64 = 32;

/// A length at which most rules allow more strings than any list needs.
const ROOMY_LENGTH: u64 = 8;

/// What a rule demands of a string or of bytes, apart from their size.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum TextCheck {
    /// `const` and `in`.
    In(BTreeSet<Vec<u8>>),
    NotIn(BTreeSet<Vec<u8>>),
    Prefix(Vec<u8>),
    Suffix(Vec<u8>),
    Contains(Vec<u8>),
    NotContains(Vec<u8>),
    /// A pattern in the syntax of RE2.
    Pattern(String),
    Format(TextFormat),
}

/// Which way to err about a rule that is only partly known.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Certainty {
    /// Leave out the doubtful strings.
    Certainly,
    /// Include them.
    Possibly,
}

/// How the characters of a search become the bytes of a value.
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
    /// Whether it is plain to see that each string that passes also passes another check.
    pub fn implies(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::In(few), Self::In(many)) | (Self::NotIn(many), Self::NotIn(few)) => {
                few.is_subset(many)
            }
            (Self::Format(narrow), Self::Format(wide)) => narrow.implies(*wide),
            _ => self == other,
        }
    }

    /// The number of bytes in the strings that it names.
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

    /// Returns the condition under which a string certainly, or possibly, passes.
    fn condition(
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

/// Whether the empty string passes a check.
pub fn allows_empty(check: &TextCheck, budget: &mut Budget) -> Answer {
    match check {
        TextCheck::In(listed) => listed.contains(&Vec::new()).into(),
        TextCheck::NotIn(listed) => (!listed.contains(&Vec::new())).into(),
        TextCheck::Prefix(part) | TextCheck::Suffix(part) | TextCheck::Contains(part) => {
            part.is_empty().into()
        }
        TextCheck::NotContains(part) => (!part.is_empty()).into(),
        TextCheck::Format(format) => format.allows_empty(),
        TextCheck::Pattern(source) => {
            matches_empty(source, budget).map_or(Answer::Unknown, Answer::from)
        }
    }
}

fn matches_empty(source: &str, budget: &mut Budget) -> Result<bool, Undecidable> {
    let mut automaton = Automaton::new(&pattern::parse(source, budget)?, budget)?;
    let start = automaton.start()?;
    automaton.matches_at_end(start)
}

/// Whether a new check accepts all strings that the old rules accept, apart from the empty one.
pub fn compare(domain: Domain, old: &[Constraint], new: &Check, budget: &mut Budget) -> Inclusion {
    let encoding = if is_pattern(new) {
        Encoding::Utf8
    } else {
        encoding_of(domain, old)
    };

    // A new pattern also refuses bytes that are not UTF-8, which the search cannot make.
    let is_exhaustive = encoding == encoding_of(domain, old);
    if is_exhaustive
        && let Ok(query) = counterexamples(old, new, Certainty::Possibly, encoding, budget)
        && let Ok(None) = query.find(budget)
    {
        return Inclusion::Holds;
    }

    if let Ok(query) = counterexamples(old, new, Certainty::Certainly, encoding, budget)
        && let Ok(Some(witness)) = query.find_readable(budget)
    {
        return Inclusion::Fails(witness.show(domain));
    }
    Inclusion::Unknown
}

/// Whether some rules certainly accept `count` different strings, apart from the empty one.
pub fn has_values(domain: Domain, rules: &[Constraint], count: u64, budget: &mut Budget) -> bool {
    let encoding = encoding_of(domain, rules);
    let Ok(mut query) = passing(rules, Certainty::Certainly, encoding, budget) else {
        return false;
    };

    // A longer string stands for more others.
    let allowed_lengths = query.characters.clone();
    limit_size(
        &mut query,
        Measure::Characters,
        SizeLimit::AtLeast(ROOMY_LENGTH),
    );
    if let Ok(Some(witness)) = query.find(budget)
        && witness.variant_count() >= count
    {
        return true;
    }
    query.characters = allowed_lengths;

    for found in 1..=MAX_ENUMERATED {
        let Ok(Some(witness)) = query.find(budget) else {
            return false;
        };
        if found.max(witness.variant_count()) >= count {
            return true;
        }
        let Some(bytes) = witness.bytes() else {
            return false;
        };
        let other = TextCheck::NotIn([bytes].into());
        match other.condition(Certainty::Certainly, encoding, budget) {
            Ok(condition) => query.conditions.push(condition),
            Err(Undecidable) => return false,
        }
    }
    false
}

fn is_pattern(check: &Check) -> bool {
    matches!(check, Check::Text(TextCheck::Pattern(_)))
}

/// Returns the encoding that covers all values that pass some rules. Patterns demand UTF-8.
fn encoding_of(domain: Domain, rules: &[Constraint]) -> Encoding {
    if domain == Domain::Bytes && !rules.iter().any(|rule| is_pattern(&rule.check)) {
        Encoding::Latin1
    } else {
        Encoding::Utf8
    }
}

/// Returns the query for the strings that certainly, or possibly, pass all rules.
fn passing(
    rules: &[Constraint],
    certainty: Certainty,
    encoding: Encoding,
    budget: &mut Budget,
) -> Result<TextQuery, Undecidable> {
    let mut query = TextQuery::not_empty(encoding);
    for rule in rules {
        let condition = match &rule.check {
            Check::IsSet | Check::IsNotZero => continue,
            Check::Size(measure, limit) => {
                limit_size(&mut query, *measure, *limit);
                continue;
            }
            Check::Text(check) => check.condition(certainty, encoding, budget),
            _ => Err(Undecidable),
        };
        match condition {
            Ok(condition) => query.conditions.push(condition),
            // Any string may pass a rule that is not understood.
            Err(Undecidable) if certainty == Certainty::Possibly => {}
            Err(Undecidable) => return Err(Undecidable),
        }
    }
    Ok(query)
}

/// Returns the query for the strings that certainly, or possibly, pass the old rules and fail the
/// new check.
fn counterexamples(
    old: &[Constraint],
    new: &Check,
    certainty: Certainty,
    encoding: Encoding,
    budget: &mut Budget,
) -> Result<TextQuery, Undecidable> {
    let mut query = passing(old, certainty, encoding, budget)?;
    match new {
        Check::Size(measure, limit) => {
            // If no size is refused, nothing can be found: the empty string is always left out.
            let refused = limit.opposite().unwrap_or(SizeLimit::AtMost(0));
            limit_size(&mut query, *measure, refused);
        }
        Check::Text(check) => {
            // A string certainly fails if it does not possibly pass, and the other way round.
            let of_passing = match certainty {
                Certainty::Certainly => Certainty::Possibly,
                Certainty::Possibly => Certainty::Certainly,
            };
            let mut condition = check.condition(of_passing, encoding, budget)?;
            condition.must_match = !condition.must_match;
            query.conditions.push(condition);
        }
        _ => return Err(Undecidable),
    }
    Ok(query)
}

fn limit_size(query: &mut TextQuery, measure: Measure, limit: SizeLimit) {
    let sizes = match measure {
        Measure::Bytes => &mut query.bytes,
        Measure::Characters | Measure::Items => &mut query.characters,
    };
    *sizes = match limit {
        SizeLimit::AtLeast(least) => least.max(*sizes.start())..=*sizes.end(),
        SizeLimit::AtMost(most) => *sizes.start()..=most.min(*sizes.end()),
    };
}
