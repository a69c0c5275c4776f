//! A Protobuf wire format reader that matches protobuf-java.
//!
//! An encoded message is a sequence of records, each with a field number and a value, which
//! [`WireReader`] yields in order. Generated decoders are unsuitable because they differ from
//! protobuf-java, which ignores known fields with an unexpected wire type and rejects nesting
//! deeper than 100 levels.

use crate::model::Result;

/// The maximum nesting depth of messages and groups, matching protobuf-java's default.
const MAX_DEPTH: u32 = 100;

/// A varint stores seven bits per byte, so 64 bits take ten bytes.
const MAX_VARINT_BYTES: u32 = 10;

/// The bit that is set in all bytes of a varint except the last.
pub const CONTINUATION_BIT: u8 = 0x80;

// The wire types, which are the lowest three bits of a tag.
const VARINT: u32 = 0;
const FIXED64: u32 = 1;
const LENGTH_DELIMITED: u32 = 2;
const START_GROUP: u32 = 3;
const END_GROUP: u32 = 4;
const FIXED32: u32 = 5;

const TRUNCATED_NUMBER: &str = "truncated number";

/// Reads the records of one encoded message, in order.
#[derive(Clone)]
pub struct WireReader<'a> {
    bytes: &'a [u8],
    /// The number of bytes consumed.
    offset: usize,
    /// The current nesting depth, which is 0 in the top-level message.
    depth: u32,
}

/// One occurrence of a field in an encoded message. A repeated field may have several.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct WireRecord<'a> {
    pub number: u32,
    pub value: WireValue<'a>,
}

