//! Parses the envelope of native schema data: a JSON object holding a descriptor set and the name
//! of its root message (contract, section 7).
//!
//! This parser must accept and reject exactly the same JSON as the broker, so it inspects raw
//! values instead of deriving `Deserialize`.

use std::borrow::Cow;
use std::fmt;

use serde::de::{Deserializer as _, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::schema_type::SchemaType;
use crate::model::{Position, position, to_u32};
use crate::{base_64, wording};

const DESCRIPTOR_SET_KEY: &str = "fileDescriptorSet";
const ROOT_MESSAGE_KEY: &str = "rootMessageTypeName";
const ROOT_FILE_KEY: &str = "rootFileDescriptorName";

/// The keys of the JSON object.
pub const KEYS: [&str; 3] = [DESCRIPTOR_SET_KEY, ROOT_MESSAGE_KEY, ROOT_FILE_KEY];

/// The maximum nesting depth of arrays and objects, including the envelope.
const MAX_DEPTH: usize = 1_000;

/// A placeholder for JSON strings with a lone surrogate, which Rust strings cannot represent. It
/// never matches a name.
const INVALID_STRING: &str = "\u{10ffff}";

/// The contents of the JSON object.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Envelope {
    /// An encoded `FileDescriptorSet`.
    pub(super) descriptor_set: Vec<u8>,
    /// The name of the root message. Never empty.
    pub(super) root_message: String,
    /// The import path of the file that declares the root message.
    pub(super) root_file: String,
}

/// Reads native schema data.
///
/// Fails if it is not a JSON object, or if a value is invalid or missing. The error names the first
/// invalid value and its position.
pub(super) fn read(data: &[u8]) -> Result<Envelope, String> {
    let text = to_utf8(data);

    let mut envelope = PartialEnvelope::default();
    let mut first_error = None;
    let syntax_check = for_each_member(&text, |key, value| {
        // If a key is repeated, its last value wins, but the earlier ones must be valid too.
        let result = envelope.set_member(key, value.get());
        if let Err(why) = result
            && first_error.is_none()
        {
            let Position { line, column } = position_of_value(&text, value);
            let key = wording::cut(key);
            first_error = Some(format!("`{key}` (line {line}, column {column}): {why}"));
        }
    });

    // Syntax errors take precedence over invalid values, regardless of position.
    if let Err(error) = syntax_check {
        return Err(format!("not a valid JSON object: {error}"));
    }
    if let Some(error) = first_error {
        return Err(error);
    }
    envelope.finish()
}

/// A partially parsed [`Envelope`]. `None` means missing or null.
#[derive(Default)]
struct PartialEnvelope {
    descriptor_set: Option<Vec<u8>>,
    root_message: Option<String>,
    root_file: Option<String>,
}

impl PartialEnvelope {
    /// Reads the value of a key from its JSON text. Unknown keys are ignored, unless their values
    /// nest too deeply.
    fn set_member(&mut self, key: &str, json: &str) -> Result<(), String> {
        match key {
            DESCRIPTOR_SET_KEY => self.descriptor_set = read_bytes(json)?,
            ROOT_MESSAGE_KEY => self.root_message = read_name(json)?,
            ROOT_FILE_KEY => self.root_file = read_name(json)?,
            _ => {
                let depth_with_envelope = nesting_depth(json) + 1;
                if depth_with_envelope > MAX_DEPTH {
                    return Err(format!("more than {MAX_DEPTH} nested arrays and objects"));
                }
            }
        }
        Ok(())
    }

    /// Checks that all values are present and the root message name is not empty.
    fn finish(self) -> Result<Envelope, String> {
        let root_message = require(self.root_message, ROOT_MESSAGE_KEY)?;
        if root_message.is_empty() {
            return Err(format!("`{ROOT_MESSAGE_KEY}` is empty"));
        }

        Ok(Envelope {
            descriptor_set: require(self.descriptor_set, DESCRIPTOR_SET_KEY)?,
            root_message,
            root_file: require(self.root_file, ROOT_FILE_KEY)?,
        })
    }
}

