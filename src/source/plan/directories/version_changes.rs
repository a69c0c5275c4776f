//! Finds out what a branch or a release does to the versions in history directories.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::entries::is_exempt;
use super::layout::{Intent, Series, TypeName, VersionEntry};
use crate::lang::{Language, is_schema};
use crate::model::{ErrorKind, OldNew, Result};
use crate::source::arguments::is_input_name;
use crate::source::context::LoadContext;
use crate::source::plan::job::ChangeScope;
use crate::vfs::{FileChange, TreeDiff, TreePath};

/// How many deleted versions are compared with an added one to find out where it moved from.
const MAX_OLD_PATHS: usize = 16;

/// The changed histories at, below or around a checked path.
pub struct VersionChanges<'a> {
    context: &'a LoadContext<'a>,
    scope: &'a ChangeScope,
    /// Each history with the path of its directory. The old side only has histories that lost a file.
    histories: OldNew<Vec<(PathBuf, Series)>>,
}

/// One version in a history.
#[derive(Clone)]
pub struct HistoryVersion<'h> {
    pub history: &'h Series,
    pub index: usize,
    /// Relative to the roots of the diff.
    pub path: PathBuf,
}

pub enum VersionChange<'h> {
    Added(HistoryVersion<'h>),
    /// The contents differ from those at `old`, which is another path if the version also moved.
    Edited {
        old: PathBuf,
        new: HistoryVersion<'h>,
    },
    Deleted(HistoryVersion<'h>),
}

impl<'h> VersionChange<'h> {
    pub fn version(&self) -> &HistoryVersion<'h> {
        match self {
            Self::Added(version) | Self::Edited { new: version, .. } | Self::Deleted(version) => {
                version
            }
        }
    }
}

impl<'h> HistoryVersion<'h> {
    pub fn entry(&self) -> &'h VersionEntry {
        &self.history.entries[self.index]
    }

    pub fn is_superseded(&self) -> bool {
        self.index + 1 < self.history.entries.len()
    }

    /// Returns the keys by which a moved version is recognized: its version number, paired with each of
    /// its types.
    fn identities(&self) -> impl Iterator<Item = (&'h [u64], &'h TypeName)> + use<'h> {
        let VersionEntry { name, types, .. } = self.entry();
        types
            .names
            .iter()
            .map(|declared| (&*name.version, declared))
    }
}

impl<'a> VersionChanges<'a> {
    /// Finds the histories that contain a changed file. `intent` applies to the checked directory itself,
    /// and all other directories count as [`Intent::Discovered`].
    pub fn find(
        context: &'a LoadContext<'a>,
        scope: &'a ChangeScope,
        intent: Intent,
    ) -> Result<Self> {
        let ChangeScope { diff, checked } = scope;

        let changed = diff.files.below(checked);
        let new = histories_around(context, &diff.roots.new, changed, checked, intent)?;

        // A version can have moved here from anywhere.
        let searched = if new.is_empty() {
            checked
        } else {
            Path::new("")
        };
        let deleted = diff
            .files
            .below(searched)
            .filter(|(_, change)| *change == FileChange::Deleted);
        let old = histories_around(context, &diff.roots.old, deleted, checked, intent)?;

        Ok(Self {
            context,
            scope,
            histories: OldNew { old, new },
        })
    }

    /// Lists the changes. A version that only moved, or was renamed from `v2` to `002`, is unchanged.
    pub fn list(&self) -> Result<Vec<VersionChange<'_>>> {
        let ChangeScope { diff, checked } = self.scope;
        let mut gone = Vec::new();
        for old in self.changed_versions(&self.histories.old) {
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
        for new in self.changed_versions(&self.histories.new) {
            let mut old = diff
                .roots
                .old
                .join(&new.path)
                .exists()?
                .then(|| new.path.clone());
            if old.is_none() {
                let candidates = new
                    .identities()
                    .filter_map(|identity| gone_by_identity.get(&identity))
                    .flatten();
                old = self.old_path_of(
                    &new,
                    candidates.copied().filter(|old| !moved.contains(&old.path)),
                )?;
                moved.extend(old.clone());
            }

            match old {
                _ if !self.is_checked(&new, &diff.roots.new) => {}
                None => changes.push(VersionChange::Added(new)),
                Some(old) if self.differ(&old, &new.path)? => {
                    changes.push(VersionChange::Edited { old, new });
                }
                Some(_) => {}
            }
        }

        gone.retain(|old| {
            !moved.contains(&old.path)
                && old.path.starts_with(checked)
                && self.is_checked(old, &diff.roots.old)
        });
        changes.extend(gone.into_iter().map(VersionChange::Deleted));

        Ok(outermost(changes))
    }

    fn changed_versions<'h>(
        &'h self,
        histories: &'h [(PathBuf, Series)],
    ) -> impl Iterator<Item = HistoryVersion<'h>> {
        let versions = histories.iter().flat_map(|(directory, history)| {
            history
                .entries
                .iter()
                .enumerate()
                .map(|(index, entry)| HistoryVersion {
                    history,
                    index,
                    path: directory.join(&entry.label),
                })
        });
        versions.filter(|version| self.scope.diff.files.below(&version.path).next().is_some())
    }

    /// Whether a version still exists. Deleting its files can leave an empty directory.
    fn still_exists(&self, path: &Path) -> Result<bool> {
        let place = self.scope.diff.roots.new.join(path);
        Ok(
            place.exists()?
                && !(place.is_dir()? && place.tree.files_below(&place.path)?.is_empty()),
        )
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

/// Returns the histories that contain one of the changed `files`, each with its directory. Paths are
/// relative to `root`, and `intent` applies to the `checked` one.
fn histories_around<'f>(
    context: &LoadContext<'_>,
    root: &TreePath,
    files: impl Iterator<Item = (&'f Path, FileChange)>,
    checked: &Path,
    intent: Intent,
) -> Result<Vec<(PathBuf, Series)>> {
    let inputs = files
        .map(|(file, _)| file)
        .filter(|file| is_input_name(file) || context.inputs.input_type.is_some());
    let intent_for = |directory: &Path| {
        Some(if directory == checked {
            intent
        } else {
            Intent::Discovered
        })
    };

    let found = Series::around(context, root, inputs, intent_for).into_iter();
    found.filter_ok(|(_, series)| series.is_history()).collect()
}

/// Drops the changes inside an added or deleted version. If `v3/` is new, a history below `v3/` is just a
/// part of that version.
fn outermost(mut changes: Vec<VersionChange<'_>>) -> Vec<VersionChange<'_>> {
    let whole: HashSet<_> = changes
        .iter()
        .filter(|change| !matches!(change, VersionChange::Edited { .. }))
        .map(|change| change.version().path.clone())
        .collect();
    changes.retain(|change| {
        !change
            .version()
            .path
            .ancestors()
            .skip(1)
            .any(|outer| whole.contains(outer))
    });
    changes
}
