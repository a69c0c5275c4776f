//! Directories: either a history, with one version per file or subdirectory, or one schema, with all files in it.
//!
//! In a history, entries without a version in their name are skipped, but such a schema file is an error.

#![expect(
    clippy::disallowed_names,
    clippy::too_many_lines,
    reason = "old style, to be replaced"
)]

use std::collections::BTreeMap;
use std::path::Path;

use itertools::Itertools;

use super::version_name;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::history::{History, Input};
use crate::source::request::InputType;
use crate::source::system::disk;
use crate::source::tree::{Child, FileTree};
use crate::wording;

/// How deeply the directories of one schema can be nested.
const MAX_DEPTH: usize = 64;

/// How many files and directories are looked at to find the files of one schema.
const MAX_NAMES: usize = 1_000_000;

/// Reads a file or a directory that is one version, with the number in its name.
type ReadVersion<'r> = &'r dyn Fn(Option<u64>, &Path, bool) -> History;

/// Reads the versions in a directory in the order of their names, or the directory itself if it is not a list of versions.
/// `proposed` are the names in the proposed directory. If both have some in common, an entry such as `v1` is only a version if it
/// declares the same as another one, and the proposed directory lacks it.
pub fn versions(
    tree: &FileTree,
    directory: &Path,
    proposed: &[String],
    read: ReadVersion<'_>,
) -> Result<History> {
    let (origin, children, mut out) = (
        tree.origin(directory),
        tree.list(directory)?,
        History::default(),
    );
    let mut numbered: BTreeMap<Vec<u64>, Vec<&Child>> = BTreeMap::new();
    let words = children
        .iter()
        .filter_map(|child| version_name::numbered_word(stem(child)))
        .counts();
    let mut unnumbered = Vec::new();
    for child in &children {
        let is_word = version_name::numbered_word(stem(child)).is_some_and(|word| words[word] < 2);
        let version = version_name::of(stem(child)).filter(|_| !is_word);
        let is_schema = if child.is_dir {
            version.is_some()
        } else {
            InputType::of_name(&child.path).is_some()
        };
        if !is_schema && child.is_dir && !child.name.starts_with('.') {
            out.notices.push(format!(
                "`{}` has no version number, and is left out",
                tree.origin(&child.path)
            ));
        } else if !is_schema || child.name.starts_with('.') {
            out.skip(
                tree.origin(&child.path),
                "hidden, or neither a schema file nor a numbered directory",
            );
        } else if let Some(version) = version {
            numbered.entry(version).or_default().push(child);
        } else {
            unnumbered.push(child);
        }
    }
    let all: Vec<&Child> = numbered.values().flatten().copied().collect();
    let is_shared =
        |child: &Child| !is_hidden_or_document(&child.name) && proposed.contains(&child.name);
    if children
        .iter()
        .all(|child| is_hidden_or_document(&child.name))
        && all.is_empty()
    {
        out.notices
            .push(format!("`{origin}` contains no version yet"));
    } else if all.is_empty() || children.iter().any(is_shared) {
        let whole = read(None, directory, true);
        let is_alike = children.iter().any(is_shared) && all.iter().all(|it| is_shared(it));
        if is_alike || !whole.versions.iter().any(has_copies) {
            return Ok(whole);
        } else if all.is_empty() {
            return Err(no_history(
                &origin,
                "has copies of a schema, but no version numbers",
            ));
        }
    }
    if !unnumbered.is_empty() {
        let message = format!("no version number in the name of {}", names(&unnumbered));
        out.errors.push(no_history(&origin, message));
    } else if version_name::are_unclear_dates(all.iter().map(|it| stem(it))) {
        return Err(no_history(
            &origin,
            format!("the order of {} is not clear", names(&all)),
        ));
    }
    let invalid = |message| InputError::new(ErrorKind::InvalidInput, &origin, message);
    for (version, found) in numbered {
        let [only] = found[..] else {
            let error = invalid(format!(
                "several files for the same version: {}",
                names(&found)
            ));
            out.append(Input::unreadable(origin.clone(), error).into());
            continue;
        };
        let minor = minor_versions(tree, only)?;
        if minor.is_empty() {
            out.append(read(
                version.into_iter().exactly_one().ok(),
                &only.path,
                only.is_dir,
            ));
        }
        for (_, child) in minor {
            out.append(read(None, &child.path, true));
        }
    }
    if out.versions.len() > 1 && out.versions.iter().all(is_package) {
        return Ok(read(None, directory, true));
    }
    // Registry responses contain version numbers, which can contradict the names of their files.
    out.errors.extend(out_of_order(&out.versions).map(invalid));
    Ok(out)
}

