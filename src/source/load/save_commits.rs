//! Finds the commit in which a version was saved: the last one that changed its declarations.
//!
//! Moving or reformatting a saved version does not make it a newer one, so neither counts.

use std::cell::OnceCell;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use crate::lang::{Language, Mode, is_schema};
use crate::model::{Incomplete, MissingData, OldNew, Result, shared_parts, with_lf, with_slashes};
use crate::source::arguments::is_input_name;
use crate::source::plan::{Job, Plan};
use crate::vfs::{ChangedFile, LoggedCommit, MaxSize, Repository, Snapshot, TrackedPath};

/// The number of paths above which the log is not limited by path, to keep the command line short.
const MAX_PATHS: usize = 200;

/// When a version was saved.
pub(super) enum Saved {
    In(Snapshot),
    /// The version is not committed, or git ignores it.
    OnBranch,
    /// A shallow clone ends before the version was saved, and no other commit can serve.
    Unknown(Incomplete),
}

/// Answers for all saved versions of a run from one log, which is only read on demand.
pub(super) struct SaveCommits<'a> {
    plan: &'a Plan,
    mode: Mode,
    directories: OnceCell<BTreeSet<PathBuf>>,
}

impl<'a> SaveCommits<'a> {
    pub(super) fn new(plan: &'a Plan, mode: Mode) -> Self {
        Self {
            plan,
            mode,
            directories: OnceCell::new(),
        }
    }

    pub(super) fn find(&self, version: &TrackedPath) -> Result<Saved> {
        let repository = &version.repository;
        if repository.commit_id("HEAD")?.is_none() || has_uncommitted_declarations(version)? {
            return Ok(Saved::OnBranch);
        }

        let mut paths = vec![with_slashes(&version.path)];
        let mut log = self.log_of_all(repository)?;
        while let Some((commit, files)) = last_change(repository, &log, &paths) {
            let Some(parent) = commit.parent.clone() else {
                return first_commit(version, commit, self.mode);
            };
            match moved_from(repository, commit, &parent, &files)? {
                Some(old_paths) => paths = old_paths,
                None => return Ok(Saved::In(commit.snapshot(repository))),
            }
            log = repository.log_of_all_branches(&parent, &paths)?;
        }
        Ok(Saved::OnBranch)
    }

    /// Every subject runs the same command, and the repository runs a command only once.
    fn log_of_all(&self, repository: &Repository) -> Result<Vec<LoggedCommit>> {
        let directories = self.directories.get_or_init(|| {
            let jobs = self.plan.subjects.iter().flat_map(|subject| &subject.jobs);
            let versions = jobs.flat_map(Job::saved_versions);
            // The versions of a history share their parent.
            let locations = versions.map(|saved| match saved.location.parent() {
                Some(parent) if saved.is_in_history => parent.to_owned(),
                _ => saved.location,
            });
            locations.collect()
        });
        let from_top = directories
            .iter()
            .filter_map(|path| repository.path_from_top(path));
        let mut paths = from_top.map(|path| with_slashes(&path)).collect_vec();
        if paths.len() > MAX_PATHS {
            paths.clear();
        }
        repository.log_of_all_branches("HEAD", &paths)
    }
}

fn has_uncommitted_declarations(version: &TrackedPath) -> Result<bool> {
    let diff = version.diff_since(&version.repository.snapshot("HEAD")?)?;
    let mut files = diff.files.below(&version.path).map(|(file, _)| file);
    Ok(files.any(|file| {
        let declarations = diff.roots.as_ref().map(|root| {
            let text = root.join(file).read(MaxSize::default()).ok()?;
            Some(declarations_of(file, text))
        });
        is_schema(file) && declarations.old != declarations.new
    }))
}

/// Returns the newest commit in `log` that changed the declarations at `paths`, with its files there.
fn last_change<'l>(
    repository: &Repository,
    log: &'l [LoggedCommit],
    paths: &[String],
) -> Option<(&'l LoggedCommit, Vec<&'l ChangedFile>)> {
    let is_wanted = |file: &&ChangedFile| {
        let file = Path::new(&file.path);
        is_input_name(file) && paths.iter().any(|path| file.starts_with(path))
    };
    // A merge repeats the changes of its branch, but has the other files as they were much later.
    for commit in log.iter().filter(|commit| !commit.is_merge) {
        let files = commit.files.iter().filter(is_wanted).collect_vec();
        let mut declarations = OldNew::<BTreeSet<_>>::default();
        for ChangedFile { path, ids } in &files {
            for (all, id) in [
                (&mut declarations.old, &ids.old),
                (&mut declarations.new, &ids.new),
            ] {
                // A partial clone lacks old contents. Their IDs still tell them apart.
                all.extend(id.as_ref().map(|id| match repository.content(id) {
                    Ok(text) => declarations_of(path.as_ref(), text),
                    Err(_) => id.as_bytes().to_vec(),
                }));
            }
        }
        if declarations.old != declarations.new {
            return Some((commit, files));
        }
    }
    None
}

fn declarations_of(file: &Path, text: Vec<u8>) -> Vec<u8> {
    match Language::of(file) {
        Some(language) => language.scan_fingerprint(file, &text),
        None => with_lf(text).into_owned(),
    }
}

/// Returns the former paths of the `files`, if `commit` only moved them.
fn moved_from(
    repository: &Repository,
    commit: &LoggedCommit,
    parent: &str,
    files: &[&ChangedFile],
) -> Result<Option<Vec<String>>> {
    if files.iter().any(|file| file.ids.old.is_some()) {
        return Ok(None);
    }
    let mut deleted = repository.files_changed_between([parent, &commit.id].into())?;
    deleted.retain(|file| file.ids.new.is_none());
    let by_id = deleted.iter().into_group_map_by(|file| &file.ids.old);

    // Versions often share a file, so take the source whose path is most alike.
    let source = |file: &&ChangedFile| {
        let similarity = |old: &&&ChangedFile| shared_parts(old.path.as_ref(), file.path.as_ref());
        Some(
            by_id
                .get(&file.ids.new)?
                .iter()
                .max_by_key(similarity)?
                .path
                .clone(),
        )
    };
    let sources: Option<Vec<_>> = files.iter().map(source).collect();
    Ok(sources.map(|mut paths| {
        paths.truncate(MAX_PATHS);
        paths
    }))
}

/// Interprets a version that first appears in a `commit` without a parent.
///
/// In a shallow clone, the version is older than that. The oldest commit still shows the imports before this
/// branch changed them, provided that the clone reaches back to the branch's start. That is enough for a check, but
/// an audit also answers for the changes before the branch.
fn first_commit(version: &TrackedPath, commit: &LoggedCommit, mode: Mode) -> Result<Saved> {
    let repository: &Arc<Repository> = &version.repository;
    let incomplete = if repository.is_root_commit(&commit.id)? {
        None
    } else {
        repository.incomplete_if_shallow(MissingData::EarlierVersions)?
    };
    let Some(incomplete) = incomplete else {
        return Ok(Saved::In(commit.snapshot(repository)));
    };
    let start = match mode {
        Mode::Check => version.branch_start_if_known()?,
        Mode::Audit => None,
    };
    let Some(start) = start.and_then(|start| start.commit) else {
        return Ok(Saved::Unknown(incomplete));
    };
    let log = repository.log_of_files(&start, &[&with_slashes(&version.path)])?;
    Ok(log.last().map_or(Saved::OnBranch, |oldest| {
        Saved::In(oldest.snapshot(repository))
    }))
}
