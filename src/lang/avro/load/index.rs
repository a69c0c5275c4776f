//! Indexes Avro files by the types that they define and the files that they import.
//!
//! An `.avsc` file has no import statements, so finding one type means scanning all files. The
//! index holds their texts, and scans them only when a type is looked up or a file has changed.

use std::cmp::Reverse;
use std::collections::VecDeque;
use std::path::{Path, PathBuf};
use std::sync::{Arc, OnceLock};

use foldhash::fast::RandomState;
use foldhash::{HashMap, HashSet};
use indexmap::IndexMap;
use itertools::Itertools;

use super::document::{AvroDocument, AvroFile, AvroImports, TypeIndex};
use crate::compiler::import_root;
use crate::lang::avro::compiler::{AvroForm, AvroImport, AvroOutline};
use crate::lang::loader::ImportHints;
use crate::lang::resolution::Resolution;
use crate::model::{
    Incomplete, InputError, OldNew, Origin, Result, Version, is_for_tests, with_lf, with_slashes,
};
use crate::parallel;
use crate::vfs::TrackedPath;
use crate::wording::simple_name;

/// Smaller batches of files are processed on one thread.
pub(super) const MIN_PARALLEL_FILES: usize = 64;

/// The Avro files of a repository or directory. All paths are relative to it.
#[derive(Debug, Default)]
pub struct AvroIndex {
    /// Includes every imported file, regardless of its name or location.
    ///
    /// Sorted by path once the index is complete, which [`Self::is_same`] and the order of findings rely on. A
    /// `BTreeMap` would compare paths component by component for each use of a type, which can take half of
    /// the time of a check.
    pub files: IndexMap<PathBuf, IndexEntry, RandomState>,
    /// Set if unchanged files are missing from a sparse partial clone.
    pub unfetched: Option<Incomplete>,
    /// The repository, if its `.json` files were not searched for schemas.
    pub(super) unsearched: Option<TrackedPath>,
    /// The files that were added because a plain schema names their types. Other files from [outside](is_outside) only
    /// serve the IDL that imports them.
    pub(super) added_for_names: HashSet<PathBuf>,
    /// For each file with imports, the file that each import resolves to.
    pub(super) imports: HashMap<PathBuf, Vec<ImportTarget>>,
    /// For each IDL file, how its imports were resolved.
    pub(super) resolutions: HashMap<PathBuf, Vec<Resolution>>,
    /// The [location](crate::vfs::FileTree::location) of the indexed directory.
    pub(super) top: PathBuf,
    /// The locations of the `-I` directories.
    pub(super) import_directories: Vec<PathBuf>,
    /// Prefers the `-I` directories, after the files that it was created with.
    pub(super) hints: ImportHints,
    /// The files that define each type at their top level.
    by_name: OnceLock<FilesByType>,
    /// The files that define each type at any depth.
    by_nested_name: OnceLock<FilesByType>,
    /// The errors of invalid files, by the simple names that they appear to declare.
    errors_by_name: OnceLock<HashMap<String, Arc<InputError>>>,
}

type FilesByType = HashMap<String, Vec<PathBuf>>;

/// The result of resolving an import statement.
#[derive(Debug, PartialEq, Eq)]
pub(super) enum ImportTarget {
    File(PathBuf),
    /// Different files match equally well, such as the releases of a library. Only the build knows which it uses.
    Ambiguous,
    /// Holds the path of a file that differs only in case, if there is one.
    Missing(Option<String>),
    /// The path leaves the repository or enters `.git`.
    Forbidden,
}

impl ImportTarget {
    pub(super) fn file(&self) -> Option<&Path> {
        match self {
            Self::File(file) => Some(file),
            Self::Ambiguous | Self::Missing(_) | Self::Forbidden => None,
        }
    }
}

/// A file in an [`AvroIndex`].
#[derive(Debug)]
pub struct IndexEntry {
    /// For a symlink in git, this is the target.
    pub origin: Origin,
    /// The path of the target in the index, if this is a symlink in git.
    pub symlink_target: Option<PathBuf>,
    pub text: Arc<ScannedText>,
    /// Whether the file may contain secrets, in which case it must not be quoted.
    pub is_confidential: bool,
}

/// The contents of a file, shared between versions when git reports the file as unchanged.
#[derive(Debug)]
pub struct ScannedText {
    pub form: AvroForm,
    /// The file's bytes. Like a syntax error, a read error is reported only if the file is checked.
    pub bytes: Result<Arc<[u8]>, Box<InputError>>,
    outline: OnceLock<Arc<AvroOutline>>,
}

impl ScannedText {
    pub(super) fn new(form: AvroForm, bytes: Result<Vec<u8>>) -> Arc<Self> {
        Arc::new(Self {
            form,
            bytes: bytes.map(Arc::from).map_err(Box::new),
            outline: OnceLock::new(),
        })
    }

