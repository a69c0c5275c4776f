//! Names the latest version in a directory if `check DIR` does not compare it.
//!
//! Numbered entries are not always planned as a history: they may be at the top of a repository, or have
//! their number in a package or type name. Only the user knows that `CDM20.avdl` succeeds `CDM19.avdl`, but
//! that `ipv6.proto` does not succeed `ipv4.proto`. So names alone decide, and the result is only a note.

use std::collections::BTreeMap;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::directories::layout::VersionEntry;
use super::job::Job;
use super::named_versions::{SchemaPaths, context_within};
use super::status::Plan;
use crate::lang::Language;
use crate::model::OldNew;
use crate::source::arguments::{Inputs, Source};
use crate::source::context::LoadContext;
use crate::vfs::TreePath;

impl Plan {
    /// Returns a note if `argument` is a directory of numbered schemas, and no subject compares the highest
    /// of a group. Returns `None` in a commit hook, and for an unreadable directory.
    pub fn note_on_skipped_version(&self, argument: &Source) -> Option<String> {
        // A path that belongs to no configured subject comes last.
        let subject = self.subjects.last()?;
        let inputs = &subject.inputs;
        if inputs.is_for_commit() || inputs.environment.is_commit_hook() {
            return None;
        }
        let context = LoadContext::with_exclusions(inputs, Arc::clone(&subject.exclusions));
        let directory = context.locate_version_directory(argument).ok()??;

        let mut skipped = Vec::new();
        for group in groups_by_size(&context, &directory)? {
            let mut jobs = self.subjects.iter().flat_map(|subject| &subject.jobs);
            if let Some(pair) = last_two(group)
                && !jobs.any(|job| compares(job, &pair.new))
                && !pair.new.is_package_dir(&context)
            {
                skipped.push(pair);
            }
        }
        Some(note(inputs, skipped.pop()?, skipped.len()))
    }
}

/// Groups the numbered sources in `directory` by prefix and extension, with the largest group last. Leaves out
/// excluded entries, and chapters such as `ch08/`.
fn groups_by_size(
    context: &LoadContext<'_>,
    directory: &TreePath,
) -> Option<Vec<Vec<VersionEntry>>> {
    let within = context_within(context, directory);
    let exclusions = within.exclusions();
    let mut entries = VersionEntry::list(context, directory).ok()?;
    entries.retain(|entry| !entry.is_chapter() && !entry.is_excluded(exclusions));
    if entries.is_empty() {
        return None;
    }

    // One listing serves all entries. Listing each would walk every numbered directory that git ignores.
    let SchemaPaths { directory, files } = SchemaPaths::list(context, directory)?;
    let mut with_sources = HashSet::default();
    for file in &files {
        let label = file.strip_prefix(&directory).ok()?.iter().next()?;
        if !with_sources.contains(label) && !exclusions.excludes_file(file, &directory) {
            with_sources.insert(label);
        }
    }

    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for entry in entries {
        if with_sources.contains(OsStr::new(&entry.label)) {
            let key = (entry.name.prefix.clone(), entry.extension().to_owned());
            groups.entry(key).or_default().push(entry);
        }
    }
    Some(groups.into_values().sorted_by_key(Vec::len).collect())
}

/// Returns the highest version of a sorted `group` and its predecessor, unless their numbers are the same.
fn last_two(group: Vec<VersionEntry>) -> Option<OldNew<VersionEntry>> {
    let majors = group.into_iter().tail(2);
    let versions = majors.flat_map(VersionEntry::with_minor_versions).flatten();
    let (old, new) = versions.tail(2).collect_tuple()?;
    (old.name.order() != new.name.order()).then_some(OldNew { old, new })
}

/// Whether `job` compares `entry` with another path, and not only with its own state in git. Another form of
/// the same version counts too, such as `v2.avdl` for `v2.avsc`.
fn compares(job: &Job, entry: &VersionEntry) -> bool {
    let location = entry.place.location();
    let form = |path: &Path| Some((Language::of(path)?, path.with_extension("")));
    let is_entry = |path: PathBuf| {
        path.starts_with(&location) || (!entry.is_dir && form(&path) == form(&location))
    };
    let places = job.versions.iter().filter_map(|each| each.source.place());
    !places.map(TreePath::location).map(is_entry).all_equal()
}

fn note(inputs: &Inputs, pair: OldNew<VersionEntry>, other_count: usize) -> String {
    let argument = |entry: &VersionEntry| {
        let TreePath { tree, path } = &entry.place;
        // Without `tree:`, the numbered contents of a version would be read as a history.
        let prefix = if entry.is_dir { "tree:" } else { "" };
        let origin = tree.origin(path.strip_prefix(".").unwrap_or(path));
        format!("{prefix}{}", origin.argument())
    };
    let OldNew { old, new } = pair;
    let command = inputs.suggest(&["check", &argument(&new), "--against", &argument(&old)]);
    let others = match other_count {
        0 => String::new(),
        1 => " (likewise for 1 other group)".to_owned(),
        _ => format!(" (likewise for {other_count} other groups)"),
    };
    format!(
        "`{}` was not compared with `{}`{others}; if it is a later version, run `{command}`",
        new.label, old.label
    )
}
