//! Native schema data: a JSON object that contains a descriptor set (contract, section 7).
//!
//! This code accepts the same unusual JSON as the broker, and rejects the same mistakes.

use std::borrow::Cow;
use std::fmt;

use serde::de::{Deserializer as _, MapAccess, Visitor};
use serde_json::value::RawValue;

use super::base_64;
use crate::model::{Position, position};
use crate::wording;

const SET: &str = "fileDescriptorSet";
const ROOT_MESSAGE: &str = "rootMessageTypeName";
const ROOT_FILE: &str = "rootFileDescriptorName";

/// How deep arrays and objects may nest, including the envelope.
const MAX_DEPTH: usize = 1_000;

/// The keys of the JSON object.
pub const KEYS: [&str; 3] = [SET, ROOT_MESSAGE, ROOT_FILE];

/// The contents of the JSON object.
#[derive(Debug, PartialEq, Eq)]
pub(super) struct Envelope {
    /// An encoded `FileDescriptorSet`.
    pub(super) set: Vec<u8>,
    /// The name of the root message; never empty.
    pub(super) root_message: String,
    /// The import path of the file that declares the root message.
    pub(super) root_file: String,
}

/// Reads native schema data. The error names the wrong key and its position.
pub(super) fn read(bytes: &[u8]) -> Result<Envelope, String> {
    let text = to_utf8(bytes);
    let (mut set, mut root_message, mut root_file) = (None, None, None);
    let mut checked = Ok(());
    for_each_member(&text, |key, value| {
        // The last of several values with one key counts, but all of them must be valid.
        let result = match key {
            SET => bytes_of(value.get()).map(|bytes| set = bytes),
            ROOT_MESSAGE => text_of(value.get()).map(|text| root_message = text),
            ROOT_FILE => text_of(value.get()).map(|text| root_file = text),
            _ if 1 + depth(value.get()) > MAX_DEPTH => {
                Err(format!("more than {MAX_DEPTH} nested arrays and objects"))
            }
            _ => return,
        };
        if let (Ok(()), Err(why)) = (&checked, result) {
            let offset = value
                .get()
                .as_ptr()
                .addr()
                .saturating_sub(text.as_ptr().addr());
            let Position { line, column } =
                position(&text, u32::try_from(offset).unwrap_or(u32::MAX));
            checked = Err(format!(
                "`{}` (line {line}, column {column}): {why}",
                wording::cut(key)
            ));
        }
    })
    .map_err(|error| format!("not a valid JSON object: {error}"))?;
    checked?;
    let missing = |key| format!("`{key}` is missing or null");
    let root_message = root_message.ok_or_else(|| missing(ROOT_MESSAGE))?;
    if root_message.is_empty() {
        return Err(format!("`{ROOT_MESSAGE}` is empty"));
    }
    let (set, root_file) = (
        set.ok_or_else(|| missing(SET))?,
        root_file.ok_or_else(|| missing(ROOT_FILE))?,
    );
    Ok(Envelope {
        set,
        root_message,
        root_file,
    })
}

/// How deep the arrays and objects of a valid JSON value nest.
fn depth(raw: &str) -> usize {
    let (mut open, mut deepest, mut is_in_string) = (0_usize, 0, false);
    let mut bytes = raw.bytes();
    while let Some(byte) = bytes.next() {
        match byte {
            b'"' => is_in_string = !is_in_string,
            b'\\' => _ = bytes.next(),
            b'[' | b'{' if !is_in_string => open += 1,
            b']' | b'}' if !is_in_string => open = open.saturating_sub(1),
            _ => {}
        }
        deepest = deepest.max(open);
    }
    deepest
}

