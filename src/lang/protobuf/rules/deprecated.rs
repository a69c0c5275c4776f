//! A declaration was marked as deprecated.
//!
//! `DEPRECATED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(DEPRECATED, Info, "a declaration was marked as deprecated");

/// Reports each declaration that was not deprecated, and is now.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for (edit, change) in diff.changes_of(Property::Deprecated) {
        if let Some(ids) = edit.kept()
            && diff.pools.new.is_deprecated(ids.new)
        {
            violations.add(diff.violation(&RULE, edit, change, describe));
        }
    }
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let noun = context.node.noun();
    let element = context.element;
    Description::new(format!("{noun} `{element}` is deprecated now"), "")
}
