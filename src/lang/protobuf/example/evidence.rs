//! Chooses the messages, fields and values that an example for a violation is about.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::lang::protobuf::schema::{ElementId, Field, MessageId, Oneof, Pool};
use crate::model::WriterReader;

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
    /// Returns the evidence for a field of the writer's message that is read as one of the
    /// reader's. Returns `None` unless both messages are completely known.
    pub fn of_fields(
        pools: WriterReader<&Arc<Pool>>,
        messages: WriterReader<MessageId>,
        numbers: WriterReader<i32>,
    ) -> Option<Self> {
        let match_by = if numbers.writer == numbers.reader {
            MatchBy::Number
        } else {
            MatchBy::Name
        };
        Self::new(pools, messages, [numbers.writer, numbers.reader], match_by)
    }

    /// Returns the evidence that the reader keeps only one field of its `oneof`. It takes two
    /// fields to show that: the one with this `number`, and another that the writer has.
    pub fn of_oneof(
        pools: WriterReader<&Arc<Pool>>,
        messages: WriterReader<MessageId>,
        oneof: &Oneof,
        number: i32,
    ) -> Option<Self> {
        let writer = &pools.writer[messages.writer];
        let other_number = pools.reader[messages.reader]
            .numbers_in(oneof)
            .find(|other| *other != number && writer.field(*other).is_some())?;
        Self::new(pools, messages, [other_number, number], MatchBy::Number)
    }

    fn new(
        pools: WriterReader<&Arc<Pool>>,
        messages: WriterReader<MessageId>,
        field_numbers: [i32; 2],
        match_by: MatchBy,
    ) -> Option<Self> {
        if pools.map(|pool| &**pool).has_incomplete(messages) {
            return None;
        }

        let mut evidence = Self {
            writer: PooledMessage::new(pools.writer, messages.writer),
            reader: PooledMessage::new(pools.reader, messages.reader),
            field_numbers,
            enum_numbers: Vec::new(),
            match_by,
        };
        evidence.move_from_entries_to_map_fields();
        Some(evidence)
    }

    /// Makes the example about an enum value that the reader does not know.
    #[must_use]
    pub fn with_unknown_value(mut self, number: i32) -> Self {
        self.enum_numbers = vec![number];
        self
    }

    /// Makes the example about an enum value with two numbers. It shows which name the reader gets.
    #[must_use]
    pub fn with_renumbered_value(mut self, numbers: WriterReader<i32>) -> Self {
        self.enum_numbers = vec![numbers.writer, numbers.reader];
        self.match_by = MatchBy::Name;
        self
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

/// Returns the number of the field at `index` in a message.
fn field_number(pool: &Pool, message: MessageId, index: u32) -> i32 {
    pool[message].fields[index as usize].number
}
