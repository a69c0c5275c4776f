//! One version of a topic's schema.
//!
//! Versions come in different forms. A registry stores bytes, while users propose either a root
//! message in `.proto` files or an `.avsc` file. [`StoredSchema`] abstracts over these forms so
//! that any two versions can be compared.

use std::sync::{Arc, OnceLock};

use sha2::{Digest as _, Sha256};

use super::key_value::KeyValue;
use super::schema_type::SchemaType;
use super::unreadable::Unreadable;
use super::{envelope, native};
use crate::compiler::schema::{ElementId, MessageId, Pool, Schema};
use crate::lang::avro::{AvroDocument, AvroSchema, ParseError};
use crate::lang::protobuf::{FileSet, SourceInfo, imports_of_unknown_types};
use crate::model::{Component, Fingerprint, InputError, Location, Profile, Version, to_u32};
use crate::wording;

/// One version of a topic's schema. Cheap to clone and parsed lazily.
#[derive(Clone, Debug)]
pub struct StoredSchema {
    /// The schema's origin and registry version number.
    pub version: Arc<Version>,
    pub wrapper: Wrapper,
    inner: Arc<StoredSchemaInner>,
}

/// What a schema came in, which shows whether a broker has it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Wrapper {
    /// Nothing: it is native schema data by itself, the input of the broker's checker.
    Bare,
    /// Source files or an upload, which only propose a schema.
    Proposal,
    /// A response with the number of a version.
    Response,
}

/// State shared between clones of a [`StoredSchema`].
#[derive(Debug)]
struct StoredSchemaInner {
    schema_type: SchemaType,
    definition: SchemaDefinition,
    /// The cached result of [`StoredSchema::reconstruct`].
    protobuf: OnceLock<Result<Schema, Unreadable>>,
    /// The cached result of [`StoredSchema::avro`], for registry data.
    avro: OnceLock<Result<Arc<AvroSchema>, Unreadable>>,
    /// The positions of the declarations in native data.
    source_info: OnceLock<SourceInfo>,
    /// The hash of the stored bytes, cached because every finding shows it and the data can be
    /// large.
    fingerprint: OnceLock<Fingerprint>,
}

/// The form in which a schema was provided.
#[derive(Debug)]
enum SchemaDefinition {
    /// Registry data for any type except `KEY_VALUE`.
    Data(Vec<u8>),
    /// A root message in sources or descriptors from outside a registry.
    ProtobufFiles(Arc<FileSet>, MessageId),
    /// An Avro schema that is not stored in Pulsar's registry, such as an `.avsc` file.
    AvroFiles(Arc<AvroDocument>),
    /// A `KEY_VALUE` schema.
    KeyValue {
        /// The stored bytes. `None` if the key or value comes from files.
        data: Option<Vec<u8>>,
        components: Box<KeyValue<StoredSchema>>,
    },
}

/// A unit of checking: the key or value of a `KEY_VALUE` schema, or any other schema as a whole.
#[derive(Clone, Copy, Debug)]
pub struct SchemaPart<'a> {
    /// `None` for a whole schema.
    pub component: Option<Component>,
    pub schema: &'a StoredSchema,
}

/// Constructors.
impl StoredSchema {
    /// Wraps registry data for any type except `KEY_VALUE`, without validating it.
    pub fn from_data(version: Arc<Version>, schema_type: SchemaType, data: Vec<u8>) -> Self {
        Self::new(version, schema_type, SchemaDefinition::Data(data))
    }

    /// Wraps native schema data without validating it.
    pub fn from_native_data(version: Arc<Version>, data: Vec<u8>) -> Self {
        Self {
            wrapper: Wrapper::Bare,
            ..Self::from_data(version, SchemaType::PROTOBUF_NATIVE, data)
        }
    }

    /// Creates a schema from a root message in files from outside a registry.
    pub fn from_files(version: Arc<Version>, files: &Arc<FileSet>, root: MessageId) -> Self {
        let definition = SchemaDefinition::ProtobufFiles(Arc::clone(files), root);
        Self::new(version, SchemaType::PROTOBUF_NATIVE, definition)
    }

