//! Chooses the messages, fields and values that an example for a violation is about.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::protobuf::compare::Violation;
use crate::protobuf::schema::{ElementId, Field, Message, MessageId, Pool};

/// What an example needs to know: the declarations that differ, and the messages around them.
#[derive(Clone, Debug)]
pub struct ProtobufEvidence {
    /// The message that is written.
    pub writer: PooledMessage,
    /// The message that it is read as.
    pub reader: PooledMessage,
    /// The numbers of the fields that the example contains. For one field, they are the same.
    pub fields: [i32; 2],
    /// The numbers that a changed enum value has for the writer and for the reader.
    pub values: Vec<i32>,
    /// Whether to match fields and enum values by name, because their numbers changed.
    pub by_name: bool,
}

/// A message, with the pool that declares it.
#[derive(Clone, Debug)]
pub struct PooledMessage {
    pub pool: Arc<Pool>,
    pub id: MessageId,
}

impl ProtobufEvidence {
    /// Returns the evidence for a violation, given the pools of the writer and of the reader.
    /// Returns `None` if it is not about a field of two messages that are completely known.
    pub fn new(violation: &Violation, pools: [&Arc<Pool>; 2]) -> Option<Self> {
        let [writer_pool, reader_pool] = pools;
        let [mut writer_id, mut reader_id] = violation.messages?;
        let mut number = violation.field?;
        if writer_pool.is_incomplete(writer_id) || reader_pool.is_incomplete(reader_id) {
            return None;
        }

        // If a field got another message or enum as its type, the example is about that field, and
        // not about the declarations inside these types.
        let [mut written, mut read] = violation.declarations;
        if let Some([writer_field, reader_field]) = violation.replaced
            && let ElementId::Field(writer_parent, ..) = writer_field
            && let ElementId::Field(reader_parent, index, _) = reader_field
        {
            writer_id = writer_parent;
            reader_id = reader_parent;
            written = Some(writer_field);
            read = Some(reader_field);
            number = field_number(reader_pool, reader_parent, index);
        }

        let mut evidence = Self {
            writer: PooledMessage {
                pool: Arc::clone(writer_pool),
                id: writer_id,
            },
            reader: PooledMessage {
                pool: Arc::clone(reader_pool),
                id: reader_id,
            },
            fields: [number, number],
            values: Vec::new(),
            by_name: false,
        };
        if let Some(written) = written {
            evidence.focus_on(written, read, number)?;
        }
        evidence.show_entries_in_their_map();
        Some(evidence)
    }

    /// Chooses the fields and enum values that show how the writer's declaration `written` differs
    /// from the reader's declaration `read`. `number` is the field that the violation is about.
    ///
    /// Returns `None` if it is about a oneof, but the writer has no second field of that oneof.
    fn focus_on(&mut self, written: ElementId, read: Option<ElementId>, number: i32) -> Option<()> {
        let writer = &*self.writer.pool;
        let reader = &*self.reader.pool;

        match (written, read) {
            // It takes two fields to show that the reader keeps only one of them.
            (ElementId::Field(parent, index, _), Some(ElementId::Oneof(reader_parent, oneof))) => {
                let offender = field_number(writer, parent, index);
                let rival =
                    rival_in_oneof(offender, &writer[parent], &reader[reader_parent], oneof)?;
                self.fields = [rival, offender];
            }
            (ElementId::Field(parent, index, _), _) => {
                let written_number = field_number(writer, parent, index);
                self.fields = [written_number, number];
                self.by_name = written_number != number;
            }
            (ElementId::EnumValue(id, index), _) => {
                self.values.push(writer[id].values[index as usize].number);
                if let Some(ElementId::EnumValue(id, index)) = read {
                    self.values.push(reader[id].values[index as usize].number);
                    self.by_name = true;
                }
            }
            _ => {}
        }
        Some(())
    }

    /// If both messages are entries of maps, makes the example about the map fields instead.
    fn show_entries_in_their_map(&mut self) {
        let writer_map = self.writer.pool.field_of_entry(self.writer.id);
        let reader_map = self.reader.pool.field_of_entry(self.reader.id);

        if let Some(ElementId::Field(writer_parent, index, _)) = writer_map
            && let Some(ElementId::Field(reader_parent, ..)) = reader_map
        {
            let number = field_number(&self.writer.pool, writer_parent, index);
            self.writer.id = writer_parent;
            self.reader.id = reader_parent;
            self.fields = [number, number];
        }
    }

    /// Returns the fields of the example that the writer's or the reader's message declares, each
    /// once, ordered by number.
    pub(super) fn fields_in<'a>(&self, side: &'a PooledMessage) -> Vec<&'a Field> {
        let message = &side.pool[side.id];
        BTreeSet::from(self.fields)
            .into_iter()
            .filter_map(|number| message.field(number))
            .collect()
    }
}

/// Returns the number of a field that the writer declares, and that shares the reader's oneof at
/// `oneof_index` with the field `offender`.
fn rival_in_oneof(
    offender: i32,
    writer: &Message,
    reader: &Message,
    oneof_index: u32,
) -> Option<i32> {
    let oneof = &reader.oneofs[oneof_index as usize];
    reader
        .numbers_in(oneof)
        .find(|number| *number != offender && writer.field(*number).is_some())
}

/// Returns the number of the field at `index` in a message.
fn field_number(pool: &Pool, message: MessageId, index: u32) -> i32 {
    pool[message].fields[index as usize].number
}
