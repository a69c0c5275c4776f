//! Reads git's objects through one process, and decodes its trees and its index into folders.

use std::collections::{BTreeMap, HashMap};
use std::io::{self, BufRead, BufReader, Read, Write};
use std::process::{Child, ChildStdout, Command, Stdio};
use std::rc::Rc;

use itertools::Itertools;

/// A running `git cat-file --batch`.
#[derive(Debug)]
pub(super) struct ObjectReader {
    child: Child,
    output: BufReader<ChildStdout>,
}

impl ObjectReader {
    pub(super) fn start(mut command: Command) -> io::Result<Self> {
        let mut child = command
            .stdin(Stdio::piped())
            .stdout(Stdio::piped())
            .stderr(Stdio::null())
            .spawn()?;
        let output = BufReader::new(child.stdout.take().ok_or(io::ErrorKind::BrokenPipe)?);
        Ok(Self { child, output })
    }

    /// The content of an object. `None` if it has more than `limit` bytes.
    pub(super) fn read(&mut self, id: &str, limit: u64) -> io::Result<Option<Vec<u8>>> {
        writeln!(
            self.child.stdin.as_mut().ok_or(io::ErrorKind::BrokenPipe)?,
            "{id}"
        )?;
        // `ID TYPE SIZE` or `ID missing`
        let mut header = String::new();
        self.output.read_line(&mut header)?;
        let Some(Ok(size)) = header.split_whitespace().nth(2).map(str::parse::<u64>) else {
            return Err(io::Error::other("it is missing or damaged, or git stopped"));
        };
        let mut content = (&mut self.output).take(size.saturating_add(1));
        if size > limit {
            io::copy(&mut content, &mut io::sink())?;
            return Ok(None);
        }
        let mut bytes = Vec::new();
        content.read_to_end(&mut bytes)?;
        if bytes.pop() != Some(b'\n') || bytes.len() as u64 != size {
            return Err(io::ErrorKind::UnexpectedEof.into());
        }
        Ok(Some(bytes))
    }
}

impl Drop for ObjectReader {
    fn drop(&mut self) {
        // Waiting closes its standard input, which ends the process.
        let _ = self.child.wait();
    }
}

/// The id of the top folder of the index.
pub(super) const INDEX: &str = ":";

/// The entries of a folder by name.
pub(super) type Folder = BTreeMap<String, Entry>;

/// Anything that has a path.
#[derive(Clone, Debug)]
pub(super) struct Entry {
    pub(super) kind: EntryKind,
    /// The id of the object; for a folder of the index, `:` and its path.
    pub(super) id: Rc<str>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum EntryKind {
    File,
    Folder,
    Link,
    Submodule,
    /// A file of the index with merge conflicts.
    Unmerged,
}

impl EntryKind {
    pub(super) fn from_mode(mode: &[u8]) -> Self {
        match mode {
            b"40000" | b"040000" => Self::Folder,
            b"120000" => Self::Link,
            b"160000" => Self::Submodule,
            _ => Self::File,
        }
    }
}

/// Decodes a tree object: `MODE NAME NUL ID` for each entry. `None` if it is cut off.
pub(super) fn read_tree(mut bytes: &[u8], id_length: usize) -> Option<Folder> {
    let mut folder = Folder::new();
    while !bytes.is_empty() {
        let space = bytes.iter().position(|byte| *byte == b' ')?;
        let end = space + bytes[space..].iter().position(|byte| *byte == 0)?;
        let id = bytes.get(end + 1..=end + id_length)?;
        let digits = id.iter().flat_map(|byte| [byte >> 4, byte & 15]);
        let id: String = digits
            .filter_map(|digit| char::from_digit(digit.into(), 16))
            .collect();
        let name = String::from_utf8_lossy(&bytes[space + 1..end]).into_owned();
        folder.insert(
            name,
            Entry {
                kind: EntryKind::from_mode(&bytes[..space]),
                id: id.into(),
            },
        );
        bytes = &bytes[end + id_length + 1..];
    }
    Some(folder)
}

/// Decodes what `git ls-files --stage -z` prints: `MODE ID STAGE TAB PATH NUL` for each file. The key of each folder is `:`
/// and its path.
pub(super) fn read_index(output: &str) -> HashMap<Rc<str>, Rc<Folder>> {
    let mut folders = HashMap::from([(String::new(), Folder::new())]);
    for record in output.split('\0') {
        let Some((file, mut path)) = record.split_once('\t') else {
            continue;
        };
        let Some([mode, id, stage]) = file.split(' ').next_array() else {
            continue;
        };
        let kind = if stage == "0" {
            EntryKind::from_mode(mode.as_bytes())
        } else {
            EntryKind::Unmerged
        };
        let mut entry = Entry {
            kind,
            id: id.into(),
        };
        // Add the file to its folder, and each new folder to the one above.
        loop {
            let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
            let is_known = folders.contains_key(parent);
            folders
                .entry(parent.to_owned())
                .or_default()
                .insert(name.to_owned(), entry);
            if is_known {
                break;
            }
            entry = Entry {
                kind: EntryKind::Folder,
                id: format!(":{parent}").into(),
            };
            path = parent;
        }
    }
    folders
        .into_iter()
        .map(|(path, folder)| (format!(":{path}").into(), Rc::new(folder)))
        .collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn trees() {
        let bytes = b"100644 a b.proto\0\x01\x02\x03\x0440000 sub\0\x05\x06\x07\x08";
        let folder = read_tree(bytes, 4).expect("a tree");
        let entries: Vec<_> = folder
            .iter()
            .map(|(name, entry)| (name.as_str(), entry.kind, &*entry.id))
            .collect();
        let expected = [
            ("a b.proto", EntryKind::File, "01020304"),
            ("sub", EntryKind::Folder, "05060708"),
        ];
        assert_eq!(entries, expected);
        for end in 1..bytes.len() {
            let is_whole = end == 21;
            assert_eq!(read_tree(&bytes[..end], 4).is_some(), is_whole, "{end}");
        }
    }

    #[test]
    fn the_index() {
        let output = "100644 aa 0\ttop.proto\x00100644 bb 0\ta/b/c.proto\x00120000 cc 0\ta/link\x00100644 dd 2\ta/x\0";
        let folders = read_index(output);
        let names = |path: &str| folders[path].keys().cloned().collect::<Vec<_>>();
        assert_eq!(names(":"), ["a", "top.proto"]);
        assert_eq!(names(":a"), ["b", "link", "x"]);
        assert_eq!(names(":a/b"), ["c.proto"]);
        assert_eq!(folders[":a"]["x"].kind, EntryKind::Unmerged);
        assert_eq!(folders[":a"]["link"].kind, EntryKind::Link);
        assert_eq!(read_index("").len(), 1);
    }
}
