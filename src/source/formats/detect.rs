//! Detects a file's format. Contents take precedence over the name, because downloads and pipes
//! have arbitrary names. The main exception is an Avro extension.

use std::path::Path;

use itertools::chain;

use crate::client::ALL_VERSIONS;
use crate::lang::avro::{holds_avro, starts_like_idl};
use crate::lang::json_schema::{Recognition, recognize};
use crate::lang::protobuf::{is_image, starts_like_descriptor_set};
use crate::model::{ErrorKind, InputError, Origin, Result};
use crate::registry::pulsar::envelope;
use crate::source::arguments::{InputType, Inputs};
use crate::vfs::{TreePath, is_file_of_type};

/// JSON keys that identify a registry response.
const RESPONSE_KEYS: [&str; 6] = [
    ALL_VERSIONS,
    "schemaInfo",
    "data",
    "schema",
    "schemaType",
    "type",
];

/// JSON keys that identify an Avro schema.
const AVRO_KEYS: [&str; 3] = ["fields", "symbols", "protocol"];

/// Keywords that a JSON Schema often has before any key of another format.
const JSON_SCHEMA_KEYS: [&str; 5] = ["$schema", "$id", "$ref", "$defs", "properties"];

/// Tokens that can start a `.proto` source. The last two begin a conflict marker and a comment.
const PROTO_STARTS: [&str; 12] = [
    "syntax", "edition", "package", "import", "option", "message", "enum", "service", "extend",
    ";", "<<", "/",
];

const SUPPORTED_INPUTS: &str = "pass a `.proto` file, an Avro or JSON schema, a descriptor set or a \
                                saved registry response, or set `--input-type`";

impl InputType {
    /// Detects a file's type. Fails if the format is unsupported.
    pub(crate) fn detect(bytes: &[u8], input: &Origin) -> Result<Self> {
        if is_image(bytes) {
            return Ok(Self::DescriptorSet);
        }
        let path = Path::new(input.path());
        let named = Self::of_name(path);
        // Trust an Avro extension, because schemas such as `["null", "string"]` and `{"type": "string"}`
        // would look like registry responses below. An upload file is only a wrapper around a schema, so
        // it must be read as a response, whatever its name.
        if named == Some(Self::Avro) && !envelope::is_upload(bytes) {
            return Ok(Self::Avro);
        }

        // An invalid source can start with `[` or `{`, and a template with `{{`. A `.proto` file is
        // therefore only treated as JSON if its second character also looks like JSON, as in `{"`.
        let is_named_proto = named == Some(Self::Proto);
        let start = first_characters(bytes);
        let is_named_yaml = is_file_of_type(path, ".yaml") || is_file_of_type(path, ".yml");
        let is_json_schema = || recognize(input, bytes, Recognition::Keywords) > Recognition::No;
        match start[..] {
            // YAML can start like JSON, but need not quote its strings.
            [b'{', ..] if is_named_yaml && is_json_schema() => return Ok(Self::JsonSchema),
            [b'[' | b'{', _] if !is_named_proto && holds_avro(bytes) => return Ok(Self::Avro),
            [b'[', b'"' | b'{' | b'['] => return Ok(Self::Registry),
            [b'['] | [b'[', b']'] if !is_named_proto => return Ok(Self::Registry),
            [b'{', b'"'] => return detect_object(bytes, input),
            [b'{', ..] if !is_named_proto => return detect_object(bytes, input),
            _ => {}
        }
        // YAML, or JSON after a comment. Protobuf and Avro IDL are no valid YAML, but can mention a schema.
        let is_other_source =
            is_named_proto || (starts_like_proto(bytes) && !start.starts_with(b"/"));
        if !is_other_source
            && matches!(named, None | Some(Self::Native))
            && !starts_like_idl(bytes)
            && is_json_schema()
        {
            return Ok(Self::JsonSchema);
        }
        if named.is_none() && starts_like_idl(bytes) {
            return Ok(Self::Avro);
        }
        if starts_like_descriptor_set(bytes) {
            return Ok(Self::DescriptorSet);
        }
        // `<<` starts a conflict marker, not a tag.
        if !is_named_proto && start.starts_with(b"<") && start != b"<<" {
            return Err(markup_error(bytes, input));
        }

        // The contents are inconclusive, so fall back to the file name.
        match named {
            Some(Self::Native) => Err(no_schema(input)),
            Some(named) => Ok(named),
            // A blank text is a valid source, but a blank `release.yaml` is what a failed build of an image leaves.
            None if starts_like_proto(bytes) && !is_file_of_type(path, ".yaml") => Ok(Self::Proto),
            None => Err(unrecognized(input)),
        }
    }
}

