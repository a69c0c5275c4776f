//! Finds what a new numbered entry may succeed, where no history says so.
//!
//! A history needs two entries with a full name in common, and names that give them an order. There is none if
//! `v2.proto` renames the package of `v1.proto`, or if the names are dates like `01-03-2025`.
//! A break would then pass as a new schema. Names that contain their version, such as `shop.v2`,
//! are separate APIs.

use std::collections::btree_map::Entry;
use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use foldhash::HashSet;
use itertools::Itertools;

use super::entries::{is_exempt, plan_entry};
use super::layout::{
    VersionEntry, VersionName, are_ordered, is_named_like_latest, is_named_like_version, is_within,
    words_of,
};
use super::namesakes::Namesakes;
use crate::history::Evidence;
use crate::lang::{is_archived, is_schema};
use crate::model::Result;
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::plan::job::{ChangeScope, Rival};
use crate::vfs::{FileChange, TreePath};

/// The words for a tutorial, which changes its schema freely from one part to the next.
const TUTORIALS: [&str; 6] = ["chapter", "demo", "example", "exercise", "lesson", "sample"];

/// The words that only suggest such a part if the number counts them: `lab7/` is one, but `lab-results-7/` is not.
const LESSONS: [&str; 8] = ["ch", "chap", "day", "ex", "lab", "part", "section", "step"];

/// Returns the comparisons for each such entry that the branch adds, and for the new files that have a [namesake](Namesakes).
/// The `continued` paths have a predecessor in a history.
pub(super) fn find(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
    continued: &HashSet<PathBuf>,
) -> Result<Vec<Rival>> {
    let mut rivals = unnumbered_successors(context, scope)?;
    let grown = grown_paths(context, scope)?;
    let paths = grown.added.iter().chain(&grown.extended);
    let parents: BTreeSet<_> = paths.filter_map(|path| path.parent()).collect();
    for parent in parents {
        rivals.extend(numbered_successors(
            context, scope, parent, &grown, continued,
        )?);
    }
    Ok(rivals)
}

/// Compares each numbered entry of `parent` that has `grown` with the entries before it, and its new files with their
/// namesakes.
fn numbered_successors(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
    parent: &Path,
    grown: &GrownPaths,
    continued: &HashSet<PathBuf>,
) -> Result<Vec<Rival>> {
    let ChangeScope { diff, checked } = scope;
    let around = old_directory_around(scope, parent)?;
    let directory = diff.roots.new.join(parent);
    if !directory.is_dir()? || !diff.roots.old.join(around).is_dir()? {
        return Ok(Vec::new());
    }

    let is_new = |entry: &VersionEntry| is_within(&parent.join(&entry.label), &grown.added);
    let has_grown =
        |entry: &VersionEntry| is_new(entry) || grown.extended.contains(&parent.join(&entry.label));
    let may_succeed = |entry: &VersionEntry| {
        has_grown(entry) && !is_lesson(entry, parent) && !entry.is_package_dir(context)
    };
    let families = families(context, &directory, may_succeed)?;
    if families.is_empty() {
        return Ok(Vec::new());
    }

    let namesakes = Namesakes::below(context, scope, around)?;
    let mut rivals = Vec::new();
    for family in &families {
        for new in family.iter().filter(|entry| has_grown(entry)) {
            if is_exempt(context, new, &diff.roots.new.join(checked)) {
                continue;
            }
            let path = parent.join(&new.label);
            let existing = family
                .iter()
                .filter(|old| !is_new(old) && old.label != new.label);
            // Outside a history, nothing compares an existing entry as a whole.
            let is_continued = is_within(&path, continued);
            let predecessors = if is_new(new) || is_continued {
                predecessors(new, &existing.collect_vec())
            } else {
                Vec::new()
            };
            for (file, change) in diff.files.below(&path) {
                if change == FileChange::Added && (is_schema(file) || file == path) {
                    rivals.extend(namesakes.rivals(file, Some(new), &predecessors)?);
                }
            }
            if !is_continued {
                rivals.extend(predecessors.iter().map(|old| as_successor(old, new)));
            }
        }
    }
    Ok(rivals)
}

