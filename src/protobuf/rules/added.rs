//! A declaration was added.
//!
//! `ADDED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(ADDED, Info, "a declaration was added");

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

/// Says that a declaration was added.
pub fn describe(noun: &str, name: &str) -> Description {
    Description::new(format!("{noun} `{name}` was added"), "")
}