    /// Wraps an Avro schema for an AVRO, JSON or PROTOBUF topic, without validating it.
    pub fn from_avro(version: Arc<Version>, document: &Arc<AvroDocument>) -> Self {
        let definition = SchemaDefinition::AvroFiles(Arc::clone(document));
        Self::new(version, SchemaType::AVRO, definition)
    }

    /// Combines two schemas into a `KEY_VALUE` schema.
    pub fn key_value(version: Arc<Version>, key: Self, value: Self) -> Self {
        let data = match (key.data(), value.data()) {
            (Some(key), Some(value)) => Some(encode_key_value(key, value)),
            _ => None,
        };
        let components = Box::new(KeyValue { key, value });
        let definition = SchemaDefinition::KeyValue { data, components };
        Self::new(version, SchemaType::KEY_VALUE, definition)
    }

    /// Adapts this schema to a topic whose latest version is `latest`.
    ///
    /// A file proposed for a `KEY_VALUE` topic replaces the value and keeps the existing key. All
    /// other schemas are returned unchanged.
    pub fn on_topic(self, latest: &Self) -> Self {
        if self.is_from_files()
            && let Some(KeyValue { key, .. }) = latest.components()
        {
            return Self::key_value(Arc::clone(&self.version), key.clone(), self);
        }
        self
    }

    fn new(version: Arc<Version>, schema_type: SchemaType, definition: SchemaDefinition) -> Self {
        let inner = Arc::new(StoredSchemaInner {
            schema_type,
            definition,
            protobuf: OnceLock::new(),
            avro: OnceLock::new(),
            source_info: OnceLock::new(),
            fingerprint: OnceLock::new(),
        });
        Self {
            version,
            wrapper: Wrapper::Proposal,
            inner,
        }
    }
}

/// Accessors for all schema types.
impl StoredSchema {
    pub fn schema_type(&self) -> &SchemaType {
        &self.inner.schema_type
    }

    /// Returns the stored bytes.
    ///
    /// Returns `None` for a schema from outside a registry, since its bytes depend on the client
    /// that sends it.
    pub fn data(&self) -> Option<&[u8]> {
        match &self.inner.definition {
            SchemaDefinition::Data(data) => Some(data),
            SchemaDefinition::KeyValue { data, .. } => data.as_deref(),
            SchemaDefinition::ProtobufFiles(..) | SchemaDefinition::AvroFiles(_) => None,
        }
    }

    /// Whether the schema, or its key or value, comes from files and not from a registry. Such a
    /// schema has no [`Self::data`].
    pub fn is_from_files(&self) -> bool {
        self.data().is_none()
    }

    /// Returns the SHA-256 of the stored bytes, if there are any.
    pub fn fingerprint(&self) -> Option<Fingerprint> {
        let data = self.data()?;
        let digest = || Fingerprint(Sha256::digest(data).into());
        Some(*self.inner.fingerprint.get_or_init(digest))
    }

    /// Returns the key and value of a `KEY_VALUE` schema. Both share this schema's version.
    pub fn components(&self) -> Option<&KeyValue<Self>> {
        match &self.inner.definition {
            SchemaDefinition::KeyValue { components, .. } => Some(components),
            _ => None,
        }
    }

    /// Returns the value of a `KEY_VALUE` schema, or `self` for any other type.
    pub fn value(&self) -> &Self {
        match self.components() {
            Some(components) => &components.value,
            None => self,
        }
    }

    /// Returns the key and value of a `KEY_VALUE` schema, in that order, or just `self` for any
    /// other type.
    pub fn parts(&self) -> Vec<SchemaPart<'_>> {
        let Some(KeyValue { key, value }) = self.components() else {
            return vec![SchemaPart {
                component: None,
                schema: self,
            }];
        };
        vec![
            SchemaPart {
                component: Some(Component::Key),
                schema: key,
            },
            SchemaPart {
                component: Some(Component::Value),
                schema: value,
            },
        ]
    }

    /// Whether the schema has a primitive type. For `KEY_VALUE`, both the key and the value must be
    /// primitive.
    pub fn is_primitive(&self) -> bool {
        let parts = self.parts();
        parts
            .iter()
            .all(|part| part.schema.schema_type().is_primitive())
    }

    /// Returns the full name of the root message or Avro schema, or `None` if the schema is invalid
    /// or unnamed.
    pub fn root_name(&self) -> Option<String> {
        if let Some(declared) = self.declared() {
            return Some(declared.root_name().to_owned());
        }
        if self.schema_type().is_avro() {
            let schema = self.avro().ok()?;
            return schema.name().map(str::to_owned);
        }
        let schema = self.reconstruct().ok()?;
        Some(schema.root_name().to_owned())
    }

    /// Returns the name shown in reports, which is usually [`Self::root_name`].
    ///
    /// A `KEY_VALUE` schema shows both components, falling back to their types: `STRING /
    /// shop.Order`.
    pub fn title(&self) -> Option<String> {
        let Some(KeyValue { key, value }) = self.components() else {
            return self.root_name();
        };
        Some(format!("{} / {}", key.name_or_type(), value.name_or_type()))
    }

    fn name_or_type(&self) -> String {
        self.root_name()
            .unwrap_or_else(|| self.schema_type().to_string())
    }
}

