//! A schema, its types and their fields.
//!
//! Records can be recursive, so the types form a graph rather than a tree. They are stored in one
//! list and refer to each other by index.

use std::sync::Arc;

use strum::{Display, EnumString, IntoStaticStr, VariantArray};

use crate::lang::avro::compiler::error::ParseError;
use crate::lang::json::{JsonMember, JsonNode, JsonValue};
use crate::model::{OldNew, WriterReader};
use crate::wording::simple_name;

/// A parsed schema, including the source offset of each declaration.
#[derive(Clone, Debug)]
pub struct AvroSchema {
    pub types: Vec<AvroType>,
    pub root: TypeId,
    /// Whether this is a JSON reader's view of the schema. See [`Self::for_json`].
    pub is_json: bool,
    /// The error that Avro for Java raises if a name contains a hyphen. Some registries allow
    /// hyphens.
    pub hyphen_error: Option<ParseError>,
}

/// An index into [`AvroSchema::types`].
pub type TypeId = usize;

impl AvroSchema {
    /// Returns the schema as seen by JSON readers, which ignore aliases and enum defaults.
    #[must_use]
    pub fn for_json(&self) -> Self {
        let mut schema = self.clone();
        schema.is_json = true;
        for avro_type in &mut schema.types {
            if let AvroKind::Enum { default, .. } = &mut avro_type.kind {
                *default = None;
            }
        }
        schema
    }

    /// Returns whether the root type is a union.
    pub fn is_union(&self) -> bool {
        self.types[self.root].kind.is_union()
    }

    /// Returns the full name of the root type, if it is a record, enum or fixed type.
    pub fn name(&self) -> Option<&str> {
        self.types[self.root].full_name()
    }

    /// Returns whether any type or field has an alias.
    pub fn has_aliases(&self) -> bool {
        self.types.iter().any(|declared| {
            let of_type = declared.name.iter().map(|name| &name.aliases);
            let of_fields = declared.kind.fields().iter().map(|field| &field.aliases);
            of_type.chain(of_fields).any(|aliases| !aliases.is_empty())
        })
    }

    pub fn find_type(&self, full_name: &str) -> Option<&AvroType> {
        let mut types = self.types.iter();
        types.find(|avro_type| avro_type.full_name() == Some(full_name))
    }

    /// Returns `None` for any other kind of declaration.
    pub fn field(&self, declaration: AvroDeclaration) -> Option<&AvroField> {
        let AvroDeclaration::Field { record, index } = declaration else {
            return None;
        };
        self.types[record].kind.fields().get(index)
    }

    /// Returns the members of a union, or else the type itself.
    pub fn alternatives(&self, id: TypeId) -> impl Iterator<Item = TypeId> + Clone {
        let kind = &self.types[id].kind;
        kind.members()
            .iter()
            .copied()
            .chain((!kind.is_union()).then_some(id))
    }

    /// Returns the named types in a type, including itself, without descending into records.
    pub fn named_types_in(&self, id: TypeId) -> Vec<TypeId> {
        let mut named = Vec::new();
        let mut pending = vec![id];
        while let Some(id) = pending.pop() {
            match self.types[id].name {
                Some(_) => named.push(id),
                None => pending.extend(self.types[id].kind.parts()),
            }
        }
        named
    }

    /// Remaps every type ID, including the root, through `new_id`.
    pub fn replace_ids(&mut self, new_id: impl Fn(TypeId) -> TypeId) {
        self.root = new_id(self.root);
        for avro_type in &mut self.types {
            match &mut avro_type.kind {
                AvroKind::Array(part) | AvroKind::Map(part) => *part = new_id(*part),
                AvroKind::Union(members) => {
                    for member in members {
                        *member = new_id(*member);
                    }
                }
                AvroKind::Record(fields) => {
                    for field in fields {
                        field.type_id = new_id(field.type_id);
                    }
                }
                _ => {}
            }
        }
    }
}

impl<'a> OldNew<&'a AvroSchema> {
    /// Looks up a type in each of the versions.
    pub fn types(self, ids: OldNew<TypeId>) -> OldNew<&'a AvroType> {
        self.zip(ids).map(|(schema, id)| &schema.types[id])
    }

    /// Returns the element name for a change to the root type.
    pub fn top_level_name(self) -> String {
        if self.old.is_union() || self.new.is_union() {
            return "top-level union".to_owned();
        }
        self.new.describe(self.new.root)
    }
}

