//! What a reader gets if a field is not declared as the writer declared it.

#![expect(
    clippy::disallowed_names,
    clippy::type_complexity,
    reason = "old style, to be replaced"
)]

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::mem;
use std::ops::RangeInclusive;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::descriptor::WireType;
use super::schema::{
    DefaultValue, ElementId, Enum, EnumId, Field, Kind, Message, MessageId, Oneof, Pool, Target,
    is_short_for,
};
use crate::model::{Impact, to_u32};

/// What a comparison has already compared. Changes there are findings of their own, so they do not make another one worse.
#[derive(Debug, Default)]
pub struct AlreadyCompared {
    /// Pairs of messages.
    pub messages: HashSet<[MessageId; 2]>,
    /// Pairs of enums.
    pub enums: HashSet<[EnumId; 2]>,
    /// The reader's enums that a required field uses.
    pub required_enums: HashSet<EnumId>,
    /// Pairs of messages that are not versions of each other, and the fields or methods that use them.
    pub replaced: HashSet<([MessageId; 2], [ElementId; 2])>,
}

/// Finds out what happens to values. Remembers the result for each pair of types that a field asks about. In each pair, the writer
/// comes first and the reader second.
pub struct Impacts<'a> {
    /// The schemas.
    pub pools: [&'a Pool; 2],
    pub compared: AlreadyCompared,
    messages: HashMap<[MessageId; 2], Impact>,
    /// The impact, and whether the reader ignores some values.
    enums: HashMap<[EnumId; 2], (Impact, bool)>,
    /// The numbers of the enums that were needed so far, for each side.
    numbers: [HashMap<EnumId, BTreeSet<i32>>; 2],
    /// Protects against hostile input: how many fields and enum values may still be looked at.
    work_left: usize,
}

