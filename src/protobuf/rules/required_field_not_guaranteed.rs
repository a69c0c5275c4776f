//! A reader requires a field that writers may leave out. `REQUIRED_FIELD_NOT_GUARANTEED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        REQUIRED_FIELD_NOT_GUARANTEED,
        Break,
        "a reader requires a field that writers may leave out"
    ),
    aspect: Aspect::Label,
    impact,
    edit: |change| change.fields().is_none().then_some(Concern::Identity),
    describe,
    ..ReadRule::DEFAULT
};

/// The reader requires the field, and the writer does not, or has no such field.
pub fn check(writer: Option<&Field>, reader: &Field) -> Option<Facts> {
    let written = match writer {
        Some(field) if field.is_required => return None,
        Some(_) => "optional",
        None => "absent",
    };
    reader
        .is_required
        .then(|| Facts::change(written, "required"))
}

/// Lists may be empty, and maps have entries without a value.
fn impact(declarations: [Option<ElementId>; 2], impacts: &mut Impacts<'_>) -> Impact {
    let Some(ElementId::Field(owner, at, _)) = declarations[1] else {
        return Impact::Refused;
    };
    let owner = &impacts.pools[1][owner];
    if owner.map_entry || owner.fields[at as usize].is_repeated {
        Impact::None
    } else {
        Impact::Refused
    }
}

fn describe(
    change: &Change<'_>,
    values: OldNew<&str>,
    context: &mut Context<'_, '_>,
) -> Description {
    let (subject, name, fields) = (change.subject(), change.name(), change.each_field());
    let is_required = fields.new.is_some_and(|field| field.is_required);
    let help = match fields.new {
        _ if is_required => format!("make `{name}` optional: existing data may not contain it"),
        Some(_) => format!(
            "have writers set `{name}` until all readers are updated, and accept this change"
        ),
        None => {
            format!("make `{name}` optional, and have writers set it until all readers are updated")
        }
    };
    let description = match (fields.old, fields.new) {
        (None, _) => Description::new(format!("{subject} is new and required"), help)
            .labels(format!("without `{name}`"), "new and required"),
        (_, None) => Description::new(format!("required field {subject} was removed"), help)
            .labels("required", format!("without `{name}` now")),
        _ => Description::new(
            format!("{subject} changed from {} to {}", values.old, values.new),
            help,
        )
        .label_values(values),
    };
    let OldNew { old, new } = &context.places;
    let (written, read) = if is_required { (old, new) } else { (new, old) };
    description.consequence(format!(
        "a message written {written} without `{name}` cannot be parsed {read}"
    ))
}
