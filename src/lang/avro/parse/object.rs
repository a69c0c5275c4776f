//! Takes the JSON objects of a schema apart, with an error for each member that is missing or has
//! the wrong JSON type.

use crate::lang::avro::error::ParseError;
use crate::lang::avro::json::{JsonMember, JsonNode, JsonValue, member_index};

/// The JSON object of a type or a field, whose members are taken out one by one.
pub(super) struct SchemaObject {
    /// The byte offset of the opening brace.
    pub(super) offset: usize,
    /// The members that have not been taken, sorted by key.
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

    /// Removes a member, and returns its value if there was one.
    pub(super) fn take(&mut self, key: &str) -> Option<JsonNode> {
        let index = member_index(&self.members, key)?;
        Some(self.members.remove(index).node)
    }

    /// Takes a member that has to be there.
    pub(super) fn take_required(&mut self, key: &str) -> Result<JsonNode, ParseError> {
        self.take(key)
            .ok_or_else(|| ParseError::new(self.offset, format!("`{key}` is missing")))
    }

    /// Takes a member that has to be there, and to be a string.
    pub(super) fn take_string(&mut self, key: &str) -> Result<LocatedString, ParseError> {
        let JsonNode { offset, value } = self.take_required(key)?;
        match value {
            JsonValue::String(text) => Ok(LocatedString { text, offset }),
            _ => Err(ParseError::new(offset, format!("`{key}` is not a string"))),
        }
    }

    /// Takes a member that has to be there, and to be an array.
    pub(super) fn take_array(&mut self, key: &str) -> Result<Box<[JsonNode]>, ParseError> {
        let JsonNode { offset, value } = self.take_required(key)?;
        match value {
            JsonValue::Array(items) => Ok(items),
            _ => Err(ParseError::new(offset, format!("`{key}` is not an array"))),
        }
    }

    /// Takes a member that has to be an array if it is there.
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
                return Err(ParseError::new(item.offset, "an alias is a string"));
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
            // Nearly always, there is only `doc`. Room for more would have to be given back.
            taken.reserve_exact(1);
            taken.push(member);
        }
        taken.into()
    }

    /// Returns the members that have not been taken.
    pub(super) fn into_properties(self) -> Box<[JsonMember]> {
        self.members.into()
    }
}
