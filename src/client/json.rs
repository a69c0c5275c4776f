//! Parses JSON lazily, without building a value tree.
//!
//! A schema embedded in a response must keep its member order and number formatting, and can be
//! very deeply nested. Values therefore remain raw text until needed.

use std::borrow::Cow;
use std::collections::HashMap;

use serde::Deserialize;
use serde_json::value::RawValue;

/// A JSON object with unparsed values. For duplicate keys, the last value wins.
#[derive(Default, Deserialize)]
#[serde(transparent)]
pub(super) struct RawObject<'a> {
    #[serde(borrow)]
    members: HashMap<String, &'a RawValue>,
}

impl<'a> RawObject<'a> {
    /// Fails if `text` is not a JSON object.
    pub(super) fn parse(text: &'a str) -> Result<Self, String> {
        if !text.trim_start().starts_with('{') {
            return Err("expected an object with a schema".to_owned());
        }
        parse_json(text)
    }

    /// Returns a raw value, or `None` if it is absent or `null`.
    pub(super) fn member(&self, name: &str) -> Option<&'a RawValue> {
        self.member_or_null(name)
            .filter(|json| json.get() != "null")
    }

    /// Returns a raw value, even if it is `null`.
    pub(super) fn member_or_null(&self, name: &str) -> Option<&'a RawValue> {
        self.members.get(name).copied()
    }

    /// Parses the member called `name`. Returns `None` if it is absent or `null`, and fails if it
    /// has the wrong type.
    pub(super) fn parse_member<T: Deserialize<'a>>(&self, name: &str) -> Result<Option<T>, String> {
        let Some(json) = self.member(name) else {
            return Ok(None);
        };
        let value = parse_json(json.get()).map_err(|why| format!("`{name}`: {why}"))?;
        Ok(Some(value))
    }
}

pub(super) fn parse_json<'a, T: Deserialize<'a>>(text: &'a str) -> Result<T, String> {
    serde_json::from_str(text).map_err(|error| error.to_string())
}

/// Extracts a schema from a JSON value. Strings are unescaped, `null` is empty, and anything else
/// is compacted.
pub(super) fn schema_bytes(json: &RawValue) -> Result<Vec<u8>, String> {
    match json.get() {
        "null" => Ok(Vec::new()),
        string if string.starts_with('"') => parse_json(string).map(String::into_bytes),
        other => Ok(compact(other).into_bytes()),
    }
}

/// Strips whitespace from well-formed JSON, as a registry does when storing it. Preserves member
/// order and numbers, and escapes strings minimally.
pub(super) fn compact(json: &str) -> String {
    let mut compacted = String::with_capacity(json.len());
    let mut rest = json;
    while let Some(offset) = rest.find(['"', ' ', '\t', '\r', '\n']) {
        compacted += &rest[..offset];
        rest = &rest[offset..];

        if rest.starts_with('"') {
            let (literal, after) = split_after_string(rest);
            compacted += &with_fewest_escapes(literal);
            rest = after;
        } else {
            // Skip one whitespace character.
            rest = &rest[1..];
        }
    }
    compacted + rest
}

/// Splits `text` after its leading JSON string. A malformed string extends to the end of `text`.
fn split_after_string(text: &str) -> (&str, &str) {
    let mut parser = serde_json::Deserializer::from_str(text);
    match <&RawValue>::deserialize(&mut parser) {
        Ok(literal) => text.split_at(literal.get().len()),
        Err(_) => (text, ""),
    }
}

/// Removes unnecessary escapes from a JSON string: `"a\u003db"` becomes `"a=b"`. Strings with an
/// unpaired surrogate are returned unchanged.
fn with_fewest_escapes(literal: &str) -> Cow<'_, str> {
    if literal.contains('\\')
        && let Ok(text) = serde_json::from_str::<String>(literal)
        && let Ok(rewritten) = serde_json::to_string(&text)
    {
        return Cow::Owned(rewritten);
    }
    Cow::Borrowed(literal)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn compact_json() {
        assert_eq!(
            compact("{ \"b\" : [ 1 , 2.50 ],\n\t\"a\": \" x \" }"),
            r#"{"b":[1,2.50],"a":" x "}"#
        );
        assert_eq!(compact(r#""a\"b \\""#), r#""a\"b \\""#);
        assert_eq!(
            compact(r#"{"a":"AB\u003d\/é","b":"\ud800 x"}"#),
            r#"{"a":"AB=/é","b":"\ud800 x"}"#
        );
        assert_eq!(compact(""), "");
    }

    #[test]
    fn deep_json_needs_no_stack() {
        let deep = format!("{}{}", "[ ".repeat(500_000), "] ".repeat(500_000));
        assert_eq!(compact(&deep).len(), 1_000_000);
    }
}
