//! What a schema is: types that refer to each other by index.

use std::sync::Arc;

use itertools::Itertools;
use strum::{EnumString, IntoStaticStr, VariantArray};

use super::json::{Json, Members, ParseError};

/// A parsed schema. Remembers the position of each declaration in its text.
#[derive(Clone, Debug)]
pub struct AvroSchema {
    pub(super) types: Vec<Type>,
    pub(super) root: TypeId,
    /// Whether its readers ignore aliases.
    pub(super) is_json: bool,
    /// The error of Avro for Java, if a name has a hyphen. Other registries allow that.
    pub hyphen_error: Option<ParseError>,
}

/// An index into [`AvroSchema::types`].
pub(super) type TypeId = usize;

#[derive(Clone, Debug)]
pub(super) struct Type {
    /// Where the name is, or else the type.
    pub(super) at: usize,
    /// Unknown keys, including logical types.
    pub(super) properties: Members,
    /// Records, enums and fixed types have a name.
    pub(super) name: Option<Name>,
    pub(super) kind: Kind,
}

#[derive(Clone, Debug)]
pub(super) struct Name {
    /// With the namespace. Shared, because renaming can give many types the same name.
    pub(super) full: Arc<str>,
    pub(super) aliases: Box<[Box<str>]>,
}

/// What a type is. A `Reference` is to a type that is defined later, and exists only while parsing.
#[derive(Clone, Debug, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub(super) enum Kind {
    Primitive(Primitive),
    Array(TypeId),
    Map(TypeId),
    Union(Box<[TypeId]>),
    Fixed(u32),
    Enum {
        symbols: Box<[Box<str>]>,
        default: Option<Box<str>>,
    },
    Record(Box<[Field]>),
    Reference(Box<str>),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub(super) enum Primitive {
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    String,
}

#[derive(Clone, Debug)]
pub(super) struct Field {
    /// Where the name is.
    pub(super) at: usize,
    pub(super) name: Arc<str>,
    pub(super) aliases: Box<[Box<str>]>,
    pub(super) target: TypeId,
    pub(super) default: Option<Json>,
    pub(super) order: Order,
    pub(super) properties: Members,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString)]
#[strum(ascii_case_insensitive)]
pub(super) enum Order {
    Ascending,
    Descending,
    Ignore,
}

impl AvroSchema {
    /// The schema as readers of JSON use it: they know neither aliases nor the defaults of enums.
    #[must_use]
    pub fn for_json(&self) -> Self {
        let mut schema = Self {
            is_json: true,
            ..self.clone()
        };
        for found in &mut schema.types {
            if let Kind::Enum { default, .. } = &mut found.kind {
                *default = None;
            }
        }
        schema
    }

    /// Whether the schema is a union at the top level.
    pub fn is_union(&self) -> bool {
        matches!(self.types[self.root].kind, Kind::Union(_))
    }

    /// The full name of a record, enum or fixed type at the top level.
    pub fn name(&self) -> Option<&str> {
        self.types[self.root].full_name()
    }

    /// A type as people write it: `int`, `shop.Money`, `null | string` or `array<int>`.
    pub(super) fn describe(&self, id: TypeId) -> String {
        let found = &self.types[id];
        match (&found.kind, found.full_name()) {
            (_, Some(name)) => name.to_owned(),
            (Kind::Array(items), _) => format!("array<{}>", self.describe(*items)),
            (Kind::Map(values), _) => format!("map<{}>", self.describe(*values)),
            (Kind::Union(members), _) if members.is_empty() => "empty union".to_owned(),
            (Kind::Union(members), _) => members
                .iter()
                .map(|member| self.describe(*member))
                .join(" | "),
            (kind, _) => kind.label().to_owned(),
        }
    }
}

impl Type {
    pub(super) fn full_name(&self) -> Option<&str> {
        self.name.as_ref().map(|name| &*name.full)
    }

    /// The name without the namespace.
    pub(super) fn short_name(&self) -> Option<&str> {
        self.full_name().map(|name| split_name(name).1)
    }

    pub(super) fn property(&self, key: &str) -> Option<&Json> {
        self.properties
            .iter()
            .find(|(name, _)| **name == *key)
            .map(|(_, value)| value)
    }
}

impl Kind {
    /// Those of an enum, and otherwise none.
    pub(super) fn symbols(&self) -> &[Box<str>] {
        if let Self::Enum { symbols, .. } = self {
            symbols
        } else {
            &[]
        }
    }

    /// Those of a union, and otherwise none.
    pub(super) fn members(&self) -> &[TypeId] {
        if let Self::Union(members) = self {
            members
        } else {
            &[]
        }
    }

    /// The fields of a record. Other types have none.
    pub(super) fn fields(&self) -> &[Field] {
        if let Self::Record(fields) = self {
            fields
        } else {
            &[]
        }
    }

    pub(super) fn fixed_size(&self) -> Option<u32> {
        if let Self::Fixed(size) = self {
            Some(*size)
        } else {
            None
        }
    }

    /// The types that this one is made of, in text order.
    pub(super) fn parts(&self) -> impl Iterator<Item = TypeId> {
        let only = if let Self::Array(part) | Self::Map(part) = self {
            Some(*part)
        } else {
            None
        };
        self.members()
            .iter()
            .copied()
            .chain(self.fields().iter().map(|field| field.target))
            .chain(only)
    }

    pub(super) fn label(&self) -> &'static str {
        if let Self::Primitive(primitive) = self {
            primitive.name()
        } else {
            self.into()
        }
    }
}

impl Primitive {
    pub(super) fn name(self) -> &'static str {
        self.into()
    }

    /// Whether a reader with the other type accepts these values, too.
    pub(super) fn promotes_to(self, other: Self) -> bool {
        use Primitive::{Bytes, Double, Float, Int, Long, String};
        let is_wider = matches!(
            (self, other),
            (Int, Long) | (Int | Long, Float) | (Int | Long | Float, Double)
        );
        is_wider || matches!((self, other), (String, Bytes) | (Bytes, String))
    }
}

/// The namespace of a full name, and the rest.
pub(super) fn split_name(name: &str) -> (&str, &str) {
    name.rsplit_once('.').unwrap_or(("", name))
}
