//! Parses IDL annotations and JSON values, and builds the JSON objects for declarations.

use std::collections::BTreeMap;

use super::lexer::{IdlTokenKind, IdlTokens};
use crate::lang::avro::compiler::error::ParseError;
use crate::lang::avro::compiler::parse::object::LocatedString;
use crate::lang::json::{JsonMember, JsonNode, JsonValue, sort_members};
use crate::wording;

/// A JSON object under construction, such as a declaration's annotations.
#[derive(Clone, Default)]
pub(super) struct IdlObject(BTreeMap<Box<str>, JsonNode>);

impl IdlObject {
    pub(super) fn get(&self, key: &str) -> Option<&JsonNode> {
        self.0.get(key)
    }

    pub(super) fn take(&mut self, key: &str) -> Option<JsonNode> {
        self.0.remove(key)
    }

    pub(super) fn set(&mut self, key: &str, node: JsonNode) {
        self.0.insert(key.into(), node);
    }

    pub(super) fn set_optional(&mut self, key: &str, node: Option<JsonNode>) {
        if let Some(node) = node {
            self.set(key, node);
        }
    }

    /// Fails if an annotation uses a key reserved for the syntax itself.
    pub(super) fn reject(&self, reserved: &[&str]) -> Result<(), ParseError> {
        for key in reserved {
            if let Some(node) = self.get(key) {
                let message = format!("`@{}` is not allowed here", wording::cut(key));
                return Err(ParseError::new(node.offset, message));
            }
        }
        Ok(())
    }

    pub(super) fn is_empty(&self) -> bool {
        self.0.is_empty()
    }

    /// Returns the members, sorted by key.
    pub(super) fn into_members(self) -> Box<[JsonMember]> {
        let members = self.0.into_iter();
        members
            .map(|(key, node)| JsonMember::new(key, node))
            .collect()
    }

    pub(super) fn into_node(self, offset: usize) -> JsonNode {
        let value = JsonValue::Object(self.into_members());
        JsonNode { offset, value }
    }
}

impl From<LocatedString> for JsonNode {
    fn from(string: LocatedString) -> Self {
        Self::string(string.offset, string.text)
    }
}

/// Parses zero or more annotations, such as `@order("ignore")`. For duplicate names, the last wins.
pub(super) fn annotations(tokens: &mut IdlTokens<'_>) -> Result<IdlObject, ParseError> {
    let mut annotations = IdlObject::default();
    while tokens.accept("@")? {
        let name = tokens.take_word()?;
        tokens.expect("(")?;
        annotations.set(&name.text, json_value(tokens)?);
        tokens.expect(")")?;
    }
    Ok(annotations)
}

/// Parses a default value or an annotation value.
pub(super) fn json_value(tokens: &mut IdlTokens<'_>) -> Result<JsonNode, ParseError> {
    let offset = tokens.next.offset;
    let is_number =
        tokens.next.kind == IdlTokenKind::Number || matches!(tokens.next.text, "NaN" | "Infinity");

    let value = if is_number {
        tokens.take_number()?
    } else if tokens.next.kind == IdlTokenKind::String {
        JsonValue::String(tokens.take_string()?.text)
    } else if tokens.accept("[")? {
        JsonValue::Array(tokens.list("]", json_value)?.into())
    } else if tokens.accept("{")? {
        JsonValue::Object(sort_members(tokens.list("}", json_member)?))
    } else if tokens.accept("null")? {
        JsonValue::Null
    } else if tokens.accept("true")? {
        JsonValue::Bool(true)
    } else if tokens.accept("false")? {
        JsonValue::Bool(false)
    } else {
        return Err(tokens.unexpected("a JSON value"));
    };
    Ok(JsonNode { offset, value })
}

/// Parses `"key": value`.
fn json_member(tokens: &mut IdlTokens<'_>) -> Result<JsonMember, ParseError> {
    let key = tokens.take_string()?.text;
    tokens.expect(":")?;
    let node = json_value(tokens)?;
    Ok(JsonMember::new(key, node))
}

/// Parses a non-negative integer, such as the size of a fixed type.
pub(super) fn count(tokens: &mut IdlTokens<'_>) -> Result<u32, ParseError> {
    let offset = tokens.next.offset;
    if let JsonValue::Integer(digits) = tokens.take_number()?
        && let Ok(count) = digits.parse()
    {
        return Ok(count);
    }
    let message = format!("expected an integer from 0 to {}", u32::MAX);
    Err(ParseError::new(offset, message))
}
