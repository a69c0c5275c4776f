//! A new type has a different JSON representation.
//!
//! See `JSON_FORM_CHANGED.md` for the user documentation.

use std::borrow::Cow;

use foldhash::HashMap;

use super::prelude::*;

pub static RULE: Rule = rule!(
    JSON_FORM_CHANGED,
    Json,
    "a new type has a different JSON representation"
);

const OBJECT: &str = "an object with fields";
const ANY_OBJECT: &str = "a free-form object";
const ANY_VALUE: &str = "a free-form value";

/// Reports two messages with different JSON representations, even if their fields are the same.
pub fn check_messages(reading: &Reading<'_>, pair: &MessagePair<'_>) -> Option<ProtobufViolation> {
    let forms = message_forms(pair.messages)?;
    let node = NodePair::of(reading.versions(pair.ids.map(ElementId::Message)));
    Some(violation(reading, node, forms))
}

/// Reports fields that reuse the JSON name of a differently numbered field but have a different
/// JSON representation. Binary data is unaffected.
pub fn check_reused_names(reading: &Reading<'_>, pair: &MessagePair<'_>) -> Vec<ProtobufViolation> {
    let mut violations = Vec::new();
    for same_named in fields_with_reused_name(pair) {
        if let Some(forms) = field_forms(same_named.fields) {
            let node = reading.node_of(&same_named, Aspect::Whole);
            violations.push(violation(reading, node, forms));
        }
    }
    violations
}

/// Pairs fields that share a JSON name, where neither field's number exists in the other message.
fn fields_with_reused_name<'a>(pair: &MessagePair<'a>) -> Vec<FieldPair<'a>> {
    let WriterReader { writer, reader } = pair.messages;

    let mut only_written: HashMap<Cow<'_, str>, u32> = HashMap::default();
    for (written, writer_index) in writer.fields.iter().zip(0..) {
        if reader.field(written.number).is_none() {
            only_written.insert(written.json_name(), writer_index);
        }
    }
    if only_written.is_empty() {
        return Vec::new();
    }

    let mut same_named = Vec::new();
    for (read, reader_index) in reader.fields.iter().zip(0..) {
        if writer.field(read.number).is_none()
            && let Some(&writer_index) = only_written.get(&read.json_name())
        {
            same_named.push(pair.pair(writer_index, reader_index));
        }
    }
    same_named
}

fn violation(
    reading: &Reading<'_>,
    node: NodePair,
    forms: WriterReader<impl ToString>,
) -> ProtobufViolation {
    let forms = reading.versions(forms).map(|form| form.to_string());
    let changes = vec![Change::new(Property::JsonForm, forms)];
    reading.violation(&RULE, node, changes, Some(Impact::Refused), describe)
}

/// Returns the JSON representations of two messages if they are incompatible.
pub fn message_forms(messages: WriterReader<&Message>) -> Option<WriterReader<&'static str>> {
    let forms = messages.map(message_form);
    let is_readable = forms.writer == forms.reader
        || forms.reader == ANY_VALUE
        || (forms.writer == OBJECT && forms.reader == ANY_OBJECT);
    if is_readable {
        return None;
    }
    Some(forms)
}

/// Returns the JSON representations of two fields if they are incompatible.
pub fn field_forms(fields: WriterReader<&Field>) -> Option<WriterReader<String>> {
    let mut kinds = fields.map(|field| field.kind);
    // Readers of an enum also accept numbers.
    if kinds.writer == Kind::Int32 && kinds.reader == Kind::Enum {
        kinds.reader = Kind::Int32;
    }

    let forms = fields
        .zip(kinds)
        .map(|(field, kind)| field_form(field, kind));
    if forms.writer == forms.reader {
        return None;
    }
    Some(forms)
}

fn field_form(field: &Field, kind: Kind) -> String {
    let value = match kind {
        Kind::Message | Kind::Group => "message",
        Kind::Enum => "name",
        Kind::String => "string",
        Kind::Bytes => "base64 string",
        Kind::Bool => "boolean",
        _ => "number",
    };

    if field.is_map {
        "a map".to_owned()
    } else if field.is_repeated {
        format!("an array of {value}s")
    } else {
        format!("a {value}")
    }
}

fn message_form(message: &Message) -> &'static str {
    let Some(well_known) = message.name.strip_prefix("google.protobuf.") else {
        return OBJECT;
    };
    match well_known {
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

fn describe(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    let help = match context.fields().new {
        Some(_) => "give the new field a JSON name that has never been used".to_owned(),
        None => context.with_types_of_declaration("keep the old type".to_owned()),
    };
    Description::new(
        format!("in JSON, {} is {new} instead of {old}", context.subject()),
        help,
    )
    .consequence("JSON written by one version cannot be parsed by the other")
}