/// Compares a new `order.avsc` with the `order_v2.avsc`, `v2/order.avsc` or `archive/order_v2.avsc` beside it.
fn unnumbered_successors(context: &LoadContext<'_>, scope: &ChangeScope) -> Result<Vec<Rival>> {
    let ChangeScope { diff, checked } = scope;
    let added = diff.files.below(checked).filter(|&(file, change)| {
        change == FileChange::Added
            && is_schema(file)
            && !is_named_like_version(file)
            && !context.is_exempt(file, checked)
    });
    let mut rivals = Vec::new();
    // Each of many new directories can have the whole repository around it.
    let mut by_directory: BTreeMap<PathBuf, Namesakes<'_>> = BTreeMap::new();
    for (parent, files) in &added.chunk_by(|(file, _)| file.with_file_name("")) {
        let mut around = old_directory_around(scope, &parent)?;
        let has_predecessor = |directory: &Path| -> Result<bool> {
            let before = diff.roots.old.join(directory);
            // A new `v2/` is an entry itself. A new `client/` can copy a part of the package in `v1/`.
            let may_precede = |entry: &VersionEntry| {
                directory == parent
                    || !(is_named_like_version(&parent) || entry.is_package_dir(context))
            };
            if !before.is_dir()? {
                return Ok(false);
            }
            let children = before.tree.list(&before.path)?;
            Ok(children
                .iter()
                .any(|child| child.is_dir && is_archived(child.name.as_ref()))
                || VersionEntry::list(context, &before)?
                    .iter()
                    .any(may_precede))
        };
        if !has_predecessor(around)? {
            // `latest/` stands for a version, however deep the file is.
            let latest = parent.ancestors().find(|path| is_named_like_latest(path));
            match latest.and_then(Path::parent) {
                Some(outer) if has_predecessor(outer)? => around = outer,
                _ => continue,
            }
        }
        let namesakes = match by_directory.entry(around.to_owned()) {
            Entry::Occupied(known) => known.into_mut(),
            Entry::Vacant(slot) => slot.insert(Namesakes::below(context, scope, around)?),
        };
        for (file, _) in files {
            rivals.extend(namesakes.rivals(file, None, &[])?);
        }
    }
    Ok(rivals)
}

/// Returns the `directory`, or its parent if it is new: `order.avsc` can be continued as `order/v2.avsc`, and `v1/` as
/// `draft/`.
fn old_directory_around<'d>(scope: &ChangeScope, directory: &'d Path) -> Result<&'d Path> {
    if scope.diff.roots.old.join(directory).is_dir()? {
        return Ok(directory);
    }
    Ok(directory.parent().unwrap_or(directory))
}

/// The numbered paths at or around the inputs that the branch adds.
struct GrownPaths {
    added: HashSet<PathBuf>,
    /// The old versions that gain a file.
    extended: HashSet<PathBuf>,
}

fn grown_paths(context: &LoadContext<'_>, scope: &ChangeScope) -> Result<GrownPaths> {
    let ChangeScope { diff, checked } = scope;
    let is_subject = context.inputs.invocation.is_proposed_by_settings;
    let (mut added, mut extended) = (HashSet::default(), HashSet::default());
    for (file, change) in diff.files.below(checked) {
        if change != FileChange::Added || !is_input_name(file) || diff.files.is_mirrored(file) {
            continue;
        }
        for path in file.ancestors() {
            let Some(name) = VersionName::of_path(path) else {
                continue;
            };
            if !added.contains(path) && diff.roots.old.join(path).exists()? {
                // The subjects `shard7/` and `v2/orders/` are separate schemas, and each would scan all others.
                let is_one_of_many = is_subject
                    && ((name.is_ordinal && path == checked) || !path.starts_with(checked));
                if !is_one_of_many && !is_within(file, &added) {
                    extended.insert(path.to_owned());
                }
                break;
            }
            added.insert(path.to_owned());
        }
    }
    Ok(GrownPaths { added, extended })
}

/// Whether an `entry` of `directory` is named like `ch08/` or `examples/hello2/`.
fn is_lesson(entry: &VersionEntry, directory: &Path) -> bool {
    let words = [entry.name.family(), words_of(directory)].concat();
    let is_tutorial = |word: &String| TUTORIALS.contains(&word.trim_end_matches('s'));
    let is_counted = entry
        .name
        .family()
        .last()
        .is_some_and(|word| LESSONS.contains(&word.as_str()));
    entry.is_chapter() && (is_counted || words.iter().any(is_tutorial))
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
        family.retain(|entry| entry.types.is_schema() && !entry.is_excluded(context.exclusions()));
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
                && !new.adds_versioned_package(&old.types)
        })
    };
    let overlapping = earlier().filter(|old| old.types.overlaps(&new.types));
    let found = overlapping
        .take(if are_ordered { 1 } else { usize::MAX })
        .collect_vec();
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
