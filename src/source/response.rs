//! Registry responses: JSON that contains one version of a schema, or a list of versions.
//!
//! Pulsar returns `type` and `data`, or `type` and `schema` in uploads and from `pulsar-admin`. Registries with Confluent's
//! interface return `schemaType` and the text of a Protobuf source or an Avro schema in `schema`.

use std::collections::HashMap;

use serde::{Deserialize, Deserializer};
use serde_json::value::RawValue;

use super::stored_schema::AvroFile;
use super::{SchemaType, StoredSchema, readable};
use crate::wording;

/// One version of a schema.
pub(super) struct Response<'a> {
    pub(super) version: Option<u64>,
    pub(super) deleted: bool,
    /// Pulsar's name for the type of the schema.
    pulsar_type: Option<String>,
    data: Option<&'a RawValue>,
    pub(super) schema: Option<&'a RawValue>,
    /// The text of the schema, if `schema` contains it in base64.
    schema_definition: Option<&'a RawValue>,
    properties: Option<&'a RawValue>,
    /// `pulsar-admin` puts the type and the schema here.
    schema_info: Option<&'a RawValue>,
    /// Pulsar's response to a request for all versions.
    get_schema_responses: Option<&'a RawValue>,
    /// Confluent's name for the type of the schema.
    schema_type: Option<String>,
    pub(super) subject: Option<String>,
    pub(super) references: Vec<Reference>,
}

impl<'a> Response<'a> {
    pub(super) fn is_protobuf(&self) -> bool {
        self.schema_type.as_deref() == Some("PROTOBUF")
    }

    /// Ignores unknown members. If a member appears twice, the last one counts.
    fn parse(text: &'a str) -> Result<Self, String> {
        if !text.trim_start().starts_with('{') {
            return Err("expected an object with a schema".to_owned());
        }
        let members: HashMap<String, &RawValue> = parse(text)?;
        let get = |name: &str| members.get(name).copied().filter(|raw| raw.get() != "null");
        let string = |name: &str| {
            let parsed = get(name).map(|raw| parse(raw.get())).transpose();
            parsed.map_err(|why: String| format!("`{name}`: {why}"))
        };
        let pulsar_type = string("type")?;
        let is_source = pulsar_type.is_none();
        let references = get("references").filter(|_| is_source).map(|raw| parse(raw.get())).transpose()?;
        Ok(Self {
            version: get("version").and_then(version_number),
            deleted: get("deleted").is_some_and(|raw| raw.get() == "true"),
            pulsar_type,
            data: get("data"),
            schema: get("schema"),
            schema_definition: get("schemaDefinition"),
            properties: get("properties"),
            schema_info: get("schemaInfo"),
            get_schema_responses: get(LIST),
            schema_type: string("schemaType")?,
            subject: string("subject")?,
            references: references.unwrap_or_default(),
        })
    }
}

/// An import of a source whose text belongs to another subject, or to another version.
#[derive(Deserialize)]
pub(super) struct Reference {
    /// The import path.
    pub(super) name: String,
    pub(super) subject: Option<String>,
    #[serde(default, deserialize_with = "reference_version")]
    pub(super) version: Option<u64>,
}

/// How many versions one response may contain.
const MAX_VERSIONS: usize = 100_000;

/// Members that only registry responses have.
pub(super) const KEYS: [&str; 8] =
    [LIST, "schemaInfo", "data", "schema", "schemaType", "type", "properties", "version"];

/// The member of a response that contains all versions.
pub(super) const LIST: &str = "getSchemaResponses";

