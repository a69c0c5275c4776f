//! One version of a schema, which may be unreadable.

use std::path::PathBuf;
use std::sync::Arc;

use crate::lang::avro::{AvroDocument, AvroRoot, AvroSet};
use crate::lang::protobuf::FileSet;
use crate::lang::{SchemaSet, Schemas};
use crate::model::{ErrorKind, InputError, OldNew, Origin, Version};
use crate::registry::confluent;
use crate::registry::pulsar::StoredSchema;
use crate::vfs::SnapshotId;

/// One version of a schema. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Input {
    /// Which version it is.
    pub version: Arc<Version>,
    /// The schema, or at least one error. An unreadable version keeps its place, so that an older
    /// one never becomes the latest.
    pub content: Result<Content, Vec<InputError>>,

    /// Its commit, if it is what the checked path was there. The accept files that this commit has
    /// are about earlier changes.
    pub commit: Option<SnapshotId>,
}

/// A schema that was read.
#[derive(Clone, Debug)]
pub enum Content {
    /// Sources or descriptors, from files or from a registry with Confluent's interface.
    Schemas(Schemas),
    /// The data in Pulsar's registry, of any type.
    Stored(StoredSchema),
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
    pub fn new(version: Arc<Version>, content: Result<Content, Vec<InputError>>) -> Self {
        Self {
            version,
            content,

            commit: None,
        }
    }

    /// Makes a version without a number that cannot be read.
    pub fn unreadable(origin: Origin, error: InputError) -> Self {
        Self::unnumbered(origin, Err(vec![error]))
    }

    /// Makes a version for a place that has no schema.
    pub fn empty(origin: Origin) -> Self {
        Self::unnumbered(origin, Ok(Content::Schemas(Schemas::default())))
    }

    fn unnumbered(origin: Origin, content: Result<Content, Vec<InputError>>) -> Self {
        let number = None;
        Self::new(Arc::new(Version::new(origin, number)), content)
    }

    /// Returns the same version, as if all of its files were deleted.
    #[must_use]
    pub fn emptied(&self) -> Self {
        Self {
            commit: self.commit.clone(),
            ..Self::new(
                Arc::clone(&self.version),
                Ok(Content::Schemas(Schemas::default())),
            )
        }
    }

    /// Whether it stands for a path without any schema.
    pub fn is_empty(&self) -> bool {
        self.schemas()
            .is_some_and(|schemas| schemas.sets.is_empty())
    }

    /// Returns the schemas, unless the version is unreadable or is stored data.
    pub fn schemas(&self) -> Option<&Schemas> {
        match &self.content {
            Ok(Content::Schemas(schemas)) => Some(schemas),
            _ => None,
        }
    }

    /// Whether it has schemas, and all are in test or vendor directories.
    pub fn has_only_tests(&self) -> bool {
        if let Some(directory) = self
            .schemas()
            .and_then(|schemas| schemas.directory.as_ref())
        {
            return directory.has_only_tests;
        }
        self.files().is_some_and(|files| {
            files
                .own_files()
                .iter()
                .all(|&id| files.pool()[id].is_test_or_third_party())
        })
    }