fn require<T>(value: Option<T>, key: &str) -> Result<T, String> {
    value.ok_or_else(|| format!("`{key}` is missing or null"))
}

/// Returns the position of `value` within the `text` it was parsed from.
fn position_of_value(text: &[u8], value: &RawValue) -> Position {
    // `value` borrows from `text`, so the offset is the difference between their addresses.
    let value_address = value.get().as_ptr().addr();
    let offset = value_address.saturating_sub(text.as_ptr().addr());
    position(text, to_u32(offset))
}

/// Reads a name from a valid JSON value. Returns `None` for null.
///
/// Like the broker, this coerces numbers and booleans to their source text.
fn read_name(json: &str) -> Result<Option<String>, String> {
    match json.as_bytes().first() {
        Some(b'"') => Ok(Some(unquote(json).into_owned())),
        Some(b'n') | None => Ok(None),
        Some(b'{') => Err("expected a name, found an object".to_owned()),
        Some(b'[') => Err("expected a name, found an array".to_owned()),
        Some(_) => Ok(Some(json.to_owned())),
    }
}

/// Reads bytes from a valid JSON value, which is a base64 string or an array of integers. Returns
/// `None` for null.
fn read_bytes(json: &str) -> Result<Option<Vec<u8>>, String> {
    match json.as_bytes().first() {
        Some(b'"') => match base_64::decode(unquote(json).as_bytes()) {
            Ok(bytes) => Ok(Some(bytes)),
            Err(why) => Err(format!("base64: {why}")),
        },
        Some(b'[') => read_byte_array(json).map(Some),
        Some(b'n') | None => Ok(None),
        Some(_) => Err(format!("expected base64, found `{}`", wording::cut(json))),
    }
}

/// Reads a JSON array with one integer for each byte.
fn read_byte_array(json: &str) -> Result<Vec<u8>, String> {
    let numbers: Vec<i16> =
        serde_json::from_str(json).map_err(|error| format!("not an array of bytes: {error}"))?;

    let mut bytes = Vec::with_capacity(numbers.len());
    for number in numbers {
        // Java writes the bytes from 128 to 255 as negative numbers.
        if !(-128..=255).contains(&number) {
            return Err("a number in the array is outside the range -128 to 255".to_owned());
        }
        let [low_byte, _] = number.to_le_bytes();
        bytes.push(low_byte);
    }
    Ok(bytes)
}

/// Decodes a JSON string, returning [`INVALID_STRING`] if it contains a lone surrogate.
fn unquote(json: &str) -> Cow<'_, str> {
    if let Some(rest) = json.strip_prefix('"')
        && let Some(text) = rest.strip_suffix('"')
        && !text.contains('\\')
    {
        return Cow::Borrowed(text);
    }

    match serde_json::from_str(json) {
        Ok(text) => Cow::Owned(text),
        Err(_) => Cow::Borrowed(INVALID_STRING),
    }
}

/// Returns the nesting depth of a valid JSON value: 0 for `1`, 2 for `[[1]]`.
fn nesting_depth(json: &str) -> usize {
    let mut depth: usize = 0;
    let mut max_depth = 0;
    let mut is_in_string = false;

    let mut bytes = json.bytes();
    while let Some(byte) = bytes.next() {
        match byte {
            b'"' => is_in_string = !is_in_string,
            b'\\' => {
                // An escaped quote does not end the string.
                bytes.next();
            }
            b'[' | b'{' if !is_in_string => {
                depth += 1;
                max_depth = max_depth.max(depth);
            }
            b']' | b'}' if !is_in_string => depth = depth.saturating_sub(1),
            _ => {}
        }
    }
    max_depth
}

/// Calls `visit` with the key and raw value of each member of a JSON object.
///
/// Duplicate keys are visited every time. Trailing text is ignored.
pub fn for_each_member<'a>(
    text: &'a [u8],
    visit: impl FnMut(&str, &'a RawValue),
) -> serde_json::Result<()> {
    serde_json::Deserializer::from_slice(text).deserialize_map(RawMemberVisitor { visit })
}

