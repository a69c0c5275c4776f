//! What git knows about a tree: its repository, files, changes and history.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::{FileTree, Storage, Tree, TreePath, Workspace};
use crate::model::{ErrorKind, Incomplete, MissingData, OldNew, Origin, Result, with_slashes};
use crate::vfs::cache::cached;
use crate::vfs::changed_files::ChangedFiles;
use crate::vfs::git::{ChangedPath, Listing, LocatedPath, RenamedFile, Repository, Snapshot};
use crate::vfs::history_search::Archive;
use crate::vfs::paths::repository_top;
use crate::vfs::revision::GitPath;

/// At this many files, asking git which of them are unchanged on disk is faster than reading all of
/// them from git.
const MANY_FILES: usize = 200;

/// A path in a working tree, the git index or a commit. It need not exist, and git need not track it.
#[derive(Clone, Debug)]
pub struct TrackedPath {
    pub repository: Arc<Repository>,
    pub tree: FileTree,
    /// The path relative to the repository root.
    pub path: PathBuf,
}

impl Workspace {
    /// Locates a path in the repository whose revisions apply to it. Fails outside a repository.
    ///
    /// This is normally the innermost repository around the path. But a path in a submodule of the working
    /// directory's repository belongs to the outer repository: in `check proto --against main`, the user
    /// means the outer `main`, and not the `main` of the submodule `proto`.
    pub fn track(&self, path: &GitPath) -> Result<TrackedPath> {
        let nearest = self.in_work_tree(self.repositories().locate(path)?);
        if let GitPath::OnDisk(path) = path
            && nearest.repository.top != repository_top(Path::new("."))
            && let Some(mut here) = self.repositories().try_locate(Path::new("."))?
            && let Some(from_top) = here.repository.path_from_top(path)
        {
            here.path = from_top;
            let enclosing = self.in_work_tree(here);
            if enclosing.enclosing_submodule()?.is_some() {
                return Ok(enclosing);
            }
        }
        Ok(nearest)
    }

    /// Like [`Self::track`], but returns `None` outside a repository.
    pub fn try_track(&self, on_disk: &Path) -> Result<Option<TrackedPath>> {
        match self.track(&GitPath::OnDisk(on_disk.to_owned())) {
            Err(error) if error.kind == ErrorKind::NoRepository => Ok(None),
            tracked => tracked.map(Some),
        }
    }

    fn in_work_tree(&self, LocatedPath { repository, path }: LocatedPath) -> TrackedPath {
        TrackedPath {
            repository,
            tree: self.disk(),
            path,
        }
    }

    /// Whether the repository around `project` ignores the schemas in a directory on disk.
    pub fn ignores_schemas_in(&self, directory: &Path, project: &Path) -> Result<bool> {
        if let Some(TrackedPath { repository, .. }) =
            self.disk().locate(Path::new(".").join(project))?
            && let Some(path) = repository.path_from_top(directory)
        {
            return repository.ignores_schemas_in(&path);
        }
        Ok(false)
    }

    /// Returns the paths that can differ between two states of a repository.
    pub(super) fn changes(&self, old: &Snapshot, new: &FileTree) -> Result<Arc<ChangedFiles>> {
        let key = (old.clone(), new.0.storage.clone());
        cached(&self.0.changes, &key, || {
            if new.snapshot().is_none() {
                old.repository.prefetch_work_tree_files();
            }
            ChangedFiles::in_git(old, new.snapshot()).map(Arc::new)
        })
    }
}

impl TrackedPath {
    /// Returns the same path in another state of the repository.
    #[must_use]
    pub fn in_snapshot(&self, snapshot: &Snapshot) -> Self {
        Self {
            tree: self.tree.workspace().snapshot(snapshot),
            ..self.clone()
        }
    }

    /// Returns the root of the repository.
    pub fn top(&self) -> TreePath {
        match self.tree.snapshot() {
            Some(_) => self.tree.at(""),
            None => self.tree.at(self.repository.directory()),
        }
    }

