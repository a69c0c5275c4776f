//! Parses JSON registry responses containing one or more schema versions.
//!
//! Pulsar uses `type` and `data`, or `type` and `schema` in uploads and `pulsar-admin` output.
//! Confluent-compatible registries use `schemaType` and `schema`, which holds Protobuf or Avro
//! source text. Errors are plain strings; callers attach the origin.

use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::Value;
use serde_json::value::RawValue;

use super::json::{RawObject, compact, parse_json, schema_bytes};
use crate::lang::avro::{AvroDocument, AvroFile};
use crate::model::Version;
use crate::registry::pulsar::{SchemaType, StoredSchema, Wrapper};
use crate::wording;

/// The response key that holds the list of versions.
pub const ALL_VERSIONS: &str = "getSchemaResponses";

/// The maximum number of versions per response.
const MAX_VERSIONS: usize = 100_000;

/// Keys that can hold a Pulsar schema, in order of precedence. When `schemaDefinition` is present,
/// `schema` is its base64 encoding.
const DATA_MEMBERS: [&str; 3] = ["data", "schemaDefinition", "schema"];

/// A registry's record of one schema version.
pub(super) struct Response {
    pub(super) version: Option<u64>,
    pub(super) is_deleted: bool,
    /// The text of a schema in any language. Empty for Pulsar, which has no references.
    pub(super) text: Vec<u8>,
    pub(super) schema: ResponseSchema,
    pub(super) subject: Option<String>,
    pub(super) references: Vec<Reference>,
    /// See [`may_lack_null_defaults`].
    pub(super) may_lack_null_defaults: bool,
}

pub(super) enum ResponseSchema {
    /// A Pulsar schema.
    Stored(StoredSchema),
    /// An Avro schema from a Confluent-compatible registry, without its references.
    Avro {
        version: Arc<Version>,
        document: Arc<AvroDocument>,
    },
    /// A Protobuf source, kept in [`Response::text`] until its imports are available.
    ProtobufSource,
    /// A JSON Schema, which is kept there until its references are.
    JsonSchema,
}

/// The subject and version under which an imported file is registered.
#[derive(Clone, Deserialize, Serialize)]
pub(super) struct Reference {
    /// The import path.
    pub(super) name: String,
    pub(super) subject: Option<String>,
    /// The referenced version, or `None` for the latest version.
    #[serde(
        default,
        deserialize_with = "deserialize_version_number",
        skip_serializing_if = "Option::is_none"
    )]
    pub(super) version: Option<u64>,
}

/// Qualifies `references` with the context of their `parent`. See [`qualify`].
pub(super) fn inherit_context(references: &mut [Reference], parent: &str) {
    for subject in references
        .iter_mut()
        .filter_map(|reference| reference.subject.as_mut())
    {
        *subject = qualify(subject, parent);
    }
}

/// Puts a subject without a context into that of `parent`, as the registry does.
///
/// A context is a namespace for subjects, written as a prefix such as `:.shop:`. In the subject
/// `:.shop:orders`, a reference to `money` means `:.shop:money`.
pub(super) fn qualify(subject: &str, parent: &str) -> String {
    match parent
        .strip_prefix(":.")
        .and_then(|rest| rest.split_once(':'))
    {
        Some((context, _name)) if !subject.starts_with(":.") => format!(":.{context}:{subject}"),
        _ => subject.to_owned(),
    }
}

/// Parses all versions in `text`.
///
/// Accepts a single version, an array of versions, an object wrapping that array, or concatenated
/// versions as printed by `pulsar-admin`.
pub(super) fn parse_versions(text: &[u8], file: &Version) -> Result<Vec<Response>, String> {
    let text = std::str::from_utf8(text).map_err(|error| format!("not UTF-8: {error}"))?;
    // Read one more version than the limit allows, to detect oversized input.
    let values: Vec<&RawValue> = serde_json::Deserializer::from_str(text)
        .into_iter()
        .take(MAX_VERSIONS + 1)
        .collect::<Result<_, _>>()
        .map_err(|error| error.to_string())?;

    let only_value = match values[..] {
        // Empty input fails below with the same error as any other non-object.
        [] => "",
        [value] => value.get(),
        _ => return parse_list(&values, file),
    };
    let array = if only_value.starts_with('[') {
        only_value
    } else if let Some(array) = RawObject::parse(only_value)?.member(ALL_VERSIONS) {
        array.get()
    } else {
        let position = None;
        return Ok(vec![parse_version(only_value, position, file)?]);
    };

    let items: Vec<&RawValue> = parse_json(array)?;
    parse_list(&items, file)
}

