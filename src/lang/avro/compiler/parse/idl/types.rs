//! Parses fields, message parameters and their types.

use super::lexer::{IdlToken, IdlTokenKind, IdlTokens};
use super::value::{self, IdlObject};
use crate::lang::avro::compiler::error::ParseError;
use crate::lang::avro::compiler::schema::Primitive;
use crate::lang::json::{JsonNode, JsonValue};

/// Keys that cannot be used as type annotations.
const RESERVED_FOR_TYPES: [&str; 8] = [
    "doc", "fields", "items", "name", "size", "symbols", "type", "values",
];

/// Keys that cannot be used as field annotations.
const RESERVED_FOR_FIELDS: [&str; 4] = ["default", "doc", "name", "type"];

/// A field type whose final form depends on the field's default value.
#[derive(Clone)]
pub(super) struct IdlType {
    node: JsonNode,
    /// Whether the type has a `?` suffix.
    is_optional: bool,
}

impl IdlType {
    /// Converts the type to JSON. An optional type becomes a union whose first member matches
    /// `default`.
    pub(super) fn into_node(self, default: Option<&JsonNode>) -> JsonNode {
        if !self.is_optional {
            return self.node;
        }
        let offset = self.node.offset;
        let null = JsonNode::string(offset, "null");
        match default.map(|node| &node.value) {
            None | Some(JsonValue::Null) => JsonNode::array(offset, vec![null, self.node]),
            Some(_) => JsonNode::array(offset, vec![self.node, null]),
        }
    }
}

/// Parses an annotated type in a position that has no default value.
pub(super) fn full_type(tokens: &mut IdlTokens<'_>) -> Result<JsonNode, ParseError> {
    let annotations = value::annotations(tokens)?;
    Ok(plain_type(tokens, annotations)?.into_node(None))
}

/// Parses the type that follows `annotations`.
///
/// As in schema JSON, annotations on a union or type reference are ignored.
pub(super) fn plain_type(
    tokens: &mut IdlTokens<'_>,
    annotations: IdlObject,
) -> Result<IdlType, ParseError> {
    if tokens.next.kind != IdlTokenKind::Word {
        return Err(tokens.unexpected("a type"));
    }
    let node = match tokens.next.text {
        "array" => container(tokens, "items", annotations)?,
        "map" => container(tokens, "values", annotations)?,
        "union" => union(tokens)?,
        _ => {
            let node = simple_type(tokens, annotations)?;
            let is_optional = tokens.accept("?")?;
            return Ok(IdlType { node, is_optional });
        }
    };

    if tokens.next.text == "?" {
        let message = "`?` cannot follow an array, a map or a union: write `union { null, … }`";
        return Err(ParseError::new(tokens.next.offset, message));
    }
    let is_optional = false;
    Ok(IdlType { node, is_optional })
}

/// Parses `array<T>` or `map<T>`, storing `T` under `key`.
fn container(
    tokens: &mut IdlTokens<'_>,
    key: &str,
    annotations: IdlObject,
) -> Result<JsonNode, ParseError> {
    let keyword = tokens.take()?;
    let mut object = unnamed_type(keyword.offset, keyword.text, annotations)?;
    tokens.expect("<")?;
    object.set(key, tokens.nested(full_type)?);
    tokens.expect(">")?;
    Ok(object.into_node(keyword.offset))
}

/// Parses `union { A, B }`.
fn union(tokens: &mut IdlTokens<'_>) -> Result<JsonNode, ParseError> {
    let offset = tokens.take()?.offset;
    tokens.expect("{")?;
    if tokens.next.text == "}" {
        return Err(tokens.unexpected("a type"));
    }
    Ok(JsonNode::array(offset, tokens.list("}", full_type)?))
}

/// Parses a primitive, a logical type keyword or a type reference.
fn simple_type(
    tokens: &mut IdlTokens<'_>,
    mut annotations: IdlObject,
) -> Result<JsonNode, ParseError> {
    let IdlToken { text, offset, .. } = tokens.next;
    let name = tokens.take_name()?;

    let Some((primitive, logical_type)) = logical_type_for(text) else {
        // A primitive needs an object to hold its annotations. Annotations on a reference are
        // ignored.
        if !annotations.is_empty() && name.text.parse::<Primitive>().is_ok() {
            return Ok(unnamed_type(offset, &name.text, annotations)?.into_node(offset));
        }
        return Ok(name.into());
    };
    if logical_type == "decimal" {
        add_decimal_arguments(tokens, &mut annotations)?;
    }

    // `@logicalType` is allowed only if it agrees with the keyword.
    let logical_type = JsonNode::string(offset, logical_type);
    if annotations.get("logicalType") != Some(&logical_type) {
        annotations.reject(&["logicalType"])?;
    }
    annotations.set("logicalType", logical_type);
    Ok(unnamed_type(offset, primitive, annotations)?.into_node(offset))
}