    /// Returns this path in the form that its tree expects.
    pub fn place(&self) -> TreePath {
        self.top().join(&self.path)
    }

    /// Lists every file of the repository that is not ignored. Under the pre-commit framework, untracked
    /// files are omitted.
    pub fn all_files(&self) -> Result<Listing> {
        match self.tree.snapshot() {
            Some(snapshot) => snapshot.all_files(),
            None => self.repository.work_tree_files(),
        }
    }

    /// Lists the ignored files at or below `path`, which only a working tree has.
    pub fn ignored_files(&self, path: &Path) -> Result<Option<Listing>> {
        match self.tree.snapshot() {
            Some(_) => Ok(None),
            None => self.repository.ignored_files(path).map(Some),
        }
    }

    /// Resolves symlinks. Both paths are relative to the repository root. Returns `None` if the
    /// target is missing or outside the repository.
    pub fn real_path(&self, path: &Path) -> Result<Option<PathBuf>> {
        let top = self.top().path;
        let real = self.tree.real_path(&top.join(path))?;
        Ok(real.and_then(|real| self.tree.path_below(&top, &real)))
    }

    /// Whether `other` is a different path to this directory, through a symlink, and the
    /// [`TreeIndex`](super::TreeIndex) lists files under `other`.
    fn is_also_indexed_as(&self, other: &Path) -> Result<bool> {
        Ok(other != self.path
            && self.real_path(other)?.as_ref() == Some(&self.path)
            && self.index()?.files.has_any_below(&with_slashes(other)))
    }

    /// Returns the real path of the schema file at this path, if this path is or leads through a symlink.
    pub fn symlink_target(&self) -> Result<Option<PathBuf>> {
        let index = self.index()?.files;
        let symlink = index.symlink_to_file(&with_slashes(&self.path));
        Ok(symlink.and_then(|symlink| Some(symlink.target.as_ref()?.into())))
    }

    /// Returns the schema sources that were renamed since `old`, anywhere in the repository. In a working
    /// tree, only staged renames are found.
    ///
    /// Renames of other inputs, such as descriptor sets, are only included if this path is a single file,
    /// or a subdirectory without schema sources.
    pub fn renames_since(&self, old: &Snapshot) -> Result<Vec<RenamedFile>> {
        let file_types = self.tree.repositories().file_types;
        let mut suffixes: BTreeSet<_> = file_types
            .schema_suffixes
            .iter()
            .map(ToString::to_string)
            .collect();

        let files = self.all_files()?;
        let files = || files.below(&self.path).map(Path::new);
        if !files().any(|file| file_types.is_schema(file) && file != self.path)
            && !self.path.as_os_str().is_empty()
        {
            let changes = self.tree.workspace().changes(old, &self.tree)?;
            let inputs = changes
                .all()
                .map(|(file, _)| file)
                .filter(|file| (file_types.is_input)(file) || *file == self.path);
            suffixes.extend(inputs.map(|file| {
                file.extension()
                    .unwrap_or_default()
                    .to_string_lossy()
                    .into_owned()
            }));
        }
        old.renames(self.tree.snapshot(), &suffixes)
    }

    /// Returns the submodule at or above this path, whether or not it is checked out.
    pub fn enclosing_submodule(&self) -> Result<Option<PathBuf>> {
        if self.path.as_os_str().is_empty() {
            return Ok(None);
        }
        let files = self.all_files()?;
        let submodule = files.submodules().find(|top| self.path.starts_with(top));
        Ok(submodule.map(Path::to_owned))
    }

