//! The three Avro source formats and their common intermediate representation.
//!
//! Every form is lowered to schema JSON that keeps the original offsets. This way there is only one
//! type parser, and findings point at the user's source.

use std::path::Path;

use super::object::{LocatedString, SchemaObject};
use crate::lang::avro::compiler::error::ParseError;
use crate::lang::avro::compiler::schema::namespace_of;
use crate::lang::json::{JsonMember, JsonNode, JsonValue};
use crate::model::extensions;

/// The format of an Avro source file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum AvroForm {
    /// One schema in JSON, as in an `.avsc` file or a registry.
    Schema,
    /// A protocol in JSON, as in an `.avpr` file.
    Protocol,
    /// Avro IDL, as in an `.avdl` file.
    Idl,
}

impl AvroForm {
    /// Returns the form implied by a file's extension.
    pub fn of_name(path: &Path) -> Option<Self> {
        match &*format!(".{}", path.extension()?.to_str()?.to_ascii_lowercase()) {
            extensions::AVRO_SCHEMA => Some(Self::Schema),
            extensions::AVRO_PROTOCOL => Some(Self::Protocol),
            extensions::AVRO_IDL => Some(Self::Idl),
            _ => None,
        }
    }

    /// Whether this form is a *collection*: a list of named types, each of which is a standalone
    /// schema.
    pub fn is_collection(self) -> bool {
        self != Self::Schema
    }
}

/// Source text and the form to parse it as.
#[derive(Clone, Copy)]
pub struct AvroText<'a> {
    pub form: AvroForm,
    pub bytes: &'a [u8],
}

impl<'a> AvroText<'a> {
    pub(super) fn of_schema(bytes: &'a [u8]) -> Self {
        let form = AvroForm::Schema;
        Self { form, bytes }
    }
}

/// An IDL import statement.
#[derive(Clone, Debug)]
pub struct AvroImport {
    /// The form declared by the statement.
    pub form: AvroForm,
    /// The path as written.
    pub path: String,
    /// The byte offset of `path`.
    pub offset: usize,
}

/// The syntax of a file, before its types are parsed.
#[derive(Default)]
pub(super) struct WrittenFile {
    /// The default namespace for the file's types.
    pub(super) namespace: Box<str>,
    /// The main schema, which is optional in a collection.
    pub(super) schema: Option<JsonNode>,
    /// The named types that a collection declares.
    pub(super) types: Vec<JsonNode>,
    pub(super) imports: Vec<AvroImport>,
    pub(super) protocol: Option<WrittenProtocol>,
}

/// A protocol, without its types.
pub(super) struct WrittenProtocol {
    pub(super) name: LocatedString,
    /// The protocol's `doc` and properties.
    pub(super) attributes: Box<[JsonMember]>,
    pub(super) messages: Vec<JsonMember>,
}

impl WrittenFile {
    pub(super) fn of_schema(node: JsonNode) -> Self {
        Self {
            schema: Some(node),
            ..Self::default()
        }
    }

    /// Splits a JSON protocol into its name, types, messages and attributes.
    pub(super) fn of_protocol(node: JsonNode) -> Result<Self, ParseError> {
        let JsonValue::Object(members) = node.value else {
            return Err(ParseError::new(node.offset, "a protocol must be an object"));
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

/// Returns a protocol's namespace. A qualified `name` takes precedence over the `stated` namespace.
pub(super) fn protocol_namespace(name: &str, stated: Option<&str>) -> Box<str> {
    match stated {
        Some(namespace) if !name.contains('.') => namespace.into(),
        _ => namespace_of(name).into(),
    }
}
