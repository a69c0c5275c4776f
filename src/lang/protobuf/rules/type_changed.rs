//! A field's type changed.
//!
//! See `TYPE_CHANGED.md` for the user documentation.

use super::prelude::*;
use super::violation::Feature;

pub static RULE: Rule = rule!(TYPE_CHANGED, Break, "a field's type changed");

/// Reports two fields with the same number but different kinds, such as `int32` and `string`. All
/// messages share one kind, as do all enums. A message with delimited encoding is treated as a
/// group.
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
    let kinds = context.fields().map(|field| Some(field?.kind));
    let restore = match (kinds.old, kinds.new) {
        (Some(Kind::Group), Some(Kind::Message)) => {
            context.restore_feature(Feature::MessageEncoding, "DELIMITED")
        }
        (Some(Kind::Message), Some(Kind::Group)) => {
            context.restore_feature(Feature::MessageEncoding, "LENGTH_PREFIXED")
        }
        _ => None,
    };
    let help = restore.unwrap_or_else(|| context.add_field_instead());
    Description::new(message, help).label_values(types)
}
