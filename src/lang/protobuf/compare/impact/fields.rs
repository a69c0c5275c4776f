//! Computes the impact of reading one field as another. Nested messages are handled in `messages`.

use std::mem;
use std::ops::RangeInclusive;

use super::Impacts;
use crate::compiler::descriptor::WireType;
use crate::compiler::schema::{DefaultValue, EnumId, Field, Kind, Target};
use crate::model::{Impact, Side, WriterReader};

impl Impacts<'_> {
    /// Returns the worst impact on any value, without descending into messages.
    pub(super) fn of_encoding(&mut self, fields: WriterReader<&Field>) -> Impact {
        let impact = self.of_written_value(fields);

        let may_be_missing = !fields.writer.is_required;
        if may_be_missing && has_other_default(fields) {
            return impact.max(Impact::Misread);
        }
        impact
    }

    fn of_written_value(&mut self, fields: WriterReader<&Field>) -> Impact {
        let WriterReader { writer, reader } = fields;
        let types = fields.map(|field| field.target).versions(self.direction);
        if self.matching.is_enum_and_placeholder(types) {
            // The placeholder has the wire type of a message, but the values are those of the enum.
            let loses_list = writer.is_repeated && !reader.is_repeated;
            return if loses_list {
                Impact::Lost
            } else {
                Impact::None
            };
        }

        let wire_types = fields.map(|field| field.kind.wire_type());
        let are_encoded_alike = wire_types.writer == wire_types.reader;

        if writer.is_packed {
            if reader.is_packable() && are_encoded_alike {
                return self.of_meaning(fields);
            }
            if reader.is_packable() || wire_types.reader == WireType::Length {
                return self.of_misread_list(fields);
            }
        } else if are_encoded_alike {
            return self.of_meaning(fields).max(of_cardinality(fields));
        } else if wire_types.writer == WireType::Length && reader.is_packable() {
            // The reader tries to parse the writer's length-delimited value as a packed list, which
            // can fail.
            return Impact::Refused;
        }

        // The reader skips a record with the wrong wire type as an unknown field.
        if reader.must_be_set() {
            Impact::Refused
        } else {
            Impact::Lost
        }
    }

    /// Returns the impact of reading a packed list as a different length-delimited type.
    fn of_misread_list(&mut self, fields: WriterReader<&Field>) -> Impact {
        let WriterReader { writer, reader } = fields;
        let is_ascii = self
            .range_of(Side::Writer, writer)
            .is_some_and(|range| *range.start() >= 0 && *range.end() < 128);

        let splits_evenly = writer.kind.wire_type() == WireType::Fixed64
            && reader.kind.wire_type() == WireType::Fixed32;
        let accepts_the_bytes = match reader.kind {
            Kind::Bytes => true,
            Kind::String => is_ascii || !reader.utf8_validated,
            _ => false,
        };
        if splits_evenly || accepts_the_bytes {
            Impact::Misread
        } else {
            Impact::Refused
        }
    }

    /// Returns the impact when two fields share a wire type but may interpret the bytes
    /// differently.
    fn of_meaning(&mut self, fields: WriterReader<&Field>) -> Impact {
        match (fields.writer.target, fields.reader.target) {
            (Target::Message(_), Target::Message(_)) => Impact::None,
            (Target::Enum(writer), Target::Enum(reader)) => {
                let outcome = self.of_enum(WriterReader { writer, reader });
                if outcome.ignores_values && fields.reader.must_be_set() {
                    Impact::Refused
                } else {
                    outcome.impact
                }
            }
            _ if fields.writer.kind.wire_type() == WireType::Length => of_bytes(fields),
            _ => self.of_number(fields),
        }
    }

    fn of_number(&mut self, fields: WriterReader<&Field>) -> Impact {
        let WriterReader { writer, reader } = fields;
        if Notation::of(writer.kind) != Notation::of(reader.kind) {
            return Impact::Misread;
        }
        let Some(written) = self.range_of(Side::Writer, writer) else {
            return Impact::None;
        };

        if let Target::Enum(id) = reader.target
            && self.pools.reader[id].closed
        {
            return self.of_number_as_closed_enum(fields, id);
        }
        match self.range_of(Side::Reader, reader) {
            Some(read) if read.start() > written.start() || read.end() < written.end() => {
                Impact::Misread
            }
            _ => Impact::None,
        }
    }

    fn of_number_as_closed_enum(&mut self, fields: WriterReader<&Field>, id: EnumId) -> Impact {
        let known = self.numbers_of(Side::Reader, id);
        match fields.writer.kind {
            Kind::Bool if known.contains(&0) && known.contains(&1) => Impact::None,
            _ if fields.reader.must_be_set() => Impact::Refused,
            // Truncating a 64-bit integer to 32 bits may produce a number that the reader's enum
            // declares.
            Kind::Int64 | Kind::Uint64 => Impact::Misread,
            // A large `uint32` wraps around, and may match a negative enum value.
            Kind::Uint32 if known.first().is_some_and(|number| *number < 0) => Impact::Misread,
            _ => Impact::Lost,
        }
    }

    /// Returns the value range of an integer, bool or enum field, or `None` for other types.
    fn range_of(&mut self, side: Side, field: &Field) -> Option<RangeInclusive<i128>> {
        if let Target::Enum(id) = field.target
            && self.pools.of(side)[id].closed
        {
            let numbers = self.numbers_of(side, id);
            return Some(i128::from(*numbers.first()?)..=i128::from(*numbers.last()?));
        }

        Some(match field.kind {
            Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 | Kind::Enum => {
                i32::MIN.into()..=i32::MAX.into()
            }
            Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => i64::MIN.into()..=i64::MAX.into(),
            Kind::Uint32 | Kind::Fixed32 => 0..=u32::MAX.into(),
            Kind::Uint64 | Kind::Fixed64 => 0..=u64::MAX.into(),
            Kind::Bool => 0..=1,
            _ => return None,
        })
    }
}

