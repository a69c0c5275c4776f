//! Registry responses: JSON that contains one version of a schema, or a list of versions.
//!
//! Pulsar returns `type` and `data`, or `type` and `schema` in uploads and from `pulsar-admin`. Registries with Confluent's
//! interface return `schemaType` and the text of a Protobuf source or an Avro schema in `schema`.

use std::collections::HashMap;
use std::sync::Arc;

use serde::{Deserialize, Deserializer, Serialize};
use serde_json::value::RawValue;

use crate::model::Version;
use crate::pulsar::{AvroFile, SchemaType, StoredSchema};
use crate::source::detect::ALL_VERSIONS;
use crate::wording;

/// A schema, or `None` for the text of a Protobuf source.
type Stored = Result<Option<StoredSchema>, String>;

/// One version of a schema.
pub(super) struct Response {
    pub(super) version: Option<u64>,
    pub(super) deleted: bool,
    /// The text of a source or an Avro schema. Empty for Pulsar, which has no references.
    pub(super) text: Vec<u8>,
    /// `None` for a Protobuf source, which cannot be read without its imports.
    pub(super) stored: Option<StoredSchema>,
    pub(super) subject: Option<String>,
    pub(super) references: Vec<Reference>,
}

/// The members of a JSON object. If one appears twice, the last one counts.
#[derive(Default)]
struct Object<'a>(HashMap<String, &'a RawValue>);

impl<'a> Object<'a> {
    fn parse(text: &'a str) -> Result<Self, String> {
        if !text.trim_start().starts_with('{') {
            return Err("expected an object with a schema".to_owned());
        }
        parse(text).map(Self)
    }

    /// A member that is not `null`.
    fn get(&self, name: &str) -> Option<&'a RawValue> {
        self.0.get(name).copied().filter(|raw| raw.get() != "null")
    }

    fn value<T: Deserialize<'a>>(&self, name: &str) -> Result<Option<T>, String> {
        self.get(name)
            .map(|raw| parse(raw.get()))
            .transpose()
            .map_err(|why| format!("`{name}`: {why}"))
    }
}

/// An import of a source whose text belongs to another subject, or to another version.
#[derive(Deserialize, Serialize)]
pub(super) struct Reference {
    /// The import path.
    pub(super) name: String,
    pub(super) subject: Option<String>,
    #[serde(
        default,
        deserialize_with = "reference_version",
        skip_serializing_if = "Option::is_none"
    )]
    pub(super) version: Option<u64>,
}

/// How many versions one response may contain.
const MAX_VERSIONS: usize = 100_000;

/// Parses all versions in a response.
pub(super) fn parse_versions(text: &[u8], file: &Version) -> Result<Vec<Response>, String> {
    let text = std::str::from_utf8(text).map_err(|error| format!("not UTF-8: {error}"))?;
    // `pulsar-admin` prints all versions after each other, without a list.
    let items = serde_json::Deserializer::from_str(text)
        .into_iter()
        .take(MAX_VERSIONS + 1);
    let mut items: Vec<&RawValue> = items
        .collect::<Result<_, _>>()
        .map_err(|error| error.to_string())?;
    if items.len() < 2 {
        let text = items.first().map_or("", |only| only.get());
        let object = if text.starts_with('[') {
            None
        } else {
            Some(Object::parse(text)?)
        };
        let list = object.map_or(Some(text), |object| {
            object.get(ALL_VERSIONS).map(RawValue::get)
        });
        let Some(list) = list else {
            return Ok(vec![parse_version(text, None, file)?]);
        };
        items = parse(list)?;
    }
    parse_list(items, file)
}

/// Parses the items of a list of versions.
pub(super) fn parse_list(items: Vec<&RawValue>, file: &Version) -> Result<Vec<Response>, String> {
    if items.len() > MAX_VERSIONS {
        return Err(format!("more than {MAX_VERSIONS} versions"));
    }
    let item = |(at, item): (usize, &RawValue)| {
        parse_version(item.get(), Some(at), file).map_err(|why| format!("item {at}: {why}"))
    };
    (1..).zip(items).map(item).collect()
}

