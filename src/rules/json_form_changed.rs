#![doc = include_str!("json_form_changed.md")]

use super::{Change, Facts, Impact, Rule};
use crate::schema::{ElementId, Field, Kind, Message};

/// The rule.
pub static RULE: Rule = Rule {
    id: "JSON_FORM_CHANGED",
    summary: "a new type is written differently in JSON (with --encoding json)",
    page: include_str!("json_form_changed.md"),
    impact: |_, _| Impact::Refused,
    message,
    help: |_| "give the new field a JSON name that was never used".to_owned(),
    ..Rule::DEFAULT
};

const OBJECT: &str = "an object with fields";
const ANY_OBJECT: &str = "a free-form object";
const ANY_VALUE: &str = "a free-form value";

/// Two messages look different in JSON, even if they have the same fields.
pub fn check(writer: &Message, reader: &Message) -> Option<Facts> {
    let [written, read] = [writer, reader].map(form);
    let is_readable = written == read || read == ANY_VALUE || [written, read] == [OBJECT, ANY_OBJECT];
    (!is_readable).then(|| Facts::change(written, read))
}

/// The values of two fields look different in JSON. Readers of an enum also accept numbers.
pub fn check_fields(writer: &Field, reader: &Field) -> Option<Facts> {
    let form = |field: &Field, kind: Kind| {
        let value = match kind {
            Kind::Message | Kind::Group => "message",
            Kind::Enum => "name",
            Kind::String => "string",
            Kind::Bytes => "base64 string",
            Kind::Bool => "boolean",
            _ => "number",
        };
        match (field.map, field.repeated) {
            (true, _) => "a map".to_owned(),
            (_, true) => format!("an array of {value}s"),
            _ => format!("a {value}"),
        }
    };
    let accepted =
        if (writer.kind, reader.kind) == (Kind::Int32, Kind::Enum) { Kind::Int32 } else { reader.kind };
    let (written, read) = (form(writer, writer.kind), form(reader, accepted));
    (written != read).then(|| Facts::change(written, read))
}

fn message(Change { element, declarations, old_name, existing, proposed, .. }: &Change) -> String {
    match old_name {
        Some(old) => {
            format!("`{element}` has the JSON name of `{old}`, but contains {proposed} instead of {existing}")
        }
        None if matches!(declarations[1], Some(ElementId::Field(..))) => {
            format!("in JSON, `{element}` contains {proposed} instead of {existing}")
        }
        None => format!("JSON contains {proposed} instead of {existing}"),
    }
}

fn form(message: &Message) -> &'static str {
    match message.name.strip_prefix("google.protobuf.").unwrap_or_default() {
        "Timestamp" => "a timestamp",
        "Duration" => "a duration",
        "FieldMask" => "a string of paths",
        "Any" => "an object with `@type`",
        "Struct" => ANY_OBJECT,
        "Value" => ANY_VALUE,
        "ListValue" => "an array",
        "BoolValue" | "BytesValue" | "StringValue" | "FloatValue" | "DoubleValue" | "Int32Value"
        | "Int64Value" | "UInt32Value" | "UInt64Value" => "a plain value",
        _ => OBJECT,
    }
}
