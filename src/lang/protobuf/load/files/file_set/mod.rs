//! A set of linked files, loaded from source or from a descriptor set.
//!
//! A [`Pool`] contains only declarations. A [`FileSet`] adds the information needed for reporting:
//! the input's files, their errors, source locations and the root message.
//!
//! The files that make up the input are its *own* files. All others are present only as imports.

mod errors;
mod exclusion;
mod libraries;
mod dependencies;
mod roots;

use std::borrow::Cow;
use std::iter::zip;
use std::path::Path;
use std::sync::{Arc, OnceLock};

pub use dependencies::CachedFile;
use dependencies::Locks;
pub use errors::{BrokenFile, MAX_ERRORS};
use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::shapes::Shapes;
use super::source_info::SourceInfo;
use super::source_text::SourceText;
use crate::compiler::schema::{ElementId, File, FileId, Import, Pool};
use crate::lang::loader::SharedTypes;
use crate::lang::resolution::Resolution;
use crate::model::{Location, OldNew, Origin, SourceFile, is_test_or_third_party, with_lf};
use crate::vfs::Cache;

/// A set of linked files. The default is empty, which can represent a deleted schema.
#[derive(Debug, Default)]
pub struct FileSet {
    pool: Arc<Pool>,
    /// The files that belong to the input, sorted by name.
    own_files: Vec<FileId>,
    /// Whether each file is in `own_files`, indexed by file ID.
    is_own: Vec<bool>,
    /// Whether each file is a test, third-party or excluded file, indexed by file ID.
    is_auxiliary: Vec<bool>,
    /// Source text, keyed by pool file name. Excludes bundled files.
    pub texts: HashMap<Arc<str>, SourceText>,
    /// Source locations. Only set for descriptor sets.
    pub(super) source_info: Option<SourceInfo>,
    /// Whether the input is a descriptor set that does not mark its imports, so that they count as own files.
    pub(super) may_include_libraries: bool,
    /// The names of Protobuf's standard files in a descriptor set, unless it marks them as imports. They are not
    /// own files, but the project may have vendored them.
    pub standard_files: Vec<Arc<str>>,
    /// Files with errors, sorted by name.
    broken: Vec<BrokenFile>,
    /// All excluded files, including imports.
    excluded: HashSet<FileId>,
    retired: HashSet<FileId>,
    /// The files of other subjects. They count as excluded, but a type that moves there lives on.
    foreign: HashSet<FileId>,
    /// The number of files that the user's patterns removed from `own_files`.
    excluded_own_count: usize,
    /// Whether the input is a directory or descriptor set, in which file names are import paths. A
    /// single-file input can have any name.
    pub is_tree: bool,
    /// The prefix that turns the names of the input's own files into repository paths: `proto/` if
    /// `proto/shop/order.proto` is named `shop/order.proto`.
    pub prefix: String,
    /// Set if only the files affected by a change were read.
    pub selection: Option<FileSelection>,
    /// How the imports were resolved, even those of files that were not selected.
    pub resolutions: Vec<Resolution>,
    /// The path by which buf imports each file that is in a module, by the file's name.
    pub names_in_modules: HashMap<String, String>,
    pub locks: Locks,
    pub shared_types: SharedTypes,
    /// Caches the digest of each declaration, which every comparison with this set may need.
    pub digests: Cache<ElementId, u64>,
    /// Caches the hash of each declaration alone, which is part of the digests of all its users.
    pub declaration_hashes: Cache<ElementId, u64>,
    shapes: OnceLock<Shapes>,
}

/// File counts from scanning a directory before parsing.
#[derive(Clone, Copy, Debug, Default)]
pub struct FileSelection {
    /// Modified, added or deleted files, not counting excluded files.
    pub changed: usize,
    /// Files skipped as unaffected, not counting excluded files.
    pub unread: usize,
    /// Files that were both skipped and excluded.
    pub unread_excluded: usize,
}

