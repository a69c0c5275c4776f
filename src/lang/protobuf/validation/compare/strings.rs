//! Compares the rules for strings and bytes.
//!
//! Each rule becomes a pattern or a limit for the size. Then a search looks for a string that
//! passes all old rules and fails a new one. It does so twice, because some rules are only partly
//! known: if no string *possibly* does, the new rule is no tighter, and one that *certainly* does
//! proves that it is.
//!
//! The empty string is a case of its own, since rules can exempt it. Searches leave it out.

use crate::lang::protobuf::validation::answer::Inclusion;
use crate::lang::protobuf::validation::budget::{Budget, Undecidable};
use crate::lang::protobuf::validation::constraint::{Check, Constraint, Measure, SizeLimit};
use crate::lang::protobuf::validation::domain::Domain;
use crate::lang::protobuf::validation::text::{Certainty, Encoding, TextCheck, TextQuery};

/// How many strings are found one by one to show that there are enough of them.
const MAX_ENUMERATED: u64 = 32;

/// A length at which most rules allow more strings than any list needs.
const ROOMY_LENGTH: u64 = 8;

/// Whether a new check accepts all strings that the old rules accept, apart from the empty one.
pub fn compare(domain: Domain, old: &[Constraint], new: &Check, budget: &mut Budget) -> Inclusion {
    let encoding = if is_pattern(new) {
        Encoding::Utf8
    } else {
        encoding_of(domain, old)
    };

    // A new pattern also rejects bytes that are not UTF-8, which the search cannot make.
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

    // A string that is found stands for all that differ from it in characters that the rules treat
    // alike. For a long one, those are usually enough.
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
    finds_one_by_one(query, count, budget)
}

/// Whether `count` different strings are found for a query, by excluding each one from the next
/// search. It gives up after [`MAX_ENUMERATED`] searches.
fn finds_one_by_one(mut query: TextQuery, count: u64, budget: &mut Budget) -> bool {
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
        let any_other = TextCheck::NotIn([bytes].into());
        match any_other.condition(Certainty::Certainly, query.encoding, budget) {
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
            // If no size is rejected, nothing can be found: the empty string is always left out.
            let rejected = limit.opposite().unwrap_or(SizeLimit::AtMost(0));
            limit_size(&mut query, *measure, rejected);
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