/// Parses all versions in a response. Those that are the text of a source have no stored schema.
pub(super) fn parse_versions<'a>(
    text: &'a [u8],
    label: &str,
    version: Option<u64>,
) -> Result<Vec<(Response<'a>, Option<StoredSchema>)>, String> {
    let text = std::str::from_utf8(text).map_err(|error| format!("not UTF-8: {error}"))?;
    let read = |text: &'a str, place: Option<usize>| {
        let mut response = Response::parse(text)?;
        response.version = response.version.or(version);
        if let Some(inner) = response.schema_info {
            response = Response {
                version: response.version,
                deleted: response.deleted,
                ..Response::parse(inner.get())?
            };
        }
        // Versions without numbers need different names.
        let named =
            place.filter(|_| response.version.is_none()).map(|at| format!("{} (item {at})", readable(label)));
        let stored = stored_schema(&response, named.as_deref().unwrap_or(label))?;
        Ok((response, stored))
    };
    // `pulsar-admin` prints all versions after each other, without a list.
    let items = serde_json::Deserializer::from_str(text).into_iter().take(MAX_VERSIONS + 1);
    let mut items: Vec<&RawValue> = items.collect::<Result<_, _>>().map_err(|error| error.to_string())?;
    if items.len() < 2 {
        let text = items.first().map_or("", |only| only.get());
        let is_list = text.starts_with('[');
        let list =
            if is_list { Some(text) } else { Response::parse(text)?.get_schema_responses.map(RawValue::get) };
        let Some(list) = list else { return Ok(vec![read(text, None)?]) };
        items = parse(list)?;
    }
    if items.len() > MAX_VERSIONS {
        return Err(format!("more than {MAX_VERSIONS} versions"));
    }
    let numbered = (1..).zip(items);
    numbered
        .map(|(at, item)| read(item.get(), Some(at)).map_err(|why: String| format!("item {at}: {why}")))
        .collect()
}

/// The stored schema of a response, or `None` if the response contains the text of a Protobuf source.
fn stored_schema(response: &Response<'_>, label: &str) -> Result<Option<StoredSchema>, String> {
    let version = response.version;
    let data = response.data.or(response.schema_definition).or(response.schema);
    let schema_type = match &response.pulsar_type {
        // The type of a deleted schema does not matter.
        Some(name) if response.deleted => SchemaType::named(name),
        Some(name) => SchemaType::known(name).map_err(|why| format!("`type`: {why}"))?,
        None if response.deleted && data.is_none() => SchemaType::named("NONE"),
        None => return confluent_schema(response, label),
    };
    let data = data.map(bytes_of).transpose()?.unwrap_or_default();
    if schema_type != SchemaType::KEY_VALUE || data.is_empty() {
        return Ok(Some(StoredSchema::of_type(label, version, &schema_type, data)));
    }
    let invalid = |why: String| format!("`data` of a KEY_VALUE schema: {why}");
    let text = String::from_utf8(data).map_err(|error| invalid(error.to_string()))?;
    let pair: HashMap<String, &RawValue> = parse(&text).map_err(invalid)?;
    let properties: HashMap<String, &RawValue> =
        response.properties.map_or_else(|| Ok(HashMap::new()), |raw| parse(raw.get()))?;
    let component = |name: &str| {
        let data = pair.get(name).ok_or_else(|| invalid(format!("`{name}` is missing")))?;
        // `pulsar-admin` nests complete responses.
        if let Ok(Response { pulsar_type: Some(name), schema: Some(data), .. }) = Response::parse(data.get())
            && let Ok(schema_type) = SchemaType::known(&name)
        {
            return Ok(StoredSchema::of_type(label, version, &schema_type, bytes_of(data)?));
        }
        let property = format!("{name}.schema.type");
        let schema_type = match properties.get(&property).and_then(|raw| parse::<String>(raw.get()).ok()) {
            Some(name) => SchemaType::known(&name).map_err(|why| format!("`{property}`: {why}"))?,
            None => SchemaType::BYTES,
        };
        Ok::<_, String>(StoredSchema::of_type(label, version, &schema_type, bytes_of(data)?))
    };
    Ok(Some(StoredSchema::key_value(label, version, component("key")?, component("value")?)))
}

