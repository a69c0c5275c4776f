//! Directories: either a history, with one version per file or subdirectory, or one schema, with all files in it.
//!
//! The version number is at the start of a name, or after a `v`, or at the end: `1.proto`, `v2.proto`,
//! `0003-add-note.binpb`, `order-v10.json`, `v4/`. Other names are skipped, but a schema file without a
//! number is an error.

use std::collections::BTreeMap;
use std::path::Path;

use super::detect::InputType;
use super::disk;
use super::file_tree::{Child, FileTree};
use super::input::{History, Input};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::wording;

/// How deeply the directories of one schema can be nested.
const MAX_DEPTH: usize = 64;

/// How many files and directories are looked at to find the files of one schema.
const MAX_NAMES: usize = 1_000_000;

/// Reads the versions in a directory in the order of their numbers. Fails if it contains files, but no version.
pub(super) fn versions(
    tree: &FileTree,
    directory: &Path,
    read: impl Fn(u64, &Child) -> History,
) -> Result<History> {
    let origin = tree.origin(directory);
    let children = tree.list(directory)?;
    let mut out = History::default();
    let mut numbered: BTreeMap<u64, Vec<&Child>> = BTreeMap::new();
    let mut unnumbered = Vec::new();
    for child in &children {
        let stem = if child.is_dir { Some(child.name.as_ref()) } else { Path::new(&child.name).file_stem() };
        let digits = stem.and_then(|stem| number(stem.to_str()?));
        let is_schema =
            if child.is_dir { digits.is_some() } else { InputType::of_name(&child.path).is_some() };
        if !is_schema || child.name.starts_with('.') {
            out.skip(tree.origin(&child.path), "hidden, or neither a schema file nor a numbered directory");
        } else if let Some(Ok(number)) = digits.map(str::parse) {
            numbered.entry(number).or_default().push(child);
        } else {
            unnumbered.push(child);
        }
    }
    if !unnumbered.is_empty() {
        let message = format!("no version number in the name of {}", names(&unnumbered));
        out.errors.push(no_history(&origin, message));
    } else if children.iter().all(|child| is_hidden_or_document(&child.name)) && numbered.is_empty() {
        out.notices.push(format!("`{origin}` contains no version yet"));
    } else if numbered.is_empty() {
        return Err(no_history(&origin, "no versions in this directory"));
    }
    for (number, found) in numbered {
        out.append(if let [only] = found[..] {
            read(number, only)
        } else {
            let message = format!("several files for version {number}: {}", names(&found));
            Input::unreadable(origin.clone(), InputError::new(ErrorKind::InvalidInput, &origin, message))
                .into()
        });
    }
    if out.versions.len() > 1 && out.versions.iter().all(is_package) {
        return Err(no_history(&origin, "contains packages, not versions"));
    }
    // Registry responses contain version numbers, which can contradict the names of their files.
    let error = |message| InputError::new(ErrorKind::InvalidInput, &origin, message);
    out.errors.extend(out_of_order(&out.versions).map(error));
    Ok(out)
}

fn no_history(directory: &Origin, message: impl Into<String>) -> InputError {
    InputError::new(ErrorKind::InvalidInput, directory, message).help(format!(
        "name versions like `1.proto`, `0003-add-note.proto` or `v4/`; if all of it is one version, use `tree:{}`",
        directory.argument()
    ))
}

fn names(children: &[&Child]) -> String {
    wording::list(children.iter().map(|child| child.name.as_str()))
}

/// Whether an input is the directory of a package, such as `v1/` for `shop.v1`.
fn is_package(input: &Input) -> bool {
    let name = input.version.origin.path().rsplit('/').next();
    let Some(files) = input.files() else { return false };
    files.own().iter().all(|file| files.pool()[*file].package.rsplit('.').next() == name)
}

/// A sentence about the first neighbors whose version numbers do not ascend.
pub(super) fn out_of_order(inputs: &[Input]) -> Option<String> {
    let readable = inputs.iter().filter(|input| input.content.is_ok());
    let versions: Vec<_> = readable.filter_map(|it| Some((it.version.number?, &it.version.origin))).collect();
    let pair = versions.windows(2).find(|pair| pair[0].0 >= pair[1].0)?;
    let [before, after] =
        [pair[0], pair[1]].map(|(number, origin)| format!("version {number} in `{origin}`"));
    Some(format!("{after} comes after {before}: list each version of one topic once, the oldest first"))
}

/// Whether a history without versions can contain a file with this name.
fn is_hidden_or_document(name: &str) -> bool {
    let lower = name.to_ascii_lowercase();
    let is_document = [".md", ".txt"].iter().any(|ending| lower.ends_with(ending));
    lower.starts_with('.') || is_document || lower == "readme" || lower == "license"
}

/// The digits in a name that are its version number.
fn number(stem: &str) -> Option<&str> {
    let digits = |text: &str| text.bytes().take_while(u8::is_ascii_digit).count();
    // The `v` in `rev2` is inside a word, so it does not mark a version number.
    let starts_word = |at: usize| !stem[..at].ends_with(|c: char| c.is_alphanumeric());
    let after_v = stem.match_indices(['v', 'V']).filter(|(at, _)| starts_word(*at)).map(|(at, _)| at + 1);
    let trailing = stem.len() - stem.bytes().rev().take_while(u8::is_ascii_digit).count();
    let mut starts = std::iter::once(0).chain(after_v).chain([trailing]);
    starts.find_map(|start| {
        let rest = &stem[start..];
        Some(&rest[..digits(rest)]).filter(|found| !found.is_empty())
    })
}

/// The schema files of any type in a directory that is one schema, as sorted paths from there. Skips hidden files, and links to
/// directories, which could form a cycle.
pub(super) fn schema_files(tree: &FileTree, directory: &Path) -> Result<Vec<String>> {
    let too_large = |message: String| InputError::new(ErrorKind::TooLarge, &tree.origin(directory), message);
    let mut found = Vec::new();
    let mut open = vec![(directory.to_owned(), String::new(), 0)];
    let mut count = 0;
    while let Some((directory, prefix, depth)) = open.pop() {
        if depth > MAX_DEPTH {
            return Err(too_large(format!("contains directories nested more than {MAX_DEPTH} deep")));
        }
        let children = tree.list(&directory)?;
        count += children.len();
        if count > MAX_NAMES {
            return Err(too_large(format!("contains more than {MAX_NAMES} files and directories")));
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

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn numbers_in_names() {
        for (stem, expected) in [
            ("1", Some("1")),
            ("0003-add-note", Some("0003")),
            ("v2", Some("2")),
            ("V2", Some("2")),
            ("order-v10", Some("10")),
            ("order_v2_final3", Some("2")),
            ("order7", Some("7")),
            ("rev2-x", None),
            ("rev2", Some("2")),
            ("vv3x", None),
            ("order.v3", Some("3")),
            ("order", None),
            ("", None),
            ("v", None),
            ("é9", Some("9")),
        ] {
            assert_eq!(number(stem), expected, "{stem}");
        }
    }
}