    /// Opens the new state of a submodule. A working tree uses the files on disk. Returns `None` if
    /// it is gone or unavailable.
    pub fn submodule(&self, changed: &ChangedPath) -> Result<Option<Self>> {
        if !changed.is_submodule() {
            return Ok(None);
        }
        let top = self.repository.directory().join(&changed.path);
        let Some(repository) = self.tree.repositories().open_at_top(&top)? else {
            return Ok(None);
        };
        let new = &changed.ids.new;
        let tree = match self.tree.snapshot() {
            None => self.tree.clone(),
            Some(_) if repository.commit_id(new)?.is_none() => return Ok(None),
            Some(_) => self.tree.workspace().snapshot(&repository.snapshot(new)?),
        };
        Ok(Some(Self {
            repository,
            tree,
            path: PathBuf::new(),
        }))
    }

    /// Returns the full ID of this tree's commit, or of `HEAD` for the working tree and the index. Returns
    /// `None` before the first commit.
    pub fn commit_id(&self) -> Result<Option<String>> {
        match self.tree.commit() {
            Some(id) => Ok(Some(id.to_string())),
            None => self.repository.commit_id("HEAD"),
        }
    }
}

impl FileTree {
    /// Finds the repository containing `path`, if any.
    ///
    /// A symlink to a directory is resolved, unless the repository's [`TreeIndex`](super::TreeIndex) lists
    /// the files behind it. A tracked `current` that points to `v2` thus stays `current`, which may point
    /// to `v1` in the baseline.
    pub fn track(&self, path: &Path) -> Result<Option<TrackedPath>> {
        if !self.is_dir(path)? {
            return self.locate(path.to_owned());
        }
        let real = self.real_path(path)?.unwrap_or_else(|| path.to_owned());
        let Some(mut tracked) = self.locate(real)? else {
            return Ok(None);
        };

        if let Some(spelled) = self.path_below(&tracked.top().path, path)
            && tracked.is_also_indexed_as(&spelled)?
        {
            tracked.path = spelled;
        }
        Ok(Some(tracked))
    }

    fn locate(&self, path: PathBuf) -> Result<Option<TrackedPath>> {
        let repositories = self.repositories();
        let located = match &self.0.storage {
            Storage::Git(snapshot) => Some(LocatedPath {
                repository: Arc::clone(&snapshot.repository),
                path,
            }),
            Storage::Disk
                if repository_top(&path).is_some() || repositories.has_explicit_work_tree() =>
            {
                match self.in_superproject(&path) {
                    None => repositories.try_locate(&path)?,
                    located => located,
                }
            }
            Storage::Disk | Storage::Memory(_) => None,
        };
        Ok(located.map(|LocatedPath { repository, path }| TrackedPath {
            repository,
            tree: self.clone(),
            path,
        }))
    }

    /// Like [`Self::editable`], but resolves symlinks within the repository, because findings and fixes
    /// belong in the target file.
    pub fn editable_target(&self, file: &Path) -> Result<Origin> {
        let is_behind_symlink = self.at(file).locations().len() > 1;
        if is_behind_symlink
            && let Some(tracked) = self.track(file)?
            && let Some(target) = tracked.symlink_target()?
        {
            return Ok(self.editable(&tracked.top().join(target).path));
        }
        Ok(self.editable(file))
    }

    /// Returns an equal tree that is optimized for reading `count` regular files. If there are many, a
    /// snapshot reads them from the working tree where they are unchanged.
    pub fn for_reading(&self, count: usize) -> Result<Self> {
        let workspace = self.workspace();
        let Some(snapshot) = self.snapshot() else {
            return Ok(self.clone());
        };
        // A tree from `part_of` exists to avoid listing the whole commit, and a bare repository has no working
        // tree.
        if count < MANY_FILES || self.0.listed.is_some() || snapshot.repository.top.is_none() {
            return Ok(self.clone());
        }
        Ok(Self(Arc::new(Tree {
            workspace: workspace.clone(),
            storage: self.0.storage.clone(),
            changed_on_disk: Some(workspace.changes(snapshot, &workspace.disk())?),
            listed: None,
            overlays: Vec::new(),
            superproject: None,
        })))
    }

