//! Reads messages with the writer's or the reader's schema.
//!
//! prost-reflect does the decoding. This module makes up for the ways in which it differs from the
//! runtimes that programs use.

use std::borrow::Cow;

use prost_reflect::prost::encoding;
use prost_reflect::{DynamicMessage, MessageDescriptor, ReflectMessage as _, Value};

use super::descriptor::{describe, nested_fields};
use super::evidence::{MatchBy, PooledMessage, ProtobufEvidence};
use crate::lang::protobuf::descriptor::WireType;
use crate::lang::protobuf::descriptor::wire::{
    CONTINUATION_BIT, WireReader, WireRecord, WireValue,
};
use crate::lang::protobuf::schema::{Field, MessageId, Pool, Target};

/// The schema of the writer or of the reader, reduced to the declarations that an example needs.
pub(super) struct Codec<'a> {
    pub(super) pool: &'a Pool,
    /// The outermost message of the example.
    pub(super) root: MessageId,
    /// The root message as prost-reflect knows it.
    pub(super) descriptor: MessageDescriptor,
    /// The fields of the root message that the example is about.
    pub(super) fields: Vec<&'a Field>,
    /// Whether one of these fields is a map, for the writer as well as for the reader.
    pub(super) is_map_on_both_sides: bool,
}

impl<'a> Codec<'a> {
    /// Returns the codec for `side`, which is the writer or the reader of `evidence`. Returns
    /// `None` if prost-reflect does not accept its declarations.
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

    /// Returns the fields that are described for `message`, which has the type `id`. For the root
    /// message, these are only the fields that the example is about.
    pub(super) fn fields_of(&self, message: &DynamicMessage, id: MessageId) -> Vec<&'a Field> {
        if message.descriptor() == self.descriptor {
            self.fields.clone()
        } else {
            nested_fields(self.pool, id)
        }
    }

    /// Returns the root message that a reader gets from the bytes, or `None` if it rejects them.
    pub(super) fn decode(&self, bytes: &[u8]) -> Option<DynamicMessage> {
        let bytes = self.without_unknown_records(&self.fields, bytes)?;
        let message = DynamicMessage::decode(self.descriptor.clone(), bytes.as_slice()).ok()?;
        if !self.has_required_fields(&message) {
            return None;
        }
        Some(message)
    }

    /// Whether all required fields of a root message are set. A number that a closed enum does not
    /// contain counts as missing.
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

    /// Copies an encoded message, but only the records that one of `fields` can read, also inside
    /// nested messages. Returns `None` if the bytes are malformed.
    ///
    /// Real readers skip a record whose wire type does not fit its field, like an unknown field.
    /// prost would reject the whole message instead, so it must not see such records.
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

    /// Calls [`Self::without_unknown_records`] for a nested message of the type `id`.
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
    /// Finds the tags in the record of a group, which has `contents_length` bytes between them.
    /// Returns `None` if it does not start with a tag.
    fn find(record: &'a [u8], contents_length: usize) -> Option<Self> {
        // A tag is a varint, so it ends with the first byte that lacks the continuation bit.
        let last_byte_of_tag = record.iter().position(|byte| *byte < CONTINUATION_BIT)?;
        let (start, rest) = record.split_at(last_byte_of_tag + 1);
        let end = &rest[contents_length..];
        Some(Self { start, end })
    }
}

/// Whether a field reads a value that is encoded like this, alone or as a packed list.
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

/// Returns the value of a field, or `None` if it is not set.
pub(super) fn value_if_set<'a>(
    message: &'a DynamicMessage,
    field: &Field,
) -> Option<Cow<'a, Value>> {
    if !message.has_field_by_number(wire_number(field)) {
        return None;
    }
    value_or_default(message, field)
}

/// Returns the value of a field, or its default if it is not set. Returns `None` if the descriptor
/// of the message leaves the field out.
pub(super) fn value_or_default<'a>(
    message: &'a DynamicMessage,
    field: &Field,
) -> Option<Cow<'a, Value>> {
    message.get_field_by_number(wire_number(field))
}

/// Returns the number of a field, in the type that the wire format and prost-reflect use.
pub(super) fn wire_number(field: &Field) -> u32 {
    field.number.cast_unsigned()
}
