//! Turns schema JSON into a list of types, running every check that does not depend on later
//! definitions.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::mem;
use std::sync::Arc;

use itertools::Itertools;
use strum::VariantArray as _;

use super::form::{AvroForm, AvroImport, AvroText, WrittenFile, WrittenProtocol};
use super::header::{AvroHeader, AvroMessage, AvroProtocol};
use super::link::UnlinkedSchema;
use super::object::{LocatedString, SchemaObject};
use super::{idl, java};
use crate::lang::avro::compiler::error::ParseError;
use crate::lang::avro::compiler::schema::{
    AvroField, AvroKind, AvroSchema, AvroType, DeclaredName, FieldOrder, Primitive, TypeId,
    namespace_of,
};
use crate::lang::json::{self, JsonMember, JsonNode, JsonValue};
use crate::wording::{self, simple_name};

/// Keys that are never treated as properties, even on a kind of type that does not use them.
const TYPE_KEYS: [&str; 10] = [
    "aliases",
    "doc",
    "fields",
    "items",
    "name",
    "namespace",
    "size",
    "symbols",
    "type",
    "values",
];

/// The maximum size of a fixed type, equal to Java's maximum array length.
const MAX_FIXED_SIZE: u32 = 2_147_483_639;

/// The maximum combined length of all full names. Types inherit namespaces, so the total can grow
/// faster than the input.
const MAX_NAME_BYTES: usize = 100_000_000;

