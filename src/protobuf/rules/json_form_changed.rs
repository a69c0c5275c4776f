//! A new type is written differently in JSON. `JSON_FORM_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        JSON_FORM_CHANGED,
        Json,
        "a new type is written differently in JSON"
    ),
    impact: |_, _| Impact::Refused,
    describe,
    ..ReadRule::DEFAULT
};

const OBJECT: &str = "an object with fields";
const ANY_OBJECT: &str = "a free-form object";
const ANY_VALUE: &str = "a free-form value";

/// Two messages look different in JSON, even if they have the same fields.
pub fn check(writer: &Message, reader: &Message) -> Option<Facts> {
    let [written, read] = [writer, reader].map(form);
    let is_readable =
        written == read || read == ANY_VALUE || [written, read] == [OBJECT, ANY_OBJECT];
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
        match (field.is_map, field.is_repeated) {
            (true, _) => "a map".to_owned(),
            (_, true) => format!("an array of {value}s"),
            _ => format!("a {value}"),
        }
    };
    let accepted = if (writer.kind, reader.kind) == (Kind::Int32, Kind::Enum) {
        Kind::Int32
    } else {
        reader.kind
    };
    let (written, read) = (form(writer, writer.kind), form(reader, accepted));
    (written != read).then(|| Facts::change(written, read))
}

fn form(message: &Message) -> &'static str {
    match message
        .name
        .strip_prefix("google.protobuf.")
        .unwrap_or_default()
    {
        "Timestamp" => "a timestamp",
        "Duration" => "a duration",
        "FieldMask" => "a string of paths",
        "Any" => "an object with `@type`",
        "Struct" => ANY_OBJECT,
        "Value" => ANY_VALUE,
        "ListValue" => "an array",
        "BoolValue" | "BytesValue" | "StringValue" | "FloatValue" | "DoubleValue"
        | "Int32Value" | "Int64Value" | "UInt32Value" | "UInt64Value" => "a plain value",
        _ => OBJECT,
    }
}

fn describe(change: &Change<'_>, values: OldNew<&str>, _: &mut Context<'_, '_>) -> Description {
    let message = format!(
        "in JSON, {} is {} instead of {}",
        change.subject(),
        values.new,
        values.old
    );
    Description::new(
        message,
        "give the new field a JSON name that was never used",
    )
    .consequence("JSON that one version writes cannot be parsed by the other")
}
