//! A field became a map, or stopped being a map.
//!
//! `MAP_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: Rule = rule!(
    MAP_CHANGED,
    Break,
    "a field became a map, or stopped being a map"
);

/// Compares two fields with the same number.
pub fn check(reading: &mut Reading<'_>, pair: &FieldPair<'_>) -> Option<ProtobufClaim> {
    if pair.fields.writer.is_map == pair.fields.reader.is_map {
        return None;
    }
    let properties = [Property::Type, Property::Label, Property::Default];
    Some(reading.claim_fields(&RULE, pair, &properties, describe))
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    let help = context.add_field_instead();
    if context.fields().new.is_some_and(|field| field.is_map) {
        Description::new(format!("{subject} became a map"), help).labels("not a map", "a map now")
    } else {
        Description::new(format!("{subject} is no longer a map"), help)
            .labels("a map", "not a map now")
    }
}
