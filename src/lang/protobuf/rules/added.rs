//! A declaration was added.
//!
//! This rule is shared by all languages. See `model/rules/ADDED.md`.

use super::prelude::*;
pub use crate::model::rules::added::RULE;
use crate::model::rules::added::describe;

/// Reports the additions that no other rule reports.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    if !violations.wants(&RULE) {
        return;
    }
    for edit in diff.edits() {
        if is_plain_addition(edit, violations) {
            // An added declaration has no location to point to in the old version.
            let node = NodePair {
                containers: OldNew::default(),
                ..edit.node
            };
            let changes = edit.changes.clone();
            violations.add(Violation::about(
                &RULE,
                diff.pools,
                node,
                changes,
                |context| describe(context.node.noun(), context.element),
            ));
        }
    }
}

/// Whether an edit is an addition that no more specific violation covers.
pub fn is_plain_addition(edit: &Edit, violations: &Collector<'_>) -> bool {
    let mut changes = edit.changes.iter();
    edit.is_addition() && !changes.any(|change| violations.reports(edit.node, change))
}
