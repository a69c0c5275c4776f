//! One version of a schema, which may be unreadable.

use std::path::PathBuf;
use std::sync::Arc;

use foldhash::HashSet;

use crate::compiler::schema::{FileId, Target};
use crate::lang::avro::{AvroDocument, AvroRoot, AvroSet};
use crate::lang::json_schema::Document;
use crate::lang::protobuf::FileSet;
use crate::lang::{FoundTypes, Resolution, SchemaSet, Schemas, SetContents, VersionRoot};
use crate::model::{ErrorKind, InputError, OldNew, Origin, Version};
use crate::registry::confluent;
use crate::registry::pulsar::StoredSchema;
use crate::vfs::{FileTree, Snapshot, TreePath};

/// One version of a schema. Cheap to clone.
#[derive(Clone, Debug)]
pub struct LoadedVersion {
    pub version: Arc<Version>,
    /// The schema, or at least one error. Unreadable versions stay in the history so that an older
    /// version is never mistaken for the latest.
    pub content: Result<Content, Vec<InputError>>,

    /// The commit that this version was read from, if it is an earlier revision of the checked
    /// path. Accept files already in that commit don't apply, because they cover earlier changes.
    pub commit: Option<Snapshot>,
    /// The tree that the version was read from, if any.
    pub tree: Option<FileTree>,
    pub root: Option<VersionRoot>,
    /// The types to compare, if this is an older commit that a transitive strategy found before the
    /// baseline.
    pub found: Option<FoundTypes>,
    /// The compatibility group, such as `major=2`, if a live registry has put the version into one.
    pub group: Option<String>,
}

/// A successfully loaded schema.
#[derive(Clone, Debug)]
pub enum Content {
    /// Sources or descriptors, from files or a Confluent-compatible registry.
    Schemas(Schemas),
    /// Pulsar registry data of any schema type.
    Stored(StoredSchema),
}

/// The schema to check against a live registry.
#[derive(Clone, Copy)]
pub struct ProposedSchema<'a> {
    pub input: &'a LoadedVersion,
    /// The root types specified by the user.
    pub roots: &'a [String],
    /// Whether its differences from the latest version are only listed, and it is not about to be registered.
    pub is_changelog: bool,
}

impl ProposedSchema<'_> {
    /// Returns the schema that would be registered after `latest`. For an IDL file or protocol,
    /// this selects a single type.
    pub fn to_register(self, latest: Option<&LoadedVersion>) -> LoadedVersion {
        if let [root] = self.roots {
            return self.input.with_avro_root(AvroRoot::Named(root));
        }
        let name = latest.and_then(|latest| latest.roots().pop());
        self.input.with_avro_root(AvroRoot::Like(name.as_deref()))
    }
}

impl LoadedVersion {
    pub fn new(version: Arc<Version>, content: Result<Content, Vec<InputError>>) -> Self {
        Self {
            version,
            content,
            commit: None,
            tree: None,
            root: None,
            found: None,
            group: None,
        }
    }

    /// Creates an unnumbered version that failed to load.
    pub fn unreadable(origin: Origin, error: InputError) -> Self {
        Self::unnumbered(origin, Err(vec![error]))
    }

    /// Creates a placeholder version for a location without schemas.
    pub fn empty(origin: Origin) -> Self {
        Self::unnumbered(origin, Ok(Content::Schemas(Schemas::default())))
    }

    fn unnumbered(origin: Origin, content: Result<Content, Vec<InputError>>) -> Self {
        let number = None;
        Self::new(Arc::new(Version::new(origin, number)), content)
    }

    /// Returns the file or directory that the version was read from, if any.
    pub fn place(&self) -> Option<TreePath> {
        Some(self.tree.as_ref()?.at(self.version.origin.path()))
    }

    /// Whether this is a placeholder for a path without schemas.
    pub fn is_empty(&self) -> bool {
        self.schemas()
            .is_some_and(|schemas| schemas.sets.is_empty())
    }

    /// Returns the loaded schemas, or `None` for unreadable versions and Pulsar registry data.
    pub fn schemas(&self) -> Option<&Schemas> {
        match &self.content {
            Ok(Content::Schemas(schemas)) => Some(schemas),
            _ => None,
        }
    }

    /// Returns how the imports of its sources were resolved.
    pub fn resolutions(&self) -> Vec<Resolution> {
        let sets = self.schemas().into_iter().flat_map(Schemas::contents);
        sets.flat_map(SetContents::resolutions).collect()
    }

    /// Estimates the memory that the schemas need. Pulsar registry data counts as zero.
    pub fn estimated_bytes(&self) -> u64 {
        let sets = self.schemas().into_iter().flat_map(Schemas::contents);
        sets.map(SetContents::estimated_bytes).sum()
    }

