//! Builds a diff by comparing matched declarations and listing unmatched ones.

use std::collections::VecDeque;

use foldhash::HashSet;
use itertools::Itertools;

use super::edit::{Edit, NodePair};
use super::files::{file_changes, method_changes, service_changes};
use super::types::TypeComparer;
use super::{Diff, Switch, SwitchDiff, TypeDiff};
use crate::compiler::schema::{Aspect, ElementId, Field, MessageId, Pool, Target};
use crate::lang::protobuf::compare::matching::{Coverage, Matching, Member, Members};
use crate::model::{Change, OldNew, Property};
use crate::parallel;

/// The number of types compared in each parallel task.
const TYPES_PER_TASK: usize = 1_000;

/// The maximum number of members compared across switched types, since one type can appear in many
/// pairs. Past this limit, the switch and its impact on readers are still reported.
const MAX_SWITCHED_MEMBERS: usize = 100_000;

/// Whether to compare a declaration, given its id in each version that has it.
type IsWanted<'w> = &'w (dyn Fn(OldNew<Option<ElementId>>) -> bool + Sync);

impl<'a> Diff<'a> {
    /// Compares all declarations in `matching`.
    pub fn new(matching: &'a Matching<'a>) -> Self {
        Self::of_some(matching, &|_| true)
    }

    /// Compares the wanted files, types, services and methods, and the types that they switch between.
    pub fn of_some(matching: &'a Matching<'a>, is_wanted: IsWanted<'_>) -> Self {
        let comparer = TypeComparer::new(matching);
        let types = type_diffs(matching, &comparer, is_wanted);

        let mut other_edits = kept_edits(matching, &comparer, is_wanted);
        other_edits.extend(one_sided_edits(matching, is_wanted));
        other_edits.retain(|edit| is_reported(matching, edit));

        let in_types = types.iter().flat_map(|types| &types.edits);
        let all_edits = other_edits.iter().chain(in_types);
        let switches = switches(matching, all_edits.clone());
        Self {
            matching,
            pools: matching.pools,
            enum_users: enum_users(matching, &types),
            switch_diffs: switch_diffs(matching, &comparer, &switches),
            move_diffs: move_diffs(matching, all_edits),
            types,
            other_edits,
            switches,
        }
    }
}

/// Compares all matched messages and enums and returns the ones that differ. Declared types are
/// numerous, so they are compared in parallel.
fn type_diffs<'a>(
    matching: &'a Matching<'a>,
    comparer: &TypeComparer<'a>,
    is_wanted: IsWanted<'_>,
) -> Vec<TypeDiff<'a>> {
    let may_differ = |ids: &&OldNew<Target>| {
        !matching.have_same_shape(**ids) && is_wanted(ids.map(ElementId::from_target))
    };
    let tasks = matching.declared_types().chunks(TYPES_PER_TASK).collect();
    let results = parallel::map(tasks, 2, |pairs: &[OldNew<Target>]| {
        let mut diffs = Vec::new();
        for &ids in pairs.iter().filter(may_differ) {
            let declarations = ids.map(ElementId::from_target).both();
            let identity = match declarations {
                Some(declarations) => comparer.identity_changes(declarations),
                None => Vec::new(),
            };
            diffs.extend(type_diff(matching, comparer, ids, identity));
        }
        diffs
    });

    let mut diffs: Vec<TypeDiff<'a>> = results.into_iter().flatten().collect();
    // Types that are only used by the input, not declared in it, need no check for renames or
    // moves. They are paired by full name, and their location is not part of the schema.
    for &ids in matching.used_types().iter().filter(may_differ) {
        diffs.extend(type_diff(matching, comparer, ids, Vec::new()));
    }
    diffs
}