/// Parses a list of versions. Errors include the 1-based item number.
pub(super) fn parse_list(items: &[&RawValue], file: &Version) -> Result<Vec<Response>, String> {
    if items.len() > MAX_VERSIONS {
        return Err(format!("more than {MAX_VERSIONS} versions"));
    }

    let mut responses = Vec::new();
    for (position, item) in (1..).zip(items) {
        let response = parse_version(item.get(), Some(position), file)
            .map_err(|why| format!("item {position}: {why}"))?;
        responses.push(response);
    }
    Ok(responses)
}

/// Parses the JSON object for one schema version.
///
/// `position` is its position in the enclosing list, if any. The version number defaults to
/// `file.number`.
fn parse_version(text: &str, position: Option<usize>, file: &Version) -> Result<Response, String> {
    let outer = RawObject::parse(text)?;
    let stated_number = outer.member("version").and_then(parse_version_number);
    let number = stated_number.or(file.number);
    let is_deleted = outer
        .member("deleted")
        .is_some_and(|json| json.get() == "true");

    // Unnumbered list items still need distinct names in reports.
    let origin = match position {
        Some(position) if number.is_none() => file.origin.embedded(format!(" (item {position})")),
        _ => file.origin.clone(),
    };
    let version = Arc::new(Version::new(origin, number));

    // `pulsar-admin` nests the type and schema in an inner object.
    let object = match outer.member("schemaInfo") {
        Some(inner) => RawObject::parse(inner.get())?,
        None => outer,
    };
    let mut schema = if is_deleted {
        parse_deleted_schema(&object, version)?
    } else {
        parse_schema(&object, version)?
    };
    if let (ResponseSchema::Stored(stored), Some(_)) = (&mut schema, stated_number) {
        stored.wrapper = Wrapper::Response;
    }

    // A response without `type` is in Confluent's format, the only one with references. Keep the
    // text in case another response references it.
    let mut references = Vec::new();
    let mut text = Vec::new();
    if object.member("type").is_none() {
        references = object.parse_member("references")?.unwrap_or_default();
        if let Some(json) = object.member("schema") {
            text = schema_bytes(json).unwrap_or_default();
        }
    }

    let subject: Option<String> = object.parse_member("subject")?;
    inherit_context(&mut references, subject.as_deref().unwrap_or_default());

    Ok(Response {
        version: number,
        is_deleted,
        text,
        schema,
        subject,
        references,
        may_lack_null_defaults: may_lack_null_defaults(&object),
    })
}

/// Whether `pulsar-admin schemas get` may have dropped a `"default": null` from this schema.
///
/// Without `--all-version`, it prints the schema as nested JSON. The client of Pulsar 4.0.6 omits null members
/// there, while that of 5.0.1 keeps them, so one null default shows that all are present. An upload file can
/// have nested JSON too, but no timestamp.
fn may_lack_null_defaults(object: &RawObject<'_>) -> bool {
    /// A parsed `Value` can take a hundred times the memory of its text.
    const MAX_SEARCHED_BYTES: usize = 1 << 20;

    let members = ["schema", "type", "timestamp"].map(|name| object.member(name));
    let [Some(schema), Some(_), Some(_)] = members else {
        return false;
    };
    let text = compact(schema.get());
    if !text.contains(r#""null""#) || text.contains(r#""default":null"#) {
        return false;
    }
    // A schema that is too large or too deep to search gets no benefit of the doubt.
    text.len() > MAX_SEARCHED_BYTES
        || parse_json(&text).map_or(true, |json| has_nullable_field_without_default(&json))
}

/// Searches an Avro schema, or the two in a `KEY_VALUE` schema.
fn has_nullable_field_without_default(json: &Value) -> bool {
    let is_null = |avro_type: &Value| avro_type == "null" || avro_type["type"] == "null";
    match json {
        Value::Array(items) => items.iter().any(has_nullable_field_without_default),
        Value::Object(members) => {
            let is_nullable = match &json["type"] {
                Value::Array(branches) => branches.iter().any(is_null),
                other => is_null(other),
            };
            (is_nullable && members.contains_key("name") && !members.contains_key("default"))
                || members.values().any(has_nullable_field_without_default)
        }
        _ => false,
    }
}

/// Parses the schema in a response, using Pulsar's format if it has a `type` and Confluent's
/// otherwise.
fn parse_schema(object: &RawObject<'_>, version: Arc<Version>) -> Result<ResponseSchema, String> {
    let Some(type_name) = object.parse_member::<String>("type")? else {
        return parse_confluent_schema(object, version);
    };
    let schema_type = SchemaType::known(&type_name).map_err(|why| format!("`type`: {why}"))?;
    parse_pulsar_schema(object, schema_type, version)
}