    /// Whether there is at least one schema, and all schemas are in test or vendor directories. In a
    /// directory, excluded files count as tests. Always false for a single Avro file.
    pub fn has_only_tests(&self) -> bool {
        if let Some(directory) = self
            .schemas()
            .and_then(|schemas| schemas.directory.as_ref())
        {
            return directory.has_only_tests;
        }
        self.protobuf_files().is_some_and(|files| {
            files
                .own_files()
                .iter()
                .all(|&id| files.pool()[id].is_test_or_third_party())
        })
    }

    /// Whether locations point into source files rather than just naming descriptor elements.
    pub fn has_source_files(&self) -> bool {
        let files = self.protobuf_files();
        self.stored().is_none() && files.is_none_or(|files| files.has_sources())
    }

    /// Returns the errors that prevented loading. Does not include [`FileSet::errors`].
    pub fn errors(&self) -> &[InputError] {
        match &self.content {
            Ok(_) => &[],
            Err(errors) => errors,
        }
    }

    /// Whether the version loaded, and none of its Protobuf files has errors.
    pub fn is_valid(&self) -> bool {
        let files = self.protobuf_files();
        self.content.is_ok() && files.is_none_or(|files| files.broken().is_empty())
    }

    /// Returns the Protobuf sources that have nothing but whitespace, unless they are the same in `other`.
    pub fn blank_files_unlike(&self, other: &Self) -> Vec<&Origin> {
        let Some(files) = self.protobuf_files() else {
            return Vec::new();
        };
        let is_left_blank = |&&id: &&FileId| {
            let file = &files.pool()[id];
            // Texts are read on demand, so first rule out the files with messages.
            files.pool().messages_of(id).next().is_none()
                && !file.is_test_or_third_party()
                && files.text(&file.name).is_some_and(|text| is_blank(&text))
                && !other
                    .protobuf_files()
                    .is_some_and(|other| files.has_same_text(other, &file.name))
        };
        let blank = files.own_files().iter().filter(is_left_blank);
        blank.filter_map(|&id| files.origin(id)).collect()
    }

    /// Returns the first load error if it matches `kind`.
    pub fn error_of_kind(&self, kind: ErrorKind) -> Option<&InputError> {
        self.errors().first().filter(|error| error.kind == kind)
    }

    /// Returns the linked Protobuf sources or descriptors, if any.
    pub fn protobuf_files(&self) -> Option<&Arc<FileSet>> {
        self.schemas()?.protobuf()
    }

    /// Whether a checked Protobuf service has this full name. An import or a fixture would pass without a comparison.
    pub fn has_service(&self, name: &str) -> bool {
        self.protobuf_files().is_some_and(|files| {
            let mut services = files.pool().services.iter();
            let is_live = files.liveness();
            services.any(|service| {
                *service.name == *name && files.is_own(service.file) && is_live(service.file)
            })
        })
    }

    /// Returns the schema if it came from Pulsar's registry.
    pub fn stored(&self) -> Option<&StoredSchema> {
        match &self.content {
            Ok(Content::Stored(schema)) => Some(schema),
            _ => None,
        }
    }

    /// Returns the Avro schema, unless it came from Pulsar's registry.
    pub fn avro_document(&self) -> Option<&AvroDocument> {
        Some(self.schemas()?.avro()?.document()?)
    }

    /// Returns the JSON Schema, if this is a single one.
    pub fn json_schema(&self) -> Option<&Document> {
        Some(self.schemas()?.json_schema()?.document()?)
    }

    /// Whether this is an IDL file or protocol with no root type selected.
    pub fn is_avro_collection(&self) -> bool {
        self.avro_document()
            .is_some_and(AvroDocument::is_collection)
    }

    /// Narrows Avro files to the single schema to compare. An ambiguous root yields an unreadable
    /// input. Non-Avro inputs are returned unchanged.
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

    /// Whether a Confluent-compatible registry would consider the two schemas identical.
    pub fn is_same_schema(&self, other: &Self) -> bool {
        let inputs = OldNew {
            old: self,
            new: other,
        };
        if let Some(files) = inputs.map(Self::protobuf_files).both() {
            return confluent::protobuf::are_same(files.map(AsRef::as_ref));
        }
        if let Some(documents) = inputs.map(Self::json_schema).both() {
            return documents.old.is_same(documents.new);
        }
        let schemas = inputs.map(|input| input.avro_document()?.schema().ok());
        schemas
            .both()
            .is_some_and(|schemas| confluent::avro::are_same(schemas.map(AsRef::as_ref)))
    }

    /// Whether this is Pulsar registry data or a single Avro file, which normally consist of one root type
    /// and its dependencies. Also true for an [IDL file or protocol](Self::is_avro_collection) whose root has
    /// yet to be selected.
    pub fn has_implicit_root(&self) -> bool {
        self.stored().is_some() || self.avro_document().is_some()
    }

    /// Whether this is an Avro schema, from any source.
    pub fn is_avro(&self) -> bool {
        self.avro_document().is_some()
            || self
                .stored()
                .is_some_and(|schema| schema.schema_type().is_avro())
    }

