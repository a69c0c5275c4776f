//! A field has a different name in JSON.
//!
//! `JSON_NAME_CHANGED.md` explains it to users.

use super::field_renamed;
use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    JSON_NAME_CHANGED,
    Json,
    "a field has a different name in JSON"
);

/// Reports two fields with the same number in a pair of `messages` if the reader does not know the
/// name that the writer's field has in JSON.
pub fn check(
    reading: &Reading<'_>,
    messages: &MessagePair<'_>,
    pair: &FieldPair<'_>,
) -> Option<ProtobufViolation> {
    let WriterReader { writer, reader } = pair.fields;
    if accepts_name_of(reader, writer) {
        return None;
    }
    // If fields swapped their numbers, the names in JSON are still the same.
    if let Some(with_same_name) = messages.reader_field_named(&writer.name)
        && accepts_name_of(with_same_name, writer)
    {
        return None;
    }

    let names = reading.versions(pair.fields).map(Field::json_name);
    let changes = vec![Change::new(Property::JsonName, names)];
    let node = reading.node_of(pair, Aspect::Whole);
    Some(reading.violation(&RULE, node, changes, Some(Impact::Refused), describe))
}

/// Whether a reader's field knows the name that a writer uses. Readers accept the JSON name and the
/// name of the field.
fn accepts_name_of(reader: &Field, writer: &Field) -> bool {
    if writer.is_named_like(reader) {
        return true;
    }
    let written = writer.json_name();
    written == reader.json_name() || *written == *reader.name
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    let element = context.element;
    let message = format!("the JSON name of `{element}` changed from `{old}` to `{new}`");
    with_json_names(Description::new(message, help(context)), context)
}

fn help(context: &mut Context<'_, '_>) -> String {
    let set_json_name = format!("set `[json_name = \"{}\"]`", context.values().old);
    let Some(OldNew { old, new }) = context.fields().both() else {
        return set_json_name;
    };

    // Under its old name, readers would get a value that they cannot parse.
    if context.has_other_type() {
        return context.add_field_instead();
    }
    if old.name == new.name {
        return set_json_name;
    }
    let restore = format!("restore the name `{}`", old.name);
    if !context.passes(&field_renamed::RULE) {
        return restore;
    }
    format!("{restore}, or {set_json_name} if all writers use JSON names, not field names")
}

/// Adds the names that JSON has in both versions, which are the values of the first change.
pub(super) fn with_json_names(description: Description, context: &Context<'_, '_>) -> Description {
    let names = context.values().map(|name| format!("`{name}`"));
    let places = context.places;
    let consequence = format!(
        "JSON contains {} {} and {} {}",
        names.old, places.old, names.new, places.new
    );
    description.label_values(names).consequence(consequence)
}
