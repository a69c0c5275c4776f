//! The Protobuf wire format, read as protobuf-java reads it.
//!
//! An encoded message is a sequence of records, each with a field number and a value.
//! [`WireReader`] yields them in order. It exists because generated decoders behave differently
//! from protobuf-java, which ignores known fields with an unexpected wire type, and rejects
//! messages and groups that are nested more than 100 levels deep.

use crate::model::Result;

/// How deep messages and groups may nest. This is the default limit of protobuf-java.
const MAX_DEPTH: u32 = 100;

/// A varint has seven bits in each byte, so 64 bits need ten bytes.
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

const TRUNCATED_NUMBER: &str = "the bytes end inside a number";

/// Reads the records of one encoded message, in order.
#[derive(Clone)]
pub struct WireReader<'a> {
    bytes: &'a [u8],
    /// How many of the bytes were read.
    offset: usize,
    /// How many messages and groups are around the next record, not counting the outermost.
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
    /// A string, bytes, a message or a packed list, without its length.
    Bytes(&'a [u8]),
    /// The contents of a group, without its end tag.
    Group(&'a [u8]),
    Fixed32(u64),
}

/// Why bytes are not an encoded message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{problem} at byte {offset}")]
pub struct WireError {
    /// What is wrong with the bytes.
    pub problem: &'static str,
    /// The position of the error in the innermost message that contains it.
    pub offset: usize,
}

/// What comes before the value of a field.
#[derive(Clone, Copy)]
struct WireTag {
    number: u32,
    wire_type: u32,
}

impl<'a> WireReader<'a> {
    /// Starts to read a top-level message.
    pub fn new(bytes: &'a [u8]) -> Self {
        Self {
            bytes,
            offset: 0,
            depth: 0,
        }
    }

    /// Starts to read a message that is the value of a field of this one. Fails if that is nested
    /// too deeply.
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
            END_GROUP => return Err(self.error("a group ends without a start")),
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

    /// Whether all bytes were read.
    pub fn is_at_end(&self) -> bool {
        self.offset == self.bytes.len()
    }

    /// Returns all bytes of the message, including those that were already read.
    pub fn whole_message(&self) -> &'a [u8] {
        self.bytes
    }

    /// How many bytes were read.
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
            return Err(self.error("a field has the number 0"));
        }
        Ok(tag)
    }

    /// Reads a number of variable length that has no tag before it.
    #[inline]
    pub fn read_varint(&mut self) -> Result<u64, WireError> {
        match self.bytes.get(self.offset) {
            // Most numbers have one byte.
            Some(&byte) if byte < CONTINUATION_BIT => {
                self.offset += 1;
                Ok(u64::from(byte))
            }
            _ => self.read_long_varint(),
        }
    }

    /// Reads a varint of any length. Each byte has seven bits of it, the lowest ones first.
    fn read_long_varint(&mut self) -> Result<u64, WireError> {
        let mut value = 0;
        for index in 0..MAX_VARINT_BYTES {
            let byte = self.read_bytes(1, TRUNCATED_NUMBER)?[0];
            value |= u64::from(byte & !CONTINUATION_BIT) << (7 * index);
            if byte < CONTINUATION_BIT {
                return Ok(value);
            }
        }
        Err(self.error("a number has more than ten bytes"))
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

    /// Reads a length, and then that many bytes.
    #[inline]
    fn read_length_delimited(&mut self) -> Result<&'a [u8], WireError> {
        // The reference runtime reads lengths as 32-bit integers and rejects negative ones. Read
        // as unsigned numbers, such lengths go past the end, so they are rejected here, too.
        let length = self.read_varint()?;
        self.read_bytes(length, "a length goes past the end")
    }

    /// Reads `length` bytes. If there are fewer, `problem` is the error.
    #[inline]
    fn read_bytes(&mut self, length: u64, problem: &'static str) -> Result<&'a [u8], WireError> {
        let length = usize::try_from(length).unwrap_or(usize::MAX);
        let Some(bytes) = self.bytes[self.offset..].get(..length) else {
            return Err(self.error(problem));
        };
        self.offset += length;
        Ok(bytes)
    }

    /// Reads the rest of the group with the field number `number`, whose start tag was just read.
    /// Returns its contents without the end tag.
    fn read_group(&mut self, number: u32) -> Result<&'a [u8], WireError> {
        if self.depth >= MAX_DEPTH {
            return Err(self.error("groups nested more than 100 deep"));
        }

        // A group has no length, so its end is only found by reading all records in it.
        let group_start = self.offset;
        self.depth += 1;
        while !self.is_at_end() {
            let tag_start = self.offset;
            let tag = self.read_tag()?;
            if tag.wire_type == END_GROUP && tag.number == number {
                self.depth -= 1;
                return Ok(&self.bytes[group_start..tag_start]);
            }

            // The tag starts a record inside the group. Go back, and skip that whole record.
            self.offset = tag_start;
            self.next_record()?;
        }
        Err(self.error("the bytes end inside a group"))
    }
}

impl WireValue<'_> {
    /// Returns the numbers in one record of a repeated `int32` field: a single one, or a packed
    /// list. Records of other wire types have none.
    pub fn int32_values(self) -> impl Iterator<Item = Result<i32, WireError>> {
        // At most one of these two yields anything.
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

/// Returns the value that a varint has in a field of the type `int32`, or of an enum.
#[expect(
    clippy::cast_possible_truncation,
    reason = "an int32 is the low 32 bits of its varint"
)]
pub fn to_int32(varint: u64) -> i32 {
    varint as i32
}

/// Returns the strings or messages that an encoded message has in the field with the number
/// `wanted`, up to the first malformed byte.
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
            (&[0x08][..], "the bytes end inside a number"),
            (
                &[
                    0x08, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff, 0xff,
                ],
                "a number has more than ten bytes",
            ),
            (&[0x12, 0x05, b'h'], "a length goes past the end"),
            (&[0x0c], "a group ends without a start"),
            (&[0x0b, 0x14], "a group ends without a start"),
            (&[0x0b], "the bytes end inside a group"),
            (&[0x0e], "bad wire type"),
            (&[0x00], "a field has the number 0"),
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
