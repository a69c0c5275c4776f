//! Decodes an image in JSON, text format or YAML.
//!
//! These encodings spell a custom option by name, as in `[acme.label]`, and the image itself declares that
//! name. Such an image is therefore read twice: without its options to learn the declarations, and then in full.

use std::borrow::Cow;

use encoding_rs::UTF_8;
use prost_reflect::DeserializeOptions;
use prost_reflect::prost::Message;
use prost_reflect::prost::encoding::bytes;
use serde::Deserializer;

use super::files::{ImageFile, ImageReader};
use super::schema::ImageSchema;
use super::text_format::{self, MAX_DEPTH};
use crate::compiler::descriptor::numbers::set;
use crate::vfs::MaxSize;

/// The limits for the default `--max-input-size`, with which they grow. They keep decoding within about 1 GiB.
///
/// | image | messages | values | MB |
/// |---|---|---|---|
/// | googleapis, without source locations | 530,000 | 2,300,000 | 65 |
/// | 5,000 messages with ten fields each, and their locations | 300,000 | 3,000,000 | 50 |
const MAX_MESSAGES: u64 = 600_000;
const MAX_VALUES: u64 = 10_000_000;
const MAX_BYTES: u64 = 96 << 20;
/// Time limits YAML before memory does. A key and a value are one event each, and googleapis has under 5,000,000.
const MAX_YAML_EVENTS: u64 = 5_500_000;

/// A decoded number takes about 60 bytes, even if its text is `0,`. A message takes over 700, if it has any field.
const VALUES_PER_MESSAGE: usize = 8;

/// How many bytes may precede the first key.
const MAX_HEADER: usize = 4096;

#[derive(Clone, Copy, PartialEq, Eq, strum::Display)]
pub enum Encoding {
    #[strum(to_string = "JSON")]
    Json,
    #[strum(to_string = "text format")]
    Text,
    #[strum(to_string = "YAML")]
    Yaml,
}