impl<'a> Impacts<'a> {
    /// Starts with a new pair of schemas.
    pub fn new(pools: [&'a Pool; 2], compared: AlreadyCompared) -> Self {
        let (messages, enums, numbers) = Default::default();
        Self {
            pools,
            compared,
            messages,
            enums,
            numbers,
            work_left: 10_000_000,
        }
    }

    /// Whether the results are still reliable.
    pub fn is_complete(&self) -> bool {
        self.work_left > 0
    }

    /// Both declarations, if they are fields.
    pub fn fields(&self, [writer, reader]: [Option<ElementId>; 2]) -> Option<[&'a Field; 2]> {
        Some([self.pools[0].field(writer?)?, self.pools[1].field(reader?)?])
    }

    /// Like [`Self::of_field`], for the fields that two declarations refer to.
    pub fn of_declarations(&mut self, declarations: [Option<ElementId>; 2]) -> Impact {
        let Some(fields) = self.fields(declarations) else {
            return Impact::Lost;
        };
        let is_entry = matches!(declarations[1], Some(ElementId::Field(id, ..)) if self.pools[1][id].map_entry);
        if is_entry {
            in_map_entry(self.of_field(fields), fields)
        } else {
            self.of_field(fields)
        }
    }

    /// The reader looks for the value at the new number, where it may find the value of another field. If another field now has the
    /// old number, it gets this field's value.
    pub fn of_moved_field(
        &mut self,
        messages: [&Message; 2],
        [writer, reader]: [&Field; 2],
    ) -> Impact {
        let pairs = [
            messages[1]
                .field(writer.number)
                .map(|other| [writer, other]),
            messages[0]
                .field(reader.number)
                .map(|other| [other, reader]),
        ];
        let impacts = pairs.into_iter().flatten().map(|[writer, reader]| {
            // Messages of different types often parse, with their fields mixed up.
            let are_messages = writer.kind.is_message() && writer.kind == reader.kind;
            let impact = (!are_messages).then(|| self.of_field_itself([writer, reader]));
            impact
                .filter(|it| *it != Impact::None)
                .unwrap_or(Impact::Misread)
        });
        impacts.max().unwrap_or(Impact::Lost)
    }

    /// What readers get for one of the [`unreadable_values`].
    pub fn of_enum_value(&mut self, enums: [EnumId; 2], values: [Option<u32>; 2]) -> Impact {
        let [Some(written), Some(read)] = values else {
            return Impact::Lost;
        };
        let [writer, reader] = [0, 1].map(|side| &self.pools[side][enums[side]]);
        let (written, read) = (
            writer.values[written as usize].number,
            reader.values[read as usize].number,
        );
        // One of the two numbers may belong to another value on the other side.
        let is_taken = self.numbers(1, enums[1]).contains(&written)
            || self.numbers(0, enums[0]).contains(&read);
        if is_taken {
            Impact::Misread
        } else {
            Impact::Lost
        }
    }

    /// The worst outcome for any value of the writer's field that is read as the reader's field.
    pub fn of_field(&mut self, [writer, reader]: [&Field; 2]) -> Impact {
        let inside = used_messages(writer, reader).map(|pair| self.of_message(pair));
        self.of_field_itself([writer, reader])
            .max(inside.unwrap_or(Impact::None))
    }

    /// The worst outcome for any message of the writer's type that is read as the reader's type.
    pub fn of_message(&mut self, pair: [MessageId; 2]) -> Impact {
        let (mut worst, mut queue, mut seen) =
            (Impact::None, vec![pair], HashSet::from_iter([pair]));
        while let Some(current) = queue.pop() {
            if self.compared.messages.contains(&current) {
                continue;
            }
            if let Some(known) = self.messages.get(&current) {
                worst = worst.max(*known);
                continue;
            }
            let pools = self.pools;
            if pools[0].is_incomplete(current[0]) || pools[1].is_incomplete(current[1]) {
                let [was, is] = [&pools[0][current[0]].name, &pools[1][current[1]].name];
                if !is_short_for(was, is) && !is_short_for(is, was) {
                    worst = worst.max(Impact::Lost);
                }
                continue;
            }
            let [writer, reader] =
                [0, 1].map(|side| &pools[side][pools[side].with_extensions(current[side])]);
            let work = 1 + writer.fields.len() + reader.fields.len() + reader.oneofs.len();
            self.work_left = self.work_left.saturating_sub(work);
            if worst == Impact::Refused || !self.is_complete() {
                break;
            }
            let mut oneofs = reader.oneofs.iter().filter(|oneof| !oneof.synthetic);
            if oneofs.any(|oneof| set_with_another(writer, reader, oneof).is_some()) {
                worst = worst.max(Impact::Lost);
            }
            let by_name: LazyCell<HashMap<_, _>, _> =
                LazyCell::new(|| writer.fields.iter().map(|it| (&*it.name, it)).collect());
            for field in &reader.fields {
                let written = writer.field(field.number);
                if written.is_none_or(|it| it.name != field.name)
                    && let Some(moved) = by_name.get(&*field.name)
                {
                    worst = worst.max(self.of_moved_field([writer, reader], [moved, field]));
                }
                if field.must_be_set() && !written.is_some_and(|it| it.is_required) {
                    worst = Impact::Refused;
                }
                let Some(written) = written else { continue };
                let own = self.of_field_itself([written, field]);
                worst = worst.max(if reader.map_entry {
                    in_map_entry(own, [written, field])
                } else {
                    own
                });
                queue.extend(used_messages(written, field).filter(|pair| seen.insert(*pair)));
            }
        }
        self.messages.insert(pair, worst);
        worst
    }

    /// The worst outcome for any value of the writer's enum that is read as the reader's enum, and whether the reader ignores
    /// some values.
    fn of_enum(&mut self, pair: [EnumId; 2]) -> (Impact, bool) {
        if self.compared.enums.contains(&pair) {
            return (Impact::None, false);
        }
        if let Some(known) = self.enums.get(&pair) {
            return *known;
        }
        let problems = unreadable_values(&self.pools[0][pair[0]], &self.pools[1][pair[1]]);
        let ignores_values = problems.iter().any(|[_, read]| read.is_none());
        let impacts = problems
            .into_iter()
            .map(|values| self.of_enum_value(pair, values));
        let found = (impacts.max().unwrap_or(Impact::None), ignores_values);
        self.enums.insert(pair, found);
        found
    }

    /// The numbers of the values of an enum of the writer (0) or the reader (1).
    fn numbers(&mut self, side: usize, id: EnumId) -> &BTreeSet<i32> {
        let values = &self.pools[side][id].values;
        self.numbers[side].entry(id).or_insert_with(|| {
            self.work_left = self.work_left.saturating_sub(values.len());
            values.iter().map(|value| value.number).collect()
        })
    }

    /// The same as [`Self::of_field`], except that the fields of messages are not compared.
    fn of_field_itself(&mut self, [writer, reader]: [&Field; 2]) -> Impact {
        let (sent, read) = (writer.kind.wire_type(), reader.kind.wire_type());
        let missing = if reader.must_be_set() {
            Impact::Refused
        } else {
            Impact::Lost
        };
        let impact = if writer.is_packed {
            match (reader.is_packable(), read) {
                (true, read) if read == sent => self.of_values(writer, reader),
                (true, _) | (false, WireType::Length) => self.of_packed(writer, reader),
                _ => missing,
            }
        } else if sent == read {
            self.of_values(writer, reader)
                .max(Self::of_cardinality(writer, reader))
        } else if sent == WireType::Length && reader.is_packable() {
            // The reader takes the bytes for a packed list.
            Impact::Refused
        } else {
            missing
        };
        let differs_if_unset = !writer.is_required && has_other_default(writer, reader);
        if differs_if_unset {
            impact.max(Impact::Misread)
        } else {
            impact
        }
    }

    /// The bytes of a packed list are read as something else of variable length.
    fn of_packed(&mut self, writer: &Field, reader: &Field) -> Impact {
        let range = self.range(0, writer);
        let is_ascii = range.is_some_and(|range| *range.start() >= 0 && *range.end() < 128);
        match (writer.kind.wire_type(), reader.kind.wire_type()) {
            (WireType::Fixed64, WireType::Fixed32) => Impact::Misread,
            _ if reader.kind == Kind::Bytes => Impact::Misread,
            _ if reader.kind == Kind::String && (!reader.utf8_validated || is_ascii) => {
                Impact::Misread
            }
            _ => Impact::Refused,
        }
    }

    /// Both fields are encoded alike, but one may be a list or a map.
    fn of_cardinality(writer: &Field, reader: &Field) -> Impact {
        match (writer.is_repeated, reader.is_repeated) {
            // The reader merges messages, and keeps the last one of other values.
            (true, false) if writer.kind.is_message() => Impact::Misread,
            (true, false) => Impact::Lost,
            // Of several entries with the same key, a map keeps the last one.
            (true, true) if reader.is_map && !writer.is_map => Impact::Lost,
            _ => Impact::None,
        }
    }

    /// Both fields are encoded alike, but the bytes may mean something else.
    fn of_values(&mut self, writer: &Field, reader: &Field) -> Impact {
        match (writer.target, reader.target) {
            (Target::Message(_), Target::Message(_)) => Impact::None,
            (Target::Enum(written), Target::Enum(read)) => match self.of_enum([written, read]) {
                (_, true) if reader.must_be_set() => Impact::Refused,
                (impact, _) => impact,
            },
            _ => self.of_scalars(writer, reader),
        }
    }

    fn of_scalars(&mut self, writer: &Field, reader: &Field) -> Impact {
        use Kind::{Bool, Bytes, Int64, Message, Sint32, Sint64, String, Uint32, Uint64};
        let notation = |it| {
            (
                matches!(it, Sint32 | Sint64),
                matches!(it, Kind::Float | Kind::Double),
            )
        };
        let is_checked = reader.kind == String && reader.utf8_validated;
        match (writer.kind, reader.kind) {
            (String, String | Bytes) if !is_checked || writer.utf8_validated => Impact::None,
            (Bytes, Bytes) => Impact::None,
            // Java replaces bytes that are not valid UTF-8.
            (Bytes | Message, Bytes | String) if !is_checked => Impact::Misread,
            (String | Bytes | Message, _) => Impact::Refused,
            (written, read) if notation(written) != notation(read) => Impact::Misread,
            (written, _) => {
                let Some(values) = self.range(0, writer) else {
                    return Impact::None;
                };
                match reader.target {
                    Target::Enum(id) if self.pools[1][id].closed => {
                        let known = self.numbers(1, id);
                        match written {
                            Bool if known.contains(&0) && known.contains(&1) => Impact::None,
                            _ if reader.must_be_set() => Impact::Refused,
                            // The upper half is cut off, and what is left may be the number of a value.
                            Int64 | Uint64 => Impact::Misread,
                            // Large numbers turn negative.
                            Uint32 if known.first().is_some_and(|number| *number < 0) => {
                                Impact::Misread
                            }
                            _ => Impact::Lost,
                        }
                    }
                    _ => match self.range(1, reader) {
                        Some(read)
                            if read.start() > values.start() || read.end() < values.end() =>
                        {
                            Impact::Misread
                        }
                        _ => Impact::None,
                    },
                }
            }
        }
    }

    /// The numbers that a field may have; `None` for anything but integers, bools and enums.
    fn range(&mut self, side: usize, field: &Field) -> Option<RangeInclusive<i128>> {
        Some(match field.kind {
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => i32::MIN.into()..=i32::MAX.into(),
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => i64::MIN.into()..=i64::MAX.into(),
            Kind::Uint32 | Kind::Fixed32 => 0..=u32::MAX.into(),
            Kind::Uint64 | Kind::Fixed64 => 0..=u64::MAX.into(),
            Kind::Bool => 0..=1,
            Kind::Enum => match field.target {
                Target::Enum(id) if self.pools[side][id].closed => {
                    let numbers = self.numbers(side, id);
                    i128::from(*numbers.first()?)..=i128::from(*numbers.last()?)
                }
                _ => i32::MIN.into()..=i32::MAX.into(),
            },
            _ => return None,
        })
    }
}

/// The enum values that a reader does not get, in the broker's order (contract, section 2.4): names with another number, all
/// values of an open enum that is read as a closed one, and numbers that a closed enum lacks. Each is the index of the value in the
/// writer's and in the reader's enum, if it is there.
pub fn unreadable_values(writer: &Enum, reader: &Enum) -> Vec<[Option<u32>; 2]> {
    let mut found = renumbered_values(writer, reader);
    if reader.closed && !writer.closed {
        found.push([None, None]);
    } else if reader.closed {
        let readable: HashSet<i32> = reader.values.iter().map(|value| value.number).collect();
        let missing = (0..)
            .zip(&writer.values)
            .filter(|(_, value)| !readable.contains(&value.number));
        let missing = missing
            .sorted_by_key(|(_, it)| it.number)
            .unique_by(|(_, it)| it.number);
        found.extend(missing.map(|(at, _)| [Some(at), None]));
    }
    found
}

fn renumbered_values(writer: &Enum, reader: &Enum) -> Vec<[Option<u32>; 2]> {
    let is_same = |at: usize| {
        let [written, read] =
            [writer, reader].map(|it| it.values.get(at).map(|value| (&value.name, value.number)));
        written == read
    };
    // Most values keep their places, so names are looked up only after the first difference.
    let Some(first) = (0..reader.values.len()).find(|at| !is_same(*at)) else {
        return Vec::new();
    };
    let written: HashMap<&str, u32> = writer
        .values
        .iter()
        .map(|value| &*value.name)
        .zip(0..)
        .collect();
    let changed = (0..)
        .zip(&reader.values)
        .skip(first)
        .filter_map(|(at, value)| {
            let written_at = *written.get(&*value.name)?;
            (writer.values[written_at as usize].number != value.number)
                .then_some([Some(written_at), Some(at)])
        });
    changed.collect()
}

/// The index of the writer's first field that can be set together with another member of the reader's oneof. Synthetic oneofs do
/// not count.
pub fn set_with_another(writer: &Message, reader: &Message, oneof: &Oneof) -> Option<u32> {
    let mut written = reader
        .numbers_in(oneof)
        .filter_map(|number| writer.position(number));
    let (first, second) = (written.next()?, written.next()?);
    let group = |at: usize| {
        writer.fields[at]
            .oneof
            .filter(|oneof| !writer.oneofs[*oneof as usize].synthetic)
    };
    let offender = match group(first) {
        None => Some(first),
        shared => std::iter::once(second)
            .chain(written)
            .find(|at| group(*at) != shared),
    };
    offender.map(to_u32)
}

/// The types of two fields if one is encoded like an enum, and the other cannot be found: it may be an enum, too.
pub fn uncertain_types<'p>(pools: [&'p Pool; 2], fields: [&Field; 2]) -> Option<[&'p str; 2]> {
    let name = |side: usize| match fields[side].target {
        Target::Message(id) => pools[side]
            .is_incomplete(id)
            .then_some(&*pools[side][id].name),
        Target::Enum(id) => Some(&*pools[side][id].name),
        Target::Scalar => {
            (fields[side].kind.wire_type() == WireType::Varint).then(|| fields[side].kind.name())
        }
    };
    (fields[0].kind.is_message() != fields[1].kind.is_message()).then_some([name(0)?, name(1)?])
}

