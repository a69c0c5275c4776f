//! Reads JSON with comments, and remembers where each value starts.
//!
//! `serde_json` supports neither, so it only reads the values that contain no others. Parsers for JSONC accept more than
//! Avro does, such as line breaks in strings, and do not limit the number of values.

use serde::Deserialize as _;
use serde_json::value::RawValue;

/// A value and its position in the text.
#[derive(Clone, Debug)]
pub(super) struct Json {
    pub(super) at: usize,
    pub(super) value: Value,
}

/// The order of an object's members does not matter, so they are sorted.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) enum Value {
    Null,
    Bool(bool),
    /// A number without a fraction and exponent, of any size.
    Integer(Box<str>),
    /// The bits of any other number, because Java considers NaN equal to itself.
    Float(u64),
    String(Box<str>),
    Array(Box<[Json]>),
    Object(Members),
}

pub(super) type Members = Box<[(Box<str>, Json)]>;

/// Positions do not count.
impl PartialEq for Json {
    fn eq(&self, other: &Self) -> bool {
        self.value == other.value
    }
}

impl Eq for Json {}

impl Value {
    pub(super) fn float(number: f64) -> Self {
        Self::Float(if number.is_nan() { f64::NAN } else { number }.to_bits())
    }

    /// The string, if it is one.
    pub(super) fn text(&self) -> Option<&str> {
        if let Self::String(text) = self {
            Some(text)
        } else {
            None
        }
    }

    /// A member of an object.
    pub(super) fn get(&self, key: &str) -> Option<&Json> {
        let Self::Object(members) = self else {
            return None;
        };
        Some(&members[find(members, key)?].1)
    }
}

/// The index of a member.
pub(super) fn find(members: &Members, key: &str) -> Option<usize> {
    members.binary_search_by(|(name, _)| (**name).cmp(key)).ok()
}

/// Nested arrays and objects. A nested record takes up to five levels.
const MAX_DEPTH: usize = 500;

/// Limits the memory for inputs such as `[0,0,0…`.
const MAX_VALUES: usize = 2_000_000;

/// Parses a text whose first byte has the position `start`.
pub(super) fn parse(text: &str, start: usize) -> Result<Json> {
    let mut parser = Parser {
        rest: text,
        end: start + text.len(),
        values: 0,
    };
    let json = parser.value(0)?;
    parser.skip_space()?;
    if parser.rest.is_empty() {
        Ok(json)
    } else {
        error(parser.at(), "nothing may follow the schema")
    }
}

struct Parser<'a> {
    rest: &'a str,
    /// The position after the text.
    end: usize,
    values: usize,
}

