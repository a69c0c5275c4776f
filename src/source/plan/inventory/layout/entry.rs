//! Files and directories with a version in their name.

use std::path::{Path, PathBuf};

use foldhash::HashSet;
use itertools::Itertools;

use super::declared_types::DeclaredTypes;
use super::version_name::{self, VersionName};
use crate::lang::is_schema;
use crate::lang::json_schema::is_json_or_yaml;
use crate::lang::protobuf::image::holds_image;
use crate::model::{Exclusions, Result};
use crate::parallel;
use crate::source::arguments::{HistoryPattern, is_input_name};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::source::plan::git::moves::namespace_of;
use crate::vfs::{Child, DirectoryFile, TreePath, is_file_of_type, is_release_stage};

/// The minimum number of entries to scan in parallel.
pub(super) const MANY_ENTRIES: usize = 16;

/// A numbered or dated entry of a directory.
#[derive(Debug)]
pub struct VersionEntry {
    pub place: TreePath,
    /// The path within the directory: `v2.proto`, or `7/1`.
    pub label: String,
    pub name: VersionName,
    pub is_dir: bool,
    /// Empty until the entry's series is scanned.
    pub types: DeclaredTypes,
    /// The same version in other formats, such as `v2.desc` for `v2.proto`.
    pub other_forms: Vec<Self>,
    /// What declares it as a version. Without that, only its name suggests one.
    pub pattern: Option<HistoryPattern>,
}

impl VersionEntry {
    pub(super) fn new(directory: &TreePath, child: Child, name: VersionName) -> Self {
        Self {
            place: directory.tree.at(child.path),
            label: child.name,
            name,
            is_dir: child.is_dir,
            other_forms: Vec::new(),
            pattern: None,
            types: DeclaredTypes::default(),
        }
    }

    /// Returns a numbered `child` that is a [packed](is_packed) file, or a directory.
    pub fn if_packed(directory: &TreePath, child: Child) -> Option<Self> {
        if is_hidden_or_document(&child) || !(child.is_dir || is_packed(&child.path)) {
            return None;
        }
        let name = if child.is_dir || is_input_name(&child.path) {
            VersionName::of_path(&child.path)?
        } else {
            VersionName::of_path(&child.path.with_extension(""))?
        };
        Some(Self::new(directory, child, name))
    }

    /// Lists the entries of a directory, oldest first.
    pub fn list(context: &LoadContext<'_>, directory: &TreePath) -> Result<Vec<Self>> {
        let mut entries = Vec::new();
        for child in directory.tree.list(&directory.path)? {
            let is_image = || {
                let bytes = directory.tree.read(&child.path, context.inputs.max_size);
                bytes.ok().map(|bytes| holds_image(&bytes))
            };
            // An unreadable file stays in the list, so that loading reports it.
            let is_other_data = || may_be_other_data(&child.path) && is_image() == Some(false);
            let needs_no_extension = child.is_dir || context.inputs.input_type.is_some();
            if (needs_no_extension || is_input_name(&child.path))
                && !is_hidden_or_document(&child)
                && let Some(name) = VersionName::of_path(&child.path)
                && (needs_no_extension || !is_other_data())
            {
                entries.push(Self::new(directory, child, name));
            } else if !is_hidden_or_document(&child)
                && let Some(name) = VersionName::of_path(&without_yaml(&child.path))
                && json_schemas::counts(context, &directory.tree.at(&child.path))
            {
                entries.push(Self::new(directory, child, name));
            } else if is_file_of_type(&child.path, ".yaml")
                && let Some(name) = VersionName::of_path(&child.path.with_extension(""))
                // Only its contents tell an image from all the other YAML files.
                && is_image() == Some(true)
            {
                entries.push(Self::new(directory, child, name));
            }
        }
        entries.sort_by_cached_key(|entry| entry.name.order());
        Ok(entries)
    }

    /// Replaces each of the `entries` with its [minor versions](Self::with_minor_versions).
    pub fn expand(entries: Vec<Self>) -> Result<Vec<Self>> {
        let expanded = entries.into_iter().map(Self::with_minor_versions);
        expanded.flatten_ok().collect()
    }

    /// Reads the types of the `entries`.
    pub fn scan_all(context: &LoadContext<'_>, entries: Vec<Self>) -> Result<Vec<Self>> {
        let scanned = parallel::map(entries, MANY_ENTRIES, |entry| {
            DeclaredTypes::scan(context, &entry.place).map(|types| Self { types, ..entry })
        });
        scanned.into_iter().collect()
    }

