//! Deduplicates findings across results, such as when two root messages use the same edited type.

use foldhash::HashMap;

use super::severity::Severity;
use super::{Entry, run_findings};
use crate::model::{Direction, Finding, Location, Origin};
use crate::output::parts::view::ReportView;

/// Returns the deduplicated findings of a report, most severe first.
///
/// Among duplicates, the finding with the most occurrences wins. Ties go to the earlier result.
pub fn distinct_findings(report: ReportView<'_>) -> Vec<Entry<'_>> {
    // Collect all findings, and track which result has the most occurrences of each.
    let mut candidates = Vec::new();
    let mut best_results: HashMap<FindingIdentity<'_>, ResultChoice> = HashMap::default();
    for (result_index, result) in report.results().enumerate() {
        for finding in &result.subject().findings {
            let entry = Entry::from_finding(Some(result), finding);
            let identity = FindingIdentity::new(&entry, finding);
            candidates.push((identity, result_index, entry));

            let this_result = ResultChoice {
                result_index,
                occurrences: finding.occurrences.len(),
            };
            let best = best_results.entry(identity).or_insert(this_result);
            if this_result.occurrences > best.occurrences {
                *best = this_result;
            }
        }
    }

    let mut entries = Vec::new();
    for (identity, result_index, entry) in candidates {
        if best_results[&identity].result_index == result_index {
            entries.push(entry);
        }
    }
    entries.extend(run_findings(report));
    entries.sort_by_key(|entry| entry.severity);
    entries
}

/// Key for deduplicating findings across results.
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

/// The result whose copy of a duplicated finding will be shown.
#[derive(Clone, Copy)]
struct ResultChoice {
    result_index: usize,
    /// The number of occurrences of the finding in this result.
    occurrences: usize,
}

fn occurs_in(finding: &Finding, direction: Direction) -> bool {
    finding
        .occurrences
        .iter()
        .any(|occurrence| occurrence.direction == Some(direction))
}
