//! Detects what a file contains. The content counts before the name, because downloads and pipes have arbitrary names.

#![expect(clippy::type_complexity, reason = "old style, to be replaced")]

use std::path::Path;

use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::protobuf::descriptor_set::{is_descriptor_set, is_truncated_set};
use crate::pulsar::envelope;
use crate::source::registry::ALL_VERSIONS;
use crate::source::request::InputType;

/// Members that only registry responses have.
const RESPONSE_KEYS: [&str; 8] = [
    ALL_VERSIONS,
    "schemaInfo",
    "data",
    "schema",
    "schemaType",
    "type",
    "properties",
    "version",
];

impl InputType {
    /// Returns the type of a file. Fails if it is none that can be checked.
    pub(crate) fn detect(bytes: &[u8], input: &Origin) -> Result<Self> {
        if is_descriptor_set(bytes) {
            return Ok(Self::DescriptorSet);
        }
        let path = Path::new(input.path());
        if path
            .extension()
            .is_some_and(|extension| extension == "avdl")
        {
            return Err(unsupported(
                input,
                "Avro IDL is not supported: convert it to `.avsc` files",
            ));
        }
        let named = Self::of_name(path);
        if named == Some(Self::Avro) {
            return Ok(Self::Avro);
        }
        // Skips white space, byte order marks and the zero bytes of UTF-16.
        let is_skipped =
            |byte: u8| byte.is_ascii_whitespace() || b"\0\xef\xbb\xbf\xfe\xff".contains(&byte);
        let mut start = bytes.iter().filter(|byte| !is_skipped(**byte));
        let first = start.next();
        // A source with a syntax error can start with a brace, too, and a template with two.
        let is_json =
            |second| second == b'"' || first == Some(&b'[') && matches!(second, b'{' | b'[');
        let may_be_json =
            named != Some(Self::Proto) || start.clone().next().copied().is_some_and(is_json);
        if matches!(first, Some(b'{' | b'[')) && may_be_json {
            return if first == Some(&b'[') {
                Ok(Self::Registry)
            } else {
                detect_object(bytes, input)
            };
        }
        if is_truncated_set(bytes) {
            return Ok(Self::DescriptorSet);
        }
        if named != Some(Self::Proto) && first == Some(&b'<') && start.next() != Some(&b'<') {
            return Err(unsupported(input, "this is an HTML page, not a schema"));
        }
        match named {
            Some(Self::Native) => Err(no_schema(input)),
            Some(named) => Ok(named),
            None if std::str::from_utf8(bytes).is_ok_and(|text| !text.contains('\0')) => {
                Ok(Self::Proto)
            }
            None => Err(unsupported(
                input,
                "cannot detect what this file contains: set `--input-type`",
            )),
        }
    }
}

/// The type of a JSON object. If it is broken, native data is the default, because a broker may have stored it.
fn detect_object(bytes: &[u8], input: &Origin) -> Result<InputType> {
    // The first row that has a member of the object decides.
    const TYPES: [(&[&str], Option<InputType>); 4] = [
        (&envelope::KEYS, Some(InputType::Native)),
        (&["fields", "symbols"], Some(InputType::Avro)),
        (&["$schema", "file", "reason", "error_code"], None),
        (&RESPONSE_KEYS, Some(InputType::Registry)),
    ];
    let (text, mut row) = (envelope::to_utf8(bytes), TYPES.len());
    let read = envelope::for_each_member(&text, |key, _| {
        row = TYPES[..row]
            .iter()
            .position(|(keys, _)| keys.contains(&key))
            .unwrap_or(row);
    });
    if read.is_err() {
        // A list is always a response.
        let is_list = text
            .windows(ALL_VERSIONS.len())
            .any(|part| part == ALL_VERSIONS.as_bytes());
        return Ok(if is_list {
            InputType::Registry
        } else {
            InputType::Native
        });
    }
    let (_, found) = TYPES.get(row).ok_or_else(|| no_schema(input))?;
    let message = "is a registry's error, JSON Schema or a descriptor set in JSON, none of which can be checked";
    found.ok_or_else(|| unsupported(input, message))
}

fn unsupported(input: &Origin, message: &str) -> InputError {
    InputError::new(ErrorKind::InvalidInput, input, message)
}