/// Whether `bytes` proposes a schema to a registry: an upload for Pulsar, or a request to Confluent's API.
///
/// Many a configuration has a `schema` too, which is an object, a URL or the name of a database schema. So it must be a
/// string, and a request without a `schemaType` must have Avro in it. A response also has a version.
pub fn is_request(bytes: &[u8]) -> bool {
    let mut schema = None;
    let mut has_other_type = false;
    let mut has_version = false;
    let parsed = envelope::for_each_member(&envelope::to_utf8(bytes), |key, value| match key {
        "schema" => schema = serde_json::from_str::<String>(value.get()).ok(),
        "schemaType" => has_other_type = matches!(value.get(), r#""PROTOBUF""# | r#""JSON""#),
        "version" => has_version = true,
        _ => {}
    });
    let (Ok(()), Some(schema)) = (parsed, schema) else {
        return false;
    };
    envelope::is_upload(bytes)
        || (!has_version && (has_other_type || holds_avro(schema.as_bytes())))
}

/// Whether `file` records what a registry has. An upload file only proposes a schema.
pub fn is_saved_response(file: &TreePath, inputs: &Inputs) -> bool {
    file.read(inputs.max_size).is_ok_and(|bytes| {
        InputType::detect(&bytes, &file.origin()) == Ok(InputType::Registry)
            && !envelope::is_upload(&bytes)
    })
}

fn starts_like_proto(bytes: &[u8]) -> bool {
    let Ok(text) = str::from_utf8(bytes) else {
        return false;
    };
    let text = text.trim_start_matches('\u{feff}').trim_start();
    let has_known_start = PROTO_STARTS.iter().any(|start| text.starts_with(start));
    text.is_empty() || (has_known_start && !text.contains('\0'))
}

/// Builds the error for an input that contains markup. HTML gets its own message, because a
/// download often yields a login page instead of the schema.
fn markup_error(bytes: &[u8], input: &Origin) -> InputError {
    if bytes
        .windows(5)
        .any(|tag| tag.eq_ignore_ascii_case(b"<html"))
    {
        return unsupported(input, "this is an HTML page, not a schema");
    }
    unrecognized(input)
}

/// Returns the first two bytes, skipping whitespace, byte order marks and UTF-16 zero bytes.
fn first_characters(bytes: &[u8]) -> Vec<u8> {
    const ENCODING_BYTES: &[u8] = b"\0\xef\xbb\xbf\xfe\xff";

    let is_character = |byte: &u8| !byte.is_ascii_whitespace() && !ENCODING_BYTES.contains(byte);
    bytes.iter().copied().filter(is_character).take(2).collect()
}

/// The format suggested by a JSON member, ordered from weakest to strongest evidence.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum JsonEvidence {
    Nothing,
    /// Both a response and a JSON Schema can have this key.
    Type,
    /// Many configuration files have a `$schema`, too.
    Dialect,
    Response,
    /// An error from Pulsar (`reason`) or Confluent (`error_code`).
    Unsupported,
    Avro,
    Native,
}

impl JsonEvidence {
    /// Returns the format suggested by the key of one member of a JSON object.
    fn of_key(key: &str) -> Self {
        match key {
            _ if envelope::KEYS.contains(&key) => Self::Native,
            _ if AVRO_KEYS.contains(&key) => Self::Avro,
            "reason" | "error_code" => Self::Unsupported,
            "type" => Self::Type,
            "$schema" => Self::Dialect,
            _ if RESPONSE_KEYS.contains(&key) => Self::Response,
            _ => Self::Nothing,
        }
    }
}

