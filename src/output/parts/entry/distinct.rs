//! Lists a finding only once if several outcomes have it, as two root messages do that use the same
//! edited type.

use foldhash::HashMap;

use super::Entry;
use super::severity::Severity;
use crate::model::{Direction, Finding, Location, Origin, Report};

/// Returns the findings of all outcomes, most serious first, without repeating a finding that
/// several outcomes have.
///
/// Such a finding is taken from the outcome in which it has the most occurrences, that is, affects
/// the most versions. In a tie, the earlier outcome wins.
pub fn distinct_findings(report: &Report) -> Vec<Entry<'_>> {
    // Collect all findings, and remember the best outcome to take each one from.
    let mut candidates = Vec::new();
    let mut best_outcomes: HashMap<FindingIdentity<'_>, OutcomeChoice> = HashMap::default();
    for (outcome_index, outcome) in report.outcomes.iter().enumerate() {
        for finding in &outcome.findings {
            let entry = Entry::from_finding(outcome, finding);
            let identity = FindingIdentity::new(&entry, finding);
            candidates.push((identity, outcome_index, entry));

            let this_outcome = OutcomeChoice {
                outcome_index,
                occurrences: finding.occurrences.len(),
            };
            let best = best_outcomes.entry(identity).or_insert(this_outcome);
            if this_outcome.occurrences > best.occurrences {
                *best = this_outcome;
            }
        }
    }

    let mut entries = Vec::new();
    for (identity, outcome_index, entry) in candidates {
        if best_outcomes[&identity].outcome_index == outcome_index {
            entries.push(entry);
        }
    }
    entries.sort_by_key(|entry| entry.severity);
    entries
}

/// What the findings of two outcomes must have in common to be shown only once.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct FindingIdentity<'a> {
    severity: Severity,
    rule: &'static str,
    message: &'a str,
    location: Option<&'a Location>,
    /// The proposed schema, but only if the finding has no location.
    input: Option<&'a Origin>,
    affects_backward: bool,
    affects_forward: bool,
}

impl<'a> FindingIdentity<'a> {
    fn new(entry: &Entry<'a>, finding: &'a Finding) -> Self {
        let input = match finding.location {
            Some(_) => None,
            None => entry.input,
        };
        Self {
            severity: entry.severity,
            rule: finding.rule.id,
            message: entry.message,
            location: finding.location.as_ref(),
            input,
            affects_backward: occurs_in(finding, Direction::Backward),
            affects_forward: occurs_in(finding, Direction::Forward),
        }
    }
}

/// An outcome from which a finding could be taken.
#[derive(Clone, Copy)]
struct OutcomeChoice {
    outcome_index: usize,
    /// How many occurrences the finding has in that outcome.
    occurrences: usize,
}

fn occurs_in(finding: &Finding, direction: Direction) -> bool {
    finding
        .occurrences
        .iter()
        .any(|occurrence| occurrence.direction == Some(direction))
}
