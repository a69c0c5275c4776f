//! A JSON parser that allows comments and records the offset of each value.
//!
//! `serde_json` does neither, so it is only used for scalars. JSONC parsers accept more than Avro
//! does, such as line breaks in strings, and do not limit the number of values.

use std::fmt;

use itertools::Itertools;
use serde::Deserialize as _;
use serde_json::value::RawValue;

/// The maximum nesting depth of arrays and objects. Each nested record takes up to five levels.
const MAX_DEPTH: usize = 500;

/// Bounds memory use for inputs such as `[0,0,0…`.
const MAX_VALUES: usize = 2_000_000;

/// A syntax error, or an exceeded limit.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct JsonError {
    /// The byte offset in the text.
    pub offset: usize,
    pub message: String,
}

impl JsonError {
    pub fn new(offset: usize, message: impl Into<String>) -> Self {
        let message = message.into();
        Self { offset, message }
    }
}

/// A JSON value and its position in the text.
#[derive(Clone, Debug)]
pub struct JsonNode {
    /// The byte offset at which the value starts.
    pub offset: usize,
    pub value: JsonValue,
}

impl JsonNode {
    pub fn string(offset: usize, text: impl Into<Box<str>>) -> Self {
        let value = JsonValue::String(text.into());
        Self { offset, value }
    }

    pub fn integer(offset: usize, number: u32) -> Self {
        let value = JsonValue::Integer(number.to_string().into());
        Self { offset, value }
    }

    pub fn array(offset: usize, items: Vec<Self>) -> Self {
        let value = JsonValue::Array(items.into());
        Self { offset, value }
    }
}

/// Equality ignores offsets.
impl PartialEq for JsonNode {
    fn eq(&self, other: &Self) -> bool {
        self.value == other.value
    }
}

impl Eq for JsonNode {}

/// A JSON value. Equality follows Avro for Java, so 1 and 1.0 differ.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum JsonValue {
    Null,
    Bool(bool),
    /// A number with no fraction or exponent, stored as text because it can be arbitrarily large.
    Integer(Box<str>),
    /// Any other number, stored as bits because Java considers NaN equal to itself.
    Float(u64),
    String(Box<str>),
    Array(Box<[JsonNode]>),
    /// Members are sorted by key, since their order is not significant.
    Object(Box<[JsonMember]>),
}

impl JsonValue {
    /// Creates a floating-point value. NaNs are canonicalized so that they compare equal.
    pub fn float(number: f64) -> Self {
        let canonical = if number.is_nan() { f64::NAN } else { number };
        Self::Float(canonical.to_bits())
    }

    pub fn as_str(&self) -> Option<&str> {
        match self {
            Self::String(text) => Some(text),
            _ => None,
        }
    }

    /// Returns whether the value is `null`, `[]` or `{}`.
    pub fn is_nothing(&self) -> bool {
        match self {
            Self::Null => true,
            Self::Array(items) => items.is_empty(),
            Self::Object(members) => members.is_empty(),
            _ => false,
        }
    }

    /// Returns whether two values are different representations of one number, such as 1 and 1.0.
    pub fn is_same_number(&self, other: &Self) -> bool {
        match (self, other) {
            (Self::Integer(digits), float @ Self::Float(_))
            | (float @ Self::Float(_), Self::Integer(digits)) => digits
                .parse()
                .is_ok_and(|number| Self::float(number) == *float),
            _ => false,
        }
    }

    /// Returns the member with this key, or `None` if it is missing or this is not an object.
    pub fn get(&self, key: &str) -> Option<&JsonNode> {
        let Self::Object(members) = self else {
            return None;
        };
        let index = member_index(members, key)?;
        Some(&members[index].node)
    }
}

/// Formats the value as single-line JSON. Equal values produce the same output.
impl fmt::Display for JsonValue {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Null => formatter.write_str("null"),
            Self::Bool(value) => write!(formatter, "{value}"),
            Self::Integer(digits) => formatter.write_str(digits),
            // Unlike `Display`, `Debug` keeps the `.0` in 1.0.
            Self::Float(bits) => write!(formatter, "{:?}", f64::from_bits(*bits)),
            Self::String(text) => write!(formatter, "{}", serde_json::Value::from(&**text)),
            Self::Array(items) => {
                let values = items.iter().map(|item| &item.value);
                write!(formatter, "[{}]", values.format(", "))
            }
            Self::Object(members) => write!(formatter, "{{{}}}", members.iter().format(", ")),
        }
    }
}

#[derive(Clone, Debug)]
pub struct JsonMember {
    pub key: Box<str>,
    pub key_offset: usize,
    pub node: JsonNode,
}

impl JsonMember {
    /// Creates a member whose key has no position of its own.
    pub fn new(key: Box<str>, node: JsonNode) -> Self {
        let key_offset = node.offset;
        Self {
            key,
            key_offset,
            node,
        }
    }
}

