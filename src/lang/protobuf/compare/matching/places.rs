//! File identity across versions, and how much to report for each file.

use foldhash::HashSet;

use crate::compiler::import_root;
use crate::compiler::schema::{ElementId, File, FileId, Pool};
use crate::lang::protobuf::FileSet;
use crate::lang::protobuf::load::files::Shapes;
use crate::model::{OldNew, is_test_or_third_party};
use crate::wording::simple_name;

/// Whether a file is missing from the other version merely because that does not import it.
#[derive(Clone, Copy, Default)]
pub enum OneSidedImport {
    #[default]
    No,
    /// A set from `protoc` does not mark its imports, so the file may also have been added or deleted.
    Possibly,
    Certainly,
}

impl OneSidedImport {
    fn of(file: Option<FileId>, set: &FileSet, other: &FileSet) -> Self {
        let Some(id) = file else {
            return Self::No;
        };
        let name = &*set.pool()[id].name;
        let is_unmarked = !set.has_sources() && !set.is_buf_image();
        let mut imports = set.pool().files.iter().flat_map(|file| &file.imports);
        if other.pool().file_named(name).is_some() {
            Self::No
        } else if !set.is_own(id) {
            Self::Certainly
        } else if is_unmarked && !other.has_sources() && imports.any(|import| &*import.path == name)
        {
            Self::Possibly
        } else {
            Self::No
        }
    }
}

/// How much is reported about the declarations of a file, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Coverage {
    /// The file ships with Protobuf, so its version depends on the compiler, or is a library that only one
    /// version has.
    Nothing,
    /// The file is third-party code. Only changes that affect readers are reported.
    OnlyReadability,
    /// The file belongs to the project.
    Everything,
}

/// The files of two versions.
#[derive(Debug)]
pub(super) struct Places<'p> {
    pools: OldNew<&'p Pool>,
    /// The old and new file sets, or `None` if file names are irrelevant.
    sets: Option<OldNew<&'p FileSet>>,
    coverages: OldNew<Vec<Coverage>>,
    /// The [libraries](FileSet::libraries_missing_from) that only one version has.
    pub(super) libraries: HashSet<&'p str>,
}

