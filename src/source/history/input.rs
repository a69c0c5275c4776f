//! One version of a schema, which may be unreadable.

use std::path::PathBuf;
use std::sync::Arc;

use crate::avro::{AvroDocument, AvroRoot};
use crate::confluent;
use crate::model::{ErrorKind, InputError, OldNew, Origin, Version};
use crate::protobuf::FileSet;
use crate::protobuf::schema::Pool;
use crate::pulsar::StoredSchema;
use crate::source::tree::{FileTreeId, SnapshotId};

/// One version of a schema. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Input {
    /// Which version it is.
    pub version: Arc<Version>,
    /// The schema, or at least one error. An unreadable version keeps its place, so that an older
    /// one never becomes the latest.
    pub content: Result<Content, Vec<InputError>>,
    /// If it is a directory, the Avro schemas in it. They get histories of their own.
    pub avro: Option<Arc<AvroDirectory>>,
    /// If it is an IDL file or a protocol, where that is. Its types can get histories of their own.
    pub collection: Option<Arc<AvroCollection>>,
    /// Its commit, if it is what the checked path was there. The decisions that this commit has are
    /// about earlier changes.
    pub commit: Option<SnapshotId>,
}

/// A schema that was read.
#[derive(Clone, Debug)]
pub enum Content {
    /// Sources or descriptors. Some of the files may have errors.
    Files(Arc<FileSet>),
    /// An Avro schema from a file, or from a registry with Confluent's interface.
    Avro(Arc<AvroDocument>),
    /// The data in Pulsar's registry, of any type.
    Stored(StoredSchema),
}

/// The Avro files of a directory. They are only read once it is known which types are compared.
#[derive(Debug)]
pub struct AvroDirectory {
    /// The tree that has the directory.
    pub tree: FileTreeId,
    /// Its path there.
    pub path: PathBuf,
    /// The paths from it to the files. There is at least one.
    pub names: Vec<String>,
}

/// Where an IDL file or a protocol is.
#[derive(Debug)]
pub struct AvroCollection {
    /// The tree that has the file.
    pub tree: FileTreeId,
    /// Its path there.
    pub path: PathBuf,
}

/// The schema that a live registry is asked about.
#[derive(Clone, Copy)]
pub struct ProposedSchema<'a> {
    pub input: &'a Input,
    /// The types of it that the user named.
    pub roots: &'a [String],
}

impl ProposedSchema<'_> {
    /// Returns what would be registered after the `latest` version. Of an IDL file or a protocol,
    /// that is one type.
    pub fn to_register(self, latest: Option<&Input>) -> Input {
        if let [root] = self.roots {
            return self.input.with_avro_root(AvroRoot::Named(root));
        }
        let name = latest.and_then(|latest| latest.roots().pop());
        self.input.with_avro_root(AvroRoot::Like(name.as_deref()))
    }
}

impl Input {
    /// Makes a version that is no directory with Avro schemas.
    pub fn new(version: Arc<Version>, content: Result<Content, Vec<InputError>>) -> Self {
        Self {
            version,
            content,
            avro: None,
            collection: None,
            commit: None,
        }
    }

    /// Makes a version without a number that cannot be read.
    pub fn unreadable(origin: Origin, error: InputError) -> Self {
        Self::unnumbered(origin, Err(vec![error]))
    }

    /// Makes a version for a place that has no schema.
    pub fn empty(origin: Origin) -> Self {
        Self::unnumbered(origin, Ok(Content::nothing()))
    }

    fn unnumbered(origin: Origin, content: Result<Content, Vec<InputError>>) -> Self {
        let number = None;
        Self::new(Arc::new(Version { origin, number }), content)
    }

    /// Returns the same version, as if all of its files were deleted.
    #[must_use]
    pub fn emptied(&self) -> Self {
        Self {
            commit: self.commit.clone(),
            ..Self::new(Arc::clone(&self.version), Ok(Content::nothing()))
        }
    }

