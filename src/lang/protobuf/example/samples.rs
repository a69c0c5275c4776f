//! Makes up the messages that are tried as examples.
//!
//! The first message that shows an impact is printed, so simple values come first.

use prost_reflect::{DynamicMessage, MessageDescriptor, Value};

use super::codec::{Codec, wire_number};
use super::descriptor::{MAX_DEPTH, ROOT_DEPTH, nested_fields};
use super::evidence::ProtobufEvidence;
use crate::lang::protobuf::schema::{Enum, Field, Kind, MessageId, Target};

/// How many values are tried for each field of a nested message.
const MAX_NESTED_VALUES: usize = 4;

/// How many of the first values of an enum are tried.
const MAX_ENUM_VALUES: usize = 8;

/// Numbers that an enum probably does not declare.
const UNDECLARED_NUMBERS: [i32; 3] = [99, 500, -1];

/// The index of the first sample of a field, which is the simplest.
const SIMPLEST: usize = 0;

/// The values to try for one field, simple ones first.
struct FieldSamples {
    number: u32,
    values: Vec<Value>,
}

impl FieldSamples {
    /// Sets the field in `message` to the value at `index`. Does nothing if there are fewer values.
    fn set_in(&self, message: &mut DynamicMessage, index: usize) {
        if let Some(value) = self.values.get(index) {
            message.set_field_by_number(self.number, value.clone());
        }
    }

    /// Returns a message in which only this field is set, to the value at `index`.
    fn message_with(&self, descriptor: &MessageDescriptor, index: usize) -> DynamicMessage {
        let mut message = DynamicMessage::new(descriptor.clone());
        self.set_in(&mut message, index);
        message
    }
}

impl Codec<'_> {
    /// Returns a few root messages to try. First come messages in which a single field of the
    /// evidence is set, one for each sample value. Then comes a message with all these fields, and
    /// then the empty message. Messages that lack a required field are left out.
    pub(super) fn sample_messages(&self, evidence: &ProtobufEvidence) -> Vec<DynamicMessage> {
        let empty = DynamicMessage::new(self.descriptor.clone());
        let mut with_all_fields = empty.clone();
        let mut messages = Vec::new();

        let declared_fields = evidence
            .field_numbers
            .iter()
            .filter_map(|number| self.fields.iter().find(|field| field.number == *number));
        for (field_index, field) in declared_fields.enumerate() {
            let samples =
                self.field_samples(field, &self.descriptor, &evidence.enum_numbers, ROOT_DEPTH);
            for sample_index in 0..samples.values.len() {
                messages.push(samples.message_with(&self.descriptor, sample_index));
            }

            // The first field gets its first sample, and the second field its second, if it has
            // one. With different values, the example shows whose value the reader ends up with.
            if field_index < samples.values.len() {
                samples.set_in(&mut with_all_fields, field_index);
            } else {
                samples.set_in(&mut with_all_fields, SIMPLEST);
            }
        }
        messages.push(with_all_fields);
        messages.push(empty);

        messages.retain(|message| self.has_required_fields(message));
        messages
    }

    /// Returns the values to try for a field of `parent`, which is nested `depth` levels below the
    /// root. They are lists if the field is repeated. For an enum, `preferred_numbers` come first.
    fn field_samples(
        &self,
        field: &Field,
        parent: &MessageDescriptor,
        preferred_numbers: &[i32],
        depth: usize,
    ) -> FieldSamples {
        let number = wire_number(field);
        // The descriptor leaves out fields that would nest messages too deeply.
        let Some(described) = parent.get_field(number) else {
            return FieldSamples {
                number,
                values: Vec::new(),
            };
        };

        let kind = described.kind();
        let mut values = match (field.target, kind.as_message()) {
            (Target::Message(id), Some(descriptor)) if depth < MAX_DEPTH => {
                let messages = self.nested_samples(id, descriptor, depth + 1);
                messages.into_iter().map(Value::Message).collect()
            }
            (Target::Enum(id), _) => enum_samples(&self.pool[id], preferred_numbers),
            _ => scalar_samples(field),
        };
        if field.is_repeated {
            values = list_samples(field, &values);
        }
        FieldSamples { number, values }
    }

    /// Returns the messages to try for the type `id`, which is nested `depth` levels below the
    /// root: some with one field each, and then one with all fields. Entries of a map have a key
    /// and a value instead.
    fn nested_samples(
        &self,
        id: MessageId,
        descriptor: &MessageDescriptor,
        depth: usize,
    ) -> Vec<DynamicMessage> {
        // The enum value that changed is only preferred in the fields of the root message.
        let no_preferred_numbers = &[];
        let fields: Vec<FieldSamples> = nested_fields(self.pool, id)
            .into_iter()
            .map(|field| self.field_samples(field, descriptor, no_preferred_numbers, depth))
            .collect();

        if self.pool[id].map_entry
            && let [key, value] = fields.as_slice()
        {
            return entry_samples(descriptor, key, value);
        }

        let mut messages = Vec::new();
        for index in 0..MAX_NESTED_VALUES {
            for field in &fields {
                if index < field.values.len() {
                    messages.push(field.message_with(descriptor, index));
                }
            }
        }

        let mut with_all_fields = DynamicMessage::new(descriptor.clone());
        for field in &fields {
            field.set_in(&mut with_all_fields, SIMPLEST);
        }
        messages.push(with_all_fields);
        messages
    }
}