/// Compares two types, returning `None` if there are no relevant differences.
fn type_diff<'a>(
    matching: &'a Matching<'a>,
    comparer: &TypeComparer<'a>,
    ids: OldNew<Target>,
    identity: Vec<Change>,
) -> Option<TypeDiff<'a>> {
    let members = Members::of_both(matching.pools, ids)?;
    let mut edits = comparer.edits(&members, identity);
    edits.retain(|edit| matching.coverage(edit.node.declarations) > Coverage::Nothing);
    if edits.is_empty() {
        return None;
    }

    // A changed third-party type is returned without edits, because only the readability rules
    // apply to it.
    edits.retain(|edit| is_reported(matching, edit));
    Some(TypeDiff {
        ids,
        members,
        edits,
    })
}

fn is_reported(matching: &Matching<'_>, edit: &Edit) -> bool {
    matching.coverage(edit.node.declarations) == Coverage::Everything
}

/// Returns the edits to files, services and methods present in both versions.
fn kept_edits(
    matching: &Matching<'_>,
    comparer: &TypeComparer<'_>,
    is_wanted: IsWanted<'_>,
) -> Vec<Edit> {
    let mut edits = Vec::new();
    let mut add = |declarations: OldNew<ElementId>, changes: &dyn Fn() -> Vec<Change>| {
        if is_wanted(declarations.map(Some)) {
            edits.extend(Edit::new(NodePair::of(declarations), changes()));
        }
    };
    for &ids in &matching.files {
        add(ids.map(ElementId::File), &|| file_changes(matching, ids));
    }
    for &ids in &matching.services {
        let declarations = ids.map(ElementId::Service);
        add(declarations, &|| {
            let mut changes = service_changes(matching, ids);
            changes.extend(comparer.file_change(declarations));
            changes
        });
    }
    for &ids in &matching.methods {
        add(ids, &|| method_changes(matching, ids));
    }
    edits
}

/// Returns the edits for added and removed declarations, excluding members of types.
fn one_sided_edits(matching: &Matching<'_>, is_wanted: IsWanted<'_>) -> Vec<Edit> {
    let removed = matching.removed.iter().map(|removal| NodePair {
        declarations: OldNew::only_old(removal.declaration),
        containers: OldNew {
            old: None,
            new: removal.container,
        },
    });
    let added = matching.added.iter().map(|&declaration| NodePair {
        declarations: OldNew::only_new(declaration),
        containers: OldNew::default(),
    });

    let edit = |node: NodePair| Edit {
        node,
        changes: vec![existence_change(matching.pools, node.declarations)],
    };
    let nodes = removed.chain(added);
    nodes
        .filter(|node| is_wanted(node.declarations))
        .map(edit)
        .collect()
}

/// Returns the change that represents adding or removing a declaration.
fn existence_change(pools: OldNew<&Pool>, declarations: OldNew<Option<ElementId>>) -> Change {
    let sides = pools.zip(declarations);
    let numbers = sides.map(|(pool, id)| Some(Member::of(pool, id?)?.number));
    if numbers.old.is_some() || numbers.new.is_some() {
        return Change::optional(Property::Number, numbers);
    }
    let names = sides.map(|(pool, id)| Some(pool.full_name(id?)));
    Change::optional(Property::Name, names)
}

/// Finds the edits that switch from a message or enum to an unrelated type of the same kind.
fn switches<'e>(matching: &Matching<'_>, edits: impl Iterator<Item = &'e Edit>) -> Vec<Switch> {
    let mut switches = Vec::new();
    for edit in edits {
        for change in &edit.changes {
            let Some(types) = changed_types(matching.pools, edit, change) else {
                continue;
            };
            if types.are_same_kind() && !matching.are_versions(types) {
                switches.push(Switch {
                    node: edit.node.with_aspect(Aspect::Type),
                    change: change.clone(),
                    types,
                });
            }
        }
    }
    switches
}

/// Returns the old and new types if `change` affects a field, request or response type.
pub fn changed_types(pools: OldNew<&Pool>, edit: &Edit, change: &Change) -> Option<OldNew<Target>> {
    let ids = edit.kept()?;
    match change.property {
        Property::Type => {
            let fields = pools.fields(ids)?;
            Some(entry_value_types(pools, fields).unwrap_or_else(|| pools.used_types(fields)))
        }
        Property::Request => Some(pools.methods(ids)?.map(|method| method.request.target())),
        Property::Response => Some(pools.methods(ids)?.map(|method| method.response.target())),
        _ => None,
    }
}

