//! Computes the impact of reading one message as another, including through message fields.

use std::cell::LazyCell;

use foldhash::{HashMap, HashSet};

use super::Impacts;
use super::fields::in_map_entry;
use crate::compiler::schema::{Field, Message, MessageId, Oneof, Target};
use crate::model::{Impact, WriterReader, to_u32};

impl Impacts<'_> {
    /// Returns the worst impact of reading the writer's field as the reader's field, which belongs
    /// to `reader_owner`.
    pub fn of_field(&mut self, fields: WriterReader<&Field>, reader_owner: &Message) -> Impact {
        let mut impact = self.of_encoding(fields);
        if let Some(messages) = used_messages(fields) {
            impact = impact.max(self.of_message(messages));
        }

        if reader_owner.map_entry {
            in_map_entry(impact, fields)
        } else {
            impact
        }
    }

    /// Returns the worst impact on a renumbered field.
    ///
    /// The reader's number may hold the value of a different writer field. Conversely, a different
    /// reader field may use the writer's number and receive the value.
    pub fn of_moved_field(
        &mut self,
        messages: WriterReader<&Message>,
        fields: WriterReader<&Field>,
    ) -> Impact {
        let mut confusions = Vec::new();
        if let Some(reader) = messages.reader.field(fields.writer.number) {
            confusions.push(WriterReader { reader, ..fields });
        }
        if let Some(writer) = messages.writer.field(fields.reader.number) {
            confusions.push(WriterReader { writer, ..fields });
        }

        let impacts = confusions.into_iter().map(|pair| self.of_confusion(pair));
        impacts.max().unwrap_or(Impact::Lost)
    }

    /// Returns the impact of reading a field's value into an unrelated field.
    fn of_confusion(&mut self, fields: WriterReader<&Field>) -> Impact {
        // A message can often be parsed as an unrelated message type, but its values end up in the
        // wrong fields.
        if fields.writer.kind.is_message() && fields.writer.kind == fields.reader.kind {
            return Impact::Misread;
        }
        match self.of_encoding(fields) {
            Impact::None => Impact::Misread,
            impact => impact,
        }
    }

    /// Returns the worst impact of reading the writer's message type as the reader's, including
    /// nested messages at any depth.
    pub fn of_message(&mut self, start: WriterReader<MessageId>) -> Impact {
        let mut worst = Impact::None;
        let mut seen = HashSet::from_iter([start]);
        let mut pending = vec![start];

        while let Some(ids) = pending.pop() {
            // Stop early if the worst possible impact was found, or if the work budget ran out, in
            // which case the result is discarded anyway.
            if worst == Impact::Refused || !self.is_complete() {
                break;
            }
            if let Some(known) = self.known_impact(ids) {
                worst = worst.max(known);
                continue;
            }

            let sides = self.pools.zip(ids);
            let messages = sides.map(|(pool, id)| &pool[pool.with_extensions(id)]);
            worst = worst.max(self.of_own_fields(messages));

            for reader in &messages.reader.fields {
                if let Some(writer) = messages.writer.field(reader.number)
                    && let Some(inner) = used_messages(WriterReader { writer, reader })
                    && seen.insert(inner)
                {
                    pending.push(inner);
                }
            }
        }

        self.messages.insert(start, worst);
        worst
    }

    /// Returns the impact for a pair of messages if comparing their fields is unnecessary or
    /// impossible.
    fn known_impact(&self, ids: WriterReader<MessageId>) -> Option<Impact> {
        if self.is_reported_elsewhere(ids.map(Target::Message)) {
            return Some(Impact::None);
        }
        if let Some(known) = self.messages.get(&ids) {
            return Some(*known);
        }
        if !self.pools.has_incomplete(ids) {
            return None;
        }

        let versions = ids.map(Target::Message).versions(self.direction);
        if self.matching.are_versions(versions) {
            Some(Impact::None)
        } else {
            Some(Impact::Lost)
        }
    }

    /// Returns the worst impact on the fields of two messages, without descending into nested
    /// messages.
    fn of_own_fields(&mut self, messages: WriterReader<&Message>) -> Impact {
        let WriterReader { writer, reader } = messages;
        self.spend(1 + writer.fields.len() + reader.fields.len() + reader.oneofs.len());

        let mut worst = Impact::None;
        for (_, oneof) in reader.declared_oneofs() {
            if set_with_another(messages, oneof).is_some() {
                worst = Impact::Lost;
            }
        }

        let written_by_name = LazyCell::new(|| fields_by_name(writer));
        for read in &reader.fields {
            let written = writer.field(read.number);
            let keeps_number = written.is_some_and(|written| written.name == read.name);
            if !keeps_number && let Some(&moved) = written_by_name.get(&*read.name) {
                let fields = WriterReader {
                    writer: moved,
                    reader: read,
                };
                worst = worst.max(self.of_moved_field(messages, fields));
            }
            worst = worst.max(self.of_same_number(written, read, reader));
        }
        worst
    }

    /// Returns the impact on a field of `reader_owner`. `written` is the writer's field with the
    /// same number, if any.
    fn of_same_number(
        &mut self,
        written: Option<&Field>,
        reader: &Field,
        reader_owner: &Message,
    ) -> Impact {
        let mut impact = Impact::None;
        if let Some(writer) = written {
            let fields = WriterReader { writer, reader };
            impact = self.of_encoding(fields);
            if reader_owner.map_entry {
                impact = in_map_entry(impact, fields);
            }
        }

        let is_always_written = written.is_some_and(|written| written.is_required);
        if reader.must_be_set() && !is_always_written {
            return Impact::Refused;
        }
        impact
    }
}

fn fields_by_name(message: &Message) -> HashMap<&str, &Field> {
    let fields = message.fields.iter();
    fields.map(|field| (&*field.name, field)).collect()
}

/// Returns the index of the writer's first field that can be set together with another member of
/// the reader's `oneof`.
pub fn set_with_another(messages: WriterReader<&Message>, oneof: &Oneof) -> Option<u32> {
    let WriterReader { writer, reader } = messages;
    let oneof_of = |index: usize| writer.declared_oneof_of(&writer.fields[index]);

    let numbers = reader.numbers_in(oneof);
    let mut written = numbers.filter_map(|number| writer.position(number));
    let first = written.next()?;
    let mut others = written.peekable();
    others.peek()?;

    let offender = match oneof_of(first) {
        None => first,
        shared => others.find(|index| oneof_of(*index) != shared)?,
    };
    Some(to_u32(offender))
}

/// Returns the types of two fields, if they are messages with the same encoding.
fn used_messages(fields: WriterReader<&Field>) -> Option<WriterReader<MessageId>> {
    if fields.writer.kind != fields.reader.kind {
        return None;
    }
    fields.map(|field| field.target.message()).both()
}