/// Equality tests.
impl StoredSchema {
    /// Whether both schemas come from a registry, and have the same type and the same bytes.
    pub fn has_same_data(&self, other: &Self) -> bool {
        self.schema_type() == other.schema_type()
            && self.data().is_some()
            && self.data() == other.data()
    }

    /// Whether this schema comes from files with the same declarations as `stored`.
    ///
    /// This detects files that are already registered. Bytes cannot be compared, because each
    /// client serializes files differently. Returns `false` if either schema is invalid.
    pub fn declares_same_as(&self, stored: &Self) -> bool {
        if !self.is_from_files() {
            return false;
        }

        match &self.inner.definition {
            SchemaDefinition::ProtobufFiles(..) => match (stored.reconstruct(), self.declared()) {
                (Ok(stored_protobuf), Some(declared)) => stored_protobuf.is_same(&declared),
                _ => false,
            },
            SchemaDefinition::AvroFiles(_) => match (stored.avro(), self.avro()) {
                (Ok(stored_avro), Ok(declared)) => stored_avro.equals(&declared),
                _ => false,
            },
            // Only the value comes from files. The key was copied from a stored version.
            SchemaDefinition::KeyValue { components, .. } => {
                let Some(stored_components) = stored.components() else {
                    return false;
                };
                components.key.has_same_data(&stored_components.key)
                    && components.value.declares_same_as(&stored_components.value)
            }
            SchemaDefinition::Data(_) => false,
        }
    }

    /// Returns the missing imports of both schemas, unless the schemas are known to differ. With those imports,
    /// [`Self::declares_same_as`] may find a match.
    pub fn imports_hiding_match(&self, stored: &Self) -> Vec<String> {
        if let (Some(parts), Some(stored_parts)) = (self.components(), stored.components())
            && parts.key.has_same_data(&stored_parts.key)
        {
            return parts.value.imports_hiding_match(&stored_parts.value);
        }
        let (Some(declared), Ok(stored)) = (self.declared(), stored.reconstruct()) else {
            return Vec::new();
        };
        if !stored.may_be_same(&declared) {
            return Vec::new();
        }
        let imports = declared.missing_imports().chain(stored.missing_imports());
        imports.map(|import| import.written.to_string()).collect()
    }

    /// Whether two schemas have equal files or equal stored bytes, making a comparison unnecessary.
    pub fn is_identical(&self, other: &Self) -> bool {
        match (&self.inner.definition, &other.inner.definition) {
            (
                SchemaDefinition::ProtobufFiles(files, root),
                SchemaDefinition::ProtobufFiles(other_files, other_root),
            ) => {
                let pool = files.pool();
                let other_pool = other_files.pool();
                let has_same_root = pool[*root].name == other_pool[*other_root].name;
                has_same_root && (Arc::ptr_eq(pool, other_pool) || pool == other_pool)
            }
            (
                SchemaDefinition::AvroFiles(document),
                SchemaDefinition::AvroFiles(other_document),
            ) => {
                document.name() == other_document.name()
                    && document.texts() == other_document.texts()
            }
            _ => self.has_same_data(other),
        }
    }

    /// Whether both schemas have the same type, or would once stored.
    pub fn has_type_of(&self, other: &Self) -> bool {
        self.schema_type() == other.schema_type()
            || self.can_take_type(other.schema_type())
            || other.can_take_type(self.schema_type())
    }