/// Returns the value types if a map became a list of its entries, or the reverse. Both have the same
/// [encoding](https://protobuf.dev/programming-guides/proto3/#backwards).
fn entry_value_types(pools: OldNew<&Pool>, fields: OldNew<&Field>) -> Option<OldNew<Target>> {
    if fields.old.is_map == fields.new.is_map {
        return None;
    }
    let entries = pools.get(fields.map(|field| field.target.message()).both()?);
    entries.map(|entry| Some(entry.field(2)?.target)).both()
}

/// A pair of types queued to be compared as a [`SwitchDiff`].
struct PendingSwitch {
    types: OldNew<Target>,
    outermost: OldNew<Target>,
}

/// Compares the old and new types of each switch, including nested switches. Each pair is
/// compared once, up to [`MAX_SWITCHED_MEMBERS`].
fn switch_diffs<'a>(
    matching: &'a Matching<'a>,
    comparer: &TypeComparer<'a>,
    outer_switches: &[Switch],
) -> Vec<SwitchDiff<'a>> {
    let mut seen = HashSet::default();
    let mut pending = VecDeque::new();
    for &Switch { types, .. } in outer_switches {
        if seen.insert(types) {
            pending.push_back(PendingSwitch {
                types,
                outermost: types,
            });
        }
    }

    let mut switch_diffs = Vec::new();
    let mut member_count = 0;
    while let Some(PendingSwitch { types, outermost }) = pending.pop_front() {
        if let Some(OldNew { old, new }) = Members::of_both(matching.pools, types) {
            member_count += old.len() + new.len();
        }
        if member_count > MAX_SWITCHED_MEMBERS {
            break;
        }
        let Some(diff) = type_diff(matching, comparer, types, Vec::new()) else {
            continue;
        };

        for inner in switches(matching, diff.edits.iter()) {
            if seen.insert(inner.types) {
                pending.push_back(PendingSwitch {
                    types: inner.types,
                    outermost,
                });
            }
        }
        switch_diffs.push(SwitchDiff { outermost, diff });
    }
    switch_diffs
}

/// Compares the source and destination files of moved declarations.
fn move_diffs<'e>(matching: &Matching<'_>, edits: impl Iterator<Item = &'e Edit>) -> Vec<Edit> {
    let relocated = edits.filter(|edit| edit.has(&Property::File));
    let moves = relocated.filter_map(|edit| Some(matching.pools.file_ids(edit.kept()?)));

    let mut diffs = Vec::new();
    for ids in moves.unique() {
        let node = NodePair::of(ids.map(ElementId::File));
        diffs.extend(Edit::new(node, file_changes(matching, ids)));
    }
    diffs
}

/// Returns the messages that use a changed enum.
fn enum_users(matching: &Matching<'_>, types: &[TypeDiff<'_>]) -> Vec<OldNew<MessageId>> {
    let mut edited_enums = HashSet::default();
    for type_diff in types {
        if type_diff.members.new.is_enum() {
            edited_enums.insert(type_diff.ids.new);
        }
    }
    if edited_enums.is_empty() {
        return Vec::new();
    }

    let mut users = Vec::new();
    for ids in matching.compared_types() {
        if let Some(messages) = ids.map(Target::message).both()
            && uses_any(matching.pools.new, messages.new, &edited_enums)
        {
            users.push(messages);
        }
    }
    users
}

/// Whether any field of `message`, including extensions, uses one of `types`.
fn uses_any(pool: &Pool, message: MessageId, types: &HashSet<Target>) -> bool {
    let fields = &pool[pool.with_extensions(message)].fields;
    fields
        .iter()
        .any(|field| types.contains(&pool.used_type(field)))
}
