//! Follows a file or directory through git. A moved schema must not be mistaken for a new one,
//! which always passes.
//!
//! Start at [`TrackedPath`]. `submodules_and_symlinks` reports the changes that it does not follow.

mod submodules_and_symlinks;

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::request::is_input_name;
use crate::lang::{Language, is_schema};
use crate::model::{ErrorKind, Exclusions, InputError, Result, with_slashes};
use crate::source::request::Source;
use crate::vfs::{
    FileTree, GitPath, Listing, LocatedPath, MaxSize, NamedCommits, RenamedFile, Repositories,
    Repository, Revision, Snapshot, is_commit_id, name_or_head,
};

/// A path in the working tree, the index or a commit. It need not exist.
#[derive(Clone)]
pub struct TrackedPath {
    pub repository: Rc<Repository>,
    /// The path relative to the repository root.
    pub path: PathBuf,
    /// The containing commit or index, or `None` for the working tree.
    pub snapshot: Option<Snapshot>,
    /// The commit containing the proposed schema, or `HEAD` for the working tree and index. `None`
    /// if nothing is proposed, as in an audit.
    checked_commit: Option<String>,
}

impl TrackedPath {
    /// Locates a proposed schema in git. Fails if the source has no path or its revision does not
    /// resolve to exactly one version.
    pub fn find(source: &Source, repositories: &Repositories) -> Result<Self> {
        match source {
            Source::Path(path) | Source::Tree(path) => {
                Self::in_work_tree(&GitPath::OnDisk(path.clone()), Some(source), repositories)
            }
            Source::Git {
                revision,
                path: Some(path),
                ..
            } => {
                let mut tracked = Self::in_work_tree(path, Some(source), repositories)?;
                tracked.snapshot = Some(tracked.only_snapshot(revision, source)?);
                Ok(tracked)
            }
            _ => {
                let message = "has no path in git: add one to the revision, as in `git:REF:PATH`";
                Err(InputError::new(ErrorKind::Usage, &source.origin(), message))
            }
        }
    }

    /// Locates a path in the working tree. `proposed` is the schema to compare with the path's
    /// history, if any.
    pub fn in_work_tree(
        path: &GitPath,
        proposed: Option<&Source>,
        repositories: &Repositories,
    ) -> Result<Self> {
        let LocatedPath { repository, path } = repositories.locate(path)?;
        let checked_commit = proposed.map(|source| source.commit().unwrap_or("HEAD").to_owned());
        Ok(Self {
            repository,
            path,
            snapshot: None,
            checked_commit,
        })
    }

    /// Returns the root of the working tree.
    fn whole_work_tree(repository: &Rc<Repository>) -> Self {
        Self {
            repository: Rc::clone(repository),
            path: PathBuf::new(),
            snapshot: None,
            checked_commit: None,
        }
    }

    /// Fails unless `revision` resolves to exactly one snapshot.
    fn only_snapshot(&self, revision: &Revision, source: &Source) -> Result<Snapshot> {
        // The revision names the proposed schema itself, so there is no checked commit to filter
        // releases by.
        let checked_commit = None;
        let NamedCommits { snapshots, .. } =
            NamedCommits::find(&self.repository, revision, &self.path, checked_commit)?;

        if let [snapshot] = snapshots.as_slice() {
            return Ok(snapshot.clone());
        }
        let count = snapshots.len();
        let message = format!("matches {count} versions, but only one can be checked");
        Err(InputError::new(ErrorKind::Usage, &source.origin(), message))
    }

    /// Resolves `revision` to the commits in this path's history.
    pub fn history(&self, revision: &Revision) -> Result<NamedCommits> {
        let checked = self.checked_commit.as_deref();
        NamedCommits::find(&self.repository, revision, &self.path, checked)
    }

    /// Lists every file in the containing snapshot or working tree.
    pub fn all_files(&self) -> Result<Listing> {
        self.repository.files(self.snapshot.as_ref())
    }

