//! Computes the impact of reading one enum as another.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::Impacts;
use crate::compiler::schema::{Enum, EnumId, Pool, Target};
use crate::model::{Impact, Side, WriterReader};

/// The reason a reader cannot read an enum value. Values are identified by index.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum UnreadableValue {
    /// The same name maps to different numbers.
    Renumbered(WriterReader<u32>),
    /// The writer's enum is open and can hold any number, but the reader's is closed.
    AnyNumber,
    /// The reader's enum is closed and does not declare the number of this writer value.
    Unknown(u32),
}

/// The result of reading one enum as another.
#[derive(Clone, Copy, Debug)]
pub(super) struct EnumOutcome {
    pub(super) impact: Impact,
    /// Whether some values cause the reader to treat the field as unset.
    pub(super) ignores_values: bool,
}

/// Returns the values that the reader cannot read, in the broker's order (contract, section 2.4).
pub fn unreadable_values(enums: WriterReader<&Enum>) -> Vec<UnreadableValue> {
    let WriterReader { writer, reader } = enums;
    let mut unreadable = renumbered_values(enums);
    if !reader.closed {
        return unreadable;
    }
    if !writer.closed {
        unreadable.push(UnreadableValue::AnyNumber);
        return unreadable;
    }

    let known: HashSet<i32> = reader.values.iter().map(|value| value.number).collect();
    let unknown = writer
        .values
        .iter()
        .zip(0..)
        .filter(|(value, _)| !known.contains(&value.number))
        .sorted_by_key(|(value, _)| value.number)
        .unique_by(|(value, _)| value.number);
    unreadable.extend(unknown.map(|(_, index)| UnreadableValue::Unknown(index)));
    unreadable
}

/// Returns the renumbered values, in the reader's declaration order.
fn renumbered_values(enums: WriterReader<&Enum>) -> Vec<UnreadableValue> {
    let WriterReader { writer, reader } = enums;

    // Most values keep their position, so skip the common prefix before looking up names.
    let in_place = writer.values.iter().zip(&reader.values);
    let in_place_count = in_place
        .take_while(|(written, read)| written.number == read.number && written.name == read.name)
        .count();
    if in_place_count == reader.values.len() {
        return Vec::new();
    }

    let written_names = writer.values.iter().map(|value| &*value.name);
    let index_by_name: HashMap<&str, u32> = written_names.zip(0..).collect();

    let mut renumbered = Vec::new();
    for (read, reader_index) in reader.values.iter().zip(0..).skip(in_place_count) {
        if let Some(&writer_index) = index_by_name.get(&*read.name)
            && writer.values[writer_index as usize].number != read.number
        {
            renumbered.push(UnreadableValue::Renumbered(WriterReader {
                writer: writer_index,
                reader: reader_index,
            }));
        }
    }
    renumbered
}

impl Impacts<'_> {
    /// Returns the worst impact of an unreadable value across all fields that use the enum.
    pub fn of_enum_value(&mut self, ids: WriterReader<EnumId>, value: UnreadableValue) -> Impact {
        let impact = self.of_optional_enum_value(ids, value);

        // A reader that does not know the value treats the field as missing.
        let reader = self.pools.reader;
        if impact == Impact::Lost && reader[ids.reader].closed {
            let required = self.required_enums.get_or_init(|| required_enums(reader));
            if required.contains(&ids.reader) {
                return Impact::Refused;
            }
        }
        impact
    }

    fn of_optional_enum_value(
        &mut self,
        ids: WriterReader<EnumId>,
        value: UnreadableValue,
    ) -> Impact {
        let UnreadableValue::Renumbered(indices) = value else {
            return Impact::Lost;
        };
        let written = self.pools.writer[ids.writer].values[indices.writer as usize].number;
        let read = self.pools.reader[ids.reader].values[indices.reader as usize].number;

        // A renumbered value is misread, rather than lost, if either of its numbers belongs to a
        // different value in the other enum.
        if self.numbers_of(Side::Reader, ids.reader).contains(&written)
            || self.numbers_of(Side::Writer, ids.writer).contains(&read)
        {
            Impact::Misread
        } else {
            Impact::Lost
        }
    }

    /// Returns the worst result for any value of the writer's enum.
    pub(super) fn of_enum(&mut self, ids: WriterReader<EnumId>) -> EnumOutcome {
        let mut outcome = EnumOutcome {
            impact: Impact::None,
            ignores_values: false,
        };
        if self.is_reported_elsewhere(ids.map(Target::Enum)) {
            return outcome;
        }
        if let Some(known) = self.enums.get(&ids) {
            return *known;
        }

        for value in unreadable_values(self.pools.get(ids)) {
            outcome.impact = outcome.impact.max(self.of_optional_enum_value(ids, value));
            outcome.ignores_values |= !matches!(value, UnreadableValue::Renumbered(_));
        }
        self.enums.insert(ids, outcome);
        outcome
    }

    /// Returns the numbers declared by an enum, caching the result.
    pub(super) fn numbers_of(&mut self, side: Side, id: EnumId) -> &BTreeSet<i32> {
        let values = &self.pools.of(side)[id].values;
        let known = match side {
            Side::Writer => &mut self.enum_numbers.writer,
            Side::Reader => &mut self.enum_numbers.reader,
        };
        known.entry(id).or_insert_with(|| {
            self.work_left = self.work_left.saturating_sub(values.len());
            values.iter().map(|value| value.number).collect()
        })
    }
}

/// Returns the enums used by required fields.
fn required_enums(pool: &Pool) -> HashSet<EnumId> {
    let mut enums = HashSet::default();
    for field in pool.messages.iter().flat_map(|message| &message.fields) {
        if field.is_required
            && let Target::Enum(id) = field.target
        {
            enums.insert(id);
        }
    }
    enums
}