    /// Whether this is an `.avsc` file that could be stored as `schema_type`.
    fn can_take_type(&self, schema_type: &SchemaType) -> bool {
        matches!(self.inner.definition, SchemaDefinition::AvroFiles(_)) && schema_type.is_avro()
    }
}

/// Protobuf schemas.
impl StoredSchema {
    /// Returns the root message and its dependencies.
    ///
    /// Fails if the schema is invalid. With the `pulsar` profile, also fails if the broker's
    /// runtime cannot build it.
    pub fn protobuf(&self, profile: Profile) -> Result<Schema, Unreadable> {
        if profile != Profile::Pulsar
            && let Some(declared) = self.declared()
            && !declared.pool().is_incomplete(declared.root())
        {
            return Ok(declared);
        }
        self.reconstruct()
    }

    /// Returns the underlying Protobuf files, or `None` for registry data.
    pub fn files(&self) -> Option<&FileSet> {
        match &self.inner.definition {
            SchemaDefinition::ProtobufFiles(files, _) => Some(files),
            _ => None,
        }
    }

    /// Builds the schema the way the broker's runtime does, and caches the result.
    ///
    /// Fails if the runtime cannot build it, or if its type has no root message.
    pub fn reconstruct(&self) -> Result<Schema, Unreadable> {
        let build = || match &self.inner.definition {
            SchemaDefinition::Data(data) if self.schema_type().is_native() => {
                native::reconstruct(data)
            }
            SchemaDefinition::ProtobufFiles(files, root) => reconstruct_root(files.pool(), *root),
            _ => {
                let why = format!("a {} schema has no root message", self.schema_type());
                Err(Unreadable::invalid(why))
            }
        };
        self.inner.protobuf.get_or_init(build).clone()
    }

    /// Returns the root message of Protobuf files, even if the broker's runtime cannot build it. Returns
    /// `None` for registry data, which cannot lack an import.
    fn declared(&self) -> Option<Schema> {
        let SchemaDefinition::ProtobufFiles(files, root) = &self.inner.definition else {
            return None;
        };
        Some(Schema::new(Arc::clone(files.pool()), *root))
    }

    /// Returns the imports that were not found, and that may declare a type that the root message reaches.
    pub fn imports_of_unknown_types(&self) -> Vec<String> {
        let Some(declared) = self.declared() else {
            return Vec::new();
        };
        let imports = imports_of_unknown_types(&declared).into_iter();
        imports.map(|import| import.written.to_string()).collect()
    }

    /// Returns the position of a Protobuf declaration, if it is known.
    pub fn locate(&self, element: ElementId) -> Option<Location> {
        match &self.inner.definition {
            SchemaDefinition::ProtobufFiles(files, _) => files.locate(element),
            SchemaDefinition::Data(data) if self.schema_type().is_native() => {
                let schema = self.reconstruct().ok()?;
                let path = schema.pool().descriptor_path(element);
                let source_info = self.inner.source_info.get_or_init(|| read_positions(data));
                source_info.locate(&path)
            }
            _ => None,
        }
    }
}

/// Whether to validate field defaults when parsing an Avro schema.
#[derive(Clone, Copy)]
enum DefaultValues {
    Ignore,
    Check,
}

/// Avro schemas.
impl StoredSchema {
    /// Parses the Avro schema without validating field defaults, and caches the result.
    pub fn avro(&self) -> Result<Arc<AvroSchema>, Unreadable> {
        if let Some(document) = self.avro_document() {
            let unreadable = |error| Unreadable::invalid(document.explain(error));
            return document.schema().cloned().map_err(unreadable);
        }
        let parse = || self.parse_avro(DefaultValues::Ignore).map(Arc::new);
        self.inner.avro.get_or_init(parse).clone()
    }

    /// Parses the Avro schema and validates field defaults, as registration does.
    pub fn parse_avro_strictly(&self) -> Result<AvroSchema, Unreadable> {
        // A document's source can define other types besides this schema.
        if let Some(document) = self.avro_document() {
            let schema = self.avro()?;
            let unreadable = |error| Unreadable::invalid(document.explain(&error));
            schema.check_defaults().map_err(unreadable)?;
            return Ok(Arc::unwrap_or_clone(schema));
        }
        self.parse_avro(DefaultValues::Check)
    }

