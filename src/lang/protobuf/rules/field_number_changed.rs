//! A field's number changed.
//!
//! See `FIELD_NUMBER_CHANGED.md` for the user documentation.

use super::prelude::*;
use super::violation::Renames;

pub static RULE: Rule = rule!(FIELD_NUMBER_CHANGED, Break, "a field's number changed");

/// The field properties that affect readers. Readers never see the value of a renumbered field, so
/// renumbering subsumes the other changes.
const ABOUT_READING: [Property; 5] = [
    Property::Number,
    Property::Type,
    Property::Label,
    Property::Default,
    Property::Utf8Validation,
];

/// Pairs a reader's field with the writer's field of the same name, if their numbers differ.
pub fn moved<'a>(messages: &MessagePair<'a>, reader_index: u32) -> Option<FieldPair<'a>> {
    // Names are unique, so a field that kept its number and name needs no lookup.
    let read = messages.reader_field(reader_index);
    let written = messages.messages.writer.field(read.number);
    if written.is_some_and(|written| written.name == read.name) {
        return None;
    }
    let pair = messages.by_name(reader_index)?;
    if pair.fields.writer.number == read.number {
        return None;
    }
    Some(pair)
}

/// Like [`moved`], for a field whose name is also spelled differently.
///
/// Pairing by number would take `firstName = 1` for the old name of `title = 1`. But if neither number has a field on
/// the other side, nothing is misread, and the field was replaced as the rule's page advises.
pub fn moved_and_respelled<'a>(
    messages: &MessagePair<'a>,
    reader_index: u32,
) -> Option<FieldPair<'a>> {
    let WriterReader { writer, reader } = messages.messages;
    let read = messages.reader_field(reader_index);
    let in_place = writer.field(read.number);
    if in_place.is_some_and(|written| written.name == read.name) {
        return None;
    }
    let pair = messages.by_spelling(reader_index)?;
    let number = pair.fields.writer.number;
    let is_misread = in_place.is_some() || reader.field(number).is_some();
    is_misread.then_some(pair)
}

/// Reports a field that has [moved] between two `messages`.
pub fn violation(
    reading: &mut Reading<'_>,
    messages: &MessagePair<'_>,
    pair: &FieldPair<'_>,
) -> ProtobufViolation {
    // If the old field still exists under a new name, binary data is unaffected.
    let impact = if reading.renames == Renames::Recognized && messages.only_share_name(pair) {
        Impact::None
    } else {
        reading
            .impacts
            .of_moved_field(messages.messages, pair.fields)
    };

    let node = reading.node_of(pair, Aspect::Number);
    let changes = reading.changes_of(pair, &ABOUT_READING);
    reading
        .violation(&RULE, node, changes, Some(impact), describe)
        .with_evidence(reading.evidence(pair))
}

/// Describes a renumbering, taking the numbers from the violation's first change.
pub fn describe(context: &mut Context<'_, '_>) -> Description {
    let numbers = context.values();
    let OldNew { old, new } = numbers;
    let message = format!(
        "the number of {} changed from {old} to {new}",
        context.subject()
    );
    let help = if let Some(help) = context.undo_retirement() {
        help
    } else if context.has_other_type() {
        let old_field = context.fields().old;
        let step = old_field.and_then(|field| context.step_to_free(field.number));
        let step = step.map(|step| format!(", {step}")).unwrap_or_default();
        context.with_types_of_declaration(format!(
            "keep `{}` with its old type and number {old}{step}, \
             and give the new field a different name and an unused number",
            context.name()
        ))
    } else {
        context.restore_number()
    };
    Description::new(message, help).label_values(numbers.map(|number| format!("number {number}")))
}
