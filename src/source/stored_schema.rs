//! One version of a topic's schema: as a registry stores it, or a root message of sources or descriptors.

use std::borrow::Cow;
use std::fmt;
use std::sync::{Arc, OnceLock};

use sha2::{Digest as _, Sha256};

use super::error::{InputError, Location};
use super::file_set::FileSet;
use super::native;
use super::source_info::SourceInfo;
use crate::avro;
use crate::proto::{Lines, Span, position};
use crate::schema::decode::decode_set;
use crate::schema::{Declarations, ElementId, MessageId, Schema, link};
use crate::wording;

/// The SHA-256 of stored bytes.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub struct Fingerprint(pub [u8; 32]);

impl fmt::Display for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        self.0.iter().try_for_each(|byte| write!(f, "{byte:02x}"))
    }
}

impl fmt::Debug for Fingerprint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        fmt::Display::fmt(self, f)
    }
}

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
    /// The registry's version, if it is known.
    pub version: Option<u64>,
    /// The name of the input, as shown to the user.
    pub label: String,
    stored: Arc<Stored>,
}

/// An Avro schema that is not stored in Pulsar's registry.
#[derive(Debug)]
pub(super) struct AvroFile {
    /// The path as shown to the user.
    pub(super) path: String,
    bytes: Vec<u8>,
    lines: OnceLock<Lines>,
}

impl AvroFile {
    pub(super) fn new(path: String, bytes: Vec<u8>) -> Self {
        Self { path, bytes, lines: OnceLock::new() }
    }
}

#[derive(Debug)]
struct Stored {
    schema_type: SchemaType,
    data: Data,
    schema: OnceLock<Result<Schema, Unreadable>>,
    avro: OnceLock<Result<Arc<avro::Schema>, Unreadable>>,
    /// The positions in native data.
    source_info: OnceLock<SourceInfo>,
}

#[derive(Debug)]
enum Data {
    /// Native schema data.
    Native(Vec<u8>),
    /// A root message of sources or descriptors, which are not stored in a registry.
    Files(Arc<FileSet>, MessageId),
    /// Data of any other type.
    Other(Vec<u8>),
    /// An Avro schema, and then those whose types it uses.
    AvroFiles(Vec<AvroFile>),
    /// The stored bytes, and the schemas of the key and the value.
    KeyValue(Vec<u8>, Box<[StoredSchema; 2]>),
}

impl StoredSchema {
    /// Native schema data, valid or not.
    pub fn native(label: &str, version: Option<u64>, data: Vec<u8>) -> Self {
        Self::new(label, version, SchemaType::PROTOBUF_NATIVE, Data::Native(data))
    }

    /// A schema of any type except `KEY_VALUE`.
    pub fn of_type(label: &str, version: Option<u64>, schema_type: &SchemaType, data: Vec<u8>) -> Self {
        if *schema_type == SchemaType::PROTOBUF_NATIVE {
            return Self::native(label, version, data);
        }
        Self::new(label, version, schema_type.clone(), Data::Other(data))
    }

    /// A file with an Avro schema. It can be the schema of an AVRO, JSON or PROTOBUF topic. Fails if it is not valid.
    pub(super) fn avro_file(
        label: &str,
        version: Option<u64>,
        files: Vec<AvroFile>,
    ) -> Result<Self, InputError> {
        let schema = Self::avro_text(label, version, files);
        let help = "add the `.avsc` file that defines it to the repository, or name its directory: `-I DIR`";
        match avro::Schema::parse_all(&schema.avro_texts(), false) {
            Ok(_) => Ok(schema),
            Err(error) => Err(InputError {
                location: schema.avro_location(error.at),
                help: (version.is_none() && error.message.contains(avro::NOT_DEFINED))
                    .then(|| help.to_owned()),
                ..InputError::new("syntax", label, error.message)
            }),
        }
    }

