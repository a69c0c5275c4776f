//! Reads git's objects, and decodes its trees and its index into directories.
//!
//! A check can need thousands of objects, so they all come from one process. Trees and the index
//! become the same kind of [`Directory`], so that other code can treat the index like a commit.

use std::collections::{BTreeMap, HashMap};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::rc::Rc;

use itertools::Itertools;

/// A running `git cat-file --batch`, which answers each id on its input with that object.
#[derive(Debug)]
pub(super) struct ObjectReader {
    child: Child,
    output: BufReader<ChildStdout>,
}

impl ObjectReader {
    /// Starts `command`, which must be `git cat-file --batch`.
    pub(super) fn start(mut command: Command) -> io::Result<Self> {
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let stdout = child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?;
        Ok(Self {
            child,
            output: BufReader::new(stdout),
        })
    }

    /// Reads the content of an object. Returns `None` if it is longer than `max_bytes`.
    pub(super) fn read(&mut self, id: &str, max_bytes: u64) -> io::Result<Option<Vec<u8>>> {
        let stdin = self.child.stdin.as_mut().ok_or(io::ErrorKind::BrokenPipe)?;
        writeln!(stdin, "{id}")?;

        // Git prints a header, the content, and one more newline.
        let size = self.read_size_from_header()?;
        let mut content_and_newline = (&mut self.output).take(size.saturating_add(1));

        if size > max_bytes {
            // Skip the content, or it would be mistaken for the next answer.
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

    /// Reads the line that comes before an object, and returns the object's size in bytes.
    fn read_size_from_header(&mut self) -> io::Result<u64> {
        // `8ab686e… blob 1234`, or `8ab686e… missing`
        let mut header = String::new();
        self.output.read_line(&mut header)?;

        if header.ends_with(" missing\n") {
            return Err(io::Error::new(
                io::ErrorKind::NotFound,
                "it is missing or damaged",
            ));
        }
        let size = header.split_whitespace().nth(2);
        size.and_then(|size| size.parse().ok())
            .ok_or_else(|| io::Error::other("it is missing or damaged, or git stopped"))
    }
}

impl Drop for ObjectReader {
    fn drop(&mut self) {
        // Waiting closes its standard input, which ends the process.
        let _ = self.child.wait();
    }
}

/// Shortens the id of a commit for a message. Unlike `Repository::abbreviate`, this does not run
/// git, so it also works for a commit that the clone lacks.
pub fn short_id(id: &str) -> String {
    format!("{id:.12}")
}

/// The id of the top directory of the index. The index has no tree objects, so the id of each of
/// its directories is `:` and the directory's path.
pub(super) const INDEX_ID: &str = ":";

/// The entries of a directory by name.
pub(super) type Directory = BTreeMap<String, TreeEntry>;

/// Anything that has a path in a commit or in the index.
#[derive(Clone, Debug)]
pub(super) struct TreeEntry {
    pub(super) kind: EntryKind,
    /// The id of the object. For a directory of the index, see [`INDEX_ID`].
    pub(super) id: Rc<str>,
}

/// What is at a path.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryKind {
    File,
    Directory,
    /// A symlink. The content of its object is the target.
    Symlink,
    Submodule,
    /// A file of the index with merge conflicts.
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

/// Decodes a tree object whose ids are `id_length` bytes long. Returns `None` if it is cut off.
pub(super) fn parse_tree(mut bytes: &[u8], id_length: usize) -> Option<Directory> {
    let mut directory = Directory::new();
    while !bytes.is_empty() {
        // `100644 order.proto\0`, and then the id in binary.
        let mode = take_until(&mut bytes, b' ')?;
        let name = take_until(&mut bytes, b'\0')?;
        let id = bytes.split_off(..id_length)?;

        let entry = TreeEntry {
            kind: EntryKind::from_mode(mode),
            id: to_hex(id).into(),
        };
        directory.insert(String::from_utf8_lossy(name).into_owned(), entry);
    }
    Some(directory)
}

/// Returns what comes before the first `separator`, and advances `bytes` past it. Returns `None` if
/// there is no separator.
fn take_until<'b>(bytes: &mut &'b [u8], separator: u8) -> Option<&'b [u8]> {
    let [before, after] = bytes.splitn(2, |byte| *byte == separator).next_array()?;
    *bytes = after;
    Some(before)
}

fn to_hex(bytes: &[u8]) -> String {
    bytes
        .iter()
        .flat_map(|byte| [byte >> 4, byte & 0xf])
        .filter_map(|digit| char::from_digit(digit.into(), 16))
        .collect()
}

/// Decodes what `git ls-files --stage -z` prints, and returns all directories of the index by their
/// ids.
pub(super) fn parse_index(output: &str) -> HashMap<Rc<str>, Rc<Directory>> {
    // The top directory exists even if the index is empty.
    let mut directories_by_path = HashMap::from([(String::new(), Directory::new())]);
    for record in output.split('\0') {
        if let Some((path, entry)) = parse_index_record(record) {
            insert_with_parents(&mut directories_by_path, path, entry);
        }
    }

    directories_by_path
        .into_iter()
        .map(|(path, directory)| (index_directory_id(&path), Rc::new(directory)))
        .collect()
}

/// Decodes one file of the index into its path and its entry.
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

/// Adds the entry at `path` to its directory, and creates the missing directories above it. For
/// `a/b/c.proto`, this adds `c.proto` to `a/b`, `b` to `a`, and `a` to the top directory.
///
/// The top directory, whose path is empty, must exist already.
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

fn index_directory_id(path: &str) -> Rc<str> {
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
