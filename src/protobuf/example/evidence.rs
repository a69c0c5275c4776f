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
    /// The numbers of the fields that the example contains. If it contains only one field, both
    /// numbers are the same.
    pub field_numbers: [i32; 2],
    /// If an enum value changed, its number for the writer, and for the reader if that has it.
    pub enum_numbers: Vec<i32>,
    /// How to tell which of the reader's fields and enum values corresponds to the writer's.
    pub match_by: MatchBy,
}

/// What identifies a field or an enum value in both schemas.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum MatchBy {
    /// Its name. This is for declarations whose number changed.
    Name,
    /// Its number, as in the wire format.
    Number,
}

/// A message, with the pool that declares it.
#[derive(Clone, Debug)]
pub struct PooledMessage {
    pub pool: Arc<Pool>,
    pub id: MessageId,
}

impl PooledMessage {
    fn new(pool: &Arc<Pool>, id: MessageId) -> Self {
        Self {
            pool: Arc::clone(pool),
            id,
        }
    }
}

impl ProtobufEvidence {
    /// Returns the evidence for a violation, given the pools of the writer and of the reader.
    /// Returns `None` if it is not about a field of two messages that are completely known.
    pub fn new(violation: &Violation, pools: [&Arc<Pool>; 2]) -> Option<Self> {
        let [writer_pool, reader_pool] = pools;
        let [writer_id, reader_id] = violation.messages?;
        let number = violation.field?;
        if writer_pool.is_incomplete(writer_id) || reader_pool.is_incomplete(reader_id) {
            return None;
        }

        let mut evidence = Self {
            writer: PooledMessage::new(writer_pool, writer_id),
            reader: PooledMessage::new(reader_pool, reader_id),
            field_numbers: [number, number],
            enum_numbers: Vec::new(),
            match_by: MatchBy::Number,
        };

        if let Some([writer_field, reader_field]) = violation.replaced
            && let ElementId::Field(writer_parent, ..) = writer_field
            && let ElementId::Field(reader_parent, index, _) = reader_field
        {
            // A field got another message or enum as its type. The example is about that field,
            // and not about the declarations that differ inside the two types.
            evidence.writer.id = writer_parent;
            evidence.reader.id = reader_parent;
            let reader_number = field_number(reader_pool, reader_parent, index);
            evidence.focus_on(writer_field, Some(reader_field), reader_number)?;
        } else if let [Some(in_writer), in_reader] = violation.declarations {
            evidence.focus_on(in_writer, in_reader, number)?;
        }

        evidence.move_from_entries_to_map_fields();
        Some(evidence)
    }

    /// Sets the field numbers and enum numbers that show how the declaration `in_writer` differs
    /// from the declaration `in_reader`. `number` is the field that the violation is about.
    ///
    /// Returns `None` if the reader's declaration is a oneof, of which the writer has only one
    /// field.
    fn focus_on(
        &mut self,
        in_writer: ElementId,
        in_reader: Option<ElementId>,
        number: i32,
    ) -> Option<()> {
        let writer = &*self.writer.pool;
        let reader = &*self.reader.pool;

        match (in_writer, in_reader) {
            // The reader keeps only one field of its oneof. It takes two fields to show that.
            (ElementId::Field(parent, index, _), Some(ElementId::Oneof(reader_parent, oneof))) => {
                let member = field_number(writer, parent, index);
                let other_member =
                    other_member_of_oneof(member, &writer[parent], &reader[reader_parent], oneof)?;
                self.field_numbers = [other_member, member];
            }
            (ElementId::Field(parent, index, _), _) => {
                let writer_number = field_number(writer, parent, index);
                self.field_numbers = [writer_number, number];
                if writer_number != number {
                    self.match_by = MatchBy::Name;
                }
            }
            (ElementId::EnumValue(writer_enum, index), _) => {
                let writer_value = &writer[writer_enum].values[index as usize];
                self.enum_numbers.push(writer_value.number);

                // If both enums have the value, the example shows which name the reader gets.
                if let Some(ElementId::EnumValue(reader_enum, index)) = in_reader {
                    let reader_value = &reader[reader_enum].values[index as usize];
                    self.enum_numbers.push(reader_value.number);
                    self.match_by = MatchBy::Name;
                }
            }
            _ => {}
        }
        Some(())
    }

    /// If both messages are entries of maps, makes the example about the map fields instead.
    fn move_from_entries_to_map_fields(&mut self) {
        let writer_map = self.writer.pool.field_of_entry(self.writer.id);
        let reader_map = self.reader.pool.field_of_entry(self.reader.id);

        if let Some(ElementId::Field(writer_parent, index, _)) = writer_map
            && let Some(ElementId::Field(reader_parent, ..)) = reader_map
        {
            let number = field_number(&self.writer.pool, writer_parent, index);
            self.writer.id = writer_parent;
            self.reader.id = reader_parent;
            self.field_numbers = [number, number];
        }
    }

    /// Returns the fields of the example that the writer's or the reader's message declares, each
    /// once, ordered by number.
    pub(super) fn fields_in<'a>(&self, side: &'a PooledMessage) -> Vec<&'a Field> {
        let message = &side.pool[side.id];
        BTreeSet::from(self.field_numbers)
            .into_iter()
            .filter_map(|number| message.field(number))
            .collect()
    }
}

/// Returns the number of a field other than `member` that is in the reader's oneof at
/// `oneof_index`, and that the writer declares, too.
fn other_member_of_oneof(
    member: i32,
    writer: &Message,
    reader: &Message,
    oneof_index: u32,
) -> Option<i32> {
    let oneof = &reader.oneofs[oneof_index as usize];
    reader
        .numbers_in(oneof)
        .find(|number| *number != member && writer.field(*number).is_some())
}

/// Returns the number of the field at `index` in a message.
fn field_number(pool: &Pool, message: MessageId, index: u32) -> i32 {
    pool[message].fields[index as usize].number
}