/// The types of two fields, if they are messages with the same encoding.
fn used_messages(writer: &Field, reader: &Field) -> Option<[MessageId; 2]> {
    (writer.kind == reader.kind).then_some([writer.target.message()?, reader.target.message()?])
}

/// A map entry without its key or value has the default. An entry with an unknown enum value is left out.
fn in_map_entry(impact: Impact, [writer, reader]: [&Field; 2]) -> Impact {
    let is_unknown_value =
        matches!(reader.target, Target::Enum(_)) && writer.kind.wire_type() == WireType::Varint;
    if impact == Impact::Lost && !is_unknown_value {
        Impact::Misread
    } else {
        impact
    }
}

/// Whether a field without a value means something else to the reader.
fn has_other_default(writer: &Field, reader: &Field) -> bool {
    match (writer.default_value(), reader.default_value()) {
        (Some(DefaultValue::String(text)), Some(DefaultValue::Bytes(bytes)))
        | (Some(DefaultValue::Bytes(bytes)), Some(DefaultValue::String(text))) => {
            text.as_bytes() != &**bytes
        }
        (Some(written), Some(read)) => {
            match (number(writer.kind, written), number(reader.kind, read)) {
                (Some(written), Some(read)) => written != read,
                _ => mem::discriminant(written) == mem::discriminant(read) && written != read,
            }
        }
        _ => false,
    }
}

/// A default as a number, if it is one. Unsigned ones are stored by their bits.
fn number(kind: Kind, default: &DefaultValue) -> Option<i128> {
    Some(match (kind, default) {
        (Kind::Uint32 | Kind::Fixed32, DefaultValue::Int32(value)) => value.cast_unsigned().into(),
        (Kind::Uint64 | Kind::Fixed64, DefaultValue::Int64(value)) => value.cast_unsigned().into(),
        (_, DefaultValue::Int32(value) | DefaultValue::Enum(value)) => (*value).into(),
        (_, DefaultValue::Int64(value)) => (*value).into(),
        (_, DefaultValue::Bool(value)) => (*value).into(),
        _ => return None,
    })
}
