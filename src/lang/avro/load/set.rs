//! The Avro schemas of one version.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};
use std::sync::atomic::AtomicUsize;
use std::sync::atomic::Ordering::Relaxed;
use std::sync::{Arc, Mutex, OnceLock};

use foldhash::HashMap;
use itertools::Itertools;

use super::dependencies::{dependencies, resolutions};
use super::document::{AvroDocument, AvroRoot};
use super::imports::AvroImporter;
use super::index::{AvroIndex, IndexEntry, is_outside};
use crate::lang::avro::compiler::namespace_of;
use crate::lang::loader::{Loader, SearchScope, SharedTypes};
use crate::lang::resolution::Resolution;
use crate::lang::schemas::{Dependency, SetContents};
use crate::model::{ErrorKind, Exclusions, InputError, Origin, Result, Version};
use crate::parallel::lock;
use crate::wording;
use crate::wording::simple_name;

/// The maximum number of types and members to extract from multi-type files. Each type is copied
/// with its dependencies, so a long chain takes quadratic memory.
const MAX_EXTRACTED_SIZE: usize = 5_000_000;

/// The number of types that can be searched for the cost of copying one type. This accounts for the
/// lookup, which takes time even if the extracted type is small.
const SEARCHED_TYPES_PER_COPY: usize = 100;

/// The Avro schemas of one version.
#[derive(Debug)]
pub enum AvroSet {
    /// A single schema, which may be invalid if it came from a registry.
    Schema(Arc<AvroDocument>),
    /// An IDL file or a protocol, with its imports.
    Collection(Arc<AvroDocument>, AvroFiles),
    Directory(AvroFiles),
}

/// Files whose types are compared one by one. They are parsed on demand.
#[derive(Debug)]
pub struct AvroFiles {
    importer: AvroImporter,
    version: Arc<Version>,
    /// The index path of the checked directory or file.
    pub checked: PathBuf,
    /// Files that are not part of this version, relative to `checked`.
    pub omitted: BTreeSet<PathBuf>,
    pub shared_types: SharedTypes,
    /// The exclusions that this version was loaded with.
    pub exclusions: Arc<Exclusions>,
    /// See [`LoadSelection::move_candidates`](crate::lang::LoadSelection::move_candidates).
    pub move_candidates: Vec<PathBuf>,
    /// Where to look for other versions of the checked types. `None` for a collection, whose index
    /// contains only the file and its imports.
    pub scope: Option<SearchScope>,
    documents: Mutex<HashMap<DocumentKey, Arc<DocumentSlot>>>,
    /// The total size of all extracted types.
    extracted_size: AtomicUsize,
}

/// The arguments of [`AvroFiles::parse_without`].
#[derive(Debug, PartialEq, Eq, Hash)]
struct DocumentKey {
    file: PathBuf,
    name: Option<String>,
    left_out: Vec<String>,
}

/// A cache slot that ensures a document is parsed only once, even if several threads need it.
type DocumentSlot = OnceLock<Result<Arc<AvroDocument>>>;

impl AvroSet {
    /// Returns the parsed file, unless the version is a directory.
    pub fn document(&self) -> Option<&Arc<AvroDocument>> {
        match self {
            Self::Schema(document) | Self::Collection(document, _) => Some(document),
            Self::Directory(_) => None,
        }
    }

    /// Returns the files of a directory or collection, or `None` for a single schema.
    pub fn files(&self) -> Option<&AvroFiles> {
        match self {
            Self::Collection(_, files) | Self::Directory(files) => Some(files),
            Self::Schema(_) => None,
        }
    }

    /// Whether both sets have the same files with the same contents.
    pub fn is_same(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Directory(one), Self::Directory(other)) => {
                one.checked == other.checked
                    && one.omitted == other.omitted
                    && one.index().is_same(other.index())
            }
            (Self::Schema(one), Self::Schema(other))
            | (Self::Collection(one, _), Self::Collection(other, _)) => {
                one.texts() == other.texts() && one.name() == other.name()
            }
            _ => false,
        }
    }

    /// Whether a checked file defines a type with this full or simple name.
    pub fn declares(&self, root: &str) -> bool {
        let mut names = self.declared_names().into_iter();
        names.any(|name| name == root || simple_name(name) == root)
    }

    /// Returns the one schema that a registry would store. Fails if the choice is ambiguous.
    pub fn choose_root(&self, root: AvroRoot<'_>, origin: &Origin) -> Result<Arc<AvroDocument>> {
        let document = match self {
            Self::Schema(document) | Self::Collection(document, _) => Arc::clone(document),
            Self::Directory(files) => files.choose_root(root)?,
        };
        if document.is_collection() {
            return document.choose_root(root, origin).map(Arc::new);
        }
        Ok(document)
    }
}

