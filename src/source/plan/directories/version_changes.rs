//! Finds out what a branch or a release does to the versions in history directories.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::entries::{by_version, is_exempt};
use crate::lang::{Language, is_schema};
use crate::model::{ErrorKind, OldNew, Result};
use crate::source::context::LoadContext;
use crate::source::plan::inventory::layout::{Series, TypeName, VersionEntry, is_within};
use crate::source::plan::inventory::{Inventory, SchemaRole, role_by_name};
use crate::source::plan::job::ChangeScope;
use crate::vfs::{FileChange, TreeDiff, TreePath};

/// How many deleted versions are compared with an added one to find out where it moved from.
const MAX_OLD_PATHS: usize = 16;

/// The changed histories at, below or around a checked path.
pub struct VersionChanges<'a> {
    context: &'a LoadContext<'a>,
    scope: &'a ChangeScope,
    histories: &'a OldNew<Vec<(PathBuf, Series)>>,
}

/// A version in a history, and what happened to it.
pub struct HistoryVersion<'h> {
    pub history: &'h Series,
    pub index: usize,
    /// Relative to the roots of the diff.
    pub path: PathBuf,
    pub change: VersionChange,
}

#[derive(Clone, PartialEq, Eq)]
pub enum VersionChange {
    Added,
    /// The contents differ from those at this old path, which is another one if the version also moved.
    Edited(PathBuf),
    Deleted,
}

impl<'h> HistoryVersion<'h> {
    pub fn entry(&self) -> &'h VersionEntry {
        &self.history.entries[self.index]
    }

    /// Returns the directory of the history, relative to the roots of the diff.
    pub fn directory(&self) -> Option<&Path> {
        self.path
            .ancestors()
            .nth(self.entry().label.split('/').count())
    }

    pub fn has_predecessor(&self) -> bool {
        !self.history.before(self.index).is_empty()
    }

    pub fn is_superseded(&self) -> bool {
        !self.history.after(self.index).is_empty()
    }

    /// Returns the keys by which a moved version is recognized: its version number, paired with each of
    /// its types.
    fn identities(&self) -> impl Iterator<Item = (&'h [u64], &'h TypeName)> + use<'h> {
        let VersionEntry { name, types, .. } = self.entry();
        types
            .names
            .iter()
            .map(|declared| (name.numbers(), declared))
    }
}

impl<'a> VersionChanges<'a> {
    pub fn new(context: &'a LoadContext<'a>, inventory: &'a Inventory) -> Self {
        Self {
            context,
            scope: &inventory.scope,
            histories: &inventory.histories,
        }
    }

    /// Lists the changes. A version that only moved, or was renamed from `v2` to `002`, is unchanged.
    pub fn list(&self) -> Result<Vec<HistoryVersion<'_>>> {
        let ChangeScope { diff, checked } = self.scope;
        let mut gone = Vec::new();
        for old in self.changed_versions(&self.histories.old, &VersionChange::Deleted) {
            if !self.still_exists(&old.path)? {
                gone.push(old);
            }
        }
        let mut gone_by_identity: HashMap<_, Vec<_>> = HashMap::default();
        for old in &gone {
            for identity in old.identities() {
                gone_by_identity.entry(identity).or_default().push(old);
            }
        }

        let mut changes = Vec::new();
        let mut moved = HashSet::default();
        for mut new in self.changed_versions(&self.histories.new, &VersionChange::Added) {
            let mut old = Some(new.path.clone());
            if !diff.roots.old.join(&new.path).exists()? {
                let alike = new
                    .identities()
                    .filter_map(|key| gone_by_identity.get(&key));
                let candidates = alike.flatten().filter(|old| !moved.contains(&old.path));
                old = self.old_path_of(&new, candidates.copied())?;
                moved.extend(old.clone());
            }

            match old {
                _ if !self.is_checked(&new, &diff.roots.new) => continue,
                Some(old) if !self.differ(&old, &new.path)? => continue,
                Some(old) => new.change = VersionChange::Edited(old),
                None => {}
            }
            changes.push(new);
        }

