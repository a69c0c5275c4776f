//! A new type is written differently in JSON.
//!
//! `JSON_FORM_CHANGED.md` explains it to users.

use std::borrow::Cow;

use foldhash::HashMap;

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    JSON_FORM_CHANGED,
    Json,
    "a new type is written differently in JSON"
);

const OBJECT: &str = "an object with fields";
const ANY_OBJECT: &str = "a free-form object";
const ANY_VALUE: &str = "a free-form value";

/// Claims two messages that look different in JSON, even if they have the same fields.
pub fn check_messages(reading: &Reading<'_>, pair: &MessagePair<'_>) -> Option<ProtobufClaim> {
    let forms = message_forms(pair.messages)?;
    let site = Site::of(reading.versions(pair.ids.map(ElementId::Message)));
    Some(claim(reading, site, forms))
}

/// Claims the fields with different numbers that have the same name in JSON, but different forms.
pub fn check_reused_names(reading: &Reading<'_>, pair: &MessagePair<'_>) -> Vec<ProtobufClaim> {
    let WriterReader { writer, reader } = pair.messages;
    let only_written: HashMap<Cow<'_, str>, u32> = writer
        .fields
        .iter()
        .zip(0..)
        .filter(|(field, _)| reader.field(field.number).is_none())
        .map(|(field, index)| (field.json_name(), index))
        .collect();
    if only_written.is_empty() {
        return Vec::new();
    }

    let mut claims = Vec::new();
    for (read, reader_index) in reader.fields.iter().zip(0..) {
        if writer.field(read.number).is_none()
            && let Some(&writer_index) = only_written.get(&read.json_name())
        {
            let fields = pair.pair(writer_index, reader_index);
            if let Some(forms) = field_forms(fields.fields) {
                let site = reading.site_of(&fields, Aspect::Whole);
                claims.push(claim(reading, site, forms));
            }
        }
    }
    claims
}

fn claim(reading: &Reading<'_>, site: Site, forms: WriterReader<impl ToString>) -> ProtobufClaim {
    let forms = reading.versions(forms).map(|form| form.to_string());
    let changes = vec![Change::new(Property::JsonForm, forms)];
    reading.claim(&RULE, site, changes, Some(Impact::Refused), describe)
}

/// Returns how two messages look in JSON, unless the reader can parse what the writer has.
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

/// Returns how the values of two fields look in JSON, unless the reader can parse them.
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
        Some(_) => "give the new field a JSON name that was never used",
        None => "keep the old type",
    };
    Description::new(
        format!("in JSON, {} is {new} instead of {old}", context.subject()),
        help,
    )
    .consequence("JSON that one version writes cannot be parsed by the other")
}
