//! Parses commits, trees and the index.
//!
//! Trees and the index share the [`Directory`] type, which lets other code treat the index like a commit. Code that
//! passes over thousands of trees uses their [`RawEntry`]s instead, which need no memory.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::collections::{BTreeMap, HashMap};
use std::sync::Arc;

use itertools::Itertools;
use memchr::memchr;

use crate::model::OldNew;

/// Shortens a commit ID for display. Unlike `Repository::abbreviate`, this doesn't run git, so it
/// also works for commits missing from the clone.
pub fn short_id(id: &str) -> String {
    format!("{id:.12}")
}

/// The headers of a commit object.
#[derive(Debug)]
pub(super) struct Commit {
    pub(super) id: Arc<str>,
    pub(super) tree: Arc<str>,
    /// The object names its parents even if a shallow clone lacks them.
    pub(super) parents: Vec<Arc<str>>,
    /// The committer's time in seconds, if it is valid.
    pub(super) time: Option<i64>,
}

impl Commit {
    /// Returns `None` if the object is no commit. Its headers end at the first empty line:
    ///
    /// ```text
    /// tree 4b825dc…
    /// parent 3c1f9d2…
    /// committer NAME <EMAIL> 1709251200 +0100
    /// ```
    pub(super) fn parse(id: &str, object: &str) -> Option<Self> {
        let values = |name| {
            let headers = object.lines().take_while(|line| !line.is_empty());
            headers.filter_map(move |header| header.strip_prefix(name))
        };
        let committer = values("committer ").next();
        Some(Self {
            id: id.into(),
            tree: values("tree ").next()?.into(),
            parents: values("parent ").map(Arc::from).collect(),
            time: committer.and_then(|header| header.rsplit(' ').nth(1)?.parse().ok()),
        })
    }
}

/// The ID of the index's root directory. The index has no tree objects, so its directories get
/// synthetic IDs of the form `:PATH`.
pub(super) const INDEX_ID: &str = ":";

/// Tree objects by their IDs.
pub(super) type Trees = foldhash::HashMap<Arc<str>, Vec<u8>>;

/// Directory entries, keyed by name.
pub(super) type Directory = BTreeMap<String, TreeEntry>;

/// An entry in a tree or the index.
#[derive(Clone, Debug)]
pub(super) struct TreeEntry {
    pub(super) kind: EntryKind,
    /// The object ID. For index directories, see [`INDEX_ID`].
    pub(super) id: Arc<str>,
}

impl TreeEntry {
    pub(super) fn id_if(&self, kind: EntryKind) -> Option<Arc<str>> {
        (self.kind == kind).then(|| Arc::clone(&self.id))
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryKind {
    File,
    Directory,
    /// A symlink, whose blob contains the target path.
    Symlink,
    Submodule,
    /// An index entry with merge conflicts.
    Unmerged,
}

impl EntryKind {
    /// Decodes the octal mode of an entry, such as `100644`.
    pub(super) fn from_mode(mode: &[u8]) -> Self {
        match mode {
            // Tree objects have no leading zero, but git's listings do.
            b"40000" | b"040000" => Self::Directory,
            b"120000" => Self::Symlink,
            b"160000" => Self::Submodule,
            _ => Self::File,
        }
    }
}

/// An entry as a tree object has it: `100644 order.proto\0`, followed by the binary ID.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) struct RawEntry<'t> {
    pub(super) mode: &'t [u8],
    name: &'t [u8],
    id: &'t [u8],
}

impl<'t> RawEntry<'t> {
    pub(super) fn kind(self) -> EntryKind {
        EntryKind::from_mode(self.mode)
    }

    pub(super) fn name(self) -> Cow<'t, str> {
        String::from_utf8_lossy(self.name)
    }