/// Like [`parse_schema`], but for a deleted version. Tolerates an unknown type, or a missing type
/// if the data is also missing.
fn parse_deleted_schema(
    object: &RawObject<'_>,
    version: Arc<Version>,
) -> Result<ResponseSchema, String> {
    let schema_type = match object.parse_member::<String>("type")? {
        Some(type_name) => SchemaType::named(&type_name),
        None if find_data(object).is_none() => SchemaType::named("NONE"),
        None => return parse_confluent_schema(object, version),
    };
    parse_pulsar_schema(object, schema_type, version)
}

fn find_data<'a>(object: &RawObject<'a>) -> Option<&'a RawValue> {
    DATA_MEMBERS
        .into_iter()
        .find_map(|name| object.member(name))
}

/// Parses the schema in a Pulsar response, treating missing data as empty.
fn parse_pulsar_schema(
    object: &RawObject<'_>,
    schema_type: SchemaType,
    version: Arc<Version>,
) -> Result<ResponseSchema, String> {
    let data = match find_data(object) {
        Some(json) => schema_bytes(json)?,
        None => Vec::new(),
    };
    let schema = if schema_type == SchemaType::KEY_VALUE && !data.is_empty() {
        parse_key_value(object, data, version)?
    } else {
        StoredSchema::from_data(version, schema_type, data)
    };
    Ok(ResponseSchema::Stored(schema))
}

/// Parses `KEY_VALUE` data, an object with a `key` and a `value`. Their types are in the properties
/// of `response`.
fn parse_key_value(
    response: &RawObject<'_>,
    data: Vec<u8>,
    version: Arc<Version>,
) -> Result<StoredSchema, String> {
    let text = String::from_utf8(data).map_err(invalid_key_value)?;
    let components = RawObject::parse(&text).map_err(invalid_key_value)?;
    let properties: RawObject<'_> = response.parse_member("properties")?.unwrap_or_default();

    let key = parse_component("key", &components, &properties, &version)?;
    let value = parse_component("value", &components, &properties, &version)?;
    Ok(StoredSchema::key_value(version, key, value))
}

/// Parses one half of a `KEY_VALUE` schema. `name` is `key` or `value`.
fn parse_component(
    name: &str,
    components: &RawObject<'_>,
    properties: &RawObject<'_>,
    version: &Arc<Version>,
) -> Result<StoredSchema, String> {
    let Some(component) = components.member_or_null(name) else {
        return Err(invalid_key_value(format!("`{name}` is missing")));
    };

    // `pulsar-admin` wraps the schema in an object that names its type. The broker returns the bare
    // schema, and names the type in the properties.
    let (schema_type, schema) = match unwrap_typed_schema(component) {
        Some(typed_schema) => typed_schema,
        None => (component_type(name, properties)?, component),
    };

    let data = schema_bytes(schema)?;
    Ok(StoredSchema::from_data(
        Arc::clone(version),
        schema_type,
        data,
    ))
}

/// Unwraps an object such as `{"type": "AVRO", "schema": …}`.
///
/// Returns `None` for any other JSON, including a bare Avro record, whose `type` is not a Pulsar
/// schema type.
fn unwrap_typed_schema(json: &RawValue) -> Option<(SchemaType, &RawValue)> {
    let object = RawObject::parse(json.get()).ok()?;
    let type_name: String = parse_json(object.member("type")?.get()).ok()?;
    let schema_type = SchemaType::known(&type_name).ok()?;
    Some((schema_type, object.member("schema")?))
}

/// Parses the `key.schema.type` or `value.schema.type` property. Defaults to `BYTES` if it is
/// absent or not a string, and fails on an unknown type.
fn component_type(name: &str, properties: &RawObject<'_>) -> Result<SchemaType, String> {
    let property = format!("{name}.schema.type");
    let Ok(Some(type_name)) = properties.parse_member::<String>(&property) else {
        return Ok(SchemaType::BYTES);
    };
    SchemaType::known(&type_name).map_err(|why| format!("`{property}`: {why}"))
}

fn invalid_key_value(why: impl std::fmt::Display) -> String {
    format!("`data` of a KEY_VALUE schema: {why}")
}

