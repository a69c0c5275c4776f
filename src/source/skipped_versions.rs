//! Points to the versions in a directory if `check DIR` does not compare them.
//!
//! Numbered entries are not always planned as a history: they may be beside other schemas at the top of a
//! repository, or have their number in a package or type name. Only the user knows that `CDM20.avdl` succeeds
//! `CDM19.avdl`, but that `ipv6.proto` does not succeed `ipv4.proto`. So names alone decide, and the result is
//! only a note.
//!
//! Histories in subdirectories, such as `schemas/orders/v2.avsc`, are only compared if the branch changes
//! them. If it changes nothing, another note suggests an audit.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::plan::{
    Intent, Job, Plan, SchemaPaths, Series, SubjectPlan, VersionEntry, covered_histories, is_exempt,
};
use crate::lang::{Language, is_schema};
use crate::model::OldNew;
use crate::source::arguments::{Inputs, Source, place_of};
use crate::source::context::LoadContext;
use crate::vfs::{TreePath, absolute_path};

impl Plan {
    /// Returns a note if `argument` is a directory of numbered schemas, and no subject compares the highest
    /// of a group.
    pub fn note_on_skipped_version(&self, argument: &Source) -> Option<String> {
        let (context, directory) = self.checked_directory(argument)?;
        let groups = groups_by_size(&context, &directory)?;
        let compared = self.compared_versions();
        let mut skipped = Vec::new();
        for group in groups {
            if let Some(pair) = last_two(group)
                && !compared.contains(&without_form(pair.new.place.location()))
                && !pair.new.is_package_dir(&context)
            {
                skipped.push(pair);
            }
        }
        Some(note(context.inputs, skipped.pop()?, skipped.len()))
    }

    /// Returns a note if an audit of the directory `argument` would find a history that no subject
    /// compares. This scans the directory, which takes almost half as long as a check without changes.
    pub fn note_on_skipped_histories(&self, argument: &Source) -> Option<String> {
        let (context, directory) = self.checked_directory(argument)?;
        // In CI, the note would be an annotation on every pull request.
        if context.inputs.environment.is_ci() {
            return None;
        }
        let series = Series::below(&context, &directory, Intent::Versions).ok()?;
        let histories = covered_histories(&context, &directory, series, &[]).ok()?;

        // An audit takes the user's word that chapters are versions, and that a directory matters although it
        // is excluded or vendored. A check does not.
        let repository = directory.tree.root_around(&directory.path)?;
        let top = directory.tree.at(repository);
        let compared = self.compared_versions();
        let is_skipped = |latest: &VersionEntry| {
            !latest.is_chapter()
                && !is_exempt(&context, latest, &top)
                && !compared.contains(&without_form(latest.place.location()))
        };
        if !histories.iter().map(Series::latest).any(is_skipped) {
            return None;
        }

        let command = context.inputs.suggest(&["audit", &argument.to_string()]);
        Some(format!(
            "the versions in `{argument}` were not compared with each other: run `{command}`"
        ))
    }

    /// Locates the directory `argument`, with the context of the subject that reads it. Returns `None` in a
    /// commit hook, and for a directory that is unreadable or has no baseline.
    fn checked_directory(&self, argument: &Source) -> Option<(LoadContext<'_>, TreePath)> {
        let location = absolute_path(&place_of(argument)?)?;
        // A shell glob can name thousands of files, each with its own job.
        if is_schema(&location) {
            return None;
        }
        // A path above the configured subjects follows them, and does not have their exclusions.
        let subject = self.subjects.iter().rfind(|each| reads(each, &location))?;
        let inputs = &subject.inputs;
        if inputs.is_for_commit() || inputs.environment.is_commit_hook() {
            return None;
        }
        let context = LoadContext::with_exclusions(inputs, Arc::clone(&subject.exclusions));
        let directory = context.locate_version_directory(argument).ok()??;
        Some((context, directory))
    }