impl SetContents for AvroSet {
    fn file_origins(&self) -> Vec<&Origin> {
        match self {
            Self::Schema(document) | Self::Collection(document, _) => document.origins().collect(),
            Self::Directory(files) => files
                .checked_files()
                .map(|(_, entry)| &entry.origin)
                .collect(),
        }
    }

    fn declared_names(&self) -> Vec<&str> {
        let files = self.files().into_iter().flat_map(AvroFiles::checked_files);
        files
            .flat_map(|(_, entry)| &entry.text.outline().names.defined)
            .map(String::as_str)
            .collect()
    }

    fn namespaces(&self) -> Vec<&str> {
        self.declared_names()
            .into_iter()
            .map(namespace_of)
            .collect()
    }

    fn dependencies(&self) -> Vec<Dependency<'_>> {
        match self {
            Self::Schema(document) => {
                let missing = |_| Dependency {
                    path: None,
                    is_missing: true,
                    is_common_library: false,
                    is_from_tests: false,
                };
                document.unresolved_names().map(missing).collect()
            }
            Self::Collection(_, files) | Self::Directory(files) => {
                dependencies(files.index(), &files.checked)
            }
        }
    }

    fn resolutions(&self) -> Vec<Resolution> {
        match self {
            Self::Schema(document) => document.resolutions().to_vec(),
            Self::Collection(_, files) | Self::Directory(files) => {
                resolutions(files.index(), files.checked_files().map(|(file, _)| file))
            }
        }
    }

    /// Only counts the files that have been parsed, because versions share the texts of the others.
    fn estimated_bytes(&self) -> u64 {
        const BYTES_PER_PARSED_BYTE: u64 = 4;
        let Some(files) = self.files() else {
            return 0;
        };
        let documents = lock(&files.documents);
        let entries = documents.keys().map(|key| &files.index().files[&key.file]);
        BYTES_PER_PARSED_BYTE * entries.map(|entry| entry.text.size()).sum::<u64>()
    }

    fn has_file(&self, file: &str) -> bool {
        self.files()
            .is_some_and(|files| files.index().files.contains_key(&files.checked.join(file)))
    }

    fn has_errors_in(&self, file: &str) -> bool {
        self.files().is_some_and(|files| {
            let file = files.checked.join(file);
            files.index().files.contains_key(&file) && files.parse(&file, None).is_err()
        })
    }
}

impl AvroFiles {
    pub(super) fn new(
        loader: &Loader,
        index: Arc<AvroIndex>,
        version: &Arc<Version>,
        checked: PathBuf,
        scope: Option<SearchScope>,
    ) -> Result<Self> {
        Ok(Self {
            importer: AvroImporter::new(loader, index)?,
            version: Arc::clone(version),
            checked,
            omitted: BTreeSet::new(),
            shared_types: SharedTypes::default(),
            exclusions: Arc::clone(&loader.options.exclusions),
            move_candidates: Vec::new(),
            scope,
            documents: Mutex::default(),
            extracted_size: AtomicUsize::new(0),
        })
    }

    pub fn index(&self) -> &Arc<AvroIndex> {
        &self.importer.index
    }

    /// Returns the files at or below the checked path.
    pub fn checked_files(&self) -> impl Iterator<Item = (&Path, &IndexEntry)> {
        let files = self
            .index()
            .files
            .iter()
            .map(|(file, entry)| (file.as_path(), entry));
        files.filter(|(file, _)| {
            file.starts_with(&self.checked) && !is_outside(file) && !self.omits(file)
        })
    }

    /// Returns the checked files whose errors hide which types they define.
    pub fn unreadable_files(&self) -> BTreeMap<&Path, InputError> {
        self.checked_files()
            .filter(|(_, entry)| entry.text.outline().types.is_empty())
            .filter_map(|(file, _)| Some((file, self.parse(file, None).err()?)))
            .collect()
    }

