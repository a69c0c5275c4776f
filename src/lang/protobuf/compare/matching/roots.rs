//! Matches two root messages and the types reachable from them.

use std::sync::OnceLock;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::Matching;
use super::places::Places;
use super::trees::CopiedExtensions;
use super::uses::UseSearch;
use crate::compiler::schema::{ElementId, MessageId, Pool, Schema, Target};
use crate::lang::protobuf::{FileSet, PackageHistory};
use crate::model::OldNew;
use crate::wording::simple_name;

impl<'p> Matching<'p> {
    /// Matches two root messages, regardless of name, and the types reachable from them.
    pub fn of_roots(schemas: OldNew<&'p Schema>) -> Self {
        let pools = schemas.map(|schema| &**schema.pool());
        let roots = schemas.map(Schema::root);
        let places = Places::of_roots(pools, &pools.new[pools.new[roots.new].file]);
        let reached = pools
            .zip(roots)
            .map(|(pool, id)| pool.reachable_types([id]));

        let mut search = UseSearch::new(pools, &places);
        search.unmatched = OldNew {
            old: missing_from(pools.new, pools.old, &reached.old),
            new: missing_from(pools.old, pools.new, &reached.new),
        };
        search.add(roots.map(Target::Message));

        // Pair the reachable types by full name, so that a type is compared even if it is now
        // reached through different fields.
        for types in pairs_by_full_name(pools, &reached) {
            search.follow_names(types);
        }
        search.follow_fields();

        let types = search.pairs;
        Self {
            pools,
            roots: Some(roots),
            files: Vec::new(),
            services: Vec::new(),
            methods: Vec::new(),
            removed: Vec::new(),
            added: Vec::new(),
            ambiguities: Vec::new(),
            is_incomplete: false,
            copied_extensions: CopiedExtensions::default(),
            shared_pools: schemas.map(Schema::pool),
            places,
            types,
            omissible_scopes: OnceLock::new(),
        }
    }
}

/// Pairs old and new `types` by full name.
fn pairs_by_full_name(pools: OldNew<&Pool>, types: &OldNew<Vec<Target>>) -> Vec<OldNew<Target>> {
    let old_by_name: HashMap<Option<&str>, Target> = types
        .old
        .iter()
        .map(|&old| (pools.old.target_name(old), old))
        .collect();

    let mut pairs = Vec::new();
    for &new in &types.new {
        if let Some(&old) = old_by_name.get(&pools.new.target_name(new)) {
            pairs.push(OldNew { old, new });
        }
    }
    pairs
}

/// Returns the `types` in `pool` whose names do not appear in `other`. These are the only
/// candidates for a move or rename.
fn missing_from(other: &Pool, pool: &Pool, types: &[Target]) -> HashSet<Target> {
    let other_names: HashSet<&str> = other.type_names().collect();

    let mut missing = HashSet::default();
    for &target in types {
        let (Some(declaration), Some(name)) =
            (ElementId::from_target(target), pool.target_name(target))
        else {
            continue;
        };
        let file = &pool[pool.file(declaration)];
        if !other_names.contains(name) && !file.is_broken && !file.is_well_known() {
            missing.insert(target);
        }
    }
    missing
}

/// Returns the previous full name of `root`, for use when the old files have no message by that
/// name.
///
/// The user has stated that both versions contain this root, so it needs less evidence than other
/// messages. If normal matching fails, this falls back to the only remaining candidate.
pub fn former_root(files: OldNew<&FileSet>, root: &str) -> Option<String> {
    let matching = Matching::of_files(files, &PackageHistory::default());
    let pools = matching.pools;

    for &types in matching.declared_types() {
        if let Some(names) = pools.type_names(types)
            && names.new == root
        {
            return Some(names.old.to_owned());
        }
    }

    let removals = matching.removed.iter();
    let removed: Vec<MessageId> = removals
        .filter_map(|removal| removal.declaration.message())
        .filter(|&id| pools.old[id].parent.is_none())
        .collect();
    let former = only_possible_root(pools, &removed, root)?;
    Some(pools.old[former].name.to_string())
}

/// Returns the `removed` message that became `root`, or `None` unless there is exactly one
/// candidate.
fn only_possible_root(
    pools: OldNew<&Pool>,
    removed: &[MessageId],
    root: &str,
) -> Option<MessageId> {
    let has_same_name = |id: &MessageId| simple_name(&pools.old[*id].name) == simple_name(root);
    let same_named = removed.iter().copied().filter(has_same_name).collect_vec();

    let possible = if !same_named.is_empty() {
        same_named
    } else if removed.len() == 1 {
        removed.to_vec()
    } else {
        messages_like_root(pools, removed, root)
    };
    possible.into_iter().exactly_one().ok()
}

/// Returns the `old_messages` that resemble the new `root`: neither message is used by another, and
/// `root` keeps all the old field numbers.
fn messages_like_root(
    pools: OldNew<&Pool>,
    old_messages: &[MessageId],
    root: &str,
) -> Vec<MessageId> {
    let used = pools.map(used_messages);
    let is_unused_root = |id: &MessageId| *pools.new[*id].name == *root && !used.new.contains(id);
    let Some(root_id) = pools.new.message_ids().find(is_unused_root) else {
        return Vec::new();
    };
    let new_root = &pools.new[root_id];

    let mut similar = Vec::new();
    for &id in old_messages {
        let mut fields = pools.old[id].fields.iter();
        if !used.old.contains(&id) && fields.all(|field| new_root.field(field.number).is_some()) {
            similar.push(id);
        }
    }
    similar
}

/// Returns the messages used by at least one other message.
fn used_messages(pool: &Pool) -> HashSet<MessageId> {
    let mut used = HashSet::default();
    for user in pool.message_ids() {
        let targets = pool[user].fields.iter().map(|field| field.target);
        used.extend(targets.filter_map(Target::message).filter(|id| *id != user));
    }
    used
}
