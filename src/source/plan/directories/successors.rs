//! Finds what a new numbered entry may succeed, where no history says so.
//!
//! A history needs two entries with a full name in common, and names that give them an order. There is none if
//! `v2.proto` renames the package of `v1.proto`, if the first version has no number, or if the names are dates like
//! `01-03-2025`. A break would then pass as a new schema. Names that contain their version, such as `shop.v2`,
//! are separate APIs.

use std::collections::BTreeSet;
use std::path::PathBuf;

use foldhash::HashSet;
use itertools::Itertools;

use super::entries::{is_exempt, plan_entry};
use super::layout::{
    DeclaredTypes, VersionEntry, are_ordered, is_named_like_version, is_within, schemas_below,
};
use crate::history::Evidence;
use crate::model::Result;
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::plan::job::{ChangeScope, PlannedVersion, Rival};
use crate::vfs::{FileChange, TreePath};

/// The words for the parts of a tutorial, which changes its schema freely from `ch07/` to `ch08/`.
const LESSONS: [&str; 14] = [
    "ch", "chap", "chapter", "day", "demo", "ex", "example", "exercise", "lab", "lesson", "part",
    "sample", "section", "step",
];

/// Returns the comparisons for each such entry that the branch adds. The `continued` paths have a predecessor in a history.
pub(super) fn find(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
    continued: &HashSet<PathBuf>,
) -> Result<Vec<Rival>> {
    let ChangeScope { diff, checked } = scope;
    let mut rivals = Vec::new();
    let paths = new_numbered_paths(scope)?;
    let parents: BTreeSet<_> = paths.iter().filter_map(|path| path.parent()).collect();
    for parent in parents {
        let (before, directory) = (diff.roots.old.join(parent), diff.roots.new.join(parent));
        if !directory.is_dir()? || !before.exists()? {
            continue;
        }
        let is_new = |entry: &VersionEntry| is_within(&parent.join(&entry.label), &paths);
        for family in families(context, &directory, is_new)? {
            let (added, existing): (Vec<_>, Vec<_>) =
                family.iter().partition(|entry| is_new(entry));
            for new in added {
                if is_exempt(context, new, &diff.roots.new.join(checked)) {
                    continue;
                }
                let unnumbered = unnumbered_predecessor(context, new, &before)?;
                let earlier = earlier_entries(new, &existing, unnumbered.as_ref());
                if !is_within(&parent.join(&new.label), continued) {
                    let predecessors = predecessors(new, &earlier).into_iter();
                    rivals.extend(predecessors.map(|old| as_successor(old, new)));
                }
                rivals.extend(returning_files(context, new, &earlier, &before)?);
            }
        }
    }
    Ok(rivals)
}

fn new_numbered_paths(ChangeScope { diff, checked }: &ChangeScope) -> Result<HashSet<PathBuf>> {
    let mut paths = HashSet::default();
    for (file, change) in diff.files.below(checked) {
        if change != FileChange::Added || !is_input_name(file) || diff.files.is_mirrored(file) {
            continue;
        }
        for path in file.ancestors().filter(|path| is_named_like_version(path)) {
            if !paths.contains(path) && !diff.roots.old.join(path).exists()? {
                paths.insert(path.to_owned());
            }
        }
    }
    Ok(paths)
}

/// Returns the schemas in `directory` that are named like a new one, grouped by that name.
fn families(
    context: &LoadContext<'_>,
    directory: &TreePath,
    is_new: impl Fn(&VersionEntry) -> bool,
) -> Result<Vec<Vec<VersionEntry>>> {
    let entries = VersionEntry::list(context, directory)?.into_iter();
    let by_name = entries.into_group_map_by(|entry| entry.name.family());

    let mut families = Vec::new();
    for (name, entries) in by_name
        .into_iter()
        .sorted_by(|one, other| one.0.cmp(&other.0))
    {
        let is_lesson = |entry: &VersionEntry| {
            entry.is_chapter() && name.iter().any(|word| LESSONS.contains(&word.as_str()))
        };
        let mut added = entries.iter().filter(|entry| is_new(entry));
        if added.any(|entry| !is_lesson(entry) && !entry.is_package_dir(context)) {
            let mut family = VersionEntry::scan_all(context, VersionEntry::expand(entries)?)?;
            family.retain(|entry| entry.is_schema() && !entry.is_excluded(context.exclusions()));
            families.push(family);
        }
    }
    Ok(families)
}