    /// Fails if git spells this path in a different case. A case-insensitive file system finds such
    /// a path but git does not, so it would pass as new.
    pub fn ensure_exact_case(&self) -> Result<()> {
        let files = self.all_files()?;
        if files.below(&self.path).next().is_some() {
            return Ok(());
        }

        let lowercase = with_slashes(&self.path).to_lowercase();
        for file in files.paths() {
            if Path::new(&file.to_lowercase()).starts_with(&lowercase) {
                let tracked: PathBuf = file.split('/').take(self.path.iter().count()).collect();
                let tracked = self.repository.origin_on_disk(&tracked);
                let origin = self.repository.origin_on_disk(&self.path);
                let message = format!("`{origin}` differs in case from the path in git");
                let error = InputError::new(ErrorKind::NotFound, &origin, message);
                return Err(error.help(format!("use `{tracked}`")));
            }
        }
        Ok(())
    }

    /// Fails if git ignores the file, or all inputs in the directory. They can never have a
    /// baseline in git, so they would always pass as new.
    pub fn ensure_not_ignored(&self) -> Result<()> {
        if self.snapshot.is_some() {
            return Ok(());
        }
        let path = self
            .real_path(&self.path)?
            .unwrap_or_else(|| self.path.clone());
        let is_input = |file: &str| Path::new(file) == path || is_input_name(file.as_ref());
        let is_source = |file: &str| Path::new(file) == path || is_schema(file.as_ref());
        if self.all_files()?.below(&path).any(is_source)
            || !self.repository.ignored_files(&path)?.paths().any(is_input)
        {
            return Ok(());
        }

        let origin = self.repository.origin_on_disk(&self.path);
        let message = format!("git ignores the schemas in `{origin}`, so they have no baseline");
        let help = "specify the previous version: `--against OLD`";
        Err(InputError::new(ErrorKind::NothingToCompare, &origin, message).help(help))
    }

    /// Reads a file from the containing snapshot or working tree. `file` is relative to the
    /// repository root.
    pub fn read(&self, file: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        match &self.snapshot {
            Some(snapshot) => snapshot.read(file, max_size),
            None => {
                let path = self.repository.directory().join(file);
                FileTree::Disk.reject_symlinks_to_secrets(&path)?;
                FileTree::Disk.read(&path, max_size)
            }
        }
    }

    /// Returns the files matching `is_wanted` that were edited, added or deleted since `old`,
    /// anywhere in the repository.
    pub fn differing_files(
        &self,
        old: &Snapshot,
        max_size: MaxSize,
        is_wanted: impl Fn(&Path) -> bool,
    ) -> Result<BTreeSet<PathBuf>> {
        let left_out = self.repository.left_out_files()?;

        let mut differing = BTreeSet::new();
        for candidate in &old.changed_in(self.snapshot.as_ref())? {
            let file = Path::new(candidate);
            if !is_wanted(file) {
                continue;
            }

            // Files omitted by a sparse checkout are still in the index.
            let new_text = if self.snapshot.is_none() && left_out.contains(candidate) {
                Snapshot::of_index(&self.repository)?.read(file, max_size)
            } else {
                self.read(file, max_size)
            };

            // Git can list unchanged files, so compare the contents. Treat unreadable files as
            // changed; the error is reported when they are checked.
            if let Ok(new_text) = new_text
                && let Ok(old_text) = old.read(file, max_size)
                && new_text == old_text
            {
                continue;
            }
            differing.insert(file.to_owned());
        }
        Ok(differing)
    }

    /// Whether `--exclude` matches `file`, relative to either the repository root or this
    /// directory.
    pub fn is_excluded(&self, file: &Path, exclusions: &Exclusions) -> bool {
        if exclusions.has_path(&with_slashes(file)) {
            return true;
        }
        file.strip_prefix(&self.path)
            .is_ok_and(|relative| exclusions.has_path(&with_slashes(relative)))
    }