/// Equality ignores offsets.
impl PartialEq for JsonMember {
    fn eq(&self, other: &Self) -> bool {
        self.key == other.key && self.node == other.node
    }
}

impl Eq for JsonMember {}

impl fmt::Display for JsonMember {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        let key = serde_json::Value::from(&*self.key);
        write!(formatter, "{key}: {}", self.node.value)
    }
}

/// Looks up `key` in `members`, which must be sorted by key.
pub fn member_index(members: &[JsonMember], key: &str) -> Option<usize> {
    members
        .binary_search_by_key(&key, |member| &member.key)
        .ok()
}

/// Parses `text` as a single JSON value, skipping any byte order mark.
///
/// All offsets, including error offsets, are shifted by `start`.
pub fn parse(text: &str, start: usize) -> Result<JsonNode, JsonError> {
    let mut parser = JsonParser {
        rest: text.strip_prefix('\u{feff}').unwrap_or(text),
        end: start + text.len(),
        value_count: 0,
    };
    let node = parser.parse_node(0)?;

    parser.skip_space()?;
    if !parser.rest.is_empty() {
        return Err(parser.error("unexpected text after the schema"));
    }
    Ok(node)
}

/// Returns the offset just past an object's last value. `text` can start at any value in the
/// object.
pub fn end_of_last_member(text: &str) -> Result<usize, JsonError> {
    let mut parser = JsonParser {
        rest: text,
        end: text.len(),
        value_count: 0,
    };
    parser.parse_node(0)?;

    let mut end = parser.offset();
    while parser.consume(',')? {
        parser.parse_member(0)?;
        end = parser.offset();
    }
    Ok(end)
}

/// A recursive descent parser for JSON with comments.
struct JsonParser<'a> {
    /// The remaining input.
    rest: &'a str,
    /// The offset after the last byte of the text.
    end: usize,
    /// The number of values seen so far, at any depth.
    value_count: usize,
}

impl JsonParser<'_> {
    /// Parses any value. `depth` is the number of enclosing arrays and objects.
    fn parse_node(&mut self, depth: usize) -> Result<JsonNode, JsonError> {
        self.skip_space()?;
        let offset = self.offset();

        self.value_count += 1;
        if self.value_count > MAX_VALUES {
            return Err(self.error(format!("more than {MAX_VALUES} JSON values")));
        }
        if depth == MAX_DEPTH && self.rest.starts_with(['[', '{']) {
            return Err(self.error(format!("more than {MAX_DEPTH} nested arrays and objects")));
        }

        let value = if self.consume('[')? {
            let items = self.parse_list(']', |parser| parser.parse_node(depth + 1))?;
            JsonValue::Array(items.into())
        } else if self.consume('{')? {
            let members = self.parse_list('}', |parser| parser.parse_member(depth + 1))?;
            JsonValue::Object(sort_members(members))
        } else if self.rest.starts_with('"') {
            JsonValue::String(self.parse_string()?)
        } else {
            self.parse_literal()?
        };
        Ok(JsonNode { offset, value })
    }

    /// Parses the comma-separated items of an array or an object, and its closing bracket.
    fn parse_list<T>(
        &mut self,
        closing: char,
        parse_item: impl Fn(&mut Self) -> Result<T, JsonError>,
    ) -> Result<Vec<T>, JsonError> {
        let mut items = Vec::new();
        while !self.consume(closing)? {
            if !items.is_empty() && !self.consume(',')? {
                return Err(self.error(format!("expected `,` or `{closing}`")));
            }
            items.push(parse_item(self)?);
        }
        Ok(items)
    }

    /// Parses `"key": value`.
    fn parse_member(&mut self, depth: usize) -> Result<JsonMember, JsonError> {
        self.skip_space()?;
        let key_offset = self.offset();
        if !self.rest.starts_with('"') {
            return Err(self.error(match self.rest {
                "" => "the text ends inside an object",
                rest if rest.starts_with('}') => "JSON allows no `,` before `}`",
                rest if rest.starts_with("<<<<<<<") => "unresolved merge conflict",
                _ => "expected a key in double quotes",
            }));
        }
        let key = self.parse_string()?;
        if !self.consume(':')? {
            return Err(self.error("expected `:`"));
        }
        let node = self.parse_node(depth)?;
        Ok(JsonMember {
            key,
            key_offset,
            node,
        })
    }

    /// Parses and unescapes a quoted string.
    fn parse_string(&mut self) -> Result<Box<str>, JsonError> {
        let mut strings = serde_json::Deserializer::from_str(self.rest).into_iter();
        let Some(Ok(string)) = strings.next() else {
            return Err(self.error("not a valid JSON string"));
        };
        self.rest = &self.rest[strings.byte_offset()..];
        Ok(string)
    }

    /// Parses a number, `true`, `false` or `null`.
    fn parse_literal(&mut self) -> Result<JsonValue, JsonError> {
        let mut deserializer = serde_json::Deserializer::from_str(self.rest);
        let Ok(raw) = <&RawValue>::deserialize(&mut deserializer) else {
            return Err(self.error("expected a JSON value"));
        };
        let literal = raw.get();
        self.rest = &self.rest[literal.len()..];

        Ok(match literal {
            "null" => JsonValue::Null,
            "true" => JsonValue::Bool(true),
            "false" => JsonValue::Bool(false),
            // Integers are compared by their text, and only zero has two spellings.
            "-0" => JsonValue::Integer("0".into()),
            _ if literal.contains(['.', 'e', 'E']) => {
                JsonValue::float(literal.parse().unwrap_or(f64::NAN))
            }
            _ => JsonValue::Integer(literal.into()),
        })
    }

    /// Skips whitespace, then consumes `symbol` if it is next. Returns whether it was consumed.
    fn consume(&mut self, symbol: char) -> Result<bool, JsonError> {
        self.skip_space()?;
        let Some(rest) = self.rest.strip_prefix(symbol) else {
            return Ok(false);
        };
        self.rest = rest;
        Ok(true)
    }

    /// Skips whitespace and comments. Fails on an unterminated `/*` comment.
    fn skip_space(&mut self) -> Result<(), JsonError> {
        loop {
            self.rest = self.rest.trim_start_matches([' ', '\t', '\r', '\n']);

            if self.rest.starts_with("//") {
                self.rest = self.rest.trim_start_matches(|c| c != '\r' && c != '\n');
            } else if let Some(comment) = self.rest.strip_prefix("/*") {
                let Some((_, rest)) = comment.split_once("*/") else {
                    return Err(self.error("unterminated comment"));
                };
                self.rest = rest;
            } else {
                return Ok(());
            }
        }
    }

    /// Returns the offset of the next byte.
    fn offset(&self) -> usize {
        self.end - self.rest.len()
    }

    /// Creates an error at the next byte.
    fn error(&self, message: impl Into<String>) -> JsonError {
        JsonError::new(self.offset(), message)
    }
}

