//! Pulsar schema types, which determine the rules the broker applies.

use std::borrow::Cow;
use std::fmt;

use crate::lang::avro::AvroEncoding;
use crate::wording;

/// All schema types known to the broker.
const KNOWN_TYPES: &[&str] = &[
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

/// A registry's name for the type of a schema, such as `AVRO`.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SchemaType(Cow<'static, str>);

impl SchemaType {
    /// A Protobuf schema as native schema data.
    pub const PROTOBUF_NATIVE: Self = Self(Cow::Borrowed("PROTOBUF_NATIVE"));
    /// An Avro schema for values in Avro's binary encoding.
    pub const AVRO: Self = Self(Cow::Borrowed("AVRO"));
    /// A pair of schemas.
    pub const KEY_VALUE: Self = Self(Cow::Borrowed("KEY_VALUE"));
    /// A schema that only clients understand.
    pub const EXTERNAL: Self = Self(Cow::Borrowed("EXTERNAL"));
    /// Bytes without a schema.
    pub const BYTES: Self = Self(Cow::Borrowed("BYTES"));

    /// Creates a type without checking that the broker recognizes it.
    pub fn named(name: &str) -> Self {
        Self(Cow::Owned(name.to_owned()))
    }

    /// Parses a type known to the broker. The error lists the valid types.
    pub fn known(name: &str) -> Result<Self, String> {
        if KNOWN_TYPES.contains(&name) {
            return Ok(Self::named(name));
        }

        let name = wording::cut(name);
        let types = KNOWN_TYPES.join(", ");
        Err(format!(
            "unknown schema type `{name}`; expected one of {types}"
        ))
    }

    pub fn name(&self) -> &str {
        &self.0
    }

    /// Whether this is `PROTOBUF_NATIVE`, whose data contains Protobuf descriptors.
    pub fn is_native(&self) -> bool {
        *self == Self::PROTOBUF_NATIVE
    }

    /// Returns the value encoding, or `None` if this type does not use Avro schemas.
    pub fn avro_encoding(&self) -> Option<AvroEncoding> {
        match self.name() {
            "AVRO" | "PROTOBUF" => Some(AvroEncoding::Binary),
            "JSON" => Some(AvroEncoding::Json),
            _ => None,
        }
    }

    /// Whether this is the legacy type `PROTOBUF`, for which brokers have no checker by default.
    pub fn is_legacy(&self) -> bool {
        self.name() == "PROTOBUF"
    }

    /// Whether this type uses Avro schemas, regardless of the value encoding.
    pub fn is_avro(&self) -> bool {
        self.avro_encoding().is_some()
    }

    /// Whether the type has no schema definition, and therefore nothing to evolve.
    pub fn is_primitive(&self) -> bool {
        let may_have_data = matches!(
            self.name(),
            "PROTOBUF_NATIVE" | "KEY_VALUE" | "EXTERNAL" | "BYTES" | "NONE"
        );
        !self.is_avro() && !may_have_data
    }

    /// Whether the broker treats `data` as an empty definition, as required for primitive types.
    pub fn is_empty_definition(&self, data: &[u8]) -> bool {
        // The Python client sends a missing definition as JSON `null`.
        data.is_empty() || (self.name() == "STRING" && data == b"null")
    }
}

impl fmt::Display for SchemaType {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str(self.name())
    }
}