    /// Whether it stands for a place without any schema, apart from those in [`Self::avro`].
    pub fn is_empty(&self) -> bool {
        self.files()
            .is_some_and(|files| files.pool().files.is_empty() && !files.is_partial())
    }

    /// Whether it is a directory whose only schemas are Avro files.
    pub fn has_only_avro_files(&self) -> bool {
        self.avro.is_some() && self.is_empty()
    }

    /// Returns why it cannot be read. Empty if it can, even if [`FileSet::errors`] is not.
    pub fn errors(&self) -> &[InputError] {
        match &self.content {
            Ok(_) => &[],
            Err(errors) => errors,
        }
    }

    /// Returns the first reason why it cannot be read, if that is of this kind.
    pub fn error_of_kind(&self, kind: ErrorKind) -> Option<&InputError> {
        self.errors().first().filter(|error| error.kind == kind)
    }

    /// If nothing is at its path, or a directory without `.proto` files, returns the error that
    /// says so.
    pub fn why_no_sources(&self) -> Option<InputError> {
        if self.is_empty() {
            return Some(no_sources(&self.version.origin));
        }
        let error = self.errors().first()?;
        match error.kind {
            ErrorKind::NotFound | ErrorKind::NoSchema => Some(error.clone()),
            _ => None,
        }
    }

    /// Returns the linked files, if it consists of sources or descriptors.
    pub fn files(&self) -> Option<&Arc<FileSet>> {
        match &self.content {
            Ok(Content::Files(files)) => Some(files),
            _ => None,
        }
    }

    /// Returns the schema, if it is data from Pulsar's registry.
    pub fn stored(&self) -> Option<&StoredSchema> {
        match &self.content {
            Ok(Content::Stored(schema)) => Some(schema),
            _ => None,
        }
    }

    /// Returns the schema, if it is an Avro schema that is not from Pulsar's registry.
    pub fn avro_document(&self) -> Option<&AvroDocument> {
        match &self.content {
            Ok(Content::Avro(document)) => Some(document),
            _ => None,
        }
    }

    /// Whether it is an IDL file or a protocol, and none of its types has been chosen.
    pub fn is_avro_collection(&self) -> bool {
        self.avro_document()
            .is_some_and(AvroDocument::is_collection)
    }

    /// Returns the one schema of an IDL file or a protocol that is compared, which is unreadable if
    /// that is not clear. Any other input stays as it is.
    #[must_use]
    pub fn with_avro_root(&self, root: AvroRoot<'_>) -> Self {
        let Some(document) = self.avro_document() else {
            return self.clone();
        };
        if !document.is_collection() {
            return self.clone();
        }

        let content = match document.choose_root(root, &self.version.origin) {
            Ok(document) => Ok(Content::Avro(Arc::new(document))),
            Err(error) => Err(error.into()),
        };
        Self {
            content,
            collection: None,
            ..self.clone()
        }
    }

    /// Whether a live registry with Confluent's interface takes it for the same schema as another
    /// one.
    pub fn is_same_schema(&self, other: &Self) -> bool {
        let inputs = OldNew {
            old: self,
            new: other,
        };
        if let Some(files) = inputs.map(Self::files).both() {
            return confluent::protobuf::are_same(files.map(AsRef::as_ref));
        }
        let schemas = inputs.map(|input| input.avro_document()?.schema().ok());
        schemas
            .both()
            .is_some_and(|schemas| confluent::avro::are_same(schemas.map(AsRef::as_ref)))
    }

    /// Whether it is one type with all that this reaches, so that nobody has to choose a root.
    pub fn names_root(&self) -> bool {
        matches!(self.content, Ok(Content::Avro(_) | Content::Stored(_)))
    }

    /// Whether it is an Avro schema, wherever it is from.
    pub fn is_avro(&self) -> bool {
        match &self.content {
            Ok(Content::Avro(_)) => true,
            Ok(Content::Stored(schema)) => schema.schema_type().is_avro(),
            Ok(Content::Files(_)) | Err(_) => false,
        }
    }

