//! A set of linked files, loaded from source or from a descriptor set.
//!
//! A [`Pool`] contains only declarations. A [`FileSet`] adds the information needed for reporting:
//! the input's files, their errors, source locations and the root message.
//!
//! The files that make up the input are its *own* files. All others are present only as imports.

use std::borrow::Cow;
use std::cell::LazyCell;
use std::collections::BTreeMap;
use std::hash::Hash;
use std::iter::zip;
use std::path::Path;
use std::sync::{Arc, OnceLock};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::shapes::Shapes;
use super::source_info::SourceInfo;
use super::source_text::SourceText;
use crate::compiler::OPTION_FILES;
use crate::compiler::schema::{
    ElementId, File, FileId, Import, LinkError, Message, MessageId, Pool,
};
use crate::lang::loader::SharedTypes;
use crate::lang::resolution::Resolution;
use crate::model::{
    ErrorKind, Exclusions, InputError, Location, OldNew, Origin, Result, SavedCopy, SourceFile,
    file_name, is_test_or_third_party, with_lf,
};
use crate::vfs::{Cache, without_dots};
use crate::wording;

/// The maximum number of errors reported per input.
pub const MAX_ERRORS: usize = 100;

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

/// A file that cannot be compared.
#[derive(Debug)]
pub struct BrokenFile {
    pub name: Arc<str>,
    /// The errors, in source order.
    pub errors: Vec<InputError>,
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
            .map(|message| (&*message.name, message));
        let by_name: HashMap<_, _> = by_name.collect();
        for message in &mut pool.messages {
            let Some(&namesake) = by_name.get(&*message.name) else {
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

/// The imports of descriptor sets.
impl FileSet {
    /// Returns the [imports that `other` lacks](Self::imports_missing_from), if this set is from `protoc`.
    ///
    /// `protoc --include_imports` copies `google/api/http.proto` into a set, while the sources need not have
    /// that file on disk. The set does not mark the file, so it is only a guess that the file is a library.
    pub fn libraries_missing_from(&self, other: &Self) -> HashSet<&str> {
        if !self.may_include_libraries {
            return HashSet::default();
        }
        self.imports_missing_from(other)
    }

    /// Returns the [imports that `other` lacks](Self::imports_missing_from), if this set is a buf image that
    /// marks them as imports. buf downloads the `deps` of `buf.yaml`, so they are not among the sources.
    pub fn dependencies_missing_from(&self, other: &Self) -> HashSet<&str> {
        if !self.is_buf_image() {
            return HashSet::default();
        }
        // The files that an image does not mark as imports are its own.
        let mut missing = self.imports_missing_from(other);
        missing.retain(|name| !self.has_own_file(name));
        missing
    }

    /// Whether this is a descriptor set that marks its imports.
    pub fn is_buf_image(&self) -> bool {
        !self.has_sources() && !self.may_include_libraries
    }

    /// Whether `other` has the messages of `file` in a file of the same name, but in a package that this set lacks.
    fn is_renamed_in(&self, file: FileId, other: &Self) -> bool {
        let messages = |files: &Self, id: FileId| {
            let names = files
                .pool
                .top_level_messages(id)
                .map(|message| &files.pool[message].name);
            names
                .map(|name| wording::simple_name(name).to_owned())
                .collect::<HashSet<_>>()
        };
        let is_new = |package: &str| {
            self.pool
                .files
                .iter()
                .all(|known| *known.package != *package)
        };
        other.own_files.iter().any(|&id| {
            file_name(&other.pool[id].name) == file_name(&self.pool[file].name)
                && is_new(&other.pool[id].package)
                && !messages(self, file).is_disjoint(&messages(other, id))
        })
    }

    /// Returns the names of the files in this set that `other` imports, directly or not, but lacks.
    fn imports_missing_from(&self, other: &Self) -> HashSet<&str> {
        let missing = self.files_missing_from(other);
        let mut imported = other.imports_outside_drafts(self);
        let direct = missing.iter().filter(|file| imported.contains(&*file.name));
        imported.extend(self.pool.imported_by(direct.copied()));

        let missing = missing.into_iter().map(|file| &*file.name);
        missing.filter(|name| imported.contains(name)).collect()
    }

    /// Returns the files for which `other` has neither the name nor the package.
    ///
    /// A file in a package of `other` does not count: it was deleted, and an import of it was forgotten. The
    /// same goes for a file whose package `other` has renamed.
    fn files_missing_from(&self, other: &Self) -> Vec<&File> {
        let names: HashSet<_> = other.pool.files.iter().map(|file| &file.name).collect();
        let packages: HashSet<_> = other.production_files().map(|file| &file.package).collect();
        let imported: HashSet<_> = other.imports().map(|import| &import.path).collect();

        let mut missing = Vec::new();
        for id in self.pool.file_ids() {
            let file = &self.pool[id];
            if names.contains(&file.name) || packages.contains(&file.package) {
                continue;
            }
            if !(imported.contains(&file.name) && self.is_renamed_in(id, other)) {
                missing.push(file);
            }
        }
        missing
    }

    /// Returns the imported paths, except those of drafts: the excluded files that `set` lacks. Nobody
    /// compiles a draft, so it can import a deleted file.
    fn imports_outside_drafts<'s>(&'s self, set: &'s Self) -> HashSet<&'s str> {
        // The set's `shop/order.proto` can be `proto/shop/order.proto` here. It is not also the copy in
        // `drafts/order.proto`.
        let key = |file: &'s File| (&file.package, file.name.rsplit('/').next());
        let mut unmatched: HashSet<_> = set.pool.files.iter().map(key).collect();
        for file in self.production_files() {
            unmatched.remove(&key(file));
        }
        // If `v1alpha1` becomes `v1alpha2`, its files look like drafts, but keep their libraries.
        let inherited = set
            .pool
            .imported_by(set.excluded.iter().map(|&id| &set.pool[id]));

        let mut imported = HashSet::default();
        for id in self.pool.file_ids() {
            let file = &self.pool[id];
            let is_draft = self.excluded.contains(&id) && !unmatched.contains(&key(file));
            let paths = file.imports.iter().map(|import| &*import.path);
            imported.extend(paths.filter(|path| !is_draft || inherited.contains(path)));
        }
        imported
    }

    /// Fails if this is a descriptor set that leaves out a bundled file which `importers` need. Under
    /// PIP-246, the broker supplies no imports.
    pub fn require_bundled_imports(&self, importers: &[FileId], input: &Origin) -> Result<()> {
        if self.has_sources() {
            return Ok(());
        }
        let imported = self
            .pool
            .imported_by(importers.iter().map(|&id| &self.pool[id]));
        let mut files = self.pool.files.iter();
        let Some(file) = files.rfind(|file| file.is_bundled && imported.contains(&*file.name))
        else {
            return Ok(());
        };
        let message = format!(
            "import `{}` is missing, and Pulsar needs every import",
            file.name
        );
        Err(InputError::new(ErrorKind::InvalidSchema, input, message)
            .help(wording::INCLUDE_IMPORTS))
    }
}

/// Excluded files.
impl FileSet {
    /// Demotes excluded files to imports. Also discards the errors of files excluded by name or
    /// repository path.
    #[must_use]
    pub fn excluding(mut self, exclusions: &Exclusions) -> Self {
        let in_set = (!self.has_sources()).then(|| exclusions.in_set());
        let exclusions = in_set.as_ref().unwrap_or(exclusions);
        let prefix = &self.prefix;
        let from_top =
            |name: &str| without_dots(format!("{prefix}{name}").as_ref()).unwrap_or_default();
        let saved_copy = |name: &str| exclusions.saved_copy(&from_top(name));
        let is_excluded_copy = |name: &str| saved_copy(name) == Some(SavedCopy::Excluded);
        let has_excluded_path = |name: &str| exclusions.excludes_entry(name, || from_top(name));
        self.broken
            .retain(|file| !has_excluded_path(&file.name) && !is_excluded_copy(&file.name));

        for id in self.pool.file_ids() {
            let file = &self.pool[id];
            let is_foreign = exclusions.is_foreign(&file.name, || from_top(&file.name));
            if is_foreign {
                self.foreign.insert(id);
            }
            let matches_pattern = !is_foreign
                && (has_excluded_path(&file.name) || exclusions.excludes_namespace(&file.package));
            if matches_pattern || saved_copy(&file.name).is_some() {
                self.retired.insert(id);
            }
            if !matches_pattern && !is_foreign && !is_excluded_copy(&file.name) {
                continue;
            }
            self.excluded.insert(id);
            if self.is_own[id.index()] {
                self.is_own[id.index()] = false;
                self.excluded_own_count += usize::from(matches_pattern);
            }
        }
        self.own_files.retain(|id| self.is_own[id.index()]);
        self
    }

    /// Returns the number of excluded input files, including any that were never read.
    pub fn excluded_count(&self) -> usize {
        self.excluded_own_count + self.selection.unwrap_or_default().unread_excluded
    }

    pub fn is_foreign(&self, file: FileId) -> bool {
        self.foreign.contains(&file)
    }

    /// Whether `file` is excluded. Also applies to imports.
    pub fn is_excluded(&self, file: FileId) -> bool {
        self.excluded.contains(&file)
    }
}

/// Files with errors.
impl FileSet {
    /// Records parse and link errors. Call this after setting `texts`, which are needed to locate the
    /// errors.
    ///
    /// Each link error is paired with any help about its imports, which takes precedence over the linker's.
    pub fn add_errors(
        &mut self,
        unparsed: Vec<BrokenFile>,
        link_errors: Vec<(&LinkError, Option<String>)>,
        input: &Origin,
    ) {
        let mut errors_by_file: BTreeMap<Arc<str>, Vec<InputError>> = unparsed
            .into_iter()
            .map(|file| (file.name, file.errors))
            .collect();

        let users_of_dependencies = LazyCell::new(|| self.users_of_dependencies());
        for (error, help) in link_errors {
            // Past the reporting limit, keep only one error per file. Dropping all of them would
            // make the file look valid.
            let has_many_files = errors_by_file.len() > MAX_ERRORS;
            let errors = errors_by_file.entry(Arc::clone(&error.file)).or_default();
            if errors.is_empty() || !has_many_files {
                errors.push(InputError {
                    may_be_from_dependency: error.undeclared_type.is_some()
                        && users_of_dependencies.contains(&*error.file),
                    help: help.or_else(|| error.help.clone()),
                    ..self.to_input_error(error, input)
                });
            }
        }
        drop(users_of_dependencies);

        for (name, mut errors) in errors_by_file {
            errors.sort_by_key(|error| {
                let location = error.location.as_ref()?;
                Some((location.line, location.column))
            });
            self.broken.push(BrokenFile { name, errors });
        }
    }

    /// Converts and locates a link error, without help. If no location is available, prefixes the message with
    /// the file name.
    ///
    /// The source info of a descriptor set is not used, because the error must name the set to rebuild.
    fn to_input_error(&self, error: &LinkError, input: &Origin) -> InputError {
        let text = self.texts.get(&error.file);
        let location = text.and_then(|text| text.locate(&error.path));
        let message = match location {
            Some(_) => error.message.clone(),
            None => error.to_string(),
        };

        InputError {
            location,
            ..InputError::new(ErrorKind::InvalidSchema, input, message)
        }
    }

    /// Returns the production files that import, directly or not, a file on disk that is not part of the
    /// input. Such a dependency is in today's state, even if the input is an old commit.
    fn users_of_dependencies(&self) -> HashSet<&str> {
        let is_dependency = |import: &Import| {
            let text = self.texts.get(&import.path);
            text.is_some_and(|text| !text.origin.is_in_git())
                && !self.has_own_file(&import.path)
                && !OPTION_FILES
                    .iter()
                    .any(|known| *known.path == *import.written)
        };

        // Each file comes after its imports.
        let imported_by_production = self.imported_by_production();
        let mut users = HashSet::default();
        for file in &self.pool.files {
            let mut imports = file.imports.iter();
            if (!file.is_test_or_third_party() || imported_by_production.contains(&*file.name))
                && imports.any(|import| is_dependency(import) || users.contains(&*import.path))
            {
                users.insert(&*file.name);
            }
        }
        users
    }

    /// Returns the files that cannot be compared, sorted by name.
    pub fn broken(&self) -> &[BrokenFile] {
        &self.broken
    }

    pub fn is_broken(&self, name: &str) -> bool {
        self.broken
            .binary_search_by(|file| (*file.name).cmp(name))
            .is_ok()
    }

    /// Returns up to [`MAX_ERRORS`] errors across all files, followed by a count of any that were
    /// omitted.
    pub fn errors(&self) -> Vec<InputError> {
        let mut remaining = self.broken.iter().flat_map(|file| &file.errors);
        let mut errors: Vec<InputError> = remaining.by_ref().take(MAX_ERRORS).cloned().collect();

        if let Some(first_omitted) = remaining.next() {
            let message = format!("and {} more", 1 + remaining.count());
            errors.push(InputError::new(
                first_omitted.kind,
                &first_omitted.input,
                message,
            ));
        }
        errors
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

/// Root messages.
impl FileSet {
    /// Returns the root candidates: the top-level messages in [`Self::top_files`].
    pub fn roots(&self) -> Vec<MessageId> {
        self.top_files()
            .iter()
            .flat_map(|file| self.pool.top_level_messages(*file))
            .unique_by(|id| self.identity(*id))
            .collect()
    }

    /// Returns a key that a message shares only with itself, seen through a symlink.
    fn identity(&self, id: MessageId) -> impl Clone + Eq + Hash {
        let Message { name, file, .. } = &self.pool[id];
        (name, self.path(*file).unwrap_or(&self.pool[*file].name))
    }

    /// Finds a root message by its full name or by an alias that the broker accepts, such as
    /// `Order` or `.Order` for `shop.Order`. Defaults to the only top-level message.
    ///
    /// # Errors
    ///
    /// Fails if the message does not exist or is declared in two input files, or if `name` is
    /// `None` and there is not exactly one candidate.
    pub fn root(&self, name: Option<&str>, input: &Origin) -> Result<MessageId> {
        let Some(name) = name else {
            return self.only_root(input);
        };
        if let Some(message) = self.message_named(name, input)? {
            return Ok(message);
        }

        // No message has this full name, so try it as an alias.
        for file in self.top_files() {
            if let Some(message) = self.pool.find_root_in(file, name) {
                return Ok(message);
            }
        }
        Err(self.unknown_root_error(name, input))
    }

    /// Looks up a message by full name, ignoring map entries and preferring input files over
    /// imports. Fails if two input files declare it.
    fn message_named(&self, name: &str, input: &Origin) -> Result<Option<MessageId>> {
        let pool = &*self.pool;
        let candidates: Vec<MessageId> = pool
            .message_ids()
            .filter(|id| *pool[*id].name == *name && !pool[*id].map_entry)
            .collect();
        let in_own_files: Vec<MessageId> = candidates
            .iter()
            .copied()
            .filter(|id| self.is_own(pool[*id].file))
            .unique_by(|id| self.identity(*id))
            .collect();

        match in_own_files[..] {
            [] => Ok(candidates.first().copied()),
            [only] => Ok(Some(only)),
            [first, second, ..] => {
                let message = format!(
                    "two files declare `{}`: `{}` and `{}`",
                    wording::cut(name),
                    wording::cut(self.file_name_of(first)),
                    wording::cut(self.file_name_of(second)),
                );
                let help = "pass only one of them";
                Err(InputError::new(ErrorKind::NoRoot, input, message).help(help))
            }
        }
    }

    fn file_name_of(&self, message: MessageId) -> &str {
        let file = self.pool[message].file;
        &self.pool[file].name
    }

    /// Returns the root candidate, failing unless there is exactly one.
    fn only_root(&self, input: &Origin) -> Result<MessageId> {
        match self.roots().as_slice() {
            [only] => Ok(*only),
            [] => Err(InputError::new(
                ErrorKind::NoRoot,
                input,
                "declares no message",
            )),
            several => {
                let names = wording::list(several.iter().map(|id| &*self.pool[*id].name));
                let message = format!("declares several messages: {names}");
                let help = "choose the topic's root message with `--root NAME`";
                Err(InputError::new(ErrorKind::NoRoot, input, message).help(help))
            }
        }
    }

    /// Creates the error for an unknown root message, suggesting a similar name if possible.
    fn unknown_root_error(&self, name: &str, input: &Origin) -> InputError {
        let likely_roots_first = self.roots().into_iter().chain(self.pool.message_ids());
        let known_names = likely_roots_first
            .map(|id| &self.pool[id])
            .filter(|message| !message.map_entry)
            .map(|message| &*message.name);
        let services = self.pool.services.iter().map(|service| &*service.name);
        let others = services.filter(|service| *service != name);
        let nearest = wording::nearest(name, known_names.chain(others));

        let message = format!("no message named `{}`", wording::cut(name));
        InputError {
            help: nearest.map(|nearest| format!("did you mean `{nearest}`?")),
            ..InputError::new(ErrorKind::UnknownRoot, input, message)
        }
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