fn parse_confluent_schema(
    object: &RawObject<'_>,
    version: Arc<Version>,
) -> Result<ResponseSchema, String> {
    let Some(schema) = object.member("schema") else {
        return Err("neither `type` nor `schema` is present".to_owned());
    };
    let text = schema_bytes(schema)?;
    let subject: Option<String> = object.parse_member("subject")?;
    let language: Option<String> = object.parse_member("schemaType")?;

    let subject = subject.as_deref().unwrap_or("schema");
    parse_confluent_text(language.as_deref(), text, subject, version)
}

/// Parses schema text from a Confluent-compatible registry.
///
/// `language` is the `schemaType`, which is omitted for Avro. Fails for an unsupported language.
pub(super) fn parse_confluent_text(
    language: Option<&str>,
    text: Vec<u8>,
    subject: &str,
    version: Arc<Version>,
) -> Result<ResponseSchema, String> {
    let name = wording::cut(subject);
    match language.unwrap_or("AVRO") {
        "PROTOBUF" => Ok(ResponseSchema::ProtobufSource),
        "JSON" => Ok(ResponseSchema::JsonSchema),
        "AVRO" => {
            let file = AvroFile::new(version.origin.embedded(format!("#{name}.avsc")), text);
            let document = Arc::new(AvroDocument::new(file, Vec::new()));
            Ok(ResponseSchema::Avro { version, document })
        }
        other => Err(format!(
            "`{name}` has the type {other}, but only PROTOBUF, AVRO and JSON are supported"
        )),
    }
}

/// Parses an optionally quoted version number.
fn parse_version_number(json: &RawValue) -> Option<u64> {
    json.get().trim_matches('"').parse().ok()
}