/// JSON as UTF-8 without a byte order mark. Brokers also read UTF-16, which Windows PowerShell writes when output is
/// redirected to a file, and UTF-32 (contract, section 7).
pub fn to_utf8(bytes: &[u8]) -> Cow<'_, [u8]> {
    let text = match *bytes {
        [0xef, 0xbb, 0xbf, ..] => return Cow::Borrowed(&bytes[3..]),
        [0xff, 0xfe, 0, 0, ..] | [_, 0, 0, 0, ..] => from_utf32(bytes, u32::from_le_bytes),
        [0, 0, 0xfe, 0xff, ..] | [0, 0, 0, _, ..] => from_utf32(bytes, u32::from_be_bytes),
        [0xff, 0xfe, ..] | [_, 0, ..] => from_utf16(bytes, u16::from_le_bytes),
        [0xfe, 0xff, ..] | [0, _, ..] => from_utf16(bytes, u16::from_be_bytes),
        _ => return Cow::Borrowed(bytes),
    };
    Cow::Owned(text.trim_start_matches('\u{feff}').to_owned().into_bytes())
}

fn from_utf16(bytes: &[u8], decode: fn([u8; 2]) -> u16) -> String {
    let units = bytes.as_chunks().0.iter().map(|unit| decode(*unit));
    char::decode_utf16(units)
        .map(|c| c.unwrap_or(char::REPLACEMENT_CHARACTER))
        .collect()
}

fn from_utf32(bytes: &[u8], decode: fn([u8; 4]) -> u32) -> String {
    let units = bytes.as_chunks().0.iter().map(|unit| decode(*unit));
    units
        .map(|unit| char::from_u32(unit).unwrap_or(char::REPLACEMENT_CHARACTER))
        .collect()
}

/// Calls `visit` with each member of a JSON object, duplicate keys included. Text after the object is ignored.
pub fn for_each_member<'a>(
    text: &'a [u8],
    visit: impl FnMut(&str, &'a RawValue),
) -> serde_json::Result<()> {
    serde_json::Deserializer::from_slice(text).deserialize_map(Members(visit))
}

struct Members<F>(F);

impl<'de, F: FnMut(&str, &'de RawValue)> Visitor<'de> for Members<F> {
    type Value = ();

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("an object")
    }

    fn visit_map<A: MapAccess<'de>>(mut self, mut map: A) -> Result<(), A::Error> {
        // Raw values accept half a surrogate pair in a string, as the broker does.
        while let Some((key, value)) = map.next_entry::<&RawValue, &RawValue>()? {
            (self.0)(&unquote(key.get()), value);
        }
        Ok(())
    }
}

/// The text of a JSON string. If it contains half a surrogate pair, the result is U+10FFFF, which matches no name.
fn unquote(raw: &str) -> Cow<'_, str> {
    match raw
        .strip_prefix('"')
        .and_then(|rest| rest.strip_suffix('"'))
    {
        Some(text) if !text.contains('\\') => Cow::Borrowed(text),
        _ => serde_json::from_str(raw).map_or(Cow::Borrowed("\u{10ffff}"), Cow::Owned),
    }
}

/// The text of a string, a number or a boolean; `None` for null.
pub fn text_of(raw: &str) -> Result<Option<String>, String> {
    match raw.as_bytes().first() {
        Some(b'"') => Ok(Some(unquote(raw).into_owned())),
        Some(b'n') | None => Ok(None),
        Some(b'{') => Err("expected a name, found an object".to_owned()),
        Some(b'[') => Err("expected a name, found an array".to_owned()),
        Some(_) => Ok(Some(raw.to_owned())),
    }
}

