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

/// A path in a working tree, the index or a commit. It need not exist.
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
    /// That is the repository of the working directory if the path is in one of its submodules. `main`
    /// means the target of a pull request there, and not the submodule's own branch.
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
            old.prefetch(new.snapshot());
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

    pub fn place(&self) -> TreePath {
        self.top().join(&self.path)
    }

    /// Lists every file of the repository that is not ignored.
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

    /// Whether `other` leads to this directory through a symlink whose files are in the index.
    fn is_also_indexed_as(&self, other: &Path) -> Result<bool> {
        Ok(other != self.path
            && self.real_path(other)?.as_ref() == Some(&self.path)
            && self.index()?.files.has_any_below(&with_slashes(other)))
    }

    /// Returns the schema that this path is a copy of, if it leads through a symlink.
    pub fn symlink_target(&self) -> Result<Option<PathBuf>> {
        let index = self.index()?.files;
        let symlink = index.symlink_to_file(&with_slashes(&self.path));
        Ok(symlink.and_then(|symlink| Some(symlink.target.as_ref()?.into())))
    }

    /// Returns the schemas renamed since `old`. Other inputs only count if this path is a single file,
    /// or has no schemas.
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

    /// Returns the full ID of the commit that the files are in or on top of, if there is one.
    pub fn commit_id(&self) -> Result<Option<String>> {
        match self.tree.commit() {
            Some(id) => Ok(Some(id.to_string())),
            None => self.repository.commit_id("HEAD"),
        }
    }
}

impl FileTree {
    /// Finds the repository containing `path`, if any. A symlink to a directory is resolved, unless the
    /// index of the repository lists the files behind it.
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
                repositories.try_locate(&path)?
            }
            Storage::Disk | Storage::Memory(_) => None,
        };
        Ok(located.map(|LocatedPath { repository, path }| TrackedPath {
            repository,
            tree: self.clone(),
            path,
        }))
    }

    /// Like [`Self::editable`], but returns the target of a symlink in git, where findings and fixes belong.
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

    /// Returns an equal tree that is fast at reading `count` regular files.
    pub fn for_reading(&self, count: usize) -> Result<Self> {
        let workspace = self.workspace();
        match self.snapshot().filter(|_| self.0.listed.is_none()) {
            Some(snapshot) if count >= MANY_FILES && snapshot.repository.top.is_some() => {
                Ok(Self(Arc::new(Tree {
                    workspace: workspace.clone(),
                    storage: self.0.storage.clone(),
                    changed_on_disk: Some(workspace.changes(snapshot, &workspace.disk())?),
                    listed: None,
                })))
            }
            _ => Ok(self.clone()),
        }
    }

    /// Whether a file of this tree no longer exists in the working tree.
    pub fn was_deleted_since(&self, path: &Path) -> Result<bool> {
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
        self.snapshot()
            .unwrap_or(&index)
            .is_outside_sparse_checkout(&path)
    }

    /// Explains why `count` files around `path` are unreadable, if this is a partial clone.
    pub fn unfetched_files(&self, path: &Path, count: usize) -> Result<Option<Incomplete>> {
        match self.track(path)? {
            Some(tracked) => tracked
                .repository
                .incomplete_if_partial(MissingData::Files(count)),
            None => Ok(None),
        }
    }

    /// Returns the history that leads to the old tree, if that is another commit than the new one.
    pub fn archive(trees: OldNew<Option<&Self>>) -> Option<Archive> {
        let old = trees.old.filter(|_| trees.old != trees.new)?;
        let repository = Arc::clone(&old.snapshot()?.repository);
        Some(Archive::new(
            repository,
            old.commit()?,
            trees.new.and_then(Self::commit),
        ))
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

    /// Returns the path in this commit of a file from any state of its repository.
    pub fn path_of(&self, file: &Origin) -> Option<PathBuf> {
        if file.is_in_git() {
            return Some(file.path().into());
        }
        self.snapshot()?
            .repository
            .path_from_top(file.path().as_ref())
    }

    fn commit(&self) -> Option<Arc<str>> {
        self.snapshot()?.commit.clone()
    }
}
