//! Finds the versions that a change adds to history directories.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use super::job::ChangeScope;
use crate::lang::is_schema;
use crate::model::{OldNew, Result, is_test_or_third_party, with_slashes};
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::layout::{
    DeclaredTypes, HistoryDirectory, HistoryEntry, directory, version_name,
};
use crate::vfs::{FileChange, TreePath};

/// The schema files that differ between the baseline and the proposed version.
pub struct VersionChanges {
    /// The compared directories, or the repository root. All other paths are relative to these.
    roots: OldNew<TreePath>,
    checked: PathBuf,
    added: BTreeSet<PathBuf>,
    deleted: BTreeSet<PathBuf>,
    /// Whether a schema, symlink or submodule may have been edited.
    has_edits: bool,
}

impl VersionChanges {
    pub fn new(ChangeScope { diff, checked }: &ChangeScope) -> Self {
        let mut changes = Self {
            roots: diff.roots.clone(),
            checked: checked.clone(),
            added: BTreeSet::new(),
            deleted: BTreeSet::new(),
            has_edits: !diff.files.links.is_empty(),
        };
        // Keep schema sources even if they are outside the checked path, because checked files may
        // import them.
        let is_relevant =
            |file: &Path| is_schema(file) || (is_input_name(file) && file.starts_with(checked));
        for (file, change) in diff.files.all().filter(|(file, _)| is_relevant(file)) {
            match change {
                FileChange::Added => _ = changes.added.insert(file.to_owned()),
                FileChange::Deleted => _ = changes.deleted.insert(file.to_owned()),
                FileChange::Edited => changes.has_edits = true,
            }
        }
        changes
    }

    pub fn is_checked_path_new(&self) -> Result<bool> {
        Ok(!exists(&self.roots.old, &self.checked)?)
    }

    /// Returns the history directories that have a new entry.
    pub fn extended_histories(&self, context: &LoadContext<'_>) -> Result<Vec<HistoryDirectory>> {
        let added = self
            .added
            .iter()
            .filter(|file| file.starts_with(&self.checked));
        let numbered = added
            .flat_map(|file| file.ancestors())
            .filter(|path| version_of(path).is_some());

        let mut histories = Vec::new();
        for parent in numbered.filter_map(Path::parent).collect::<BTreeSet<_>>() {
            let directory = self.roots.new.join(parent);
            if !directory.tree.is_dir(&directory.path)? {
                continue;
            }
            let entries = directory::numbered_entries(&directory.tree, &directory.path)?;
            let mut has_new_entry = false;
            for entry in &entries {
                has_new_entry = has_new_entry || self.is_added(&entry.child.path)?;
            }
            if has_new_entry {
                histories.extend(HistoryDirectory::link(context, directory, entries)?);
            }
        }
        Ok(histories)
    }

    /// Whether `entry` is a new version covered by the check.
    pub fn adds_version(
        &self,
        context: &LoadContext<'_>,
        history: &HistoryDirectory,
        entry: &HistoryEntry,
    ) -> Result<bool> {
        Ok(self.is_added(entry.path())?
            && !self.is_exempt(context, entry)
            && !self.is_moved(context, history, entry)?)
    }

    /// Returns the files of an added version, relative to the checked path. The baseline comparison
    /// omits them so that it doesn't report them as additions or moves. Empty if the added version
    /// replaces the previous latest version.
    pub fn files_to_omit(
        &self,
        history: &HistoryDirectory,
        entry: &HistoryEntry,
    ) -> Result<Vec<PathBuf>> {
        let directory = self.relative(&history.path);
        let previous = history
            .predecessors(entry)
            .next()
            .map(|previous| previous.numbered.version.clone());
        if !self.is_added(entry.path())?
            || below(&self.deleted, &directory).any(|file| version_in(&directory, file) > previous)
        {
            return Ok(Vec::new());
        }
        let path = self.relative(entry.path());
        let files =
            below(&self.added, &path).filter_map(|file| file.strip_prefix(&self.checked).ok());
        Ok(files.map(Path::to_owned).collect())
    }

    /// Whether anything changed, apart from adding the `omitted` files.
    pub fn has_changes_besides(&self, omitted: &BTreeSet<PathBuf>) -> bool {
        self.has_edits || !self.deleted.is_empty() || self.added.len() > omitted.len()
    }

    fn is_added(&self, entry: &Path) -> Result<bool> {
        let path = self.relative(entry);
        let has_added_file = below(&self.added, &path).any(|file| file.starts_with(&self.checked));
        Ok(has_added_file && !exists(&self.roots.old, &path)?)
    }

    /// Whether an entry was only renamed (`v2` to `002`), or moved with its directory.
    fn is_moved(
        &self,
        context: &LoadContext<'_>,
        history: &HistoryDirectory,
        entry: &HistoryEntry,
    ) -> Result<bool> {
        let old = &self.roots.old;
        let directory = self.relative(&history.path);
        let is_new_directory = !exists(old, &directory)?;
        let name = entry
            .path()
            .strip_prefix(&history.path)
            .unwrap_or(entry.path());

        for file in &self.deleted {
            let has_same_version = if is_new_directory {
                file.ancestors().any(|path| path.ends_with(name))
            } else {
                version_in(&directory, file).as_ref() == Some(&entry.numbered.version)
            };
            if has_same_version
                && DeclaredTypes::scan(context, &old.tree, &old.path.join(file))?
                    .is_continued_by(&entry.types)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether an entry is excluded, or in a test or vendor directory.
    fn is_exempt(&self, context: &LoadContext<'_>, entry: &HistoryEntry) -> bool {
        let exclusions = context.exclusions();
        let namespace = entry.types.namespaces().next().unwrap_or_default();
        below(&self.added, &self.relative(entry.path())).all(|file| {
            let inside = with_slashes(file.strip_prefix(&self.checked).unwrap_or(file));
            exclusions.has_path(&with_slashes(file))
                || exclusions.has_path(&inside)
                || is_test_or_third_party(&inside, namespace)
        })
    }

    /// Makes a path in the proposed tree relative to its root.
    fn relative(&self, path: &Path) -> PathBuf {
        let root = &self.roots.new;
        let relative = root.tree.path_below(&root.tree.absolute(&root.path), path);
        relative.unwrap_or_else(|| path.to_owned())
    }
}

fn below<'f>(files: &'f BTreeSet<PathBuf>, path: &'f Path) -> impl Iterator<Item = &'f PathBuf> {
    files
        .range(path.to_owned()..)
        .take_while(move |file| file.starts_with(path))
}

fn exists(root: &TreePath, relative: &Path) -> Result<bool> {
    root.join(relative).exists()
}

/// Returns the version in the last component of a path.
pub fn version_of(path: &Path) -> Option<Vec<u64>> {
    let stem = if is_input_name(path) {
        path.file_stem()
    } else {
        path.file_name()
    };
    version_name::of(stem?.to_str()?)
}

/// Returns the version of the entry of `directory` that contains `file`.
fn version_in(directory: &Path, file: &Path) -> Option<Vec<u64>> {
    version_of(file.strip_prefix(directory).ok()?.iter().next()?.as_ref())
}