    /// Returns the versions that are compared with another path, and not only with their own state in git.
    fn compared_versions(&self) -> HashSet<(PathBuf, Option<Language>)> {
        let jobs = self.subjects.iter().flat_map(|subject| &subject.jobs);
        let by_job = jobs.filter_map(locations);
        let compared = by_job.filter(|paths| !paths.iter().all_equal());
        compared.flatten().map(without_form).collect()
    }
}

/// Whether a job of `subject` reads files in the `directory` at this location.
fn reads(subject: &SubjectPlan, directory: &Path) -> bool {
    let mut paths = subject.jobs.iter().filter_map(locations).flatten();
    paths.any(|path| path.starts_with(directory) || directory.starts_with(&path))
}

/// Returns the location of each version, or `None` if one is missing or comes from a registry.
fn locations(job: &Job) -> Option<Vec<PathBuf>> {
    let places = job.versions.iter().map(|version| version.source.place());
    places.map(|place| Some(place?.location())).collect()
}

/// Groups the numbered sources in `directory` by prefix and extension, with the largest group last. Leaves out
/// excluded entries, and chapters such as `ch08/`. A lone `order_v2.avsc` is grouped with `order.avsc`.
fn groups_by_size(
    context: &LoadContext<'_>,
    directory: &TreePath,
) -> Option<Vec<Vec<VersionEntry>>> {
    let mut entries = VersionEntry::list(context, directory).ok()?;
    if entries.is_empty() {
        return None;
    }
    let sizes = entries.iter().counts_by(group_key);
    let alone = entries.iter().filter(|entry| sizes[&group_key(entry)] == 1);
    let unnumbered = alone
        .filter_map(VersionEntry::unnumbered_predecessor)
        .collect_vec();
    entries.splice(..0, unnumbered);

    // One listing serves all entries. Listing each would walk every numbered directory that git ignores.
    let SchemaPaths { directory, files } = SchemaPaths::list(context, directory)?;
    let within = context.exclusions().including_directory(&directory, &files);
    let exclusions = within.as_ref().unwrap_or(context.exclusions());
    entries.retain(|entry| !entry.is_chapter() && !entry.is_excluded(exclusions));

    let mut without_sources: HashSet<_> = entries.iter().map(|entry| entry.label.clone()).collect();
    for file in &files {
        let name = file.strip_prefix(&directory).ok()?;
        let label = name.iter().next()?.to_str()?;
        if without_sources.contains(label) && !exclusions.excludes_file(file, &directory) {
            without_sources.remove(label);
        }
    }

    let mut groups: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for entry in entries {
        if !without_sources.contains(&entry.label) {
            groups.entry(group_key(&entry)).or_default().push(entry);
        }
    }
    Some(groups.into_values().sorted_by_key(Vec::len).collect())
}

fn group_key(entry: &VersionEntry) -> (String, String) {
    (entry.name.prefix.clone(), entry.extension().to_owned())
}

/// Returns the highest version of a sorted `group` and its predecessor, unless neither precedes the other.
/// Passes over a directory that cannot be listed, because no command could compare it.
fn last_two(group: Vec<VersionEntry>) -> Option<OldNew<VersionEntry>> {
    let majors = group.into_iter().tail(2);
    let versions = majors.flat_map(VersionEntry::with_minor_versions).flatten();
    let (old, new) = versions.tail(2).collect_tuple()?;
    (old.name.order() != new.name.order()).then_some(OldNew { old, new })
}

/// Replaces the extension of a source file with its language, because a history compares only one of `v2.avdl`
/// and `v2.avsc`.
fn without_form(location: PathBuf) -> (PathBuf, Option<Language>) {
    match Language::of(&location) {
        None => (location, None),
        language => (location.with_extension(""), language),
    }
}

/// Formats the note for a skipped `pair`. `other_count` is the number of other groups with such a pair.
fn note(inputs: &Inputs, pair: OldNew<VersionEntry>, other_count: usize) -> String {
    let argument = |entry: &VersionEntry| {
        let TreePath { tree, path } = &entry.place;
        let origin = tree.origin(path.strip_prefix(".").unwrap_or(path));
        // Without `tree:`, the numbered contents of a version would be read as a history.
        if entry.is_dir {
            return format!("tree:{}", origin.argument());
        }
        origin.operand()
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