    /// Whether this tree is a snapshot, and the working tree has nothing at `path`.
    pub fn is_missing_on_disk(&self, path: &Path) -> Result<bool> {
        match self.snapshot() {
            Some(snapshot) => snapshot.repository.work_tree_lacks(path),
            None => Ok(false),
        }
    }

    /// Whether a partial clone is expected to lack a file, because it is unchanged and outside the
    /// sparse checkout.
    pub fn may_be_unfetched(&self, path: &Path) -> Result<bool> {
        let Some(TrackedPath {
            repository, path, ..
        }) = self.track(path)?
        else {
            return Ok(false);
        };
        let index = Snapshot::of_index(&repository)?;
        self.snapshot().unwrap_or(&index).may_be_unfetched(&path)
    }

    /// Explains why `count` files around `path` are unreadable, if this is a partial clone.
    pub fn explain_unfetched(&self, path: &Path, count: usize) -> Result<Option<Incomplete>> {
        match self.track(path)? {
            Some(tracked) => tracked
                .repository
                .incomplete_if_partial(MissingData::Files(count), None),
            None => Ok(None),
        }
    }

    /// Opens the git history of the old tree for a history search. Returns `None` if the old tree is not a
    /// commit, or is the same as the new tree.
    pub fn archive(trees: OldNew<Option<&Self>>) -> Option<Archive> {
        if trees.old == trees.new {
            return None;
        }
        let old = trees.old?;
        let repository = Arc::clone(&old.snapshot()?.repository);
        let checked = trees.new.and_then(Self::commit);
        Some(Archive::new(repository, old.commit()?, checked))
    }

    /// Like [`Self::archive`], for a saved baseline at `path` on disk or in the index. Its past is what git has for the
    /// files that each release overwrote.
    pub fn archive_of_saved(&self, path: &Path) -> Result<Option<Archive>> {
        let Some(TrackedPath { repository, .. }) = self.track(path)? else {
            return Ok(None);
        };
        let head = repository.commit_id("HEAD")?;
        Ok(head.map(|head| Archive::of_saved(repository, head.into())))
    }

    /// Returns the files with one of the `suffixes` that git saw renamed, if both trees are in one repository, and the old
    /// one is a commit.
    pub fn renames(trees: OldNew<&Self>, suffixes: &BTreeSet<String>) -> Result<Vec<RenamedFile>> {
        match (trees.old.snapshot(), trees.new.snapshot()) {
            (Some(old), new)
                if new.is_none_or(|new| Arc::ptr_eq(&old.repository, &new.repository)) =>
            {
                old.renames(new, suffixes)
            }
            _ => Ok(Vec::new()),
        }
    }

    /// Returns the commit where two trees diverged, if the old one is a commit on another branch.
    pub fn fork_point(trees: OldNew<Option<&Self>>) -> Result<Option<Self>> {
        let (Some(old), Some(archive)) = (trees.old, Self::archive(trees)) else {
            return Ok(None);
        };
        Ok(archive
            .fork_point()?
            .map(|fork| old.workspace().snapshot(&fork)))
    }

    /// Returns the path of `file` relative to the root of this snapshot's repository. The file can be on
    /// disk, staged or in any commit.
    pub fn path_of(&self, file: &Origin) -> Option<PathBuf> {
        if file.is_in_git() {
            return Some(file.path().into());
        }
        self.snapshot()?
            .repository
            .path_from_top(file.path().as_ref())
    }

    /// Whether this is the commit `HEAD`.
    pub fn is_checked_out_commit(&self) -> bool {
        let head = self
            .snapshot()
            .and_then(|snapshot| snapshot.repository.commit_id("HEAD").ok()?);
        head.is_some() && head.as_deref() == self.commit().as_deref()
    }

    fn commit(&self) -> Option<Arc<str>> {
        self.snapshot()?.commit.clone()
    }
}
