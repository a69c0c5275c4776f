//! Lists and compares the files of commits, from their tree objects.
//!
//! `git ls-tree -r` would read every tree again for each commit. Here, a commit only costs the trees that no earlier one
//! had, and a listing of its schemas only takes the memory of those.

use std::borrow::Cow;
use std::collections::hash_map::Entry;
use std::mem;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::listing::Listing;
use super::logged::ChangedFile;
use super::objects::{EntryKind, RawEntry, RawTree, TreeEntry, differing_entries, raw_entries};
use super::processes::MAX_OUTPUT;
use super::repository::Repository;
use crate::model::{ErrorKind, InputError, OldNew, Result};
use crate::parallel::lock;

/// The maximum total length of the paths visited when comparing two commits. A malicious tree can
/// contain billions of files.
const MAX_PATH_BYTES: usize = 16 << 20;

const LIST_OF_FILES: &str = "the list of a commit's files";

/// The length of a record without its path: `100644 blob 8ab686e…<TAB>`.
const RECORD_BYTES: u64 = 54;

impl Repository {
    /// Lists the files, symlinks and submodules below `root` that are wanted, like `git ls-tree -r -z`.
    ///
    /// A few repeatedly nested trees can expand to billions of files, so this fails at [`MAX_OUTPUT`], and counts what
    /// is not wanted too.
    pub(super) fn list_tree(
        &self,
        root: &Arc<str>,
        is_wanted: impl Fn(EntryKind, &str) -> bool,
    ) -> Result<Listing> {
        let trees = self.trees_below(root)?;
        let entries_of = |id: &str| raw_entries(trees.get(id).map_or(&[], |tree| tree), id);
        // The directories that lead to the current entry, each with the length of its path.
        let mut open = vec![(entries_of(root), 0)];
        let (mut text, mut path) = (String::new(), String::new());
        let mut visited_bytes = 0;
        while let Some((entries, length)) = open.last_mut() {
            let Some(entry) = entries.next() else {
                open.pop();
                continue;
            };
            path.truncate(*length);
            path += &entry.name();

            visited_bytes += RECORD_BYTES + path.len() as u64;
            if visited_bytes > MAX_OUTPUT {
                return Err(self.too_large(LIST_OF_FILES));
            }
            if entry.kind() == EntryKind::Directory {
                path.push('/');
                open.push((entries_of(&entry.id()), path.len()));
            } else if is_wanted(entry.kind(), &path) {
                text.extend([listed_mode(entry), &entry.id(), "\t", &path, "\0"]);
            }
        }
        Ok(Listing::new(text.into()))
    }

    /// Reads the trees at and below `root`. All trees of one depth make one batch.
    fn trees_below(&self, root: &Arc<str>) -> Result<HashMap<Arc<str>, RawTree>> {
        let mut trees = HashMap::default();
        let mut bytes = 0;
        let mut level = vec![Arc::clone(root)];
        while !level.is_empty() {
            self.load_trees(&level)?;
            for id in mem::take(&mut level) {
                let Entry::Vacant(slot) = trees.entry(Arc::clone(&id)) else {
                    continue;
                };
                let tree = slot.insert(self.loaded_tree(Some(&id)));
                bytes += tree.len() as u64;
                if bytes > MAX_OUTPUT {
                    return Err(self.too_large(LIST_OF_FILES));
                }
                let directories =
                    raw_entries(tree, &id).filter(|entry| entry.kind() == EntryKind::Directory);
                level.extend(directories.map(RawEntry::id));
            }
        }
        Ok(trees)
    }

    /// Reads the trees that are not known yet, in one batch.
    fn load_trees(&self, ids: &[Arc<str>]) -> Result<()> {
        let known = lock(&self.trees);
        let missing = ids.iter().filter(|id| !known.contains_key(*id));
        let missing = missing.cloned().sorted().dedup().collect_vec();
        drop(known);

        let mut bytes = 0;
        for (id, tree) in missing.iter().zip(self.read_objects(&missing)) {
            let tree = self.whole_tree(tree?, id)?;
            bytes += tree.len() as u64;
            if bytes > MAX_OUTPUT {
                return Err(self.too_large(LIST_OF_FILES));
            }
            lock(&self.trees).insert(Arc::clone(id), tree);
        }
        Ok(())
    }