impl<'p> Places<'p> {
    /// Computes the coverage of every file in both inputs, including imports.
    pub(super) fn of_files(sets: OldNew<&'p FileSet>) -> Self {
        // If the input consists only of well-known files, the user clearly wants them checked.
        let reports_well_known = has_only_well_known_files(sets.new);
        let mut libraries = sets.old.libraries_missing_from(sets.new);
        libraries.extend(sets.new.libraries_missing_from(sets.old));
        libraries.extend(FileSet::files_behind_uncached_pins(sets));

        let coverages = sets.map(|files| {
            let mut coverages = Vec::new();
            for id in files.pool().file_ids() {
                let file = &files.pool()[id];
                coverages.push(if libraries.contains(&*file.name) {
                    Coverage::Nothing
                } else if file.is_well_known() && !reports_well_known {
                    coverage_of_well_known(file)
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
            libraries,
        }
    }

    /// Like [`Self::of_files`], for a found version. That is read from the top of the repository, so
    /// only the new version tells which files belong to the input.
    pub(super) fn of_found(sets: OldNew<&'p FileSet>) -> Self {
        let mut places = Self {
            sets: None,
            ..Self::of_files(sets)
        };
        for coverage in &mut places.coverages.old {
            *coverage = Coverage::OnlyReadability.min(*coverage);
        }
        places
    }

    /// Computes the coverage of every file when comparing root messages. `root_file` is the file
    /// that declares the new root message.
    pub(super) fn of_roots(pools: OldNew<&'p Pool>, root_file: &File) -> Self {
        let coverage = |file: &File| {
            if file.is_well_known() && !root_file.is_well_known() {
                coverage_of_well_known(file)
            } else {
                Coverage::Everything
            }
        };
        Self {
            pools,
            sets: None,
            coverages: pools.map(|pool| pool.files.iter().map(coverage).collect()),
            libraries: HashSet::default(),
        }
    }

    /// Returns the higher of the two files' coverages. A project's copy of a well-known file is
    /// only compared with another such copy.
    pub(super) fn coverage(&self, files: OldNew<Option<FileId>>) -> Coverage {
        let sides = self.coverages.as_ref().zip(files);
        let OldNew { old, new } = sides.map(|(coverages, file)| match file {
            Some(file) => coverages[file.index()],
            None => Coverage::Nothing,
        });
        match files.both().map(|ids| self.pools.get(ids)) {
            Some(files)
                if files.old.may_differ_by_compiler(files.new)
                    && old.min(new) == Coverage::Nothing =>
            {
                Coverage::Nothing
            }
            _ => old.max(new),
        }
    }

    /// For an old and a new file, whether it is no part of the input, and the other version has none of its name.
    pub(super) fn are_imported_by_one_version(
        &self,
        files: OldNew<Option<FileId>>,
    ) -> OldNew<OneSidedImport> {
        self.sets
            .map_or(OldNew::default(), |OldNew { old, new }| OldNew {
                old: OneSidedImport::of(files.old, old, new),
                new: OneSidedImport::of(files.new, new, old),
            })
    }

    /// Returns the files of each input, without its imports and libraries. With roots, imports cannot be told apart.
    pub(super) fn own_files(&self) -> OldNew<Vec<FileId>> {
        let sets = self.sets.map_or(OldNew::default(), |sets| sets.map(Some));
        let sides = self.pools.zip(self.coverages.as_ref()).zip(sets);
        sides.map(|((pool, coverages), set)| {
            let is_own = |id: &FileId| {
                coverages[id.index()] == Coverage::Everything
                    && set.is_none_or(|set| set.is_own(*id))
            };
            pool.file_ids().filter(is_own).collect()
        })
    }

    /// Returns the shapes of the types in these files, if both versions have hashed them.
    pub(super) fn shapes(&self) -> Option<OldNew<&'p Shapes>> {
        self.sets?.map(FileSet::shapes).both()
    }

    pub(super) fn live_methods(&self) -> OldNew<Vec<ElementId>> {
        let mut methods = self.pools.map(|pool| pool.method_ids().collect::<Vec<_>>());
        if let Some(sets) = self.sets {
            for (methods, set) in [(&mut methods.old, sets.old), (&mut methods.new, sets.new)] {
                let is_live = set.liveness();
                methods.retain(|&id| is_live(set.pool().file(id)));
            }
        }
        methods
    }

    /// See [`FileSet::moved_import`].
    pub(super) fn moved_import(&self, new: FileId) -> Option<OldNew<&'p String>> {
        let sets = self.sets?;
        sets.old.moved_import(sets.new, &self.pools.new[new].name)
    }

    /// Whether two files are versions of the same file, possibly under different names.
    pub(super) fn is_same(&self, ids: OldNew<FileId>) -> bool {
        let Some(sets) = self.sets else {
            return true;
        };

        // The name of a single-file input is irrelevant.
        if sets.old.is_tree != sets.new.is_tree {
            return true;
        }
        if !sets.new.is_tree {
            return sets.old.is_own(ids.old) == sets.new.is_own(ids.new);
        }

        let OldNew { old, new } = self.pools.get(ids);
        // An image and a buf module say how their files are imported, which needs no guess. Two source trees can be two
        // directories of one module.
        let exact = OldNew {
            old: sets.old.exact_import_path(ids.old),
            new: sets.new.exact_import_path(ids.new),
        };
        if let Some(paths) = exact.both()
            && (paths.old == paths.new || !(sets.old.has_sources() && sets.new.has_sources()))
        {
            return paths.old == paths.new;
        }
        if old.name == new.name || import_path(old) == import_path(new) {
            return true;
        }

        // Names in a descriptor set are relative to an import directory, which can be anywhere in a
        // source tree.
        let is_mixed = sets.old.has_sources() != sets.new.has_sources();
        is_mixed && (ends_with_path(old, new) || ends_with_path(new, old))
    }

    /// Whether two fields are extensions that share only a number. Unrelated packages often pick the
    /// same extension number.
    pub(super) fn are_unrelated_extensions(&self, ids: OldNew<ElementId>) -> bool {
        let Some(OldNew { old, new }) = self.pools.fields(ids) else {
            return false;
        };
        if !old.is_extension() || !new.is_extension() {
            return false;
        }

        let has_same_name = simple_name(old.name.trim_start_matches('['))
            == simple_name(new.name.trim_start_matches('['));
        let files = self.pools.file_ids(ids);
        let packages = self.pools.get(files).map(|file| &file.package);
        !has_same_name && packages.old != packages.new && !self.is_same(files)
    }
}

/// Whether an input consists solely of files that ship with Protobuf, such as `timestamp.proto`.
/// Returns `false` if any files were not read.
fn has_only_well_known_files(files: &FileSet) -> bool {
    let own_files = files.own_files();
    !own_files.is_empty()
        && files.unread_count() == 0
        && own_files.iter().all(|id| files.pool()[*id].is_well_known())
}

fn coverage_of_well_known(file: &File) -> Coverage {
    if file.is_from_compiler() {
        Coverage::Nothing
    } else {
        Coverage::OnlyReadability
    }
}

/// Returns a file's coverage based on who owns it. The user owns all input files and those of other subjects, plus any imported
/// sources outside test and third-party directories.
fn coverage_by_owner(files: &FileSet, id: FileId) -> Coverage {
    // The directories around buf's cache say nothing about a dependency.
    let is_dependency = files.locks.cached.contains_key(&files.pool()[id].name);
    if files.is_own(id) || files.is_foreign(id) || is_dependency {
        return Coverage::Everything;
    }
    let package = &files.pool()[id].package;
    match files.path(id) {
        Some(path) if !is_test_or_third_party(path, package) => Coverage::Everything,
        _ => Coverage::OnlyReadability,
    }
}

/// Returns a file's name relative to the import root implied by its package.
fn import_path(file: &File) -> &str {
    let root_length = import_root(&file.name, &file.package).map_or(0, str::len);
    file.name[root_length..].trim_start_matches('/')
}

/// Whether the name of `file` is the name of `end` with extra leading directories.
fn ends_with_path(file: &File, end: &File) -> bool {
    let directories = file.name.strip_suffix(&*end.name);
    directories.is_some_and(|directories| directories.ends_with('/'))
}
