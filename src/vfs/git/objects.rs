//! Reads git objects and parses trees and the index into directories.
//!
//! A check can need thousands of objects, so a single process serves them all. Trees and the index
//! share the [`Directory`] type, which lets other code treat the index like a commit.

use std::collections::{BTreeMap, HashMap};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::sync::Arc;

use itertools::Itertools;

use super::processes::spawn;

/// A long-running `git cat-file --batch` process.
#[derive(Debug)]
pub(super) struct ObjectReader {
    child: Child,
    output: BufReader<ChildStdout>,
}

impl ObjectReader {
    /// Starts `command`, which must be `git cat-file --batch`.
    pub(super) fn start(mut command: Command) -> io::Result<Self> {
        let mut child = spawn(command.stdin(Stdio::piped()).stderr(Stdio::null()))?;
        let stdout = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
        Ok(Self {
            child,
            output: BufReader::new(stdout),
        })
    }

    /// Reads an object. Returns `None` if it exceeds `max_bytes`.
    pub(super) fn read(&mut self, id: &str, max_bytes: u64) -> io::Result<Option<Vec<u8>>> {
        let stdin = self.child.stdin.as_mut().ok_or(io::ErrorKind::BrokenPipe)?;
        writeln!(stdin, "{id}")?;

        // Git prints a header, the contents and a trailing newline.
        let size = self.read_size_from_header()?;
        let mut content_and_newline = (&mut self.output).take(size.saturating_add(1));

        if size > max_bytes {
            // Discard the contents to stay in sync for the next response.
            io::copy(&mut content_and_newline, &mut io::sink())?;
            return Ok(None);
        }

        let mut content = Vec::new();
        content_and_newline.read_to_end(&mut content)?;
        let last_byte = content.pop();
        if last_byte != Some(b'\n') || content.len() as u64 != size {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(Some(content))
    }

    /// Reads an object header and returns the object's size in bytes.
    fn read_size_from_header(&mut self) -> io::Result<u64> {
        // `8ab686e… blob 1234`, or `8ab686e… missing`
        let mut header = String::new();
        self.output.read_line(&mut header)?;

        if header.ends_with(" missing\n") {
            return Err(io::Error::new(
                io::ErrorKind::NotFound,
                "it is missing or corrupt",
            ));
        }
        let size = header.split_whitespace().nth(2);
        size.and_then(|size| size.parse().ok())
            .ok_or_else(|| io::Error::other("it is missing or corrupt, or git exited"))
    }
}

impl Drop for ObjectReader {
    fn drop(&mut self) {
        // `wait` closes the child's stdin, which makes it exit.
        let _ = self.child.wait();
    }
}

/// Shortens a commit ID for display. Unlike `Repository::abbreviate`, this doesn't run git, so it
/// also works for commits missing from the clone.
pub fn short_id(id: &str) -> String {
    format!("{id:.12}")
}

/// The ID of the index's root directory. The index has no tree objects, so its directories get
/// synthetic IDs of the form `:PATH`.
pub(super) const INDEX_ID: &str = ":";

/// Directory entries, keyed by name.
pub(super) type Directory = BTreeMap<String, TreeEntry>;

/// An entry in a tree or the index.
#[derive(Clone, Debug)]
pub(super) struct TreeEntry {
    pub(super) kind: EntryKind,
    /// The object ID. For index directories, see [`INDEX_ID`].
    pub(super) id: Arc<str>,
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

/// Parses a tree object with `id_length`-byte IDs. Returns `None` if it is truncated.
pub(super) fn parse_tree(mut bytes: &[u8], id_length: usize) -> Option<Directory> {
    let mut entries = Vec::new();
    while !bytes.is_empty() {
        // `100644 order.proto\0`, followed by the binary ID.
        let mode = take_until(&mut bytes, b' ')?;
        let name = take_until(&mut bytes, b'\0')?;
        let id = bytes.split_off(..id_length)?;

        let entry = TreeEntry {
            kind: EntryKind::from_mode(mode),
            id: to_hex(id).into(),
        };
        entries.push((String::from_utf8_lossy(name).into_owned(), entry));
    }
    Some(Directory::from_iter(entries))
}

/// Returns the bytes before the first `separator` and advances past it. Returns `None` if there is
/// no separator.
fn take_until<'b>(bytes: &mut &'b [u8], separator: u8) -> Option<&'b [u8]> {
    let [before, after] = bytes.splitn(2, |byte| *byte == separator).next_array()?;
    *bytes = after;
    Some(before)
}

fn to_hex(bytes: &[u8]) -> String {
    let mut hex = String::with_capacity(2 * bytes.len());
    let digits = bytes.iter().flat_map(|byte| [byte >> 4, byte & 0xf]);
    hex.extend(digits.filter_map(|digit| char::from_digit(digit.into(), 16)));
    hex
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

    #[test]
    fn trees() {
        let bytes = b"100644 a b.proto\0\x01\x02\x03\x04\
                      40000 sub\0\x05\x06\x07\x08";
        let directory = parse_tree(bytes, 4).expect("a tree");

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
            assert_eq!(parse_tree(&bytes[..end], 4).is_some(), is_whole, "{end}");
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