impl FileSet {
    /// Creates a set with no errors or source locations. `own_names` lists the import paths of the
    /// input's own files.
    pub fn new(pool: impl Into<Arc<Pool>>, own_names: &[Arc<str>]) -> Self {
        let pool = pool.into();
        let own_names: HashSet<&str> = own_names.iter().map(|name| &**name).collect();

        let is_own: Vec<bool> = pool
            .files
            .iter()
            .map(|file| own_names.contains(&*file.name))
            .collect();
        let own_files = pool
            .file_ids()
            .filter(|id| is_own[id.index()])
            .sorted_by_key(|id| &pool[*id].name)
            .collect();

        Self {
            is_auxiliary: pool
                .files
                .iter()
                .map(File::is_test_or_third_party)
                .collect(),
            pool,
            own_files,
            is_own,
            ..Self::default()
        }
    }

    pub fn pool(&self) -> &Arc<Pool> {
        &self.pool
    }

    /// Frees each message that `other` has too, and refers to that one. Does nothing once the pool is in use elsewhere.
    pub fn share_messages_with(&mut self, other: &Pool) {
        let Some(pool) = Arc::get_mut(&mut self.pool) else {
            return;
        };
        let by_name = other
            .messages
            .iter()
            .map(|message| ((&*message.name, &*other[message.file].name), message));
        let by_name: HashMap<_, _> = by_name.collect();
        for message in &mut pool.messages {
            let Some(&namesake) =
                by_name.get(&(&*message.name, &*pool.files[message.file.index()].name))
            else {
                continue;
            };
            if namesake == message {
                *message = Arc::clone(namesake);
                continue;
            }
            // One new type changes the ids in all later messages that use others, but not their options.
            for (field, other) in zip(&mut Arc::make_mut(message).fields, &namesake.fields) {
                if field.rare == other.rare {
                    field.rare.clone_from(&other.rare);
                }
            }
        }
    }

    /// Hashes the types, unless that is done. It takes about as long as a diff, so it only pays for a set that is
    /// compared several times.
    pub fn find_shapes(&self) {
        self.shapes
            .get_or_init(|| Shapes::new(&self.pool, &self.is_own));
    }

    /// Returns `None` before [`Self::find_shapes`].
    pub fn shapes(&self) -> Option<&Shapes> {
        self.shapes.get()
    }

    /// Whether both sets have the same declarations in the same files. Comments and formatting can differ.
    pub fn is_same(&self, other: &Self) -> bool {
        let is_same_text = |file: &BrokenFile| self.has_same_text(other, &file.name);
        self.pool == other.pool
            && self.own_files == other.own_files
            && self.is_tree == other.is_tree
            && !self.has_moved_import(other)
            && Self::changed_locks([self, other].into()).is_empty()
            && self.has_sources() == other.has_sources()
            && self.broken.iter().chain(&other.broken).all(is_same_text)
    }

    /// Returns the path under which buf builds a file, if this is an image, or the file is in a module.
    pub fn exact_import_path(&self, file: FileId) -> Option<&str> {
        let name = &*self.pool[file].name;
        let in_module = self.names_in_modules.get(name).map(String::as_str);
        in_module.or(self.is_buf_image().then_some(name))
    }

    /// Returns the old and new import paths of the file `name`, if it stays where it is, but its buf module has another
    /// root in `new`.
    pub fn moved_import<'s>(&'s self, new: &'s Self, name: &str) -> Option<OldNew<&'s String>> {
        let paths = OldNew { old: self, new }.map(|files| files.names_in_modules.get(name));
        paths
            .both()
            .filter(|paths| self.prefix == new.prefix && paths.old != paths.new)
    }

    pub fn has_moved_import(&self, new: &Self) -> bool {
        let mut names = self.names_in_modules.keys();
        names.any(|name| self.moved_import(new, name).is_some())
    }

    /// Whether both versions have a file of another subject. They are then versions of one set, even if this subject's
    /// shares have nothing in common, as when its module is deleted.
    pub fn shares_foreign_file(&self, other: &Self) -> bool {
        let names: HashSet<_> = other
            .foreign
            .iter()
            .map(|&id| &other.pool[id].name)
            .collect();
        self.foreign
            .iter()
            .any(|&id| names.contains(&self.pool[id].name))
    }

