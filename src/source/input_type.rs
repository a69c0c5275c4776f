//! Detects what an input contains.

use std::collections::HashSet;
use std::fmt;
use std::path::Path;

use super::descriptor_set::{is_descriptor_set, is_truncated_set};
use super::{InputError, native, response};
use crate::wording;

/// What an input is.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum InputType {
    /// A `.proto` source.
    Proto,
    /// An encoded `FileDescriptorSet`.
    DescriptorSet,
    /// Native schema data, a JSON object that contains a descriptor set.
    Native,
    /// A registry response with one version or several.
    Registry,
    /// An Avro schema, a JSON text.
    Avro,
}

impl InputType {
    /// All types.
    pub const ALL: [Self; 5] = [Self::Proto, Self::DescriptorSet, Self::Native, Self::Registry, Self::Avro];

    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Proto => "proto",
            Self::DescriptorSet => "descriptor-set",
            Self::Native => "native",
            Self::Registry => "registry",
            Self::Avro => "avro",
        }
    }

    /// The type for a file name.
    pub(super) fn of_name(path: &Path) -> Option<Self> {
        match path.extension()?.to_str()?.to_ascii_lowercase().as_str() {
            "proto" => Some(Self::Proto),
            "json" => Some(Self::Native),
            "avsc" => Some(Self::Avro),
            "binpb" | "pb" | "desc" | "protoset" | "bin" => Some(Self::DescriptorSet),
            _ => None,
        }
    }

    /// Detects the type of an input. Standard input has no path.
    pub(super) fn detect(bytes: &[u8], path: Option<&Path>, input: &str) -> Result<Self, InputError> {
        if is_descriptor_set(bytes) {
            return Ok(Self::DescriptorSet);
        }
        if path.and_then(Path::extension).is_some_and(|extension| extension == "avdl") {
            return Err(InputError::new("unsupported-input", input, "Avro IDL is not supported")
                .help("convert it to `.avsc` files: `avro-tools idl2schemata`"));
        }
        let named = path.and_then(Self::of_name);
        if named == Some(Self::Avro) {
            return Ok(Self::Avro);
        }
        // Skips white space, byte order marks and the zero bytes of UTF-16.
        let is_skipped = |byte: u8| byte.is_ascii_whitespace() || b"\0\xef\xbb\xbf\xfe\xff".contains(&byte);
        let mut start = bytes.iter().filter(|byte| !is_skipped(**byte));
        let first = start.next();
        // A source with a syntax error can start with a brace, too, and a template with two.
        let is_json = |second| second == b'"' || first == Some(&b'[') && matches!(second, b'{' | b'[');
        if matches!(first, Some(b'{' | b'['))
            && (named != Some(Self::Proto) || start.next().copied().is_some_and(is_json))
        {
            return if first == Some(&b'[') { Ok(Self::Registry) } else { detect_object(bytes, input) };
        }
        if is_truncated_set(bytes) {
            return Ok(Self::DescriptorSet);
        }
        if named != Some(Self::Proto) && first == Some(&b'<') && start.next() != Some(&b'<') {
            let message = "this is an HTML page, not a registry response";
            return Err(InputError::new("unsupported-input", input, message)
                .help("check the address and your access; `curl -f` fails instead of saving such a page"));
        }
        match named {
            Some(Self::Native) => Err(no_schema(input)),
            Some(named) => Ok(named),
            None if std::str::from_utf8(bytes).is_ok_and(|text| !text.contains('\0')) => Ok(Self::Proto),
            None => Err(InputError::new("unknown-input", input, "cannot detect what this file contains")
                .help(
                    "set the type: `--input-type proto`, `descriptor-set`, `native`, `registry` or `avro`",
                )),
        }
    }
}

impl fmt::Display for InputType {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(self.name())
    }
}

fn no_schema(input: &str) -> InputError {
    let help = "pass a registry response with one or all versions of a schema";
    InputError::new("no-schema", input, "this file contains no schema").help(help)
}

