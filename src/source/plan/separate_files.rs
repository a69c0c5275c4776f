//! Finds the changed files below a checked directory that are a version by themselves.
//!
//! A directory is read as a collection of sources. That leaves out the upload files and descriptor sets.
//! So each of those that changes needs a job of its own.

use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::git::followed::FollowedPath;
use super::inventory::uploads::{has_references, is_upload_at};
use super::inventory::{ChangedSchema, Inventory, SchemaKind, SchemaRole, SetChange, role_by_name};
use super::job::{ChangeScope, Job, Parts, PlannedVersion, SkipReason, VersionRole, VersionSource};
use crate::history::HistoryKind;
use crate::model::rules::not_compared;
use crate::model::{Cause, ErrorKind, FileViolation, OldNew, Result, with_slashes};
use crate::shell::CommandLine;
use crate::source::arguments::Extent;
use crate::source::context::LoadContext;
use crate::vfs::{FileChange, TreeDiff, TreePath, origin_of};

/// Adds those in the directory of the `whole` job to `parts`, unless a job there has them as a version.
pub(super) fn add(
    context: &LoadContext<'_>,
    extent: Extent,
    whole: &Job,
    inventory: &Inventory,
    parts: &mut Parts,
) -> Result<()> {
    let ChangeScope { diff, checked } = &inventory.scope;
    if whole.directory_diff.is_none() {
        add_edited_versions(context, inventory, parts)?;
    }
    let location = |version: &PlannedVersion| version.source.place().map(TreePath::location);
    let versions = parts.jobs.iter().flat_map(|job| &job.versions);
    let claimed: HashSet<_> = versions.filter_map(location).collect();
    let proposed = parts.jobs.iter().filter_map(Job::proposed);
    let compared_with_past: HashSet<_> = proposed.filter_map(location).collect();
    let name = |path: &Path| path.strip_prefix(checked).ok().map(Path::to_owned);

    for ChangedSchema {
        path, change, kind, ..
    } in &inventory.entries
    {
        let file = diff.roots.new.join(path);
        // The job of a history compares an edited version with its neighbors, but not with what it was.
        let claimed = match change {
            FileChange::Edited => &compared_with_past,
            FileChange::Added | FileChange::Deleted => &claimed,
        };
        let change = match kind {
            _ if path == checked || whole.directory_diff.is_some() => continue,
            SchemaKind::Upload if *change == FileChange::Deleted => continue,
            SchemaKind::Upload
                if has_references(&file) || has_references(&diff.roots.old.join(path)) =>
            {
                continue;
            }
            SchemaKind::Upload => &SetChange::InPlace,
            // A root selects its own files, so a check with one leaves sets alone.
            SchemaKind::Set(_) if extent == Extent::Roots => {
                parts
                    .skipped
                    .push((file.location(), SkipReason::OnlyImported));
                continue;
            }
            SchemaKind::Set(change) => change,
            SchemaKind::Source(_)
            | SchemaKind::JsonSchema
            | SchemaKind::Saved
            | SchemaKind::Lock => continue,
        };
        match change {
            SetChange::Added | SetChange::Redundant => continue,
            _ if !diff.differs(path) || claimed.contains(&file.location()) => continue,
            SetChange::Unreadable => {
                parts.violations.push(unreadable_set(diff, path));
                continue;
            }
            SetChange::InPlace => parts.paths.push(file.path),
            SetChange::MovedTo(new) => {
                parts.jobs.push(moved_schema(whole, diff, path, new));
                parts.covered.extend(name(new));
            }
            SetChange::Replaces(sources) => {
                let compare = |source: &PathBuf| moved_schema(whole, diff, source, path);
                parts.jobs.extend(sources.iter().map(compare));
            }
        }
        parts.covered.extend(name(path));
    }
    Ok(())
}

/// Compares each declared version that the branch edits with its own past. Among the other sources, it would be exempt in a
/// directory named `vendor`, and the versions of other histories would be its copies.
fn add_edited_versions(
    context: &LoadContext<'_>,
    inventory: &Inventory,
    parts: &mut Parts,
) -> Result<()> {
    let scope @ ChangeScope { diff, checked } = &inventory.scope;
    for (directory, history) in &inventory.histories.new {
        for (path, entry) in history.paths_from(directory).zip(&history.entries) {
            let is_checked =
                |(file, _)| role_by_name(context, scope, file) != Some(SchemaRole::Excluded);
            if entry.pattern.is_some()
                && path.starts_with(checked)
                && path != *checked
                && diff.differing_below(&path).any(is_checked)
                && diff.roots.old.join(&path).exists()?
            {
                parts.paths.push(entry.place.path.clone());
                parts.omitted.old.extend(scope.files_in(&path));
                parts.omitted.new.extend(scope.files_in(&path));
            }
        }
    }
    Ok(())
}

/// Makes both versions of the `whole` job empty if its directory has uploads, and no sources. Such a directory cannot be
/// read as one schema, and need not be: [`add`] gives each upload that changed a job.
pub(super) fn empty_if_only_uploads(whole: &mut Job, followed: &FollowedPath) -> Result<()> {
    let lacks_sources = |version: &PlannedVersion| {
        matches!(&version.source, VersionSource::Unavailable(error)
            if matches!(error.kind, ErrorKind::NoSchema | ErrorKind::InvalidInput))
    };
    let Some(scope) = &followed.changes else {
        return Ok(());
    };
    let OldNew { old, new } = scope
        .diff
        .roots
        .as_ref()
        .map(|root| root.join(&scope.checked));
    if !whole.versions.iter().all(lacks_sources) || !new.is_dir()? {
        return Ok(());
    }

    let listing = followed.new.all_files()?;
    let mut files = listing.below(&scope.checked);
    if files.any(|file| is_upload_at(&scope.diff.roots.new.join(file))) {
        whole.versions.drain(..whole.versions.len() - 1);
        whole.versions[0].source = VersionSource::Emptied(new);
        let baseline = PlannedVersion {
            commit: whole.provenance.base.clone(),
            ..PlannedVersion::emptied(old)
        };
        whole.versions.insert(0, baseline);
    }
    Ok(())
}

/// Git need not see this move: a set can be compressed now, or have changed places with its sources.
fn moved_schema(whole: &Job, diff: &TreeDiff, old: &Path, new: &Path) -> Job {
    let old = PlannedVersion {
        commit: whole.provenance.base.clone(),
        ..PlannedVersion::at(&diff.roots.old.join(old))
    };
    let new = PlannedVersion::at(&diff.roots.new.join(new));
    let mut job = Job::of(vec![old, new.with_role(VersionRole::Proposed)]);
    job.provenance.kind = HistoryKind::Commits;
    job
}

fn unreadable_set(diff: &TreeDiff, path: &Path) -> FileViolation {
    let file = origin_of(&diff.roots.new.join(path).location());
    let message = format!(
        "the descriptor set `{file}` was not compared, because one of its versions is damaged, lacks an import or was not downloaded from Git LFS"
    );
    let exclude = CommandLine::option(
        "--exclude",
        format!("./{}", globset::escape(&with_slashes(path))),
    );
    let help = format!("review it by hand and accept this, or leave it out with `{exclude}`");
    let mut violation = not_compared::change(Cause::InvalidBaseline, file.path(), message, help);
    let fetch = "if it is in Git LFS, run `git lfs fetch --all && git lfs checkout`";
    violation.node.description.help.extend([fetch.to_owned()]);
    violation.in_file(&file)
}