fn detect_object(bytes: &[u8], input: &Origin) -> Result<InputType> {
    let text = envelope::to_utf8(bytes);
    let mut evidence = JsonEvidence::Nothing;
    let mut has_dialect = false;
    let parsed = envelope::for_each_member(&text, |key, _| {
        evidence = evidence.max(JsonEvidence::of_key(key));
        has_dialect |= key == "$schema";
    });

    if let Err(error) = parsed {
        return Ok(detect_invalid_object(&text, &error));
    }
    // A schema can have keys of its own, such as `schemaType` or `data`, but then needs a `$schema` to tell it from a response.
    let may_be_schema =
        evidence < JsonEvidence::Response || (has_dialect && evidence < JsonEvidence::Avro);
    if may_be_schema && recognize(input, bytes, Recognition::Keywords) > Recognition::No {
        return Ok(InputType::JsonSchema);
    }
    match evidence {
        JsonEvidence::Native => Ok(InputType::Native),
        JsonEvidence::Avro => Ok(InputType::Avro),
        JsonEvidence::Type | JsonEvidence::Response => Ok(InputType::Registry),
        JsonEvidence::Nothing => Err(no_schema(input)),
        JsonEvidence::Dialect => Err(unrecognized(input)),
        JsonEvidence::Unsupported => {
            let message = "is a registry error, which cannot be checked";
            Err(unsupported(input, message))
        }
    }
}

/// Tells a damaged response or Avro schema, which is an error, from corrupt schema data, on which a broker has
/// a verdict.
///
/// A response can contain either of the others, so the first known key decides. `type` fits two of them. Without
/// a known key, a text that ends too early is a download that was cut off.
fn detect_invalid_object(text: &[u8], error: &serde_json::Error) -> InputType {
    let position = |key: &str| memchr::memmem::find(text, format!("\"{key}\"").as_bytes());
    let response_keys = RESPONSE_KEYS.into_iter().filter(|key| *key != "type");
    let known_keys = chain!(
        response_keys
            .chain(["subject"])
            .map(|key| (key, InputType::Registry)),
        AVRO_KEYS.map(|key| (key, InputType::Avro)),
        JSON_SCHEMA_KEYS.map(|key| (key, InputType::JsonSchema)),
        envelope::KEYS.map(|key| (key, InputType::Native)),
    );
    let found = known_keys.filter_map(|(key, input_type)| Some((position(key)?, input_type)));
    match found.min_by_key(|(position, _)| *position) {
        Some((_, input_type)) => input_type,
        None if error.is_eof() => InputType::Registry,
        None => InputType::Native,
    }
}

fn unsupported(input: &Origin, message: &str) -> InputError {
    InputError::new(ErrorKind::InvalidInput, input, message)
}

fn unrecognized(input: &Origin) -> InputError {
    unsupported(input, "unrecognized file format").help(SUPPORTED_INPUTS)
}

fn no_schema(input: &Origin) -> InputError {
    InputError::new(ErrorKind::NoSchema, input, "this file contains no schema")
        .help(SUPPORTED_INPUTS)
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Builds a descriptor set with one file, `a.proto`, padded to `length` bytes by its package
    /// name.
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
        assert_eq!(kind(b"{\0x\0", "-"), Ok(Native));
        assert_eq!(kind(b"\xef\xbb\xbf{x", "-"), Ok(Native));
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
    fn a_response_can_be_cut_off_anywhere() {
        for response in [
            r#"{"subject":"a","version":1,"id":7,"schema":"{\"type\":\"int\"}"}"#,
            r#"{"version":0,"schemaInfo":{"schema":{"fileDescriptorSet":"Ci4K"}}}"#,
        ] {
            for end in 1..response.len() {
                let start = &response[..end];
                assert_eq!(
                    kind(start.as_bytes(), "-"),
                    Ok(InputType::Registry),
                    "{start}"
                );
            }
        }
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
            Ok(InputType::DescriptorSet)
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
            kind(br#"{"fileDescriptorSet":"Ci4K","type":1"#, "a.json"),
            Ok(InputType::Native),
            "broken JSON shows when it is read"
        );
        assert_eq!(
            kind(br#"{"type":"record","fields":[{"name":"data""#, "a.json"),
            Ok(InputType::Avro)
        );
        assert_eq!(kind(b"{}", "a.json"), Err(ErrorKind::NoSchema));
        assert_eq!(
            kind(br#"{"compatibilityLevel":"FULL"}"#, "-"),
            Err(ErrorKind::NoSchema)
        );
    }
}