    /// Like [`avro_file`](Self::avro_file), but valid or not.
    pub(super) fn avro_text(label: &str, version: Option<u64>, files: Vec<AvroFile>) -> Self {
        Self::new(label, version, SchemaType::named("AVRO"), Data::AvroFiles(files))
    }

    /// A pair of schemas. The stored data is the length and the bytes of each (contract, section 8).
    pub fn key_value(label: &str, version: Option<u64>, key: Self, value: Self) -> Self {
        let mut bytes = Vec::new();
        for component in [&key, &value] {
            let data = component.data().unwrap_or_default();
            bytes.extend(u32::try_from(data.len()).unwrap_or(u32::MAX).to_be_bytes());
            bytes.extend_from_slice(data);
        }
        Self::new(label, version, SchemaType::KEY_VALUE, Data::KeyValue(bytes, Box::new([key, value])))
    }

    /// A root message of files that are not stored in a registry.
    pub(super) fn of_files(label: &str, version: Option<u64>, files: &Arc<FileSet>, root: MessageId) -> Self {
        Self::new(label, version, SchemaType::PROTOBUF_NATIVE, Data::Files(Arc::clone(files), root))
    }

    fn new(label: &str, version: Option<u64>, schema_type: SchemaType, data: Data) -> Self {
        let stored = Stored {
            schema_type,
            data,
            schema: OnceLock::new(),
            avro: OnceLock::new(),
            source_info: OnceLock::new(),
        };
        Self { version, label: label.to_owned(), stored: Arc::new(stored) }
    }

    /// The type of the schema.
    pub fn schema_type(&self) -> &SchemaType {
        &self.stored.schema_type
    }

    /// Key and value of a `KEY_VALUE` schema, with its version and label.
    pub fn components(&self) -> Option<&[Self; 2]> {
        match &self.stored.data {
            Data::KeyValue(_, components) => Some(components),
            _ => None,
        }
    }

    /// The stored bytes. `None` if the schema is not stored in a registry: only its client knows the bytes.
    pub fn data(&self) -> Option<&[u8]> {
        match &self.stored.data {
            Data::Native(bytes) | Data::Other(bytes) | Data::KeyValue(bytes, _) => Some(bytes),
            Data::Files(..) | Data::AvroFiles(..) => None,
        }
    }

    /// The SHA-256 of the stored bytes, if there are any.
    pub fn fingerprint(&self) -> Option<Fingerprint> {
        self.data().map(|bytes| Fingerprint(Sha256::digest(bytes).into()))
    }

    /// Whether both are the same schema for the registry: same type and same bytes.
    pub fn is_stored_as(&self, other: &Self) -> bool {
        self.schema_type() == other.schema_type() && self.data().is_some() && self.data() == other.data()
    }