    /// Expands a directory like `7/` to its children if they are all numeric directories like `0/` and
    /// `1/`, which cannot be package names. Hidden entries, documents and other symlinks are ignored.
    pub fn with_minor_versions(self) -> Result<Vec<Self>> {
        let TreePath { tree, path } = &self.place;
        if !self.is_dir || tree.is_symlink(path)? {
            return Ok(vec![self]);
        }

        let mut minors = Vec::new();
        for child in tree.list(path)? {
            match child.name.parse() {
                Ok(minor) if child.is_dir => {
                    let mut name = self.name.clone();
                    name.version.push(minor);
                    let label = format!("{}/{}", self.label, child.name);
                    let entry = Self::new(&self.place, child, name);
                    minors.push(Self { label, ..entry });
                }
                _ if is_hidden_or_document(&child) || tree.is_symlink(&child.path)? => {}
                _ => return Ok(vec![self]),
            }
        }
        minors.sort_by_cached_key(|entry| entry.name.order());
        if minors.is_empty() {
            minors.push(self);
        }
        Ok(minors)
    }

    /// For a version 2, returns the entry that has the same name without the number: `order.avsc` for
    /// `order_v2.avsc`. That entry may not exist. It gets the version 0, so that it sorts first.
    pub fn unnumbered_predecessor(&self) -> Option<Self> {
        if self.number() != Some(2) {
            return None;
        }
        let (start, rest) = self.label.split_at_checked(self.name.prefix.len())?;
        let label = start.to_owned() + rest.split_once('2')?.1;
        let child = Child {
            path: self.place.path.with_file_name(&label),
            name: label,
            is_dir: self.is_dir,
        };
        let mut entry = Self::new(&self.place, child, self.name.clone());
        entry.name.version = vec![0];
        Some(entry)
    }

    pub fn forms(&self) -> impl Iterator<Item = &Self> {
        std::iter::once(self).chain(&self.other_forms)
    }

    /// Returns the version if it is a single number. A release stage makes it more than that: `v1beta1`
    /// and `v1` cannot both be version 1.
    pub fn number(&self) -> Option<u64> {
        if is_release_stage(&self.name.suffix) {
            return None;
        }
        self.name.version.iter().copied().exactly_one().ok()
    }

    /// Whether this is a directory such as `ch07/`, which is more likely a chapter than a version.
    pub fn is_chapter(&self) -> bool {
        self.is_dir && self.name.is_ordinal
    }

    /// Whether this is a directory that is named after a part of the package of each of its files, like `v1/` for
    /// `shop.v1`. After an error, it counts as none, and is then scanned like any other entry.
    pub fn is_package_dir(&self, context: &LoadContext<'_>) -> bool {
        let is_in_package = |file: &DirectoryFile| {
            let package = namespace_of(&self.place.join(&file.name), context.inputs.max_size);
            package.split('.').any(|part| part == self.label)
        };
        self.is_dir
            && schemas_below(&self.place)
                .is_ok_and(|files| !files.is_empty() && files.iter().all(is_in_package))
    }

    /// Whether an exclusion matches the entry's path, relative to either its directory or the repository.
    /// Outside a repository, the path as given takes the place of the latter.
    pub fn is_excluded(&self, exclusions: &Exclusions) -> bool {
        let TreePath { tree, path } = &self.place;
        let from_top = || tree.path_below(&tree.root_around(path)?, path);
        exclusions.excludes_entry(&self.label, || from_top().unwrap_or_else(|| path.clone()))
    }

    /// Guesses whether one of this entry's versioned `packages` replaces a package of `previous`.
    ///
    /// In `v2/`, the package `shop.v2` replaces `shop.v1` if that is gone, because both are in the same
    /// [`family`]. A new `google.api.v2` is only a dependency. If the two entries share no type,
    /// `store.v2` also replaces `shop.v1`, because each has the version of its entry.
    pub(super) fn replaces_package_of(&self, previous: &Self, packages: &[String]) -> bool {
        let families: HashSet<_> = packages.iter().map(|package| family(package)).collect();
        let is_rewritten = !packages.is_empty() && !self.types.overlaps(&previous.types);

        let kept: HashSet<_> = self.types.namespaces().collect();
        let earlier = previous.types.namespaces().dedup();
        let mut gone = earlier.filter(|package| !kept.contains(package));
        gone.any(|package| {
            families.contains(&family(package))
                || (is_rewritten && previous.shares_version_with(package))
        })
    }

