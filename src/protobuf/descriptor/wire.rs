//! The Protobuf wire format, read as protobuf-java reads it.
//!
//! [`WireReader`] yields the fields of one message in order. Generated decoders behave differently: the reference runtime
//! ignores known fields with an unexpected wire type, and rejects messages and groups that are nested more than 100
//! levels deep.

/// How deep messages and groups may nest. This is the default limit of protobuf-java.
const MAX_DEPTH: u32 = 100;

const TRUNCATED_NUMBER: &str = "the bytes end inside a number";

/// The encoded value of a field.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum WireValue<'a> {
    Varint(u64),
    Fixed64(u64),
    Bytes(&'a [u8]),
    /// The contents of a group without its end tag.
    Group(&'a [u8]),
    Fixed32(u64),
}

impl WireValue<'_> {
    /// The values in one record of a repeated `int32` field, packed or not.
    pub fn numbers(self) -> impl Iterator<Item = Result<i32, WireError>> {
        let single = if let Self::Varint(number) = self {
            Some(Ok(number))
        } else {
            None
        };
        let mut rest = WireReader::new(if let Self::Bytes(packed) = self {
            packed
        } else {
            &[]
        });
        let packed = std::iter::from_fn(move || (!rest.is_at_end()).then(|| rest.varint()));
        single
            .into_iter()
            .chain(packed)
            .map(|number| number.map(to_int32))
    }
}

/// The value of an `int32` or enum.
#[expect(
    clippy::cast_possible_truncation,
    reason = "an int32 is the low 32 bits of its varint"
)]
pub fn to_int32(varint: u64) -> i32 {
    varint as i32
}

/// The values of a repeated field with strings or messages, up to the first malformed byte.
pub fn bytes_fields(message: &[u8], wanted: u32) -> impl Iterator<Item = &[u8]> {
    WireReader::new(message)
        .well_formed()
        .filter_map(move |(number, value)| match value {
            WireValue::Bytes(bytes) if number == wanted => Some(bytes),
            _ => None,
        })
}

/// Why bytes are not an encoded message.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{what} at byte {at}")]
pub struct WireError {
    /// What is wrong with the bytes.
    pub what: &'static str,
    /// The position of the error in the innermost message that contains it.
    pub at: usize,
}

/// Iterates over the fields of one message.
#[derive(Clone)]
pub struct WireReader<'a> {
    bytes: &'a [u8],
    at: usize,
    depth: u32,
}

impl<'a> WireReader<'a> {
    /// The fields of a top-level message.
    pub fn new(bytes: &'a [u8]) -> Self {
        Self {
            bytes,
            at: 0,
            depth: 0,
        }
    }

    /// The fields of a message that is nested in this one.
    pub fn nested(&self, bytes: &'a [u8]) -> Result<Self, WireError> {
        if self.depth >= MAX_DEPTH {
            return Err(self.error("messages nested more than 100 deep"));
        }
        Ok(Self {
            bytes,
            at: 0,
            depth: self.depth + 1,
        })
    }