/// How an image starts, without white space. In text format, buf writes the colon, and `protoc --decode` does not.
const STARTS: [(&str, Encoding); 4] = [
    (r#"{"file":["#, Encoding::Json),
    ("file:{", Encoding::Text),
    ("file{", Encoding::Text),
    ("file:-", Encoding::Yaml),
];

impl Encoding {
    pub fn of(bytes: &[u8]) -> Option<Self> {
        let (header, ..) = UTF_8.decode(&bytes[..bytes.len().min(MAX_HEADER)]);
        let lines = header.lines().map(str::trim);
        let content = lines.filter(|line| !line.starts_with('#') && *line != "---");
        let start: String = content.flat_map(str::split_whitespace).take(8).collect();
        let found = STARTS.iter().find(|(known, _)| start.starts_with(known));
        found.map(|(_, encoding)| *encoding)
    }

    /// Whether the image would take too much time or memory to decode.
    pub fn is_too_large(self, bytes: &[u8], max_size: MaxSize) -> bool {
        if bytes.len() > scaled(MAX_BYTES, max_size) {
            return true;
        }
        let (text, ..) = UTF_8.decode(bytes);
        let messages = self.estimate_messages(&text);
        let values = self.estimate_values(&text) + VALUES_PER_MESSAGE * messages;
        messages > scaled(MAX_MESSAGES, max_size) || values > scaled(MAX_VALUES, max_size)
    }

    /// Decodes an image that is not [too large](Self::is_too_large).
    pub fn to_binary(self, bytes: &[u8], max_size: MaxSize) -> Result<Vec<u8>, String> {
        let (text, _, is_malformed) = UTF_8.decode(bytes);
        if is_malformed {
            return Err("it is not Unicode text".to_owned());
        }

        let mut schema = ImageSchema::new()?;
        if let Some(declarations) = self.without_options(&text)? {
            let lenient = DeserializeOptions::new().deny_unknown_fields(false);
            let files = self.decode(&declarations, &schema, &lenient, max_size)?;
            schema.add_options_of(files)?;
        }
        let files = self.decode(&text, &schema, &DeserializeOptions::new(), max_size)?;
        if self.may_be_cut_off(&files) {
            return Err("its last file looks incomplete".to_owned());
        }

        let mut set = Vec::new();
        for ImageFile {
            descriptor,
            locations,
        } in files
        {
            // Two encoded messages in a row are read as one.
            bytes::encode(
                set::FILE,
                &[descriptor.encode_to_vec(), locations].concat(),
                &mut set,
            );
        }
        Ok(set)
    }

    /// Whether the last file lacks the field with which it should end. YAML stays valid if it is cut at any line, and
    /// the types after the cut would pass as new.
    ///
    /// In an image, that field is buf's own. With `--as-file-descriptor-set`, it is `syntax`, which a proto2 file does
    /// not have. Nothing then tells a complete set in YAML from a cut one, so both are refused.
    fn may_be_cut_off(self, files: &[ImageFile]) -> bool {
        let has = |file: &ImageFile, name| file.descriptor.has_field_by_name(name);
        let (Some(first), Some(last)) = (files.first(), files.last()) else {
            return false;
        };
        !has(last, "buf_extension")
            && (has(first, "buf_extension") || (self == Self::Yaml && !has(last, "syntax")))
    }

    /// Counts what can start a message, even inside strings. In YAML, that includes list items that are no plain
    /// numbers, explicit keys, and commas: `[name: a, name: b]` has two messages.
    fn estimate_messages(self, text: &str) -> usize {
        match self {
            Self::Json => count_bytes(text, b"{"),
            Self::Text => count_bytes(text, b"{<"),
            Self::Yaml => {
                let lines = text.split(['\n', '\r']);
                let items = lines.filter_map(|line| line.trim().strip_prefix('-'));
                let messages = items.filter(|item| item.trim().parse::<i32>().is_err());
                count_bytes(text, b"{,?") + messages.count()
            }
        }
    }

    /// Counts what can precede a value, even inside strings.
    fn estimate_values(self, text: &str) -> usize {
        match self {
            Self::Json => count_bytes(text, b"[,"),
            Self::Text => count_bytes(text, b"[,:"),
            Self::Yaml => count_bytes(text, b"[,:-"),
        }
    }

    /// Returns the text for the first pass, or `None` if there are no custom options. Only the parser of the text
    /// format cannot skip them by itself.
    fn without_options(self, text: &str) -> Result<Option<Cow<'_, str>>, String> {
        if self == Self::Text {
            let rest = text_format::without_extensions(text)?;
            return Ok((rest.len() < text.len()).then_some(rest.into()));
        }
        Ok((text.contains("\"[") || text.contains("'[")).then_some(text.into()))
    }

    fn decode(
        self,
        text: &str,
        schema: &ImageSchema,
        options: &DeserializeOptions,
        max_size: MaxSize,
    ) -> Result<Vec<ImageFile>, String> {
        let file = &schema.message("FileDescriptorProto")?;
        let reader = ImageReader { file, options };
        match self {
            Self::Json => {
                let mut json = serde_json::Deserializer::from_str(text);
                let files = json
                    .deserialize_map(reader)
                    .and_then(|files| json.end().map(|()| files));
                files.map_err(|error| error.to_string())
            }
            Self::Text => text_format::parse(text, schema.message("FileDescriptorSet")?),
            Self::Yaml => serde_saphyr::with_deserializer_from_str_with_options(
                text,
                yaml_limits(max_size),
                |yaml| yaml.deserialize_map(reader),
            )
            .map_err(|error| error.to_string()),
        }
    }
}

fn count_bytes(text: &str, wanted: &[u8]) -> usize {
    let count = |byte: &u8| memchr::memchr_iter(*byte, text.as_bytes()).count();
    wanted.iter().map(count).sum()
}

/// A lower `max_size` only limits the size.
fn scaled(limit: u64, max_size: MaxSize) -> usize {
    let default = MaxSize::default();
    usize::try_from(limit * max_size.max(default).bytes() / default.bytes()).unwrap_or(usize::MAX)
}

/// The parser would keep each comment, and a copy of the contents of each anchor and merge key. buf writes none of them.
fn yaml_limits(max_size: MaxSize) -> serde_saphyr::Options {
    serde_saphyr::options! {
        with_snippet: false,
        emit_comments: false,
        // To buf, the field name `y` and the value `no` are strings.
        strict_booleans: true,
        merge_keys: serde_saphyr::MergeKeyPolicy::Error,
        budget: serde_saphyr::budget! {
            max_anchors: 0,
            max_depth: MAX_DEPTH,
            max_events: scaled(MAX_YAML_EVENTS, max_size),
            max_nodes: usize::MAX,
            max_total_scalar_bytes: usize::MAX,
        },
    }
}
