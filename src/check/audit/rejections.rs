//! Reports each registry rejection once, for the version that introduced it.

use std::mem;

use foldhash::HashSet;

use crate::lang::{AnyViolation, ComparisonResult};
use crate::model::Change;

/// The rejections of the previous version.
#[derive(Default)]
pub struct ReportedRejections(HashSet<RejectionKey>);

impl ReportedRejections {
    /// Filters out the rejections that the previous version already had, and remembers those in `results`
    /// for the next call. Versions must be passed oldest first.
    pub fn only_new(&mut self, mut results: Vec<ComparisonResult>) -> Vec<ComparisonResult> {
        let reported = mem::replace(&mut self.0, rejection_keys(&results));
        for result in &mut results {
            result.violations.retain(|violation| {
                !reported.contains(&RejectionKey::new(result.existing, violation))
            });
        }
        results
    }
}

/// Key for deduplicating rejections across versions.
#[derive(PartialEq, Eq, Hash)]
struct RejectionKey {
    existing: Option<usize>,
    element: String,
    changes: Vec<Change>,
}

impl RejectionKey {
    fn new(existing: Option<usize>, violation: &AnyViolation) -> Self {
        Self {
            existing,
            element: violation.element.clone(),
            changes: violation.changes.clone(),
        }
    }
}

fn rejection_keys(results: &[ComparisonResult]) -> HashSet<RejectionKey> {
    let mut keys = HashSet::default();
    for result in results {
        for violation in &result.violations {
            keys.insert(RejectionKey::new(result.existing, violation));
        }
    }
    keys
}