/// Sorts object members by key. For duplicate keys, the last member wins.
pub fn sort_members(mut members: Vec<JsonMember>) -> Box<[JsonMember]> {
    // The sort is stable and `dedup_by` keeps the first duplicate, so reverse to keep the last.
    members.reverse();
    members.sort_by(|left, right| left.key.cmp(&right.key));
    members.dedup_by(|left, right| left.key == right.key);
    members.into()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value(text: &str) -> JsonValue {
        parse(text, 0).expect("JSON").value
    }

    #[test]
    fn positions_and_comments() {
        let object = parse(" // a\n {\"b\": /* [ */ [1, 2]}", 0).expect("JSON");
        assert_eq!(object.offset, 7);

        let array = object.value.get("b").expect("a member");
        assert_eq!(array.offset, 21);
    }

    #[test]
    fn the_last_of_equal_keys_wins() {
        assert_eq!(
            value(r#"{"a": 1, "b": 2, "a": 3}"#),
            value(r#"{"b": 2, "a": 3}"#)
        );
    }

    #[test]
    fn integers_and_other_numbers_differ() {
        assert_ne!(value("1"), value("1.0"));
        assert_eq!(value("1.0"), value("10e-1"));
        assert_eq!(value("1e999"), value("2e999"));
        assert_ne!(
            value("123456789012345678901234567890"),
            value("123456789012345678901234567891")
        );
    }

    #[test]
    fn invalid_json() {
        let cases = [
            ("", 0, "expected a JSON value"),
            ("01", 0, "expected a JSON value"),
            ("[1,]", 3, "expected a JSON value"),
            ("[1 2]", 3, "expected `,` or `]`"),
            ("{1: 2}", 1, "expected a key in double quotes"),
            ("{\"a\": 1,}", 8, "JSON allows no `,` before `}`"),
            ("{\"a\": 1,", 8, "the text ends inside an object"),
            ("{\n<<<<<<< HEAD", 2, "unresolved merge conflict"),
            ("{\"a\" 2}", 5, "expected `:`"),
            ("\"a\tb\"", 0, "not a valid JSON string"),
            ("\"é\\", 0, "not a valid JSON string"),
            ("1 /* 2", 2, "unterminated comment"),
            ("\u{a0}1", 0, "expected a JSON value"),
            ("1 2", 2, "unexpected text after the schema"),
        ];
        for (text, offset, message) in cases {
            let expected = JsonError::new(offset, message);
            assert_eq!(parse(text, 0), Err(expected), "{text}");
        }

        let error = parse(&"[".repeat(100_000), 0).expect_err("too deep");
        assert_eq!(error.message, "more than 500 nested arrays and objects");
    }
}
