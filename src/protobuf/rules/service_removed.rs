//! A service was removed, or its full name changed. `SERVICE_REMOVED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        SERVICE_REMOVED,
        Break,
        "a service was removed, or its full name changed"
    ),
    describe,
    ..ReadRule::DEFAULT
};

fn describe(change: &Change<'_>, values: OldNew<&str>, _: &mut Context<'_, '_>) -> Description {
    let subject = change.subject();
    let description = if matches!(change.at.new, Some(ElementId::Service(_))) {
        let help = format!(
            "keep it alongside `{}` until no client calls it any more",
            values.new
        );
        Description::new(
            format!("service {subject} was renamed to `{}`", values.new),
            help,
        )
        .label_values(values.map(|name| format!("`{name}`")))
    } else {
        let help = "keep it, marked as deprecated, until no client calls it any more";
        Description::new(format!("service {subject} was removed"), help)
            .labels("", format!("without `{}` now", change.name()))
    };
    description.consequence("old clients get the error UNIMPLEMENTED")
}
