//! Extracts members from a schema's JSON objects, with errors for missing or mistyped members.

use crate::lang::avro::compiler::error::ParseError;
use crate::lang::json::{JsonMember, JsonNode, JsonValue, member_index};

/// The JSON object for a type or field. Members are removed as they are parsed.
pub(super) struct SchemaObject {
    /// The byte offset of the opening brace.
    pub(super) offset: usize,
    /// The remaining members, sorted by key.
    members: Vec<JsonMember>,
}

/// A JSON string and the byte offset of its opening quote.
pub(super) struct LocatedString {
    pub(super) text: Box<str>,
    pub(super) offset: usize,
}

impl SchemaObject {
    pub(super) fn new(offset: usize, members: Box<[JsonMember]>) -> Self {
        Self {
            offset,
            members: members.into_vec(),
        }
    }

    pub(super) fn contains(&self, key: &str) -> bool {
        member_index(&self.members, key).is_some()
    }

    pub(super) fn take(&mut self, key: &str) -> Option<JsonNode> {
        let index = member_index(&self.members, key)?;
        Some(self.members.remove(index).node)
    }

    pub(super) fn take_required(&mut self, key: &str) -> Result<JsonNode, ParseError> {
        self.take(key)
            .ok_or_else(|| ParseError::new(self.offset, format!("`{key}` is missing")))
    }

    /// Takes a required string member.
    pub(super) fn take_string(&mut self, key: &str) -> Result<LocatedString, ParseError> {
        let JsonNode { offset, value } = self.take_required(key)?;
        match value {
            JsonValue::String(text) => Ok(LocatedString { text, offset }),
            _ => Err(ParseError::new(offset, format!("`{key}` is not a string"))),
        }
    }

    /// Takes a required array member.
    pub(super) fn take_array(&mut self, key: &str) -> Result<Box<[JsonNode]>, ParseError> {
        let JsonNode { offset, value } = self.take_required(key)?;
        match value {
            JsonValue::Array(items) => Ok(items),
            _ => Err(ParseError::new(offset, format!("`{key}` is not an array"))),
        }
    }

    /// Takes an array member, treating a missing member as empty.
    pub(super) fn take_optional_array(&mut self, key: &str) -> Result<Box<[JsonNode]>, ParseError> {
        if !self.contains(key) {
            return Ok(Box::default());
        }
        self.take_array(key)
    }

    /// Takes `aliases`, which is an optional array of strings.
    pub(super) fn take_aliases(&mut self) -> Result<Vec<Box<str>>, ParseError> {
        let items = self.take_optional_array("aliases")?;
        let mut aliases = Vec::with_capacity(items.len());
        for item in items {
            let JsonValue::String(alias) = item.value else {
                return Err(ParseError::new(item.offset, "an alias must be a string"));
            };
            aliases.push(alias);
        }
        Ok(aliases)
    }

    /// Takes all members that have one of these keys.
    pub(super) fn take_all(&mut self, keys: &[&str]) -> Box<[JsonMember]> {
        let has_key = |member: &mut JsonMember| keys.contains(&&*member.key);
        let mut taken = Vec::new();
        for member in self.members.extract_if(.., has_key) {
            // There is almost always just `doc`, so avoid spare capacity that would need shrinking.
            taken.reserve_exact(1);
            taken.push(member);
        }
        taken.into()
    }

    /// Returns the remaining members.
    pub(super) fn into_properties(self) -> Box<[JsonMember]> {
        self.members.into()
    }
}
