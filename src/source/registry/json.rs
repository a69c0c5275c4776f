//! Reads JSON without building a tree of its values.
//!
//! A schema can be a part of a response's JSON. It must keep the order of its members and the
//! spelling of its numbers, and may be nested very deeply. So values stay text until they are
//! needed.

use std::borrow::Cow;
use std::collections::HashMap;

use serde::Deserialize;
use serde_json::value::RawValue;

/// The members of a JSON object, each as its text. If a name appears twice, the last one counts.
#[derive(Default, Deserialize)]
#[serde(transparent)]
pub(super) struct RawObject<'a> {
    #[serde(borrow)]
    members: HashMap<String, &'a RawValue>,
}

impl<'a> RawObject<'a> {
    /// Splits the text of an object into its members. Fails for any other text.
    pub(super) fn parse(text: &'a str) -> Result<Self, String> {
        if !text.trim_start().starts_with('{') {
            return Err("expected an object with a schema".to_owned());
        }
        parse_json(text)
    }

    /// Returns the text of a member, or `None` if it is absent or `null`.
    pub(super) fn member(&self, name: &str) -> Option<&'a RawValue> {
        self.member_or_null(name)
            .filter(|json| json.get() != "null")
    }

    /// Returns the text of a member, even if that is `null`.
    pub(super) fn member_or_null(&self, name: &str) -> Option<&'a RawValue> {
        self.members.get(name).copied()
    }

    /// Parses a member. Returns `None` if it is absent or `null`, and fails if it has another type.
    pub(super) fn parse_member<T: Deserialize<'a>>(&self, name: &str) -> Result<Option<T>, String> {
        let Some(json) = self.member(name) else {
            return Ok(None);
        };
        let value = parse_json(json.get()).map_err(|why| format!("`{name}`: {why}"))?;
        Ok(Some(value))
    }
}

/// Parses a JSON text. The error is the message of the parser.
pub(super) fn parse_json<'a, T: Deserialize<'a>>(text: &'a str) -> Result<T, String> {
    serde_json::from_str(text).map_err(|error| error.to_string())
}

/// Returns the bytes of a schema that is given as a JSON value: the contents of a string, nothing
/// for `null`, and the compact text of any other value.
pub(super) fn schema_bytes(json: &RawValue) -> Result<Vec<u8>, String> {
    match json.get() {
        "null" => Ok(Vec::new()),
        string if string.starts_with('"') => parse_json(string).map(String::into_bytes),
        other => Ok(compact(other).into_bytes()),
    }
}

/// Removes the white space from well-formed JSON, as a registry does when it stores it. Members
/// keep their order, numbers are unchanged, and strings get as few escapes as possible.
fn compact(json: &str) -> String {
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
            // Skip one character of white space.
            rest = &rest[1..];
        }
    }
    compacted + rest
}

/// Splits a text that starts with a JSON string after the closing quote. If the string is
/// malformed, all of the text counts as the string.
fn split_after_string(text: &str) -> (&str, &str) {
    let mut parser = serde_json::Deserializer::from_str(text);
    match <&RawValue>::deserialize(&mut parser) {
        Ok(literal) => text.split_at(literal.get().len()),
        Err(_) => (text, ""),
    }
}

/// Writes a JSON string with only the escapes that are necessary: `"a\u003db"` becomes `"a=b"`. A
/// string with half a surrogate pair stays as it is.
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