/// Parses the types in all sources without resolving forward references.
///
/// The first source provides the root. Offsets are assigned as if all sources were joined by
/// newlines.
pub(super) fn parse_unlinked(texts: &[AvroText<'_>]) -> Result<UnlinkedSchema, ParseError> {
    let mut parser = AvroParser::new();
    let mut imports = Vec::new();
    let mut header = None;

    let mut start = 0;
    for (index, text) in texts.iter().enumerate() {
        let file = read(*text, start)?;
        let parsed = parser.parse_file(file, text.form, start)?;
        if index == 0 {
            parser.schema.root = parsed.root;
            imports = parsed.imports;
            header = parsed.header;
        }
        start += text.bytes.len() + "\n".len();
    }

    Ok(UnlinkedSchema {
        schema: parser.schema,
        definitions: parser.definitions,
        unqualified: parser.unqualified,
        imports,
        header,
    })
}

/// Parses the syntax of a source that begins at offset `start`.
fn read(text: AvroText<'_>, start: usize) -> Result<WrittenFile, ParseError> {
    match text.form {
        AvroForm::Schema => Ok(WrittenFile::of_schema(read_json(text.bytes, start)?)),
        AvroForm::Protocol => WrittenFile::of_protocol(read_json(text.bytes, start)?),
        AvroForm::Idl => idl::parse(text.bytes, start),
    }
}

fn read_json(bytes: &[u8], start: usize) -> Result<JsonNode, ParseError> {
    let text = str::from_utf8(bytes)
        .map_err(|error| ParseError::new(start + error.valid_up_to(), "not UTF-8"))?;
    Ok(json::parse(text, start)?)
}

/// The remainder of a file after its types have been added to the schema.
struct ParsedAvroFile {
    /// The file's main schema.
    root: TypeId,
    imports: Vec<AvroImport>,
    header: Option<AvroHeader>,
}

/// Parses types into a schema.
///
/// A `namespace` parameter is the enclosing record's namespace, or empty if there is none.
struct AvroParser {
    schema: AvroSchema,
    /// The complete types, by full name. A record is complete after its last field.
    definitions: HashMap<Arc<str>, TypeId>,
    /// See [`UnlinkedSchema::unqualified`].
    unqualified: HashMap<String, String>,
    /// The total length of all full names so far.
    name_bytes: usize,
}

impl AvroParser {
    /// Creates a parser whose schema contains only the primitive types.
    fn new() -> Self {
        let mut parser = Self {
            schema: AvroSchema {
                types: Vec::new(),
                root: 0,
                is_json: false,
                hyphen_error: None,
            },
            definitions: HashMap::new(),
            unqualified: HashMap::new(),
            name_bytes: 0,
        };

        // Primitives come first, so that `primitive as TypeId` is their ID. All uses of a primitive
        // share that ID, so they have no meaningful offset.
        let offset = 0;
        for &primitive in Primitive::VARIANTS {
            parser.add_plain_type(offset, AvroKind::Primitive(primitive));
        }
        parser
    }

    /// Parses a type in any of its three forms: a name, a union or an object.
    fn parse_type(&mut self, node: JsonNode, namespace: &str) -> Result<TypeId, ParseError> {
        let JsonNode { offset, value } = node;
        match value {
            JsonValue::String(name) => self.parse_reference(&name, namespace, offset),
            JsonValue::Array(members) => self.parse_union(members, namespace, offset),
            JsonValue::Object(members) => {
                self.parse_object(SchemaObject::new(offset, members), namespace)
            }
            _ => Err(ParseError::new(
                offset,
                "a type must be a string, an array or an object",
            )),
        }
    }

    /// Resolves a name such as `int` or `shop.Order`. Returns a new placeholder if the definition
    /// is still in progress or comes later.
    fn parse_reference(
        &mut self,
        name: &str,
        namespace: &str,
        offset: usize,
    ) -> Result<TypeId, ParseError> {
        if let Ok(primitive) = name.parse::<Primitive>() {
            return Ok(primitive as TypeId);
        }

        // Use a dotted name as is. `qualify` would drop the dot in `.Order`, but Avro only does
        // that in definitions and never resolves such a reference.
        let full_name = if name.contains('.') {
            name.into()
        } else {
            self.qualify(name, namespace, offset)?
        };

        // A type in the enclosing namespace shadows a type with no namespace.
        if let Some(&id) = self.definitions.get(&*full_name) {
            return Ok(id);
        }
        if let Some(&id) = self.definitions.get(name) {
            return Ok(id);
        }
        if *full_name != *name {
            self.unqualified
                .insert(full_name.to_string(), name.to_owned());
        }
        Ok(self.add_plain_type(offset, AvroKind::Reference(full_name)))
    }

    /// Parses a union such as `["null", "string"]`.
    fn parse_union(
        &mut self,
        members: Box<[JsonNode]>,
        namespace: &str,
        offset: usize,
    ) -> Result<TypeId, ParseError> {
        let mut member_ids = Vec::with_capacity(members.len());
        for member in members {
            if matches!(member.value, JsonValue::Array(_)) {
                let message = "a union cannot contain another union";
                return Err(ParseError::new(member.offset, message));
            }
            member_ids.push(self.parse_type(member, namespace)?);
        }
        Ok(self.add_plain_type(offset, AvroKind::Union(member_ids.into())))
    }

    /// Parses a type that is written as an object, such as `{"type": "array", "items": "int"}`.
    fn parse_object(
        &mut self,
        mut object: SchemaObject,
        namespace: &str,
    ) -> Result<TypeId, ParseError> {
        let keyword = object.take_string("type")?.text;
        let kind = match &*keyword {
            "record" | "error" | "enum" | "fixed" => {
                return self.parse_named_type(&keyword, object, namespace);
            }
            "array" => {
                let items = object.take_required("items")?;
                AvroKind::Array(self.parse_type(items, namespace)?)
            }
            "map" => {
                let values = object.take_required("values")?;
                AvroKind::Map(self.parse_type(values, namespace)?)
            }
            name => match name.parse() {
                Ok(primitive) => AvroKind::Primitive(primitive),
                // Avro ignores the other keys of a reference.
                Err(_) => return self.parse_reference(name, namespace, object.offset),
            },
        };

        Ok(self.add_type(AvroType {
            offset: object.offset,
            annotations: object.take_all(&TYPE_KEYS),
            properties: object.into_properties(),
            is_error: false,
            name: None,
            kind,
        }))
    }

    /// Parses the definition of a record, enum or fixed type. `keyword` is the object's `type`.
    fn parse_named_type(
        &mut self,
        keyword: &str,
        mut object: SchemaObject,
        namespace: &str,
    ) -> Result<TypeId, ParseError> {
        let written_name = object.take_string("name")?;
        let name = self.parse_declared_name(&written_name, &mut object, namespace)?;
        let full_name = Arc::clone(&name.full);

        let kind = match keyword {
            "enum" => self.parse_enum(&mut object)?,
            "fixed" => AvroKind::Fixed(take_fixed_size(&mut object)?),
            _ => self.parse_record(&mut object, &full_name)?,
        };

        let id = self.add_type(AvroType {
            offset: written_name.offset,
            annotations: object.take_all(&TYPE_KEYS),
            properties: object.into_properties(),
            is_error: keyword == "error",
            name: Some(name),
            kind,
        });
        self.define(&full_name, id, written_name.offset)?;
        Ok(id)
    }

    /// Registers a completed definition so that later references resolve to it.
    ///
    /// A name can be defined twice only if both definitions are equal.
    fn define(
        &mut self,
        full_name: &Arc<str>,
        id: TypeId,
        offset: usize,
    ) -> Result<(), ParseError> {
        let first = *self.definitions.entry(Arc::clone(full_name)).or_insert(id);
        if first != id && !self.schema.are_equal_types(first, id) {
            let name = wording::cut(full_name);
            let message = format!("`{name}` is already defined differently");
            return Err(ParseError::new(offset, message));
        }
        Ok(())
    }

    /// Builds the full name and the aliases of a type from its `name` and the rest of its object.
    fn parse_declared_name(
        &mut self,
        name: &LocatedString,
        object: &mut SchemaObject,
        enclosing_namespace: &str,
    ) -> Result<DeclaredName, ParseError> {
        let offset = name.offset;

        // A `namespace` that is not a string is ignored.
        let namespace_node = object.take("namespace");
        let namespace = namespace_node
            .as_ref()
            .and_then(|node| node.value.as_str())
            .unwrap_or(enclosing_namespace);

        let full_name = self.qualify(&name.text, namespace, offset)?;
        self.check_name(&full_name, NameRole::Type, offset)?;
        if full_name.parse::<Primitive>().is_ok() {
            let message = format!("`{full_name}` is the name of a primitive type");
            return Err(ParseError::new(offset, message));
        }

        let mut aliases = object.take_aliases()?;
        for alias in &mut aliases {
            // Avro does not check the namespace of an alias.
            self.check_name(simple_name(alias), NameRole::Alias, offset)?;
            *alias = self.qualify(alias, namespace_of(&full_name), offset)?;
        }

        Ok(DeclaredName {
            full: full_name.into(),
            aliases: aliases.into(),
        })
    }

    fn parse_enum(&mut self, object: &mut SchemaObject) -> Result<AvroKind, ParseError> {
        let mut symbols = Vec::new();
        let mut seen = HashSet::new();
        for JsonNode { offset, value } in object.take_array("symbols")? {
            let JsonValue::String(symbol) = value else {
                return Err(ParseError::new(offset, "a symbol must be a string"));
            };
            self.check_name(&symbol, NameRole::Symbol, offset)?;
            if !seen.insert(symbol.clone()) {
                let message = format!("symbol `{}` is defined twice", wording::cut(&symbol));
                return Err(ParseError::new(offset, message));
            }
            symbols.push(symbol);
        }

        Ok(AvroKind::Enum {
            symbols: symbols.into(),
            default: take_default_symbol(object, &seen)?,
        })
    }

    fn parse_record(
        &mut self,
        object: &mut SchemaObject,
        full_name: &str,
    ) -> Result<AvroKind, ParseError> {
        let mut fields = Vec::new();
        let mut seen = HashSet::new();
        for node in object.take_array("fields")? {
            let field = self.parse_field(node, namespace_of(full_name))?;

            // Findings qualify a field with its record, as in `shop.Order.amount`, so charge for
            // the record's name once per field.
            self.count_name_bytes(full_name.len(), field.offset)?;

            if !seen.insert(Arc::clone(&field.name)) {
                let message = format!("field `{}` is defined twice", wording::cut(&field.name));
                return Err(ParseError::new(field.offset, message));
            }
            fields.push(field);
        }
        Ok(AvroKind::Record(fields.into()))
    }

    /// Parses a field such as `{"name": "id", "type": "long", "default": 0}`.
    fn parse_field(&mut self, node: JsonNode, namespace: &str) -> Result<AvroField, ParseError> {
        let JsonValue::Object(members) = node.value else {
            return Err(ParseError::new(node.offset, "a field must be an object"));
        };
        let mut object = SchemaObject::new(node.offset, members);

        let name = object.take_string("name")?;
        self.check_name(&name.text, NameRole::Field, name.offset)?;

        let type_id = self.parse_type(object.take_required("type")?, namespace)?;
        let default = take_field_default(&mut object, &self.schema.types[type_id].kind)?;
        let order = take_field_order(&mut object)?;
        let aliases = object.take_aliases()?;

        Ok(AvroField {
            offset: name.offset,
            name: name.text.into(),
            aliases: aliases.into(),
            type_id,
            default,
            order,
            annotations: object.take_all(&["doc"]),
            properties: object.into_properties(),
        })
    }

    /// Fails if a name is invalid.
    ///
    /// Hyphens are accepted, because only some registries reject them. The error for the first
    /// hyphenated name is stored in the schema instead.
    fn check_name(&mut self, name: &str, role: NameRole, offset: usize) -> Result<(), ParseError> {
        if !role.allows(name) {
            return Err(role.invalid_name_error(name, offset));
        }
        if self.schema.hyphen_error.is_none() && name.contains('-') {
            self.schema.hyphen_error = Some(role.invalid_name_error(name, offset));
        }
        Ok(())
    }

    /// Returns the full name for `name`. The namespace applies only if the name has no dot, and
    /// `.Order` means `Order` with no namespace.
    ///
    /// Fails if the result pushes the total past [`MAX_NAME_BYTES`].
    fn qualify(
        &mut self,
        name: &str,
        namespace: &str,
        offset: usize,
    ) -> Result<Box<str>, ParseError> {
        let full_name = match name.rsplit_once('.') {
            Some(("", short_name)) => short_name.to_owned(),
            None if !namespace.is_empty() => format!("{namespace}.{name}"),
            _ => name.to_owned(),
        };
        self.count_name_bytes(full_name.len(), offset)?;
        Ok(full_name.into())
    }

    /// Adds the length of a name to the total, and fails if that exceeds [`MAX_NAME_BYTES`].
    fn count_name_bytes(&mut self, length: usize, offset: usize) -> Result<(), ParseError> {
        self.name_bytes += length;
        if self.name_bytes > MAX_NAME_BYTES {
            return Err(ParseError::new(offset, "the combined names are too long"));
        }
        Ok(())
    }

    /// Adds a type that has neither a name nor properties.
    fn add_plain_type(&mut self, offset: usize, kind: AvroKind) -> TypeId {
        self.add_type(AvroType {
            offset,
            annotations: Box::default(),
            properties: Box::default(),
            is_error: false,
            name: None,
            kind,
        })
    }

    fn add_type(&mut self, avro_type: AvroType) -> TypeId {
        let id = self.schema.types.len();
        self.schema.types.push(avro_type);
        id
    }
}

/// File-level and protocol parsing.
impl AvroParser {
    /// Adds the types in a file that begins at offset `start`, and determines its main schema.
    fn parse_file(
        &mut self,
        file: WrittenFile,
        form: AvroForm,
        start: usize,
    ) -> Result<ParsedAvroFile, ParseError> {
        let namespace = &file.namespace;
        let declared = self.parse_declared_types(file.types, namespace)?;
        let protocol = match file.protocol {
            Some(protocol) => Some(self.parse_protocol(protocol, namespace)?),
            None => None,
        };

        // Without a `schema` statement, the root is the only declared type, or a union of all of
        // them.
        let schema_offset = file.schema.as_ref().map(|node| node.offset);
        let root = match (file.schema, &*declared) {
            (Some(node), _) => self.parse_type(node, namespace)?,
            (None, &[only]) => only,
            (None, _) => self.add_plain_type(start, AvroKind::Union(declared)),
        };

        let header = if !form.is_collection() {
            None
        } else if let Some(protocol) = protocol {
            Some(AvroHeader::Protocol(protocol))
        } else if let Some(offset) = schema_offset {
            let json = self.schema.type_to_json(root);
            Some(AvroHeader::Schema { offset, json })
        } else {
            Some(AvroHeader::Empty)
        };
        Ok(ParsedAvroFile {
            root,
            imports: file.imports,
            header,
        })
    }

    /// Parses a collection's top-level types. If a name is defined twice, only its first definition
    /// is returned.
    fn parse_declared_types(
        &mut self,
        nodes: Vec<JsonNode>,
        namespace: &str,
    ) -> Result<Box<[TypeId]>, ParseError> {
        let mut declared = Vec::new();
        for node in nodes {
            let offset = node.offset;
            let id = self.parse_type(node, namespace)?;
            let Some(name) = self.schema.types[id].full_name() else {
                return Err(ParseError::new(
                    offset,
                    "a protocol can only list named types",
                ));
            };
            declared.push(self.definitions[name]);
        }
        Ok(declared.into_iter().unique().collect())
    }

    fn parse_protocol(
        &mut self,
        protocol: WrittenProtocol,
        namespace: &str,
    ) -> Result<AvroProtocol, ParseError> {
        let offset = protocol.name.offset;
        let full_name = self.qualify(&protocol.name.text, namespace, offset)?;

        // If two messages share a name, Avro keeps the last.
        let mut messages = BTreeMap::new();
        for JsonMember { key, node, .. } in protocol.messages {
            // Findings qualify a message with its protocol's name.
            self.count_name_bytes(full_name.len(), node.offset)?;
            messages.insert(key.into(), self.parse_message(node, namespace)?);
        }

        Ok(AvroProtocol {
            name: full_name.into(),
            offset,
            attributes: protocol.attributes.iter().join(", "),
            messages,
        })
    }

    /// Parses a message such as `{"request": [], "response": "null"}`.
    ///
    /// Messages are only compared textually, so the result is one string for the signature and one
    /// for the message and parameter documentation.
    fn parse_message(
        &mut self,
        node: JsonNode,
        namespace: &str,
    ) -> Result<AvroMessage, ParseError> {
        let JsonValue::Object(members) = node.value else {
            return Err(ParseError::new(node.offset, "a message must be an object"));
        };
        let mut object = SchemaObject::new(node.offset, members);
        let mut docs = object.take_all(&["doc"]).into_vec();

        let mut parameters = Vec::new();
        for written in object.take_array("request")? {
            let mut parameter = self.parse_field(written, namespace)?;
            docs.extend(mem::take(&mut parameter.annotations));
            parameters.push(self.schema.field_to_json(&parameter));
        }
        let response = self.parse_type(object.take_required("response")?, namespace)?;
        let errors = self.parse_errors(&mut object, namespace)?;

        let one_way = object.take("one-way");
        let is_one_way = one_way.is_some_and(|node| node.value == JsonValue::Bool(true));
        if is_one_way && response != Primitive::Null as TypeId {
            let message = "a one-way message cannot have a response";
            return Err(ParseError::new(node.offset, message));
        }

        let response_json = self.schema.type_to_json(response);
        let mut signature = vec![format!("({}) -> {response_json}", parameters.join(", "))];
        if !errors.is_empty() {
            let mut errors = errors.iter().map(|&error| self.schema.type_to_json(error));
            signature.push(format!("throws {}", errors.join(", ")));
        }
        if is_one_way {
            signature.push("oneway".to_owned());
        }
        signature.extend(object.into_properties().iter().map(ToString::to_string));

        let returned = errors
            .into_iter()
            .chain([response])
            .flat_map(|id| self.schema.named_types_in(id));
        Ok(AvroMessage {
            returned: returned
                .map(|id| self.schema.types[id].label().to_owned())
                .collect(),
            offset: node.offset,
            signature: signature.join(" "),
            docs: docs.iter().join(", "),
        })
    }

    /// Takes a message's `errors`.
    fn parse_errors(
        &mut self,
        message: &mut SchemaObject,
        namespace: &str,
    ) -> Result<Vec<TypeId>, ParseError> {
        let nodes = message.take_optional_array("errors")?.into_iter();
        nodes.map(|node| self.parse_type(node, namespace)).collect()
    }
}

/// The kind of element being named.
#[derive(Clone, Copy)]
enum NameRole {
    /// The full name of a type.
    Type,
    /// The alias of a type, without its namespace.
    Alias,
    Field,
    Symbol,
}

impl NameRole {
    fn allows(self, name: &str) -> bool {
        match self {
            Self::Type => java::is_full_name(name),
            Self::Alias | Self::Field | Self::Symbol => java::is_name(name),
        }
    }

    fn invalid_name_error(self, name: &str, offset: usize) -> ParseError {
        let noun = match self {
            Self::Type | Self::Field => "name",
            Self::Alias => "alias",
            Self::Symbol => "symbol",
        };
        let message = format!("`{}` is not a valid {noun}", wording::cut(name));
        ParseError::new(offset, message)
    }
}

/// Takes a fixed type's `size` and checks its range.
fn take_fixed_size(object: &mut SchemaObject) -> Result<u32, ParseError> {
    let node = object.take_required("size")?;
    if let JsonValue::Integer(digits) = &node.value
        && let Ok(size) = digits.parse()
        && size <= MAX_FIXED_SIZE
    {
        return Ok(size);
    }

    let message = format!("`size` must be an integer from 0 to {MAX_FIXED_SIZE}");
    Err(ParseError::new(node.offset, message))
}

/// Takes an enum's `default`, which must be one of its symbols. A non-string default is ignored.
fn take_default_symbol(
    object: &mut SchemaObject,
    symbols: &HashSet<Box<str>>,
) -> Result<Option<Box<str>>, ParseError> {
    let Some(default) = object.take("default") else {
        return Ok(None);
    };
    let JsonValue::String(symbol) = default.value else {
        return Ok(None);
    };

    if !symbols.contains(&symbol) {
        let message = format!("the default `{}` is not a symbol", wording::cut(&symbol));
        return Err(ParseError::new(default.offset, message));
    }
    Ok(Some(symbol))
}

/// Takes the `default` of a field of the given kind.
///
/// For a `float` or `double`, a string such as `"NaN"` is converted to a number, and a non-numeric
/// string is an error. Other defaults are not checked here.
fn take_field_default(
    object: &mut SchemaObject,
    kind: &AvroKind,
) -> Result<Option<JsonNode>, ParseError> {
    let Some(mut default) = object.take("default") else {
        return Ok(None);
    };

    if let AvroKind::Primitive(Primitive::Float | Primitive::Double) = kind
        && let Some(text) = default.value.as_str()
    {
        let Some(number) = java::parse_double(text) else {
            let message = format!("`{}` is not a number", wording::cut(text));
            return Err(ParseError::new(default.offset, message));
        };
        default.value = JsonValue::float(number);
    }
    Ok(Some(default))
}

/// Takes a field's `order`, which defaults to ascending.
fn take_field_order(object: &mut SchemaObject) -> Result<FieldOrder, ParseError> {
    if !object.contains("order") {
        return Ok(FieldOrder::Ascending);
    }

    let order = object.take_string("order")?;
    order.text.parse().map_err(|_| {
        let message = "`order` must be `ascending`, `descending` or `ignore`";
        ParseError::new(order.offset, message)
    })
}