    /// Whether `file` is the symlink that a move into the checked path left behind. It would hide the move.
    pub fn is_left_behind(&self, file: &Path) -> bool {
        let target = self.index().files[file].symlink_target.as_ref();
        target.is_some_and(|target| target.starts_with(&self.checked))
            && self.move_candidates.iter().any(|moved| moved == file)
    }

    pub fn omits(&self, file: &Path) -> bool {
        !self.omitted.is_empty()
            && file
                .strip_prefix(&self.checked)
                .is_ok_and(|path| self.omitted.contains(path))
    }

    /// Parses a file. If `name` is given, returns that type as a standalone schema.
    pub fn parse(&self, file: &Path, name: Option<&str>) -> Result<Arc<AvroDocument>> {
        self.parse_without(file, name, &[])
    }

    /// Like [`Self::parse`], but does not import the types that are `left_out`.
    pub fn parse_without(
        &self,
        file: &Path,
        name: Option<&str>,
        left_out: &[String],
    ) -> Result<Arc<AvroDocument>> {
        let key = DocumentKey {
            file: file.to_owned(),
            name: name.map(str::to_owned),
            left_out: left_out.to_vec(),
        };
        let slot = Arc::clone(lock(&self.documents).entry(key).or_default());

        let document = slot.get_or_init(|| {
            if let Some(name) = name {
                return self.extract(file, name, left_out);
            }
            let version =
                Version::new(self.index().files[file].origin.clone(), self.version.number);
            self.importer.parse(file, left_out, &version).map(Arc::new)
        });
        document.clone()
    }

    /// Extracts a type and its dependencies from a file.
    fn extract(&self, file: &Path, name: &str, left_out: &[String]) -> Result<Arc<AvroDocument>> {
        let whole = self.parse_without(file, None, left_out)?;
        if whole.name() == Some(name) && !whole.is_collection() {
            return Ok(whole);
        }
        if self.extracted_size.load(Relaxed) > MAX_EXTRACTED_SIZE {
            let message = "too many Avro types in one file depend on each other";
            let error = InputError::new(
                ErrorKind::TooLarge,
                &self.index().files[file].origin,
                message,
            );
            return Err(error.help("pass the file directly to compare it as one schema"));
        }

        let Some(extracted) = whole.with_root(name) else {
            return Ok(whole);
        };
        let searched = self.index().outline(file).types.len() / SEARCHED_TYPES_PER_COPY;
        let copied = extracted.schema().map_or(0, |schema| schema.size());
        self.extracted_size.fetch_add(searched + copied, Relaxed);
        Ok(Arc::new(extracted))
    }

    /// Returns the unique type that matches `root`, falling back to the only file.
    fn choose_root(&self, root: AvroRoot<'_>) -> Result<Arc<AvroDocument>> {
        // A symlink is no alternative to its target.
        let files = self
            .checked_files()
            .unique_by(|(_, entry)| &entry.origin)
            .collect_vec();
        let mut names = Vec::new();
        let mut candidates = Vec::new();
        for &(file, entry) in &files {
            for name in &entry.text.outline().names.defined {
                let is_root = match root {
                    AvroRoot::Named(root) => name == root || simple_name(name) == root,
                    AvroRoot::Like(other) => other == Some(name),
                };
                if is_root {
                    candidates.push((file, name));
                }
                names.push(name);
            }
        }

        if let [(file, name)] = candidates[..] {
            return self.parse(file, Some(name));
        }
        if let (AvroRoot::Like(_), [(file, _)]) = (root, &files[..]) {
            return self.parse(file, None);
        }

        let origin = &self.version.origin;
        let mut message = format!("cannot determine the root type in `{origin}`");
        if candidates.is_empty()
            && let Some((_, error)) = self.unreadable_files().pop_first()
        {
            message = format!(
                "{message}, where `{}` has errors: {}",
                error.input.path(),
                error.message
            );
        }
        let help = format!(
            "pass a file, or select a type with `--root`: {}",
            wording::list(names)
        );
        Err(InputError::new(ErrorKind::UnknownRoot, origin, message).help(help))
    }
}