/// Returns entries of a map: each value with the first key, and then each other key with the first
/// value.
fn entry_samples(
    descriptor: &MessageDescriptor,
    key: &FieldSamples,
    value: &FieldSamples,
) -> Vec<DynamicMessage> {
    let mut entries = Vec::new();
    for value_index in 0..value.values.len() {
        let mut entry = key.message_with(descriptor, SIMPLEST);
        value.set_in(&mut entry, value_index);
        entries.push(entry);
    }
    for key_index in 1..key.values.len() {
        let mut entry = key.message_with(descriptor, key_index);
        value.set_in(&mut entry, SIMPLEST);
        entries.push(entry);
    }
    entries
}

/// Returns lists to try for a repeated field. For the items `a`, `b` and `c`, they are `[a]`, `[b]`
/// and `[c]`, and unless the field is a map, also `[a, b]` and `[a, a]`.
fn list_samples(field: &Field, items: &[Value]) -> Vec<Value> {
    let mut lists = Vec::new();
    for item in items {
        lists.push(Value::List(vec![item.clone()]));
    }
    if field.is_map {
        return lists;
    }

    if let [first, second, ..] = items {
        lists.push(Value::List(vec![first.clone(), second.clone()]));
    }
    if let [first, ..] = items {
        lists.push(Value::List(vec![first.clone(), first.clone()]));
    }
    lists
}

/// Returns values of an enum, starting with those of `preferred_numbers` that it declares. An open
/// enum also gets numbers that it does not declare. Its first value, the default, comes last.
fn enum_samples(enumeration: &Enum, preferred_numbers: &[i32]) -> Vec<Value> {
    let declared = &enumeration.values;

    let mut numbers = Vec::new();
    for &number in preferred_numbers {
        if declared.iter().any(|value| value.number == number) {
            numbers.push(number);
        }
    }
    for value in declared.iter().take(MAX_ENUM_VALUES).skip(1) {
        numbers.push(value.number);
    }
    if !enumeration.closed {
        numbers.extend(UNDECLARED_NUMBERS);
    }
    if let Some(default) = declared.first() {
        numbers.push(default.number);
    }

    numbers.into_iter().map(Value::EnumNumber).collect()
}

/// Returns values to try for a scalar field: simple ones first, then those that change if the
/// reader has a type with fewer bits or another sign. Returns none for messages and enums.
fn scalar_samples(field: &Field) -> Vec<Value> {
    use Value::{Bool, Bytes, F32, F64, I32, I64, U32, U64};

    // A reader that keeps only the low 32 bits gets 5 and 1.
    const FIVE_IF_TRUNCATED: u64 = (1 << 32) + 5;
    const ONE_IF_TRUNCATED: u64 = (1 << 32) + 1;
    const TOO_LARGE_FOR_INT32: u32 = 3_000_000_000;
    const INVALID_UTF8: &[u8] = b"\xff";

    match field.kind {
        Kind::Double => vec![F64(1.5), F64(-1.5)],
        Kind::Float => vec![F32(1.5), F32(-1.5)],
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => vec![
            I64(500),
            I64(-1),
            I64(FIVE_IF_TRUNCATED.cast_signed()),
            I64(ONE_IF_TRUNCATED.cast_signed()),
        ],
        Kind::Uint64 | Kind::Fixed64 => vec![
            U64(500),
            U64(FIVE_IF_TRUNCATED),
            U64(ONE_IF_TRUNCATED),
            U64(u64::MAX),
        ],
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => vec![I32(500), I32(-1)],
        Kind::Uint32 | Kind::Fixed32 => vec![U32(500), U32(TOO_LARGE_FOR_INT32)],
        Kind::Bool => vec![Bool(true)],
        Kind::String if field.utf8_validated => vec![
            Value::String("abc".to_owned()),
            Value::String("xyz".to_owned()),
            Value::String("é".to_owned()),
        ],
        // prost-reflect has no strings without UTF-8 validation, so it knows this field as bytes.
        Kind::String => vec![Bytes("abc".into()), Bytes("xyz".into())],
        Kind::Bytes => vec![Bytes("abc".into()), Bytes(INVALID_UTF8.into())],
        Kind::Group | Kind::Message | Kind::Enum => Vec::new(),
    }
}