    /// The number and value of the next field.
    #[expect(
        clippy::inline_always,
        reason = "returning its large result for millions of fields is slow"
    )]
    #[inline(always)]
    pub fn next(&mut self) -> Result<Option<(u32, WireValue<'a>)>, WireError> {
        if self.is_at_end() {
            return Ok(None);
        }
        let (number, wire) = self.tag()?;
        let value = match wire {
            0 => WireValue::Varint(self.varint()?),
            1 => WireValue::Fixed64(self.fixed(8)?),
            2 => WireValue::Bytes(self.delimited()?),
            3 => WireValue::Group(self.group(number)?),
            5 => WireValue::Fixed32(self.fixed(4)?),
            4 => return Err(self.error("a group ends without a start")),
            _ => return Err(self.error("bad wire type")),
        };
        Ok(Some((number, value)))
    }

    /// The remaining fields, up to the first malformed one.
    pub fn well_formed(mut self) -> impl Iterator<Item = (u32, WireValue<'a>)> {
        std::iter::from_fn(move || self.next().ok()?)
    }

    /// Whether all bytes were read.
    pub fn is_at_end(&self) -> bool {
        self.at == self.bytes.len()
    }

    /// How many bytes were read.
    pub fn position(&self) -> usize {
        self.at
    }

    fn error(&self, what: &'static str) -> WireError {
        WireError { what, at: self.at }
    }

    #[inline]
    fn tag(&mut self) -> Result<(u32, u32), WireError> {
        #[expect(
            clippy::cast_possible_truncation,
            reason = "the reference runtime truncates tags"
        )]
        let tag = self.varint()? as u32;
        if tag >> 3 == 0 {
            Err(self.error("a field has the number 0"))
        } else {
            Ok((tag >> 3, tag & 7))
        }
    }

    /// Reads a number without a tag.
    #[inline]
    pub fn varint(&mut self) -> Result<u64, WireError> {
        match self.bytes.get(self.at) {
            // Most numbers have one byte.
            Some(&byte) if byte < 0x80 => {
                self.at += 1;
                Ok(u64::from(byte))
            }
            _ => self.long_varint(),
        }
    }

    fn long_varint(&mut self) -> Result<u64, WireError> {
        let mut value = 0u64;
        for shift in (0..70).step_by(7) {
            let byte = self.take(1, TRUNCATED_NUMBER)?[0];
            value |= u64::from(byte & 0x7f) << shift;
            if byte < 0x80 {
                return Ok(value);
            }
        }
        Err(self.error("a number has more than ten bytes"))
    }

    fn fixed(&mut self, length: u64) -> Result<u64, WireError> {
        Ok(self
            .take(length, TRUNCATED_NUMBER)?
            .iter()
            .rfold(0, |value, byte| value << 8 | u64::from(*byte)))
    }

    /// Reads some bytes. `what` is the error if there are fewer.
    #[inline]
    fn take(&mut self, length: u64, what: &'static str) -> Result<&'a [u8], WireError> {
        let bytes = usize::try_from(length)
            .ok()
            .and_then(|length| self.bytes[self.at..].get(..length));
        let bytes = bytes.ok_or(self.error(what))?;
        self.at += bytes.len();
        Ok(bytes)
    }

    #[inline]
    fn delimited(&mut self) -> Result<&'a [u8], WireError> {
        let length = self.varint()?;
        // The reference runtime reads lengths as 32-bit integers and rejects negative ones. Here, those are simply too long.
        self.take(length, "a length goes past the end")
    }

    /// Reads the contents of a group and its end tag.
    fn group(&mut self, number: u32) -> Result<&'a [u8], WireError> {
        if self.depth >= MAX_DEPTH {
            return Err(self.error("groups nested more than 100 deep"));
        }
        let start = self.at;
        self.depth += 1;
        while !self.is_at_end() {
            let end = self.at;
            if self.tag()? == (number, 4) {
                self.depth -= 1;
                return Ok(&self.bytes[start..end]);
            }
            self.at = end;
            self.next()?;
        }
        Err(self.error("the bytes end inside a group"))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn all(bytes: &[u8]) -> Result<Vec<(u32, WireValue<'_>)>, WireError> {
        let mut fields = WireReader::new(bytes);
        let mut out = Vec::new();
        while let Some((number, value)) = fields.next()? {
            out.push((number, value));
        }
        Ok(out)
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
        assert_eq!(
            all(&bytes).expect("well formed"),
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
        for (bytes, what) in [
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
            assert_eq!(all(bytes).expect_err("malformed").what, what);
        }
    }

    #[test]
    fn groups_nest_a_hundred_deep_and_no_deeper() {
        let nest = |depth: usize| [vec![0x0b; depth], vec![0x0c; depth]].concat();
        assert!(all(&nest(100)).is_ok());
        assert!(all(&nest(101)).is_err());
    }
}