    /// Returns a tree after [`Self::load_trees`]. An absent directory is empty.
    fn loaded_tree(&self, id: Option<&Arc<str>>) -> RawTree {
        let tree = id.and_then(|id| lock(&self.trees).get(id).cloned());
        tree.unwrap_or_default()
    }

    /// Reads the directories that lead to `path` in all of the `commits`, which is faster than looking it up in one after
    /// the other.
    pub fn load_path(&self, commits: &[&str], path: &str) -> Result<()> {
        let mut level = self.root_trees(commits)?;
        for name in path.split('/') {
            level.sort_unstable();
            level.dedup();
            self.load_trees(&level)?;
            let subdirectory = |id: &Arc<str>| {
                let tree = self.loaded_tree(Some(id));
                let entry = raw_entries(&tree, id).find(|entry| entry.is_named(name))?;
                TreeEntry::from(entry).id_if(EntryKind::Directory)
            };
            level = level.iter().filter_map(subdirectory).collect();
        }
        Ok(())
    }

    /// Returns the regular files that differ between two commit IDs. Symlinks and submodules count as
    /// absent.
    ///
    /// The result is silently truncated once the visited paths exceed [`MAX_PATH_BYTES`].
    pub fn files_changed_between(&self, commits: OldNew<&str>) -> Result<Vec<ChangedFile>> {
        let roots = [self.tree_of(commits.old)?, self.tree_of(commits.new)?];
        self.load_trees(&roots)?;
        let mut pending = vec![(String::new(), OldNew::from(roots).map(Some))];
        let mut changed = Vec::new();
        let mut path_bytes = 0;

        while let Some((prefix, ids)) = pending.pop() {
            let trees = ids.as_ref().map(|id| self.loaded_tree(id.as_ref()));
            let any_id = ids.new.or(ids.old).unwrap_or_default();
            let differing = differing_entries(trees.as_ref().map(|tree| &**tree), &any_id);
            let mut differing = differing.ok_or_else(|| self.corrupt_tree(&any_id))?;
            differing.sort_by_cached_key(|entries| name_of(entries));

            let mut subdirectories = Vec::new();
            for entries in differing {
                let path = prefix.clone() + &name_of(&entries);
                path_bytes += path.len() + 1;
                if path_bytes > MAX_PATH_BYTES {
                    return Ok(changed);
                }

                if let Some(ids) = differing_ids(entries, EntryKind::Directory) {
                    subdirectories.extend([&ids.old, &ids.new].into_iter().flatten().cloned());
                    pending.push((path + "/", ids));
                } else if let Some(ids) = differing_ids(entries, EntryKind::File) {
                    changed.push(ChangedFile { path, ids });
                }
            }
            self.load_trees(&subdirectories)?;
        }
        Ok(changed)
    }

    pub(super) fn too_large(&self, what: &str) -> InputError {
        let message = format!("{what} has more than {} MiB", MAX_OUTPUT >> 20);
        InputError::new(ErrorKind::TooLarge, &self.origin(), message)
    }
}

fn name_of<'t>(entries: &OldNew<Option<RawEntry<'t>>>) -> Cow<'t, str> {
    let entry = entries.new.or(entries.old);
    entry.map(RawEntry::name).unwrap_or_default()
}

/// Returns the old and new object IDs of a tree entry if they differ. An entry that is not of
/// `kind` is treated as absent.
fn differing_ids(
    entries: OldNew<Option<RawEntry<'_>>>,
    kind: EntryKind,
) -> Option<OldNew<Option<Arc<str>>>> {
    let ids = entries.map(|entry| entry.filter(|entry| entry.kind() == kind).map(RawEntry::id));
    (ids.old != ids.new).then_some(ids)
}

/// Returns the mode and the type that git lists for an entry. Early versions of git stored other permissions too.
fn listed_mode(entry: RawEntry<'_>) -> &'static str {
    match entry.kind() {
        EntryKind::Symlink => "120000 blob ",
        EntryKind::Submodule => "160000 commit ",
        _ if entry.mode.starts_with(b"1007") => "100755 blob ",
        _ => "100644 blob ",
    }
}
