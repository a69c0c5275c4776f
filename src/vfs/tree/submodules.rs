//! Shows the submodules that a change updates as ordinary directories.
//!
//! A repository only records the commit of a submodule. If the checkout of the submodule has both commits, each
//! version of the repository can be given its files, so that imports, exclusions and vendor directories need no
//! rules of their own.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::checkout::TrackedPath;
use super::{FileTree, Tree, TreeDiff, TreePath};
use crate::model::{OldNew, Result, with_slashes};
use crate::vfs::git::ChangedPath;
use crate::vfs::history_search::Archive;

impl TreeDiff {
    /// Returns this diff of a repository with the changes inside its submodules, and with roots that have their files.
    /// Returns `None` if there are none to add.
    ///
    /// A submodule stays among the links if `is_wanted` rejects its path, none of its schemas changed, its checkout
    /// lacks a commit, or it has symlinks to schemas, which the roots could not follow.
    pub fn through_submodules(&self, is_wanted: impl Fn(&Path) -> bool) -> Result<Option<Self>> {
        let mut pending = self.files.links.clone();
        pending.retain(|link| link.was_submodule() && link.is_submodule());
        if pending.is_empty() {
            return Ok(None);
        }
        let Some(parent) = self.roots.new.tree.track(&self.roots.new.path)? else {
            return Ok(None);
        };

        let mut whole: Option<Self> = None;
        while let Some(link) = pending.pop() {
            let path = Path::new(&link.path);
            if link.was_submodule()
                && is_wanted(path)
                && let Some(inner) = parent.changes_in_submodule(&link)?
            {
                let Self { roots, files } = whole.as_ref().unwrap_or(self);
                let roots = OldNew {
                    old: roots.old.with_submodule(&parent, path, &inner.roots.old)?,
                    new: roots.new.with_submodule(&parent, path, &inner.roots.new)?,
                };
                let files = Arc::new(files.with_submodule(path, &inner.files));
                let nested = files.links.iter();
                pending.extend(
                    nested
                        .filter(|inner| Path::new(&inner.path).starts_with(path))
                        .cloned(),
                );
                whole = Some(Self { roots, files });
            }
        }
        Ok(whole)
    }
}

impl TrackedPath {
    fn changes_in_submodule(&self, link: &ChangedPath) -> Result<Option<TreeDiff>> {
        let Some(new) = self.submodule(link)? else {
            return Ok(None);
        };
        if new.repository.commit_id(&link.ids.old)?.is_none() {
            return Ok(None);
        }
        let diff = new.diff_since(&new.repository.snapshot(&link.ids.old)?)?;
        let links = &diff.files.links;
        let is_submodule = |link: &ChangedPath| link.was_submodule() || link.is_submodule();
        let mut is_comparable =
            links.iter().all(is_submodule) && (diff.changes_schemas() || !links.is_empty());
        for TreePath { tree, path } in [&diff.roots.old, &diff.roots.new] {
            is_comparable =
                is_comparable && tree.index(path)?.files.all_symlinks().next().is_none();
        }
        Ok(is_comparable.then_some(diff))
    }
}

impl FileTree {
    /// Opens the history of each submodule that is compared like a directory.
    pub fn archives_of_submodules(trees: OldNew<Option<&Self>>) -> Vec<Archive> {
        let Some(OldNew { old, new }) = trees.both() else {
            return Vec::new();
        };
        let archive = |(path, files): &(PathBuf, TreePath)| {
            let new = new.submodule_around(path).map(|(_, files)| files.tree);
            let archive = Self::archive(OldNew {
                old: Some(&files.tree),
                new: new.as_ref(),
            })?;
            Some(archive.of_submodule(path.clone()))
        };
        old.submodules().iter().filter_map(archive).collect()
    }

    /// Returns the innermost submodule of this snapshot that has `path`, and the place of `path` in its commit.
    pub(in crate::vfs) fn submodule_around(&self, path: &Path) -> Option<(&Path, TreePath)> {
        let (submodule, _) = self
            .submodules()
            .iter()
            .rfind(|(top, _)| path.starts_with(top))?;
        Some((submodule, self.overlaid(path)?))
    }

    fn submodules(&self) -> &[(PathBuf, TreePath)] {
        match self.0.superproject {
            Some(_) => &self.0.overlays,
            None => &[],
        }
    }
}

impl TreePath {
    /// Returns this root of the `parent` repository with the `files` of the submodule at `path`.
    fn with_submodule(&self, parent: &TrackedPath, path: &Path, files: &Self) -> Result<Self> {
        let index = self.tree.index(&self.path)?.files;
        let inner = files.tree.index(&files.path)?.files;
        let inside = inner
            .files()
            .iter()
            .map(|name| with_slashes(&path.join(name)));
        let listed = index.with_more_files(inside);

        // The working tree already has the files.
        let mut overlays = self.tree.0.overlays.clone();
        if self.tree.snapshot().is_some() {
            overlays.push((path.to_owned(), files.clone()));
        }
        let tree = FileTree(Arc::new(Tree {
            workspace: self.tree.workspace().clone(),
            storage: self.tree.0.storage.clone(),
            changed_on_disk: None,
            listed: Some(Arc::new(listed)),
            overlays,
            superproject: Some(Arc::clone(&parent.repository)),
        }));
        Ok(tree.at(&self.path))
    }
}
