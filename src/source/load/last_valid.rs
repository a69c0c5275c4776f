//! Replaces the broken files of a baseline commit with their last versions that load.
//!
//! If `main` has a syntax error in `order.proto`, programs still use the version before that. A branch that
//! repairs the file is compared with that version, so that it cannot bring in a break with the repair.

use std::path::Path;
use std::sync::Arc;

use crate::history::{History, LoadedVersion, NewSchema};
use crate::lang::avro::may_hold_avro;
use crate::lang::{Schemas, is_schema};
use crate::model::{ErrorKind, InputError, MissingData, OldNew, Result, Version, with_slashes};
use crate::source::context::LoadContext;
use crate::source::formats::Reader;
use crate::source::plan::{Job, VersionSource};
use crate::vfs::{FileChange, FileTree, Snapshot, TreeDiff};

/// How many earlier versions of a file are tried.
const MAX_ATTEMPTS: usize = 50;

/// How many broken files are replaced. Each costs a search of its history, and the others leave the check undecided.
const MAX_FILES: usize = 100;

/// Returns `job` with such a baseline, or `None` if its loaded `history` shows that no changed file was broken.
/// A file that never loaded stays as it is, and leaves the check undecided.
pub(super) fn replan(
    context: &LoadContext<'_>,
    job: &Job,
    history: &History,
) -> Result<Option<Job>> {
    let mut replanned = job.clone();
    let [.., old, _] = &mut replanned.versions[..] else {
        return Ok(None);
    };
    let (Some(commit), VersionSource::File(place) | VersionSource::Directory(place)) =
        (&old.commit, &mut old.source)
    else {
        return Ok(None);
    };
    let Some(diff) = changes(job, history)? else {
        return Ok(None);
    };
    let mut files: Vec<_> = diff.files.all().collect();
    files.retain(|&(file, change)| {
        change != FileChange::Added
            && is_source(file)
            && may_be_repaired(history, file, &place.path)
            && diff.differs(file)
    });
    if files.is_empty() {
        return Ok(None);
    }

    let moved = diff.moved_files(is_source);
    let diagnostics = &mut replanned.notes.diagnostics;
    for (file, _) in files.into_iter().take(MAX_FILES) {
        let error = first_error(context, &place.tree, file);
        if !error.as_ref().is_some_and(was_never_valid) || moved.contains(file) {
            continue;
        }
        if let Some(tree) = last_valid(context, &place.tree, commit, file) {
            let [broken, valid] = [&place.tree, &tree].map(|tree| tree.origin(file).argument());
            diagnostics.note(format!(
                "`{broken}` has errors, so `{valid}` was compared instead"
            ));
            place.tree = tree;
        } else {
            let commits = MissingData::Commits(commit.name.to_string());
            diagnostics.extend(commit.repository.incomplete_if_shallow(commits)?);
        }
    }
    Ok(Some(replanned))
}

/// Returns the changes in the repository. A single file only needs them if it or an import has errors.
fn changes(job: &Job, history: &History) -> Result<Option<TreeDiff>> {
    let are_valid = history.full_versions().iter().all(LoadedVersion::is_valid);
    let [.., old, new] = &job.versions[..] else {
        return Ok(None);
    };
    let places = OldNew { old, new }.map(|version| version.source.place().cloned());
    match places.both() {
        Some(places) if job.directories().is_some() || is_skipped(history) || !are_valid => {
            TreeDiff::of_repository(&places)
        }
        _ => Ok(None),
    }
}

fn is_source(file: &Path) -> bool {
    is_schema(file) || may_hold_avro(file)
}

fn is_skipped(history: &History) -> bool {
    history.provenance.why_new == Some(NewSchema::Skipped)
}

/// Whether `file` may have errors in the baseline at `directory`, and has none in the proposed version.
fn may_be_repaired(history: &History, file: &Path, directory: &Path) -> bool {
    let name = with_slashes(file.strip_prefix(directory).unwrap_or(file));
    let has_errors = |version: &LoadedVersion| {
        let mut sets = version.schemas().into_iter().flat_map(Schemas::contents);
        sets.any(|set| set.has_errors_in(&name))
    };
    match history.full_versions() {
        _ if is_skipped(history) => true,
        [.., old, new] => {
            // An import from outside the directory is not known by its path.
            let imports = old.protobuf_files().map(|files| files.errors());
            let is_broken =
                has_errors(old) || imports.iter().flatten().any(|error| is_in(error, file));
            is_broken && !has_errors(new)
        }
        _ => false,
    }
}

/// Returns `tree` with the last version of `file` before `commit` that loads in it.
fn last_valid(
    context: &LoadContext<'_>,
    tree: &FileTree,
    commit: &Snapshot,
    file: &Path,
) -> Option<FileTree> {
    let start = commit.commit.as_deref()?;
    let states = commit
        .repository
        .states_of_file(start, with_slashes(file))
        .ok()?;
    for (snapshot, path) in states.into_iter().skip(1).take(MAX_ATTEMPTS) {
        let earlier = context.workspace().snapshot(&snapshot).at(path);
        let tree = tree.with_overlay(file.to_owned(), earlier).ok()?;
        match first_error(context, &tree, file) {
            None => return Some(tree),
            Some(error) if was_never_valid(&error) => {}
            Some(_) => break,
        }
    }
    None
}

/// Whether a version with this `error` can be passed over. One that only lacks today's dependencies, or that git
/// cannot supply, may have been deployed, and an older version would lack its fields.
fn was_never_valid(error: &InputError) -> bool {
    error.kind == ErrorKind::InvalidSchema && !error.may_be_from_dependency && !error.is_lfs_pointer
}

/// Loads `file` alone. The errors of its imports do not count, because those files are replaced themselves.
fn first_error(context: &LoadContext<'_>, tree: &FileTree, file: &Path) -> Option<InputError> {
    let version = Arc::new(Version::new(tree.origin(file), None));
    let reader = Reader::new(context, tree.clone(), None, None);
    let mut errors = reader.file(file, &version).err()?.into_iter();
    errors.find(|error| is_in(error, version.origin.path().as_ref()))
}

fn is_in(error: &InputError, file: &Path) -> bool {
    Path::new(error.file().path()) == file
}
