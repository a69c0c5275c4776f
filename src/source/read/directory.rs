//! Reads a directory as either a single schema or a history with one version per entry.
//!
//! In a history, a schema file without a version in its name is an error. Other unversioned entries
//! are skipped.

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

/// Reads a file or directory as one version, given the version number in its name, if any.
type ReadVersion<'r> = &'r dyn Fn(&Path, PathKind, Option<u64>) -> History;

/// The kinds of path accepted for a version.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum PathKind {
    /// A file or a directory.
    Any,
    /// Only a directory, as with `tree:`.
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

/// Reads a directory as either a list of versions, such as `1.proto` and `2.proto`, or a single
/// multi-file version, depending on its entry names and contents.
///
/// `proposed` lists the entry names in the proposed directory.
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
            .note(format!("`{origin}` contains no versions yet"));
        return Ok(history);
    }

    // The entry names suggest a single version, so confirm that from the contents. Different
    // versions of a schema declare the same types, while the files of one version don't.
    if entries.numbered.is_empty() || has_shared_name(&children, proposed) {
        let one_version = read_as_one_version();
        if !has_copies(&one_version) {
            return Ok(one_version);
        }
        if entries.numbered.is_empty() {
            let message = "contains copies of a schema without version numbers";
            return Err(no_history(&origin, message));
        }
    }

    let mut history = entries.read_numbered(tree, &origin, read)?;

    // Packages such as `shop.v1` and `shop.v2` coexist within a single version.
    if history.versions.len() > 1 && history.versions.iter().all(is_package) {
        return Ok(read_as_one_version());
    }
    // The version numbers inside registry responses can contradict their file names.
    if let Some(message) = out_of_order(&history.versions) {
        let error = InputError::new(ErrorKind::InvalidInput, &origin, message);
        history.diagnostics.push(error);
    }
    Ok(history)
}

/// Whether a directory looks like an earlier state of the proposed directory: the two share an
/// entry name, and every numbered entry in `children` is also in `proposed`.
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

/// A file or directory with a version number or date in its name.
#[derive(Clone)]
pub struct NumberedEntry {
    pub child: Child,
    /// The version's components, most significant first: `[7, 1]` for both `v7.1` and `7/1`.
    pub version: Vec<u64>,
}

impl NumberedEntry {
    /// Returns the name without the extension.
    pub fn stem(&self) -> &str {
        stem(&self.child)
    }

    /// Whether the entry is named like a pre-release, such as `1.0.0-rc1` or `v1beta1`.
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

/// Fails if the names don't sort chronologically, as with `01-03-2024`.
pub fn ensure_clear_order(versions: &[&Child], directory: &Origin) -> Result<()> {
    let stems: Vec<&str> = versions.iter().copied().map(stem).collect();
    if version_name::have_clear_order(&stems) {
        return Ok(());
    }
    let message = format!("the order of {} is ambiguous", names(versions));
    Err(no_history(directory, message))
}

/// Directory entries, grouped by their role in a history.
#[derive(Default)]
struct DirectoryEntries<'c> {
    /// Schema files and directories, keyed by the version in their name.
    numbered: BTreeMap<Vec<u64>, Vec<&'c Child>>,
    /// Schema files without a version.
    unnumbered: Vec<&'c Child>,
    unnumbered_directories: Vec<&'c Child>,
    /// Hidden entries and non-schema files.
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

    /// Returns an empty history that records the skipped entries.
    fn empty_history(&self, tree: &FileTree) -> History {
        let mut history = History::default();
        for child in &self.unnumbered_directories {
            let origin = tree.origin(&child.path);
            let note = format!("`{origin}` has no version number and was skipped");
            history.diagnostics.note(note);
        }
        for child in &self.others {
            let reason = "hidden, or neither a schema file nor a numbered directory";
            history.skip(tree.origin(&child.path), reason);
        }
        history
    }

    /// Reads the numbered entries in version order. Unnumbered schema files are recorded as an
    /// error.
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

/// Reads the entry for `version`. Multiple entries for one version are an error.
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

/// Expands a directory like `7/` to its children if they are all numeric directories like `0/` and
/// `1/`, which cannot be package names.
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

/// Returns the entry name, minus the extension if it is a file.
fn stem(child: &Child) -> &str {
    match child.name.rsplit_once('.') {
        Some((stem, _)) if !child.is_dir => stem,
        _ => &child.name,
    }
}

/// Whether an entry is hidden or is documentation. These entries are allowed in an otherwise empty
/// history directory.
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

/// Whether `input` is a package directory, such as `v1/` for `shop.v1`.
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
        "name versions like `1.proto`, `order-2024-03-01.proto` or `v4/`; if the directory is a \
         single version, use `tree:{}`",
        directory.argument()
    );
    InputError::new(ErrorKind::InvalidInput, directory, message).help(help)
}

fn names(children: &[&Child]) -> String {
    wording::list(children.iter().map(|child| child.name.as_str()))
}

/// Describes the first pair of adjacent versions whose numbers don't increase, if any.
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
                 `{previous_origin}`: list each version once, oldest first"
            ));
        }
        previous = Some((number, origin));
    }
    None
}