/// The encoded value of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WireValue<'a> {
    Varint(u64),
    Fixed64(u64),
    /// A string, bytes, message or packed list, without the length prefix.
    Bytes(&'a [u8]),
    /// The contents of a group, without its end tag.
    Group(&'a [u8]),
    Fixed32(u64),
}

/// An error caused by malformed wire data.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{problem} at byte {offset}")]
pub struct WireError {
    pub problem: &'static str,
    /// The byte offset, relative to the innermost enclosing message.
    pub offset: usize,
}

/// The decoded tag that precedes each value.
#[derive(Clone, Copy)]
struct WireTag {
    number: u32,
    wire_type: u32,
}

impl<'a> WireReader<'a> {
    pub fn new(bytes: &'a [u8]) -> Self {
        Self {
            bytes,
            offset: 0,
            depth: 0,
        }
    }

    /// Creates a reader for a nested message. Fails if the depth limit is exceeded.
    pub fn nested(&self, bytes: &'a [u8]) -> Result<Self, WireError> {
        if self.depth >= MAX_DEPTH {
            return Err(self.error("messages nested more than 100 deep"));
        }
        Ok(Self {
            bytes,
            offset: 0,
            depth: self.depth + 1,
        })
    }

    /// Reads the next record. Returns `None` at the end of the message.
    #[expect(
        clippy::inline_always,
        reason = "returning its large result for millions of fields is slow"
    )]
    #[inline(always)]
    pub fn next_record(&mut self) -> Result<Option<WireRecord<'a>>, WireError> {
        if self.is_at_end() {
            return Ok(None);
        }

        let tag = self.read_tag()?;
        let value = match tag.wire_type {
            VARINT => WireValue::Varint(self.read_varint()?),
            FIXED64 => WireValue::Fixed64(self.read_fixed(8)?),
            LENGTH_DELIMITED => WireValue::Bytes(self.read_length_delimited()?),
            START_GROUP => WireValue::Group(self.read_group(tag.number)?),
            FIXED32 => WireValue::Fixed32(self.read_fixed(4)?),
            END_GROUP => return Err(self.error("unmatched end-group tag")),
            _ => return Err(self.error("bad wire type")),
        };
        Ok(Some(WireRecord {
            number: tag.number,
            value,
        }))
    }

    /// Returns the remaining records, up to the first malformed one.
    pub fn well_formed_records(mut self) -> impl Iterator<Item = WireRecord<'a>> {
        std::iter::from_fn(move || self.next_record().ok().flatten())
    }

    pub fn is_at_end(&self) -> bool {
        self.offset == self.bytes.len()
    }

    /// Returns the entire message, including bytes already consumed.
    pub fn whole_message(&self) -> &'a [u8] {
        self.bytes
    }

    pub fn position(&self) -> usize {
        self.offset
    }

    /// Returns an error at the current position.
    pub fn error(&self, problem: &'static str) -> WireError {
        WireError {
            problem,
            offset: self.offset,
        }
    }

    #[inline]
    fn read_tag(&mut self) -> Result<WireTag, WireError> {
        #[expect(
            clippy::cast_possible_truncation,
            reason = "the reference runtime truncates tags"
        )]
        let bits = self.read_varint()? as u32;

        let tag = WireTag {
            number: bits >> 3,
            wire_type: bits & 0b111,
        };
        if tag.number == 0 {
            return Err(self.error("invalid field number 0"));
        }
        Ok(tag)
    }

    /// Reads a bare varint, with no tag.
    #[inline]
    pub fn read_varint(&mut self) -> Result<u64, WireError> {
        match self.bytes.get(self.offset) {
            // Fast path: most varints are a single byte.
            Some(&byte) if byte < CONTINUATION_BIT => {
                self.offset += 1;
                Ok(u64::from(byte))
            }
            _ => self.read_long_varint(),
        }
    }

    /// Reads a varint of any length, seven bits at a time, least significant first.
    fn read_long_varint(&mut self) -> Result<u64, WireError> {
        let mut value = 0;
        for index in 0..MAX_VARINT_BYTES {
            let byte = self.read_bytes(1, TRUNCATED_NUMBER)?[0];
            value |= u64::from(byte & !CONTINUATION_BIT) << (7 * index);
            if byte < CONTINUATION_BIT {
                return Ok(value);
            }
        }
        Err(self.error("varint longer than ten bytes"))
    }

    /// Reads a little-endian number of `length` bytes.
    pub fn read_fixed(&mut self, length: u64) -> Result<u64, WireError> {
        let bytes = self.read_bytes(length, TRUNCATED_NUMBER)?;
        let mut value = 0;
        for &byte in bytes.iter().rev() {
            value = (value << 8) | u64::from(byte);
        }
        Ok(value)
    }

    #[inline]
    fn read_length_delimited(&mut self) -> Result<&'a [u8], WireError> {
        // The reference runtime reads lengths as `int32` and rejects negative values. As unsigned
        // values they exceed the input size, so we reject them as well.
        let length = self.read_varint()?;
        self.read_bytes(length, "length exceeds the remaining input")
    }

    /// Reads `length` bytes, failing with `problem` if the input is truncated.
    #[inline]
    fn read_bytes(&mut self, length: u64, problem: &'static str) -> Result<&'a [u8], WireError> {
        let length = usize::try_from(length).unwrap_or(usize::MAX);
        let Some(bytes) = self.bytes[self.offset..].get(..length) else {
            return Err(self.error(problem));
        };
        self.offset += length;
        Ok(bytes)
    }

    /// Reads the group with field number `number`, after its start tag. Returns the contents
    /// without the end tag.
    fn read_group(&mut self, number: u32) -> Result<&'a [u8], WireError> {
        if self.depth >= MAX_DEPTH {
            return Err(self.error("groups nested more than 100 deep"));
        }

        // Groups have no length prefix, so finding the end requires reading every record.
        let group_start = self.offset;
        self.depth += 1;
        while !self.is_at_end() {
            let tag_start = self.offset;
            let tag = self.read_tag()?;
            if tag.wire_type == END_GROUP && tag.number == number {
                self.depth -= 1;
                return Ok(&self.bytes[group_start..tag_start]);
            }

            // Not the end tag, so rewind and skip the whole record.
            self.offset = tag_start;
            self.next_record()?;
        }
        Err(self.error("truncated group"))
    }
}