/// Maps a keyword such as `date` to its primitive and logical type.
fn logical_type_for(keyword: &str) -> Option<(&'static str, &'static str)> {
    match keyword {
        "date" => Some(("int", "date")),
        "time_ms" => Some(("int", "time-millis")),
        "timestamp_ms" => Some(("long", "timestamp-millis")),
        "local_timestamp_ms" => Some(("long", "local-timestamp-millis")),
        "uuid" => Some(("string", "uuid")),
        "decimal" => Some(("bytes", "decimal")),
        _ => None,
    }
}

/// Parses `(precision)` or `(precision, scale)`.
fn add_decimal_arguments(
    tokens: &mut IdlTokens<'_>,
    object: &mut IdlObject,
) -> Result<(), ParseError> {
    tokens.expect("(")?;
    let offset = tokens.next.offset;
    let precision = value::count(tokens)?;
    let mut scale = 0;
    if tokens.accept(",")? {
        scale = value::count(tokens)?;
    }
    tokens.expect(")")?;

    if precision == 0 || precision < scale {
        let message = "decimal precision must be at least 1 and no less than the scale";
        return Err(ParseError::new(offset, message));
    }
    object.set("precision", JsonNode::integer(offset, precision));
    object.set("scale", JsonNode::integer(offset, scale));
    Ok(())
}

/// Creates the JSON object for an unnamed type.
fn unnamed_type(
    offset: usize,
    keyword: &str,
    annotations: IdlObject,
) -> Result<IdlObject, ParseError> {
    // A common error: field aliases belong after the type, not before it.
    annotations.reject(&["aliases", "namespace"])?;
    type_object(offset, keyword, annotations)
}

/// Creates the JSON object for a type from its annotations.
pub(super) fn type_object(
    offset: usize,
    keyword: &str,
    mut object: IdlObject,
) -> Result<IdlObject, ParseError> {
    object.reject(&RESERVED_FOR_TYPES)?;
    object.set("type", JsonNode::string(offset, keyword));

    // Avro's compiler always writes the scale of a decimal.
    let is_decimal = object.get("logicalType") == Some(&JsonNode::string(offset, "decimal"));
    if is_decimal && object.get("scale").is_none() {
        object.set("scale", JsonNode::integer(offset, 0));
    }
    Ok(object)
}

/// Parses a declaration such as `int low = 0, high;`, and adds its fields.
pub(super) fn add_fields(
    tokens: &mut IdlTokens<'_>,
    fields: &mut Vec<JsonNode>,
) -> Result<(), ParseError> {
    let first = tokens.next;
    let annotations = value::annotations(tokens)?;
    let field_type = plain_type(tokens, annotations)?;
    let shared_length = first.doc_length() + tokens.next.offset - first.offset;

    fields.push(variable(tokens, &first, field_type.clone())?);
    while tokens.accept(",")? {
        tokens.count_copy(shared_length)?;
        fields.push(variable(tokens, &first, field_type.clone())?);
    }
    tokens.expect(";")
}

/// Parses a message parameter, which has the same syntax as a field.
pub(super) fn parameter(tokens: &mut IdlTokens<'_>) -> Result<JsonNode, ParseError> {
    let first = tokens.next;
    let annotations = value::annotations(tokens)?;
    let parameter_type = plain_type(tokens, annotations)?;
    variable(tokens, &first, parameter_type)
}

/// Parses the annotations, name and default value that follow a field's type. `first` is the first
/// token of the declaration.
fn variable(
    tokens: &mut IdlTokens<'_>,
    first: &IdlToken<'_>,
    field_type: IdlType,
) -> Result<JsonNode, ParseError> {
    let doc = tokens.next.doc().or_else(|| first.doc());
    let mut field = value::annotations(tokens)?;
    field.reject(&RESERVED_FOR_FIELDS)?;

    let name = tokens.take_name()?;
    let offset = name.offset;
    let mut default = None;
    if tokens.accept("=")? {
        default = Some(value::json_value(tokens)?);
    }

    field.set("name", name.into());
    field.set("type", field_type.into_node(default.as_ref()));
    field.set_optional("default", default);
    field.set_optional("doc", doc);
    Ok(field.into_node(offset))
}
