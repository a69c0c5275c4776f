//! Reads messages with the writer's or the reader's schema.
//!
//! prost-reflect does the decoding. This module makes up for the ways in which it differs from the
//! runtimes that programs use.

use std::borrow::Cow;

use prost_reflect::prost::encoding;
use prost_reflect::{DynamicMessage, MessageDescriptor, ReflectMessage as _, Value};

use super::content::MatchBy;
use super::descriptor::{describe, nested_fields};
use super::evidence::{PooledMessage, ProtobufEvidence};
use crate::protobuf::descriptor::WireType;
use crate::protobuf::descriptor::wire::{CONTINUATION_BIT, WireReader, WireRecord, WireValue};
use crate::protobuf::schema::{Field, MessageId, Pool, Target};

/// The schema of the writer or of the reader, reduced to what matters for an example.
pub(super) struct Codec<'a> {
    pub(super) pool: &'a Pool,
    /// The outermost message of the example.
    pub(super) root: MessageId,
    /// The root message as prost-reflect knows it.
    pub(super) descriptor: MessageDescriptor,
    /// The fields of the root message that matter.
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

        let has_map = |side| evidence.fields_in(side).iter().any(|field| field.map);
        let is_map_on_both_sides = has_map(&evidence.writer) && has_map(&evidence.reader);

        Some(Self {
            pool: &side.pool,
            root: side.id,
            descriptor,
            fields,
            is_map_on_both_sides,
        })
    }

    /// Returns the fields that matter in `message`, which has the type `id`. The root message has
    /// fewer of them than a nested message of the same type.
    pub(super) fn fields_of(&self, message: &DynamicMessage, id: MessageId) -> Vec<&'a Field> {
        if message.descriptor() == self.descriptor {
            self.fields.clone()
        } else {
            nested_fields(self.pool, id)
        }
    }

    /// Returns the root message that a reader gets from the bytes, or `None` if it refuses them.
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
        self.fields
            .iter()
            .filter(|field| field.must_be_set())
            .all(|field| {
                value_if_set(message, field).is_some_and(|value| {
                    self.value_content(field, &value, MatchBy::Number).is_some()
                })
            })
    }

    /// Copies an encoded message, but only the records that one of `fields` can read, also inside
    /// nested messages. Returns `None` if the bytes are malformed.
    ///
    /// Runtimes treat a record of another wire type as an unknown field, but prost would refuse the
    /// whole message.
    fn without_unknown_records(&self, fields: &[&Field], bytes: &[u8]) -> Option<Vec<u8>> {
        let mut known = Vec::new();
        let mut records = WireReader::new(bytes);
        while !records.is_at_end() {
            let start = records.position();
            let WireRecord { number, value } = records.next_field().ok()??;
            let record = &bytes[start..records.position()];

            let Some(field) = fields.iter().find(|field| wire_number(field) == number) else {
                continue;
            };
            if !accepts_wire_type(field, value) {
                continue;
            }

            match (value, field.target) {
                (WireValue::Bytes(contents), Target::Message(id)) => {
                    let inner_fields = nested_fields(self.pool, id);
                    let known_contents = self.without_unknown_records(&inner_fields, contents)?;
                    encoding::bytes::encode(number, &known_contents, &mut known);
                }
                (WireValue::Group(contents), Target::Message(id)) => {
                    let inner_fields = nested_fields(self.pool, id);
                    let known_contents = self.without_unknown_records(&inner_fields, contents)?;
                    copy_group(record, contents, &known_contents, &mut known)?;
                }
                _ => known.extend(record),
            }
        }
        Some(known)
    }
}

/// Appends the record of a group to `output`, with `new_contents` in the place of its `contents`.
/// Returns `None` if the record does not start with a tag.
fn copy_group(
    record: &[u8],
    contents: &[u8],
    new_contents: &[u8],
    output: &mut Vec<u8>,
) -> Option<()> {
    let last_byte_of_tag = record.iter().position(|byte| *byte < CONTINUATION_BIT)?;
    let (start_tag, rest) = record.split_at(last_byte_of_tag + 1);
    let end_tag = &rest[contents.len()..];

    output.extend(start_tag);
    output.extend(new_contents);
    output.extend(end_tag);
    Some(())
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
