//! A field has a behavior that old clients or servers do not expect (AIP-203).
//!
//! See `FIELD_BEHAVIOR_CHANGED.md` for the user documentation.

use std::cell::LazyCell;

use foldhash::HashSet;

use super::edited;
use super::prelude::*;
use crate::compiler::descriptor::options::{Behavior, Behaviors};

pub static RULE: Rule = rule!(
    FIELD_BEHAVIOR_CHANGED,
    Risk | Loss,
    "a field has a behavior that old clients do not expect"
);

/// The behaviors that break clients when added to a field, with their consequences.
const BREAKS_IF_GAINED: [(Behavior, &str); 4] = [
    (Behavior::Required, "requests that omit it are rejected"),
    (Behavior::OutputOnly, "values sent by clients are ignored"),
    (Behavior::InputOnly, "responses no longer contain it"),
    (Behavior::Immutable, "updates can no longer change it"),
];

/// How the old methods use a message.
#[derive(Clone, Copy, PartialEq)]
enum MessageRole {
    Requests,
    OnlyResponses,
    /// It is part of a message that no method uses. A service that is declared elsewhere might.
    Unknown,
}

/// An added or removed field behavior, and its effect on clients.
struct BrokenExpectation {
    behavior: Behavior,
    /// The wording for the message: `now` for an added behavior, or `no longer` for a removed one.
    when: &'static str,
    consequence: &'static str,
}

/// Reports changes to `google.api.field_behavior`, and `REQUIRED` fields added to or removed from a
/// request.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    let options = violations.options();
    let in_requests = LazyCell::new(|| options.types_in_requests(diff));
    let only_in_responses = LazyCell::new(|| types_only_in_responses(diff.pools.old));

    for types in diff.all_type_diffs() {
        let role = || {
            if in_requests.contains(&types.ids.old) {
                MessageRole::Requests
            } else if only_in_responses.contains(&types.ids.old) {
                MessageRole::OnlyResponses
            } else {
                MessageRole::Unknown
            }
        };
        for edit in &types.edits {
            check_edit(diff, edit, role, violations);
        }
    }
}

/// Returns the types in responses that no other message has.
fn types_only_in_responses(pool: &Pool) -> HashSet<Target> {
    let responses = pool.methods().map(|method| method.response);
    let mut types = HashSet::from_iter(pool.reachable_types(responses));

    let is_other = |&id: &MessageId| !pool[id].map_entry && !types.contains(&Target::Message(id));
    for used_elsewhere in pool.reachable_types(pool.message_ids().filter(is_other)) {
        types.remove(&used_elsewhere);
    }
    types
}

/// Checks the behaviors of a modified, added or removed field. Non-breaking changes are reported as
/// `EDITED`.
///
/// `role` is that of the enclosing message. It is lazy because few edits need it.
fn check_edit(
    diff: &Diff<'_>,
    edit: &Edit,
    role: impl Fn() -> MessageRole,
    violations: &mut Collector<'_>,
) {
    let members = diff.members_of(edit);
    let behaviors = members.map(|member| Some(member?.field?.behaviors));
    let change = || Change::optional(Property::option(Behaviors::OPTION_NAME), behaviors);
    let is_required =
        |field: Behaviors| field.has(Behavior::Required) && role() == MessageRole::Requests;

    match (behaviors.old, behaviors.new) {
        (Some(old), Some(new)) if old != new => {
            let Some(broken) = broken_expectation(old, new, role()) else {
                return violations.add(edited::violation(diff, edit, &change()));
            };
            let describe = move |context: &mut Context<'_, '_>| broken.describe(context);
            violations.add(diff.violation(&RULE, edit, &change(), describe));
        }
        (None, Some(new)) if is_required(new) => {
            let violation = || diff.violation(&RULE, edit, &change(), describe_added);
            violations.add_with_harm(violation, harm_of_requiring(new));
        }
        (Some(old), None) if is_required(old) => {
            let violation = diff.violation(&RULE, edit, &change(), describe_removed);
            // No old call fails, and servers are usually upgraded first, so this is only a risk.
            violations.add(violation.in_direction(Direction::Forward));
        }
        _ => {}
    }
}

/// Returns what happens to old calls if a request requires a new field with these `behaviors`. A server sets an
/// `OUTPUT_ONLY` field itself.
pub(super) fn harm_of_requiring(behaviors: Behaviors) -> &'static [(Direction, Impact)] {
    if behaviors.has(Behavior::OutputOnly) {
        &[]
    } else {
        &[(Direction::Backward, Impact::Refused)]
    }
}

/// Returns the first breaking difference between two sets of behaviors.
fn broken_expectation(
    old: Behaviors,
    new: Behaviors,
    role: MessageRole,
) -> Option<BrokenExpectation> {
    // All behaviors but `INPUT_ONLY` say how a server treats requests.
    let applies = |behavior| behavior == Behavior::InputOnly || role != MessageRole::OnlyResponses;

    for (behavior, consequence) in BREAKS_IF_GAINED {
        if applies(behavior) && new.has(behavior) && !old.has(behavior) {
            return Some(BrokenExpectation {
                behavior,
                when: "now",
                consequence,
            });
        }
    }

    // An `IDENTIFIER` field is ignored just like an `OUTPUT_ONLY` field.
    let is_lost = |behavior| applies(behavior) && old.has(behavior) && !new.has(behavior);
    if is_lost(Behavior::OutputOnly) && !new.has(Behavior::Identifier) {
        return Some(BrokenExpectation {
            behavior: Behavior::OutputOnly,
            when: "no longer",
            consequence: "a value that a client sends or omits is no longer ignored",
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
        Description::new(message, "keep the old behavior")
            .or("accept the change if the server has always behaved this way")
            .label_values(context.values())
            .consequence(self.consequence)
    }
}

fn describe_added(context: &mut Context<'_, '_>) -> Description {
    Description::new(
        format!("the new field {} is REQUIRED", context.subject()),
        "mark it as OPTIONAL, with a default for clients that omit it",
    )
    .labels(context.without(), "")
    .consequence("old clients do not send it, so their requests are rejected")
}

fn describe_removed(context: &mut Context<'_, '_>) -> Description {
    Description::new(
        format!("the removed field {} was REQUIRED", context.subject()),
        "mark it as OPTIONAL before removing it",
    )
    .labels("", context.without() + " now")
    .consequence("new clients do not send it, so old servers reject their requests")
}
