//! Reports each rejection by a registry once, with the version that caused it.

use std::mem;

use foldhash::HashSet;

use crate::lang::{AnyClaim, Pair};
use crate::model::Change;

/// The rejections of the previous version.
#[derive(Default)]
pub struct ReportedRejections(HashSet<RefusalKey>);

impl ReportedRejections {
    /// Returns the rejections of the next version, without those that the previous one had.
    pub fn only_new(&mut self, mut pairs: Vec<Pair>) -> Vec<Pair> {
        let reported = mem::replace(&mut self.0, refusal_keys(&pairs));
        for pair in &mut pairs {
            pair.claims
                .retain(|claim| !reported.contains(&RefusalKey::new(pair.existing, claim)));
        }
        pairs
    }
}

/// Key for deduplicating rejections across versions.
#[derive(PartialEq, Eq, Hash)]
struct RefusalKey {
    existing: Option<usize>,
    element: String,
    changes: Vec<Change>,
}

impl RefusalKey {
    fn new(existing: Option<usize>, claim: &AnyClaim) -> Self {
        Self {
            existing,
            element: claim.element.clone(),
            changes: claim.changes.clone(),
        }
    }
}

fn refusal_keys(pairs: &[Pair]) -> HashSet<RefusalKey> {
    let mut keys = HashSet::default();
    for pair in pairs {
        for claim in &pair.claims {
            keys.insert(RefusalKey::new(pair.existing, claim));
        }
    }
    keys
}
