//! A field's type changed.
//!
//! `TYPE_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(TYPE_CHANGED, Break, "a field's type changed");

/// Reports two fields with the same number if their kinds differ, such as `int32` and `string`. All
/// messages are one kind, and so are all enums. A message with the delimited encoding is a group.
pub fn check(reading: &mut Reading<'_>, pair: &FieldPair<'_>) -> Option<ProtobufViolation> {
    if pair.fields.writer.kind == pair.fields.reader.kind {
        return None;
    }
    Some(reading.fields_violation(&RULE, pair, &[Property::Type], describe))
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let types = context.values();
    let OldNew { old, new } = types;
    let message = format!("{} changed from {old} to {new}", context.subject());
    Description::new(message, context.add_field_instead()).label_values(types)
}
