//! One version of a topic's schema: as a registry stores it, or a root message of sources or descriptors.

use std::sync::{Arc, OnceLock};

use sha2::{Digest as _, Sha256};

use super::envelope;
use super::schema_type::SchemaType;
use crate::model::{ErrorKind, Fingerprint, InputError, Lines, Location, Origin, Version};
use crate::protobuf::descriptor::decode::decode_set;
use crate::protobuf::link::{Declarations, link};
use crate::protobuf::schema::{ElementId, MessageId, Pool, Schema};
use crate::protobuf::{FileSet, SourceInfo};
use crate::{avro, wording};

/// The reason why stored data is not a schema (contract, section 7).
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unreadable {
    /// Whether the data uses a language or a feature outside the contract. If not, it is invalid.
    pub unsupported: bool,
    /// What is wrong and where, which the broker does not say.
    pub why: String,
}

/// One version of a topic's schema. Cheap to clone.
#[derive(Clone, Debug)]
pub struct StoredSchema {
    /// Where it was read, and its number in the registry.
    pub version: Arc<Version>,
    stored: Arc<Stored>,
}

/// An Avro schema that is not stored in Pulsar's registry.
#[derive(Debug)]
pub struct AvroFile {
    origin: Origin,
    bytes: Vec<u8>,
    lines: OnceLock<Lines>,
}

impl AvroFile {
    pub fn new(origin: Origin, bytes: Vec<u8>) -> Self {
        Self {
            origin,
            bytes,
            lines: OnceLock::new(),
        }
    }
}

#[derive(Debug)]
struct Stored {
    schema_type: SchemaType,
    data: Data,
    schema: OnceLock<Result<Schema, Unreadable>>,
    avro: OnceLock<Result<Arc<avro::AvroSchema>, Unreadable>>,
    /// The positions in native data.
    source_info: OnceLock<SourceInfo>,
}

#[derive(Debug)]
enum Data {
    /// What a registry stores for any type except `KEY_VALUE`.
    Bytes(Vec<u8>),
    /// A root message of sources or descriptors, which are not stored in a registry.
    Files(Arc<FileSet>, MessageId),
    /// An Avro schema, and then those whose types it uses.
    AvroFiles(Vec<AvroFile>),
    /// The stored bytes if both parts have some, and the schemas of the key and the value.
    KeyValue(Option<Vec<u8>>, Box<[StoredSchema; 2]>),
}

impl StoredSchema {
    /// Stored data of any type except `KEY_VALUE`, valid or not.
    pub fn from_data(version: Arc<Version>, schema_type: SchemaType, data: Vec<u8>) -> Self {
        Self::new(version, schema_type, Data::Bytes(data))
    }

    /// Native schema data, valid or not.
    pub fn from_native_data(version: Arc<Version>, data: Vec<u8>) -> Self {
        Self::from_data(version, SchemaType::PROTOBUF_NATIVE, data)
    }

    /// A file with an Avro schema. It can be the schema of an AVRO, JSON or PROTOBUF topic. Fails if it is not valid.
    pub fn from_avro_files(
        version: Arc<Version>,
        files: Vec<AvroFile>,
    ) -> Result<Self, InputError> {
        let schema = Self::from_unchecked_avro_files(version, files);
        let parsed = avro::AvroSchema::parse_all(&schema.avro_texts())
            .map_err(|it| schema.input_error(&it))?;
        schema.stored.avro.get_or_init(|| Ok(Arc::new(parsed)));
        Ok(schema)
    }

    fn input_error(&self, error: &avro::ParseError) -> InputError {
        let lacks_type = self.version.number.is_none() && error.lacks_type;
        let help = "add the `.avsc` file that defines it to the repository, or name its directory: `-I DIR`";
        InputError {
            location: self.avro_location(error.offset),
            help: lacks_type.then(|| help.to_owned()),
            ..InputError::new(
                ErrorKind::InvalidSchema,
                &self.version.origin,
                &*error.message,
            )
        }
    }