fn no_schema(input: &Origin) -> InputError {
    InputError::new(ErrorKind::NoSchema, input, "this file contains no schema")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// A set of one file named `a.proto` whose package fills it up to `length` bytes.
    fn set(length: u8) -> Vec<u8> {
        let package = length - 11;
        let mut bytes = vec![0x0a, length, 0x0a, 7];
        bytes.extend(b"a.proto\x12");
        bytes.push(package);
        bytes.extend(std::iter::repeat_n(b'p', usize::from(package)));
        bytes
    }

    fn kind(bytes: &[u8], name: &str) -> Result<InputType, ErrorKind> {
        InputType::detect(bytes, &Origin::Path(name.to_owned())).map_err(|error| error.kind)
    }

    #[test]
    fn by_content_first() {
        use InputType::{DescriptorSet, Native, Proto};
        assert_eq!(kind(&set(60), "a.proto"), Ok(DescriptorSet));
        assert_eq!(
            kind(&set(b'{'), "a.json"),
            Ok(DescriptorSet),
            "starts with a line feed and a brace"
        );
        assert_eq!(kind(&set(60)[..40], "-"), Ok(DescriptorSet), "truncated");
        assert_eq!(
            kind(
                b"\n{\n  \"fileDescriptorSet\": \"Ci4KB2EucHJvdG8\"}",
                "a.proto"
            ),
            Ok(Native)
        );
        assert_eq!(
            kind(b"{ message A {}", "a.proto"),
            Ok(Proto),
            "a broken source"
        );
        assert_eq!(kind(b"{{.Header}}", "a.proto"), Ok(Proto), "a template");
        assert_eq!(kind(b"{\0", "-"), Ok(Native));
        assert_eq!(kind(b"\xef\xbb\xbf{", "-"), Ok(Native));
        assert_eq!(kind(b"\nsyntax = \"proto3\";", "-"), Ok(Proto));
        assert_eq!(kind(b"", "-"), Ok(Proto));
        assert_eq!(kind(b"", "a.binpb"), Ok(DescriptorSet));
        assert_eq!(kind(b"garbage", "a.json"), Err(ErrorKind::NoSchema));
        assert_eq!(
            kind(b"<!DOCTYPE html><html>", "a.json"),
            Err(ErrorKind::InvalidInput)
        );
        assert_eq!(kind(b"<html>", "-"), Err(ErrorKind::InvalidInput));
        assert_eq!(kind(b"<<<<<<< HEAD", "-"), Ok(Proto), "a merge conflict");
        assert_eq!(kind(b"garbage", "a.PB"), Ok(DescriptorSet));
        assert_eq!(kind(b"\xff\xfe\xfd", "a.proto"), Ok(Proto));
        assert_eq!(kind(b"\xff\xfe\xfd", "-"), Err(ErrorKind::InvalidInput));
    }

    #[test]
    fn other_json_is_named() {
        assert_eq!(
            kind(
                br#"{"version":1,"type":"PROTOBUF_NATIVE","data":"{}"}"#,
                "a.json"
            ),
            Ok(InputType::Registry)
        );
        assert_eq!(
            kind(br#"[{"version":1}]"#, "a.json"),
            Ok(InputType::Registry)
        );
        assert_eq!(
            kind(br#"{"type":"record","name":"A","fields":[]}"#, "a.json"),
            Ok(InputType::Avro)
        );
        assert_eq!(kind(br#"["null","string"]"#, "a.avsc"), Ok(InputType::Avro));
        assert_eq!(
            kind(br#"{"getSchemaResponses":[]}"#, "-"),
            Ok(InputType::Registry)
        );
        assert_eq!(
            kind(br#"{"getSchemaResponses":[{"version":1"#, "a.json"),
            Ok(InputType::Registry)
        );
        assert_eq!(
            kind(br#"{"file":[]}"#, "a.json"),
            Err(ErrorKind::InvalidInput)
        );
        assert_eq!(
            kind(br#"{"reason":"Schema not found"}"#, "-"),
            Err(ErrorKind::InvalidInput)
        );
        assert_eq!(
            kind(br#"{"error_code":40401,"message":"not found"}"#, "-"),
            Err(ErrorKind::InvalidInput)
        );
        assert_eq!(
            kind(br#"{"type":1,"rootMessageTypeName":"x"}"#, "a.json"),
            Ok(InputType::Native)
        );
        assert_eq!(
            kind(br#"{"type":1"#, "a.json"),
            Ok(InputType::Native),
            "broken JSON shows when it is read"
        );
        assert_eq!(kind(b"{}", "a.json"), Err(ErrorKind::NoSchema));
        assert_eq!(
            kind(br#"{"compatibilityLevel":"FULL"}"#, "-"),
            Err(ErrorKind::NoSchema)
        );
    }
}