/// Parses the only version, or the one at a place in a list. Without a number, it has that of its file.
fn parse_version(text: &str, place: Option<usize>, file: &Version) -> Result<Response, String> {
    let outer = Object::parse(text)?;
    let version = outer
        .get("version")
        .and_then(version_number)
        .or(file.number);
    let deleted = outer.get("deleted").is_some_and(|raw| raw.get() == "true");
    // `pulsar-admin` nests the type and the schema.
    let object = outer
        .get("schemaInfo")
        .map_or(Ok(outer), |inner| Object::parse(inner.get()))?;
    // Versions without numbers need different names.
    let suffix = place
        .filter(|_| version.is_none())
        .map(|at| format!(" (item {at})"));
    let origin = suffix.map_or_else(
        || file.origin.clone(),
        |suffix| file.origin.with_suffix(&suffix),
    );
    let stored = stored_schema(
        &object,
        deleted,
        Arc::new(Version {
            origin,
            number: version,
        }),
    )?;
    let confluent = Some(&object).filter(|it| it.get("type").is_none());
    let references = confluent
        .map(|it| it.value("references"))
        .transpose()?
        .flatten();
    let text = confluent
        .and_then(|it| bytes_of(it.get("schema")?).ok())
        .unwrap_or_default();
    let subject = object.value("subject")?;
    Ok(Response {
        version,
        deleted,
        text,
        stored,
        subject,
        references: references.unwrap_or_default(),
    })
}

/// The stored schema of a response, or `None` if the response contains the text of a Protobuf source.
fn stored_schema(object: &Object<'_>, deleted: bool, version: Arc<Version>) -> Stored {
    // If there is a `schemaDefinition`, `schema` is the same in base64.
    let data = ["data", "schemaDefinition", "schema"]
        .into_iter()
        .find_map(|name| object.get(name));
    let schema_type = match object.value::<String>("type")? {
        // The type of a deleted schema does not matter.
        Some(name) if deleted => SchemaType::named(&name),
        Some(name) => SchemaType::known(&name).map_err(|why| format!("`type`: {why}"))?,
        None if deleted && data.is_none() => SchemaType::named("NONE"),
        None => return confluent_schema(object, version),
    };
    let data = data.map(bytes_of).transpose()?.unwrap_or_default();
    if schema_type != SchemaType::KEY_VALUE || data.is_empty() {
        return Ok(Some(StoredSchema::from_data(version, schema_type, data)));
    }
    let invalid = |why: String| format!("`data` of a KEY_VALUE schema: {why}");
    let text = String::from_utf8(data).map_err(|error| invalid(error.to_string()))?;
    let pair = Object::parse(&text).map_err(invalid)?;
    let properties = Object(object.value("properties")?.unwrap_or_default());
    let component = |name: &str| {
        let data = pair
            .0
            .get(name)
            .ok_or_else(|| invalid(format!("`{name}` is missing")))?;
        let (schema_type, data) = component(data, &properties, &format!("{name}.schema.type"))?;
        Ok::<_, String>(StoredSchema::from_data(
            Arc::clone(&version),
            schema_type,
            bytes_of(data)?,
        ))
    };
    let (key, value) = (component("key")?, component("value")?);
    Ok(Some(StoredSchema::key_value(version, key, value)))
}

/// The type and the schema of a key or a value.
type Part<'a> = (SchemaType, &'a RawValue);

/// Reads a key or a value. A property names the type, but `pulsar-admin` nests complete responses.
fn component<'a>(
    data: &'a RawValue,
    properties: &Object<'_>,
    property: &str,
) -> Result<Part<'a>, String> {
    let nested = Object::parse(data.get()).unwrap_or_default();
    let nested_type = nested
        .value::<String>("type")
        .ok()
        .flatten()
        .and_then(|it| SchemaType::known(&it).ok());
    if let Some(found) = nested_type.zip(nested.get("schema")) {
        return Ok(found);
    }
    let name: Option<String> = properties.value(property).unwrap_or_default();
    let schema_type = name.map_or(Ok(SchemaType::BYTES), |name| SchemaType::known(&name));
    Ok((
        schema_type.map_err(|why| format!("`{property}`: {why}"))?,
        data,
    ))
}

