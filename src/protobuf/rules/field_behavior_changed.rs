//! A field has a behavior that old clients do not expect (AIP-203). `FIELD_BEHAVIOR_CHANGED.md` explains it to users.

use std::cell::LazyCell;

use foldhash::HashSet;

use super::prelude::*;
use crate::protobuf::options::Behavior::{
    self, Identifier, Immutable, InputOnly, OutputOnly, Required,
};

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        FIELD_BEHAVIOR_CHANGED,
        Risk,
        "a field has a behavior that old clients do not expect"
    ),
    find,
};

/// Each behavior, whether it is adding or removing it that breaks clients, and how.
const BREAKS: [(Behavior, bool, &str); 6] = [
    (Required, true, "requests without it are refused"),
    (OutputOnly, true, "the value that a client sends is ignored"),
    (InputOnly, true, "responses no longer contain it"),
    (Immutable, true, "updates can no longer change it"),
    (
        OutputOnly,
        false,
        "a value that a client sends, or leaves out, is no longer ignored",
    ),
    (
        Identifier,
        false,
        "it is no longer ignored when a resource is created",
    ),
];

/// Whether clients have to set a field.
pub fn is_required(field: &Field) -> bool {
    field.behaviors.has(Required)
}

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let old = diff.pools.old;
    let in_requests = LazyCell::new(|| {
        HashSet::from_iter(old.reachable_types(old.methods().map(|it| it.request)))
    });
    let mut hits = Vec::new();
    for edited in diff.with_substitutes() {
        hits.extend(
            edited
                .changed
                .iter()
                .filter_map(|members| changed(diff, *members)),
        );
        let added = edited
            .added
            .iter()
            .filter(|it| it.field.is_some_and(is_required));
        hits.extend(added.filter(|_| in_requests.contains(&old.owner(edited.old.id))).map(|added| {
            let at = OldNew { old: edited.old.id, new: added.id };
            let hit = Hit::new(diff, at, |change, _| {
                let help = "mark it as OPTIONAL, and choose a default for clients that do not send it";
                Description::new(format!("the new field {} is REQUIRED", change.subject()), help)
                    .labels(change.without(), "")
                    .consequence("old clients do not send it, so their requests are refused")
            });
            hit.values(["absent", "REQUIRED"].into())
        }));
    }
    hits
}

fn changed(diff: &Diff<'_>, members: OldNew<Member<'_>>) -> Option<Hit> {
    let OldNew { old, new } = members.map(|it| Some(it.field?.behaviors)).both()?;
    // An identifier is ignored like a field that is output only.
    let breaks = |(it, is_added, _): &&(Behavior, bool, &str)| {
        let (with, without) = if *is_added { (new, old) } else { (old, new) };
        with.has(*it)
            && !without.has(*it)
            && !(*it == OutputOnly && !is_added && new.has(Identifier))
    };
    let (behavior, is_added, consequence) = BREAKS.iter().find(breaks)?;
    let values = OldNew { old, new }.map(|it| it.to_string());
    let labels = values.clone();
    let (when, behavior) = (
        if *is_added { "now" } else { "no longer" },
        <&str>::from(behavior),
    );
    let hit = Hit::new(diff, members.map(|it| it.id), move |change, _| {
        let message = format!("{} is {when} {behavior}", change.subject());
        let help = "keep its behavior, and add a new field; if the server has always behaved like this, accept the change";
        Description::new(message, help)
            .label_values(labels.clone())
            .consequence(*consequence)
    });
    Some(hit.values(values))
}
