//! One version of a topic's schema.
//!
//! The versions of a topic come in different forms. A registry stores bytes, while the user
//! proposes a root message of `.proto` files, or an `.avsc` file. [`StoredSchema`] hides that
//! difference, so that any version can be compared with any other.

use std::sync::{Arc, OnceLock};

use sha2::{Digest as _, Sha256};

use super::key_value::KeyValue;
use super::schema_type::SchemaType;
use super::unreadable::Unreadable;
use super::{envelope, native};
use crate::lang::avro::{AvroDocument, AvroSchema, ParseError};
use crate::lang::protobuf::schema::{ElementId, MessageId, Pool, Schema};
use crate::lang::protobuf::{FileSet, SourceInfo};
use crate::model::{Component, Fingerprint, InputError, Location, Profile, Version, to_u32};
use crate::wording;

/// One version of a topic's schema. It is cheap to clone, and parsed only when that is needed.
#[derive(Clone, Debug)]
pub struct StoredSchema {
    /// Where it was read, and its number in the registry.
    pub version: Arc<Version>,
    inner: Arc<StoredSchemaInner>,
}

/// What the clones of a [`StoredSchema`] share.
#[derive(Debug)]
struct StoredSchemaInner {
    schema_type: SchemaType,
    definition: SchemaDefinition,
    /// The result of [`StoredSchema::reconstruct`].
    protobuf: OnceLock<Result<Schema, Unreadable>>,
    /// The result of [`StoredSchema::avro`] for data from a registry.
    avro: OnceLock<Result<Arc<AvroSchema>, Unreadable>>,
    /// The positions of the declarations in native data.
    source_info: OnceLock<SourceInfo>,
    /// Each finding shows it, and the data may be large.
    fingerprint: OnceLock<Fingerprint>,
}

/// The form in which a schema was given to us.
#[derive(Debug)]
enum SchemaDefinition {
    /// What a registry stores for any type except `KEY_VALUE`.
    Data(Vec<u8>),
    /// A root message of sources or descriptors, which are not stored in a registry.
    ProtobufFiles(Arc<FileSet>, MessageId),
    /// An Avro schema that is not stored in Pulsar's registry, such as an `.avsc` file.
    AvroFiles(Arc<AvroDocument>),
    /// A `KEY_VALUE` schema.
    KeyValue {
        /// What a registry stores. It is `None` if the key or the value comes from files.
        data: Option<Vec<u8>>,
        components: Box<KeyValue<StoredSchema>>,
    },
}

/// A schema that is checked as a unit: the key or the value of a `KEY_VALUE` schema, or all of any
/// other schema.
#[derive(Clone, Copy, Debug)]
pub struct SchemaPart<'a> {
    /// Whether it is the key or the value. `None` if it is the whole schema.
    pub component: Option<Component>,
    /// The schema of this part.
    pub schema: &'a StoredSchema,
}

/// Making a schema.
impl StoredSchema {
    /// Wraps what a registry stores for any type except `KEY_VALUE`, valid or not.
    pub fn from_data(version: Arc<Version>, schema_type: SchemaType, data: Vec<u8>) -> Self {
        Self::new(version, schema_type, SchemaDefinition::Data(data))
    }

    /// Wraps native schema data, valid or not.
    pub fn from_native_data(version: Arc<Version>, data: Vec<u8>) -> Self {
        Self::from_data(version, SchemaType::PROTOBUF_NATIVE, data)
    }

    /// Makes a schema of a root message in files that are not stored in a registry.
    pub fn from_files(version: Arc<Version>, files: &Arc<FileSet>, root: MessageId) -> Self {
        let definition = SchemaDefinition::ProtobufFiles(Arc::clone(files), root);
        Self::new(version, SchemaType::PROTOBUF_NATIVE, definition)
    }

    /// Wraps an Avro schema, valid or not, as that of an AVRO, JSON or PROTOBUF topic.
    pub fn from_avro(version: Arc<Version>, document: &Arc<AvroDocument>) -> Self {
        let definition = SchemaDefinition::AvroFiles(Arc::clone(document));
        Self::new(version, SchemaType::AVRO, definition)
    }

    /// Makes a `KEY_VALUE` schema of two others.
    pub fn key_value(version: Arc<Version>, key: Self, value: Self) -> Self {
        let data = match (key.data(), value.data()) {
            (Some(key), Some(value)) => Some(encode_key_value(key, value)),
            _ => None,
        };
        let components = Box::new(KeyValue { key, value });
        let definition = SchemaDefinition::KeyValue { data, components };
        Self::new(version, SchemaType::KEY_VALUE, definition)
    }