impl WireValue<'_> {
    /// Decodes one record of a repeated `int32` field, either packed or unpacked. Yields nothing
    /// for other wire types.
    pub fn int32_values(self) -> impl Iterator<Item = Result<i32, WireError>> {
        // A record holds either a single value or a packed list, so at most one of `single` and
        // `packed` is filled in.
        let mut single = None;
        let mut packed = WireReader::new(&[]);
        match self {
            Self::Varint(varint) => single = Some(varint),
            Self::Bytes(list) => packed = WireReader::new(list),
            _ => {}
        }

        std::iter::from_fn(move || {
            if let Some(varint) = single.take() {
                return Some(Ok(to_int32(varint)));
            }
            if packed.is_at_end() {
                return None;
            }
            Some(packed.read_varint().map(to_int32))
        })
    }
}

/// Interprets a varint as an `int32` or enum value.
#[expect(
    clippy::cast_possible_truncation,
    reason = "an int32 is the low 32 bits of its varint"
)]
pub fn to_int32(varint: u64) -> i32 {
    varint as i32
}

/// Iterates over the length-delimited values of field `wanted`, stopping at the first malformed
/// record.
pub fn bytes_fields(message: &[u8], wanted: u32) -> impl Iterator<Item = &[u8]> {
    let records = WireReader::new(message).well_formed_records();
    records.filter_map(move |record| match record.value {
        WireValue::Bytes(bytes) if record.number == wanted => Some(bytes),
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn read_all(bytes: &[u8]) -> Result<Vec<WireRecord<'_>>, WireError> {
        let mut reader = WireReader::new(bytes);
        let mut fields = Vec::new();
        while let Some(field) = reader.next_record()? {
            fields.push(field);
        }
        Ok(fields)
    }

    #[test]
    fn every_wire_type() {
        let bytes = [
            0x08, 0x96, 0x01, // 1: 150
            0x12, 0x02, b'h', b'i', // 2: "hi"
            0x1b, 0x08, 0x01, 0x1c, // 3: group { 1: 1 }
            0x25, 1, 0, 0, 0, // 4: fixed32 1
            0x29, 2, 0, 0, 0, 0, 0, 0, 0, // 5: fixed64 2
        ];
        let records = read_all(&bytes).expect("well formed");
        let fields: Vec<_> = records
            .iter()
            .map(|record| (record.number, record.value))
            .collect();
        assert_eq!(
            fields,
            [
                (1, WireValue::Varint(150)),
                (2, WireValue::Bytes(b"hi")),
                (3, WireValue::Group(&[0x08, 0x01])),
                (4, WireValue::Fixed32(1)),
                (5, WireValue::Fixed64(2)),
            ]
        );
    }

    #[test]
    fn malformed_bytes_have_distinct_errors() {
        for (bytes, problem) in [
            (&[0x08][..], "truncated number"),
            (
                &[
                    0x08, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff,
                ],
                "varint longer than ten bytes",
            ),
            (&[0x12, 0x05, b'h'], "length exceeds the remaining input"),
            (&[0x0c], "unmatched end-group tag"),
            (&[0x0b, 0x14], "unmatched end-group tag"),
            (&[0x0b], "truncated group"),
            (&[0x0e], "bad wire type"),
            (&[0x00], "invalid field number 0"),
        ] {
            assert_eq!(read_all(bytes).expect_err("malformed").problem, problem);
        }
    }

    #[test]
    fn groups_nest_a_hundred_deep_and_no_deeper() {
        let nest = |depth: usize| [vec![0x0b; depth], vec![0x0c; depth]].concat();
        assert!(read_all(&nest(100)).is_ok());
        assert!(read_all(&nest(101)).is_err());
    }
}
