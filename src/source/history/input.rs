//! One version of a schema, which may be unreadable.

#![expect(clippy::disallowed_names, reason = "old style, to be replaced")]

use std::path::PathBuf;
use std::sync::Arc;

use crate::avro::AvroDocument;
use crate::model::{ErrorKind, InputError, Origin, Version};
use crate::protobuf::FileSet;
use crate::protobuf::schema::Pool;
use crate::pulsar::StoredSchema;

/// One version of a schema. Cheap to clone.
#[derive(Clone, Debug)]
pub struct Input {
    /// Which version it is.
    pub version: Arc<Version>,
    /// The schema, or at least one error. An unreadable version keeps its place, so that an older one never becomes the latest.
    pub content: Result<Content, Vec<InputError>>,
    /// If it is a directory, the Avro schemas in it, each with its path from there. They have histories of their own.
    pub avro: Vec<(String, Input)>,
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

impl Input {
    pub fn new(version: Arc<Version>, content: Result<Content, Vec<InputError>>) -> Self {
        Self {
            version,
            content,
            avro: Vec::new(),
        }
    }

    /// A version without a number that cannot be read.
    pub fn unreadable(origin: Origin, error: InputError) -> Self {
        Self::new(
            Arc::new(Version {
                origin,
                number: None,
            }),
            Err(vec![error]),
        )
    }

    /// Stands for a place that has no schema.
    pub fn empty(origin: Origin) -> Self {
        Self::new(
            Arc::new(Version {
                origin,
                number: None,
            }),
            Ok(Content::Files(Arc::default())),
        )
    }

    /// Whether it cannot be read for this reason.
    pub fn fails_with(&self, kind: ErrorKind) -> bool {
        self.errors()
            .first()
            .is_some_and(|error| error.kind == kind)
    }

    /// Makes it a schema whose files were deleted.
    pub fn clear(&mut self) {
        self.content = Ok(Content::Files(Arc::default()));
    }

    /// The linked files, if it consists of sources or descriptors.
    pub fn files(&self) -> Option<&Arc<FileSet>> {
        if let Ok(Content::Files(files)) = &self.content {
            Some(files)
        } else {
            None
        }
    }

    /// The schema, if it is data from Pulsar's registry.
    pub fn stored(&self) -> Option<&StoredSchema> {
        if let Ok(Content::Stored(schema)) = &self.content {
            Some(schema)
        } else {
            None
        }
    }

    /// The schema, if it is an Avro schema that is not from Pulsar's registry.
    pub fn avro_document(&self) -> Option<&AvroDocument> {
        match &self.content {
            Ok(Content::Avro(document)) => Some(document),
            _ => None,
        }
    }

    /// Whether it is one type with all that this reaches, so that nobody has to choose a root.
    pub fn names_root(&self) -> bool {
        matches!(self.content, Ok(Content::Avro(_) | Content::Stored(_)))
    }

    /// Whether it is an Avro schema, wherever it is from.
    pub fn is_avro(&self) -> bool {
        self.avro_document().is_some() || self.stored().is_some_and(|it| it.schema_type().is_avro())
    }

    /// Why it cannot be read. Empty if it can, even if [`FileSet::errors`] is not.
    pub fn errors(&self) -> &[InputError] {
        self.content.as_ref().err().map_or(&[], Vec::as_slice)
    }

    /// The full names of possible root messages. Registry data has one, which is that of the value if there is also a key; files have the top-level messages of all files that no
    /// other file imports.
    pub fn roots(&self) -> Vec<String> {
        match &self.content {
            Ok(Content::Files(files)) => files
                .roots()
                .into_iter()
                .map(|id| files.pool()[id].name.to_string())
                .collect(),
            Ok(Content::Avro(document)) => Vec::from_iter(document.name().map(str::to_owned)),
            Ok(Content::Stored(schema)) => Vec::from_iter(schema.value().root_name()),
            Err(_) => Vec::new(),
        }
    }

    /// The Protobuf declarations. A pair of a key and a value may have two sets, and an Avro schema has none.
    pub fn pools(&self) -> Vec<Arc<Pool>> {
        let parts = self.stored().into_iter().flat_map(StoredSchema::parts);
        let stored =
            parts.filter_map(|part| Some(Arc::clone(part.schema.reconstruct().ok()?.pool())));
        stored
            .chain(self.files().map(|files| Arc::clone(files.pool())))
            .collect()
    }

    /// The files, or those in the registry data of a message or a value.
    pub fn declarations(&self) -> Option<Arc<FileSet>> {
        self.files()
            .cloned()
            .or_else(|| Some(Arc::new(FileSet::new(self.pools().pop()?, &[]))))
    }

    /// The schema of a topic with this root message. Registry data and Avro schemas ignore `root`. Other inputs need it unless they have only
    /// one top-level message.
    ///
    /// Fails if a source has errors, or if the root message cannot be chosen. The broker may accept errors in descriptors, so
    /// those are left to [`StoredSchema::reconstruct`].
    pub fn topic(&self, root: Option<&str>) -> Result<StoredSchema, Vec<InputError>> {
        let files = match self.content.as_ref().map_err(Vec::clone)? {
            Content::Stored(schema) => return Ok(schema.clone()),
            Content::Avro(document) => {
                return Ok(StoredSchema::from_avro(Arc::clone(&self.version), document));
            }
            Content::Files(files) => files,
        };
        let root = files.root(root, &self.version.origin)?;
        if files.has_sources() && !files.broken().is_empty() {
            return Err(files.errors());
        }
        Ok(StoredSchema::from_files(
            Arc::clone(&self.version),
            files,
            root,
        ))
    }

    /// All files on disk that were read or tried for it, including imports.
    pub fn paths(&self) -> impl Iterator<Item = PathBuf> {
        let sources = self.files().into_iter().flat_map(|files| files.origins());
        let avro = self
            .avro_document()
            .into_iter()
            .flat_map(AvroDocument::origins);
        let tried = self
            .errors()
            .iter()
            .map(|it| it.location.as_ref().map_or(&it.input, |at| &at.file));
        let all = sources
            .chain(avro)
            .chain(tried)
            .chain([&self.version.origin]);
        all.filter(|origin| matches!(origin, Origin::Path(_)))
            .map(|origin| origin.path().into())
    }
}
