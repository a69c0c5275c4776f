//! An option changed, and the effect is unknown.
//!
//! This rule is shared by all languages. See `model/rules/OPTION_CHANGED.md`.

use foldhash::HashMap;

use super::prelude::*;
use crate::lang::protobuf::annotations::http;
use crate::lang::protobuf::annotations::options::client_library::{
    ClientLibraries, Effect, Promise,
};
use crate::lang::protobuf::annotations::options::{ENUM_VALUE_JSON, OptionMeaning};
use crate::model::RuleClass;
use crate::model::rules::option_changed::HELP;
pub use crate::model::rules::option_changed::RULE;
use crate::wording;

/// Reports option changes that no other rule handles, whether on the declaration itself, on the
/// file it moved to, or inside a switched type.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    check_client_libraries(diff, violations);

    for edit in diff.edits() {
        for (change, meaning) in edit.option_changes() {
            let is_understood = violations.understands(edit.node, change);
            // A schema that chooses its JSON names is used with JSON, even if the profile ignores that.
            let hides_json_break = is_understood
                && change.property == Property::option(ENUM_VALUE_JSON)
                && !violations.reports(edit.node, change);
            if hides_json_break || (is_unknown(diff, edit, meaning) && !is_understood) {
                violations.add(violation(diff.pools, edit.node_of(change), change.clone()));
            }
        }
    }

    for edit in &diff.move_diffs {
        for change in unknown_options(edit) {
            violations.add(diff.violation(&RULE, edit, change, describe_move));
        }
    }

    let inner_changes = changes_inside_switches(diff);
    for switch in &diff.switches {
        for change in inner_changes.get(&switch.types).into_iter().flatten() {
            violations.add(violation(diff.pools, switch.node, change.clone()));
        }
    }
}

/// Reports changes to the annotations that generated clients depend on. A lost value fails `api`.
fn check_client_libraries(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    let libraries = ClientLibraries::new(diff.pools);
    for edit in diff.edits() {
        for (change, meaning) in edit.option_changes() {
            let (OptionMeaning::ClientLibrary, Property::Option(option), Some(ids)) =
                (meaning, &change.property, edit.kept())
            else {
                continue;
            };
            match libraries.effect(ids, option) {
                Effect::Safe => {}
                Effect::Unknown => {
                    violations.add(violation(diff.pools, edit.node_of(change), change.clone()));
                }
                Effect::Breaks(promises) => {
                    let mut violation = diff.violation(&RULE, edit, change, move |context| {
                        describe_promises(context, &promises)
                    });
                    violation.class = RuleClass::Risk;
                    violations.add(violation);
                }
            }
        }
    }
}

fn describe_promises(context: &Context<'_, '_>, promises: &OldNew<Vec<Promise>>) -> Description {
    let OldNew { old, new } = promises.as_ref().map(|promises| list_promises(promises));
    let subject = context.subject();
    let message = if new.is_empty() {
        format!("{subject} no longer has {old}, which generated clients use")
    } else {
        format!("{subject} now has {new}, but generated clients use {old}")
    };
    Description::new(wording::shorten(message), "restore the annotation")
        .or("notify users of the generated code, then accept the change")
}

fn list_promises(promises: &[Promise]) -> String {
    let mut phrases = Vec::new();
    for alike in promises.chunk_by(|one, other| one.noun == other.noun) {
        let values = wording::list(alike.iter().map(|promise| &promise.value));
        phrases.push(format!("the {} {values}", alike[0].noun));
    }
    phrases.join(" and ")
}

/// Returns the changes to unknown options inside switched types, keyed by the old and new type.
fn changes_inside_switches(diff: &Diff<'_>) -> HashMap<OldNew<Target>, Vec<Change>> {
    let mut by_types: HashMap<OldNew<Target>, Vec<Change>> = HashMap::default();
    for switch in &diff.switch_diffs {
        let changes = by_types.entry(switch.outermost).or_default();
        for edit in &switch.diff.edits {
            for change in unknown_options(edit) {
                changes.push(change.inside(edit.node.element(diff.pools)));
            }
        }
    }
    by_types
        .into_iter()
        .map(|(types, changes)| (types, Change::abridge(changes)))
        .collect()
}

/// Returns the changes to options that no rule interprets in a switched type, or in the file that a declaration moved to.
fn unknown_options(edit: &Edit) -> impl Iterator<Item = &Change> {
    edit.option_changes()
        .filter(|(_, meaning)| {
            matches!(
                meaning,
                OptionMeaning::Unknown | OptionMeaning::ClientLibrary
            )
        })
        .map(|(change, _)| change)
}

fn is_unknown(diff: &Diff<'_>, edit: &Edit, meaning: OptionMeaning) -> bool {
    match meaning {
        // Known field behaviors have already been handled, so any remaining behavior change has an
        // unknown effect.
        OptionMeaning::Unknown | OptionMeaning::Behavior => true,
        OptionMeaning::Route => edit
            .kept()
            .is_some_and(|methods| http::changes_malformed_route(diff.pools, methods)),
        _ => false,
    }
}

/// Reports an option change whose effect cannot be determined.
pub(super) fn violation(pools: OldNew<&Pool>, node: NodePair, change: Change) -> ProtobufViolation {
    Violation::about(&RULE, pools, node, vec![change], |context| {
        context.describe_change(HELP)
    })
}

fn describe_move(context: &mut Context<'_, '_>) -> Description {
    let change = context.describe_change(HELP).message;
    let Some(files) = context.node.declarations.both() else {
        return Description::new(change, HELP);
    };

    let former = &context.pools.files(files).old.name;
    let message = format!("{change}, for the declarations moved from `{former}`");
    Description::new(message, HELP)
}
