//! Decodes an option from a descriptor, producing the same values as parsing its source.
//!
//! The wire format alone does not distinguish messages from strings, or one numeric type from
//! another. Without a definition, values are kept as bytes and unsigned integers.

use std::collections::BTreeMap;

use crate::compiler::descriptor::WireType;
use crate::compiler::descriptor::wire::WireValue::{self, Bytes, Fixed32, Fixed64, Group, Varint};
use crate::compiler::descriptor::wire::{WireReader, to_int32};
use crate::compiler::schema::{Field, Kind};
use crate::compiler::{MAX_OPTION_DEPTH, MAX_OPTION_VALUES};
use crate::lang::protobuf::annotations::options::OptionValue;
use crate::lang::protobuf::annotations::options::definitions::{
    FieldDefinition, MessageDefinition, name_of_encoded,
};
use crate::lang::protobuf::annotations::options::value::ValuesByName;

/// Decodes an option from all of its records. Returns `None` if a record is malformed or a limit is
/// exceeded.
pub(super) fn read(
    records: &[WireValue<'_>],
    definition: Option<FieldDefinition<'_>>,
) -> Option<Vec<OptionValue>> {
    let mut decoder = OptionDecoder {
        depth: 0,
        values_left: MAX_OPTION_VALUES.checked_sub(records.len())?,
    };
    decoder.read_field(records, definition)
}

/// Decodes a single option, enforcing depth and size limits.
struct OptionDecoder {
    /// The current nesting depth.
    depth: usize,
    values_left: usize,
}

impl OptionDecoder {
    /// Reads all records of one field.
    fn read_field(
        &mut self,
        records: &[WireValue<'_>],
        definition: Option<FieldDefinition<'_>>,
    ) -> Option<Vec<OptionValue>> {
        if let Some(definition) = definition
            && let Some(message) = definition.message()
        {
            return self.read_message_field(records, definition.field, message);
        }

        let mut values = Vec::new();
        for &record in records {
            if let Bytes(list) = record
                && let Some(FieldDefinition { field, .. }) = definition
                && field.is_packable()
            {
                let items = self.unpack(list, field.kind.wire_type())?;
                values.extend(items.into_iter().map(|item| scalar(item, definition)));
            } else {
                values.push(scalar(record, definition));
            }
        }
        Some(values)
    }

    /// Reads all records of a message-typed field.
    fn read_message_field(
        &mut self,
        records: &[WireValue<'_>],
        field: &Field,
        message: MessageDefinition<'_>,
    ) -> Option<Vec<OptionValue>> {
        let mut values = Vec::new();
        let mut parts = Vec::new();
        for &record in records {
            match record {
                Bytes(bytes) | Group(bytes) => parts.push(bytes),
                _ => values.push(OptionValue::malformed(scalar(record, None))),
            }
        }

        if field.is_repeated {
            for part in parts {
                values.push(self.read_message(&[part], message)?);
            }
        } else if !parts.is_empty() {
            // The records of a singular field are merged into one message.
            values.push(self.read_message(&parts, message)?);
        }
        Some(values)
    }

    /// Decodes a message that may be split across several `parts`. Returns `None` if it is
    /// malformed or exceeds a limit.
    fn read_message(
        &mut self,
        parts: &[&[u8]],
        message: MessageDefinition<'_>,
    ) -> Option<OptionValue> {
        if self.depth >= MAX_OPTION_DEPTH {
            return None;
        }

        let mut by_number: BTreeMap<u32, Vec<WireValue<'_>>> = BTreeMap::new();
        for part in parts {
            let mut reader = WireReader::new(part);
            while let Some(record) = reader.next_record().ok()? {
                self.count_value()?;
                by_number
                    .entry(record.number)
                    .or_default()
                    .push(record.value);
            }
        }

        self.depth += 1;
        let mut fields = ValuesByName::new();
        for (number, records) in by_number {
            let field = message.by_number(number);
            let values = self.read_field(&records, field)?;
            fields
                .entry(name_of_encoded(number, field))
                .or_default()
                .extend(values);
        }
        self.depth -= 1;
        Some(OptionValue::from_fields(fields))
    }

    /// Splits a packed list into its items.
    fn unpack(&mut self, list: &[u8], wire_type: WireType) -> Option<Vec<WireValue<'static>>> {
        let mut reader = WireReader::new(list);
        let mut items = Vec::new();
        while !reader.is_at_end() {
            self.count_value()?;
            items.push(match wire_type {
                WireType::Fixed32 => Fixed32(reader.read_fixed(4).ok()?),
                WireType::Fixed64 => Fixed64(reader.read_fixed(8).ok()?),
                _ => Varint(reader.read_varint().ok()?),
            });
        }
        Some(items)
    }

    /// Counts one decoded value toward the size limit. Returns `None` if the limit is exceeded.
    fn count_value(&mut self) -> Option<()> {
        self.values_left = self.values_left.checked_sub(1)?;
        Some(())
    }
}

/// Reads a value that is not known to be a message.
fn scalar(record: WireValue<'_>, definition: Option<FieldDefinition<'_>>) -> OptionValue {
    let bits = match record {
        Bytes(bytes) | Group(bytes) => return OptionValue::Text(bytes.to_vec()),
        Varint(bits) | Fixed32(bits) | Fixed64(bits) => bits,
    };
    let Some(definition) = definition else {
        return OptionValue::Word(bits.to_string());
    };

    let word = match definition.field.kind {
        Kind::Float => f32::from_bits(to_int32(bits).cast_unsigned()).to_string(),
        Kind::Double => f64::from_bits(bits).to_string(),
        Kind::Sint32 | Kind::Sint64 => unzigzag(bits).to_string(),
        Kind::Int64 | Kind::Sfixed64 => bits.cast_signed().to_string(),
        Kind::Int32 | Kind::Sfixed32 | Kind::Enum => to_int32(bits).to_string(),
        _ => bits.to_string(),
    };
    OptionValue::Word(definition.usual_spelling(&word).unwrap_or(word))
}

/// Decodes an `sint32` or `sint64`, whose lowest bit is its sign.
fn unzigzag(bits: u64) -> i64 {
    ((bits >> 1) ^ (bits & 1).wrapping_neg()).cast_signed()
}