    /// Returns what a topic with this `latest` version would store for this schema.
    ///
    /// A file that is proposed for a `KEY_VALUE` topic becomes the value, and the key stays. All
    /// other schemas stay as they are.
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
        Self { version, inner }
    }
}

/// What a schema of any type consists of.
impl StoredSchema {
    /// Returns the type of the schema.
    pub fn schema_type(&self) -> &SchemaType {
        &self.inner.schema_type
    }

    /// Returns the stored bytes.
    ///
    /// `None` if the schema is not stored in a registry: only the client that sends it would know
    /// the bytes.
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

    /// Returns the key and the value of a `KEY_VALUE` schema, which have the same version as it.
    pub fn components(&self) -> Option<&KeyValue<Self>> {
        match &self.inner.definition {
            SchemaDefinition::KeyValue { components, .. } => Some(components),
            _ => None,
        }
    }

    /// Returns the value of a `KEY_VALUE` schema, or any other schema itself.
    pub fn value(&self) -> &Self {
        match self.components() {
            Some(components) => &components.value,
            None => self,
        }
    }

    /// Returns the key and then the value of a `KEY_VALUE` schema, or any other schema itself.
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

    /// Whether it is a primitive type, or its key and its value both are.
    pub fn is_primitive(&self) -> bool {
        let parts = self.parts();
        parts
            .iter()
            .all(|part| part.schema.schema_type().is_primitive())
    }

    /// Returns the full name of the root message, or the name of the Avro schema.
    ///
    /// `None` if the schema cannot be built, or has no such name.
    pub fn root_name(&self) -> Option<String> {
        if let SchemaDefinition::ProtobufFiles(files, root) = &self.inner.definition {
            return Some(files.pool()[*root].name.to_string());
        }
        if self.schema_type().is_avro() {
            let schema = self.avro().ok()?;
            return schema.name().map(str::to_owned);
        }
        let schema = self.reconstruct().ok()?;
        Some(schema.root_name().to_owned())
    }

    /// Returns what a report calls the schema, which is usually its [`Self::root_name`].
    ///
    /// A key and a value are both named, by their type if they have no root: `STRING / shop.Order`.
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

/// The ways in which two schemas can be the same.
impl StoredSchema {
    /// Whether both schemas come from a registry, and have the same type and the same bytes.
    pub fn has_same_data(&self, other: &Self) -> bool {
        self.schema_type() == other.schema_type()
            && self.data().is_some()
            && self.data() == other.data()
    }

