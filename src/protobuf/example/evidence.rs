//! Chooses the messages, fields and values for an example.

use std::sync::Arc;

use crate::protobuf::compare::Violation;
use crate::protobuf::schema::{ElementId, MessageId, Pool};

/// What an example needs to know: the declarations that differ, and the messages around them. In each pair, the writer comes first
/// and the reader second.
#[derive(Clone, Debug)]
pub struct ProtobufEvidence {
    /// The schemas.
    pub pools: [Arc<Pool>; 2],
    /// The messages.
    pub messages: [MessageId; 2],
    /// The numbers of the one or two fields that the example contains.
    pub fields: [i32; 2],
    /// The numbers that a changed enum value has for the writer and for the reader.
    pub values: Vec<i32>,
    /// Whether to match fields and enum values by name, because their numbers changed.
    pub by_name: bool,
}

impl ProtobufEvidence {
    /// The evidence for a violation, if it is about a field.
    pub fn new(violation: &Violation, pools: [&Arc<Pool>; 2]) -> Option<Self> {
        let (mut messages, mut number) = (violation.messages?, violation.field?);
        if pools[0].is_incomplete(messages[0]) || pools[1].is_incomplete(messages[1]) {
            return None;
        }
        let [mut writer, mut reader] = violation.declarations;
        if let Some(fields @ [ElementId::Field(old, ..), ElementId::Field(new, at, _)]) =
            violation.replaced
        {
            messages = [old, new];
            number = pools[1][new].fields[at as usize].number;
            [writer, reader] = fields.map(Some);
        }
        let (mut fields, mut values, mut by_name) = ([number; 2], Vec::new(), false);
        match (writer, reader) {
            (Some(ElementId::Field(id, at, _)), Some(ElementId::Oneof(reader, oneof))) => {
                let (written, read) = (&pools[0][id], &pools[1][reader]);
                let offender = written.fields[at as usize].number;
                let mut members = read.numbers_in(&read.oneofs[oneof as usize]);
                fields = [
                    members.find(|it| *it != offender && written.position(*it).is_some())?,
                    offender,
                ];
            }
            (Some(ElementId::Field(id, at, _)), _) => {
                let written = pools[0][id].fields[at as usize].number;
                (fields, by_name) = ([written, number], written != number);
            }
            (Some(ElementId::EnumValue(id, at)), read) => {
                values.push(pools[0][id].values[at as usize].number);
                if let Some(ElementId::EnumValue(id, at)) = read {
                    values.push(pools[1][id].values[at as usize].number);
                    by_name = true;
                }
            }
            _ => {}
        }
        // Entries are shown in their map.
        if let [
            Some(ElementId::Field(writer, at, _)),
            Some(ElementId::Field(reader, ..)),
        ] = [0, 1].map(|side| pools[side].field_of_entry(messages[side]))
        {
            (messages, fields) = (
                [writer, reader],
                [pools[0][writer].fields[at as usize].number; 2],
            );
        }
        Some(Self {
            pools: pools.map(Arc::clone),
            messages,
            fields,
            values,
            by_name,
        })
    }
}