/// The Avro schema in a response from Confluent's registry, or `None` if the response contains the text of a Protobuf source.
fn confluent_schema(object: &Object<'_>, version: Arc<Version>) -> Stored {
    let text = bytes_of(
        object
            .get("schema")
            .ok_or("neither `type` nor `schema` is present")?,
    )?;
    let (subject, language) = (
        object.value::<String>("subject")?,
        object.value::<String>("schemaType")?,
    );
    in_language(
        language.as_deref(),
        text,
        subject.as_deref().unwrap_or("schema"),
        version,
    )
}

/// The same for the `schemaType` and the text of a subject. Fails for other languages, such as JSON Schema.
pub fn in_language(
    language: Option<&str>,
    text: Vec<u8>,
    subject: &str,
    version: Arc<Version>,
) -> Stored {
    let name = wording::cut(subject);
    match language.unwrap_or("AVRO") {
        "PROTOBUF" => Ok(None),
        "AVRO" => {
            let file = AvroFile::new(version.origin.with_suffix(&format!("#{name}.avsc")), text);
            Ok(Some(StoredSchema::from_unchecked_avro_files(
                version,
                vec![file],
            )))
        }
        other => Err(format!(
            "`{name}` has the type {other}, but only PROTOBUF and AVRO are supported"
        )),
    }
}

fn parse<'a, T: Deserialize<'a>>(text: &'a str) -> Result<T, String> {
    serde_json::from_str(text).map_err(|error| error.to_string())
}

/// A version number, which may also be a string. Anything else is ignored.
fn version_number(json: &RawValue) -> Option<u64> {
    json.get().trim_matches('"').parse().ok()
}

fn reference_version<'de, D: Deserializer<'de>>(json: D) -> Result<Option<u64>, D::Error> {
    <&RawValue>::deserialize(json).map(version_number)
}

/// The bytes of a schema: the contents of a string, or the compact text of any other JSON.
fn bytes_of(raw: &RawValue) -> Result<Vec<u8>, String> {
    match raw.get() {
        "null" => Ok(Vec::new()),
        string if string.starts_with('"') => parse::<String>(string).map(String::into_bytes),
        json => Ok(compact(json).into_bytes()),
    }
}

