//! What the files of two versions are to the comparison: which are the same, and how much is
//! reported about what they declare.

use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::link::import_root;
use crate::lang::protobuf::schema::{ElementId, File, FileId, Pool};
use crate::model::{OldNew, is_test_or_third_party};
use crate::wording::simple_name;

/// How much is reported about the declarations of a file, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Coverage {
    /// The file comes with Protobuf, so its version depends on the compiler.
    Nothing,
    /// The file is imported from someone else. Only what affects readers matters.
    OnlyReadability,
    /// The file belongs to the project.
    Everything,
}

/// The files of two versions.
#[derive(Debug)]
pub(super) struct Places<'p> {
    pools: OldNew<&'p Pool>,
    /// `None` if root messages are compared, for which the names of files mean nothing.
    sets: Option<OldNew<&'p FileSet>>,
    /// The coverage of each file.
    coverages: OldNew<Vec<Coverage>>,
}

impl<'p> Places<'p> {
    /// Decides for each file of two inputs, and of their imports, how much is reported about it.
    pub(super) fn of_files(sets: OldNew<&'p FileSet>) -> Self {
        // Someone who checks nothing but the well-known files does want to hear about them.
        let reports_well_known = has_only_well_known_files(sets.new);

        let coverages = sets.map(|files| {
            let mut coverages = Vec::new();
            for id in files.pool().file_ids() {
                let is_ignored = files.pool()[id].is_well_known() && !reports_well_known;
                coverages.push(if is_ignored {
                    Coverage::Nothing
                } else {
                    coverage_by_owner(files, id)
                });
            }
            coverages
        });
        Self {
            pools: sets.map(|files| &**files.pool()),
            sets: Some(sets),
            coverages,
        }
    }

    /// `root_file` declares the new root message.
    pub(super) fn of_roots(pools: OldNew<&'p Pool>, root_file: &File) -> Self {
        let coverage = |file: &File| {
            if file.is_well_known() && !root_file.is_well_known() {
                Coverage::Nothing
            } else {
                Coverage::Everything
            }
        };
        Self {
            pools,
            sets: None,
            coverages: pools.map(|pool| pool.files.iter().map(coverage).collect()),
        }
    }

    /// Returns the coverage of a declaration that is in these files. The higher one counts.
    pub(super) fn coverage(&self, files: OldNew<Option<FileId>>) -> Coverage {
        let sides = self.coverages.as_ref().zip(files);
        let OldNew { old, new } = sides.map(|(coverages, file)| match file {
            Some(file) => coverages[file.index()],
            None => Coverage::Nothing,
        });
        old.max(new)
    }

    /// Whether two files are the same one, although their names may differ.
    pub(super) fn is_same(&self, ids: OldNew<FileId>) -> bool {
        let Some(sets) = self.sets else {
            return true;
        };

        // A single file may have any name.
        if sets.old.is_tree != sets.new.is_tree {
            return true;
        }
        if !sets.new.is_tree {
            return sets.old.is_own(ids.old) == sets.new.is_own(ids.new);
        }

        let OldNew { old, new } = self.pools.get(ids);
        if old.name == new.name || import_path(old) == import_path(new) {
            return true;
        }

        // The names in a descriptor set start at an import directory, which may be anywhere in a
        // tree of sources.
        let is_mixed = sets.old.has_sources() != sets.new.has_sources();
        is_mixed && (ends_with_path(old, new) || ends_with_path(new, old))
    }

    /// Whether two fields are extensions that only share a number. Files that know nothing of each
    /// other often pick the same one.
    pub(super) fn are_unrelated_extensions(&self, ids: OldNew<ElementId>) -> bool {
        let Some(OldNew { old, new }) = self.pools.fields(ids) else {
            return false;
        };
        if !old.is_extension() || !new.is_extension() {
            return false;
        }

        let has_same_name = simple_name(old.name.trim_start_matches('['))
            == simple_name(new.name.trim_start_matches('['));
        !has_same_name && !self.is_same(self.pools.file_ids(ids))
    }
}

/// Whether an input consists of files that come with Protobuf, such as `timestamp.proto`, and of
/// nothing else. If some of its files were not read, that is not known.
fn has_only_well_known_files(files: &FileSet) -> bool {
    let own_files = files.own_files();
    !own_files.is_empty()
        && files.unread_count() == 0
        && own_files.iter().all(|id| files.pool()[*id].is_well_known())
}

/// Returns the coverage of a file by who can edit it. That is the user for the files of the input,
/// and also for imported sources, unless they are in a directory for tests or third parties.
fn coverage_by_owner(files: &FileSet, id: FileId) -> Coverage {
    if files.is_own(id) {
        return Coverage::Everything;
    }
    let package = &files.pool()[id].package;
    match files.path(id) {
        Some(path) if !is_test_or_third_party(path, package) => Coverage::Everything,
        _ => Coverage::OnlyReadability,
    }
}

/// Returns the name of a file without the directories above those of its package.
fn import_path(file: &File) -> &str {
    let root_length = import_root(&file.name, &file.package).map_or(0, str::len);
    file.name[root_length..].trim_start_matches('/')
}

/// Whether the name of `file` is some directories, followed by the name of `end`.
fn ends_with_path(file: &File, end: &File) -> bool {
    let directories = file.name.strip_suffix(&*end.name);
    directories.is_some_and(|directories| directories.ends_with('/'))
}
