//! Reads a directory, which is either one schema or a history with one version per entry.
//!
//! In a history, entries without a version in their name are skipped, but such a schema file is an
//! error.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::version_name;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::history::{Input, RawHistory};
use crate::source::imports::{ImportResolver, IndexedPath, LoadContext, NamedFile};
use crate::source::request::{InputType, Source};
use crate::source::system::{Child, disk};
use crate::source::tree::FileTree;
use crate::wording;

/// How deeply the directories of one schema can be nested.
const MAX_DEPTH: usize = 64;

/// How many files and directories are looked at to find the files of one schema.
const MAX_NAMES: usize = 1_000_000;

/// Reads a file or a directory that is one version, and may have a version number in its name.
type ReadVersion<'r> = &'r dyn Fn(&Path, PathKind, Option<u64>) -> RawHistory;

/// What the path of one version may lead to.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PathKind {
    /// A file or a directory.
    Any,
    /// Only a directory, as after `tree:`.
    Directory,
}

impl PathKind {
    pub fn of(source: &Source) -> Self {
        match source {
            Source::Tree(_) | Source::Git { is_tree: true, .. } => Self::Directory,
            _ => Self::Any,
        }
    }
}

/// Reads a directory that is either a list of versions, such as `1.proto` and `2.proto`, or one
/// version with several files. Its names and its contents decide which.
///
/// `proposed` are the names in the proposed directory.
pub fn versions(
    context: &LoadContext<'_>,
    tree: &FileTree,
    directory: &Path,
    proposed: &[String],
    read: ReadVersion<'_>,
) -> Result<RawHistory> {
    let children = tree.list(directory)?;
    let read_as_one_version = || read(directory, PathKind::Directory, None);
    if mirrors(&children, proposed) {
        return Ok(read_as_one_version());
    }

    let origin = tree.origin(directory);
    let entries = DirectoryEntries::new(&children);
    if entries.numbered.is_empty() && children.iter().all(is_hidden_or_document) {
        let mut history = entries.empty_history(tree);
        history.add_notice(format!("`{origin}` contains no version yet"));
        return Ok(history);
    }

    // If the names suggest one version, the contents have to confirm that. Unlike the parts of a
    // schema, its versions declare the same names.
    if entries.numbered.is_empty() || has_shared_name(&children, proposed) {
        let one_version = read_as_one_version();
        if !has_copies(context, &one_version)? {
            return Ok(one_version);
        }
        if entries.numbered.is_empty() {
            let message = "has copies of a schema, but no version numbers";
            return Err(no_history(&origin, message));
        }
    }

    let mut history = entries.read_numbered(tree, &origin, read)?;

    // The packages `shop.v1` and `shop.v2` exist side by side, and are parts of one version.
    if history.versions.len() > 1 && history.versions.iter().all(is_package) {
        return Ok(read_as_one_version());
    }
    // Registry responses contain version numbers, which can contradict the names of their files.
    if let Some(message) = out_of_order(&history.versions) {
        let error = InputError::new(ErrorKind::InvalidInput, &origin, message);
        history.observations.errors.push(error);
    }
    Ok(history)
}

/// Whether a directory is an earlier state of the proposed one, judging by the names in both: they
/// have some in common, including all that look like versions.
pub fn mirrors(children: &[Child], proposed: &[String]) -> bool {
    let entries = DirectoryEntries::new(children);
    let mut numbered = entries.numbered.values().flatten();
    has_shared_name(children, proposed) && numbered.all(|child| is_shared(child, proposed))
}

fn has_shared_name(children: &[Child], proposed: &[String]) -> bool {
    children.iter().any(|child| is_shared(child, proposed))
}

fn is_shared(child: &Child, proposed: &[String]) -> bool {
    !is_hidden_or_document(child) && proposed.contains(&child.name)
}

/// The entries of a directory, as they would count in a history.
#[derive(Default)]
struct DirectoryEntries<'c> {
    /// The schema files and directories with a version in their name, by that version.
    numbered: BTreeMap<Vec<u64>, Vec<&'c Child>>,
    /// The schema files without one.
    unnumbered: Vec<&'c Child>,
    /// The directories without one.
    unnumbered_directories: Vec<&'c Child>,
    /// What is hidden, or no schema.
    others: Vec<&'c Child>,
}