/// Passes the members of an object from `serde` to the callback of [`for_each_member`].
struct RawMemberVisitor<F> {
    visit: F,
}

impl<'de, F: FnMut(&str, &'de RawValue)> Visitor<'de> for RawMemberVisitor<F> {
    type Value = ();

    fn expecting(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<(), A::Error> {
        // Like the broker, raw values accept lone surrogates.
        while let Some((key, value)) = map.next_entry::<&RawValue, &RawValue>()? {
            (self.visit)(&unquote(key.get()), value);
        }
        Ok(())
    }
}

/// Converts JSON to UTF-8 without a byte order mark.
///
/// Brokers also read UTF-32 and UTF-16 (contract, section 7). Windows PowerShell writes the latter
/// when output is redirected to a file.
pub fn to_utf8(bytes: &[u8]) -> Cow<'_, [u8]> {
    // Detect the encoding from the byte order mark or, failing that, from the zero bytes around the
    // first character, which is always ASCII in JSON: `{` is `7b 00` in little-endian UTF-16.
    let text = match bytes {
        [0xef, 0xbb, 0xbf, rest @ ..] => return Cow::Borrowed(rest),
        [0xff, 0xfe, 0, 0, ..] | [_, 0, 0, 0, ..] => decode_utf32(bytes, u32::from_le_bytes),
        [0, 0, 0xfe, 0xff, ..] | [0, 0, 0, _, ..] => decode_utf32(bytes, u32::from_be_bytes),
        [0xff, 0xfe, ..] | [_, 0, ..] => decode_utf16(bytes, u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, _, ..] => decode_utf16(bytes, u16::from_be_bytes),
        _ => return Cow::Borrowed(bytes),
    };

    let without_mark = text.trim_start_matches('\u{feff}');
    Cow::Owned(without_mark.as_bytes().to_vec())
}

/// Decodes UTF-16, replacing invalid code units with U+FFFD and dropping any trailing partial unit.
fn decode_utf16(bytes: &[u8], read_unit: fn([u8; 2]) -> u16) -> String {
    let (chunks, _) = bytes.as_chunks();
    let units = chunks.iter().copied().map(read_unit);
    char::decode_utf16(units)
        .map(|decoded| decoded.unwrap_or(char::REPLACEMENT_CHARACTER))
        .collect()
}

/// Decodes UTF-32, replacing invalid code units with U+FFFD and dropping any trailing partial unit.
fn decode_utf32(bytes: &[u8], read_unit: fn([u8; 4]) -> u32) -> String {
    let (chunks, _) = bytes.as_chunks();
    let units = chunks.iter().copied().map(read_unit);
    units
        .map(|unit| char::from_u32(unit).unwrap_or(char::REPLACEMENT_CHARACTER))
        .collect()
}

/// Whether `bytes` is a JSON Schema. Many config files also have a `$schema` or `required` key, so
/// it must reference the specification or describe an object's properties.
pub fn is_json_schema(bytes: &[u8]) -> bool {
    let mut names_specification = false;
    let mut is_object = false;
    let mut has_properties = false;
    let parsed = for_each_member(&to_utf8(bytes), |key, value| match key {
        "$schema" => names_specification = value.get().contains("json-schema.org"),
        "type" => is_object = value.get() == r#""object""#,
        "properties" => has_properties = true,
        _ => {}
    });
    parsed.is_ok() && (names_specification || (is_object && has_properties))
}