    /// Returns the full names of the candidate roots.
    ///
    /// An Avro schema and registry data have at most one (the value, for a key/value schema). For Protobuf
    /// files, the candidates are the top-level messages of every file that is not imported.
    pub fn roots(&self) -> Vec<String> {
        if let Some(files) = self.protobuf_files() {
            let roots = files.roots().into_iter();
            return roots.map(|id| files.pool()[id].name.to_string()).collect();
        }
        if let Some(document) = self.avro_document() {
            return Vec::from_iter(document.name().map(str::to_owned));
        }
        Vec::from_iter(self.stored().and_then(|schema| schema.value().root_name()))
    }

    /// Returns the Protobuf files. For registry data, reconstructs them from the message or value
    /// schema.
    pub fn files_or_reconstructed(&self) -> Option<Arc<FileSet>> {
        if let Some(files) = self.protobuf_files() {
            return Some(Arc::clone(files));
        }
        let parts = self.stored()?.parts();
        let schema = parts
            .iter()
            .rev()
            .find_map(|part| part.schema.reconstruct().ok())?;
        Some(Arc::new(FileSet::new(Arc::clone(schema.pool()), &[])))
    }

    /// Builds a topic schema rooted at `root`. Registry data and single Avro schemas ignore `root`.
    /// Protobuf files require it unless there is only one top-level message.
    ///
    /// Fails if a source has errors or the root cannot be determined. The broker may accept invalid
    /// descriptors, so their errors are deferred to [`StoredSchema::reconstruct`].
    pub fn to_stored_schema(&self, root: Option<&str>) -> Result<StoredSchema, Vec<InputError>> {
        let version = Arc::clone(&self.version);
        let schemas = match &self.content {
            Ok(Content::Schemas(schemas)) => schemas,
            Ok(Content::Stored(schema)) => return Ok(schema.clone()),
            Err(errors) => return Err(errors.clone()),
        };
        let Some(files) = protobuf_for_root(schemas, root, &version.origin)? else {
            let Some(set) = schemas.avro() else {
                if schemas.json_schema().is_some() {
                    let message = "a JSON Schema has no root message, and Pulsar cannot store it";
                    let error = InputError::new(ErrorKind::Usage, &version.origin, message);
                    return Err(error
                        .help("check it without `--root`, and not against a topic")
                        .into());
                }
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
        let pool = files.pool();
        let is_input_error = if files.has_sources() {
            // Errors in sources are normally fatal. But nobody can repair an old commit, so in a found
            // version, they only matter if they affect a type that the root uses.
            self.found.is_none()
                || pool
                    .reachable_types([root])
                    .into_iter()
                    .filter_map(Target::message)
                    .any(|id| pool.is_incomplete(id))
        } else {
            // A Pulsar client always sends the imported files too. A descriptor set that lacks them, as
            // from `protoc` without `--include_imports`, is a bad input and not a schema that the broker
            // would see.
            let names: HashSet<&str> = pool.files.iter().map(|file| &*file.name).collect();
            let mut imports = pool.files.iter().flat_map(|file| &file.imports);
            pool.is_incomplete(root) && imports.any(|import| !names.contains(&*import.path))
        };
        if is_input_error && !files.broken().is_empty() {
            return Err(files.errors());
        }
        Ok(StoredSchema::from_files(version, files, root))
    }

    /// Returns the note for a saved response that is the only version of a [partial](super::History::is_partial)
    /// history. It asks for the earlier versions, but they may have been deleted.
    pub fn note_on_earlier_versions(&self) -> String {
        let remedy = match self.stored() {
            Some(_) => "save them all with `pulsar-admin schemas get --all-version TOPIC`",
            None => "save them too, or check against `confluent:SUBJECT`",
        };
        let name = self.version.name();
        format!("only {name} was compared; if the registry still has earlier versions, {remedy}")
    }

    /// Returns every on-disk file that loading tried to read, including imports.
    pub fn paths(&self) -> Vec<PathBuf> {
        let mut origins = vec![&self.version.origin];
        for set in self.schemas().into_iter().flat_map(Schemas::contents) {
            origins.extend(set.file_origins());
        }
        origins.extend(self.errors().iter().map(InputError::file));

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

/// Returns the Protobuf files, unless `root` names an Avro type. Fails if both languages declare
/// `root`.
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
        .help("pass the file that declares the root"))
}

/// PowerShell writes a byte order mark even if there is no text.
fn is_blank(text: &[u8]) -> bool {
    let text = text.strip_prefix("\u{feff}".as_bytes()).unwrap_or(text);
    text.trim_ascii().is_empty()
}

pub fn no_sources(directory: &Origin) -> InputError {
    InputError::new(ErrorKind::NoSchema, directory, "contains no schema files")
        .help("if it has JSON Schemas, declare them with `json-schemas` in protoward.toml")
}
