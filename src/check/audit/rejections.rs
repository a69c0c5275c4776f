//! Reports each registry rejection once, for the version that introduced it.

use std::mem;

use foldhash::HashSet;

use crate::lang::{AnyViolation, Pair};
use crate::model::Change;

/// The rejections of the previous version.
#[derive(Default)]
pub struct ReportedRejections(HashSet<RejectionKey>);

impl ReportedRejections {
    /// Filters out the rejections that the previous version already had.
    pub fn only_new(&mut self, mut pairs: Vec<Pair>) -> Vec<Pair> {
        let reported = mem::replace(&mut self.0, rejection_keys(&pairs));
        for pair in &mut pairs {
            pair.violations.retain(|violation| {
                !reported.contains(&RejectionKey::new(pair.existing, violation))
            });
        }
        pairs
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

fn rejection_keys(pairs: &[Pair]) -> HashSet<RejectionKey> {
    let mut keys = HashSet::default();
    for pair in pairs {
        for violation in &pair.violations {
            keys.insert(RejectionKey::new(pair.existing, violation));
        }
    }
    keys
}
