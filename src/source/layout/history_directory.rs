//! Detects histories: numbered or dated directory entries that declare the same types.
//!
//! `v1.proto` and `v2.proto` form a history if both declare `shop.Order`. The packages `shop.v1`
//! and `shop.v2` do not. A directory can contain several histories alongside other schemas.

use std::path::PathBuf;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::declared_types::{DeclaredTypes, TypeName};
use super::directory::{self, NumberedEntry};
use crate::model::{Origin, Result};
use crate::source::arguments::Source;
use crate::source::context::LoadContext;
use crate::vfs::{FileTree, TreePath};

/// The numbered entries of a directory, linked into histories.
pub struct HistoryDirectory {
    pub tree: FileTree,
    pub path: PathBuf,
    /// The entries, oldest first.
    pub entries: Vec<HistoryEntry>,
}

/// A numbered entry, which may be a version in a history.
pub struct HistoryEntry {
    pub numbered: NumberedEntry,
    pub types: DeclaredTypes,
    /// The index of the previous version.
    predecessor: Option<usize>,
}

impl HistoryDirectory {
    /// Detects the histories in `source`. Returns `None` unless it is a directory with at least one
    /// history.
    pub fn detect(context: &LoadContext<'_>, source: &Source) -> Result<Option<Self>> {
        if !source.may_list_versions() {
            return Ok(None);
        }
        let Some(directory) = context.locate(source)? else {
            return Ok(None);
        };
        if !directory.is_dir()? {
            return Ok(None);
        }
        let entries = directory::numbered_entries(&directory.tree, &directory.path)?;
        Self::link(context, directory, entries)
    }

    /// Links each entry to its predecessor. Returns `None` if no entries are linked.
    pub fn link(
        context: &LoadContext<'_>,
        directory: TreePath,
        numbered: Vec<NumberedEntry>,
    ) -> Result<Option<Self>> {
        if numbered.len() < 2 {
            return Ok(None);
        }

        let TreePath { tree, path } = directory;
        let mut entries = Vec::new();
        let mut latest_by_type = HashMap::default();
        // `v2.proto` and `v2.binpb` are the same version.
        for (_, same_version) in &numbered
            .into_iter()
            .chunk_by(|entry| (entry.version.clone(), entry.stem().to_owned()))
        {
            let earlier = entries.len();
            for numbered in same_version {
                let types = DeclaredTypes::scan(context, &tree, &numbered.child.path)?;
                let predecessor = predecessor_by_types(&entries, &latest_by_type, &types)
                    .or_else(|| predecessor_by_name(&entries[..earlier], &numbered, &types));
                entries.push(HistoryEntry {
                    numbered,
                    types,
                    predecessor,
                });
            }
            for (index, entry) in entries.iter().enumerate().skip(earlier) {
                latest_by_type.extend(entry.types.names.iter().map(|name| (name.clone(), index)));
            }
        }

        let has_history = entries.iter().any(|entry| entry.predecessor.is_some());
        Ok(has_history.then_some(Self {
            tree,
            path,
            entries,
        }))
    }

    pub fn origin(&self) -> Origin {
        self.tree.origin(&self.path)
    }

    /// Returns the earlier versions of an entry, newest first.
    pub fn predecessors<'h>(
        &'h self,
        entry: &'h HistoryEntry,
    ) -> impl Iterator<Item = &'h HistoryEntry> {
        std::iter::successors(Some(entry), |later| self.entries.get(later.predecessor?)).skip(1)
    }

    /// Returns the latest version of each history.
    pub fn latest_versions(&self) -> impl Iterator<Item = &HistoryEntry> {
        let superseded: HashSet<_> = self
            .entries
            .iter()
            .filter_map(|entry| entry.predecessor)
            .collect();
        let entries = self.entries.iter().enumerate();
        entries
            .filter(move |(index, entry)| {
                entry.predecessor.is_some() && !superseded.contains(index)
            })
            .map(|(_, entry)| entry)
    }

    /// Fails if the names in a history do not determine its order.
    pub fn ensure_clear_order(&self) -> Result<()> {
        for latest in self.latest_versions() {
            let versions = self
                .predecessors(latest)
                .chain([latest])
                .map(|entry| &entry.numbered.child);
            directory::ensure_clear_order(&versions.sorted().collect_vec(), &self.origin())?;
        }
        Ok(())
    }
}

impl HistoryEntry {
    pub fn path(&self) -> &PathBuf {
        &self.numbered.child.path
    }
}

/// Finds an entry's predecessor: the latest earlier entry that declares the same types.
fn predecessor_by_types(
    entries: &[HistoryEntry],
    latest_by_type: &HashMap<TypeName, usize>,
    types: &DeclaredTypes,
) -> Option<usize> {
    let candidates = types
        .names
        .iter()
        .filter_map(|name| latest_by_type.get(name).copied());
    candidates
        .unique()
        .filter(|&index| entries[index].types.is_continued_by(types))
        .max()
}

/// Finds an entry's predecessor by name, so that `v3.proto` continues an established history even
/// if it is invalid or renames its types. Otherwise, only the earlier versions would be checked.
///
/// A directory such as `v3/` that declares types is never linked by name, since it may be a new
/// package.
fn predecessor_by_name(
    earlier: &[HistoryEntry],
    entry: &NumberedEntry,
    types: &DeclaredTypes,
) -> Option<usize> {
    let previous = earlier
        .last()
        .filter(|previous| previous.predecessor.is_some())?;
    let pattern =
        |entry: &NumberedEntry| entry.child.name.replace(|c: char| c.is_ascii_digit(), "");
    let may_be_package = entry.child.is_dir && !types.names.is_empty();
    (!may_be_package && pattern(entry) == pattern(&previous.numbered)).then(|| earlier.len() - 1)
}
