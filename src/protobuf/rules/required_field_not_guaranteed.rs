//! A reader requires a field that writers may leave out.
//!
//! `REQUIRED_FIELD_NOT_GUARANTEED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    REQUIRED_FIELD_NOT_GUARANTEED,
    Break,
    "a reader requires a field that writers may leave out"
);

/// Looks at the reader's field with this index.
pub fn check(reading: &Reading<'_>, pair: &MessagePair<'_>, index: u32) -> Option<ProtobufClaim> {
    let read = pair.reader_field(index);
    if !read.is_required {
        return None;
    }
    let fields = pair.by_number(index);
    if fields.is_some_and(|fields| fields.fields.writer.is_required) {
        return None;
    }

    // Lists may be empty, and maps have entries without a value.
    let impact = if read.is_repeated || pair.messages.reader.map_entry {
        Some(Impact::None)
    } else {
        Some(Impact::Refused)
    };

    if let Some(fields) = fields {
        let site = reading.site_of(&fields, Aspect::Label);
        let changes = reading.changes_of(&fields, &[Property::Label]);
        let claim = reading.claim(&RULE, site, changes, impact, describe);
        return Some(fields.adjust_concern(claim));
    }

    let site = pair.site_in_reader(ElementId::Field(pair.ids.reader, index, Aspect::Label));
    let only_in_reader = |property, value: String| {
        let values = WriterReader {
            writer: None,
            reader: Some(value),
        };
        Change::optional(property, reading.versions(values))
    };
    let changes = vec![
        only_in_reader(Property::Label, "required".to_owned()),
        only_in_reader(Property::Number, read.number.to_string()),
    ];
    let claim = reading.claim(&RULE, site, changes, impact, describe);
    Some(claim.concerning(Concern::Identity))
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    let name = context.name();
    let fields = context.fields();
    let is_required_now = fields.new.is_some_and(|field| field.is_required);
    let make_optional = format!("make `{name}` optional: existing data may not contain it");

    let description = match (fields.old, fields.new) {
        (None, _) => Description::new(format!("{subject} is new and required"), make_optional)
            .labels(context.without(), "new and required"),
        (_, None) => Description::new(
            format!("required field {subject} was removed"),
            format!("keep `{name}` as long as any reader requires it"),
        )
        .labels("required", context.without() + " now"),
        _ => {
            let OldNew { old, new } = context.values();
            let keep_writing = format!(
                "have writers set `{name}` until all readers are updated, and accept this change"
            );
            let help = if is_required_now {
                make_optional
            } else {
                keep_writing
            };
            Description::new(format!("{subject} changed from {old} to {new}"), help)
                .label_values(context.values())
        }
    };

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
