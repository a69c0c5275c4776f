//! A field's number changed. `FIELD_NUMBER_CHANGED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(FIELD_NUMBER_CHANGED, Break, "a field's number changed"),
    aspect: Aspect::Number,
    impact,
    edit: |_| Some(Concern::Identity),
    describe,
    ..ReadRule::DEFAULT
};

/// `written` is the number of the writer's field with the same name.
pub fn check(written: Option<i32>, reader: &Field) -> Option<Facts> {
    let number = written.filter(|number| *number != reader.number)?;
    Some(Facts::change(number, reader.number))
}

fn impact(declarations: [Option<ElementId>; 2], impacts: &mut Impacts<'_>) -> Impact {
    match (declarations, impacts.fields(declarations)) {
        (
            [
                Some(ElementId::Field(writer, ..)),
                Some(ElementId::Field(reader, ..)),
            ],
            Some(fields),
        ) => impacts.of_moved_field(
            [&impacts.pools[0][writer], &impacts.pools[1][reader]],
            fields,
        ),
        _ => Impact::Lost,
    }
}

fn describe(change: &Change<'_>, values: OldNew<&str>, _: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = values;
    let message = format!(
        "the number of {} changed from {old} to {new}",
        change.subject()
    );
    let otherwise = "if it is a new field, give it a new name and an unused number";
    let help = format!(
        "change `{}` back to number {old}; {otherwise}",
        change.name()
    );
    Description::new(message, help).label_values(values.map(|number| format!("number {number}")))
}