    /// Whether nothing has to be compared: the stored bytes are the same, or all parsed files are equal.
    pub fn is_identical(&self, other: &Self) -> bool {
        match (&self.stored.data, &other.stored.data) {
            (Data::Files(one, root), Data::Files(another, other_root)) => {
                let (one, another) = (one.pool(), another.pool());
                one[*root].name == another[*other_root].name && (Arc::ptr_eq(one, another) || one == another)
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
    pub fn avro(&self) -> Result<Arc<avro::Schema>, Unreadable> {
        self.stored.avro.get_or_init(|| self.parse_avro(false).map(Arc::new)).clone()
    }

    /// Parses an Avro schema. Registration requires strict defaults.
    pub fn parse_avro(&self, strict_defaults: bool) -> Result<avro::Schema, Unreadable> {
        let texts = self.avro_texts();
        let Some(bytes) = texts.first() else {
            return Err(unreadable("not an Avro schema".to_owned(), None));
        };
        avro::Schema::parse_all(&texts, strict_defaults).map_err(|error| {
            let at = position(bytes, u32::try_from(error.at).unwrap_or(u32::MAX));
            let (line, column) = self
                .avro_location(error.at)
                .map_or((at.line, at.column), |at| (at.line as usize, at.column as usize));
            unreadable(format!("{} (line {line}, column {column})", error.message), None)
        })
    }

    pub(super) fn avro_files(&self) -> &[AvroFile] {
        if let Data::AvroFiles(files) = &self.stored.data { files } else { &[] }
    }

    fn avro_texts(&self) -> Vec<&[u8]> {
        match &self.stored.data {
            Data::Other(bytes) => vec![bytes],
            _ => self.avro_files().iter().map(|file| &*file.bytes).collect(),
        }
    }

    /// The file and line of an offset from [`avro::Schema::parse_all`]. Registry data has no positions.
    pub fn avro_location(&self, mut at: usize) -> Option<Location> {
        let mut files = self.avro_files();
        while let Some(rest) = at.checked_sub(files.first()?.bytes.len() + 1) {
            (at, files) = (rest, &files[1..]);
        }
        let AvroFile { path, bytes, lines } = &files[0];
        let start = u32::try_from(at).ok()?;
        let name = bytes.get(at..)?.iter().take_while(|byte| !b",:]}\n".contains(byte)).count();
        let span = Span { start, end: start + u32::try_from(name).ok()? };
        Some(Location::in_text(path, bytes, lines.get_or_init(|| Lines::new(bytes)), span))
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
            Data::Native(bytes) => reconstruct_native(bytes),
            Data::Files(files, root) => {
                let pool = files.pool();
                match &pool[pool[*root].file].error {
                    Some(error) => {
                        let unsupported = pool.files.iter().any(|file| file.language.is_some());
                        Err(Unreadable { unsupported, why: wording::shorten(error.to_string()) })
                    }
                    None => Ok(Schema::new(Arc::clone(pool), *root)),
                }
            }
            Data::Other(_) | Data::AvroFiles(..) | Data::KeyValue(..) => {
                let why = format!(
                    "a schema of type {} has no root message",
                    wording::cut(self.schema_type().name())
                );
                Err(Unreadable { unsupported: false, why })
            }
        });
        built.clone()
    }

    /// The position of a declaration, if it is known.
    pub fn locate(&self, part: ElementId) -> Option<Location> {
        match &self.stored.data {
            Data::Native(bytes) => {
                let place = self.reconstruct().ok()?.pool().descriptor_path(part);
                let set = || native::read(bytes).map(|envelope| envelope.set).unwrap_or_default();
                self.stored.source_info.get_or_init(|| SourceInfo::new(set())).locate(&place)
            }
            Data::Files(files, _) => files.locate(part),
            Data::Other(_) | Data::AvroFiles(..) | Data::KeyValue(..) => None,
        }
    }
}

fn reconstruct_native(bytes: &[u8]) -> Result<Schema, Unreadable> {
    let invalid = |why| unreadable(why, None);
    let envelope = native::read(bytes).map_err(invalid)?;
    let files = decode_set(&envelope.set)
        .map_err(|error| invalid(format!("`fileDescriptorSet` is not a valid descriptor set: {error}")))?;
    let files: Vec<Declarations> = files.iter().map(Declarations::of).collect();
    // Any file of the set counts, used or not.
    let unsupported = files.iter().find_map(Declarations::first_unsupported);
    let root_file = envelope.root_file.as_str();
    let (pool, _) = link(files, Some(root_file));
    let Some(file) = pool.file_named(root_file) else {
        return Err(unreadable(
            format!("the set has no root file `{}`", wording::cut(root_file)),
            unsupported,
        ));
    };
    if let Some(error) = &pool[file].error {
        return Err(unreadable(error.to_string(), unsupported));
    }
    let Some(root) = pool.find_root_in(file, &envelope.root_message) else {
        let why = format!("`{}` has no message `{}`", pool[file].name, wording::cut(&envelope.root_message));
        return Err(unreadable(why, unsupported));
    };
    Ok(Schema::new(Arc::new(pool), root))
}

fn unreadable(why: String, unsupported: Option<String>) -> Unreadable {
    let why = wording::shorten(why);
    match unsupported {
        Some(what) => {
            let what = wording::shorten(what);
            Unreadable { unsupported: true, why: format!("{why}; the contract does not cover {what}") }
        }
        None => Unreadable { unsupported: false, why },
    }
}

/// A registry's name for the type of a schema.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SchemaType(Cow<'static, str>);

/// All types of the broker.
const SCHEMA_TYPES: [&str; 26] = [
    "NONE",
    "STRING",
    "JSON",
    "PROTOBUF",
    "AVRO",
    "BOOLEAN",
    "INT8",
    "INT16",
    "INT32",
    "INT64",
    "FLOAT",
    "DOUBLE",
    "DATE",
    "TIME",
    "TIMESTAMP",
    "KEY_VALUE",
    "INSTANT",
    "LOCAL_DATE",
    "LOCAL_TIME",
    "LOCAL_DATE_TIME",
    "PROTOBUF_NATIVE",
    "EXTERNAL",
    "BYTES",
    "AUTO",
    "AUTO_CONSUME",
    "AUTO_PUBLISH",
];

impl SchemaType {
    /// A Protobuf schema as native schema data.
    pub const PROTOBUF_NATIVE: Self = Self(Cow::Borrowed("PROTOBUF_NATIVE"));
    /// A pair of schemas.
    pub const KEY_VALUE: Self = Self(Cow::Borrowed("KEY_VALUE"));
    /// A schema that only clients understand.
    pub const EXTERNAL: Self = Self(Cow::Borrowed("EXTERNAL"));
    /// Bytes without a schema.
    pub const BYTES: Self = Self(Cow::Borrowed("BYTES"));

