//! Validates JSON with the keywords of JSON Schema that our schemas and the one of SARIF use.

use regex_lite::Regex;
use serde_json::Value;

/// Keywords that restrict nothing. URIs have a test of their own.
const ANNOTATIONS: [&str; 9] = [
    "$schema",
    "$id",
    "id",
    "title",
    "description",
    "default",
    "format",
    "$defs",
    "definitions",
];

/// The mistakes in a document that should fit a schema.
pub(crate) fn mistakes(document: &Value, schema: &Value) -> Vec<String> {
    validate(document, schema, schema, "")
}

/// Validates a value of the document, whose path is `at`. References in schemas start at `root`.
fn validate(value: &Value, schema: &Value, root: &Value, at: &str) -> Vec<String> {
    let Value::Object(keywords) = schema else {
        return if schema == true {
            Vec::new()
        } else {
            vec![format!("{at} is not allowed")]
        };
    };
    let mut out = Vec::new();
    for (keyword, rule) in keywords {
        let mut add = |name: &str, value: &Value, schema: &Value| {
            out.extend(validate(value, schema, root, &format!("{at}/{name}")));
        };
        match &**keyword {
            "properties" => {
                for (name, schema) in rule.as_object().expect("properties") {
                    value
                        .get(name)
                        .iter()
                        .for_each(|member| add(name, member, schema));
                }
            }
            "additionalProperties" => {
                let members = value.as_object().into_iter().flatten();
                let others = members.filter(|(name, _)| schema["properties"].get(name).is_none());
                others.for_each(|(name, member)| add(name, member, rule));
            }
            "items" => list(value).iter().for_each(|item| add("[]", item, rule)),
            "$ref" => {
                let pointer = rule
                    .as_str()
                    .and_then(|uri| uri.strip_prefix('#'))
                    .expect("a reference");
                out.extend(validate(
                    value,
                    root.pointer(pointer).expect(pointer),
                    root,
                    at,
                ));
            }
            _ if ANNOTATIONS.contains(&&**keyword) || is_met(keyword, rule, value, root) => {}
            _ => out.push(format!("{at}: {value} does not meet `{keyword}`: {rule}")),
        }
    }
    out
}

/// Whether a value meets a keyword that is not about its members alone.
fn is_met(keyword: &str, rule: &Value, value: &Value, root: &Value) -> bool {
    let is_valid = |schema: &&Value| validate(value, schema, root, "").is_empty();
    match keyword {
        "type" if rule.is_array() => list(rule)
            .iter()
            .any(|name| is_met("type", name, value, root)),
        "type" => match rule.as_str().expect("a type") {
            "null" => value.is_null(),
            "boolean" => value.is_boolean(),
            "integer" => value.is_i64() || value.is_u64(),
            "number" => value.is_number(),
            "string" => value.is_string(),
            "array" => value.is_array(),
            "object" => value.is_object(),
            name => panic!("an unknown type, {name}"),
        },
        "const" => value == rule,
        "enum" => list(rule).contains(value),
        "minimum" => value
            .as_f64()
            .is_none_or(|number| Some(number) >= rule.as_f64()),
        "maximum" => value
            .as_f64()
            .is_none_or(|number| Some(number) <= rule.as_f64()),
        "pattern" => {
            let pattern = Regex::new(rule.as_str().expect("a pattern")).expect("a valid pattern");
            value.as_str().is_none_or(|text| pattern.is_match(text))
        }
        "minItems" => value
            .as_array()
            .is_none_or(|items| Some(items.len() as u64) >= rule.as_u64()),
        "uniqueItems" => {
            let items = list(value);
            rule == false
                || items
                    .iter()
                    .enumerate()
                    .all(|(at, item)| !items[..at].contains(item))
        }
        "required" => {
            let has = |name: &Value| value.get(name.as_str().expect("a name")).is_some();
            !value.is_object() || list(rule).iter().all(has)
        }
        "allOf" => list(rule).iter().all(|schema| is_valid(&schema)),
        "anyOf" => list(rule).iter().any(|schema| is_valid(&schema)),
        "oneOf" => list(rule).iter().filter(is_valid).count() == 1,
        _ => panic!("the keyword `{keyword}` is not supported yet"),
    }
}

fn list(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

#[test]
fn mistakes_are_found() {
    let schema = serde_json::json!({
        "$defs": { "name": { "type": "string", "pattern": "^[a-z]+$" } },
        "type": "object",
        "required": ["a"],
        "properties": {
            "a": { "anyOf": [{ "$ref": "#/$defs/name" }, { "type": "null" }] },
            "b": { "type": "array", "minItems": 1, "uniqueItems": true, "items": { "minimum": 3 } },
        },
        "additionalProperties": false,
    });
    for (document, is_valid) in [
        (r#"{ "a": "x" }"#, true),
        (r#"{ "a": null, "b": [3, 4] }"#, true),
        ("[]", false),
        ("{}", false),
        (r#"{ "a": "X" }"#, false),
        (r#"{ "a": 1 }"#, false),
        (r#"{ "a": "x", "c": 1 }"#, false),
        (r#"{ "a": "x", "b": [] }"#, false),
        (r#"{ "a": "x", "b": [3, 3] }"#, false),
        (r#"{ "a": "x", "b": [2] }"#, false),
    ] {
        let mistakes = mistakes(&serde_json::from_str(document).expect("JSON"), &schema);
        assert_eq!(mistakes.is_empty(), is_valid, "{document}: {mistakes:?}");
    }
}
