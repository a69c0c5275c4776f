//! Reads a directory, which is either one schema or a history with one version per entry.
//!
//! In a history, entries without a version in their name are skipped, but such a schema file is an
//! error.

use std::collections::BTreeMap;
use std::path::Path;

use itertools::Itertools;

use super::version_name;
use crate::lang::Schemas;
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::source::history::{History, Input};
use crate::source::request::{InputType, Source};
use crate::vfs::{Child, FileTree};
use crate::wording;

/// Reads a file or a directory that is one version, and may have a version number in its name.
type ReadVersion<'r> = &'r dyn Fn(&Path, PathKind, Option<u64>) -> History;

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
    tree: &FileTree,
    directory: &Path,
    proposed: &[String],
    read: ReadVersion<'_>,
) -> Result<History> {
    let children = tree.list(directory)?;
    let read_as_one_version = || read(directory, PathKind::Directory, None);
    if mirrors(&children, proposed) {
        return Ok(read_as_one_version());
    }

    let origin = tree.origin(directory);
    let entries = DirectoryEntries::new(&children);
    if entries.numbered.is_empty() && children.iter().all(is_hidden_or_document) {
        let mut history = entries.empty_history(tree);
        history
            .diagnostics
            .note(format!("`{origin}` contains no version yet"));
        return Ok(history);
    }

    // If the names suggest one version, the contents have to confirm that. Unlike the parts of a
    // schema, its versions declare the same names.
    if entries.numbered.is_empty() || has_shared_name(&children, proposed) {
        let one_version = read_as_one_version();
        if !has_copies(&one_version) {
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
        history.diagnostics.push(error);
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

/// A file or directory whose name has a version number or a date.
#[derive(Clone)]
pub struct NumberedEntry {
    pub child: Child,
    /// The most significant number first: `[7, 1]` for `v7.1` and for `7/1`.
    pub version: Vec<u64>,
}

impl NumberedEntry {
    /// Returns the name without the extension.
    pub fn stem(&self) -> &str {
        stem(&self.child)
    }

    /// Whether the name is like `1.0.0-rc1` or `v1beta1`.
    fn is_prerelease(&self) -> bool {
        let mut words = self.stem().split(|c: char| !c.is_ascii_alphabetic());
        words.any(|word| ["alpha", "beta", "rc"].contains(&word))
    }

    /// Returns the version if it is a single number.
    pub fn number(&self) -> Option<u64> {
        self.version.iter().copied().exactly_one().ok()
    }
}

/// Lists the numbered entries of a directory, oldest first.
pub fn numbered_entries(tree: &FileTree, directory: &Path) -> Result<Vec<NumberedEntry>> {
    let mut entries = Vec::new();
    for (version, children) in &DirectoryEntries::new(&tree.list(directory)?).numbered {
        for child in children {
            entries.extend(with_minor_versions(tree, child, version)?);
        }
    }
    entries.sort_by_cached_key(|entry| (entry.version.clone(), !entry.is_prerelease()));
    Ok(entries)
}

/// Fails if the names of some versions do not sort by time, as with `01-03-2024`.
pub fn ensure_clear_order(versions: &[&Child], directory: &Origin) -> Result<()> {
    let stems: Vec<&str> = versions.iter().copied().map(stem).collect();
    if version_name::have_clear_order(&stems) {
        return Ok(());
    }
    let message = format!("the order of {} is not clear", names(versions));
    Err(no_history(directory, message))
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
    fn empty_history(&self, tree: &FileTree) -> History {
        let mut history = History::default();
        for child in &self.unnumbered_directories {
            let origin = tree.origin(&child.path);
            let note = format!("`{origin}` has no version number, and is left out");
            history.diagnostics.note(note);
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
    ) -> Result<History> {
        let mut history = self.empty_history(tree);
        if self.unnumbered.is_empty() {
            ensure_clear_order(
                &self.numbered.values().flatten().copied().collect_vec(),
                directory,
            )?;
        } else {
            let names = names(&self.unnumbered);
            let message = format!("no version number in the name of {names}");
            history.diagnostics.push(no_history(directory, message));
        }

        for (version, children) in &self.numbered {
            history.append(read_version(tree, directory, version, children, read)?);
        }
        Ok(history)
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
) -> Result<History> {
    let [child] = children else {
        let message = format!("several files for the same version: {}", names(children));
        let error = InputError::new(ErrorKind::InvalidInput, directory, message);
        return Ok(Input::unreadable(directory.clone(), error).into());
    };

    let mut history = History::default();
    for entry in with_minor_versions(tree, child, version)? {
        history.append(read(&entry.child.path, PathKind::Any, entry.number()));
    }
    Ok(history)
}

/// Expands a directory like `7/` to its entries if it has only directories like `0/` and `1/`. No
/// package has such a name.
fn with_minor_versions(
    tree: &FileTree,
    major: &Child,
    version: &[u64],
) -> Result<Vec<NumberedEntry>> {
    let itself = vec![NumberedEntry {
        child: major.clone(),
        version: version.to_vec(),
    }];
    if !major.is_dir || tree.is_symlink(&major.path)? {
        return Ok(itself);
    }

    let mut minors = Vec::new();
    for child in tree.list(&major.path)? {
        match child.name.parse::<u64>() {
            Ok(minor) if child.is_dir => minors.push(NumberedEntry {
                child,
                version: [version, &[minor]].concat(),
            }),
            _ if is_hidden_or_document(&child) => {}
            _ => return Ok(itself),
        }
    }
    minors.sort_by(|one, other| one.version.cmp(&other.version));
    Ok(if minors.is_empty() { itself } else { minors })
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
fn has_copies(directory: &History) -> bool {
    let [input] = &directory.versions[..] else {
        return false;
    };
    let mut sets = input.schemas().into_iter().flat_map(Schemas::contents);
    sets.any(|set| !set.declared_names().iter().all_unique())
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