fn deserialize_version_number<'de, D: Deserializer<'de>>(json: D) -> Result<Option<u64>, D::Error> {
    <&RawValue>::deserialize(json).map(parse_version_number)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Origin;

    const FILE: Version = Version::new(Origin::Stdin, None);

    #[track_caller]
    fn stored_schemas(json: &str) -> Vec<StoredSchema> {
        let mut schemas = Vec::new();
        for response in parse_versions(json.as_bytes(), &FILE).expect("a response") {
            let schema = match response.schema {
                ResponseSchema::Stored(schema) => Some(schema),
                ResponseSchema::Avro { .. }
                | ResponseSchema::ProtobufSource
                | ResponseSchema::JsonSchema => None,
            };
            schemas.push(schema.expect("a stored schema"));
        }
        schemas
    }

    #[track_caller]
    fn first_schema(json: &str) -> StoredSchema {
        stored_schemas(json).remove(0)
    }

    #[track_caller]
    fn fails(json: &str, why: &str) {
        let error = parse_versions(json.as_bytes(), &FILE)
            .err()
            .expect("must fail");
        assert!(error.contains(why), "{error}");
    }

    #[test]
    fn data_may_be_a_text_or_an_object() {
        for json in [
            r#"{"version":7,"type":"PROTOBUF_NATIVE","data":"{\"b\":1,\"a\":2}"}"#,
            concat!(
                r#"{"type":"PROTOBUF_NATIVE","schema":{"b": 1, "a": 2},"#,
                r#""version":"7","properties":null}"#
            ),
            concat!(
                r#"{"version":7,"schemaInfo":"#,
                r#"{"name":"x","type":"PROTOBUF_NATIVE","schema":{"b":1,"a":2}}}"#
            ),
        ] {
            let schema = first_schema(json);
            assert_eq!(
                (schema.data(), schema.version.number),
                (Some(&br#"{"b":1,"a":2}"#[..]), Some(7)),
                "{json}"
            );
        }
    }

    #[test]
    fn key_and_value_follow_their_lengths() {
        let pair = r#"{\"key\": {\"b\": 1, \"a\": 2}, \"value\": \"\"}"#;
        let properties = r#"{"key.schema.type":"PROTOBUF_NATIVE"}"#;
        let pair = first_schema(&format!(
            r#"{{"version":3,"type":"KEY_VALUE","data":"{pair}","properties":{properties}}}"#
        ));
        assert_eq!(
            pair.data(),
            Some(&b"\0\0\0\x0d{\"b\":1,\"a\":2}\0\0\0\0"[..])
        );
        let parts = pair.components().expect("a pair");
        assert_eq!(
            (parts.key.schema_type(), parts.value.schema_type()),
            (&SchemaType::PROTOBUF_NATIVE, &SchemaType::BYTES)
        );
        assert_eq!(
            (parts.key.version.number, parts.key.data()),
            (Some(3), Some(&br#"{"b":1,"a":2}"#[..]))
        );
    }

    #[test]
    fn pulsar_admin_nests_key_and_value() {
        let key = r#"{"name":"","type":"STRING","schema":"","properties":{}}"#;
        let value = r#"{"name":"","type":"AVRO","schema":{"type": "record"},"properties":{}}"#;
        let schema = format!(r#"{{"key":{key},"value":{value}}}"#);
        let pair = first_schema(&format!(
            r#"{{"version":2,"schemaInfo":{{"type":"KEY_VALUE","schema":{schema}}}}}"#
        ));
        let parts = pair.components().expect("a pair");
        assert_eq!(
            [
                parts.key.schema_type().name(),
                parts.value.schema_type().name()
            ],
            ["STRING", "AVRO"]
        );
        assert_eq!(
            [parts.key.data(), parts.value.data()],
            [Some(&b""[..]), Some(br#"{"type":"record"}"#)]
        );
    }

    #[test]
    fn pulsar_admin_prints_versions_after_each_other() {
        let version = r#"{"name":"x","type":"AVRO","schema":"IiI=","schemaDefinition":"\"int\""}"#;
        let all = format!("{version}\n{version}\n");
        let schemas = stored_schemas(&all);
        let data: Vec<_> = schemas.iter().map(StoredSchema::data).collect();
        assert_eq!(data, [Some(&b"\"int\""[..]); 2]);
    }

    #[test]
    fn unneeded_members_do_not_matter() {
        let all = concat!(
            r#"{"type":"BYTES","type":"STRING","data":"","#,
            r#""deleted":null,"subject":null,"properties":{"build":7}}"#
        );
        assert_eq!(
            *first_schema(all).schema_type(),
            SchemaType::known("STRING").expect("a type")
        );
        let pair = concat!(
            r#"{"type":"KEY_VALUE","data":"{\"key\":\"\",\"value\":\"\"}","#,
            r#""properties":{"build":[1]}}"#
        );
        assert!(first_schema(pair).components().is_some());
    }

    #[test]
    fn invalid_responses() {
        fails("[1]", "item 1: expected an object with a schema");
        fails(r#"{"getSchemaResponses":5}"#, "expected a sequence");
        fails(r#"{"version":1}"#, "neither `type` nor `schema`");
        fails(r#"{"type":5,"data":""}"#, "expected a string");
        fails(r#"{"type":"KEY_VALUE","data":"{}"}"#, "`key` is missing");
        fails(
            r#"{"type":"KEY_VALUE","data":"x"}"#,
            "`data` of a KEY_VALUE schema",
        );
        fails(
            r#"{"schemaType":"XML","schema":"{}"}"#,
            "has the type XML, but only PROTOBUF, AVRO and JSON are supported",
        );
        fails("", "expected an object with a schema");
        fails(r#"{"type":"AVRO","schema":""} x"#, "expected value");
    }

    #[test]
    fn unknown_schema_types() {
        fails(
            r#"{"type":"PROTOBUF_NATVE","schema":"{}"}"#,
            "`type`: unknown schema type `PROTOBUF_NATVE`",
        );
        fails(
            r#"[{"type":"protobuf_native","data":"{}"}]"#,
            "item 1: `type`: unknown schema type",
        );
        fails(
            r#"{"type":"","data":""}"#,
            "unknown schema type ``; expected one of NONE, ",
        );
        let types = r#"{"key.schema.type":"INT64","value.schema.type":"PROTOBUF_NATVE"}"#;
        let data = r#"{\"key\":\"\",\"value\":{}}"#;
        let pair = format!(r#"{{"type":"KEY_VALUE","data":"{data}","properties":{types}}}"#);
        fails(&pair, "`value.schema.type`: unknown schema type");
        for name in ["NONE", "AUTO", "LOCAL_DATE_TIME", "EXTERNAL", "INT8"] {
            assert_eq!(
                first_schema(&format!(r#"{{"type":"{name}","data":""}}"#))
                    .schema_type()
                    .name(),
                name
            );
        }
        // The type of a deleted schema does not matter.
        first_schema(r#"{"type":"GONE","data":"","deleted":true}"#);
    }

    #[test]
    fn deep_nesting_needs_no_stack() {
        let deep = format!("{}{}", "[".repeat(500_000), "]".repeat(500_000));
        fails(&deep, "item 1: ");
        let schema = first_schema(&format!(
            r#"{{"type":"PROTOBUF_NATIVE","data":{deep},"x":{deep}}}"#
        ));
        assert_eq!(schema.data().map(<[u8]>::len), Some(1_000_000));
    }
}