    /// Returns a text with the same bytes. It gets its own outline, whose address identifies its types.
    pub(super) fn copy(&self, form: AvroForm) -> Arc<Self> {
        Arc::new(Self {
            form,
            bytes: self.bytes.clone(),
            outline: OnceLock::new(),
        })
    }

    /// Returns the size in bytes.
    pub(super) fn size(&self) -> u64 {
        self.bytes.as_deref().map_or(0, <[u8]>::len) as u64
    }

    /// Scans the text on first use. An invalid or unreadable file defines no type.
    pub fn outline(&self) -> &Arc<AvroOutline> {
        self.outline.get_or_init(|| match &self.bytes {
            Ok(bytes) => Arc::new(AvroOutline::new(self.form, bytes)),
            Err(_) => Arc::new(AvroOutline::unreadable(self.form)),
        })
    }

    /// Whether both files are known to have the same contents, apart from line endings.
    pub fn is_same(&self, other: &Self) -> bool {
        let (Ok(bytes), Ok(other_bytes)) = (&self.bytes, &other.bytes) else {
            return false;
        };
        self.form == other.form
            && (bytes == other_bytes || with_lf(&**bytes) == with_lf(&**other_bytes))
    }

    /// Scans files in parallel. A file that is identical in both versions is scanned only once.
    pub fn scan_all(files: Vec<OldNew<Option<&Self>>>) {
        parallel::map(files, MIN_PARALLEL_FILES, |versions| {
            if let Some(OldNew { old, new }) = versions.both()
                && old.is_same(new)
            {
                let shared = Arc::clone(old.outline());
                new.outline.get_or_init(|| shared);
            }
            versions.map(|text| text.map(Self::outline));
        });
    }
}

impl TypeIndex for AvroIndex {
    fn defines(&self, full_name: &str) -> bool {
        !self.defining(full_name).is_empty()
    }
}

impl AvroIndex {
    /// Returns the outline of a file, which must be in the index.
    pub fn outline(&self, file: &Path) -> &AvroOutline {
        self.files[file].text.outline()
    }

    /// Whether `file` is an indexed IDL or protocol file.
    pub fn is_collection(&self, file: &Path) -> bool {
        self.files
            .get(file)
            .is_some_and(|entry| entry.text.form.is_collection())
    }

    /// Whether both indexes have the same paths and contents. The target of a symlink counts, since it
    /// decides where the names in the file resolve.
    pub fn is_same(&self, other: &Self) -> bool {
        let mut pairs = self.files.iter().zip(&other.files);
        self.files.len() == other.files.len()
            && pairs.all(|((path, entry), (other_path, other))| {
                path == other_path
                    && entry.symlink_target == other.symlink_target
                    && entry.text.is_same(&other.text)
            })
    }

    /// Returns `file` followed by its transitive imports, without duplicates.
    pub fn with_imports<'a>(&'a self, file: &'a Path) -> impl Iterator<Item = &'a Path> {
        let mut seen = HashSet::from_iter([file]);
        let mut pending = VecDeque::from([file]);
        std::iter::from_fn(move || {
            let next = pending.pop_front()?;
            for target in self
                .imports
                .get(next)
                .into_iter()
                .flatten()
                .filter_map(ImportTarget::file)
            {
                if seen.insert(target) {
                    pending.push_back(target);
                }
            }
            Some(next)
        })
    }

    /// Returns the first unresolved import in `file`.
    pub fn missing_import(&self, file: &Path) -> Option<&AvroImport> {
        let (import, _) = self
            .imports_of(file)
            .find(|(_, target)| target.file().is_none())?;
        Some(import)
    }

