//! Classifies a directory as either a single schema or a history with one version per entry.
//!
//! In a history, a schema file without a version in its name is an error. Other unversioned entries
//! are skipped.

use std::collections::BTreeMap;
use std::path::Path;

use itertools::Itertools;

use super::declared_types::DeclaredTypes;
use super::version_name;
use crate::model::{Diagnostics, ErrorKind, InputError, Origin, Result};
use crate::source::arguments::InputType;
use crate::source::context::LoadContext;
use crate::vfs::{Child, FileTree, TreePath};
use crate::wording;

/// The versions in a history directory.
#[derive(Default)]
pub struct ListedVersions {
    /// Oldest first. Several entries for one version are an error.
    pub entries: Vec<Result<NumberedEntry>>,
    pub diagnostics: Diagnostics,
    /// Hidden entries and files that are not schemas.
    pub ignored: Vec<Origin>,
}

/// Lists the versions in a directory, such as `1.proto` and `2.proto`. Returns `None` if it is a
/// single version. `proposed` lists the entry names in the proposed directory.
pub fn versions(
    context: &LoadContext<'_>,
    directory: &TreePath,
    proposed: &[String],
) -> Result<Option<ListedVersions>> {
    let TreePath { tree, path } = directory;
    let children = tree.list(path)?;
    if mirrors(&children, proposed) {
        return Ok(None);
    }

    let origin = directory.origin();
    let entries = DirectoryEntries::new(&children);
    if entries.numbered.is_empty() && children.iter().all(is_hidden_or_document) {
        let mut listed = entries.list(tree, &origin)?;
        listed
            .diagnostics
            .note(format!("`{origin}` contains no versions yet"));
        return Ok(Some(listed));
    }

    // The entry names suggest a single version, so confirm that from the contents. Different
    // versions of a schema declare the same types, while the files of one version don't.
    if entries.numbered.is_empty() || has_shared_name(&children, proposed) {
        if !DeclaredTypes::scan(context, tree, path)?.has_copies {
            return Ok(None);
        }
        if entries.numbered.is_empty() {
            return Err(no_history(
                &origin,
                "contains copies of a schema without version numbers",
            ));
        }
    }

    // Packages such as `shop.v1` and `shop.v2` coexist within a single version.
    let mut are_packages = entries.numbered.len() > 1;
    for child in entries.numbered.values().flatten() {
        are_packages = are_packages
            && child.is_dir
            && DeclaredTypes::scan(context, tree, &child.path)?.is_package(&child.name);
    }
    if are_packages {
        return Ok(None);
    }
    entries.list(tree, &origin).map(Some)
}

/// Whether a directory looks like an earlier state of the proposed directory: the two share an
/// entry name, and every numbered entry in `children` is also in `proposed`.
fn mirrors(children: &[Child], proposed: &[String]) -> bool {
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

    /// Lists the numbered entries in version order. Unnumbered schema files are an error.
    fn list(&self, tree: &FileTree, directory: &Origin) -> Result<ListedVersions> {
        let mut listed = ListedVersions::default();
        listed
            .ignored
            .extend(self.others.iter().map(|child| tree.origin(&child.path)));
        for child in &self.unnumbered_directories {
            let origin = tree.origin(&child.path);
            listed
                .diagnostics
                .note(format!("`{origin}` has no version number and was skipped"));
        }
        if self.unnumbered.is_empty() {
            ensure_clear_order(
                &self.numbered.values().flatten().copied().collect_vec(),
                directory,
            )?;
        } else {
            let message = format!(
                "no version number in the name of {}",
                names(&self.unnumbered)
            );
            listed.diagnostics.push(no_history(directory, message));
        }

        for (version, children) in &self.numbered {
            if let [child] = children[..] {
                listed.entries.extend(
                    with_minor_versions(tree, child, version)?
                        .into_iter()
                        .map(Ok),
                );
            } else {
                let message = format!("several files for the same version: {}", names(children));
                listed.entries.push(Err(InputError::new(
                    ErrorKind::InvalidInput,
                    directory,
                    message,
                )));
            }
        }
        Ok(listed)
    }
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
