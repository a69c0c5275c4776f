//! Finds the files that once declared the types that a change adds.
//!
//! A deleted `shop.Pay` can come back in any file of its package, so following one file is not enough. This module reads
//! the earlier versions of all files in the package's directories, through moves and renames of the package. Hardly any
//! of them has the name, so a version is only parsed if a text search finds it.

use std::path::Path;
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::past::{TypeDigests, type_digests};
use super::texts::{TrackedType, link_texts, may_declare};
use crate::compiler::{FileHeader, scan_file};
use crate::lang::found::TypeAddress;
use crate::model::{Result, extensions, with_slashes};
use crate::vfs::{Archive, ArchivedText, CommitRange, LoggedCommit, ReadPurpose};

/// A package that has gained types, at the current point of a search back in time.
#[derive(Clone, Default)]
pub(super) struct SearchedPackage {
    /// The names that it has had so far.
    names: HashSet<String>,
    /// The paths of its files in the repository.
    paths: HashSet<String>,
    /// The added types that have not been found yet.
    added: Vec<AddedType>,
    /// Identifies the versions that seemed to have one of those types, and were parsed.
    parsed: HashSet<TypeDigests>,
}

#[derive(Clone)]
struct AddedType {
    address: TypeAddress,
    /// The name without the package: `Order.Item`.
    local_name: String,
    /// The path that its file has, or would have, in the baseline.
    path: Option<String>,
}

/// Returns the last place that each added type of `packages` had before one of `commits`, if it had any. If the search
/// ends early, the place of a type is its new one, where it is most likely to have been.
pub(super) fn former_places(
    archive: &Archive,
    commits: CommitRange<'_>,
    packages: Vec<SearchedPackage>,
) -> Result<Vec<TrackedType>> {
    let paths = packages.iter().flat_map(|package| &package.paths);
    let directories = paths
        .map(|path| directory_of(path))
        .sorted()
        .dedup()
        .collect_vec();
    let mut search = PackageSearch {
        // Reading whole directories must not use up the limits for the few types that it finds.
        archive: archive.restarted(),
        packages,
        pending: Vec::new(),
        directories: directories.iter().cloned().collect(),
        found: Vec::new(),
    };
    if !directories.is_empty() {
        search.pending.push((commits.last.to_owned(), directories));
    }

    while let Some((last, directories)) = search.pending.pop() {
        let range = CommitRange {
            last: &last,
            ..commits
        };
        let log = search
            .archive
            .log_of_directories(range, &directories, extensions::PROTO)?;
        for commit in log.unwrap_or_default() {
            if !search.archive.is_incomplete() {
                search.undo(&commit)?;
            }
        }
    }
    if search.archive.is_incomplete() {
        let remaining = search
            .packages
            .into_iter()
            .flat_map(|package| package.added);
        search.found.extend(
            remaining.filter_map(|added| Some(TrackedType::new(added.address, &added.path?))),
        );
    }
    Ok(search.found)
}

struct PackageSearch {
    archive: Archive,
    packages: Vec<SearchedPackage>,
    /// The directories that are still to be searched, each from a commit backwards.
    pending: Vec<(String, Vec<String>)>,
    /// All directories that were or will be searched.
    directories: HashSet<String>,
    found: Vec<TrackedType>,
}

impl PackageSearch {
    /// Searches the files that `commit` changed, as they were before.
    fn undo(&mut self, commit: &LoggedCommit) -> Result<()> {
        let Some(parent) = &commit.parent else {
            return Ok(());
        };
        let mut all_changes = None;
        let mut former_directories = Vec::new();
        for file in &commit.files {
            let has_file = |package: &SearchedPackage| package.paths.contains(&file.path);
            let owner = file
                .ids
                .new
                .as_ref()
                .and_then(|_| self.packages.iter().position(has_file));
            let mut former = Some(file);
            if file.ids.old.is_none() && owner.is_some() {
                if all_changes.is_none() {
                    all_changes = self.archive.changed_files([&**parent, &commit.id].into())?;
                }
                former = file.moved_from(all_changes.as_deref().unwrap_or_default());
            }

            if let Some(former) = former
                && let Some(id) = &former.ids.old
                && let Some(text) = self.archive.read(&former.path, id, ReadPurpose::Version)?
            {
                let directory = directory_of(&former.path);
                if self.directories.insert(directory.clone()) {
                    former_directories.push(directory);
                }
                self.search_version(&text, owner);
            }
        }
        if !former_directories.is_empty() {
            self.pending.push((parent.clone(), former_directories));
        }
        Ok(())
    }

    /// Searches one version of a file. If its next version has an `owner` among the packages, this one tells what that
    /// package was called.
    fn search_version(&mut self, text: &ArchivedText, owner: Option<usize>) {
        let name = FileHeader::scan(&text.bytes).package;
        if let Some(owner) = owner {
            self.packages[owner].names.insert(name.clone());
        }
        for package in &mut self.packages {
            if package.names.contains(&name) {
                package.paths.insert(text.path.to_string());
                self.found.extend(package.take_declared(text, &name));
            } else {
                package.paths.remove(&*text.path);
            }
        }
    }
}

impl SearchedPackage {
    /// Records a file of the package, in which that has the given `name`.
    pub(super) fn add_file(&mut self, name: &str, path: Option<String>) {
        self.names.insert(name.to_owned());
        self.paths.extend(path);
    }

    pub(super) fn add_type(&mut self, package: &str, address: TypeAddress, path: Option<String>) {
        self.add_file(package, path.clone());
        let local_name = address.name.strip_prefix(package).unwrap_or_default();
        self.added.push(AddedType {
            local_name: local_name.trim_start_matches('.').to_owned(),
            address,
            path,
        });
    }

    /// Removes and returns the added types that `text` declares, in which this package has the given `name`.
    fn take_declared(&mut self, text: &ArchivedText, name: &str) -> Vec<TrackedType> {
        let likely_names: HashSet<&str> = self
            .added
            .iter()
            .map(|added| added.local_name.split('.'))
            .filter(|parts| parts.clone().all(|part| may_declare(&text.bytes, part)))
            .flatten()
            .collect();
        if likely_names.is_empty()
            || !self
                .parsed
                .insert(type_digests(&scan_file(&text.bytes), &likely_names))
        {
            return Vec::new();
        }

        let declared = link_texts(vec![text.clone()]).pool().types_by_address();
        let mut found = Vec::new();
        self.added.retain(|added| {
            let place = TypeAddress {
                file: Arc::clone(&text.path),
                name: format!("{name}.{}", added.local_name)
                    .trim_start_matches('.')
                    .into(),
            };
            let is_declared = declared.contains_key(&place);
            if is_declared {
                let start = added.address.clone();
                found.push(TrackedType { start, place });
            }
            !is_declared
        });
        found
    }
}

fn directory_of(path: &str) -> String {
    Path::new(path)
        .parent()
        .map(with_slashes)
        .unwrap_or_default()
}