/// The binary representation of a number.
#[derive(PartialEq, Eq)]
enum Notation {
    Plain,
    ZigZag,
    FloatingPoint,
}

impl Notation {
    fn of(kind: Kind) -> Self {
        match kind {
            Kind::Sint32 | Kind::Sint64 => Self::ZigZag,
            Kind::Float | Kind::Double => Self::FloatingPoint,
            _ => Self::Plain,
        }
    }
}

/// Returns the impact for two length-delimited fields, at most one of which is a message.
fn of_bytes(fields: WriterReader<&Field>) -> Impact {
    let WriterReader { writer, reader } = fields;
    let reader_checks = reader.kind == Kind::String && reader.utf8_validated;

    match (writer.kind, reader.kind) {
        (Kind::String, Kind::String | Kind::Bytes) if !reader_checks || writer.utf8_validated => {
            Impact::None
        }
        (Kind::Bytes, Kind::Bytes) => Impact::None,
        // Java replaces bytes that are not valid UTF-8.
        (Kind::Bytes | Kind::Message, Kind::Bytes | Kind::String) if !reader_checks => {
            Impact::Misread
        }
        _ => Impact::Refused,
    }
}

/// Returns the impact of a cardinality change between fields with the same wire type.
fn of_cardinality(fields: WriterReader<&Field>) -> Impact {
    let WriterReader { writer, reader } = fields;
    match (writer.is_repeated, reader.is_repeated) {
        // The reader merges messages. For other types, the last value wins.
        (true, false) if writer.kind.is_message() => Impact::Misread,
        (true, false) => Impact::Lost,
        // A map keeps only the last entry for each key.
        (true, true) if reader.is_map && !writer.is_map => Impact::Lost,
        _ => Impact::None,
    }
}

/// Adjusts the impact for a map key or value. A missing key or value is replaced by its default,
/// but an entry with an unknown enum value is dropped.
pub(super) fn in_map_entry(impact: Impact, fields: WriterReader<&Field>) -> Impact {
    let is_unknown_value = matches!(fields.reader.target, Target::Enum(_))
        && fields.writer.kind.wire_type() == WireType::Varint;
    if impact == Impact::Lost && !is_unknown_value {
        Impact::Misread
    } else {
        impact
    }
}

/// Whether an unset field has a different value for the reader than for the writer.
fn has_other_default(fields: WriterReader<&Field>) -> bool {
    let WriterReader { writer, reader } = fields;
    let (Some(written), Some(read)) = (writer.default_value(), reader.default_value()) else {
        return false;
    };

    if let (DefaultValue::String(text), DefaultValue::Bytes(bytes))
    | (DefaultValue::Bytes(bytes), DefaultValue::String(text)) = (written, read)
    {
        return text.as_bytes() != &**bytes;
    }
    match (
        as_integer(writer.kind, written),
        as_integer(reader.kind, read),
    ) {
        (Some(written), Some(read)) => written != read,
        _ => mem::discriminant(written) == mem::discriminant(read) && written != read,
    }
}

/// Converts a default to an integer, if possible. Unsigned defaults are stored bit-cast to signed.
fn as_integer(kind: Kind, default: &DefaultValue) -> Option<i128> {
    Some(match (kind, default) {
        (Kind::Uint32 | Kind::Fixed32, DefaultValue::Int32(value)) => value.cast_unsigned().into(),
        (Kind::Uint64 | Kind::Fixed64, DefaultValue::Int64(value)) => value.cast_unsigned().into(),
        (_, DefaultValue::Int32(value) | DefaultValue::Enum(value)) => (*value).into(),
        (_, DefaultValue::Int64(value)) => (*value).into(),
        (_, DefaultValue::Bool(value)) => (*value).into(),
        _ => return None,
    })
}