    /// Parses an Avro schema from registry data. Errors include a line and column.
    fn parse_avro(&self, defaults: DefaultValues) -> Result<AvroSchema, Unreadable> {
        let texts = self.avro_texts();
        let Some(main_text) = texts.first() else {
            return Err(Unreadable::invalid("not an Avro schema".to_owned()));
        };

        let parsed = match defaults {
            DefaultValues::Ignore => AvroSchema::parse_all(&texts),
            DefaultValues::Check => AvroSchema::parse_all_strictly(&texts),
        };
        let schema = parsed.map_err(|error| self.unreadable_avro(&error, main_text))?;

        // Other registries allow hyphens in names, but Pulsar does not.
        if let Some(error) = &schema.hyphen_error {
            return Err(self.unreadable_avro(error, main_text));
        }
        Ok(schema)
    }

    /// Adds a line and column to an error.
    ///
    /// A registry schema has no files, so positions are relative to `main_text`.
    fn unreadable_avro(&self, error: &ParseError, main_text: &[u8]) -> Unreadable {
        if envelope::is_json_schema(main_text) {
            let schema_type = self.schema_type();
            return Unreadable::invalid(format!(
                "this is a JSON Schema, but Pulsar describes {schema_type} topics with Avro schemas"
            ));
        }
        let position = error.offset..error.offset;
        let location = Location::in_text(&self.version.origin, main_text, position);
        Unreadable::invalid(error.with_position(&location))
    }

    /// Returns an error for an input that only Pulsar rejects: a descriptor set without a well-known
    /// import, or an `.avsc` file with hyphens in its names.
    pub fn invalid_in_pulsar(&self) -> Option<InputError> {
        if let SchemaDefinition::ProtobufFiles(files, root) = &self.inner.definition {
            let file = files.pool()[*root].file;
            return files
                .require_bundled_imports(&[file], &self.version.origin)
                .err();
        }

        let document = self.avro_document()?;
        let hyphen_error = document.schema().ok()?.hyphen_error.as_ref()?;
        let error = document.input_error(hyphen_error, &self.version);
        Some(error.help("Pulsar does not allow hyphens in names; the other profiles do"))
    }

    /// Returns the source of an Avro schema, followed by the sources of the types it references.
    fn avro_texts(&self) -> Vec<&[u8]> {
        match &self.inner.definition {
            SchemaDefinition::Data(data) if !self.schema_type().is_native() => vec![data],
            SchemaDefinition::AvroFiles(document) => document.texts(),
            _ => Vec::new(),
        }
    }

    /// Returns the underlying Avro document, or `None` for registry data.
    pub fn avro_document(&self) -> Option<&Arc<AvroDocument>> {
        match &self.inner.definition {
            SchemaDefinition::AvroFiles(document) => Some(document),
            _ => None,
        }
    }
}

/// Encodes a `KEY_VALUE` schema as the registry stores it: the length-prefixed key, then the
/// length-prefixed value (contract, section 8).
fn encode_key_value(key: &[u8], value: &[u8]) -> Vec<u8> {
    [&encode_length(key), key, &encode_length(value), value].concat()
}

fn encode_length(data: &[u8]) -> [u8; 4] {
    to_u32(data.len()).to_be_bytes()
}

/// Creates a schema from a linked message. Fails if the broker's runtime cannot build the message's
/// file.
fn reconstruct_root(pool: &Arc<Pool>, root: MessageId) -> Result<Schema, Unreadable> {
    let root_file = &pool[pool[root].file];
    let Some(error) = &root_file.error else {
        return Ok(Schema::new(Arc::clone(pool), root));
    };

    // Check every file for an unsupported syntax or edition, not just the root file.
    let has_unsupported_language = pool
        .files
        .iter()
        .any(|file| file.unsupported_syntax.is_some());
    Err(Unreadable {
        unsupported: has_unsupported_language,
        why: wording::shorten(error.to_string()),
    })
}

/// Reads source positions from the descriptors in native data, if present.
fn read_positions(data: &[u8]) -> SourceInfo {
    let descriptor_set = envelope::read(data).map(|envelope| envelope.descriptor_set);
    SourceInfo::new(descriptor_set.unwrap_or_default())
}
