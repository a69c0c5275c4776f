//! Tells a JSON Schema from other JSON and YAML, which a file's name does not.

use std::sync::Arc;

use memchr::memmem;

use super::top_level::{self, TopKey};
use crate::lang::json_schema::model::{Kind, Kinds, Member, Value};
use crate::lang::json_schema::read::{SPECIFICATION, SchemaFile};
use crate::lang::loader::FileOptions;
use crate::model::Origin;

/// Keywords that other files rarely have at their top level with this kind of value.
const TELLING_KEYWORDS: [(&str, Kind); 14] = [
    ("properties", Kind::Object),
    ("patternProperties", Kind::Object),
    ("additionalProperties", Kind::Object),
    ("additionalProperties", Kind::Boolean),
    ("$defs", Kind::Object),
    ("definitions", Kind::Object),
    ("$ref", Kind::String),
    ("allOf", Kind::Array),
    ("anyOf", Kind::Array),
    ("oneOf", Kind::Array),
    ("prefixItems", Kind::Array),
    ("enum", Kind::Array),
    ("minLength", Kind::Integer),
    ("maxLength", Kind::Integer),
];

/// Keywords that only tell beside a `type`, and that Avro lacks.
const COMMON_KEYWORDS: [&str; 16] = [
    "$schema",
    "$id",
    "title",
    "description",
    "const",
    "required",
    "minimum",
    "maximum",
    "minItems",
    "maxItems",
    "pattern",
    "format",
    "not",
    "if",
    "then",
    "else",
];

/// The keys of documents that contain schemas, but are none.
const API_KEYS: [&str; 3] = ["openapi", "swagger", "asyncapi"];

/// How sure it is that a file is a JSON Schema, from least to most.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Recognition {
    No,
    /// It has a keyword such as `properties`.
    Keywords,
    /// Its `$schema` names a draft.
    Draft,
}

/// Recognizes a schema by its contents. A text that cannot be parsed counts by the words in it, so that its error is shown.
///
/// Most files are ruled out without parsing them, so a result below the `least` that matters can be too low.
pub fn recognize(origin: &Origin, bytes: &[u8], least: Recognition) -> Recognition {
    recognize_parsed(origin, bytes, least).0
}

/// Like [`recognize`], but also returns the file if it was parsed.
pub(super) fn recognize_parsed(
    origin: &Origin,
    bytes: &[u8],
    least: Recognition,
) -> (Recognition, Option<Arc<SchemaFile>>) {
    // Without its zero bytes, UTF-16 has the same keywords.
    let is_wide = bytes.starts_with(b"\xff\xfe") || bytes.starts_with(b"\xfe\xff");
    let narrowed = is_wide.then(|| {
        bytes
            .iter()
            .copied()
            .filter(|byte| *byte != 0)
            .collect::<Vec<_>>()
    });
    let has =
        |word: &str| memmem::find(narrowed.as_deref().unwrap_or(bytes), word.as_bytes()).is_some();
    // JSON can escape a slash.
    let names_draft = has("$schema") && has(SPECIFICATION.trim_end_matches('/'));
    let has_keyword = || has("type") || TELLING_KEYWORDS.iter().any(|(keyword, _)| has(keyword));
    if !names_draft && (least == Recognition::Draft || !has_keyword() || is_plainly_data(bytes)) {
        return (Recognition::No, None);
    }
    let has_properties = || has("\nproperties:") || (has("\"properties\"") && has("\"object\""));
    match SchemaFile::parse(origin.clone(), bytes) {
        Ok(file) => (Recognition::of(&file), Some(file)),
        Err(_) if names_draft => (Recognition::Draft, None),
        Err(_) if has_properties() => (Recognition::Keywords, None),
        Err(_) => (Recognition::No, None),
    }
}

