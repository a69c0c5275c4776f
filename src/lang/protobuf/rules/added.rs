//! A declaration was added.
//!
//! The rule is shared by all languages, and documented in `model/rules/ADDED.md`.

use super::prelude::*;
pub use crate::model::rules::added::RULE;
use crate::model::rules::added::describe;

/// Claims the additions that no other rule reports.
pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    if !claims.wants(&RULE) {
        return;
    }
    for edit in diff.edits() {
        if is_plain_addition(edit, claims) {
            // The old version has nothing to point at.
            let site = Site {
                containers: OldNew::default(),
                ..edit.site
            };
            let changes = edit.changes.clone();
            claims.add(Claim::about(&RULE, diff.pools, site, changes, |context| {
                describe(context.site.noun(), context.element)
            }));
        }
    }
}

/// Whether an edit adds a declaration, and no claim says more about that.
pub fn is_plain_addition(edit: &Edit, claims: &Claims<'_>) -> bool {
    let mut changes = edit.changes.iter();
    edit.is_addition() && !changes.any(|change| claims.reports(edit.site, change))
}