/// Whether `bytes` is a file for `pulsar-admin schemas upload`: `{"type": "AVRO", "schema": "…"}`.
pub fn is_upload(bytes: &[u8]) -> bool {
    let mut has_type = false;
    let mut has_schema = false;
    let parsed = for_each_member(&to_utf8(bytes), |key, value| match key {
        "type" => has_type = SchemaType::known(&unquote(value.get())).is_ok(),
        "schema" => has_schema = true,
        _ => {}
    });
    parsed.is_ok() && has_type && has_schema
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Returns an envelope whose descriptor set is the given JSON value.
    fn with_set(set: &str) -> String {
        let names = r#""rootMessageTypeName":"a.B","rootFileDescriptorName":"b.proto""#;
        format!(r#"{{"fileDescriptorSet":{set},{names}}}"#)
    }

    /// Returns an envelope whose names are the given JSON values.
    fn with_names(message: &str, file: &str) -> String {
        let names = format!(r#""rootMessageTypeName":{message},"rootFileDescriptorName":{file}"#);
        format!(r#"{{"fileDescriptorSet":"",{names}}}"#)
    }

    /// Returns the text of [`usual_envelope`].
    fn usual_text() -> String {
        with_set(r#""AQID""#)
    }

    /// Returns the JSON from `usual_text` with `members` inserted at the start of the object.
    fn with_members(members: &str) -> String {
        usual_text().replacen('{', &format!("{{{members},"), 1)
    }

    fn usual_envelope() -> Envelope {
        Envelope {
            descriptor_set: vec![1, 2, 3],
            root_message: "a.B".to_owned(),
            root_file: "b.proto".to_owned(),
        }
    }

    #[track_caller]
    fn read_valid(text: impl AsRef<[u8]>) -> Envelope {
        read(text.as_ref()).expect("an envelope")
    }

    #[track_caller]
    fn fails(text: impl AsRef<[u8]>, why: &str) {
        let error = read(text.as_ref()).expect_err("must fail");
        assert!(error.contains(why), "{error}");
    }

    fn encode_utf16(text: &str, write_unit: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(write_unit).collect()
    }

    fn encode_utf32(text: &str, write_unit: fn(u32) -> [u8; 4]) -> Vec<u8> {
        text.chars().map(u32::from).flat_map(write_unit).collect()
    }

    #[test]
    fn lenient_as_the_broker() {
        let text = usual_text();
        for unusual in [
            format!(" \t\r\n{text}"),
            format!("{text}{{}}"),
            format!("{text} trailing"),
            format!("\u{feff}{text}"),
            with_members(r#""extra":{"a":[1,-0.5e99999,"\ud800\n",null,true]}"#),
            with_members(r#""\ud800":1"#),
            with_members(r#""fileDescriptorSet":"AAAA""#),
            with_members(r#""fileDescriptorSet":null"#),
            text.replace("fileD", "file\\u0044"),
            text.replace("AQID", " AQ\\u0049D\\n"),
            with_set("[1,2 , 3]"),
            with_set("[ 1, 2, 3 ]"),
        ] {
            assert_eq!(read_valid(&unusual), usual_envelope(), "{unusual}");
        }

        let invalid_utf8_behind_the_brace = [text.as_bytes(), b"\xff\xff \x00"].concat();
        assert_eq!(read_valid(invalid_utf8_behind_the_brace), usual_envelope());

        let utf16 = encode_utf16(&text, u16::to_le_bytes);
        assert_eq!(read_valid(utf16), usual_envelope());
    }

    #[test]
    fn sets_may_be_empty_or_have_signed_bytes() {
        let signed = read_valid(with_set("[-1, 255, -128, 127]"));
        assert_eq!(signed.descriptor_set, [255, 255, 128, 127]);

        assert!(read_valid(with_set("[]")).descriptor_set.is_empty());
        assert!(read_valid(with_set("\"\"")).descriptor_set.is_empty());
    }

    #[test]
    fn names_may_be_any_scalar() {
        let scalars = read_valid(with_names("1.50e2", "false"));
        assert_eq!(scalars.root_message, "1.50e2");
        assert_eq!(scalars.root_file, "false");

        let lone_surrogate = read_valid(with_names(r#""x\udc00\ud83d\ude00""#, "\"\""));
        assert_eq!(lone_surrogate.root_message, "\u{10ffff}");
    }

    #[test]
    fn syntax_is_as_strict_as_in_the_broker() {
        let text = usual_text();
        let invalid = "not a valid JSON object";

        fails("", "not a valid JSON object: EOF");
        fails("  ", "not a valid JSON object: EOF");
        fails(&text[..text.len() - 1], "not a valid JSON object: EOF");
        fails("null", "invalid type: null, expected an object");
        fails("\"x\"", invalid);
        fails("garbage", "not a valid JSON object: expected value");
        fails(text.replace('"', "'"), "line 1 column 2");
        fails(text.replace('}', ",}"), "trailing comma");
        fails(format!("/**/{text}"), invalid);
        fails(with_members("/* c */ \"a\":1"), invalid);
        fails(with_members(r#""a":NaN"#), invalid);
        fails(with_members(r#""a":01"#), invalid);
        fails(with_members("\"a\":\"\t\""), "control character");

        let open_string = with_members("\"a\":\"");
        fails([open_string.as_bytes(), b"\xff\"}"].concat(), invalid);

        let with_placeholder = with_members("\"a\":\"?\"");
        let (before, after) = with_placeholder.split_once('?').expect("a placeholder");
        let invalid_utf8 = [before.as_bytes(), b"\xff", after.as_bytes()].concat();
        fails(invalid_utf8, invalid);
    }

    #[test]
    fn invalid_sets() {
        fails(
            with_members(r#""fileDescriptorSet":"!""#),
            "`fileDescriptorSet` (line 1, column 22): base64",
        );
        for (set, why) in [
            ("5", "expected base64, found `5`"),
            ("{}", "expected base64, found `{}`"),
            ("true", "expected base64, found `true`"),
            ("null", "`fileDescriptorSet` is missing or null"),
            ("[1,256]", "outside the range -128 to 255"),
            ("[1,-129]", "outside the range -128 to 255"),
            ("[1,1.0]", "not an array of bytes"),
            ("[[1]]", "not an array of bytes"),
            (r#"["a,b"]"#, "not an array of bytes"),
            ("[1,null]", "not an array of bytes"),
        ] {
            fails(with_set(set), why);
        }
    }

    #[test]
    fn invalid_names() {
        fails("{}", "`rootMessageTypeName` is missing or null");
        for (name, replacement, why) in [
            ("\"a.B\"", "null", "`rootMessageTypeName` is missing"),
            ("\"a.B\"", "\"\"", "`rootMessageTypeName` is empty"),
            ("\"a.B\"", "{}", "expected a name, found an object"),
            ("\"b.proto\"", "null", "`rootFileDescriptorName` is missing"),
            ("\"b.proto\"", "[]", "expected a name, found an array"),
        ] {
            fails(usual_text().replace(name, replacement), why);
        }
    }

    #[test]
    fn nesting_counts_the_envelope_but_not_strings() {
        fn nested(depth: usize) -> String {
            let value = format!(r#"{}"[\"{{\\"{}"#, "[".repeat(depth), "]".repeat(depth));
            with_members(&format!("\"x\":{value}"))
        }

        assert_eq!(read_valid(nested(999)), usual_envelope());
        fails(
            nested(1_000),
            "`x` (line 1, column 6): more than 1000 nested arrays and objects",
        );
    }

    #[test]
    fn deep_nesting_needs_no_stack() {
        let deep = format!("{}{}", "[".repeat(1_000_000), "]".repeat(1_000_000));
        fails(
            with_members(&format!("\"x\":{deep}")),
            "more than 1000 nested",
        );
        fails(with_set(&deep), "`fileDescriptorSet`");

        let unclosed = "[{\"a\":".repeat(500_000);
        fails(
            with_members(&format!("\"x\":{unclosed}")),
            "not a valid JSON object",
        );
    }

    #[test]
    fn encodings() {
        let expected = "{\"a\":\"é\"}";
        let with_mark = format!("\u{feff}{expected}");
        for text in [expected, &with_mark] {
            for encoded in [
                text.as_bytes().to_vec(),
                encode_utf16(text, u16::to_le_bytes),
                encode_utf16(text, u16::to_be_bytes),
                encode_utf32(text, u32::to_le_bytes),
                encode_utf32(text, u32::to_be_bytes),
            ] {
                assert_eq!(to_utf8(&encoded), expected.as_bytes(), "{encoded:?}");
            }
        }

        assert_eq!(*to_utf8(b"{\0}\0x"), *b"{}");
        assert_eq!(*to_utf8(b"{"), *b"{");
        assert_eq!(*to_utf8(b""), *b"");
    }
}