/// The bytes of a base64 string or of an array of integers; `None` for null.
fn bytes_of(raw: &str) -> Result<Option<Vec<u8>>, String> {
    match raw.as_bytes().first() {
        Some(b'"') => base_64::decode(unquote(raw).as_bytes())
            .map(Some)
            .map_err(|it| format!("base64: {it}")),
        Some(b'[') => {
            let numbers: Vec<i16> = serde_json::from_str(raw)
                .map_err(|error| format!("not an array of bytes: {error}"))?;
            // Java writes the bytes from 128 to 255 as negative numbers.
            let byte = |number: i16| {
                (-128..=255)
                    .contains(&number)
                    .then(|| number.to_le_bytes()[0])
            };
            let bytes: Option<Vec<u8>> = numbers.into_iter().map(byte).collect();
            bytes
                .map(Some)
                .ok_or_else(|| "a number in the array is not from -128 to 255".to_owned())
        }
        Some(b'n') | None => Ok(None),
        Some(_) => Err(format!("expected base64, found `{}`", wording::cut(raw))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn plain(set: &str) -> String {
        format!(
            r#"{{"fileDescriptorSet":{set},"rootMessageTypeName":"a.B","rootFileDescriptorName":"b.proto"}}"#
        )
    }

    fn ok(text: impl AsRef<[u8]>) -> Envelope {
        let text = text.as_ref();
        read(text).expect("an envelope")
    }

    #[track_caller]
    fn fails(text: impl AsRef<[u8]>, why: &str) {
        let error = read(text.as_ref()).expect_err("must fail");
        assert!(error.contains(why), "{error}");
    }

    fn envelope() -> Envelope {
        Envelope {
            set: vec![1, 2, 3],
            root_message: "a.B".to_owned(),
            root_file: "b.proto".to_owned(),
        }
    }

    #[test]
    fn lenient_as_the_broker() {
        let text = plain(r#""AQID""#);
        let more = |members: &str| text.replacen('{', &format!("{{{members},"), 1);
        for odd in [
            format!(" \t\r\n{text}"),
            format!("{text}{{}}"),
            format!("{text} trailing"),
            format!("\u{feff}{text}"),
            more(r#""extra":{"a":[1,-0.5e99999,"\ud800\n",null,true]}"#),
            more(r#""\ud800":1"#),
            more(r#""fileDescriptorSet":"AAAA""#),
            more(r#""fileDescriptorSet":null"#),
            text.replace("fileD", "file\\u0044"),
            text.replace("AQID", " AQ\\u0049D\\n"),
            plain("[1,2 , 3]"),
            plain("[ 1, 2, 3 ]"),
        ] {
            assert_eq!(ok(&odd), envelope(), "{odd}");
        }
        let tail = [text.as_bytes(), b"\xff\xff \x00"].concat();
        assert_eq!(ok(tail), envelope(), "invalid UTF-8 behind the brace");
        let sixteen: Vec<u8> = text.encode_utf16().flat_map(u16::to_le_bytes).collect();
        assert_eq!(ok(&sixteen), envelope());
        assert_eq!(ok(plain("[-1, 255, -128, 127]")).set, [255, 255, 128, 127]);
        assert_eq!(ok(plain("[]")).set, Vec::<u8>::new());
        assert_eq!(ok(plain("\"\"")).set, Vec::<u8>::new());
        let scalars = r#"{"fileDescriptorSet":"","rootMessageTypeName":1.50e2,"rootFileDescriptorName":false}"#;
        assert_eq!(
            (ok(scalars).root_message, ok(scalars).root_file),
            ("1.50e2".to_owned(), "false".to_owned())
        );
        let lone = r#"{"fileDescriptorSet":"","rootMessageTypeName":"x\udc00\ud83d\ude00","rootFileDescriptorName":""}"#;
        assert_eq!(ok(lone).root_message, "\u{10ffff}");
    }

    #[test]
    fn strict_as_the_broker() {
        let text = plain(r#""AQID""#);
        let more = |members: &str| text.replacen('{', &format!("{{{members},"), 1);
        fails("", "not a valid JSON object: EOF");
        fails("  ", "not a valid JSON object: EOF");
        fails("null", "invalid type: null, expected an object");
        fails("\"x\"", "not a valid JSON object");
        fails("garbage", "not a valid JSON object: expected value");
        fails("{}", "`rootMessageTypeName` is missing or null");
        fails(text.replace('"', "'"), "line 1 column 2");
        fails(text.replace('}', ",}"), "trailing comma");
        fails(format!("/**/{text}"), "not a valid JSON object");
        fails(more("/* c */ \"a\":1"), "not a valid JSON object");
        fails(more(r#""a":NaN"#), "not a valid JSON object");
        fails(more(r#""a":01"#), "not a valid JSON object");
        fails(more("\"a\":\"\t\""), "control character");
        fails(
            [more("\"a\":\"").as_bytes(), b"\xff\"}"].concat(),
            "not a valid JSON object",
        );
        let bad = more("\"a\":\"?\"").replace('?', "\u{1}").into_bytes();
        fails(
            bad.iter()
                .map(|b| if *b == 1 { 0xff } else { *b })
                .collect::<Vec<u8>>(),
            "not a valid JSON object",
        );
        fails(&text[..text.len() - 1], "not a valid JSON object: EOF");
        fails(
            more(r#""fileDescriptorSet":"!""#),
            "`fileDescriptorSet` (line 1, column 22): base64",
        );
        fails(plain("5"), "expected base64, found `5`");
        fails(plain("{}"), "expected base64, found `{}`");
        fails(plain("true"), "expected base64, found `true`");
        fails(plain("null"), "`fileDescriptorSet` is missing or null");
        fails(plain("[1,256]"), "not from -128 to 255");
        fails(plain("[1,-129]"), "not from -128 to 255");
        fails(plain("[1,1.0]"), "not an array of bytes");
        fails(plain("[[1]]"), "not an array of bytes");
        fails(plain(r#"["a,b"]"#), "not an array of bytes");
        fails(plain("[1,null]"), "not an array of bytes");
        fails(
            text.replace("\"a.B\"", "null"),
            "`rootMessageTypeName` is missing",
        );
        fails(
            text.replace("\"a.B\"", "\"\""),
            "`rootMessageTypeName` is empty",
        );
        fails(
            text.replace("\"a.B\"", "{}"),
            "expected a name, found an object",
        );
        fails(
            text.replace("\"b.proto\"", "null"),
            "`rootFileDescriptorName` is missing",
        );
        fails(
            text.replace("\"b.proto\"", "[]"),
            "expected a name, found an array",
        );
    }

    #[test]
    fn nesting_counts_the_envelope_but_not_strings() {
        let nested = |depth| {
            let value = format!(r#"{}"[\"{{\\"{}"#, "[".repeat(depth), "]".repeat(depth));
            plain("\"AQID\"").replacen('{', &format!("{{\"x\":{value},"), 1)
        };
        assert_eq!(ok(nested(999)), envelope());
        fails(
            nested(1_000),
            "`x` (line 1, column 6): more than 1000 nested arrays and objects",
        );
    }

    #[test]
    fn deep_nesting_needs_no_stack() {
        let deep = format!("{}{}", "[".repeat(1_000_000), "]".repeat(1_000_000));
        let text = plain("\"AQID\"");
        fails(
            text.replacen('{', &format!("{{\"x\":{deep},"), 1),
            "more than 1000 nested",
        );
        fails(plain(&deep), "`fileDescriptorSet`");
        fails(
            text.replacen('{', &format!("{{\"x\":{},", "[{\"a\":".repeat(500_000)), 1),
            "not a valid JSON object",
        );
    }

    #[test]
    fn encodings() {
        let text = "{\"a\":\"é\"}";
        for text in [text, &format!("\u{feff}{text}")] {
            let expected = text.trim_start_matches('\u{feff}').as_bytes();
            let utf16 = |bytes: fn(u16) -> [u8; 2]| {
                text.encode_utf16().flat_map(bytes).collect::<Vec<u8>>()
            };
            let utf32 =
                |bytes: fn(u32) -> [u8; 4]| text.chars().map(u32::from).flat_map(bytes).collect();
            let [little, big]: [Vec<u8>; 2] = [utf32(u32::to_le_bytes), utf32(u32::to_be_bytes)];
            for encoded in [
                text.as_bytes(),
                &utf16(u16::to_le_bytes),
                &utf16(u16::to_be_bytes),
                &little,
                &big,
            ] {
                assert_eq!(to_utf8(encoded), expected, "{encoded:?}");
            }
        }
        assert_eq!(*to_utf8(b"{\0}\0x"), *b"{}");
        assert_eq!(*to_utf8(b"{"), *b"{");
        assert_eq!(*to_utf8(b""), *b"");
    }
}