    /// Returns this path's location in each of `snapshots` (oldest first). Snapshots that predate
    /// it get the current path.
    pub fn old_paths(&self, snapshots: &[Snapshot]) -> Result<Vec<PathBuf>> {
        let mut paths = vec![self.path.clone(); snapshots.len()];

        // Walk backwards, looking for a rename whenever the last known path disappears.
        let mut last_known = self.path.clone();
        for (snapshot, path) in snapshots.iter().zip(&mut paths).rev() {
            if !snapshot.exists(&last_known)? {
                let renames = snapshot.renames(self.snapshot.as_ref())?;
                let Some(old_path) = path_before_renames(&renames, &self.path) else {
                    break;
                };
                last_known = old_path;
            }
            path.clone_from(&last_known);
        }
        Ok(paths)
    }

    /// If this path was renamed since `old`, returns the old paths of the files that moved with it.
    pub fn files_moved_along(&self, old: &Snapshot) -> Result<Vec<PathBuf>> {
        if old.exists(&self.path)? {
            return Ok(Vec::new());
        }
        let renames = old.renames(self.snapshot.as_ref())?;
        let Some(old_path) = path_before_renames(&renames, &self.path) else {
            return Ok(Vec::new());
        };

        let mut files = Vec::new();
        for RenamedFile { from, to } in renames {
            if from.starts_with(&old_path) && to.starts_with(&self.path) {
                files.push(from);
            }
        }
        Ok(files)
    }

    /// If a schema file moved out of this path since `revision`, returns help text pointing to its
    /// new location.
    ///
    /// Treating the move as a deletion could let the check pass without seeing changes to the file.
    pub fn help_if_moved_away(
        &self,
        revision: &Revision,
        language: Language,
    ) -> Result<Option<String>> {
        let Some(latest) = self.history(revision)?.snapshots.pop() else {
            return Ok(None);
        };

        for RenamedFile { from, to } in &latest.renames(self.snapshot.as_ref())? {
            if language.owns(from) && language.owns(to) && from.starts_with(&self.path) {
                return Ok(Some(format!(
                    "check `{}`, where `{}` was moved",
                    with_slashes(to),
                    with_slashes(from)
                )));
            }
        }
        Ok(None)
    }

    /// Returns a note if a schema file appears to have moved into this directory since `old`,
    /// meaning that a new file has the same name as a file deleted elsewhere.
    pub fn note_if_moved_into(&self, old: &Snapshot) -> Result<Option<String>> {
        let directory = &self.path;
        let is_whole_repository = directory.as_os_str().is_empty();
        if is_whole_repository || !old.is_dir(directory)? {
            return Ok(None);
        }

        // Collect the schema files that were deleted outside of this directory.
        let changes = old.diff(self.snapshot.as_ref())?;
        let mut deleted_by_name = HashMap::new();
        for change in &changes {
            let file = Path::new(&change.path);
            let is_lost = Language::of(file).is_some_and(|language| !language.follows_moves());
            if is_lost && !file.starts_with(directory) && self.is_deleted(file, old)? {
                deleted_by_name.insert(file.file_name(), file);
            }
        }

        // Look for a new file with a matching name.
        for file in self.all_files()?.below(directory) {
            if let Some(deleted) = deleted_by_name.get(&Path::new(file).file_name())
                && !old.exists(Path::new(file))?
            {
                return Ok(Some(format!(
                    "`{file}` is new, and `{}` was deleted: \
                     to compare moved files, check a directory that contains both, \
                     with `--no-config` if they are in different subjects",
                    with_slashes(deleted)
                )));
            }
        }
        Ok(None)
    }

    /// Whether `file`, known to have changed since `old`, was deleted.
    fn is_deleted(&self, file: &Path, old: &Snapshot) -> Result<bool> {
        match &self.snapshot {
            Some(snapshot) => Ok(!snapshot.exists(file)?),
            None => old.repository.work_tree_lacks(file),
        }
    }