    /// Whether its locations are in source files, and not only names in a descriptor.
    pub fn has_source_files(&self) -> bool {
        self.stored().is_none() && self.files().is_none_or(|files| files.has_sources())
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

    /// Returns the linked files, if it consists of sources or descriptors.
    pub fn files(&self) -> Option<&Arc<FileSet>> {
        self.schemas()?.protobuf()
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
        Some(self.schemas()?.avro()?.document()?)
    }

    /// Whether it is an IDL file or a protocol, and none of its types has been chosen.
    pub fn is_avro_collection(&self) -> bool {
        self.avro_document()
            .is_some_and(AvroDocument::is_collection)
    }

    /// Returns the one schema of some Avro files that is compared, which is unreadable if
    /// that is not clear. Any other input stays as it is.
    #[must_use]
    pub fn with_avro_root(&self, root: AvroRoot<'_>) -> Self {
        let Some([SchemaSet::Avro(set)]) = self.schemas().map(|schemas| &schemas.sets[..]) else {
            return self.clone();
        };
        let document = set.choose_root(root, &self.version.origin);
        Self {
            content: document.map(Content::from).map_err(Vec::from),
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
        self.stored().is_some() || self.avro_document().is_some()
    }

    /// Whether it is an Avro schema, wherever it is from.
    pub fn is_avro(&self) -> bool {
        self.avro_document().is_some()
            || self
                .stored()
                .is_some_and(|schema| schema.schema_type().is_avro())
    }

    /// Returns the full names of the possible root messages.
    ///
    /// Registry data has one, which is that of the value if there is also a key. Files have the
    /// top-level messages of all files that no other file imports.
    pub fn roots(&self) -> Vec<String> {
        if let Some(files) = self.files() {
            let roots = files.roots().into_iter();
            return roots.map(|id| files.pool()[id].name.to_string()).collect();
        }
        if let Some(document) = self.avro_document() {
            return Vec::from_iter(document.name().map(str::to_owned));
        }
        Vec::from_iter(self.stored().and_then(|schema| schema.value().root_name()))
    }

    /// Returns the files, or those in the registry data of a message or a value.
    pub fn declarations(&self) -> Option<Arc<FileSet>> {
        if let Some(files) = self.files() {
            return Some(Arc::clone(files));
        }
        let parts = self.stored()?.parts();
        let schema = parts
            .iter()
            .rev()
            .find_map(|part| part.schema.reconstruct().ok())?;
        Some(Arc::new(FileSet::new(Arc::clone(schema.pool()), &[])))
    }

    /// Returns the schema of a topic with this root message. Registry data and single Avro schemas
    /// ignore `root`. Protobuf files need it, unless they have only one top-level message.
    ///
    /// Fails if a source has errors, or if the root message cannot be chosen. The broker may accept
    /// errors in descriptors, so those are left to [`StoredSchema::reconstruct`].
    pub fn topic(&self, root: Option<&str>) -> Result<StoredSchema, Vec<InputError>> {
        let version = Arc::clone(&self.version);
        let schemas = match &self.content {
            Ok(Content::Schemas(schemas)) => schemas,
            Ok(Content::Stored(schema)) => return Ok(schema.clone()),
            Err(errors) => return Err(errors.clone()),
        };
        let Some(files) = protobuf_for_root(schemas, root, &version.origin)? else {
            let Some(set) = schemas.avro() else {
                return Err(no_sources(&version.origin).into());
            };
            let document = match (root, set.document()) {
                (None, Some(document)) => Arc::clone(document),
                _ => set.choose_root(
                    root.map_or(AvroRoot::Like(None), AvroRoot::Named),
                    &version.origin,
                )?,
            };
            document.require_complete(&version)?;
            return Ok(StoredSchema::from_avro(version, &document));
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
        for set in self.schemas().into_iter().flat_map(Schemas::contents) {
            origins.extend(set.file_origins());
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

        paths
    }
}

impl From<Arc<FileSet>> for Content {
    fn from(files: Arc<FileSet>) -> Self {
        Self::Schemas(SchemaSet::Protobuf(files).into())
    }
}

impl From<Arc<AvroDocument>> for Content {
    fn from(document: Arc<AvroDocument>) -> Self {
        Self::Schemas(SchemaSet::Avro(Arc::new(AvroSet::Schema(document))).into())
    }
}

/// Returns the Protobuf files, unless `root` names an Avro type. Fails if both languages have it.
fn protobuf_for_root<'s>(
    schemas: &'s Schemas,
    root: Option<&str>,
    origin: &Origin,
) -> Result<Option<&'s Arc<FileSet>>, InputError> {
    let (Some(files), Some(avro), Some(name)) = (schemas.protobuf(), schemas.avro(), root) else {
        return Ok(schemas.protobuf());
    };
    if !avro.declares(name) {
        return Ok(Some(files));
    }
    if files.root(root, origin).is_err() {
        return Ok(None);
    }

    let message = format!("`{name}` is both a Protobuf message and an Avro type");
    Err(InputError::new(ErrorKind::Usage, origin, message)
        .help("name the file that declares the root"))
}

/// Returns the error for a directory without schemas.
pub fn no_sources(directory: &Origin) -> InputError {
    InputError::new(ErrorKind::NoSchema, directory, "contains no schema files")
}