    /// Returns the extension of an input file, and an empty string for other entries.
    pub fn extension(&self) -> &str {
        match self.label.rsplit_once('.') {
            Some((_, extension))
                if is_input_name(Path::new(&self.label)) || matches!(extension, "yaml" | "yml") =>
            {
                extension
            }
            _ => "",
        }
    }

    /// Whether the text after the version is the name of a type, as in `003_user_created` for `UserCreated`.
    pub fn is_named_after_type(&self) -> bool {
        let suffix = self.name.suffix.replace(['_', '-'], "");
        let mut names = self.types.simple_names();
        names.any(|name| name.eq_ignore_ascii_case(&suffix))
    }

    /// Whether a type has the entry's major version, as `OrderV2` does for `v2/`. It needs the `V`: `Sha2` is no version.
    pub fn has_version_in_type(&self) -> bool {
        let mut names = self.types.simple_names();
        names.any(|name| self.name.follows_v_in(name))
    }

    /// Whether a package contains the entry's major version, as `shop.v2` and `tfplugin2` do for 2.1.
    pub(super) fn shares_version_with(&self, package: &str) -> bool {
        package.split('.').any(|part| {
            let (word, rest) = part.split_at(part.find(|c: char| c.is_ascii_digit()).unwrap_or(0));
            let has_same_major =
                |name: VersionName| name.version.first() == self.name.version.first();
            !word.is_empty() && VersionName::parse(rest).is_some_and(has_same_major)
        })
    }
}

/// Whether the names of the `entries` determine their order.
pub fn are_ordered<'e>(entries: impl Iterator<Item = &'e VersionEntry> + Clone) -> bool {
    if entries.clone().all(|entry| entry.pattern.is_some()) {
        return true;
    }
    let labels = entries
        .clone()
        .filter_map(|entry| entry.label.split('/').next());
    let stems = labels.filter_map(|label| version_name::stem(Path::new(label)));
    entries.map(|entry| &entry.name.prefix).all_equal()
        && version_name::have_clear_order(&stems.dedup().collect_vec())
}

/// Lists the source files below a `directory`.
pub fn schemas_below(directory: &TreePath) -> Result<Vec<DirectoryFile>> {
    let mut files = directory.tree.files_below(&directory.path)?;
    files.retain(|file| is_schema(file.name.as_ref()));
    Ok(files)
}

/// Returns a package without its version: `shop` for `shop.v2beta1`, and `tfplugin` for `tfplugin5`.
fn family(package: &str) -> String {
    let is_version = |part| VersionName::parse(part).is_some_and(|name| name.prefix.is_empty());
    let mut words = package.split('.').filter(|part| !is_version(part));
    words.join(".").replace(|c: char| c.is_ascii_digit(), "")
}

/// Whether an entry is hidden, a backup or documentation.
pub fn is_hidden_or_document(child: &Child) -> bool {
    let lower = child.name.to_ascii_lowercase();
    let is_document = [".md", ".txt", "~"]
        .iter()
        .any(|ending| lower.ends_with(ending));
    lower.starts_with('.') || is_document || lower == "readme" || lower == "license"
}

fn without_yaml(file: &Path) -> PathBuf {
    if is_json_or_yaml(file) {
        file.with_extension("")
    } else {
        file.to_owned()
    }
}

/// Whether sample data is as likely as an image to have this name, as with `v1.txtpb` and `1.json.gz`.
fn may_be_other_data(file: &Path) -> bool {
    [".txtpb", ".gz", ".zst"]
        .iter()
        .any(|suffix| is_file_of_type(file, suffix))
        && !is_file_of_type(&file.with_extension(""), ".binpb")
}

/// Whether a file is named like a descriptor set or an archive. `.bin` and `.json` are as likely to be sample data.
pub fn is_packed(file: &Path) -> bool {
    const EXTENSIONS: [&str; 10] = [
        "binpb", "pb", "desc", "protoset", "txtpb", "gz", "zst", "tgz", "tar", "zip",
    ];
    file.extension()
        .is_some_and(|extension| EXTENSIONS.iter().any(|known| extension == *known))
}