/// Returns `order.avsc` for `order_v2.avsc`, as it was in the directory `before` the branch. Its new contents can be
/// later than `new`, if that saves the old ones.
fn unnumbered_predecessor(
    context: &LoadContext<'_>,
    new: &VersionEntry,
    before: &TreePath,
) -> Result<Option<VersionEntry>> {
    let Some(mut entry) = new.unnumbered_predecessor() else {
        return Ok(None);
    };
    // If it is gone, git compares it like any moved file.
    if !entry.place.exists()? || entry.is_excluded(context.exclusions()) {
        return Ok(None);
    }
    entry.place = before.join(&entry.label);
    entry.types = DeclaredTypes::scan(context, &entry.place)?;
    Ok(Some(entry))
}

/// The entries that may be older than a new one.
struct EarlierEntries<'e> {
    /// The latest is first, if they are ordered.
    entries: Vec<&'e VersionEntry>,
    are_ordered: bool,
}

fn earlier_entries<'e>(
    new: &'e VersionEntry,
    existing: &[&'e VersionEntry],
    unnumbered: Option<&'e VersionEntry>,
) -> EarlierEntries<'e> {
    let are_ordered = are_ordered(existing.iter().copied().chain([new]));
    let mut entries = existing.iter().copied().rev().collect_vec();
    entries.retain(|old| !are_ordered || old.name.order() <= new.name.order());
    entries.extend(unnumbered);
    entries.retain(|old| !new.adds_versioned_package(&old.types));
    EarlierEntries {
        entries,
        are_ordered,
    }
}

/// Returns the latest entry that `new` resembles most, or without an order, each with which it shares a type.
fn predecessors<'e>(new: &VersionEntry, earlier: &EarlierEntries<'e>) -> Vec<&'e VersionEntry> {
    let entries = || earlier.entries.iter().copied();
    let limit = if earlier.are_ordered { 1 } else { usize::MAX };
    let overlapping = entries().filter(|old| old.types.overlaps(&new.types));
    let found = overlapping.take(limit).collect_vec();
    if !found.is_empty() {
        return found;
    }

    // Without a name in common, only bare names suggest a version: `part2.proto` does not succeed `part1.proto`.
    let is_bare = |entry: &VersionEntry| entry.name.is_bare() && !new.has_version_in_type();
    let rewritten = || {
        entries().find(|old| is_bare(old) && is_bare(new) && old.name.order() < new.name.order())
    };
    let renamed = entries().find(|old| old.types.shares_simple_name(&new.types));
    Vec::from_iter(renamed.or_else(rewritten))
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

/// Compares each file of the directory `new` with its latest namesake, if the predecessor lacks its types.
///
/// A version may only hold the files that changed, so `v3/order.avsc` can succeed `v1/order.avsc`. The first
/// version may have no directory, and be the `order.avsc` in the directory `before` the branch.
fn returning_files(
    context: &LoadContext<'_>,
    new: &VersionEntry,
    earlier: &EarlierEntries<'_>,
    before: &TreePath,
) -> Result<Vec<Rival>> {
    let mut rivals = Vec::new();
    if !new.is_dir {
        return Ok(rivals);
    }
    let previous = earlier.entries.first();
    let mut directories = earlier.entries.iter().map(|old| &old.place).collect_vec();
    if new.may_succeed_unnumbered() && !new.adds_versioned_package(&DeclaredTypes::default()) {
        directories.push(before);
    }

    for file in schemas_below(&new.place)? {
        let place = new.place.join(&file.name);
        let types = DeclaredTypes::scan(context, &place)?;
        if previous.is_some_and(|old| old.types.overlaps(&types)) {
            continue;
        }
        for old in directories
            .iter()
            .map(|directory| directory.join(&file.name))
        {
            if DeclaredTypes::scan(context, &old)?.overlaps(&types) {
                let versions = [&old, &place].map(|side| PlannedVersion::at(side, None));
                rivals.push(Rival::of_layout(Evidence::Weak, versions.into()));
                break;
            }
        }
    }
    Ok(rivals)
}