    /// The type with this name, known or not.
    pub fn named(name: &str) -> Self {
        Self(Cow::Owned(name.to_owned()))
    }

    /// The type of the broker with this name. The error suggests one.
    pub(super) fn known(name: &str) -> Result<Self, String> {
        if SCHEMA_TYPES.contains(&name) {
            return Ok(Self::named(name));
        }
        let help = match wording::nearest(name, SCHEMA_TYPES.into_iter()) {
            Some(near) => format!("did you mean `{near}`?"),
            None => format!("the types are {}", SCHEMA_TYPES.join(", ")),
        };
        Err(format!("unknown schema type `{}`; {help}", wording::cut(name)))
    }

    /// The name in the registry.
    pub fn name(&self) -> &str {
        &self.0
    }

    /// Whether the values are JSON texts.
    pub fn is_json(&self) -> bool {
        self.name() == "JSON"
    }

    /// Whether this is the legacy type `PROTOBUF`, for which brokers have no checker by default.
    pub fn is_legacy(&self) -> bool {
        self.name() == "PROTOBUF"
    }

    /// The name as people write it.
    pub fn readable(&self) -> &str {
        match self.name() {
            "PROTOBUF_NATIVE" => "Protobuf",
            "PROTOBUF" => "legacy Protobuf",
            "AVRO" => "Avro",
            name => name,
        }
    }

    /// Whether schemas of this type are Avro schemas.
    pub fn is_avro(&self) -> bool {
        ["AVRO", "JSON", "PROTOBUF"].contains(&self.name())
    }

    /// Whether the type needs no schema, so that the stored data is empty.
    pub fn is_primitive(&self) -> bool {
        !self.is_avro()
            && !["PROTOBUF_NATIVE", "KEY_VALUE", "EXTERNAL", "BYTES", "NONE"].contains(&self.name())
    }
}

impl fmt::Display for SchemaType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

impl InputError {
    /// The error for stored data that is not a valid schema.
    pub(crate) fn not_rebuilt(schema: &StoredSchema, why: &Unreadable) -> Self {
        let version = schema.version.map_or_else(String::new, |number| format!("version {number} is "));
        let message = format!("{version}not a valid schema: {}", why.why);
        Self::new("invalid-schema", &schema.label, message)
    }
}