        gone.retain(|old| {
            !moved.contains(&old.path)
                && old.path.starts_with(checked)
                && self.is_checked(old, &diff.roots.old)
        });
        changes.extend(gone);
        Ok(outermost(changes))
    }

    /// Lists the versions that the branch adds to the existing histories in test and vendor directories.
    pub fn added_to_exempt_histories(&self) -> Result<Vec<HistoryVersion<'_>>> {
        let ChangeScope { diff, checked } = self.scope;
        let mut added = Vec::new();
        for new in self.changed_versions(&self.histories.new, &VersionChange::Added) {
            let mut files = diff.files.below(&new.path);
            let role = files.find_map(|(file, _)| role_by_name(self.context, self.scope, file));
            if matches!(role, Some(SchemaRole::Test | SchemaRole::Library))
                && new.path.starts_with(checked)
                && !self.is_checked(&new, &diff.roots.new)
                && diff.roots.old.join(new.path.with_file_name("")).exists()?
                && !diff.roots.old.join(&new.path).exists()?
            {
                added.push(new);
            }
        }
        Ok(added)
    }

    /// Returns the paths of the versions that have a predecessor, in the changed histories. Of two entries with one version,
    /// either may follow the other, so both are left out.
    pub fn continued_versions(&self) -> HashSet<PathBuf> {
        let mut continued = HashSet::default();
        for (directory, history) in &self.histories.new {
            for same in by_version(&history.entries).skip(1) {
                if let [only] = same {
                    continued.insert(directory.join(&only.label));
                }
            }
        }
        continued
    }

    /// Lists the versions that have a changed file, and assumes that `change` for each.
    fn changed_versions<'h>(
        &self,
        histories: &'h [(PathBuf, Series)],
        change: &VersionChange,
    ) -> Vec<HistoryVersion<'h>> {
        let mut versions = Vec::new();
        for (directory, history) in histories {
            for (index, path) in history.paths_from(directory).enumerate() {
                if self.scope.diff.files.below(&path).next().is_some() {
                    let change = change.clone();
                    versions.push(HistoryVersion {
                        history,
                        index,
                        path,
                        change,
                    });
                }
            }
        }
        versions
    }

    /// Whether a version still exists. Deleting its files can leave an empty directory.
    fn still_exists(&self, path: &Path) -> Result<bool> {
        let TreePath { tree, path } = &self.scope.diff.roots.new.join(path);
        Ok(tree.exists(path)? && !(tree.is_dir(path)? && tree.files_below(path)?.is_empty()))
    }

    /// Whether a version is in the checked path or contains it, and is not [exempt](is_exempt).
    fn is_checked(&self, version: &HistoryVersion<'_>, root: &TreePath) -> bool {
        let checked = &self.scope.checked;
        (version.path.starts_with(checked) || checked.starts_with(&version.path))
            && !is_exempt(self.context, version.entry(), &root.join(checked))
    }

    /// Finds the old path of a version that was renamed within its directory, or moved to a new directory.
    /// Among several `candidates`, one with the same contents wins.
    fn old_path_of<'h>(
        &self,
        new: &HistoryVersion<'_>,
        candidates: impl Iterator<Item = &'h HistoryVersion<'h>>,
    ) -> Result<Option<PathBuf>> {
        let directory = new.path.parent().unwrap_or(&new.path);
        let is_new_directory = !self.scope.diff.roots.old.join(directory).exists()?;
        let candidates = candidates
            .map(|old| &old.path)
            .filter(|old| is_new_directory || old.parent() == Some(directory))
            .unique()
            .take(MAX_OLD_PATHS)
            .collect_vec();
        if let [_, _, ..] = candidates[..] {
            for &old in &candidates {
                if !self.differ(old, &new.path)? {
                    return Ok(Some(old.clone()));
                }
            }
        }
        Ok(candidates.first().copied().cloned())
    }

    /// Whether two states of a version differ in more than comments and formatting.
    fn differ(&self, old: &Path, new: &Path) -> Result<bool> {
        let TreeDiff { roots, files } = &self.scope.diff;
        let contents = |root: &TreePath, version: &Path, absent| {
            let present = files.below(version).filter(|(file, change)| {
                *change != absent && (is_schema(file) || *file == version)
            });
            present
                .map(|(file, _)| {
                    let text = root.join(file).read(self.context.inputs.max_size)?;
                    Ok(match Language::of(file) {
                        Some(language) => language.scan_fingerprint(file, &text),
                        None => text,
                    })
                })
                .collect::<Result<BTreeSet<_>>>()
        };

        match (
            contents(&roots.old, old, FileChange::Added),
            contents(&roots.new, new, FileChange::Deleted),
        ) {
            (Ok(old), Ok(new)) => Ok(old != new),
            (Err(error), _) | (_, Err(error)) if error.kind == ErrorKind::Git => Err(error),
            // Loading reports the error.
            _ => Ok(true),
        }
    }
}

/// Drops the changes inside an added or deleted version. If `v3/` is new, a history below `v3/` is just a
/// part of that version.
fn outermost(mut versions: Vec<HistoryVersion<'_>>) -> Vec<HistoryVersion<'_>> {
    let is_whole =
        |version: &&HistoryVersion<'_>| !matches!(version.change, VersionChange::Edited(_));
    let whole = versions.iter().filter(is_whole);
    let whole = whole.map(|version| version.path.clone()).collect();
    versions.retain(|version| !is_within(&version.path.with_file_name(""), &whole));
    versions
}
