//! A field has a behavior that old clients or servers do not expect (AIP-203).
//!
//! `FIELD_BEHAVIOR_CHANGED.md` explains it to users.

use std::cell::LazyCell;

use super::edited;
use super::prelude::*;
use crate::lang::protobuf::descriptor::options::{Behavior, Behaviors};

/// The rule.
pub static RULE: Rule = rule!(
    FIELD_BEHAVIOR_CHANGED,
    Risk,
    "a field has a behavior that old clients do not expect"
);

/// The behaviors that break clients if a field gains them, and how.
const BREAKS_IF_GAINED: [(Behavior, &str); 4] = [
    (Behavior::Required, "requests without it are refused"),
    (
        Behavior::OutputOnly,
        "the value that a client sends is ignored",
    ),
    (Behavior::InputOnly, "responses no longer contain it"),
    (Behavior::Immutable, "updates can no longer change it"),
];

/// A behavior that a field gains or loses, and what happens to clients.
struct BrokenExpectation {
    behavior: Behavior,
    /// `now` or `no longer`.
    when: &'static str,
    consequence: &'static str,
}

/// Reports each field whose `google.api.field_behavior` changes, and each `REQUIRED` field that a
/// request gains or loses.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    let in_requests = LazyCell::new(|| diff.pools.old.types_in_requests());

    for types in diff.types_and_substitutes() {
        let is_in_request = || in_requests.contains(&types.ids.old);
        for edit in &types.edits {
            if let Some(violation) = check_edit(diff, edit, is_in_request) {
                violations.add(violation);
            }
        }
    }
}

/// Returns the violation about the behaviors of a kept, added or removed field, if there is one.
/// A change that breaks no client is handled as `EDITED`.
///
/// `is_in_request` says whether servers get the message that the field is in.
fn check_edit(
    diff: &Diff<'_>,
    edit: &Edit,
    is_in_request: impl Fn() -> bool,
) -> Option<ProtobufViolation> {
    let members = diff.members_of(edit);
    let behaviors = members.map(|member| Some(member?.field?.behaviors));
    let change = || Change::optional(Property::option(Behaviors::OPTION_NAME), behaviors);

    match (behaviors.old, behaviors.new) {
        (Some(old), Some(new)) if old != new => {
            let Some(broken) = broken_expectation(old, new) else {
                return Some(edited::violation(diff, edit, &change()));
            };
            let describe = move |context: &mut Context<'_, '_>| broken.describe(context);
            Some(diff.violation(&RULE, edit, &change(), describe))
        }
        (None, Some(new)) if new.has(Behavior::Required) && is_in_request() => {
            Some(diff.violation(&RULE, edit, &change(), describe_added))
        }
        (Some(old), None) if old.has(Behavior::Required) && is_in_request() => {
            let violation = diff.violation(&RULE, edit, &change(), describe_removed);
            Some(violation.rejected_by_old_readers())
        }
        _ => None,
    }
}

/// Returns the first difference between two sets of behaviors that breaks clients.
fn broken_expectation(old: Behaviors, new: Behaviors) -> Option<BrokenExpectation> {
    for (behavior, consequence) in BREAKS_IF_GAINED {
        if new.has(behavior) && !old.has(behavior) {
            return Some(BrokenExpectation {
                behavior,
                when: "now",
                consequence,
            });
        }
    }

    // An identifier is ignored like a field that is output only.
    let is_lost = |behavior| old.has(behavior) && !new.has(behavior);
    if is_lost(Behavior::OutputOnly) && !new.has(Behavior::Identifier) {
        return Some(BrokenExpectation {
            behavior: Behavior::OutputOnly,
            when: "no longer",
            consequence: "a value that a client sends, or leaves out, is no longer ignored",
        });
    }
    if is_lost(Behavior::Identifier) {
        return Some(BrokenExpectation {
            behavior: Behavior::Identifier,
            when: "no longer",
            consequence: "it is no longer ignored when a resource is created",
        });
    }
    None
}

impl BrokenExpectation {
    fn describe(&self, context: &Context<'_, '_>) -> Description {
        let behavior: &str = self.behavior.into();
        let message = format!("{} is {} {behavior}", context.subject(), self.when);
        let help = "keep its old behavior; \
                    if the server has always behaved like this, accept the change";
        Description::new(message, help)
            .label_values(context.values())
            .consequence(self.consequence)
    }
}

fn describe_added(context: &mut Context<'_, '_>) -> Description {
    Description::new(
        format!("the new field {} is REQUIRED", context.subject()),
        "mark it as OPTIONAL, and choose a default for clients that do not send it",
    )
    .labels(context.without(), "")
    .consequence("old clients do not send it, so their requests are refused")
}

fn describe_removed(context: &mut Context<'_, '_>) -> Description {
    Description::new(
        format!("the removed field {} was REQUIRED", context.subject()),
        "keep it, and mark it as OPTIONAL first",
    )
    .labels("", context.without() + " now")
    .consequence("new clients do not send it, so old servers refuse their requests")
}
