//! A declaration was marked as deprecated.
//!
//! See `DEPRECATED.md` for the user documentation.

use super::prelude::*;

pub static RULE: Rule = rule!(DEPRECATED, Info, "a declaration was marked as deprecated");

/// Reports newly deprecated declarations.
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
    Description::new(format!("{noun} `{element}` is now deprecated"), "")
}
