//! A field's type changed, or the wire format of a message.
//!
//! `TYPE_CHANGED.md` explains it to users.

use super::prelude::*;
use crate::protobuf::diff::MESSAGE_SET;

/// The rule.
pub static RULE: Rule = rule!(TYPE_CHANGED, Break, "a field's type changed");

/// Compares two fields with the same number. A message with the delimited encoding is a group.
pub fn check(reading: &mut Reading<'_>, pair: &FieldPair<'_>) -> Option<ProtobufClaim> {
    if pair.fields.writer.kind == pair.fields.reader.kind {
        return None;
    }
    Some(reading.claim_fields(&RULE, pair, &[Property::Type], describe))
}

/// Claims two messages of which only one is a `MessageSet`, which encodes its fields in another way.
pub fn check_wire_format(reading: &Reading<'_>, pair: &MessagePair<'_>) -> Option<ProtobufClaim> {
    let WriterReader { writer, reader } = pair.messages;
    if writer.message_set == reader.message_set || writer.fields.is_empty() {
        return None;
    }

    let values = reading
        .versions(pair.messages)
        .map(|message| message.message_set);
    let changes = vec![Change::new(Property::option(MESSAGE_SET), values)];
    let site = Site::of(reading.versions(pair.ids.map(ElementId::Message)));
    Some(
        reading.claim(&RULE, site, changes, Some(Impact::Lost), |context| {
            context
                .describe_change("keep the wire format, and add a new message")
                .consequence("readers take the fields of the other format for unknown ones")
        }),
    )
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let types = context.values();
    let OldNew { old, new } = types;
    let message = format!("{} changed from {old} to {new}", context.subject());

    let suffix = match context.fields().new {
        Some(field) if field.kind == Kind::String => "text",
        Some(field) if field.target == Target::Scalar => new,
        _ => "v2",
    };
    let help = context.add_field_instead(&format!("_{suffix}"));
    Description::new(message, help).label_values(types)
}