    /// Whether a file belongs to the input, rather than being imported from elsewhere.
    pub fn is_own(&self, file: FileId) -> bool {
        self.is_own[file.index()]
    }

    /// Whether a file is retired, or in a directory for tests or third-party code.
    pub fn is_auxiliary(&self, file: FileId) -> bool {
        self.is_auxiliary[file.index()] || self.is_retired(file)
    }

    /// Returns a test for the files whose services have clients. A fixture and an excluded file have none,
    /// unless the input has nothing else.
    pub fn liveness(&self) -> impl Fn(FileId) -> bool {
        let is_live = |id: FileId| {
            let file = &self.pool()[id];
            (self.is_foreign(id) || !self.is_excluded(id)) && !file.is_test_or_third_party()
        };
        let has_live_file = self.own_files.iter().copied().any(is_live);
        move |id| !has_live_file || is_live(id)
    }

    /// Whether a file is excluded, or a saved copy.
    pub fn is_retired(&self, file: FileId) -> bool {
        self.retired.contains(&file)
    }

    /// Returns the input's own files, sorted by name.
    pub fn own_files(&self) -> &[FileId] {
        &self.own_files
    }

    /// Whether one of the [own files](Self::own_files) has this name.
    pub fn has_own_file(&self, name: &str) -> bool {
        self.own_files
            .binary_search_by_key(&name, |id| &*self.pool[*id].name)
            .is_ok()
    }

    /// Whether a file is outside the input, and was read because declarations may have moved between
    /// the two. Its name is its path from the input, which no import can spell.
    pub fn is_beside_input(&self, file: FileId) -> bool {
        self.pool[file].name.starts_with("../") && !self.is_own(file)
    }

    /// Returns the old targets of the import statements that now resolve to another file.
    pub fn redirected_imports(OldNew { old, new }: OldNew<&Self>) -> HashSet<&str> {
        let mut redirected = HashSet::default();
        // In most projects, every import is the name of its target.
        let is_literal = |files: &Self| files.imports().all(|import| import.path == import.written);
        if is_literal(old) && is_literal(new) {
            return redirected;
        }

        let mut lost: HashMap<_, usize> = HashMap::default();
        for import in old.imports() {
            *lost.entry((&*import.written, &*import.path)).or_default() += 1;
        }
        let mut gained = HashSet::default();
        for import in new.imports() {
            match lost.get_mut(&(&*import.written, &*import.path)) {
                Some(count @ 1..) => *count -= 1,
                _ => _ = gained.insert(&*import.written),
            }
        }
        for ((written, target), count) in lost {
            if count > 0 && gained.contains(written) {
                redirected.insert(target);
            }
        }
        redirected
    }

    pub fn imports(&self) -> impl Iterator<Item = &Import> {
        self.pool.files.iter().flat_map(|file| &file.imports)
    }

    /// Whether any input files were skipped. Skipped files are identical in both versions.
    pub fn is_partial(&self) -> bool {
        let selection = self.selection.unwrap_or_default();
        selection.unread + selection.unread_excluded > 0
    }

    /// Returns the number of skipped files, not counting excluded files.
    pub fn unread_count(&self) -> usize {
        self.selection.unwrap_or_default().unread
    }

    /// Returns the names of all files transitively imported by production files.
    pub fn imported_by_production(&self) -> HashSet<&str> {
        self.pool.imported_by(self.production_files())
    }

    fn production_files(&self) -> impl Iterator<Item = &File> {
        let own_files = self.own_files.iter().map(|&id| &self.pool[id]);
        own_files.filter(|file| !file.is_test_or_third_party())
    }

    /// Returns the files that still import a deleted file.
    pub fn importers_of_missing(&self, name: &str) -> impl Iterator<Item = &File> {
        self.pool.files.iter().filter(move |file| {
            let mut missing = file.imports.iter().filter(|import| import.is_missing);
            missing.any(|import| Path::new(name).ends_with(&*import.written))
        })
    }

