//! A declaration was added.
//!
//! The rule is shared by all languages, and documented in `model/rules/ADDED.md`.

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
            // The old version has nothing to point at.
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

/// Whether an edit adds a declaration, and no violation says more about that.
pub fn is_plain_addition(edit: &Edit, violations: &Collector<'_>) -> bool {
    let mut changes = edit.changes.iter();
    edit.is_addition() && !changes.any(|change| violations.reports(edit.node, change))
}
