//! Finds what a new numbered entry may succeed, where no history says so.
//!
//! A history needs two entries with a full name in common, and names that give them an order. There is none if
//! `v2.proto` renames the package of `v1.proto`, or if the names are dates like `01-03-2025`.
//! A break would then pass as a new schema. Names that contain their version, such as `shop.v2`,
//! are separate APIs.

use std::collections::{BTreeMap, BTreeSet};
use std::path::PathBuf;

use foldhash::HashSet;
use itertools::Itertools;

use super::entries::{is_exempt, plan_entry};
use crate::history::Evidence;
use crate::model::Result;
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::plan::inventory::layout::{
    VersionEntry, are_ordered, declaration_of, is_named_like_version, is_within,
};
use crate::source::plan::job::{ChangeScope, Rival};
use crate::vfs::{FileChange, TreePath};

/// Compares each such entry that the branch adds with the entries before it. The `continued` paths have a predecessor
/// in a history.
pub(super) fn find(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
    continued: &HashSet<PathBuf>,
) -> Result<Vec<Rival>> {
    let ChangeScope { diff, checked } = scope;
    let added = added_paths(context, scope)?;
    let parents: BTreeSet<_> = added.iter().filter_map(|path| path.parent()).collect();

    let mut rivals = Vec::new();
    for parent in parents {
        let directory = diff.roots.new.join(parent);
        if !directory.is_dir()? || !diff.roots.old.join(parent).is_dir()? {
            continue;
        }
        let is_new = |entry: &VersionEntry| is_within(&parent.join(&entry.label), &added);
        let may_succeed = |entry: &VersionEntry| {
            let path = parent.join(&entry.label);
            is_new(entry) && !is_within(&path, continued)
        };
        let is_wanted = |entry: &VersionEntry| may_succeed(entry) && !entry.is_package_dir(context);
        for family in families(context, &directory, is_wanted)? {
            let existing = family.iter().filter(|old| !is_new(old)).collect_vec();
            for new in family.iter().filter(|entry| may_succeed(entry)) {
                if !is_exempt(context, new, &diff.roots.new.join(checked)) {
                    let earlier = predecessors(new, &existing).into_iter();
                    rivals.extend(earlier.map(|old| as_successor(old, new)));
                }
            }
        }
    }
    Ok(rivals)
}

/// Returns the new numbered paths at or around the undeclared inputs that the branch adds.
fn added_paths(
    context: &LoadContext<'_>,
    ChangeScope { diff, checked }: &ChangeScope,
) -> Result<HashSet<PathBuf>> {
    let mut added = HashSet::default();
    for (file, change) in diff.files.below(checked) {
        if change != FileChange::Added
            || !is_input_name(file)
            || diff.files.is_mirrored(file)
            || declaration_of(context, &diff.roots.new.join(file)).is_some()
        {
            continue;
        }
        for path in file.ancestors().filter(|path| is_named_like_version(path)) {
            if added.contains(path) || diff.roots.old.join(path).exists()? {
                break;
            }
            added.insert(path.to_owned());
        }
    }
    Ok(added)
}

/// Groups the numbered schemas in `directory` by their name. Skips a group if none of its entries `is_wanted`.
fn families(
    context: &LoadContext<'_>,
    directory: &TreePath,
    is_wanted: impl Fn(&VersionEntry) -> bool,
) -> Result<Vec<Vec<VersionEntry>>> {
    let mut by_name: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for entry in VersionEntry::list(context, directory)? {
        by_name.entry(entry.name.family()).or_default().push(entry);
    }
    by_name.retain(|_, entries| entries.iter().any(&is_wanted));

    let mut families = Vec::new();
    for entries in by_name.into_values() {
        let mut family = VersionEntry::scan_all(context, VersionEntry::expand(entries)?)?;
        family.retain(|entry| {
            entry.types.is_schema()
                && !entry.is_excluded(context.exclusions())
                && declaration_of(context, &entry.place).is_none()
        });
        families.push(family);
    }
    Ok(families)
}

/// Returns the latest of the `existing` entries that `new` resembles most, or without an order, each with which it
/// shares a type.
fn predecessors<'e>(new: &'e VersionEntry, existing: &[&'e VersionEntry]) -> Vec<&'e VersionEntry> {
    let are_ordered = are_ordered(existing.iter().copied().chain([new]));
    let earlier = || {
        let entries = existing.iter().copied().rev();
        entries.filter(|old| {
            (!are_ordered || old.name.order() <= new.name.order())
                && !new.types.adds_package_of(&new.name, &old.types)
        })
    };
    let mut found = earlier()
        .filter(|old| old.types.overlaps(&new.types))
        .collect_vec();
    if are_ordered {
        found = found.into_iter().max_set_by_key(|old| old.name.order());
    }
    if !found.is_empty() {
        return found;
    }

    let renamed = earlier().find(|old| old.types.shares_simple_name(&new.types));
    // Without a name in common, only bare names suggest a version: `part2.proto` does not succeed `part1.proto`.
    if renamed.is_some() || !new.name.is_bare() || new.has_version_in_type() {
        return Vec::from_iter(renamed);
    }
    Vec::from_iter(earlier().find(|old| old.name.is_bare() && old.name.order() != new.name.order()))
}

fn as_successor(old: &VersionEntry, new: &VersionEntry) -> Rival {
    // With a full name in common, they would be a history, if their names gave them an order.
    let is_renamed = old.types.shares_simple_name(&new.types) && !old.types.overlaps(&new.types);
    let evidence = if is_renamed && !new.is_chapter() && are_ordered([old, new].into_iter()) {
        Evidence::Strong
    } else {
        Evidence::Weak
    };
    Rival::of_layout(evidence, vec![plan_entry(old), plan_entry(new)])
}
