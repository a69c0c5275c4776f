//! A field became repeated, or stopped being repeated.
//!
//! See `CARDINALITY_CHANGED.md` for the user documentation.

use super::prelude::*;

pub static RULE: Rule = rule!(
    CARDINALITY_CHANGED,
    Break,
    "a field became repeated, or stopped being repeated"
);

/// Reports two fields with the same number if only one of them is repeated.
pub fn check(reading: &mut Reading<'_>, pair: &FieldPair<'_>) -> Option<ProtobufViolation> {
    if pair.fields.writer.is_repeated == pair.fields.reader.is_repeated {
        return None;
    }
    // Repeated fields have no default, so this violation also covers the change to the default.
    let properties = [Property::Label, Property::Default];
    Some(reading.fields_violation(&RULE, pair, &properties, describe))
}

pub fn cardinality(field: &Field) -> &'static str {
    if field.is_repeated {
        "repeated"
    } else {
        "singular"
    }
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let fields = context.fields();
    let values = fields.map(|field| field.map(cardinality).unwrap_or_default());
    let OldNew { old, new } = values;
    let message = format!("{} changed from {old} to {new}", context.subject());
    Description::new(message, context.add_field_instead()).label_values(values)
}