/// Well-formed JSON without white space, as a registry stores it: members keep their order, numbers are unchanged, and strings
/// have as few escapes as possible.
fn compact(json: &str) -> String {
    let mut out = String::with_capacity(json.len());
    let mut rest = json;
    while let Some(at) = rest.find(['"', ' ', '\t', '\r', '\n']) {
        let (before, found) = rest.split_at(at);
        out += before;
        if !found.starts_with('"') {
            rest = &found[1..];
            continue;
        }
        let string = <&RawValue>::deserialize(&mut serde_json::Deserializer::from_str(found));
        let (string, after) =
            found.split_at(string.map_or(found.len(), |string| string.get().len()));
        let text = if string.contains('\\') {
            serde_json::from_str::<String>(string).ok()
        } else {
            None
        };
        // A string with half a surrogate pair stays as it is.
        out += &text
            .and_then(|text| serde_json::to_string(&text).ok())
            .unwrap_or_else(|| string.to_owned());
        rest = after;
    }
    out + rest
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::model::Origin;

    const FILE: Version = Version {
        origin: Origin::Stdin,
        number: None,
    };

    #[track_caller]
    fn entry(json: &str) -> StoredSchema {
        parse_versions(json.as_bytes(), &FILE)
            .expect("a response")
            .remove(0)
            .stored
            .expect("a schema")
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
            r#"{"type":"PROTOBUF_NATIVE","schema":{"b": 1, "a": 2},"version":"7","properties":null}"#,
            r#"{"version":7,"schemaInfo":{"name":"x","type":"PROTOBUF_NATIVE","schema":{"b":1,"a":2}}}"#,
        ] {
            let entry = entry(json);
            assert_eq!(
                (entry.data(), entry.version.number),
                (Some(&br#"{"b":1,"a":2}"#[..]), Some(7)),
                "{json}"
            );
        }
    }

    #[test]
    fn key_and_value_follow_their_lengths() {
        let pair = r#"{\"key\": {\"b\": 1, \"a\": 2}, \"value\": \"\"}"#;
        let properties = r#"{"key.schema.type":"PROTOBUF_NATIVE"}"#;
        let pair = entry(&format!(
            r#"{{"version":3,"type":"KEY_VALUE","data":"{pair}","properties":{properties}}}"#
        ));
        assert_eq!(
            pair.data(),
            Some(&b"\0\0\0\x0d{\"b\":1,\"a\":2}\0\0\0\0"[..])
        );
        let [key, value] = pair.components().expect("a pair");
        assert_eq!(
            (key.schema_type(), value.schema_type()),
            (&SchemaType::PROTOBUF_NATIVE, &SchemaType::BYTES)
        );
        assert_eq!(
            (key.version.number, key.data()),
            (Some(3), Some(&br#"{"b":1,"a":2}"#[..]))
        );
    }

    #[test]
    fn pulsar_admin_nests_key_and_value() {
        let part = r#"{"name":"","type":"AVRO","schema":{"type": "record"},"properties":{}}"#;
        let text = part
            .replace("AVRO", "STRING")
            .replace(r#"{"type": "record"}"#, "\"\"");
        let pair = entry(&format!(
            r#"{{"version":2,"schemaInfo":{{"type":"KEY_VALUE","schema":{{"key":{text},"value":{part}}}}}}}"#
        ));
        let parts = pair.components().expect("a pair").each_ref();
        assert_eq!(
            parts.map(|part| part.schema_type().name().to_owned()),
            ["STRING", "AVRO"]
        );
        assert_eq!(
            parts.map(StoredSchema::data),
            [Some(&b""[..]), Some(br#"{"type":"record"}"#)]
        );
    }

    #[test]
    fn pulsar_admin_prints_versions_after_each_other() {
        let version = r#"{"name":"x","type":"AVRO","schema":"IiI=","schemaDefinition":"\"int\""}"#;
        let all = format!("{version}\n{version}\n");
        let all = parse_versions(all.as_bytes(), &FILE).expect("two versions");
        let data = all
            .iter()
            .map(|it| it.stored.as_ref().and_then(StoredSchema::data));
        assert_eq!(data.collect::<Vec<_>>(), [Some(&b"\"int\""[..]); 2]);
    }

    #[test]
    fn unneeded_members_do_not_matter() {
        let all = r#"{"type":"BYTES","type":"STRING","data":"","deleted":null,"subject":null,"properties":{"build":7}}"#;
        assert_eq!(
            *entry(all).schema_type(),
            SchemaType::known("STRING").expect("a type")
        );
        let pair = r#"{"type":"KEY_VALUE","data":"{\"key\":\"\",\"value\":\"\"}","properties":{"build":[1]}}"#;
        assert!(entry(pair).components().is_some());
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
            r#"{"schemaType":"JSON","schema":"{}"}"#,
            "has the type JSON, but only PROTOBUF and AVRO are supported",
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
            "unknown schema type ``; the types are NONE, ",
        );
        let types = r#"{"key.schema.type":"INT64","value.schema.type":"PROTOBUF_NATVE"}"#;
        let data = r#"{\"key\":\"\",\"value\":{}}"#;
        let pair = format!(r#"{{"type":"KEY_VALUE","data":"{data}","properties":{types}}}"#);
        fails(&pair, "`value.schema.type`: unknown schema type");
        for name in ["NONE", "AUTO", "LOCAL_DATE_TIME", "EXTERNAL", "INT8"] {
            assert_eq!(
                entry(&format!(r#"{{"type":"{name}","data":""}}"#))
                    .schema_type()
                    .name(),
                name
            );
        }
        // The type of a deleted schema does not matter.
        entry(r#"{"type":"GONE","data":"","deleted":true}"#);
    }

    #[test]
    fn deep_nesting_needs_no_stack() {
        let deep = format!("{}{}", "[".repeat(500_000), "]".repeat(500_000));
        fails(&deep, "item 1: ");
        let entry = entry(&format!(
            r#"{{"type":"PROTOBUF_NATIVE","data":{deep},"x":{deep}}}"#
        ));
        assert_eq!(entry.data().map(<[u8]>::len), Some(1_000_000));
    }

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
