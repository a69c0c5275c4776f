//! A reader does not know an enum value, or reads it as a different one.
//!
//! `ENUM_VALUE_NOT_READABLE.md` explains it to users.

use super::prelude::*;
use crate::protobuf::diff::enum_type;
use crate::protobuf::example::ProtobufEvidence;
use crate::protobuf::impact::UnreadableValue;

/// The rule.
pub static RULE: Rule = rule!(
    ENUM_VALUE_NOT_READABLE,
    Break,
    "a reader misses an enum value, or reads another one"
);

/// Claims a value that readers of an enum do not get. `user` is a field that has the enum.
pub fn claim(
    reading: &mut Reading<'_>,
    ids: WriterReader<EnumId>,
    value: UnreadableValue,
    user: Option<&FieldPair<'_>>,
) -> ProtobufClaim {
    let enums = reading.pools.get(ids);
    let owners = reading.versions(ids.map(ElementId::Enum));
    let impact = Some(reading.impacts.of_enum_value(ids, value));
    let evidence = user.and_then(|user| reading.evidence(user));

    let indices = match value {
        UnreadableValue::Renumbered(indices) => indices.map(Some),
        UnreadableValue::Unknown(index) => WriterReader {
            writer: Some(index),
            reader: None,
        },
        UnreadableValue::AnyNumber => {
            let change = Change::new(Property::EnumType, reading.versions(enums).map(enum_type));
            return reading
                .claim(&RULE, Site::of(owners), vec![change], impact, describe_enum)
                .with_evidence(evidence);
        }
    };

    let values = ids.zip(indices);
    let values = values.map(|(id, index)| Some(ElementId::EnumValue(id, index?)));
    let numbers = enums.zip(indices);
    let numbers = numbers.map(|(owner, index)| Some(owner.values[index? as usize].number));

    let site = Site::inside(owners, reading.versions(values));
    let change = Change::optional(Property::Number, reading.versions(numbers));
    reading
        .claim(&RULE, site, vec![change], impact, describe_value)
        .with_evidence(evidence.and_then(|evidence| about_value(evidence, numbers)))
}

fn about_value(
    evidence: ProtobufEvidence,
    numbers: WriterReader<Option<i32>>,
) -> Option<ProtobufEvidence> {
    Some(match numbers.both() {
        Some(numbers) => evidence.with_renumbered_value(numbers),
        None => evidence.with_unknown_value(numbers.writer?),
    })
}

fn describe_enum(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    let message = format!("enum {} changed from {old} to {new}", context.subject());
    Description::new(message, format!("keep the enum {old}")).label_values(context.values())
}

fn describe_value(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    let name = context.name();

    match context.site.declarations {
        OldNew { old: None, .. } => Description::new(
            format!("{subject} is a new value of a closed enum"),
            format!("upgrade all readers before any writer uses `{name}`, and accept the change"),
        )
        .labels(context.without(), "new value"),
        OldNew { new: None, .. } => Description::new(
            format!("value {subject} of a closed enum was removed"),
            format!("keep `{name}` in the enum, and stop writing it"),
        )
        .labels("", context.without() + " now"),
        _ => {
            let OldNew { old, new } = context.values();
            let restore = context.restore_number();
            Description::new(
                format!("the number of {subject} changed from {old} to {new}"),
                format!("{restore}, and give new values unused numbers"),
            )
            .labels(format!("number {old}"), format!("number {new} now"))
        }
    }
}