    /// The error if it is an `.avsc` file with names that only other registries than Pulsar's allow.
    pub fn invalid_in_pulsar(&self) -> Option<InputError> {
        let error = self.input_error(self.avro().ok()?.hyphen_error.as_ref()?);
        Some(error.help("Pulsar does not allow hyphens in names; the other profiles do"))
    }

    /// Like [`from_avro_files`](Self::from_avro_files), but valid or not.
    pub fn from_unchecked_avro_files(version: Arc<Version>, files: Vec<AvroFile>) -> Self {
        Self::new(version, SchemaType::named("AVRO"), Data::AvroFiles(files))
    }

    /// A pair of schemas. The stored data is the length and the bytes of each (contract, section 8).
    pub fn key_value(version: Arc<Version>, key: Self, value: Self) -> Self {
        let length = |data: &[u8]| u32::try_from(data.len()).unwrap_or(u32::MAX).to_be_bytes();
        let both = key.data().zip(value.data());
        let bytes = both.map(|(key, value)| [&length(key), key, &length(value), value].concat());
        Self::new(
            version,
            SchemaType::KEY_VALUE,
            Data::KeyValue(bytes, Box::new([key, value])),
        )
    }

    /// A root message of files that are not stored in a registry.
    pub fn from_files(version: Arc<Version>, files: &Arc<FileSet>, root: MessageId) -> Self {
        Self::new(
            version,
            SchemaType::PROTOBUF_NATIVE,
            Data::Files(Arc::clone(files), root),
        )
    }

    fn new(version: Arc<Version>, schema_type: SchemaType, data: Data) -> Self {
        let (schema, avro, source_info) = Default::default();
        Self {
            version,
            stored: Arc::new(Stored {
                schema_type,
                data,
                schema,
                avro,
                source_info,
            }),
        }
    }

    /// The type of the schema.
    pub fn schema_type(&self) -> &SchemaType {
        &self.stored.schema_type
    }

    fn is_native(&self) -> bool {
        *self.schema_type() == SchemaType::PROTOBUF_NATIVE
    }

    /// Key and value of a `KEY_VALUE` schema, with its version.
    pub fn components(&self) -> Option<&[Self; 2]> {
        if let Data::KeyValue(_, components) = &self.stored.data {
            Some(components)
        } else {
            None
        }
    }

    /// The value of a `KEY_VALUE` schema, or any other schema itself.
    pub fn value(&self) -> &Self {
        self.components().map_or(self, |[_, value]| value)
    }

    /// What a topic with this `latest` version would store for a file: on a `KEY_VALUE` topic, it is the value, and the key stays.
    pub fn on_topic(self, latest: &Self) -> Self {
        let Some([key, _]) = latest.components().filter(|_| self.data().is_none()) else {
            return self;
        };
        Self::key_value(Arc::clone(&self.version), key.clone(), self)
    }

    /// The files and the root message, unless the schema is stored in a registry.
    pub fn files(&self) -> Option<(&Arc<FileSet>, MessageId)> {
        if let Data::Files(files, root) = &self.stored.data {
            Some((files, *root))
        } else {
            None
        }
    }

    /// The stored bytes. `None` if the schema is not stored in a registry: only its client knows the bytes.
    pub fn data(&self) -> Option<&[u8]> {
        match &self.stored.data {
            Data::Bytes(bytes) => Some(bytes),
            Data::KeyValue(bytes, _) => bytes.as_deref(),
            Data::Files(..) | Data::AvroFiles(..) => None,
        }
    }

    /// The SHA-256 of the stored bytes, if there are any.
    pub fn fingerprint(&self) -> Option<Fingerprint> {
        self.data()
            .map(|bytes| Fingerprint(Sha256::digest(bytes).into()))
    }

    /// Whether both are the same schema for the registry: same type and same bytes.
    pub fn is_stored_as(&self, other: &Self) -> bool {
        self.schema_type() == other.schema_type()
            && self.data().is_some()
            && self.data() == other.data()
    }