impl<'a> WriterReader<&'a AvroSchema> {
    /// Looks up a type in each of the schemas.
    pub fn types(self, ids: WriterReader<TypeId>) -> WriterReader<&'a AvroType> {
        self.zip(ids).map(|(schema, id)| &schema.types[id])
    }
}

/// An editable element in one version of a schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum AvroDeclaration {
    /// The schema as a whole. Like a field, it has a type.
    Schema,
    /// A record, an enum or a fixed type.
    Type(TypeId),
    Field {
        record: TypeId,
        index: usize,
    },
    /// An enum symbol.
    Symbol,
}

#[derive(Clone, Debug)]
pub struct AvroType {
    /// The byte offset of the type's name or, if it has none, of the type itself.
    pub offset: usize,
    /// Keys that the parser does not interpret, including logical type attributes.
    pub properties: Box<[JsonMember]>,
    /// Keys that Avro reserves but ignores for equality: `doc`, and any reserved key that this kind
    /// of type does not use.
    pub annotations: Box<[JsonMember]>,
    /// Whether this is a record declared as `error`. Ignored for equality.
    pub is_error: bool,
    /// Only records, enums and fixed types have a name.
    pub name: Option<DeclaredName>,
    pub kind: AvroKind,
}

impl AvroType {
    /// Returns the name with its namespace, such as `shop.Order`.
    pub fn full_name(&self) -> Option<&str> {
        self.name.as_ref().map(|name| &*name.full)
    }

    /// Returns the name without its namespace, such as `Order`.
    pub fn short_name(&self) -> Option<&str> {
        self.full_name().map(simple_name)
    }

    pub fn has_alias(&self, full_name: &str) -> bool {
        let Some(name) = &self.name else {
            return false;
        };
        name.aliases.iter().any(|alias| alias.as_ref() == full_name)
    }

    /// Returns the label that identifies a union member: its full name, or its keyword if unnamed.
    pub fn label(&self) -> &str {
        self.full_name().unwrap_or(self.kind.keyword())
    }

    /// Returns whether this is a primitive that can be promoted to the different primitive
    /// `reader`.
    pub fn promotes_to(&self, reader: &Self) -> bool {
        match (&self.kind, &reader.kind) {
            (AvroKind::Primitive(writer), AvroKind::Primitive(reader)) => {
                writer.promotes_to(*reader)
            }
            _ => false,
        }
    }

    pub fn logical_type(&self) -> Option<&str> {
        self.property("logicalType")?.value.as_str()
    }

    /// Returns the digits of a property, or `0` if it is missing or not an integer.
    pub fn integer_property(&self, key: &str) -> &str {
        match self.property(key).map(|node| &node.value) {
            Some(JsonValue::Integer(digits)) => digits,
            _ => "0",
        }
    }

    /// Returns the value of a key such as `logicalType`.
    pub fn property(&self, key: &str) -> Option<&JsonNode> {
        let property = self.properties.iter().find(|member| *member.key == *key)?;
        Some(&property.node)
    }
}

/// The name of a record, enum or fixed type, and its aliases.
#[derive(Clone, Debug)]
pub struct DeclaredName {
    /// The name with its namespace. Shared, because renaming can give many types the same name.
    pub full: Arc<str>,
    /// The other full names under which a reader accepts this type.
    pub aliases: Box<[Box<str>]>,
}

/// The kind of a type and its contents.
#[derive(Clone, Debug, IntoStaticStr)]
#[strum(serialize_all = "lowercase")]
pub enum AvroKind {
    Primitive(Primitive),
    /// An array, with the type of its items.
    Array(TypeId),
    /// A map, with the type of its values. Keys are always strings.
    Map(TypeId),
    Union(Box<[TypeId]>),
    /// A fixed type, with its size in bytes.
    Fixed(u32),
    Enum {
        symbols: Box<[Box<str>]>,
        /// The symbol that a reader substitutes for an unknown symbol.
        default: Option<Box<str>>,
    },
    Record(Box<[AvroField]>),
    /// A forward or recursive reference, by full name. After linking, only
    /// [unresolved](AvroType::is_unresolved) references remain in use.
    Reference(Box<str>),
}

