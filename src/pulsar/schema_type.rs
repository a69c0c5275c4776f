//! The types of schemas in a registry. The type decides which rules the broker applies.

use std::borrow::Cow;
use std::fmt;

use crate::wording;

/// A registry's name for the type of a schema.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct SchemaType(Cow<'static, str>);

/// All types of the broker.
const SCHEMA_TYPES: &str = "NONE, STRING, JSON, PROTOBUF, AVRO, BOOLEAN, INT8, INT16, INT32, INT64, FLOAT, DOUBLE, DATE, \
    TIME, TIMESTAMP, KEY_VALUE, INSTANT, LOCAL_DATE, LOCAL_TIME, LOCAL_DATE_TIME, PROTOBUF_NATIVE, EXTERNAL, BYTES, AUTO, \
    AUTO_CONSUME, AUTO_PUBLISH";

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

    /// The type of the broker with this name. The error lists them.
    pub fn known(name: &str) -> Result<Self, String> {
        let error = || {
            format!(
                "unknown schema type `{}`; the types are {SCHEMA_TYPES}",
                wording::cut(name)
            )
        };
        SCHEMA_TYPES
            .split(", ")
            .find(|known| *known == name)
            .map(Self::named)
            .ok_or_else(error)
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