    /// Whether a file declares exactly what a stored schema does. Each client sends other bytes for it, so it counts as that schema.
    pub fn is_source_of(&self, stored: &Self) -> bool {
        match (&self.stored.data, &stored.stored.data) {
            (Data::KeyValue(None, own), Data::KeyValue(_, other)) => {
                own[0].is_stored_as(&other[0]) && own[1].is_source_of(&other[1])
            }
            (Data::Files(files, root), _) => stored
                .reconstruct()
                .is_ok_and(|it| it.is_same(&Schema::new(Arc::clone(files.pool()), *root))),
            (Data::AvroFiles(_), _) => {
                matches!((stored.avro(), self.avro()), (Ok(it), Ok(own)) if it.equals(&own))
            }
            _ => false,
        }
    }

    /// Whether nothing has to be compared: the stored bytes are the same, or all parsed files are equal.
    pub fn is_identical(&self, other: &Self) -> bool {
        match (&self.stored.data, &other.stored.data) {
            (Data::Files(one, root), Data::Files(another, other_root)) => {
                let (one, another) = (one.pool(), another.pool());
                one[*root].name == another[*other_root].name
                    && (Arc::ptr_eq(one, another) || one == another)
            }
            (Data::AvroFiles(_), Data::AvroFiles(_)) => self.avro_texts() == other.avro_texts(),
            _ => self.is_stored_as(other),
        }
    }

    /// Whether both can be schemas of the same topic.
    pub fn has_type_of(&self, other: &Self) -> bool {
        let is_file = |it: &Self| matches!(it.stored.data, Data::AvroFiles(..));
        self.schema_type() == other.schema_type()
            || is_file(self) && other.schema_type().is_avro()
            || is_file(other) && self.schema_type().is_avro()
    }

    /// The Avro schema, which is parsed once.
    pub fn avro(&self) -> Result<Arc<avro::AvroSchema>, Unreadable> {
        self.stored
            .avro
            .get_or_init(|| self.parse_avro(false).map(Arc::new))
            .clone()
    }

    /// Parses an Avro schema. Registration requires strict defaults, and what Pulsar stores cannot have hyphens.
    pub fn parse_avro(&self, strict_defaults: bool) -> Result<avro::AvroSchema, Unreadable> {
        let texts = self.avro_texts();
        let bytes = texts
            .first()
            .ok_or_else(|| unreadable("not an Avro schema".to_owned(), None))?;
        let hyphen =
            |it: &avro::AvroSchema| it.hyphen_error.clone().filter(|_| self.data().is_some());
        let parsed = if strict_defaults {
            avro::AvroSchema::parse_all_strictly(&texts)
        } else {
            avro::AvroSchema::parse_all(&texts)
        };
        let parsed = parsed.and_then(|it| hyphen(&it).map_or(Ok(it), Err));
        parsed.map_err(|error| {
            let in_data =
                || Location::in_text(&self.version.origin, bytes, error.offset..error.offset);
            let Location { line, column, .. } =
                self.avro_location(error.offset).unwrap_or_else(in_data);
            unreadable(
                format!("{} (line {line}, column {column})", error.message),
                None,
            )
        })
    }

    /// Where an `.avsc` file and those whose types it uses were read.
    pub fn avro_origins(&self) -> impl Iterator<Item = &Origin> {
        self.avro_files().iter().map(|file| &file.origin)
    }

    fn avro_files(&self) -> &[AvroFile] {
        if let Data::AvroFiles(files) = &self.stored.data {
            files
        } else {
            &[]
        }
    }

    /// The text of an Avro schema, and then those whose types it uses.
    pub fn avro_texts(&self) -> Vec<&[u8]> {
        match &self.stored.data {
            Data::Bytes(bytes) if !self.is_native() => vec![bytes],
            _ => self.avro_files().iter().map(|file| &*file.bytes).collect(),
        }
    }

