//! A field's number changed.
//!
//! See `FIELD_NUMBER_CHANGED.md` for the user documentation.

use super::prelude::*;
use super::violation::Renames;
use crate::lang::moved_fields::{self, LoneField};

pub static RULE: Rule = rule!(FIELD_NUMBER_CHANGED, Break, "a field's number changed");

/// The field properties that affect readers. Readers never see the value of a renumbered field, so
/// renumbering subsumes the other changes.
const ABOUT_READING: [Property; 5] = [
    Property::Number,
    Property::Type,
    Property::Label,
    Property::Default,
    Property::Utf8Validation,
];

/// Pairs a reader's field with the writer's field of the same name, if their numbers differ.
pub fn moved<'a>(messages: &MessagePair<'a>, reader_index: u32) -> Option<FieldPair<'a>> {
    // Names are unique, so a field that kept its number and name needs no lookup.
    let read = messages.reader_field(reader_index);
    let written = messages.messages.writer.field(read.number);
    if written.is_some_and(|written| written.name == read.name) {
        return None;
    }
    let pair = messages.by_name(reader_index)?;
    if pair.fields.writer.number == read.number {
        return None;
    }
    Some(pair)
}

/// Like [`moved`], for a field whose name is also spelled differently.
///
/// Pairing by number would take `firstName = 1` for the old name of `title = 1`. But if neither number has a field on
/// the other side, nothing is misread, and the field was replaced as the rule's page advises.
pub fn moved_and_respelled<'a>(
    messages: &MessagePair<'a>,
    reader_index: u32,
) -> Option<FieldPair<'a>> {
    let WriterReader { writer, reader } = messages.messages;
    let read = messages.reader_field(reader_index);
    let in_place = writer.field(read.number);
    if in_place.is_some_and(|written| written.name == read.name) {
        return None;
    }
    let pair = messages.by_spelling(reader_index)?;
    let number = pair.fields.writer.number;
    let is_misread = in_place.is_some() || reader.field(number).is_some();
    is_misread.then_some(pair)
}

/// Reports a field that has [moved] between two `messages`.
pub fn violation(
    reading: &mut Reading<'_>,
    messages: &MessagePair<'_>,
    pair: &FieldPair<'_>,
) -> ProtobufViolation {
    // If the old field still exists under a new name, binary data is unaffected.
    let impact = if reading.renames == Renames::Recognized && messages.only_share_name(pair) {
        Impact::None
    } else {
        reading
            .impacts
            .of_moved_field(messages.messages, pair.fields)
    };

    let node = reading.node_of(pair, Aspect::Number);
    let changes = reading.changes_of(pair, &ABOUT_READING);
    reading
        .violation(&RULE, node, changes, Some(impact), describe)
        .with_evidence(reading.evidence(pair))
}

/// Reports the fields that [moved](moved_fields) into or out of a nested message.
///
/// Each violation has the element and the change of the removal, so that the two are one finding.
pub fn check_moves(diff: &Diff<'_>) -> Vec<ProtobufViolation> {
    let pools = diff.pools;
    let children = pools.map(|pool| {
        move |id: MessageId| {
            let fields = pool[id].fields.iter();
            fields
                .filter_map(|field| pool.used_type(field).message())
                .collect()
        }
    });

    let lone = lone_fields(diff);
    let mut violations = Vec::new();
    for OldNew { old, new } in moved_fields::find(&lone, &children) {
        let node = NodePair {
            declarations: OldNew::only_old(old.member.id),
            containers: OldNew::only_new(new.member.id),
        };
        let owner = old
            .counterpart
            .map_or(&pools.old[old.owner], |id| &pools.new[id]);
        for direction in Direction::BOTH {
            let changes = vec![Change::removed(Property::Number, old.member.number)];
            let destination = pools.new.full_name(new.member.id);
            let violation = Violation::about(&RULE, pools, node, changes, move |context| {
                moved_fields::describe(context.element, &destination)
            });
            violations.push(
                violation
                    .named(format!("{}.{}", owner.name, old.member.name))
                    .in_direction(direction)
                    .with_impact(Some(Impact::Lost)),
            );
        }
    }
    violations
}

/// Returns the removed and the added fields, including those of removed and added messages.
fn lone_fields<'a>(diff: &Diff<'a>) -> OldNew<Vec<LoneField<Member<'a>, MessageId>>> {
    let lone = |pool, member: Member<'a>, owner, counterpart| LoneField {
        member,
        signature: [member.name.to_owned(), member.simple_type(pool)],
        owner,
        counterpart,
    };

    let mut fields: OldNew<Vec<_>> = OldNew::default();
    for types in &diff.types {
        let Some(OldNew { old, new }) = types.ids.map(Target::message).both() else {
            continue;
        };
        for edit in &types.edits {
            let members = diff.members_of(edit);
            match (members.old, members.new) {
                (Some(gone), None) => fields.old.push(lone(diff.pools.old, gone, old, Some(new))),
                (None, Some(added)) => fields.new.push(lone(diff.pools.new, added, new, Some(old))),
                _ => {}
            }
        }
    }
    if fields.old.is_empty() && fields.new.is_empty() {
        return fields;
    }

    let sides = diff.pools.zip(diff.matching.one_sided_messages());
    sides.zip(fields).map(|((pool, messages), mut fields)| {
        for id in messages {
            if let Some(members) = Members::of(pool, id.target()) {
                fields.extend(members.iter().map(|member| lone(pool, member, id, None)));
            }
        }
        fields
    })
}

/// Describes a renumbering, taking the numbers from the violation's first change.
pub fn describe(context: &mut Context<'_, '_>) -> Description {
    let numbers = context.values();
    let OldNew { old, new } = numbers;
    let message = format!(
        "the number of {} changed from {old} to {new}",
        context.subject()
    );
    let help = if let Some(help) = context.undo_retirement() {
        help
    } else if context.has_other_type() {
        let old_field = context.fields().old;
        let step = old_field.and_then(|field| context.step_to_free(field.number));
        let step = step.map(|step| format!(", {step}")).unwrap_or_default();
        context.with_types_of_declaration(format!(
            "keep `{}` with its old type and number {old}{step}, \
             and give the new field a different name and an unused number",
            context.name()
        ))
    } else {
        context.restore_number()
    };
    Description::new(message, help).label_values(numbers.map(|number| format!("number {number}")))
}
