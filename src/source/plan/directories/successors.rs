//! Finds the new entries that may be the next version of a schema, although they form no history.
//!
//! A history is recognized by a full name that two entries share. If `v2.proto` renames the package of `v1.proto`,
//! there is none, and the worst break of all would pass as a new schema. Packages that contain their version, such
//! as `shop.v2`, are separate APIs.

use std::collections::BTreeSet;
use std::path::PathBuf;

use foldhash::HashSet;
use itertools::Itertools;

use super::entries::{is_exempt, plan_entry};
use super::layout::{Intent, Series, VersionEntry, entries_of, is_named_like_version, is_within};
use crate::history::Evidence;
use crate::model::{OldNew, Result};
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::plan::job::{ChangeScope, Rival};
use crate::vfs::FileChange;

/// The words for the parts of a tutorial, which changes its schema freely from `ch07/` to `ch08/`.
const LESSONS: [&str; 14] = [
    "ch", "chap", "chapter", "day", "demo", "ex", "example", "exercise", "lab", "lesson", "part",
    "sample", "section", "step",
];

/// Returns a comparison with its predecessor for each such entry that the branch adds.
pub(super) fn find(context: &LoadContext<'_>, scope: &ChangeScope) -> Result<Vec<Rival>> {
    let ChangeScope { diff, checked } = scope;
    let mut rivals = Vec::new();
    let paths = new_numbered_paths(scope)?;
    let parents: BTreeSet<_> = paths.iter().filter_map(|path| path.parent()).collect();
    for parent in parents {
        let directory = diff.roots.new.join(parent);
        if !directory.is_dir()? || !diff.roots.old.join(parent).exists()? {
            continue;
        }
        let is_new = |entry: &VersionEntry| is_within(&parent.join(&entry.label), &paths);

        // Only the second intent lists a directory like `order-7/`, which no job takes for a version.
        let mut all = Series::in_directory(context, &directory, Intent::Discovered, is_new)?;
        let is_new_ordinal = |entry: &VersionEntry| entry.is_chapter() && is_new(entry);
        let ordinals = Series::in_directory(context, &directory, Intent::Versions, is_new_ordinal)?;
        all.extend(ordinals);

        for OldNew { old, new } in uncompared_pairs(&all) {
            if is_new(new)
                && !is_new(old)
                && !is_exempt(context, new, &diff.roots.new.join(checked))
            {
                rivals.extend(as_successor(old, new));
            }
        }
    }
    Ok(rivals)
}

/// Pairs each entry with those that it may succeed, unless the job of a history compares the two.
fn uncompared_pairs(all: &[Series]) -> Vec<OldNew<&VersionEntry>> {
    let mut pairs = Vec::new();
    for series in all {
        for (old, new) in series.entries.iter().tuple_windows() {
            if new.is_chapter() || !series.is_history() {
                pairs.push(OldNew { old, new });
            }
        }
    }

    // `1.1-hotfix` can be in another series than `1.1`, or sort before it.
    let sorted = entries_of(all)
        .sorted_by_cached_key(|entry| (&entry.name.prefix, entry.name.order(), &entry.name.suffix));
    for (old, new) in sorted.tuple_windows() {
        let is_same_version =
            old.name.prefix == new.name.prefix && old.name.order() == new.name.order();
        if is_same_version && old.types.overlaps(&new.types) {
            pairs.push(OldNew { old, new });
        }
    }
    pairs
        .into_iter()
        .unique_by(|pair| (&pair.old.label, &pair.new.label))
        .collect()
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

fn as_successor(old: &VersionEntry, new: &VersionEntry) -> Option<Rival> {
    // Without a name in common, only bare names suggest a version: `part2.proto` does not succeed `part1.proto`.
    let shares_name = old.types.shares_simple_name(&new.types);
    let are_bare = old.name.is_bare() && new.name.is_bare();
    let mut words = new
        .name
        .prefix
        .split(|letter: char| !letter.is_alphabetic());
    let is_lesson = new.is_chapter() && words.any(|word| LESSONS.contains(&word));
    if is_lesson
        || (has_version_in_package(new) && !old.types.overlaps(&new.types))
        || (has_version_in_type(new) && !shares_name)
        || !(shares_name || are_bare)
    {
        return None;
    }

    // With a full name in common, they would be a history, if their names gave them an order.
    let is_renamed = shares_name && !old.types.overlaps(&new.types);
    let evidence = if is_renamed && !new.is_chapter() {
        Evidence::Strong
    } else {
        Evidence::Weak
    };
    let versions = vec![plan_entry(old), plan_entry(new)];
    Some(Rival::of_layout(evidence, versions))
}

/// Whether a package has the entry's major version anywhere in its name, as `shop_v2` and `shopv2pb` do for `v2/`.
fn has_version_in_package(entry: &VersionEntry) -> bool {
    let packages = entry.types.namespaces();
    let mut numbers =
        packages.flat_map(|package| package.split(|letter: char| !letter.is_ascii_digit()));
    numbers.any(|digits| digits.parse().ok().as_ref() == entry.name.version.first())
}

/// Whether a type has the entry's major version, as `OrderV2` does for `v2/`. It needs the `V`: `Sha2` is no version.
fn has_version_in_type(entry: &VersionEntry) -> bool {
    let names = entry.types.simple_names();
    let after_v = names.flat_map(|name| name.split(['V', 'v']).skip(1));
    let mut numbers =
        after_v.filter_map(|rest| rest.split(|letter: char| !letter.is_ascii_digit()).next());
    numbers.any(|digits| digits.parse().ok().as_ref() == entry.name.version.first())
}