    /// Returns a note if `latest`, the last version in `revision`, is the checked commit. Comparing
    /// a commit with itself always passes.
    pub fn note_if_compared_with_itself(
        &self,
        revision: &Revision,
        latest: &Snapshot,
    ) -> Result<Option<String>> {
        let Some(checked) = &self.checked_commit else {
            return Ok(None);
        };
        if !self.may_name_checked_commit_by_accident(revision) {
            return Ok(None);
        }

        let name = &latest.name;
        if latest.commit.as_deref() != self.repository.commit_id(checked)?.as_deref() {
            return Ok(None);
        }

        // The comparison is still useful if there are uncommitted schema changes.
        let changes = latest.diff(self.snapshot.as_ref())?;
        if changes.iter().any(|change| is_schema(change.path.as_ref())) {
            return Ok(None);
        }

        Ok(Some(format!(
            "`{name}` is the checked commit, so it is compared with itself: specify an earlier \
             commit or release, or omit `--against` in CI"
        )))
    }

    /// Whether `revision` could be the checked commit without the user noticing.
    ///
    /// This can happen with a pattern such as `v*`, or with `main` when CI builds that branch.
    /// `HEAD` and commit IDs are assumed to be deliberate.
    fn may_name_checked_commit_by_accident(&self, revision: &Revision) -> bool {
        match revision {
            Revision::Commit(name) | Revision::MergeBase(name, _) => {
                let is_explicit = name_or_head(name) == "HEAD" || is_commit_id(name);
                self.repository.environment.is_ci() && !is_explicit
            }
            Revision::Tags { .. } => true,
            Revision::Index | Revision::Range(..) => false,
        }
    }
}

/// Returns a file's old path or, for a directory, the directory most of its files came from.
/// Returns `None` if nothing was renamed to `path`.
fn path_before_renames(renames: &[RenamedFile], path: &Path) -> Option<PathBuf> {
    // Git only detects file renames, so each rename votes for a directory.
    let mut votes = BTreeMap::new();
    for rename in renames {
        if rename.to == path {
            return Some(rename.from.clone());
        }
        if let Some(old_directory) = directory_before_rename(rename, path) {
            *votes.entry(old_directory).or_insert(0) += 1;
        }
    }

    let (winner, _) = votes.into_iter().max_by_key(|(_, count)| *count)?;
    Some(winner.to_owned())
}

/// Infers the old location of `directory` from one renamed file. If `old/v1/a.proto` became
/// `new/v1/b.proto`, then `new` was `old`.
///
/// Returns `None` if the file is outside `directory` or the intermediate directories changed. The
/// file name itself can differ.
fn directory_before_rename<'r>(rename: &'r RenamedFile, directory: &Path) -> Option<&'r Path> {
    let directories_between = rename.to.strip_prefix(directory).ok()?.parent()?;
    let old_directory = rename.from.parent()?;
    if !old_directory.ends_with(directories_between) {
        return None;
    }

    let depth = directories_between.components().count();
    old_directory.ancestors().nth(depth)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn renamed(from: &str, to: &str) -> RenamedFile {
        RenamedFile {
            from: from.into(),
            to: to.into(),
        }
    }

    #[test]
    fn renames() {
        let renames = [
            renamed("p/a.proto", "q/b.proto"),
            renamed("p/x/c.proto", "q/x/c.proto"),
            renamed("o/d.proto", "q/d.proto"),
        ];

        for (path, expected) in [
            ("q/b.proto", Some("p/a.proto")),
            ("q", Some("p")),
            ("q/x", Some("p/x")),
            ("r", None),
        ] {
            let old_path = path_before_renames(&renames, Path::new(path));
            assert_eq!(old_path, expected.map(PathBuf::from), "{path}");
        }
    }
}