impl<'c> DirectoryEntries<'c> {
    fn new(children: &'c [Child]) -> Self {
        let words = children.iter().map(stem);
        let word_counts = words.filter_map(version_name::numbered_word).counts();

        let mut entries = Self::default();
        for child in children {
            let version = match version_name::numbered_word(stem(child)) {
                Some(word) if word_counts[word] < 2 => None,
                _ => version_name::of(stem(child)),
            };
            let may_be_schema = child.is_dir || InputType::of_name(&child.path).is_some();

            let list = match version {
                _ if child.name.starts_with('.') || !may_be_schema => &mut entries.others,
                Some(version) => entries.numbered.entry(version).or_default(),
                None if child.is_dir => &mut entries.unnumbered_directories,
                None => &mut entries.unnumbered,
            };
            list.push(child);
        }
        entries
    }

    /// Returns a history without versions, which says what is left out of it.
    fn empty_history(&self, tree: &FileTree) -> RawHistory {
        let mut history = RawHistory::default();
        for child in &self.unnumbered_directories {
            let origin = tree.origin(&child.path);
            let notice = format!("`{origin}` has no version number, and is left out");
            history.add_notice(notice);
        }
        for child in &self.others {
            let reason = "hidden, or neither a schema file nor a numbered directory";
            history.skip(tree.origin(&child.path), reason);
        }
        history
    }

    /// Reads each numbered entry of a `directory` as a version, in the order of the numbers. A
    /// schema file without a number becomes an error in the history.
    fn read_numbered(
        &self,
        tree: &FileTree,
        directory: &Origin,
        read: ReadVersion<'_>,
    ) -> Result<RawHistory> {
        let mut history = self.empty_history(tree);
        if self.unnumbered.is_empty() {
            self.ensure_clear_order(directory)?;
        } else {
            let names = names(&self.unnumbered);
            let message = format!("no version number in the name of {names}");
            history
                .observations
                .errors
                .push(no_history(directory, message));
        }

        for (version, children) in &self.numbered {
            history.append(read_version(tree, directory, version, children, read)?);
        }
        Ok(history)
    }

    fn ensure_clear_order(&self, directory: &Origin) -> Result<()> {
        let versions: Vec<&Child> = self.numbered.values().flatten().copied().collect();
        let stems: Vec<&str> = versions.iter().copied().map(stem).collect();
        if version_name::have_clear_order(&stems) {
            return Ok(());
        }
        let message = format!("the order of {} is not clear", names(&versions));
        Err(no_history(directory, message))
    }
}

/// Reads the entry of a `directory` that has a `version` in its name. It is an error if there are
/// several.
fn read_version(
    tree: &FileTree,
    directory: &Origin,
    version: &[u64],
    children: &[&Child],
    read: ReadVersion<'_>,
) -> Result<RawHistory> {
    let [child] = children else {
        let message = format!("several files for the same version: {}", names(children));
        let error = InputError::new(ErrorKind::InvalidInput, directory, message);
        return Ok(Input::unreadable(directory.clone(), error).into());
    };

    let minor_versions = minor_versions(tree, child)?;
    if minor_versions.is_empty() {
        // A version such as `1.4` is no single number, and is only known by its name.
        let number = match version {
            [only] => Some(*only),
            _ => None,
        };
        return Ok(read(&child.path, PathKind::Any, number));
    }

    let mut history = RawHistory::default();
    for path in minor_versions {
        history.append(read(&path, PathKind::Directory, None));
    }
    Ok(history)
}

/// Returns the entries of a version like `7/` in order, if it has only directories like `0/` and
/// `1/`. No package has such a name.
fn minor_versions(tree: &FileTree, version: &Child) -> Result<Vec<PathBuf>> {
    if !version.is_dir || tree.is_link(&version.path)? {
        return Ok(Vec::new());
    }

    let mut numbered = Vec::new();
    for child in tree.list(&version.path)? {
        if is_hidden_or_document(&child) {
            continue;
        }
        match child.name.parse::<u64>() {
            Ok(number) if child.is_dir => numbered.push((number, child.path)),
            _ => return Ok(Vec::new()),
        }
    }
    numbered.sort();
    Ok(numbered.into_iter().map(|(_, path)| path).collect())
}

/// Returns the name of a directory, or that of a file without its extension.
fn stem(child: &Child) -> &str {
    match child.name.rsplit_once('.') {
        Some((stem, _)) if !child.is_dir => stem,
        _ => &child.name,
    }
}

/// Whether a history without versions can contain this entry.
fn is_hidden_or_document(child: &Child) -> bool {
    let lower = child.name.to_ascii_lowercase();
    let is_document = [".md", ".txt"].iter().any(|ending| lower.ends_with(ending));
    lower.starts_with('.') || is_document || lower == "readme" || lower == "license"
}

