//! A reader requires a field that writers can omit.
//!
//! See `REQUIRED_FIELD_NOT_GUARANTEED.md` for the user documentation.

use super::prelude::*;
use super::violation::Feature;

pub static RULE: Rule = rule!(
    REQUIRED_FIELD_NOT_GUARANTEED,
    Break,
    "a reader requires a field that writers can omit"
);

/// Reports the reader's field at `index` if it is required, but the writer's field with the same
/// number is missing or not required.
pub fn check(
    reading: &Reading<'_>,
    pair: &MessagePair<'_>,
    index: u32,
) -> Option<ProtobufViolation> {
    let read = pair.reader_field(index);
    if !read.is_required {
        return None;
    }

    // Readers tolerate a missing required field if it is repeated or part of a map entry, since
    // lists can be empty and entries can omit their value.
    let impact = if read.is_repeated || pair.messages.reader.map_entry {
        Impact::None
    } else {
        Impact::Refused
    };

    match pair.by_number(index) {
        Some(both) if both.fields.writer.is_required => None,
        Some(both) => Some(other_label_violation(reading, &both, impact)),
        None => Some(only_in_reader_violation(reading, pair, index, impact)),
    }
}

/// Reports a field that exists in both versions but is required only by the reader.
fn other_label_violation(
    reading: &Reading<'_>,
    pair: &FieldPair<'_>,
    impact: Impact,
) -> ProtobufViolation {
    let node = reading.node_of(pair, Aspect::Label);
    let changes = reading.changes_of(pair, &[Property::Label]);
    pair.adjust_dedup_key(reading.violation(&RULE, node, changes, Some(impact), describe))
}

/// Reports a required field that the writer does not declare.
fn only_in_reader_violation(
    reading: &Reading<'_>,
    pair: &MessagePair<'_>,
    index: u32,
    impact: Impact,
) -> ProtobufViolation {
    let only_in_reader = |property, value: String| {
        let values = WriterReader {
            writer: None,
            reader: Some(value),
        };
        Change::optional(property, reading.versions(values))
    };
    let changes = vec![
        only_in_reader(
            Property::Number,
            pair.reader_field(index).number.to_string(),
        ),
        only_in_reader(Property::Label, "required".to_owned()),
    ];

    let node = pair.node_in_reader(ElementId::Field(pair.ids.reader, index, Aspect::Label));
    let violation = reading.violation(&RULE, node, changes, Some(impact), describe);
    violation.with_dedup_key(DedupKey::Identity)
}

/// Describes an added or removed required field, or a label change.
fn describe(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    let name = context.name();
    let fields = context.fields();
    let is_required_now = fields.new.is_some_and(|field| field.is_required);
    let make_optional = format!("make `{name}` optional: existing data may not contain it");

    let description = match (fields.old, fields.new) {
        (None, _) => Description::new(format!("{subject} is new and required"), make_optional)
            .labels(context.without(), "new and required"),
        (_, None) => {
            let mut help = format!("keep `{name}` as long as any reader requires it");
            if context.is_reserved_now() {
                help += ", and remove its reservation";
            }
            let message = format!("required field {subject} was removed");
            Description::new(message, context.with_types_of_declaration(help))
                .labels("required", context.without() + " now")
        }
        _ => {
            let OldNew { old, new } = context.values();
            let keep_writing = format!(
                "have writers set `{name}` until all readers are updated, then {}",
                context.how_to_allow()
            );
            let help = if is_required_now {
                make_optional
            } else {
                context
                    .restore_feature(Feature::FieldPresence, "LEGACY_REQUIRED")
                    .unwrap_or(keep_writing)
            };
            Description::new(format!("{subject} changed from {old} to {new}"), help)
                .label_values(context.values())
        }
    };

    // The version that requires the field is the one that fails to read.
    let direction = if is_required_now {
        Direction::Backward
    } else {
        Direction::Forward
    };
    let WriterReader { writer, reader } =
        WriterReader::from_versions(context.places.as_ref(), direction);
    description.consequence(format!(
        "a message written {writer} without `{name}` cannot be parsed {reader}"
    ))
}
