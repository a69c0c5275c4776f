//! Lists and compares the files of commits, from their tree objects.
//!
//! `git ls-tree -r` would read every tree again for each commit. Here, a commit only costs the trees that no earlier one
//! had, and a listing of its schemas only takes the memory of those.

use std::borrow::Cow;
use std::collections::hash_map::Entry;
use std::mem;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::listing::Listing;
use super::logged::ChangedFile;
use super::objects::{EntryKind, RawEntries, RawEntry, RawTree, differing_entries, raw_entries};
use super::processes::MAX_OUTPUT;
use super::repository::Repository;
use crate::model::{ErrorKind, InputError, OldNew, Result};
use crate::parallel::lock;

/// The maximum total length of the paths that differ between two commits. A malicious tree can
/// contain billions of files.
const MAX_PATH_BYTES: usize = 16 << 20;

const LIST_OF_FILES: &str = "the list of a commit's files";

/// The length of a record without its path: `100644 blob 8ab686e…<TAB>`.
const RECORD_BYTES: u64 = 54;

/// Which files a listing has, besides all symlinks and submodules.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum ListedFiles {
    All,
    Schemas,
}

/// A directory on the way to the entry that is being listed, and the state of the listing where it starts.
struct OpenDirectory<'t> {
    id: Arc<str>,
    entries: RawEntries<'t>,
    path_length: usize,
    text_length: usize,
    visited_bytes: u64,
}

impl Repository {
    /// Lists what is below `root`, like `git ls-tree -r -z`.
    ///
    /// A few repeatedly nested trees can expand to billions of files, so this fails at [`MAX_OUTPUT`], and counts the
    /// files that it leaves out too.
    pub(super) fn list_tree(&self, root: &Arc<str>, files: ListedFiles) -> Result<Listing> {
        // Most of a repository has no schemas, and is the same in the next commit.
        let mut without_schemas = lock(&self.trees_without_schemas);
        let skipped = match files {
            ListedFiles::All => &mut HashMap::default(),
            ListedFiles::Schemas => &mut *without_schemas,
        };
        let trees = self.trees_below(root, |id| skipped.contains_key(id))?;
        let open_directory = |id: Arc<str>, path: &str, text: &str, visited_bytes| OpenDirectory {
            entries: raw_entries(trees.get(&id).map_or(&[], |tree| tree), &id),
            id,
            path_length: path.len(),
            text_length: text.len(),
            visited_bytes,
        };

        let mut open = vec![open_directory(Arc::clone(root), "", "", 0)];
        let (mut text, mut path) = (String::new(), String::new());
        let mut visited_bytes = 0;
        while let Some(directory) = open.last_mut() {
            if visited_bytes > MAX_OUTPUT {
                return Err(self.too_large(LIST_OF_FILES));
            }
            let Some(entry) = directory.entries.next() else {
                if text.len() == directory.text_length {
                    let size = visited_bytes - directory.visited_bytes;
                    skipped.insert(Arc::clone(&directory.id), size);
                }
                open.pop();
                continue;
            };
            path.truncate(directory.path_length);
            path += &entry.name();
            visited_bytes += RECORD_BYTES + path.len() as u64;

            match entry.kind() {
                EntryKind::Directory => {
                    let id = entry.id();
                    path.push('/');
                    match skipped.get(&id) {
                        Some(size) => visited_bytes += size,
                        None => open.push(open_directory(id, &path, &text, visited_bytes)),
                    }
                }
                EntryKind::File
                    if files == ListedFiles::Schemas
                        && !self.file_types.is_schema(path.as_ref()) => {}
                _ => text.extend([listed_mode(entry), &entry.id(), "\t", &path, "\0"]),
            }
        }
        Ok(Listing::new(text.into()))
    }

    /// Reads the trees at and below `root`, without the skipped subdirectories. All trees of one depth make one batch.
    fn trees_below(
        &self,
        root: &Arc<str>,
        is_skipped: impl Fn(&str) -> bool,
    ) -> Result<HashMap<Arc<str>, RawTree>> {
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
                level.extend(directories.map(RawEntry::id).filter(|id| !is_skipped(id)));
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

    /// Returns the indices of the first of the `commits` with each content of the file at `path`, or all of them if a symlink
    /// is in the way.
    ///
    /// Hundreds of releases have a few versions of one module, so most drop out after a directory or two.
    pub fn distinct_at(&self, commits: &[&str], path: &str) -> Result<Vec<usize>> {
        let roots = self.root_trees(commits)?.into_iter().enumerate();
        let roots = roots.filter_map(|(index, tree)| Some((index, tree?)));
        let mut level = roots.collect_vec();
        let mut names = path.split('/').peekable();
        while let Some(name) = names.next() {
            self.load_trees(&level.iter().map(|(_, id)| Arc::clone(id)).collect_vec())?;
            let kind = names
                .peek()
                .map_or(EntryKind::File, |_| EntryKind::Directory);

            let mut seen = HashSet::default();
            for (index, id) in mem::take(&mut level) {
                let directory = self.read_tree(&id, || self.origin())?;
                let Some(entry) = directory.get(name) else {
                    continue;
                };
                if entry.kind == EntryKind::Symlink {
                    return Ok((0..commits.len()).collect());
                }
                if entry.kind == kind && seen.insert(Arc::clone(&entry.id)) {
                    level.push((index, Arc::clone(&entry.id)));
                }
            }
        }
        Ok(level.into_iter().map(|(index, _)| index).collect())
    }

    /// Returns the regular files that differ between two commit IDs. Symlinks and submodules count as
    /// absent.
    ///
    /// The result is silently truncated once the differing paths exceed [`MAX_PATH_BYTES`], or the compared trees
    /// [`MAX_OUTPUT`].
    pub fn files_changed_between(&self, commits: OldNew<&str>) -> Result<Vec<ChangedFile>> {
        let roots = [self.tree_of(commits.old)?, self.tree_of(commits.new)?];
        self.load_trees(&roots)?;
        let mut pending = vec![(String::new(), OldNew::from(roots).map(Some))];
        let mut changed = Vec::new();
        let (mut path_bytes, mut tree_bytes) = (0, 0);

        while let Some((prefix, ids)) = pending.pop() {
            let trees = ids.as_ref().map(|id| self.loaded_tree(id.as_ref()));
            tree_bytes += (trees.old.len() + trees.new.len()) as u64;
            if tree_bytes > MAX_OUTPUT {
                break;
            }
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
