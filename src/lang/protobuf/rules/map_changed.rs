//! A field became a map, or stopped being a map.
//!
//! See `MAP_CHANGED.md` for the user documentation.

use super::prelude::*;

pub static RULE: Rule = rule!(
    MAP_CHANGED,
    Break,
    "a field became a map, or stopped being a map"
);

/// Reports two fields with the same number if only one of them is a map.
pub fn check(reading: &mut Reading<'_>, pair: &FieldPair<'_>) -> Option<ProtobufViolation> {
    if pair.fields.writer.is_map == pair.fields.reader.is_map {
        return None;
    }
    let properties = [Property::Type, Property::Label, Property::Default];
    let mut violation = reading.fields_violation(&RULE, pair, &properties, describe);
    violation.changes.extend(changes_in_entries(reading, pair));
    Some(violation)
}

/// Compares a map's key and value with fields 1 and 2 of the message used by the other version.
///
/// A map is encoded as a list of entry messages, so the edit may be safe if the types match.
/// Recording the differences ensures that accepting one edit does not also accept an edit with
/// different types.
fn changes_in_entries(reading: &Reading<'_>, pair: &FieldPair<'_>) -> Vec<Change> {
    let pools = reading.matching.pools;
    let types = reading.versions(pair.fields.map(|field| field.target));
    let Some(members) = Members::of_both(pools, types) else {
        return Vec::new();
    };

    let mut changes = Vec::new();
    for (number, role) in [(1, "key"), (2, "value")] {
        let sides = members.as_ref().zip(pools);
        let types = sides.map(|(members, pool)| Some(members.numbered(number)?.simple_type(pool)));
        if types.old != types.new {
            let element = format!("{}.{role}", members.new.owner_name());
            changes.push(Change::optional(Property::Type, types).inside(element));
        }
    }
    changes
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    let help = context.add_field_instead();
    let description = if context.fields().new.is_some_and(|field| field.is_map) {
        Description::new(format!("{subject} became a map"), help).labels("not a map", "a map now")
    } else {
        Description::new(format!("{subject} is no longer a map"), help)
            .labels("a map", "not a map now")
    };

    // A changelog only lists the types by itself if the field kept its name.
    let OldNew { old, new } = context.values();
    match context.fields().both() {
        Some(fields) if fields.old.name != fields.new.name => {
            let name = &fields.old.name;
            description.in_changelog(format!(
                "type changed from `{old}` to `{new}` (was `{name}`)"
            ))
        }
        _ => description,
    }
}