/// The Avro schema in a response from Confluent's registry, or `None` if the response contains the text of a Protobuf source.
fn confluent_schema(response: &Response<'_>, label: &str) -> Result<Option<StoredSchema>, String> {
    let Some(text) = response.schema else { return Err("neither `type` nor `schema` is present".to_owned()) };
    let subject = response.subject.as_deref().map(wording::cut);
    let name =
        subject.as_ref().map_or("the schema".to_owned(), |subject| format!("the schema of `{subject}`"));
    match response.schema_type.as_deref().unwrap_or("AVRO") {
        "PROTOBUF" => bytes_of(text).map(|_| None),
        "AVRO" => {
            let path = format!("{}#{}.avsc", readable(label), subject.as_deref().unwrap_or("schema"));
            let file = AvroFile::new(path, bytes_of(text)?);
            Ok(Some(StoredSchema::avro_text(label, response.version, vec![file])))
        }
        other => Err(format!(
            "{name} has the type {}, but only PROTOBUF and AVRO are supported",
            wording::cut(other)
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
pub(super) fn bytes_of(raw: &RawValue) -> Result<Vec<u8>, String> {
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
        let (string, after) = found.split_at(string_length(found));
        let text = if string.contains('\\') { serde_json::from_str::<String>(string).ok() } else { None };
        // A string with half a surrogate pair stays as it is.
        out += &text.and_then(|text| serde_json::to_string(&text).ok()).unwrap_or_else(|| string.to_owned());
        rest = after;
    }
    out + rest
}

/// The length of the string that the JSON starts with, including the quotes.
fn string_length(json: &str) -> usize {
    let mut is_escaped = false;
    let end = json.bytes().skip(1).position(|byte| {
        let is_end = byte == b'"' && !is_escaped;
        is_escaped = byte == b'\\' && !is_escaped;
        is_end
    });
    end.map_or(json.len(), |at| at + 2)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[track_caller]
    fn entry(json: &str) -> StoredSchema {
        parse_versions(json.as_bytes(), "a.json", None).expect("a response").remove(0).1.expect("a schema")
    }

    #[track_caller]
    fn fails(json: &str, why: &str) {
        let error = parse_versions(json.as_bytes(), "a.json", None).err().expect("must fail");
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
            assert_eq!((entry.data(), entry.version), (Some(&br#"{"b":1,"a":2}"#[..]), Some(7)), "{json}");
        }
    }

    #[test]
    fn key_and_value_follow_their_lengths() {
        let pair = r#"{\"key\": {\"b\": 1, \"a\": 2}, \"value\": \"\"}"#;
        let properties = r#"{"key.schema.type":"PROTOBUF_NATIVE"}"#;
        let pair = entry(&format!(
            r#"{{"version":3,"type":"KEY_VALUE","data":"{pair}","properties":{properties}}}"#
        ));
        assert_eq!(pair.data(), Some(&b"\0\0\0\x0d{\"b\":1,\"a\":2}\0\0\0\0"[..]));
        let [key, value] = pair.components().expect("a pair");
        assert_eq!(
            (key.schema_type(), value.schema_type()),
            (&SchemaType::PROTOBUF_NATIVE, &SchemaType::BYTES)
        );
        assert_eq!((key.version, key.data()), (Some(3), Some(&br#"{"b":1,"a":2}"#[..])));
    }

    #[test]
    fn pulsar_admin_nests_key_and_value() {
        let part = r#"{"name":"","type":"AVRO","schema":{"type": "record"},"properties":{}}"#;
        let text = part.replace("AVRO", "STRING").replace(r#"{"type": "record"}"#, "\"\"");
        let pair = entry(&format!(
            r#"{{"version":2,"schemaInfo":{{"type":"KEY_VALUE","schema":{{"key":{text},"value":{part}}}}}}}"#
        ));
        let parts = pair.components().expect("a pair").each_ref();
        assert_eq!(parts.map(|part| part.schema_type().name().to_owned()), ["STRING", "AVRO"]);
        assert_eq!(parts.map(StoredSchema::data), [Some(&b""[..]), Some(br#"{"type":"record"}"#)]);
    }

    #[test]
    fn pulsar_admin_prints_versions_after_each_other() {
        let version = r#"{"name":"x","type":"AVRO","schema":"IiI=","schemaDefinition":"\"int\""}"#;
        let all = format!("{version}\n{version}\n");
        let all = parse_versions(all.as_bytes(), "a.json", None).expect("two versions");
        let data = all.iter().map(|(_, stored)| stored.as_ref().and_then(StoredSchema::data));
        assert_eq!(data.collect::<Vec<_>>(), [Some(&b"\"int\""[..]); 2]);
    }

    #[test]
    fn unneeded_members_do_not_matter() {
        let all = r#"{"type":"BYTES","type":"STRING","data":"","deleted":null,"subject":null,"properties":{"build":7}}"#;
        assert_eq!(*entry(all).schema_type(), SchemaType::known("STRING").expect("a type"));
        let pair =
            r#"{"type":"KEY_VALUE","data":"{\"key\":\"\",\"value\":\"\"}","properties":{"build":[1]}}"#;
        assert!(entry(pair).components().is_some());
    }

    #[test]
    fn invalid_responses() {
        fails("[1]", "item 1: expected an object with a schema");
        fails(r#"{"getSchemaResponses":5}"#, "expected a sequence");
        fails(r#"{"version":1}"#, "neither `type` nor `schema`");
        fails(r#"{"type":5,"data":""}"#, "expected a string");
        fails(r#"{"type":"KEY_VALUE","data":"{}"}"#, "`key` is missing");
        fails(r#"{"type":"KEY_VALUE","data":"x"}"#, "`data` of a KEY_VALUE schema");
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
            "`type`: unknown schema type `PROTOBUF_NATVE`; did you mean `PROTOBUF_NATIVE`?",
        );
        fails(r#"[{"type":"protobuf_native","data":"{}"}]"#, "item 1: `type`: unknown schema type");
        fails(r#"{"type":"","data":""}"#, "unknown schema type ``; the types are NONE, ");
        let types = r#"{"key.schema.type":"INT64","value.schema.type":"PROTOBUF_NATVE"}"#;
        let data = r#"{\"key\":\"\",\"value\":{}}"#;
        let pair = format!(r#"{{"type":"KEY_VALUE","data":"{data}","properties":{types}}}"#);
        fails(&pair, "`value.schema.type`: unknown schema type");
        for name in ["NONE", "AUTO", "LOCAL_DATE_TIME", "EXTERNAL", "INT8"] {
            assert_eq!(entry(&format!(r#"{{"type":"{name}","data":""}}"#)).schema_type().name(), name);
        }
        // The type of a deleted schema does not matter.
        entry(r#"{"type":"GONE","data":"","deleted":true}"#);
    }

    #[test]
    fn deep_nesting_needs_no_stack() {
        let deep = format!("{}{}", "[".repeat(500_000), "]".repeat(500_000));
        fails(&deep, "item 1: ");
        let entry = entry(&format!(r#"{{"type":"PROTOBUF_NATIVE","data":{deep},"x":{deep}}}"#));
        assert_eq!(entry.data().map(<[u8]>::len), Some(1_000_000));
    }

    #[test]
    fn compact_json() {
        assert_eq!(compact("{ \"b\" : [ 1 , 2.50 ],\n\t\"a\": \" x \" }"), r#"{"b":[1,2.50],"a":" x "}"#);
        assert_eq!(compact(r#""a\"b \\""#), r#""a\"b \\""#);
        assert_eq!(compact(r#"{"a":"AB\u003d\/é","b":"\ud800 x"}"#), r#"{"a":"AB=/é","b":"\ud800 x"}"#);
        assert_eq!(compact(""), "");
    }

    #[test]
    fn deep_json_needs_no_stack() {
        let deep = format!("{}{}", "[ ".repeat(500_000), "] ".repeat(500_000));
        assert_eq!(compact(&deep).len(), 1_000_000);
    }
}