    /// The file and line of an offset from [`avro::AvroSchema::parse_all`]. Registry data has no positions.
    pub fn avro_location(&self, mut at: usize) -> Option<Location> {
        let mut files = self.avro_files();
        while let Some(rest) = at.checked_sub(files.first()?.bytes.len() + 1) {
            (at, files) = (rest, &files[1..]);
        }
        let AvroFile {
            origin,
            bytes,
            lines,
        } = &files[0];
        let length = bytes
            .get(at..)?
            .iter()
            .take_while(|byte| !b",:]}\n".contains(byte))
            .count();
        Some(
            lines
                .get_or_init(|| Lines::new(bytes))
                .locate(origin, bytes, at..at + length),
        )
    }

    /// The root message's full name, if the schema can be built.
    pub fn root_name(&self) -> Option<String> {
        match &self.stored.data {
            Data::Files(files, root) => Some(files.pool()[*root].name.to_string()),
            _ if self.schema_type().is_avro() => Some(self.avro().ok()?.name()?.to_owned()),
            _ => Some(self.reconstruct().ok()?.root_name().to_owned()),
        }
    }

    /// The schema, which is built once. Fails if the reference runtime cannot build it, or if its type has no root message.
    pub fn reconstruct(&self) -> Result<Schema, Unreadable> {
        let built = self.stored.schema.get_or_init(|| match &self.stored.data {
            Data::Bytes(bytes) if self.is_native() => reconstruct_native(bytes),
            Data::Files(files, root) => {
                let pool = files.pool();
                let Some(error) = &pool[pool[*root].file].error else {
                    return Ok(Schema::new(Arc::clone(pool), *root));
                };
                let unsupported = pool.files.iter().any(|file| file.language.is_some());
                Err(Unreadable {
                    unsupported,
                    why: wording::shorten(error.to_string()),
                })
            }
            _ => Err(unreadable(
                format!("a {} schema has no root message", self.schema_type()),
                None,
            )),
        });
        built.clone()
    }

    /// The position of a declaration, if it is known.
    pub fn locate(&self, part: ElementId) -> Option<Location> {
        match &self.stored.data {
            Data::Bytes(bytes) if self.is_native() => {
                let place = self.reconstruct().ok()?.pool().descriptor_path(part);
                let set = || {
                    envelope::read(bytes)
                        .map(|envelope| envelope.set)
                        .unwrap_or_default()
                };
                self.stored
                    .source_info
                    .get_or_init(|| SourceInfo::new(set()))
                    .locate(&place)
            }
            Data::Files(files, _) => files.locate(part),
            _ => None,
        }
    }
}

fn reconstruct_native(bytes: &[u8]) -> Result<Schema, Unreadable> {
    let invalid = |why| unreadable(why, None);
    let envelope = envelope::read(bytes).map_err(invalid)?;
    let files = decode_set(&envelope.set).map_err(|error| {
        invalid(format!(
            "`fileDescriptorSet` is not a valid descriptor set: {error}"
        ))
    })?;
    let files: Vec<Declarations> = files.iter().map(Declarations::from_descriptor).collect();
    // Any file of the set counts, used or not.
    let unsupported = files.iter().find_map(Declarations::first_unsupported);
    let root_file = envelope.root_file.as_str();
    let (pool, _) = link(files, Some(root_file));
    let root = find_root(&pool, root_file, &envelope.root_message)
        .map_err(|why| unreadable(why, unsupported))?;
    Ok(Schema::new(Arc::new(pool), root))
}

fn find_root(pool: &Pool, file: &str, message: &str) -> Result<MessageId, String> {
    let id = pool
        .file_named(file)
        .ok_or_else(|| format!("the set has no root file `{}`", wording::cut(file)))?;
    pool[id]
        .error
        .as_ref()
        .map_or(Ok(()), |error| Err(error.to_string()))?;
    pool.find_root_in(id, message)
        .ok_or_else(|| format!("`{file}` has no message `{}`", wording::cut(message)))
}

/// `unsupported` is a feature that the data uses, and that the contract does not cover.
fn unreadable(why: String, unsupported: Option<String>) -> Unreadable {
    let note =
        unsupported.map(|what| format!("; the contract does not cover {}", wording::shorten(what)));
    Unreadable {
        unsupported: note.is_some(),
        why: wording::shorten(why) + &note.unwrap_or_default(),
    }
}
