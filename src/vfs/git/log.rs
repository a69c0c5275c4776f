//! Looks into the commits around the compared one, which show whether a number or a name was used
//! before.
//!
//! A check may look at hundreds of commits. So only the log itself starts a process, and all else
//! is read from git's objects.

use std::collections::BTreeSet;
use std::path::Path;
use std::rc::Rc;

use super::changes::ChangedPath;
use super::objects::{Directory, EntryKind, TreeEntry};
use super::repository::Repository;
use super::snapshot::Snapshot;
use crate::model::{OldNew, Result};
use crate::vfs::max_size::MaxSize;

/// How many bytes of paths are looked at to compare two commits. A hostile tree can contain
/// billions of files.
const MAX_PATH_BYTES: usize = 16 << 20;

/// A commit that has changed some of the files that were asked for.
pub struct LoggedCommit {
    pub id: String,
    /// The id of its first parent. The oldest commits of a shallow clone seem to have none.
    pub parent: Option<String>,
    /// How these files differ from those of the first parent.
    pub files: Vec<ChangedFile>,
}

/// A path that differs between two commits.
pub struct ChangedFile {
    pub path: String,
    /// The ids of its contents, on each side where it is a regular file.
    pub ids: OldNew<Option<Rc<str>>>,
}

impl From<ChangedPath> for ChangedFile {
    fn from(changed: ChangedPath) -> Self {
        let sides = changed.kinds.zip(changed.ids);
        let ids = sides.map(|(kind, id)| match kind {
            Some(EntryKind::File) => Some(id.into()),
            _ => None,
        });
        Self {
            path: changed.path,
            ids,
        }
    }
}

impl Repository {
    /// Lists the commits that changed some files, from `start` back along the first parents.
    pub fn log_of_files(&self, start: &str, paths: &[&str]) -> Result<Vec<LoggedCommit>> {
        let mut args = vec![
            "log",
            // A merge counts as one change to its first parent. Without `-m`, older versions of git
            // print no changes for it.
            "--first-parent",
            "-m",
            // Print the modes and whole ids of the changed files.
            "--raw",
            "--no-abbrev",
            // The user's settings may say the opposite, which would change the output.
            "--root",
            "--no-renames",
            "--no-follow",
            "--no-show-signature",
            "-z",
            // Print the ids of each commit and of its parents.
            "--format=%H %P",
            "--end-of-options",
            start,
            "--",
        ];
        args.extend(paths);
        Ok(parse_log(&self.output(&args)?))
    }

    /// Returns the files that differ between two commits, which are named by their ids. After
    /// [`MAX_PATH_BYTES`], the rest is left out.
    pub fn files_changed_between(&self, commits: OldNew<&str>) -> Result<Vec<ChangedFile>> {
        let top = OldNew {
            old: Some(self.tree_of(commits.old)?),
            new: Some(self.tree_of(commits.new)?),
        };
        let mut pending = vec![(String::new(), top)];
        let mut changed = Vec::new();
        let mut path_bytes = 0;

        while let Some((prefix, trees)) = pending.pop() {
            let old = self.directory_or_empty(trees.old.as_ref())?;
            let new = self.directory_or_empty(trees.new.as_ref())?;

            for name in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
                path_bytes += prefix.len() + name.len() + 1;
                if path_bytes > MAX_PATH_BYTES {
                    return Ok(changed);
                }

                let entries = OldNew {
                    old: old.get(name),
                    new: new.get(name),
                };
                if let Some(trees) = differing_ids(entries, EntryKind::Directory) {
                    pending.push((format!("{prefix}{name}/"), trees));
                }
                if let Some(ids) = differing_ids(entries, EntryKind::File) {
                    let path = format!("{prefix}{name}");
                    changed.push(ChangedFile { path, ids });
                }
            }
        }
        Ok(changed)
    }

    /// Returns the id of what is at a path in the commit with this id, unless that is a directory.
    pub fn file_id(self: &Rc<Self>, commit: &str, path: &str) -> Result<Option<Rc<str>>> {
        let snapshot = Snapshot::of_tree(self, commit, &self.tree_of(commit)?);
        let path = Path::new(path);
        if snapshot.is_dir(path)? || snapshot.enclosing_submodule(path)?.is_some() {
            return Ok(None);
        }
        snapshot.object_id(path)
    }

    /// Reads the object with this id.
    pub fn content(&self, id: &str) -> Result<Vec<u8>> {
        self.read_object(id, || self.origin(), MaxSize::default())
    }

    /// Whether the commit with this id has no parent, not even one that a shallow clone lacks.
    pub fn is_root_commit(&self, commit: &str) -> Result<bool> {
        Ok(self.commit_header(commit, "parent ")?.is_none())
    }

    /// Returns the id of the top directory of the commit with this id.
    fn tree_of(&self, commit: &str) -> Result<Rc<str>> {
        match self.commit_header(commit, "tree ")? {
            Some(tree) => Ok(tree.into()),
            None => Err(self.revision_error(format!("the commit {commit} is corrupt"))),
        }
    }

    /// Returns the rest of the first header of a commit that starts with `prefix`.
    fn commit_header(&self, commit: &str, prefix: &str) -> Result<Option<String>> {
        // The object itself names its parents even in a shallow clone. Its headers end at the first
        // empty line:
        //
        //     tree 4b825dc…
        //     parent 3c1f9d2…
        //     author …
        let object = self.content(commit)?;
        let object = String::from_utf8_lossy(&object);
        let mut headers = object.lines().take_while(|line| !line.is_empty());
        let value = headers.find_map(|header| header.strip_prefix(prefix));
        Ok(value.map(str::to_owned))
    }

    fn directory_or_empty(&self, tree: Option<&Rc<str>>) -> Result<Rc<Directory>> {
        match tree {
            Some(id) => self.read_tree(id, || self.origin()),
            None => Ok(Rc::default()),
        }
    }
}

/// Returns the ids of those of two entries that are of one kind, unless they are the same.
fn differing_ids(
    entries: OldNew<Option<&TreeEntry>>,
    kind: EntryKind,
) -> Option<OldNew<Option<Rc<str>>>> {
    let ids = entries.map(|entry| match entry {
        Some(entry) if entry.kind == kind => Some(Rc::clone(&entry.id)),
        _ => None,
    });
    if ids.old == ids.new {
        return None;
    }
    Some(ids)
}

/// Decodes a log. Each commit has a header with its id and those of its parents, and then two
/// fields for each changed file:
///
/// ```text
/// 71aa48a… 3c1f9d2…\0
/// :100644 100644 8ab686e… 5716ca5… M\0shop/order.proto\0
/// ```
fn parse_log(output: &str) -> Vec<LoggedCommit> {
    let mut commits: Vec<LoggedCommit> = Vec::new();
    let mut fields = output.split('\0');
    while let Some(field) = fields.next() {
        if field.trim_start().starts_with(':') {
            let path = fields.next().unwrap_or_default();
            if let Some(commit) = commits.last_mut()
                && let Some(changed) = ChangedPath::parse(field, path)
            {
                commit.files.push(changed.into());
            }
            continue;
        }

        let mut ids = field.split_whitespace().map(str::to_owned);
        if let Some(id) = ids.next() {
            commits.push(LoggedCommit {
                id,
                parent: ids.next(),
                files: Vec::new(),
            });
        }
    }
    commits
}
