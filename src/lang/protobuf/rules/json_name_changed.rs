//! A field has a different name in JSON.
//!
//! See `JSON_NAME_CHANGED.md` for the user documentation.

use super::field_renamed;
use super::prelude::*;
use crate::compiler::descriptor::default_json_name;

pub static RULE: Rule = rule!(
    JSON_NAME_CHANGED,
    Json,
    "a field has a different name in JSON"
);

/// Reports two fields with the same number if the reader does not accept the writer's JSON name.
pub fn check(
    reading: &Reading<'_>,
    messages: &MessagePair<'_>,
    pair: &FieldPair<'_>,
) -> Option<ProtobufViolation> {
    let WriterReader { writer, reader } = pair.fields;
    if accepts_name_of(reader, writer) || messages.only_share_number(pair) {
        return None;
    }
    // The reader may accept the JSON name in a field with a different number, if that field took
    // over the name of a retired one.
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

/// Whether `reader` accepts the JSON key emitted for `writer`. Readers accept both the JSON name
/// and the field name.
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
    let mut message = format!("the JSON name of `{element}` changed from `{old}` to `{new}`");
    let fields = context.fields().both();
    let Some(fields) = fields.filter(|fields| fields.old.name != fields.new.name) else {
        return with_json_names(with_help(message, context), context);
    };

    let mut relation = field_renamed::relation_to(&fields.old.name, context);
    if context.has_other_type() {
        message = format!("field `{element}` {relation}, but not its JSON name");
    }
    let is_custom =
        fields.map(|field| default_json_name(&field.name).ne(field.json_name().chars()));
    if is_custom.old || is_custom.new {
        relation = format!("{relation}; JSON has `{new}` instead of `{old}`");
    }
    with_json_names(with_help(message, context), context).in_changelog(relation)
}

fn with_help(message: String, context: &mut Context<'_, '_>) -> Description {
    let set_json_name = format!("set `[json_name = \"{}\"]`", context.values().old);
    let Some(OldNew { old, new }) = context.fields().both() else {
        return Description::new(message, set_json_name);
    };

    if let Some(help) = context.undo_retirement() {
        return Description::new(message, help);
    }
    // If the field's type also changed, restoring the old name would give readers a value they
    // cannot parse, so suggest a new field.
    if context.has_other_type() {
        return Description::new(message, context.add_field_instead());
    }
    if old.name == new.name {
        return Description::new(message, set_json_name);
    }
    let mut restore = Description::new(message, format!("restore the name `{}`", old.name));
    if context.passes(&field_renamed::RULE) {
        restore = restore.or(format!(
            "{set_json_name} if all writers use JSON names, not field names"
        ));
    }
    context.or_if_meaning_changed(restore)
}

/// Adds the old and new JSON names, taken from the first change, to a description.
pub(super) fn with_json_names(description: Description, context: &Context<'_, '_>) -> Description {
    let names = context.values().map(|name| format!("`{name}`"));
    let places = context.places;
    let consequence = format!(
        "JSON contains {} {} and {} {}",
        names.old, places.old, names.new, places.new
    );
    description.label_values(names).consequence(consequence)
}
