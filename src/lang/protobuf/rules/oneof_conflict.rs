//! Fields that a writer can set together share a oneof in the reader.
//!
//! See `ONEOF_CONFLICT.md` for the user documentation.

use super::prelude::*;
use crate::compiler::schema::Oneof;
use crate::lang::protobuf::compare::diff::oneof_membership;
use crate::lang::protobuf::compare::impact::set_with_another;
use crate::lang::protobuf::explain::example::ProtobufEvidence;

pub static RULE: Rule = rule!(
    ONEOF_CONFLICT,
    Break,
    "fields that a writer can set together share a oneof in the reader"
);

/// Reports the reader's oneof at `index` if the writer can set two of its fields at once, since the
/// reader keeps only one.
pub fn check(
    reading: &Reading<'_>,
    pair: &MessagePair<'_>,
    index: u32,
) -> Option<ProtobufViolation> {
    let WriterReader { writer, reader } = pair.messages;
    let oneof = &reader.oneofs[index as usize];
    if oneof.synthetic {
        return None;
    }
    let conflicting_index = set_with_another(pair.messages, oneof)?;

    // On the writer's side, point to the field that causes the conflict.
    let mut node = pair.node_in_reader(ElementId::Oneof(pair.ids.reader, index));
    node.containers = reading.versions(WriterReader {
        writer: Some(ElementId::Field(
            pair.ids.writer,
            conflicting_index,
            Aspect::Whole,
        )),
        reader: None,
    });

    let oneofs = WriterReader {
        writer: written_version(pair.messages, oneof),
        reader: Some(oneof),
    };
    let change = oneof_membership(reading.versions(pair.messages), reading.versions(oneofs));
    let changes = Vec::from_iter(change);

    let number = writer.fields[conflicting_index as usize].number;
    let evidence = ProtobufEvidence::of_oneof(reading.shared_pools(), pair.ids, oneof, number);
    let describe = match reading.direction {
        Direction::Backward => describe_joined,
        Direction::Forward => describe_split,
    };
    let violation = reading.violation(&RULE, node, changes, Some(Impact::Lost), describe);
    Some(violation.with_evidence(evidence))
}

/// Returns the writer's oneof that shares its name and at least one field with `oneof`.
fn written_version<'m>(messages: WriterReader<&'m Message>, oneof: &Oneof) -> Option<&'m Oneof> {
    let WriterReader { writer, reader } = messages;
    reader
        .numbers_in(oneof)
        .filter_map(|number| writer.field(number)?.oneof)
        .map(|index| &writer.oneofs[index as usize])
        .find(|written| written.name == oneof.name)
}

fn describe_joined(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    Description::new(
        format!("oneof {subject} now contains fields that could previously be set together"),
        "keep existing fields outside the oneof and add only new fields to it",
    )
    .labels("independent", "only one field at a time now")
}

fn describe_split(context: &mut Context<'_, '_>) -> Description {
    let subject = context.subject();
    Description::new(
        format!("fields of oneof {subject} can now be set together"),
        "keep existing fields in the oneof and add new fields outside it",
    )
    .labels("only one field at a time", "independent now")
}
