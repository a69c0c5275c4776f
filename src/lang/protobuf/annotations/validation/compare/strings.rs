//! Compares the rules for strings and bytes.
//!
//! Each rule is converted to a pattern or a size limit. We then search for a string that passes all
//! old rules and fails a new rule. Some rules can only be approximated, so the search runs twice:
//! if there is no *possible* counterexample, the new rule is not tighter, while a *certain*
//! counterexample proves that it is.
//!
//! The empty string is excluded from searches and handled separately, since rules can exempt it.

use crate::lang::protobuf::annotations::validation::answer::Inclusion;
use crate::lang::protobuf::annotations::validation::constraint::{
    Check, Constraint, Measure, SizeLimit,
};
use crate::lang::protobuf::annotations::validation::domain::Domain;
use crate::lang::protobuf::annotations::validation::text::{TextCheck, witness};
use crate::lang::text::{Budget, Certainty, Encoding, TextQuery, Undecidable};

/// The maximum number of strings to enumerate when proving that enough valid values exist.
const MAX_ENUMERATED: u64 = 32;

/// A string length at which most rules accept enough distinct strings to fill any list.
const ROOMY_LENGTH: u64 = 8;

/// Whether a new check accepts every non-empty string that the old rules accept.
pub fn compare(domain: Domain, old: &[Constraint], new: &Check, budget: &mut Budget) -> Inclusion {
    let encoding = if is_pattern(new) {
        Encoding::Utf8
    } else {
        encoding_of(domain, old)
    };

    // A new pattern rule also rejects invalid UTF-8, which a UTF-8 search cannot generate. The
    // search is therefore not exhaustive if the old rules allowed arbitrary bytes.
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
        return Inclusion::Fails(witness::show(&witness, domain));
    }
    Inclusion::Unknown
}

/// Whether `rules` are known to accept at least `count` distinct non-empty strings.
pub fn has_values(domain: Domain, rules: &[Constraint], count: u64, budget: &mut Budget) -> bool {
    let encoding = encoding_of(domain, rules);
    let Ok(mut query) = passing(rules, Certainty::Certainly, encoding, budget) else {
        return false;
    };

    // Replacing the characters of a valid string with equivalent characters yields more valid
    // strings. Try a single long string first, since it usually yields at least `count` strings
    // this way.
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

/// Tries to find `count` distinct matches by excluding each result from the next search. Gives up
/// after [`MAX_ENUMERATED`] searches.
fn finds_one_by_one(mut query: TextQuery, count: u64, budget: &mut Budget) -> bool {
    for found in 1..=MAX_ENUMERATED {
        let Ok(Some(witness)) = query.find(budget) else {
            return false;
        };
        if found.max(witness.variant_count()) >= count {
            return true;
        }
        let Some(bytes) = witness::short_bytes(&witness) else {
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

/// Returns an encoding that can represent every value accepted by `rules`. Patterns require UTF-8.
fn encoding_of(domain: Domain, rules: &[Constraint]) -> Encoding {
    if domain == Domain::Bytes && !rules.iter().any(|rule| is_pattern(&rule.check)) {
        Encoding::Latin1
    } else {
        Encoding::Utf8
    }
}

/// Builds a query for strings that pass all `rules` with the given `certainty`.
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
            // When over-approximating, skip a rule that cannot be modeled, since it might accept
            // any string.
            Err(Undecidable) if certainty == Certainty::Possibly => {}
            Err(Undecidable) => return Err(Undecidable),
        }
    }
    Ok(query)
}

/// Builds a query for strings that pass the old rules and fail the new check with the given
/// `certainty`.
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
            // If every size is allowed, make the query unsatisfiable. Searches never yield the
            // empty string.
            let rejected = limit.opposite().unwrap_or(SizeLimit::AtMost(0));
            limit_size(&mut query, *measure, rejected);
        }
        Check::Text(check) => {
            // Negating the new check flips the certainty: a string certainly fails if it cannot
            // possibly pass, and vice versa.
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