fn stem(child: &Child) -> &str {
    if child.is_dir {
        &child.name
    } else {
        child
            .name
            .rsplit_once('.')
            .map_or(&child.name, |(stem, _)| stem)
    }
}

/// The entries of a version like `7/`, in order, if it has only such as `0/` and `1/`. No package has such a name.
fn minor_versions(tree: &FileTree, version: &Child) -> Result<Vec<(u64, Child)>> {
    let children = if version.is_dir && !tree.is_link(&version.path)? {
        tree.list(&version.path)?
    } else {
        Vec::new()
    };
    let children = children
        .into_iter()
        .filter(|it| !is_hidden_or_document(&it.name));
    let numbered = children.map(|it| Some((it.name.parse().ok().filter(|_| it.is_dir)?, it)));
    Ok(numbered
        .collect::<Option<Vec<_>>>()
        .into_iter()
        .flatten()
        .sorted()
        .collect())
}

/// Whether two files of a directory declare the same name, as versions of one schema would.
fn has_copies(input: &Input) -> bool {
    let avro = input.avro.iter().flat_map(|(_, schema)| schema.roots());
    let messages = input.files().into_iter().flat_map(|files| {
        files
            .pool()
            .messages
            .iter()
            .filter(|it| files.is_own(it.file))
            .map(|it| it.name.to_string())
    });
    !messages.chain(avro).all_unique()
}

fn no_history(directory: &Origin, message: impl Into<String>) -> InputError {
    let (examples, tree) = (
        "`1.proto`, `order-2024-03-01.proto` or `v4/`",
        directory.argument(),
    );
    let help =
        format!("name versions like {examples}; if all of it is one version, use `tree:{tree}`");
    InputError::new(ErrorKind::InvalidInput, directory, message).help(help)
}

fn names(children: &[&Child]) -> String {
    wording::list(children.iter().map(|child| child.name.as_str()))
}

/// Whether an input is the directory of a package, such as `v1/` for `shop.v1`.
fn is_package(input: &Input) -> bool {
    let name = input.version.origin.path().rsplit('/').next();
    let Some(files) = input.files() else {
        return false;
    };
    files
        .own_files()
        .iter()
        .all(|file| files.pool()[*file].package.rsplit('.').next() == name)
}

/// A sentence about the first neighbors whose version numbers do not ascend.
pub fn out_of_order(inputs: &[Input]) -> Option<String> {
    let readable = inputs.iter().filter(|input| input.content.is_ok());
    let versions = readable.filter_map(|it| Some((it.version.number?, &it.version.origin)));
    let pair = versions
        .array_windows()
        .find(|[one, other]| one.0 >= other.0)?;
    let [before, after] = pair.map(|(number, origin)| format!("version {number} in `{origin}`"));
    Some(format!(
        "{after} comes after {before}: list each version of one topic once, the oldest first"
    ))
}

/// Whether a history without versions can contain a file with this name.
fn is_hidden_or_document(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let is_document = [".md", ".txt"].iter().any(|ending| lower.ends_with(ending));
    lower.starts_with('.') || is_document || lower == "readme" || lower == "license"
}

/// The schema files of any type in a directory that is one schema, as sorted paths from there. Skips hidden files, and links to
/// directories, which could form a cycle.
pub fn schema_files(tree: &FileTree, directory: &Path) -> Result<Vec<String>> {
    let origin = tree.origin(directory);
    let (mut found, mut count) = (Vec::new(), 0);
    let mut open = vec![(directory.to_owned(), String::new(), 0)];
    while let Some((directory, prefix, depth)) = open.pop() {
        let children = tree.list(&directory)?;
        count += children.len();
        if depth > MAX_DEPTH || count > MAX_NAMES {
            let message = format!(
                "contains more than {MAX_NAMES} names, or more than {MAX_DEPTH} nested directories"
            );
            return Err(InputError::new(ErrorKind::TooLarge, &origin, message));
        }
        for Child { name, path, is_dir } in children {
            let import = format!("{prefix}{name}");
            match InputType::of_name(&path) {
                _ if name.starts_with('.') || is_dir && tree.is_link(&path)? => {}
                _ if is_dir => open.push((path, format!("{import}/"), depth + 1)),
                Some(InputType::Proto) if !path.ends_with(&import) => {
                    return Err(disk::not_utf8(&tree.origin(&path)));
                }
                Some(_) => found.push(import),
                None => {}
            }
        }
    }
    found.sort();
    Ok(found)
}