impl AvroKind {
    /// Returns the schema keyword for this kind, such as `int`, `array` or `record`.
    pub fn keyword(&self) -> &'static str {
        match self {
            Self::Primitive(primitive) => primitive.name(),
            _ => self.into(),
        }
    }

    pub fn is_null(&self) -> bool {
        matches!(self, Self::Primitive(Primitive::Null))
    }

    /// Returns the type of an array's items or a map's values.
    pub fn item_type(&self) -> Option<TypeId> {
        match self {
            Self::Array(item) | Self::Map(item) => Some(*item),
            _ => None,
        }
    }

    pub fn is_record(&self) -> bool {
        matches!(self, Self::Record(_))
    }

    pub fn is_union(&self) -> bool {
        matches!(self, Self::Union(_))
    }

    /// Returns a record's field names or an enum's symbols.
    pub fn member_names(&self) -> impl Iterator<Item = &str> {
        let fields = self.fields().iter().map(|field| &*field.name);
        fields.chain(self.symbols().iter().map(|symbol| &**symbol))
    }

    /// Returns a record's fields, or an empty slice for other kinds.
    pub fn fields(&self) -> &[AvroField] {
        match self {
            Self::Record(fields) => fields,
            _ => &[],
        }
    }

    /// Returns a union's members, or an empty slice for other kinds.
    pub fn members(&self) -> &[TypeId] {
        match self {
            Self::Union(members) => members,
            _ => &[],
        }
    }

    /// Returns an enum's symbols, or an empty slice for other kinds.
    pub fn symbols(&self) -> &[Box<str>] {
        match self {
            Self::Enum { symbols, .. } => symbols,
            _ => &[],
        }
    }

    pub fn default_symbol(&self) -> Option<&str> {
        match self {
            Self::Enum { default, .. } => default.as_deref(),
            _ => None,
        }
    }

    /// Returns the size of a fixed type in bytes, and `None` for other kinds.
    pub fn fixed_size(&self) -> Option<u32> {
        match self {
            Self::Fixed(size) => Some(*size),
            _ => None,
        }
    }

    /// Describes a fixed type by its size, as in `fixed(16)`.
    pub fn describe_size(&self) -> String {
        format!("fixed({})", self.fixed_size().unwrap_or_default())
    }

    /// Returns the direct child types in source order: array items, map values, union members or
    /// field types.
    pub fn parts(&self) -> impl Iterator<Item = TypeId> {
        let contents = match self {
            Self::Array(part) | Self::Map(part) => std::slice::from_ref(part),
            _ => self.members(),
        };
        let field_types = self.fields().iter().map(|field| field.type_id);
        contents.iter().copied().chain(field_types)
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, IntoStaticStr, VariantArray)]
#[strum(serialize_all = "lowercase")]
pub enum Primitive {
    Null,
    Boolean,
    Int,
    Long,
    Float,
    Double,
    Bytes,
    String,
}

impl Primitive {
    pub fn name(self) -> &'static str {
        self.into()
    }

    /// Returns whether this type can be promoted to `reader`. A type does not promote to itself.
    pub fn promotes_to(self, reader: Self) -> bool {
        match self {
            Self::Int => matches!(reader, Self::Long | Self::Float | Self::Double),
            Self::Long => matches!(reader, Self::Float | Self::Double),
            Self::Float => reader == Self::Double,
            Self::String => reader == Self::Bytes,
            Self::Bytes => reader == Self::String,
            Self::Null | Self::Boolean | Self::Double => false,
        }
    }
}

#[derive(Clone, Debug)]
pub struct AvroField {
    /// The byte offset of the field's name.
    pub offset: usize,
    pub name: Arc<str>,
    pub aliases: Box<[Box<str>]>,
    pub type_id: TypeId,
    /// The value used when the field is missing from the writer. Not guaranteed to match the type.
    pub default: Option<JsonNode>,
    pub order: FieldOrder,
    /// Keys that the parser does not interpret.
    pub properties: Box<[JsonMember]>,
    /// The field's `doc`, if any. Ignored for equality.
    pub annotations: Box<[JsonMember]>,
}

/// How a field affects the sort order of records.
#[derive(Clone, Copy, Debug, PartialEq, Eq, EnumString, Display)]
#[strum(ascii_case_insensitive, serialize_all = "lowercase")]
pub enum FieldOrder {
    Ascending,
    Descending,
    Ignore,
}

/// Returns everything before the last dot, or an empty string if there is no dot.
pub fn namespace_of(full_name: &str) -> &str {
    match full_name.rsplit_once('.') {
        Some((namespace, _)) => namespace,
        None => "",
    }
}