    /// Whether this schema comes from files that have the same declarations as a `stored` schema.
    ///
    /// Files have no bytes to compare: each client encodes them in its own way. So this is how we
    /// tell that files are registered already. It is `false` if either schema is invalid.
    pub fn declares_same_as(&self, stored: &Self) -> bool {
        if !self.is_from_files() {
            return false;
        }

        match &self.inner.definition {
            SchemaDefinition::ProtobufFiles(files, root) => {
                let Ok(stored_protobuf) = stored.reconstruct() else {
                    return false;
                };
                let declared = Schema::new(Arc::clone(files.pool()), *root);
                stored_protobuf.is_same(&declared)
            }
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

    /// Whether two schemas cannot differ, so that they need no comparison: both come from equal
    /// files, or both have the same stored bytes.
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

    /// Whether both have the same type, or would have it if they were stored.
    pub fn has_type_of(&self, other: &Self) -> bool {
        self.schema_type() == other.schema_type()
            || self.can_take_type(other.schema_type())
            || other.can_take_type(self.schema_type())
    }

    /// Whether this is an `.avsc` file, and the type is one that it could be stored as.
    fn can_take_type(&self, schema_type: &SchemaType) -> bool {
        matches!(self.inner.definition, SchemaDefinition::AvroFiles(_)) && schema_type.is_avro()
    }
}

/// Protobuf schemas.
impl StoredSchema {
    /// Returns the root message, and what it reaches.
    ///
    /// Fails if the schema is not valid. With the profile `pulsar`, it also fails for files that
    /// the broker's runtime cannot build.
    pub fn protobuf(&self, profile: Profile) -> Result<Schema, Unreadable> {
        if profile != Profile::Pulsar
            && let SchemaDefinition::ProtobufFiles(files, root) = &self.inner.definition
            && !files.pool().is_incomplete(*root)
        {
            return Ok(Schema::new(Arc::clone(files.pool()), *root));
        }
        self.reconstruct()
    }

    /// Returns the Protobuf files that this wraps. `None` for data from a registry.
    pub fn files(&self) -> Option<&FileSet> {
        match &self.inner.definition {
            SchemaDefinition::ProtobufFiles(files, _) => Some(files),
            _ => None,
        }
    }

    /// Builds the schema as the broker's runtime does. The result is kept for the next call.
    ///
    /// Fails if that runtime cannot build it, or if schemas of its type have no root message.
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

/// What parsing an Avro schema does with the default values of its fields.
#[derive(Clone, Copy)]
enum DefaultValues {
    Ignore,
    Check,
}

/// Avro schemas.
impl StoredSchema {
    /// Parses the Avro schema, without checking the default values of its fields. The result is
    /// kept for the next call.
    pub fn avro(&self) -> Result<Arc<AvroSchema>, Unreadable> {
        if let Some(document) = self.avro_document() {
            let unreadable = |error| Unreadable::invalid(document.explain(error));
            return document.schema().cloned().map_err(unreadable);
        }
        let parse = || self.parse_avro(DefaultValues::Ignore).map(Arc::new);
        self.inner.avro.get_or_init(parse).clone()
    }

    /// Parses the Avro schema and checks the default values of its fields, as registration does.
    pub fn parse_avro_strictly(&self) -> Result<AvroSchema, Unreadable> {
        // The schema of a document may be only one of the types in its texts.
        if let Some(document) = self.avro_document() {
            let schema = self.avro()?;
            let unreadable = |error| Unreadable::invalid(document.explain(&error));
            schema.check_defaults().map_err(unreadable)?;
            return Ok(Arc::unwrap_or_clone(schema));
        }
        self.parse_avro(DefaultValues::Check)
    }

    /// Parses the Avro schema in the data of a registry. The error has a line and a column.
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

        // Other registries allow hyphens in names, but what Pulsar stores cannot have any.
        if let Some(error) = &schema.hyphen_error {
            return Err(self.unreadable_avro(error, main_text));
        }
        Ok(schema)
    }

    /// Adds the line and the column to an error.
    ///
    /// A schema from a registry has no files, so its lines are counted in `main_text`.
    fn unreadable_avro(&self, error: &ParseError, main_text: &[u8]) -> Unreadable {
        let position = error.offset..error.offset;
        let location = Location::in_text(&self.version.origin, main_text, position);
        Unreadable::invalid(error.with_position(&location))
    }

    /// Returns an error if this is an `.avsc` file with names that other registries allow, but
    /// Pulsar's does not.
    pub fn invalid_in_pulsar(&self) -> Option<InputError> {
        let document = self.avro_document()?;
        let hyphen_error = document.schema().ok()?.hyphen_error.as_ref()?;
        let error = document.input_error(hyphen_error, &self.version);
        Some(error.help("Pulsar does not allow hyphens in names; the other profiles do"))
    }

    /// Returns the text of an Avro schema, followed by the texts that define the types it uses.
    fn avro_texts(&self) -> Vec<&[u8]> {
        match &self.inner.definition {
            SchemaDefinition::Data(data) if !self.schema_type().is_native() => vec![data],
            SchemaDefinition::AvroFiles(document) => document.texts(),
            _ => Vec::new(),
        }
    }

    /// Returns the Avro schema that this wraps. `None` for data from a registry.
    pub fn avro_document(&self) -> Option<&Arc<AvroDocument>> {
        match &self.inner.definition {
            SchemaDefinition::AvroFiles(document) => Some(document),
            _ => None,
        }
    }
}

/// Returns what a registry stores for a `KEY_VALUE` schema: the length and the bytes of the key,
/// and then those of the value (contract, section 8).
fn encode_key_value(key: &[u8], value: &[u8]) -> Vec<u8> {
    [&encode_length(key), key, &encode_length(value), value].concat()
}

fn encode_length(data: &[u8]) -> [u8; 4] {
    to_u32(data.len()).to_be_bytes()
}

/// Makes a schema of a message in linked files. Fails if the broker's runtime cannot build the
/// file that declares it.
fn reconstruct_root(pool: &Arc<Pool>, root: MessageId) -> Result<Schema, Unreadable> {
    let root_file = &pool[pool[root].file];
    let Some(error) = &root_file.error else {
        return Ok(Schema::new(Arc::clone(pool), root));
    };

    // An unsupported syntax or edition counts in any file, not only in that of the root.
    let has_unsupported_language = pool
        .files
        .iter()
        .any(|file| file.unsupported_syntax.is_some());
    Err(Unreadable {
        unsupported: has_unsupported_language,
        why: wording::shorten(error.to_string()),
    })
}

/// Reads the positions of declarations from the descriptors in native data. They may have none.
fn read_positions(data: &[u8]) -> SourceInfo {
    let descriptor_set = envelope::read(data).map(|envelope| envelope.descriptor_set);
    SourceInfo::new(descriptor_set.unwrap_or_default())
}