/// The type of a JSON object. If it is broken, native data is the default, because a broker may have stored it.
fn detect_object(bytes: &[u8], input: &str) -> Result<InputType, InputError> {
    const OTHERS: [&str; 6] = ["$schema", "file", "reason", "error_code", "fields", "symbols"];
    let (mut keys, mut message) = (HashSet::<&str>::new(), None);
    let text = native::to_utf8(bytes);
    let read = native::each_member(&text, |key, value| {
        let mut known = native::KEYS.iter().chain(&response::KEYS).chain(&OTHERS);
        keys.extend(known.find(|known| **known == key));
        if matches!(key, "reason" | "message") && message.is_none() {
            message = native::text_of(value.get()).ok().flatten();
        }
    });
    let has_any = |names: &[&str]| names.iter().any(|name| keys.contains(name));
    if read.is_err() {
        // A list is always a response.
        let is_list = text.windows(response::LIST.len()).any(|part| part == response::LIST.as_bytes());
        return Ok(if is_list { InputType::Registry } else { InputType::Native });
    }
    if has_any(&native::KEYS) {
        return Ok(InputType::Native);
    }
    if has_any(&["fields", "symbols"]) {
        return Ok(InputType::Avro);
    }
    if has_any(&["$schema"]) {
        return Err(InputError::new("unsupported-input", input, "JSON Schema is not supported")
            .help("pass a Protobuf or Avro schema"));
    }
    if has_any(&["file"]) {
        let help = "pass a binary one: `buf build -o image.binpb`, `protoc --include_imports -o FILE`";
        return Err(InputError::new("unsupported-input", input, "is a descriptor set in JSON").help(help));
    }
    if has_any(&["reason", "error_code"]) {
        let message = wording::cut(&message.unwrap_or_default());
        return Err(InputError::new(
            "registry-error",
            input,
            format!("the registry returned an error: {message}"),
        )
        .help("check the name of the topic or subject, and that you may read it"));
    }
    if has_any(&response::KEYS) { Ok(InputType::Registry) } else { Err(no_schema(input)) }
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

    fn kind(bytes: &[u8], name: &str) -> Result<InputType, &'static str> {
        let path = (name != "-").then(|| Path::new(name));
        InputType::detect(bytes, path, name).map_err(|e| e.kind)
    }

    #[test]
    fn by_content_first() {
        use InputType::{DescriptorSet, Native, Proto};
        assert_eq!(kind(&set(60), "a.proto"), Ok(DescriptorSet));
        assert_eq!(kind(&set(b'{'), "a.json"), Ok(DescriptorSet), "starts with a line feed and a brace");
        assert_eq!(kind(&set(60)[..40], "-"), Ok(DescriptorSet), "truncated");
        assert_eq!(kind(b"\n{\n  \"fileDescriptorSet\": \"Ci4KB2EucHJvdG8\"}", "a.proto"), Ok(Native));
        assert_eq!(kind(b"{ message A {}", "a.proto"), Ok(Proto), "a broken source");
        assert_eq!(kind(b"{{.Header}}", "a.proto"), Ok(Proto), "a template");
        assert_eq!(kind(b"{\0", "-"), Ok(Native));
        assert_eq!(kind(b"\xef\xbb\xbf{", "-"), Ok(Native));
        assert_eq!(kind(b"\nsyntax = \"proto3\";", "-"), Ok(Proto));
        assert_eq!(kind(b"", "-"), Ok(Proto));
        assert_eq!(kind(b"", "a.binpb"), Ok(DescriptorSet));
        assert_eq!(kind(b"garbage", "a.json"), Err("no-schema"));
        assert_eq!(kind(b"<!DOCTYPE html><html>", "a.json"), Err("unsupported-input"));
        assert_eq!(kind(b"<html>", "-"), Err("unsupported-input"));
        assert_eq!(kind(b"<<<<<<< HEAD", "-"), Ok(Proto), "a merge conflict");
        assert_eq!(kind(b"garbage", "a.PB"), Ok(DescriptorSet));
        assert_eq!(kind(b"\xff\xfe\xfd", "a.proto"), Ok(Proto));
        assert_eq!(kind(b"\xff\xfe\xfd", "-"), Err("unknown-input"));
    }

    #[test]
    fn other_json_is_named() {
        assert_eq!(
            kind(br#"{"version":1,"type":"PROTOBUF_NATIVE","data":"{}"}"#, "a.json"),
            Ok(InputType::Registry)
        );
        assert_eq!(kind(br#"[{"version":1}]"#, "a.json"), Ok(InputType::Registry));
        assert_eq!(kind(br#"{"type":"record","name":"A","fields":[]}"#, "a.json"), Ok(InputType::Avro));
        assert_eq!(kind(br#"["null","string"]"#, "a.avsc"), Ok(InputType::Avro));
        assert_eq!(kind(br#"{"getSchemaResponses":[]}"#, "-"), Ok(InputType::Registry));
        assert_eq!(kind(br#"{"getSchemaResponses":[{"version":1"#, "a.json"), Ok(InputType::Registry));
        assert_eq!(kind(br#"{"file":[]}"#, "a.json"), Err("unsupported-input"));
        assert_eq!(kind(br#"{"reason":"Schema not found"}"#, "-"), Err("registry-error"));
        assert_eq!(kind(br#"{"error_code":40401,"message":"not found"}"#, "-"), Err("registry-error"));
        assert_eq!(kind(br#"{"type":1,"rootMessageTypeName":"x"}"#, "a.json"), Ok(InputType::Native));
        assert_eq!(
            kind(br#"{"type":1"#, "a.json"),
            Ok(InputType::Native),
            "broken JSON shows when it is read"
        );
        assert_eq!(kind(b"{}", "a.json"), Err("no-schema"));
        assert_eq!(kind(br#"{"compatibilityLevel":"FULL"}"#, "-"), Err("no-schema"));
    }
}
