//! The three forms in which Avro types are written, and what the text of any of them says.
//!
//! All forms become the JSON of schemas, with the offsets of their own text. So there is only one
//! parser for types, and findings point at what the user wrote.

use std::path::Path;

use super::object::{LocatedString, SchemaObject};
use crate::lang::avro::error::ParseError;
use crate::lang::avro::json::{JsonMember, JsonNode, JsonValue};
use crate::lang::avro::schema::namespace_of;

/// How a text defines Avro types.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AvroForm {
    /// One schema in JSON, as in an `.avsc` file or a registry.
    Schema,
    /// A protocol in JSON, as in an `.avpr` file.
    Protocol,
    /// Avro IDL, as in an `.avdl` file.
    Idl,
}

impl AvroForm {
    /// Returns the form that the ending of a file stands for.
    pub fn of_name(path: &Path) -> Option<Self> {
        match path.extension()?.to_str()?.to_ascii_lowercase().as_str() {
            "avsc" => Some(Self::Schema),
            "avpr" => Some(Self::Protocol),
            "avdl" => Some(Self::Idl),
            _ => None,
        }
    }

    /// Whether such a text is a *collection*: it declares named types side by side, each of which
    /// is a schema of its own.
    pub fn is_collection(self) -> bool {
        self != Self::Schema
    }
}

/// A text, and the form in which it is read.
#[derive(Clone, Copy)]
pub(in crate::lang::avro) struct AvroText<'a> {
    pub(in crate::lang::avro) form: AvroForm,
    pub(in crate::lang::avro) bytes: &'a [u8],
}

impl<'a> AvroText<'a> {
    /// Wraps the JSON of a schema.
    pub(super) fn of_schema(bytes: &'a [u8]) -> Self {
        let form = AvroForm::Schema;
        Self { form, bytes }
    }
}

/// An import statement of IDL.
#[derive(Clone, Debug)]
pub struct AvroImport {
    /// What the statement says that the file is.
    pub form: AvroForm,
    /// The path as it is written.
    pub path: String,
    /// The byte offset of that path.
    pub offset: usize,
}

/// What a text says, before its types are parsed.
#[derive(Default)]
pub(super) struct WrittenFile {
    /// The namespace of the types that have none of their own.
    pub(super) namespace: Box<str>,
    /// The schema that the text stands for. A collection need not name one.
    pub(super) schema: Option<JsonNode>,
    /// The named types that a collection declares.
    pub(super) types: Vec<JsonNode>,
    pub(super) imports: Vec<AvroImport>,
    pub(super) protocol: Option<WrittenProtocol>,
}

/// A protocol, without its types.
pub(super) struct WrittenProtocol {
    pub(super) name: LocatedString,
    /// Its `doc` and its properties.
    pub(super) attributes: Box<[JsonMember]>,
    pub(super) messages: Vec<JsonMember>,
}

impl WrittenFile {
    /// Wraps the JSON of a schema.
    pub(super) fn of_schema(node: JsonNode) -> Self {
        Self {
            schema: Some(node),
            ..Self::default()
        }
    }

    /// Takes the JSON of a protocol apart.
    pub(super) fn of_protocol(node: JsonNode) -> Result<Self, ParseError> {
        let JsonValue::Object(members) = node.value else {
            return Err(ParseError::new(node.offset, "a protocol is an object"));
        };
        let mut object = SchemaObject::new(node.offset, members);

        let name = object.take_string("protocol")?;
        let stated = object.take("namespace");
        let stated = stated.as_ref().and_then(|node| node.value.as_str());
        let namespace = protocol_namespace(&name.text, stated);

        let types = object.take_optional_array("types")?;
        let messages = match object.take("messages") {
            Some(JsonNode { offset, value }) => match value {
                JsonValue::Object(messages) => messages.into_vec(),
                _ => return Err(ParseError::new(offset, "`messages` is not an object")),
            },
            None => Vec::new(),
        };

        let protocol = WrittenProtocol {
            name,
            attributes: object.into_properties(),
            messages,
        };
        Ok(Self {
            namespace,
            types: types.into_vec(),
            protocol: Some(protocol),
            ..Self::default()
        })
    }
}

/// Returns the namespace of a protocol. One in its `name` wins over one that is `stated` beside it.
pub(super) fn protocol_namespace(name: &str, stated: Option<&str>) -> Box<str> {
    match stated {
        Some(namespace) if !name.contains('.') => namespace.into(),
        _ => namespace_of(name).into(),
    }
}