    /// Returns the full names of the possible root messages.
    ///
    /// Registry data has one, which is that of the value if there is also a key. Files have the
    /// top-level messages of all files that no other file imports.
    pub fn roots(&self) -> Vec<String> {
        match &self.content {
            Ok(Content::Files(files)) => {
                let roots = files.roots().into_iter();
                roots.map(|id| files.pool()[id].name.to_string()).collect()
            }
            Ok(Content::Avro(document)) => Vec::from_iter(document.name().map(str::to_owned)),
            Ok(Content::Stored(schema)) => Vec::from_iter(schema.value().root_name()),
            Err(_) => Vec::new(),
        }
    }

    /// Returns the Protobuf declarations. A pair of a key and a value may have two sets, and an
    /// Avro schema has none.
    pub fn pools(&self) -> Vec<Arc<Pool>> {
        if let Some(files) = self.files() {
            return vec![Arc::clone(files.pool())];
        }

        let mut pools = Vec::new();
        for part in self.stored().into_iter().flat_map(StoredSchema::parts) {
            if let Ok(schema) = part.schema.reconstruct() {
                pools.push(Arc::clone(schema.pool()));
            }
        }
        pools
    }

    /// Returns the files, or those in the registry data of a message or a value.
    pub fn declarations(&self) -> Option<Arc<FileSet>> {
        if let Some(files) = self.files() {
            return Some(Arc::clone(files));
        }
        let pool = self.pools().pop()?;
        Some(Arc::new(FileSet::new(pool, &[])))
    }

    /// Returns the schema of a topic with this root message. Registry data and single Avro schemas
    /// ignore `root`. Protobuf files need it, unless they have only one top-level message.
    ///
    /// Fails if a source has errors, or if the root message cannot be chosen. The broker may accept
    /// errors in descriptors, so those are left to [`StoredSchema::reconstruct`].
    pub fn topic(&self, root: Option<&str>) -> Result<StoredSchema, Vec<InputError>> {
        let version = Arc::clone(&self.version);
        let files = match &self.content {
            Ok(Content::Files(files)) => files,
            Ok(Content::Stored(schema)) => return Ok(schema.clone()),
            Ok(Content::Avro(document)) => {
                if let Some(root) = root
                    && document.is_collection()
                {
                    let chosen = document.choose_root(AvroRoot::Named(root), &version.origin)?;
                    return Ok(StoredSchema::from_avro(version, &Arc::new(chosen)));
                }
                return Ok(StoredSchema::from_avro(version, document));
            }
            Err(errors) => return Err(errors.clone()),
        };

        let root = files.root(root, &version.origin)?;
        if files.has_sources() && !files.broken().is_empty() {
            return Err(files.errors());
        }
        Ok(StoredSchema::from_files(version, files, root))
    }

    /// Returns all files on disk that were read or tried for it, including imports.
    pub fn paths(&self) -> Vec<PathBuf> {
        let mut origins = vec![&self.version.origin];
        if let Some(files) = self.files() {
            origins.extend(files.origins());
        }
        if let Some(document) = self.avro_document() {
            origins.extend(document.origins());
        }
        for error in self.errors() {
            origins.push(match &error.location {
                Some(location) => &location.file,
                None => &error.input,
            });
        }

        let mut paths = Vec::new();
        for origin in origins {
            if let Origin::Path(path) = origin {
                paths.push(PathBuf::from(path));
            }
        }
        if let Some(avro) = &self.avro
            && avro.tree == FileTreeId::Disk
        {
            paths.extend(avro.names.iter().map(|name| avro.path.join(name)));
        }
        paths
    }
}

impl Content {
    /// Returns what a place without schemas contains.
    pub fn nothing() -> Self {
        Self::Files(Arc::default())
    }
}

/// Returns the error for a directory without `.proto` files.
pub fn no_sources(directory: &Origin) -> InputError {
    InputError::new(ErrorKind::NoSchema, directory, "contains no `.proto` files")
}