/// Whether two files of a directory declare the same name, as versions of one schema would.
fn has_copies(context: &LoadContext<'_>, directory: &RawHistory) -> Result<bool> {
    let [input] = &directory.versions[..] else {
        return Ok(false);
    };

    let mut names = Vec::new();
    if let Some(files) = input.files() {
        for message in &files.pool().messages {
            if files.is_own(message.file) {
                names.push(message.name.to_string());
            }
        }
    }
    if let Some(avro) = &input.avro {
        let IndexedPath { index, path } = context.avro_around(avro)?;
        for name in &avro.names {
            names.extend_from_slice(&index.files[&path.join(name)].names.defined);
        }
    }
    Ok(!names.iter().all_unique())
}

/// Whether an input is the directory of a package, such as `v1/` for `shop.v1`.
fn is_package(input: &Input) -> bool {
    let name = input.version.origin.path().rsplit('/').next();
    let Some(files) = input.files() else {
        return false;
    };
    if input.is_empty() {
        return false;
    }
    files
        .own_files()
        .iter()
        .all(|file| files.pool()[*file].package.rsplit('.').next() == name)
}

fn no_history(directory: &Origin, message: impl Into<String>) -> InputError {
    let help = format!(
        "name versions like `1.proto`, `order-2024-03-01.proto` or `v4/`; \
         if all of it is one version, use `tree:{}`",
        directory.argument()
    );
    InputError::new(ErrorKind::InvalidInput, directory, message).help(help)
}

fn names(children: &[&Child]) -> String {
    wording::list(children.iter().map(|child| child.name.as_str()))
}

/// Returns a sentence about the first neighbors whose version numbers do not ascend, if any.
pub fn out_of_order(inputs: &[Input]) -> Option<String> {
    let mut previous: Option<(u64, &Origin)> = None;
    for input in inputs.iter().filter(|input| input.content.is_ok()) {
        let Some(number) = input.version.number else {
            continue;
        };
        let origin = &input.version.origin;

        if let Some((previous_number, previous_origin)) = previous
            && previous_number >= number
        {
            return Some(format!(
                "version {number} in `{origin}` comes after version {previous_number} in \
                 `{previous_origin}`: list each version of one topic once, the oldest first"
            ));
        }
        previous = Some((number, origin));
    }
    None
}

/// Lists the schema files in a directory that is one schema, sorted by their paths from there. In a
/// repository, they are those that git knows.
pub fn schema_files(
    resolver: &ImportResolver<'_>,
    tree: &FileTree,
    directory: &Path,
) -> Result<Vec<NamedFile>> {
    if let Some(known) = resolver.known_sources(directory)? {
        return Ok(known);
    }

    let place = resolver.place_of(directory)?;
    let mut files = Vec::new();
    for name in walk(tree, directory)? {
        let place = place.join(&name);
        files.push(NamedFile { name, place });
    }
    Ok(files)
}

/// A directory that [`walk`] has yet to list.
struct PendingDirectory {
    path: PathBuf,
    /// Its path from the start, with a `/` at its end. Empty for the start itself.
    prefix: String,
    depth: usize,
}

/// Returns the sorted paths from a directory to the schema files of any type below it. This skips
/// hidden files, and links to directories, which could form a cycle.
fn walk(tree: &FileTree, start: &Path) -> Result<Vec<String>> {
    let mut found = Vec::new();
    let mut name_count = 0;
    let mut pending = vec![PendingDirectory {
        path: start.to_owned(),
        prefix: String::new(),
        depth: 0,
    }];

    while let Some(directory) = pending.pop() {
        let children = tree.list(&directory.path)?;
        name_count += children.len();
        if directory.depth > MAX_DEPTH || name_count > MAX_NAMES {
            let message = format!(
                "contains more than {MAX_NAMES} names, or more than {MAX_DEPTH} nested directories"
            );
            return Err(InputError::new(
                ErrorKind::TooLarge,
                &tree.origin(start),
                message,
            ));
        }

        for Child { name, path, is_dir } in children {
            if name.starts_with('.') || (is_dir && tree.is_link(&path)?) {
                continue;
            }
            let relative = format!("{}{name}", directory.prefix);
            if is_dir {
                let prefix = relative + "/";
                let depth = directory.depth + 1;
                pending.push(PendingDirectory {
                    path,
                    prefix,
                    depth,
                });
                continue;
            }

            match InputType::of_name(&path) {
                // A name that is not UTF-8 was altered on its way into `relative`.
                Some(InputType::Proto) if !path.ends_with(&relative) => {
                    return Err(disk::not_utf8(&tree.origin(&path)));
                }
                Some(_) => found.push(relative),
                None => {}
            }
        }
    }
    found.sort();
    Ok(found)
}
