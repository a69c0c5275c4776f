//! Selects the messages, fields and values used in a violation's example.

use std::collections::BTreeSet;
use std::sync::Arc;

use crate::compiler::schema::{ElementId, Field, MessageId, Oneof, Pool};
use crate::model::WriterReader;

/// The input for an example: the changed declarations and their enclosing messages.
#[derive(Clone, Debug)]
pub struct ProtobufEvidence {
    /// The message type used for encoding.
    pub writer: PooledMessage,
    /// The message type used for decoding.
    pub reader: PooledMessage,
    /// The numbers of the example's fields. Both are equal if there is only one field.
    pub field_numbers: [i32; 2],
    /// For a changed enum value, the writer's number, followed by the reader's if there is one.
    pub enum_numbers: Vec<i32>,
    pub match_by: MatchBy,
}

/// How fields and enum values are matched between the writer's and the reader's schema.
#[derive(Clone, Copy, Debug, PartialEq)]
pub enum MatchBy {
    /// By name. Used for renumbered declarations.
    Name,
    /// By number, as in the wire format.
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
    /// Creates evidence for a writer's field being decoded as a reader's field. Returns `None` if
    /// either message is incomplete.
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

    /// Creates evidence that the reader keeps only one member of `oneof`. This requires two fields:
    /// field `number` and a second member that the writer also declares.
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

    /// Focuses the example on an enum value unknown to the reader.
    #[must_use]
    pub fn with_unknown_value(mut self, number: i32) -> Self {
        self.enum_numbers = vec![number];
        self
    }

    /// Focuses the example on a renumbered enum value, to show which name the reader sees.
    #[must_use]
    pub fn with_renumbered_value(mut self, numbers: WriterReader<i32>) -> Self {
        self.enum_numbers = vec![numbers.writer, numbers.reader];
        self.match_by = MatchBy::Name;
        self
    }

    /// If both messages are map entries, retargets the example at the enclosing map fields.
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

    /// Whether the example has two different fields, as opposed to one that may have been renumbered.
    pub(super) fn is_about_oneof(&self) -> bool {
        self.match_by == MatchBy::Number && self.field_numbers[0] != self.field_numbers[1]
    }

    /// Returns the example's fields declared by `side`, deduplicated and sorted by number.
    pub(super) fn fields_in<'a>(&self, side: &'a PooledMessage) -> Vec<&'a Field> {
        let message = &side.pool[side.id];
        BTreeSet::from(self.field_numbers)
            .into_iter()
            .filter_map(|number| message.field(number))
            .collect()
    }
}

fn field_number(pool: &Pool, message: MessageId, index: u32) -> i32 {
    pool[message].fields[index as usize].number
}
