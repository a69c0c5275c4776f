//! Finds the new entries that may be the next version of a schema, although they form no history.
//!
//! A history is recognized by a full name that two entries share. If `v2.proto` renames the package of `v1.proto`,
//! there is none, and the worst break of all would pass as a new schema. Packages that contain their version, such
//! as `shop.v2`, are separate APIs and never get here.

use std::collections::BTreeSet;
use std::path::Path;

use super::entries::{is_exempt, plan_entry};
use super::layout::{Intent, Series, VersionEntry, VersionName, is_named_like_version};
use crate::history::{Doubt, Premise};
use crate::model::{OldNew, Result};
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::plan::job::{ChangeScope, Job, Rival};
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
    for path in new_numbered_paths(scope)? {
        let parent = path.parent().unwrap_or(path);
        let is_it = |entry: &VersionEntry| parent.join(&entry.label).starts_with(path);
        let directory = diff.roots.new.join(parent);
        if !directory.is_dir()? {
            continue;
        }
        // Only this intent lists a directory like `order-7/`, which no job takes for a version.
        let is_ordinal = VersionName::of_path(path).is_some_and(|name| name.is_ordinal)
            && diff.roots.new.join(path).is_dir()?;
        let intent = if is_ordinal {
            Intent::Versions
        } else {
            Intent::Discovered
        };
        for series in Series::in_directory(context, &directory, intent, is_it)? {
            if (is_ordinal || !series.is_related())
                && let Some(index) = series.entries.iter().position(is_it)
                && let [.., old, new] = &series.entries[..=index]
                && diff.roots.old.join(parent.join(&old.label)).exists()?
                && !is_exempt(context, new, &diff.roots.new.join(checked))
            {
                rivals.extend(as_successor(old, new));
            }
        }
    }
    Ok(rivals)
}

fn new_numbered_paths(ChangeScope { diff, checked }: &ChangeScope) -> Result<BTreeSet<&Path>> {
    let mut paths = BTreeSet::new();
    for (file, change) in diff.files.below(checked) {
        if change != FileChange::Added || !is_input_name(file) || diff.files.is_mirrored(file) {
            continue;
        }
        for path in file.ancestors().filter(|path| is_named_like_version(path)) {
            if !paths.contains(path) && !diff.roots.old.join(path).exists()? {
                paths.insert(path);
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
    if is_lesson || !(shares_name || are_bare) {
        return None;
    }

    let is_likely = shares_name && !new.is_chapter();
    let doubt = Doubt {
        versions: OldNew { old, new }.map(|entry| entry.place.origin()),
        is_likely,
    };
    Some(Rival {
        premise: Premise::Layout(doubt),
        job: Job {
            versions: vec![plan_entry(old), plan_entry(new)],
            ..Job::default()
        },
    })
}
