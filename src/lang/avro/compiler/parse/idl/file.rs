//! Parses the declarations of an IDL file: its protocol or main schema, its imports, its named
//! types and its messages.

use super::lexer::{IdlToken, IdlTokenKind, IdlTokens};
use super::types;
use super::value::{self, IdlObject};
use crate::lang::avro::compiler::error::ParseError;
use crate::lang::avro::compiler::parse::form::{
    AvroForm, AvroImport, WrittenFile, WrittenProtocol, protocol_namespace,
};
use crate::lang::json::{JsonMember, JsonNode, JsonValue};

/// Keys that cannot be used as message annotations.
const RESERVED_FOR_MESSAGES: [&str; 5] = ["doc", "errors", "one-way", "request", "response"];

/// The doc comment and annotations before a declaration's keyword.
struct IdlPreamble<'a> {
    /// The first token, which carries the doc comment.
    first: IdlToken<'a>,
    annotations: IdlObject,
}

impl<'a> IdlPreamble<'a> {
    fn parse(tokens: &mut IdlTokens<'a>) -> Result<Self, ParseError> {
        let first = tokens.next;
        let annotations = value::annotations(tokens)?;
        Ok(Self { first, annotations })
    }
}

/// Parses a file, stopping at the first error.
///
/// All offsets, including error offsets, are shifted by `start`.
pub(in crate::lang::avro::compiler::parse) fn parse(
    bytes: &[u8],
    start: usize,
) -> Result<WrittenFile, ParseError> {
    let text = &decode(bytes);
    let tokens = &mut IdlTokens::new(text, start)?;
    if tokens.next.kind == IdlTokenKind::End {
        return Err(tokens.unexpected("a protocol or a named type"));
    }

    // The two syntaxes can only be distinguished by the word after the leading annotations.
    IdlPreamble::parse(tokens)?;
    let is_protocol = tokens.next.text == "protocol";

    let tokens = &mut IdlTokens::new(text, start)?;
    if is_protocol {
        protocol_file(tokens)
    } else {
        schema_file(tokens)
    }
}

/// Decodes bytes while preserving offsets. Avro's compiler tolerates comments in other encodings,
/// so each invalid UTF-8 byte becomes `#`, which is legal only in comments and strings.
fn decode(bytes: &[u8]) -> String {
    let mut text = String::with_capacity(bytes.len());
    for chunk in bytes.utf8_chunks() {
        text.push_str(chunk.valid());
        text.extend(chunk.invalid().iter().map(|_| '#'));
    }
    text
}

/// Parses `protocol Name { … }`.
fn protocol_file(tokens: &mut IdlTokens<'_>) -> Result<WrittenFile, ParseError> {
    let preamble = IdlPreamble::parse(tokens)?;
    let mut attributes = preamble.annotations;
    attributes.set_optional("doc", preamble.first.doc());
    tokens.expect("protocol")?;
    let name = tokens.take_name()?;

    let mut file = WrittenFile::default();
    let stated_namespace = take_namespace(&mut attributes)?;
    file.namespace = protocol_namespace(&name.text, stated_namespace.as_deref());

    let mut messages = Vec::new();
    tokens.expect("{")?;
    while !tokens.accept("}")? {
        if tokens.next.kind == IdlTokenKind::End {
            return Err(tokens.unexpected("`}`"));
        }
        if tokens.accept("import")? {
            file.imports.push(import(tokens)?);
            continue;
        }
        let preamble = IdlPreamble::parse(tokens)?;
        if is_at_named_type(tokens) {
            file.types.push(named_type(tokens, preamble)?);
        } else {
            messages.push(message(tokens, preamble)?);
        }
    }
    if tokens.next.kind != IdlTokenKind::End {
        return Err(tokens.unexpected("the end of the file"));
    }

    file.protocol = Some(WrittenProtocol {
        name,
        attributes: attributes.into_members(),
        messages,
    });
    Ok(file)
}

/// Parses `namespace …; schema …;`, both of which are optional, and the declarations after them.
fn schema_file(tokens: &mut IdlTokens<'_>) -> Result<WrittenFile, ParseError> {
    let mut file = WrittenFile::default();
    if tokens.accept("namespace")? {
        file.namespace = tokens.take_name()?.text;
        tokens.expect(";")?;
    }
    if tokens.accept("schema")? {
        file.schema = Some(types::full_type(tokens)?);
        tokens.expect(";")?;
    }

    while tokens.next.kind != IdlTokenKind::End {
        if tokens.accept("import")? {
            file.imports.push(import(tokens)?);
            continue;
        }
        let preamble = IdlPreamble::parse(tokens)?;
        if !is_at_named_type(tokens) {
            return Err(tokens.unexpected("`record`, `error`, `enum`, `fixed` or `import`"));
        }
        file.types.push(named_type(tokens, preamble)?);
    }
    Ok(file)
}