    pub(super) fn imports_of(
        &self,
        file: &Path,
    ) -> impl Iterator<Item = (&AvroImport, &ImportTarget)> + use<'_> {
        let targets = self.imports.get(file).into_iter().flatten();
        self.outline(file).imports.iter().zip(targets)
    }

    /// Returns the file that provides the type `name` to `user`. Prefers the longest common directory
    /// prefix with `user`, then with its target if it is a symlink, and then the shortest path. A test
    /// copy is a last resort, unless `user` is in the same test directory.
    pub fn nearest(&self, name: &str, user: &Path) -> Option<&Path> {
        if let [only] = self.defining(name) {
            return Some(only);
        }

        let nearest = self
            .equally_near(name, user)
            .min_by_key(|file| file.iter().count())?;
        if self.hints.preferred.is_empty() || self.is_in_import_root(nearest, user) {
            return Some(nearest);
        }
        let others = self.defining(name).iter().filter(|file| *file != user);
        let preferred = self.hints.pick(others, |file| self.top.join(file));
        Some(preferred.map_or(nearest, PathBuf::as_path))
    }

    /// Whether `file` is in the directory of `user`, or below the directory where the namespace of `user` starts. A
    /// build takes such a file before any other.
    pub(super) fn is_in_import_root(&self, file: &Path, user: &Path) -> bool {
        let path = with_slashes(user);
        let namespace = self
            .files
            .get(user)
            .map(|entry| entry.text.outline().namespace());
        let root = namespace
            .filter(|name| !name.is_empty())
            .and_then(|name| import_root(&path, name));
        file.parent() == user.parent()
            || root.is_some_and(|root| !root.is_empty() && file.starts_with(root))
    }

    /// Returns the files that [`Self::nearest`] can only tell apart by the length of their paths.
    pub fn equally_near(&self, name: &str, user: &Path) -> impl Iterator<Item = &Path> + use<'_> {
        let distance = |file: &Path, user: &Path| {
            let shared = file.ancestors().find(|around| user.starts_with(around));
            let shared = shared.unwrap_or(Path::new(""));
            let is_foreign_fixture = is_for_tests(file) && !is_for_tests(shared);
            (is_foreign_fixture, Reverse(shared.iter().count()))
        };
        let entry = self.files.get(user);
        let target = entry.and_then(|entry| entry.symlink_target.as_deref());
        let nearest = self.defining(name).iter().min_set_by_key(|file| {
            let from_target = target.map(|target| distance(file, target));
            (distance(file, user), from_target)
        });
        nearest.into_iter().map(PathBuf::as_path)
    }

    /// Returns the files that define a type at the top level, falling back to nested definitions.
    pub fn defining(&self, name: &str) -> &[PathBuf] {
        if let Some(files) = self.top_level_types().get(name) {
            return files;
        }
        let nested = self
            .by_nested_name
            .get_or_init(|| self.files_by(|outline| outline.types.keys()));
        nested.get(name).map_or(&[], Vec::as_slice)
    }

    /// Returns the error of an invalid file that appears to define the type `name`.
    pub(super) fn error_in_definition(&self, name: &str) -> Option<&Arc<InputError>> {
        self.errors_by_name
            .get_or_init(|| self.collect_errors())
            .get(simple_name(name))
    }

    fn collect_errors(&self) -> HashMap<String, Arc<InputError>> {
        let without_types = self
            .files
            .keys()
            .filter(|file| self.outline(file).types.is_empty());
        let files = without_types
            .filter_map(|file| Some((self.open(file).ok()?, &self.files[file].origin)));

        let mut errors = HashMap::default();
        for (file, origin) in files.filter(|(file, _)| !file.is_confidential) {
            let document = AvroDocument::partial(file, AvroImports::default());
            let Err(error) = document
                .validate(&Version::new(origin.clone(), None))
                .map_err(Arc::new)
            else {
                continue;
            };
            // The text may not even be JSON, so look for `"name": "…"`. The first is usually the
            // name of the top-level type. After it, fields are the ones that start in lowercase.
            let text = document.main().as_str().unwrap_or_default();
            let entries = text.split('"').tuple_windows();
            let names = entries.filter(|&(key, _, _)| key == "name");
            for (position, (_, _, name)) in names.enumerate() {
                if position == 0 || simple_name(name).starts_with(char::is_uppercase) {
                    errors.insert(simple_name(name).to_owned(), Arc::clone(&error));
                }
            }
        }
        errors
    }

    pub(super) fn top_level_types(&self) -> &FilesByType {
        self.by_name
            .get_or_init(|| self.files_by(|outline| outline.names.defined.iter()))
    }

    fn files_by<'a, I: Iterator<Item = &'a String>>(
        &'a self,
        names: impl Fn(&'a AvroOutline) -> I,
    ) -> FilesByType {
        let mut by_name = FilesByType::default();
        let provides = |file: &Path| !is_outside(file) || self.added_for_names.contains(file);
        for (file, entry) in self.files.iter().filter(|(file, _)| provides(file)) {
            for name in names(entry.text.outline()) {
                by_name.entry(name.clone()).or_default().push(file.clone());
            }
        }
        by_name
    }

    /// Returns a file for parsing. Fails if it could not be read.
    pub fn open(&self, file: &Path) -> Result<AvroFile> {
        let entry = &self.files[file];
        let bytes = entry.text.bytes.clone().map_err(|error| *error)?;
        let mut opened = AvroFile::in_form(entry.text.form, entry.origin.clone(), bytes);
        opened.is_confidential = entry.is_confidential;
        Ok(opened)
    }
}

/// Whether an index path refers to an import from outside the indexed directory.
pub fn is_outside(file: &Path) -> bool {
    file.has_root() || file.starts_with("..")
}
