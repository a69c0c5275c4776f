//! A reader does not know an enum value, or reads it as a different one.
//!
//! See `ENUM_VALUE_NOT_READABLE.md` for the user documentation.

use super::prelude::*;
use super::violation::Feature;
use crate::lang::protobuf::compare::diff::enum_type;
use crate::lang::protobuf::compare::impact::UnreadableValue;

pub static RULE: Rule = rule!(
    ENUM_VALUE_NOT_READABLE,
    Break,
    "a reader drops or misreads an enum value"
);

/// Reports an enum `value` that the reader cannot read. `user` is a field of the enum's type,
/// needed to build an example.
pub fn violation(
    reading: &mut Reading<'_>,
    ids: WriterReader<EnumId>,
    value: UnreadableValue,
    user: Option<&FieldPair<'_>>,
) -> ProtobufViolation {
    let impact = reading.impacts.of_enum_value(ids, value);
    let evidence = user.and_then(|user| reading.evidence(user));
    let enums = reading.pools.get(ids);

    match value {
        UnreadableValue::Renumbered(indices) => {
            let numbers = enums
                .zip(indices)
                .map(|(owner, index)| number_at(owner, index));
            value_violation(reading, ids, indices.map(Some), impact)
                .with_evidence(evidence.map(|evidence| evidence.with_renumbered_value(numbers)))
        }
        UnreadableValue::Unknown(index) => {
            let number = number_at(enums.writer, index);
            let indices = WriterReader {
                writer: Some(index),
                reader: None,
            };
            value_violation(reading, ids, indices, impact)
                .with_evidence(evidence.map(|evidence| evidence.with_unknown_value(number)))
        }
        UnreadableValue::AnyNumber => enum_violation(reading, ids, impact).with_evidence(evidence),
    }
}

/// Whether a violation reports a new enum value that old readers skip without rejecting the
/// message.
pub fn is_ignorable_addition<S>(violation: &Violation<S>, node: NodePair) -> bool {
    *violation.rule == RULE
        && node.declarations.old.is_none()
        && violation.impact == Some(Impact::Lost)
}

/// Reports an added, removed or renumbered value. `indices` holds its position in each enum.
fn value_violation(
    reading: &Reading<'_>,
    ids: WriterReader<EnumId>,
    indices: WriterReader<Option<u32>>,
    impact: Impact,
) -> ProtobufViolation {
    let ids = reading.versions(ids);
    let indices = reading.versions(indices);
    let enums = reading.matching.pools.get(ids);

    let values = ids
        .zip(indices)
        .map(|(id, index)| Some(ElementId::EnumValue(id, index?)));
    let node = NodePair::inside(ids.map(ElementId::Enum), values);

    let numbers = enums
        .zip(indices)
        .map(|(owner, index)| Some(number_at(owner, index?)));
    let change = Change::optional(Property::Number, numbers);
    reading.violation(&RULE, node, vec![change], Some(impact), describe_value)
}

/// Reports that the writer's enum is open, and the reader's is closed.
fn enum_violation(
    reading: &Reading<'_>,
    ids: WriterReader<EnumId>,
    impact: Impact,
) -> ProtobufViolation {
    let ids = reading.versions(ids);
    let enums = reading.matching.pools.get(ids);

    let node = NodePair::of(ids.map(ElementId::Enum));
    let change = Change::new(Property::EnumType, enums.map(enum_type));
    reading.violation(&RULE, node, vec![change], Some(impact), describe_enum)
}

fn number_at(enumeration: &Enum, index: u32) -> i32 {
    enumeration.values[index as usize].number
}

fn describe_enum(context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = context.values();
    let message = format!("enum {} changed from {old} to {new}", context.subject());
    let help = context
        .restore_feature(Feature::EnumType, &old.to_uppercase())
        .unwrap_or_else(|| format!("keep the enum {old}"));
    Description::new(message, help).label_values(context.values())
}

fn describe_value(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    let name = context.name();

    match context.node.declarations {
        OldNew { old: None, .. } => Description::new(
            format!("{subject} is a new value of a closed enum"),
            format!(
                "upgrade all readers before any writer uses `{name}`, then {}",
                context.how_to_allow()
            ),
        )
        .labels(context.without(), "new value"),
        OldNew { new: None, .. } => Description::new(
            format!("value {subject} of a closed enum was removed"),
            format!("keep `{name}` in the enum, but stop writing it"),
        )
        .labels("", context.without() + " now"),
        _ => {
            let OldNew { old, new } = context.values();
            Description::new(
                format!("the number of {subject} changed from {old} to {new}"),
                context.restore_number(),
            )
            .labels(format!("number {old}"), format!("number {new} now"))
        }
    }
}
