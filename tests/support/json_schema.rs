//! A minimal JSON Schema validator, covering the keywords in our schemas and SARIF's.

use regex_lite::Regex;
use serde_json::Value;

/// Keywords that are not validated. URIs are tested separately.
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

/// Validates `document` against `schema`.
pub(crate) fn errors(document: &Value, schema: &Value) -> Vec<String> {
    Validator { root: schema }.validate(document, schema, "")
}

struct Validator<'a> {
    /// The root schema, for resolving references.
    root: &'a Value,
}

impl Validator<'_> {
    /// Returns the validation errors for the value at `path`.
    fn validate(&self, value: &Value, schema: &Value, path: &str) -> Vec<String> {
        // The schema `true` allows everything, and `false` nothing.
        let keywords = match schema {
            Value::Object(keywords) => keywords,
            Value::Bool(true) => return Vec::new(),
            _ => return vec![format!("{path} is not allowed")],
        };

        let mut errors = Vec::new();
        for (keyword, rule) in keywords {
            match keyword.as_str() {
                "properties" | "additionalProperties" | "items" => {
                    for member in members(keyword, value, schema) {
                        let path = format!("{path}/{}", member.name);
                        errors.extend(self.validate(member.value, member.schema, &path));
                    }
                }
                "$ref" => errors.extend(self.validate(value, self.resolve(rule), path)),
                keyword if ANNOTATIONS.contains(&keyword) => {}
                keyword if self.is_met(keyword, rule, value) => {}
                _ => errors.push(format!("{path}: {value} does not meet `{keyword}`: {rule}")),
            }
        }
        errors
    }

    /// Resolves a reference such as `#/$defs/name`.
    fn resolve(&self, reference: &Value) -> &Value {
        let uri = reference.as_str().expect("a reference");
        let pointer = uri.strip_prefix('#').expect("a local reference");
        self.root.pointer(pointer).expect(pointer)
    }

    /// Whether `value` as a whole satisfies `keyword`. Per JSON Schema, type-specific keywords
    /// accept values of other types.
    fn is_met(&self, keyword: &str, rule: &Value, value: &Value) -> bool {
        match keyword {
            "type" if rule.is_array() => items(rule).iter().any(|name| has_type(value, name)),
            "type" => has_type(value, rule),
            "const" => value == rule,
            "enum" => items(rule).contains(value),
            "minimum" => !value.is_number() || value.as_f64() >= rule.as_f64(),
            "maximum" => !value.is_number() || value.as_f64() <= rule.as_f64(),
            "pattern" => {
                let pattern = rule.as_str().expect("a pattern");
                let pattern = Regex::new(pattern).expect("a valid pattern");
                value.as_str().is_none_or(|text| pattern.is_match(text))
            }
            "minItems" => {
                let minimum = rule.as_u64().expect("a count");
                !value.is_array() || items(value).len() as u64 >= minimum
            }
            "uniqueItems" => rule == false || !has_duplicates(items(value)),
            "required" => {
                let mut names = items(rule)
                    .iter()
                    .map(|name| name.as_str().expect("a name"));
                !value.is_object() || names.all(|name| value.get(name).is_some())
            }
            "allOf" => self.count_fitting(value, rule) == items(rule).len(),
            "anyOf" => self.count_fitting(value, rule) > 0,
            "oneOf" => self.count_fitting(value, rule) == 1,
            _ => panic!("the keyword `{keyword}` is not supported yet"),
        }
    }

    /// Counts the `schemas` that `value` satisfies.
    fn count_fitting(&self, value: &Value, schemas: &Value) -> usize {
        items(schemas)
            .iter()
            .filter(|schema| self.validate(value, schema, "").is_empty())
            .count()
    }
}

/// An object property or array item, with its schema.
struct Member<'a> {
    name: &'a str,
    value: &'a Value,
    schema: &'a Value,
}

/// The members of `value` covered by `properties`, `additionalProperties` or `items`.
fn members<'a>(keyword: &str, value: &'a Value, schema: &'a Value) -> Vec<Member<'a>> {
    let mut members = Vec::new();
    if keyword == "items" {
        for value in items(value) {
            members.push(Member {
                name: "[]",
                value,
                schema: &schema["items"],
            });
        }
        return members;
    }

    for (name, value) in value.as_object().into_iter().flatten() {
        let schema = match (keyword, schema["properties"].get(name)) {
            ("properties", Some(property)) => property,
            ("additionalProperties", None) => &schema["additionalProperties"],
            _ => continue,
        };
        members.push(Member {
            name,
            value,
            schema,
        });
    }
    members
}

fn has_type(value: &Value, name: &Value) -> bool {
    match name.as_str().expect("a type") {
        "null" => value.is_null(),
        "boolean" => value.is_boolean(),
        "integer" => value.is_i64() || value.is_u64(),
        "number" => value.is_number(),
        "string" => value.is_string(),
        "array" => value.is_array(),
        "object" => value.is_object(),
        name => panic!("an unknown type, {name}"),
    }
}

fn has_duplicates(items: &[Value]) -> bool {
    for (index, item) in items.iter().enumerate() {
        if items[..index].contains(item) {
            return true;
        }
    }
    false
}

/// The items of a JSON array, or an empty slice for other values.
fn items(value: &Value) -> &[Value] {
    value.as_array().map_or(&[], Vec::as_slice)
}

#[test]
fn errors_are_found() {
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
        let errors = errors(&serde_json::from_str(document).expect("JSON"), &schema);
        assert_eq!(errors.is_empty(), is_valid, "{document}: {errors:?}");
    }
}
