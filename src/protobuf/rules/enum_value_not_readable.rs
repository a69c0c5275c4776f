//! A reader does not know an enum value, or reads it as a different one. `ENUM_VALUE_NOT_READABLE.md` explains it to users.

use super::prelude::*;
use crate::protobuf::impact::unreadable_values;
use crate::protobuf::schema::EnumValue;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        ENUM_VALUE_NOT_READABLE,
        Break,
        "a reader misses an enum value, or reads another one"
    ),
    impact,
    edit: |_| Some(Concern::Identity),
    describe,
    ..ReadRule::DEFAULT
};

/// What readers of an enum do not get, in the broker's order, with the values or enums that differ.
pub fn check(
    pools: [&Pool; 2],
    enums: [EnumId; 2],
) -> impl Iterator<Item = (Facts, [Option<ElementId>; 2])> {
    let [writer, reader] = [0, 1].map(|side| &pools[side][enums[side]]);
    unreadable_values(writer, reader)
        .into_iter()
        .map(move |values| {
            let numbered = |it: &EnumValue| format!("{}={}", it.name, it.number);
            let written = values[0].map(|at| &writer.values[at as usize]);
            let facts = match (written, values[1].map(|at| &reader.values[at as usize])) {
                (Some(was), Some(is)) => Facts::change(numbered(was), numbered(is)),
                (Some(written), None) => Facts::change(&*written.number.to_string(), "absent"),
                (None, _) => Facts::change("open", "closed"),
            };
            let declaration = |id, value: Option<u32>| {
                value.map_or(ElementId::Enum(id), |at| ElementId::EnumValue(id, at))
            };
            (
                facts,
                [0, 1].map(|side| Some(declaration(enums[side], values[side]))),
            )
        })
}

fn impact(declarations: [Option<ElementId>; 2], impacts: &mut Impacts<'_>) -> Impact {
    let enums = declarations.map(|declaration| match declaration {
        Some(ElementId::EnumValue(id, value)) => Some((id, Some(value))),
        Some(ElementId::Enum(id)) => Some((id, None)),
        _ => None,
    });
    let [Some((writer, written)), Some((reader, read))] = enums else {
        return Impact::Lost;
    };
    // The field is missing for readers that do not know the value.
    let is_needed =
        impacts.pools[1][reader].closed && impacts.compared.required_enums.contains(&reader);
    let impact = impacts.of_enum_value([writer, reader], [written, read]);
    if impact == Impact::Lost && is_needed {
        Impact::Refused
    } else {
        impact
    }
}

fn describe(change: &Change<'_>, values: OldNew<&str>, _: &mut Context<'_, '_>) -> Description {
    let (subject, name) = (change.subject(), change.name());
    let numbers = change.pools.zip(change.at).map(|(pool, at)| match at? {
        ElementId::EnumValue(id, at) => Some(pool[id].values[at as usize].number),
        _ => None,
    });
    match (numbers.old, numbers.new) {
        (Some(old), Some(new)) => Description::new(
            format!("the number of {subject} changed from {old} to {new}"),
            format!("change `{name}` back to number {old}, and give new values unused numbers"),
        )
        .labels(format!("number {old}"), format!("number {new} now")),
        (None, Some(_)) => Description::new(
            format!("{subject} is a new value of a closed enum"),
            format!("upgrade all readers before any writer uses `{name}`"),
        )
        .labels(format!("without `{name}`"), "new value"),
        (Some(_), None) => Description::new(
            format!("value {subject} of a closed enum was removed"),
            format!("keep `{name}` in the enum, and stop writing it"),
        )
        .labels("", format!("without `{name}` now")),
        (None, None) => Description::new(
            format!(
                "enum {subject} changed from {} to {}",
                values.old, values.new
            ),
            format!("keep the enum {}", values.old),
        )
        .label_values(values),
    }
}