/// Removes and returns the `@namespace` annotation.
fn take_namespace(annotations: &mut IdlObject) -> Result<Option<Box<str>>, ParseError> {
    let Some(JsonNode { offset, value }) = annotations.take("namespace") else {
        return Ok(None);
    };
    match value {
        JsonValue::String(namespace) => Ok(Some(namespace)),
        _ => Err(ParseError::new(offset, "`@namespace` is not a string")),
    }
}

/// Parses the rest of an `import` statement.
fn import(tokens: &mut IdlTokens<'_>) -> Result<AvroImport, ParseError> {
    let form = match tokens.next.text {
        "idl" => AvroForm::Idl,
        "protocol" => AvroForm::Protocol,
        "schema" => AvroForm::Schema,
        _ => return Err(tokens.unexpected("`idl`, `protocol` or `schema`")),
    };
    tokens.take()?;
    let path = tokens.take_string()?;
    tokens.expect(";")?;

    Ok(AvroImport {
        form,
        path: path.text.into(),
        offset: path.offset,
    })
}

fn is_at_named_type(tokens: &IdlTokens<'_>) -> bool {
    matches!(tokens.next.text, "record" | "error" | "enum" | "fixed")
}

/// Parses a record, an error, an enum or a fixed type.
fn named_type(
    tokens: &mut IdlTokens<'_>,
    preamble: IdlPreamble<'_>,
) -> Result<JsonNode, ParseError> {
    let IdlToken { text, offset, .. } = tokens.take()?;
    let mut object = types::type_object(offset, text, preamble.annotations)?;
    if let Some(namespace) = take_namespace(&mut object)? {
        object.set("namespace", JsonNode::string(offset, namespace));
    }
    object.set_optional("doc", preamble.first.doc());
    object.set("name", tokens.take_name()?.into());

    match text {
        "enum" => add_symbols(tokens, &mut object)?,
        "fixed" => object.set("size", fixed_size(tokens)?),
        _ => object.set("fields", record_fields(tokens)?),
    }
    Ok(object.into_node(offset))
}

/// Parses `{ A, B }` and an optional trailing `= A;`.
fn add_symbols(tokens: &mut IdlTokens<'_>, object: &mut IdlObject) -> Result<(), ParseError> {
    let offset = tokens.next.offset;
    tokens.expect("{")?;
    let symbols = tokens.list("}", symbol)?;
    object.set("symbols", JsonNode::array(offset, symbols));

    if tokens.accept("=")? {
        object.set("default", tokens.take_name()?.into());
        tokens.expect(";")?;
    }
    Ok(())
}

/// Parses a symbol. Its annotations are discarded, since a schema cannot represent them.
fn symbol(tokens: &mut IdlTokens<'_>) -> Result<JsonNode, ParseError> {
    value::annotations(tokens)?;
    Ok(tokens.take_name()?.into())
}

/// Parses `(16);`.
fn fixed_size(tokens: &mut IdlTokens<'_>) -> Result<JsonNode, ParseError> {
    tokens.expect("(")?;
    let offset = tokens.next.offset;
    let size = value::count(tokens)?;
    tokens.expect(")")?;
    tokens.expect(";")?;
    Ok(JsonNode::integer(offset, size))
}

/// Parses a record body.
fn record_fields(tokens: &mut IdlTokens<'_>) -> Result<JsonNode, ParseError> {
    let offset = tokens.next.offset;
    tokens.expect("{")?;

    let mut fields = Vec::new();
    while !tokens.accept("}")? {
        types::add_fields(tokens, &mut fields)?;
    }
    Ok(JsonNode::array(offset, fields))
}

/// Parses a message such as `Order get(string id) throws Missing;`.
fn message(
    tokens: &mut IdlTokens<'_>,
    preamble: IdlPreamble<'_>,
) -> Result<JsonMember, ParseError> {
    let mut object = preamble.annotations;
    object.reject(&RESERVED_FOR_MESSAGES)?;
    object.set_optional("doc", preamble.first.doc());

    let response = if tokens.next.text == "void" {
        JsonNode::string(tokens.take()?.offset, "null")
    } else {
        types::full_type(tokens)?
    };
    object.set("response", response);

    let name = tokens.take_name()?;
    let offset = name.offset;
    tokens.expect("(")?;
    let parameters = tokens.list(")", types::parameter)?;
    object.set("request", JsonNode::array(offset, parameters));

    if tokens.accept("oneway")? {
        let value = JsonValue::Bool(true);
        object.set("one-way", JsonNode { offset, value });
    } else if tokens.accept("throws")? {
        let mut errors = vec![tokens.take_name()?.into()];
        while tokens.accept(",")? {
            errors.push(tokens.take_name()?.into());
        }
        object.set("errors", JsonNode::array(offset, errors));
    }
    tokens.expect(";")?;

    Ok(JsonMember::new(name.text, object.into_node(offset)))
}
