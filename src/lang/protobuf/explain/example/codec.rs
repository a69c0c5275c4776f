//! Decodes messages with the writer's or the reader's schema.
//!
//! prost-reflect does the decoding. This module compensates for its differences from the usual
//! Protobuf runtimes.

use std::borrow::Cow;

use prost_reflect::prost::encoding;
use prost_reflect::{DynamicMessage, MessageDescriptor, ReflectMessage as _, Value};

use super::descriptor::{describe, nested_fields};
use super::evidence::{MatchBy, PooledMessage, ProtobufEvidence};
use crate::compiler::descriptor::WireType;
use crate::compiler::descriptor::wire::{CONTINUATION_BIT, WireReader, WireRecord, WireValue};
use crate::compiler::schema::{Field, MessageId, Pool, Target};

/// The writer's or the reader's schema, reduced to the declarations needed for an example.
pub(super) struct Codec<'a> {
    pub(super) pool: &'a Pool,
    /// The outermost message of the example.
    pub(super) root: MessageId,
    /// The prost-reflect descriptor of the root message.
    pub(super) descriptor: MessageDescriptor,
    /// The root message's fields that appear in the example.
    pub(super) fields: Vec<&'a Field>,
    /// Whether the example involves a map field in both the writer's and the reader's schema.
    pub(super) is_map_on_both_sides: bool,
}

impl<'a> Codec<'a> {
    /// Creates the codec for `side`, the writer or the reader of `evidence`. Returns `None` if
    /// prost-reflect rejects the declarations.
    pub(super) fn new(evidence: &ProtobufEvidence, side: &'a PooledMessage) -> Option<Self> {
        let fields = evidence.fields_in(side);
        let descriptor = describe(&side.pool, side.id, &fields)?;

        let has_map = |side| evidence.fields_in(side).iter().any(|field| field.is_map);
        let is_map_on_both_sides = has_map(&evidence.writer) && has_map(&evidence.reader);

        Some(Self {
            pool: &side.pool,
            root: side.id,
            descriptor,
            fields,
            is_map_on_both_sides,
        })
    }

    /// Returns the fields included in the descriptor of `message`, whose type is `id`. The root
    /// message includes only the example's fields.
    pub(super) fn fields_of(&self, message: &DynamicMessage, id: MessageId) -> Vec<&'a Field> {
        if message.descriptor() == self.descriptor {
            self.fields.clone()
        } else {
            nested_fields(self.pool, id)
        }
    }

    /// Decodes `bytes` as the root message. Returns `None` if a reader would reject them.
    pub(super) fn decode(&self, bytes: &[u8]) -> Option<DynamicMessage> {
        let bytes = self.without_unknown_records(&self.fields, bytes)?;
        let message = DynamicMessage::decode(self.descriptor.clone(), bytes.as_slice()).ok()?;
        if !self.has_required_fields(&message) {
            return None;
        }
        Some(message)
    }

    /// Whether all required fields of a root message are set. An unknown value of a closed enum is
    /// treated as missing.
    pub(super) fn has_required_fields(&self, message: &DynamicMessage) -> bool {
        for field in self.fields.iter().filter(|field| field.must_be_set()) {
            let Some(value) = value_if_set(message, field) else {
                return false;
            };
            if self.value_content(field, &value, MatchBy::Number).is_none() {
                return false;
            }
        }
        true
    }

    /// Copies an encoded message, recursively dropping records that none of `fields` can read.
    /// Returns `None` if the bytes are malformed.
    ///
    /// Other runtimes skip a record with the wrong wire type as an unknown field. prost rejects the
    /// whole message instead, so those records have to be removed first.
    fn without_unknown_records(&self, fields: &[&Field], bytes: &[u8]) -> Option<Vec<u8>> {
        let mut output = Vec::new();
        let mut reader = WireReader::new(bytes);
        while !reader.is_at_end() {
            let start = reader.position();
            let Ok(Some(WireRecord { number, value })) = reader.next_record() else {
                return None;
            };
            let whole_record = &bytes[start..reader.position()];

            let Some(field) = fields.iter().find(|field| wire_number(field) == number) else {
                continue;
            };
            if !accepts_wire_type(field, value) {
                continue;
            }

            match (value, field.target) {
                (WireValue::Bytes(nested), Target::Message(id)) => {
                    let filtered = self.filter_nested_message(id, nested)?;
                    encoding::bytes::encode(number, &filtered, &mut output);
                }
                (WireValue::Group(nested), Target::Message(id)) => {
                    let tags = GroupTags::find(whole_record, nested.len())?;
                    output.extend(tags.start);
                    output.extend(self.filter_nested_message(id, nested)?);
                    output.extend(tags.end);
                }
                _ => output.extend(whole_record),
            }
        }
        Some(output)
    }

    fn filter_nested_message(&self, id: MessageId, bytes: &[u8]) -> Option<Vec<u8>> {
        self.without_unknown_records(&nested_fields(self.pool, id), bytes)
    }
}

/// The encoded tags before and after the contents of a group.
struct GroupTags<'a> {
    start: &'a [u8],
    end: &'a [u8],
}

impl<'a> GroupTags<'a> {
    /// Extracts the tags from a group record whose contents are `contents_length` bytes long.
    /// Returns `None` if the record does not start with a tag.
    fn find(record: &'a [u8], contents_length: usize) -> Option<Self> {
        // A tag is a varint, so it ends at the first byte without a continuation bit.
        let last_byte_of_tag = record.iter().position(|byte| *byte < CONTINUATION_BIT)?;
        let (start, rest) = record.split_at(last_byte_of_tag + 1);
        let end = &rest[contents_length..];
        Some(Self { start, end })
    }
}

/// Whether `field` accepts the wire type of `value`, either as a single value or as a packed list.
fn accepts_wire_type(field: &Field, value: WireValue<'_>) -> bool {
    let sent = match value {
        WireValue::Varint(_) => WireType::Varint,
        WireValue::Fixed64(_) => WireType::Fixed64,
        WireValue::Bytes(_) => WireType::Length,
        WireValue::Group(_) => WireType::Group,
        WireValue::Fixed32(_) => WireType::Fixed32,
    };
    let is_packed_list = sent == WireType::Length && field.is_packable();
    sent == field.kind.wire_type() || is_packed_list
}

pub(super) fn value_if_set<'a>(
    message: &'a DynamicMessage,
    field: &Field,
) -> Option<Cow<'a, Value>> {
    if !message.has_field_by_number(wire_number(field)) {
        return None;
    }
    value_or_default(message, field)
}

/// Returns the value of a field, or its default if unset. Returns `None` if the message's
/// descriptor omits the field.
pub(super) fn value_or_default<'a>(
    message: &'a DynamicMessage,
    field: &Field,
) -> Option<Cow<'a, Value>> {
    message.get_field_by_number(wire_number(field))
}

/// Returns the field number as a `u32`, as used by the wire format and prost-reflect.
pub(super) fn wire_number(field: &Field) -> u32 {
    field.number.cast_unsigned()
}