impl Parser<'_> {
    fn value(&mut self, depth: usize) -> Result<Json> {
        self.skip_space()?;
        let at = self.at();
        self.values += 1;
        if self.values > MAX_VALUES {
            return error(at, format!("more than {MAX_VALUES} JSON values"));
        }
        if depth == MAX_DEPTH && self.rest.starts_with(['[', '{']) {
            return error(
                at,
                format!("more than {MAX_DEPTH} nested arrays and objects"),
            );
        }
        let value = if self.take('[')? {
            Value::Array(self.list(']', |parser| parser.value(depth + 1))?.into())
        } else if self.take('{')? {
            let mut members =
                self.list('}', |parser| Ok((parser.key()?, parser.value(depth + 1)?)))?;
            // The last of several equal keys wins.
            members.reverse();
            members.sort_by(|(a, _), (b, _)| a.cmp(b));
            members.dedup_by(|(a, _), (b, _)| a == b);
            Value::Object(members.into())
        } else if self.rest.starts_with('"') {
            Value::String(self.string()?)
        } else {
            self.word()?
        };
        Ok(Json { at, value })
    }

    /// Reads the items of an array or object, and its end.
    fn list<T>(&mut self, end: char, read: impl Fn(&mut Self) -> Result<T>) -> Result<Vec<T>> {
        let mut items = Vec::new();
        while !self.take(end)? {
            if !items.is_empty() && !self.take(',')? {
                return error(self.at(), format!("expected `,` or `{end}`"));
            }
            items.push(read(self)?);
        }
        Ok(items)
    }

    fn key(&mut self) -> Result<Box<str>> {
        self.skip_space()?;
        let key = self.string()?;
        if self.take(':')? {
            Ok(key)
        } else {
            error(self.at(), "expected `:`")
        }
    }

    fn string(&mut self) -> Result<Box<str>> {
        let mut strings = serde_json::Deserializer::from_str(self.rest).into_iter();
        let Some(Ok(string)) = strings.next() else {
            return error(self.at(), "not a valid JSON string");
        };
        self.rest = &self.rest[strings.byte_offset()..];
        Ok(string)
    }

    /// Reads a number, `true`, `false` or `null`.
    fn word(&mut self) -> Result<Value> {
        let word = <&RawValue>::deserialize(&mut serde_json::Deserializer::from_str(self.rest));
        let Ok(word) = word.map(RawValue::get) else {
            return error(self.at(), "expected a JSON value");
        };
        self.rest = &self.rest[word.len()..];
        Ok(match word {
            "null" => Value::Null,
            "true" | "false" => Value::Bool(word == "true"),
            "-0" => Value::Integer("0".into()),
            _ if word.contains(['.', 'e', 'E']) => Value::float(word.parse().unwrap_or(f64::NAN)),
            _ => Value::Integer(word.into()),
        })
    }

    /// Skips white space and comments.
    fn skip_space(&mut self) -> Result<()> {
        loop {
            self.rest = self.rest.trim_start_matches([' ', '\t', '\r', '\n']);
            if self.rest.starts_with("//") {
                self.rest = self.rest.trim_start_matches(|c| c != '\r' && c != '\n');
                continue;
            }
            let Some(comment) = self.rest.strip_prefix("/*") else {
                return Ok(());
            };
            let Some(end) = comment.find("*/") else {
                return error(self.at(), "the comment is not closed");
            };
            self.rest = &comment[end + 2..];
        }
    }

    /// Reads a symbol if it comes next, and says whether it did.
    fn take(&mut self, symbol: char) -> Result<bool> {
        self.skip_space()?;
        let after = self.rest.strip_prefix(symbol);
        self.rest = after.unwrap_or(self.rest);
        Ok(after.is_some())
    }

    fn at(&self) -> usize {
        self.end - self.rest.len()
    }
}

/// An error in a text.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ParseError {
    /// What is wrong.
    pub message: String,
    /// A byte offset in the text.
    pub offset: usize,
    /// Whether a type is not defined, so that another file could help.
    pub lacks_type: bool,
}

pub(super) type Result<T> = std::result::Result<T, ParseError>;

pub(super) fn error<T>(at: usize, message: impl Into<String>) -> Result<T> {
    Err(ParseError {
        message: message.into(),
        offset: at,
        lacks_type: false,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn value(text: &str) -> Value {
        parse(text, 0).expect("JSON").value
    }

    #[test]
    fn positions_and_comments() {
        let json = parse(" // a\n {\"b\": /* [ */ [1, 2]}", 0).expect("JSON");
        assert_eq!(json.at, 7);
        assert_eq!(json.value.get("b").map(|b| b.at), Some(21));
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
            ("{1: 2}", 1, "not a valid JSON string"),
            ("{\"a\" 2}", 5, "expected `:`"),
            ("\"a\tb\"", 0, "not a valid JSON string"),
            ("\"é\\", 0, "not a valid JSON string"),
            ("1 /* 2", 2, "the comment is not closed"),
            ("\u{a0}1", 0, "expected a JSON value"),
            ("1 2", 2, "nothing may follow the schema"),
        ];
        for (text, at, message) in cases {
            assert_eq!(parse(text, 0), error(at, message), "{text}");
        }
        let nested = parse(&"[".repeat(100_000), 0).expect_err("too deep");
        assert_eq!(nested.message, "more than 500 nested arrays and objects");
    }
}