    /// Returns the input files that no other input file imports. They usually contain the root
    /// messages.
    pub fn top_files(&self) -> Vec<FileId> {
        let imported: HashSet<&str> = self
            .own_files
            .iter()
            .flat_map(|id| &self.pool[*id].imports)
            .map(|import| &*import.path)
            .collect();

        let mut top_files: Vec<FileId> = self
            .own_files
            .iter()
            .copied()
            .filter(|id| !imported.contains(&*self.pool[*id].name))
            .collect();

        // In an import cycle every file is imported, so fall back to the last file.
        if top_files.is_empty()
            && let Some(&last) = self.own_files.last()
        {
            top_files.push(last);
        }
        top_files
    }

    /// Returns the full names by which other versions of this schema are recognized: those of the top-level
    /// messages, enums and services in the [top files](Self::top_files).
    ///
    /// Imported files are left out, because two unrelated descriptor sets can contain the same library. But
    /// a file that has only a service says little, since that service may be new or renamed. So a file
    /// without messages also stands for its imports from the same package.
    pub fn identifying_names(&self) -> Vec<&str> {
        let pool = &*self.pool;
        let mut files = self.top_files();
        let mut imported = HashSet::default();
        for &id in &files {
            if pool.messages_of(id).next().is_none() {
                let File {
                    package, imports, ..
                } = &pool[id];
                imported.extend(imports.iter().map(|import| (&import.path, package)));
            }
        }
        let is_imported =
            |id: &&FileId| imported.contains(&(&pool[**id].name, &pool[**id].package));
        files.extend(self.own_files.iter().filter(is_imported));

        let mut names = Vec::new();
        for file in files {
            let enums = pool.enums_of(file).iter();
            let top_level_enums = enums.filter(|declared| declared.parent.is_none());
            names.extend(pool.top_level_messages(file).map(|id| &*pool[id].name));
            names.extend(top_level_enums.map(|declared| &*declared.name));
            names.extend(pool.services_of(file).iter().map(|service| &*service.name));
        }
        names
    }
}

/// Source text and locations.
impl FileSet {
    /// Whether the set was loaded from source rather than from a descriptor set.
    pub fn has_sources(&self) -> bool {
        self.source_info.is_none()
    }

    /// Returns a file's text, or `None` for bundled files and descriptor sets.
    pub fn text(&self, name: &str) -> Option<Cow<'_, [u8]>> {
        self.texts.get(name).map(SourceText::read_again)
    }

    /// Whether the [`Self::text`] of a file is the same in both sets, apart from line endings. A
    /// descriptor set has no text, so its files are never known to be the same.
    pub fn has_same_text(&self, other: &Self, name: &str) -> bool {
        self.has_sources()
            && other.has_sources()
            && self.text(name).map(with_lf) == other.text(name).map(with_lf)
    }

    /// Locates a declaration, falling back to its closest ancestor with a location.
    pub fn locate(&self, element: ElementId) -> Option<Location> {
        let wanted = self.pool.descriptor_path(element);
        match &self.source_info {
            Some(source_info) => source_info.locate(&wanted),
            None => self.texts.get(&*wanted.file)?.locate(&wanted.path),
        }
    }

    /// Returns a file's origin, or `None` for bundled files and descriptor sets.
    pub fn origin(&self, file: FileId) -> Option<&Origin> {
        let text = self.texts.get(&*self.pool[file].name)?;
        Some(&text.origin)
    }

    /// Returns the path of [`Self::origin`].
    pub fn path(&self, file: FileId) -> Option<&str> {
        self.origin(file).map(Origin::path)
    }

    /// Iterates over the origins of all source files, in arbitrary order.
    pub fn origins(&self) -> impl Iterator<Item = &Origin> {
        self.texts.values().map(|text| &text.origin)
    }
}

impl File {
    /// Whether the file is in a directory for tests or third-party code.
    pub fn is_test_or_third_party(&self) -> bool {
        is_test_or_third_party(&self.name, &self.package)
    }

    pub fn to_source_file(&self) -> SourceFile {
        SourceFile::new(&*self.name, &*self.package)
    }
}
