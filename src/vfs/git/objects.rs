//! Parses commits, trees and the index.
//!
//! Trees and the index share the [`Directory`] type, which lets other code treat the index like a commit. Code that
//! passes over thousands of trees uses their [`RawEntry`]s instead, which need no memory.

use std::borrow::Cow;
use std::cmp::Ordering;
use std::collections::{BTreeMap, HashMap};
use std::iter::zip;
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
    pub(super) fn parse(id: &str, object: &[u8]) -> Option<Self> {
        let object = String::from_utf8_lossy(object);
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

/// The length of a SHA-256 ID.
const MAX_ID_BYTES: usize = 32;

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

/// A tree object, which is a sequence of [`RawEntry`]s.
pub(super) type RawTree = Arc<[u8]>;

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
        // Validating is much faster than the lossy conversion.
        str::from_utf8(self.name).map_or_else(|_| String::from_utf8_lossy(self.name), Cow::from)
    }

    pub(super) fn id(self) -> Arc<str> {
        const DIGITS: &[u8; 16] = b"0123456789abcdef";
        let mut hex = [0; 2 * MAX_ID_BYTES];
        for (digits, byte) in hex.chunks_exact_mut(2).zip(self.id) {
            digits[0] = DIGITS[usize::from(byte >> 4)];
            digits[1] = DIGITS[usize::from(byte & 0xf)];
        }
        let hex = hex.get(..2 * self.id.len()).unwrap_or_default();
        str::from_utf8(hex).unwrap_or_default().into()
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

/// The entries of a tree object. They end early if it is corrupt.
#[derive(Clone)]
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

impl RawEntries<'_> {
    pub(super) fn ends_cleanly(mut self) -> bool {
        self.by_ref().for_each(drop);
        self.rest.is_empty()
    }

    /// Skips the entries that both have next. Consecutive versions of a directory differ in one or two entries, and
    /// comparing bytes is much faster than splitting both into entries.
    fn skip_shared(&mut self, other: &mut Self) {
        const CHUNK: usize = 32;
        if self.rest == other.rest {
            (self.rest, other.rest) = (&[], &[]);
            return;
        }
        let chunks = zip(self.rest.as_chunks::<CHUNK>().0, other.rest.as_chunks().0);
        let shared = CHUNK * chunks.take_while(|(ours, theirs)| ours == theirs).count();

        let mut start = 0;
        while let Some(name_end) = memchr(0, &self.rest[start..shared])
            && start + name_end + self.id_bytes < shared
        {
            start += name_end + 1 + self.id_bytes;
        }
        (self.rest, other.rest) = (&self.rest[start..], &other.rest[start..]);
    }
}

pub(super) fn parse_tree(tree: &[u8], id: &str) -> Directory {
    let entries = raw_entries(tree, id);
    entries
        .map(|entry| (entry.name().into_owned(), entry.into()))
        .collect()
}

/// Pairs the entries of two `trees` by name, and returns those that differ. `id` is that of either tree. Returns `None` if
/// a tree is corrupt where it differs.
pub(super) fn differing_entries<'t>(
    trees: OldNew<&'t [u8]>,
    id: &str,
) -> Option<Vec<OldNew<Option<RawEntry<'t>>>>> {
    let OldNew { mut old, mut new } = trees.map(|tree| raw_entries(tree, id));
    let mut differing = Vec::new();
    loop {
        old.skip_shared(&mut new);
        let order = match (old.clone().next(), new.clone().next()) {
            (Some(old), Some(new)) => old.order(new),
            (Some(_), None) => Ordering::Less,
            (None, Some(_)) => Ordering::Greater,
            (None, None) => return (old.ends_cleanly() && new.ends_cleanly()).then_some(differing),
        };
        let entries = OldNew {
            old: order.is_le().then(|| old.next()).flatten(),
            new: order.is_ge().then(|| new.next()).flatten(),
        };
        if entries.old != entries.new {
            differing.push(entries);
        }
    }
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

        let kinds = differing_entries([&old[..], &new[..]].into(), ID)
            .expect("whole trees")
            .into_iter()
            .map(|entries| {
                (
                    entries.old.map(RawEntry::kind),
                    entries.new.map(RawEntry::kind),
                )
            })
            .collect_vec();
        let (file, directory) = (Some(EntryKind::File), Some(EntryKind::Directory));
        let expected = [(file, None), (None, directory), (file, file)];
        assert_eq!(kinds, expected);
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
            assert_eq!(
                raw_entries(&bytes[..end], ID).ends_cleanly(),
                is_whole,
                "{end}"
            );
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
