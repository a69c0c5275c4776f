//! Parses JSON or YAML into a [`Value`] that knows where its keys are.

use std::fmt;

use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde_saphyr::{DuplicateKeyPolicy, Spanned, UserMessageFormatter};

use crate::lang::json::{self, JsonError, JsonMember, JsonNode, JsonValue};
use crate::lang::json_schema::model::{Decimal, Member, Value};

/// The YAML parser needs far more stack for each level than the one for JSON.
const MAX_YAML_DEPTH: usize = 64;

/// Counts what aliases repeat, too.
const MAX_YAML_NODES: usize = 2_000_000;

const NOT_FINITE: &str = "this number is too large";

#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Syntax {
    Json,
    Yaml,
}

impl Syntax {
    /// Tells the syntax from the start of a text, because a schema can have any extension.
    pub fn of(text: &str) -> Self {
        if text.trim_start().starts_with(['{', '[', '/']) {
            Self::Json
        } else {
            Self::Yaml
        }
    }

    pub fn parse(self, text: &str) -> Result<Value, JsonError> {
        let node = match self {
            Self::Json => json::parse(text, 0)?,
            Self::Yaml => parse_yaml(text)?,
        };
        convert(node, text)
    }
}

fn convert(JsonNode { offset, value }: JsonNode, source: &str) -> Result<Value, JsonError> {
    let number = |number: Option<_>| {
        number
            .map(Value::Number)
            .ok_or_else(|| JsonError::new(offset, NOT_FINITE))
    };
    Ok(match value {
        JsonValue::Null => Value::Null,
        JsonValue::Bool(value) => Value::Boolean(value),
        JsonValue::Integer(digits) => number(Decimal::parse(&digits))?,
        JsonValue::Float(bits) => {
            number(unrounded(bits, source.get(offset..).unwrap_or_default()))?
        }
        JsonValue::String(text) => Value::String(text.into()),
        JsonValue::Array(nodes) => {
            let mut items = Vec::with_capacity(nodes.len());
            for node in nodes {
                items.push(convert(node, source)?);
            }
            Value::Array(items.into())
        }
        JsonValue::Object(parsed) => {
            let mut members = Vec::with_capacity(parsed.len());
            for member in parsed {
                members.push(Member {
                    key: member.key.into(),
                    offset: member.key_offset,
                    value: convert(member.node, source)?,
                });
            }
            Value::Object(members.into())
        }
    })
}

/// Both parsers round a number to the `bits` of a double, so its digits are read again from the start of `text`.
fn unrounded(bits: u64, text: &str) -> Option<Decimal> {
    let mut words = text.split(|c: char| !c.is_ascii_digit() && !"+-.eE".contains(c));
    match words.next() {
        Some(literal) if literal.parse().map(f64::to_bits) == Ok(bits) => Decimal::parse(literal),
        _ => Decimal::of_float(f64::from_bits(bits)),
    }
}

/// Reads YAML 1.2, in which `no` and `2024-03-01` are strings.
fn parse_yaml(text: &str) -> Result<JsonNode, JsonError> {
    let options = serde_saphyr::options! {
        with_snippet: false,
        emit_comments: false,
        strict_booleans: true,
        duplicate_keys: DuplicateKeyPolicy::LastWins,
        budget: serde_saphyr::budget! {
            max_depth: MAX_YAML_DEPTH,
            max_nodes: MAX_YAML_NODES,
            max_events: 2 * MAX_YAML_NODES,
            enforce_alias_anchor_ratio: false,
        },
    };
    match serde_saphyr::from_str_with_options(text, options) {
        Ok(YamlValue(value)) => Ok(JsonNode { offset: 0, value }),
        Err(error) => {
            // The default wording advises programmers on the parser's options.
            let message = error.render_with_formatter(&UserMessageFormatter);
            let (message, _) = message.rsplit_once(" at line ").unwrap_or((&message, ""));
            let offset = error.location().map_or(0, byte_offset);
            Err(JsonError::new(offset, format!("invalid YAML: {message}")))
        }
    }
}

fn byte_offset(location: serde_saphyr::Location) -> usize {
    let span = location.span();
    usize::try_from(span.byte_offset().unwrap_or(span.offset())).unwrap_or_default()
}

fn located(spanned: Spanned<YamlValue>) -> JsonNode {
    JsonNode {
        offset: byte_offset(spanned.defined),
        value: spanned.value.0,
    }
}

struct YamlValue(JsonValue);

impl<'de> Deserialize<'de> for YamlValue {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        deserializer.deserialize_any(YamlVisitor).map(Self)
    }
}

struct YamlVisitor;

impl<'de> Visitor<'de> for YamlVisitor {
    type Value = JsonValue;

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("a value that JSON can represent")
    }

    fn visit_unit<E>(self) -> Result<JsonValue, E> {
        Ok(JsonValue::Null)
    }

    fn visit_bool<E>(self, value: bool) -> Result<JsonValue, E> {
        Ok(JsonValue::Bool(value))
    }

    fn visit_i64<E>(self, number: i64) -> Result<JsonValue, E> {
        Ok(JsonValue::Integer(number.to_string().into()))
    }

    fn visit_u64<E>(self, number: u64) -> Result<JsonValue, E> {
        Ok(JsonValue::Integer(number.to_string().into()))
    }

    fn visit_f64<E>(self, number: f64) -> Result<JsonValue, E> {
        Ok(JsonValue::float(number))
    }

    fn visit_str<E>(self, text: &str) -> Result<JsonValue, E> {
        Ok(JsonValue::String(text.into()))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut sequence: A) -> Result<JsonValue, A::Error> {
        let mut items = Vec::new();
        while let Some(item) = sequence.next_element()? {
            items.push(located(item));
        }
        Ok(JsonValue::Array(items.into()))
    }

    fn visit_map<A: MapAccess<'de>>(self, mut map: A) -> Result<JsonValue, A::Error> {
        let mut members = Vec::new();
        while let Some((key, value)) = map.next_entry::<Spanned<String>, _>()? {
            members.push(JsonMember {
                key: key.value.into(),
                key_offset: byte_offset(key.defined),
                node: located(value),
            });
        }
        Ok(JsonValue::Object(json::sort_members(members)))
    }
}