/// Whether the top level shows that a file is neither a schema nor [a collection of them](has_only_schemas). Generated API
/// descriptions and manifests have megabytes, and change with most Protobuf files.
fn is_plainly_data(bytes: &[u8]) -> bool {
    let keys = top_level::keys(bytes).unwrap_or_default();
    let has = |name: &str| keys.iter().any(|key| key.name == name);
    let is_api = API_KEYS.into_iter().any(has);
    let has_keyword = TELLING_KEYWORDS.iter().any(|(keyword, _)| has(keyword));
    let is_no_schema = |key: &TopKey| key.has_scalar && !COMMON_KEYWORDS.contains(&&*key.name);
    !has("type") && (is_api || !has_keyword) && keys.iter().any(is_no_schema)
}

/// Whether a file is a schema, or a part of one that another could refer to, such as `{"type": "string"}`.
pub fn may_be_part(origin: &Origin, bytes: &[u8]) -> bool {
    match recognize_parsed(origin, bytes, Recognition::Keywords) {
        (Recognition::No, file) => {
            file.is_some_and(|file| file.top.kind() == Kind::Object && has_only_schemas(&file))
        }
        _ => true,
    }
}

impl Recognition {
    /// Returns what a file in a directory needs in order to count.
    pub fn needed(options: &FileOptions) -> Self {
        if options.declares_json_schemas {
            Self::Keywords
        } else {
            Self::Draft
        }
    }

    pub(in crate::lang::json_schema) fn of(file: &SchemaFile) -> Self {
        let top = &file.top;
        let specification = top.get("$schema").and_then(Value::as_str);
        if specification.is_some_and(|address| address.contains(SPECIFICATION)) {
            return Self::Draft;
        }
        let is_api = API_KEYS.iter().any(|key| top.member(key).is_some());
        if !is_api && has_keywords(top) {
            Self::Keywords
        } else {
            Self::No
        }
    }
}

fn has_keywords(schema: &Value) -> bool {
    let has_keyword = |(keyword, kind): &(&str, Kind)| {
        schema
            .get(keyword)
            .is_some_and(|value| value.kind() == *kind)
    };
    let is_telling = TELLING_KEYWORDS.iter().any(has_keyword);
    let Some(types) = schema.get("type").map(type_names) else {
        // An event can have `"properties": {"color": "red"}`.
        let mut properties = schema
            .get("properties")
            .into_iter()
            .flat_map(Value::members);
        return is_telling
            && properties
                .all(|member| matches!(member.value.kind(), Kind::Object | Kind::Boolean));
    };
    // Avro has the other types, too.
    let has_own_type = types
        .iter()
        .any(|name| matches!(*name, "object" | "integer" | "number"));
    let has_common = COMMON_KEYWORDS
        .iter()
        .any(|keyword| schema.member(keyword).is_some());
    !types.is_empty()
        && (is_telling
            || has_own_type
            || has_common
            || schema
                .get("items")
                .is_some_and(|items| has_type(items) || has_keywords(items)))
}

fn has_type(schema: &Value) -> bool {
    schema
        .get("type")
        .is_some_and(|name| !type_names(name).is_empty())
}

/// Returns the types of JSON Schema in the value of a key `type`.
fn type_names(value: &Value) -> Vec<&str> {
    let names = value
        .items()
        .iter()
        .chain([value])
        .filter_map(Value::as_str);
    names
        .map(|name| &**name)
        .filter(|name| Kinds::named(name).is_some())
        .collect()
}

/// Whether a file is a schema, or a collection of them. Any JSON is a valid schema, even a key file, so that says nothing.
pub(super) fn has_only_schemas(file: &SchemaFile) -> bool {
    let is_harmless = |member: &Member| {
        has_type(&member.value)
            || has_keywords(&member.value)
            || COMMON_KEYWORDS.contains(&&*member.key)
    };
    Recognition::of(file) > Recognition::No
        || has_type(&file.top)
        || file.top.members().iter().all(is_harmless)
}