    pub(super) fn id(self) -> Arc<str> {
        const DIGITS: &[u8; 16] = b"0123456789abcdef";
        let halves = self.id.iter().flat_map(|byte| [byte >> 4, byte & 0xf]);
        let mut hex = String::with_capacity(2 * self.id.len());
        hex.extend(halves.map(|half| char::from(DIGITS[usize::from(half)])));
        hex.into()
    }

    /// The order of a tree, in which the name of a directory ends with a slash.
    fn order(self, other: Self) -> Ordering {
        let key = |entry: Self| {
            let slash = (entry.kind() == EntryKind::Directory).then_some(&b'/');
            entry.name.iter().chain(slash)
        };
        key(self).cmp(key(other))
    }
}

impl From<RawEntry<'_>> for TreeEntry {
    fn from(entry: RawEntry<'_>) -> Self {
        Self {
            kind: entry.kind(),
            id: entry.id(),
        }
    }
}

/// The entries of a tree object. They end early if it is truncated, which [`is_whole_tree`] rules out.
pub(super) struct RawEntries<'t> {
    rest: &'t [u8],
    id_bytes: usize,
}

/// Iterates over a `tree`. The length of IDs depends on the repository's hash function, so it takes the tree's own `id`.
pub(super) fn raw_entries<'t>(tree: &'t [u8], id: &str) -> RawEntries<'t> {
    RawEntries {
        rest: tree,
        id_bytes: id.len() / 2,
    }
}

impl<'t> Iterator for RawEntries<'t> {
    type Item = RawEntry<'t>;

    fn next(&mut self) -> Option<RawEntry<'t>> {
        let (text, after) = self.rest.split_at(memchr(0, self.rest)?);
        let space = text.iter().position(|&byte| byte == b' ')?;
        let (id, rest) = after[1..].split_at_checked(self.id_bytes)?;
        self.rest = rest;
        Some(RawEntry {
            mode: &text[..space],
            name: &text[space + 1..],
            id,
        })
    }
}

pub(super) fn is_whole_tree(tree: &[u8], id: &str) -> bool {
    let mut entries = raw_entries(tree, id);
    entries.by_ref().for_each(drop);
    entries.rest.is_empty()
}

pub(super) fn parse_tree(tree: &[u8], id: &str) -> Directory {
    let entries = raw_entries(tree, id);
    entries
        .map(|entry| (entry.name().into_owned(), entry.into()))
        .collect()
}

/// Pairs the entries of two `trees` by name, and returns those that differ. `id` is that of either tree.
pub(super) fn differing_entries<'t>(
    trees: OldNew<&'t [u8]>,
    id: &str,
) -> impl Iterator<Item = OldNew<Option<RawEntry<'t>>>> + use<'t> {
    let OldNew { old, new } = trees.map(|tree| raw_entries(tree, id));
    // Nearly all entries are equal, which is much faster to see than their order.
    let pairs = old.merge_join_by(new, |old: &RawEntry<'t>, new: &RawEntry<'t>| {
        if old == new {
            Ordering::Equal
        } else {
            old.order(*new)
        }
    });
    let pairs = pairs.map(|pair| pair.left_and_right());
    pairs.filter_map(|(old, new)| (old != new).then_some(OldNew { old, new }))
}

/// Parses `git ls-files --stage -z` output into directories keyed by ID.
pub(super) fn parse_index(output: &str) -> HashMap<Arc<str>, Arc<Directory>> {
    // The root directory exists even if the index is empty.
    let mut directories_by_path = HashMap::from([(String::new(), Directory::new())]);
    for record in output.split('\0') {
        if let Some((path, entry)) = parse_index_record(record) {
            insert_with_parents(&mut directories_by_path, path, entry);
        }
    }

    directories_by_path
        .into_iter()
        .map(|(path, directory)| (index_directory_id(&path), Arc::new(directory)))
        .collect()
}

fn parse_index_record(record: &str) -> Option<(&str, TreeEntry)> {
    // `100644 8ab686e… 0\tshop/order.proto`
    let (details, path) = record.split_once('\t')?;
    let [mode, id, stage] = details.split(' ').next_array()?;

    // Stages 1 to 3 are the sides of a merge conflict.
    let kind = if stage == "0" {
        EntryKind::from_mode(mode.as_bytes())
    } else {
        EntryKind::Unmerged
    };
    let entry = TreeEntry {
        kind,
        id: id.into(),
    };
    Some((path, entry))
}

/// Inserts `entry` at `path`, creating any missing parents. For `a/b/c.proto`, this adds `c.proto`
/// to `a/b`, `b` to `a`, and `a` to the root.
///
/// The root directory (the empty path) must already exist.
fn insert_with_parents(
    directories_by_path: &mut HashMap<String, Directory>,
    mut path: &str,
    mut entry: TreeEntry,
) {
    loop {
        let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
        let parent_existed = directories_by_path.contains_key(parent);
        let directory = directories_by_path.entry(parent.to_owned()).or_default();
        directory.insert(name.to_owned(), entry);
        if parent_existed {
            return;
        }

        path = parent;
        entry = TreeEntry {
            kind: EntryKind::Directory,
            id: index_directory_id(parent),
        };
    }
}

fn index_directory_id(path: &str) -> Arc<str> {
    format!("{INDEX_ID}{path}").into()
}

#[cfg(test)]
mod tests {
    use super::*;

    /// An ID of four bytes.
    const ID: &str = "00000000";

    #[test]
    fn a_directory_that_replaces_a_file_is_another_entry() {
        // `a.b` comes between the file `a` and the directory `a/`.
        let old = b"100644 a\0AAAA100644 a.b\0BBBB100644 z\0CCCC";
        let new = b"100644 a.b\0BBBB40000 a\0DDDD100755 z\0CCCC";

        let modes = differing_entries([&old[..], &new[..]].into(), ID)
            .map(|entries| entries.map(|entry| entry.map_or(&b"none"[..], |entry| entry.mode)))
            .map(|modes| (modes.old, modes.new))
            .collect_vec();
        let expected: [(&[u8], &[u8]); 3] = [
            (b"100644", b"none"),
            (b"none", b"40000"),
            (b"100644", b"100755"),
        ];
        assert_eq!(modes, expected);
    }

    #[test]
    fn trees() {
        let bytes = b"100644 a b.proto\0\x01\x02\x03\x04\
                      40000 sub\0\x05\x06\x07\x08";
        let directory = parse_tree(bytes, ID);

        let entries: Vec<_> = directory
            .iter()
            .map(|(name, entry)| (name.as_str(), entry.kind, &*entry.id))
            .collect();
        let expected = [
            ("a b.proto", EntryKind::File, "01020304"),
            ("sub", EntryKind::Directory, "05060708"),
        ];
        assert_eq!(entries, expected);

        let end_of_first_entry = 21;
        for end in 1..bytes.len() {
            let is_whole = end == end_of_first_entry;
            assert_eq!(is_whole_tree(&bytes[..end], ID), is_whole, "{end}");
        }
    }

    #[test]
    fn the_index() {
        let output = "100644 aa 0\ttop.proto\0\
                      100644 bb 0\ta/b/c.proto\0\
                      120000 cc 0\ta/link\0\
                      100644 dd 2\ta/x\0";
        let directories = parse_index(output);

        let names = |id: &str| directories[id].keys().cloned().collect::<Vec<_>>();
        assert_eq!(names(":"), ["a", "top.proto"]);
        assert_eq!(names(":a"), ["b", "link", "x"]);
        assert_eq!(names(":a/b"), ["c.proto"]);
        assert_eq!(directories[":a"]["x"].kind, EntryKind::Unmerged);
        assert_eq!(directories[":a"]["link"].kind, EntryKind::Symlink);

        assert_eq!(parse_index("").len(), 1);
    }
}
