//! Makes up the messages that are tried as examples.
//!
//! The first message that shows an impact is printed, so simple values come first.

use prost_reflect::{DynamicMessage, MessageDescriptor, Value};

use super::codec::{Codec, wire_number};
use super::descriptor::{MAX_DEPTH, nested_fields};
use super::evidence::ProtobufEvidence;
use crate::protobuf::schema::{Enum, Field, Kind, MessageId, Target};

/// How many values are tried for each field of a nested message.
const MAX_NESTED_VALUES: usize = 4;

/// How many of the first values of an enum are tried.
const MAX_ENUM_VALUES: usize = 8;

/// Numbers that an enum probably does not declare.
const UNDECLARED_NUMBERS: [i32; 3] = [99, 500, -1];

/// The values to try for one field.
struct FieldSamples {
    number: u32,
    values: Vec<Value>,
}

impl FieldSamples {
    /// Sets the field in `message` to the value at `index`. Does nothing if there are fewer values.
    fn set(&self, message: &mut DynamicMessage, index: usize) {
        if let Some(value) = self.values.get(index) {
            message.set_field_by_number(self.number, value.clone());
        }
    }

    /// Returns a message in which only this field is set, to the value at `index`.
    fn alone(&self, descriptor: &MessageDescriptor, index: usize) -> DynamicMessage {
        let mut message = DynamicMessage::new(descriptor.clone());
        self.set(&mut message, index);
        message
    }
}

impl Codec<'_> {
    /// Returns a few root messages to try: each field of the evidence alone with each of its
    /// values, then the fields together, and then the empty message. Those that lack a required
    /// field are left out.
    pub(super) fn sample_messages(&self, evidence: &ProtobufEvidence) -> Vec<DynamicMessage> {
        let empty = DynamicMessage::new(self.descriptor.clone());
        let mut together = empty.clone();
        let mut messages = Vec::new();

        let declared_fields = evidence
            .fields
            .iter()
            .filter_map(|number| self.fields.iter().find(|field| field.number == *number));
        for (position, field) in declared_fields.enumerate() {
            let samples = self.field_samples(field, &self.descriptor, &evidence.values, 0);
            for index in 0..samples.values.len() {
                messages.push(samples.alone(&self.descriptor, index));
            }

            // Different values show which one the reader gets.
            let index = if position < samples.values.len() {
                position
            } else {
                0
            };
            samples.set(&mut together, index);
        }
        messages.push(together);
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
        if field.repeated {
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
        let fields: Vec<FieldSamples> = nested_fields(self.pool, id)
            .into_iter()
            .map(|field| self.field_samples(field, descriptor, &[], depth))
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
                    messages.push(field.alone(descriptor, index));
                }
            }
        }

        let mut with_all_fields = DynamicMessage::new(descriptor.clone());
        for field in &fields {
            field.set(&mut with_all_fields, 0);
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
        let mut entry = key.alone(descriptor, 0);
        value.set(&mut entry, value_index);
        entries.push(entry);
    }
    for key_index in 1..key.values.len() {
        let mut entry = key.alone(descriptor, key_index);
        value.set(&mut entry, 0);
        entries.push(entry);
    }
    entries
}

/// Returns lists for a repeated field: one with each of the items, and unless the field is a map,
/// one with two different items and one with the same item twice.
fn list_samples(field: &Field, items: &[Value]) -> Vec<Value> {
    let mut lists = Vec::new();
    for item in items {
        lists.push(Value::List(vec![item.clone()]));
    }
    if field.map {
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

/// Returns values of a scalar type: simple ones first, then those that other types cannot
/// represent. Returns none for messages and enums.
fn scalar_samples(field: &Field) -> Vec<Value> {
    use Value::{Bool, Bytes, F32, F64, I32, I64, U32, U64};

    match field.kind {
        Kind::Double => vec![F64(1.5), F64(-1.5)],
        Kind::Float => vec![F32(1.5), F32(-1.5)],
        // If they are cut to 32 bits, the large numbers become 5 and 1.
        Kind::Int64 | Kind::Sint64 | Kind::Sfixed64 => {
            vec![I64(500), I64(-1), I64(4_294_967_301), I64(4_294_967_297)]
        }
        Kind::Uint64 | Kind::Fixed64 => {
            vec![
                U64(500),
                U64(4_294_967_301),
                U64(4_294_967_297),
                U64(u64::MAX),
            ]
        }
        Kind::Int32 | Kind::Sint32 | Kind::Sfixed32 => vec![I32(500), I32(-1)],
        Kind::Uint32 | Kind::Fixed32 => vec![U32(500), U32(3_000_000_000)],
        Kind::Bool => vec![Bool(true)],
        Kind::String if field.utf8_validated => vec![
            Value::String("abc".to_owned()),
            Value::String("xyz".to_owned()),
            Value::String("é".to_owned()),
        ],
        // prost-reflect checks all strings, so `descriptor` declares the others as bytes.
        Kind::String => vec![Bytes("abc".into()), Bytes("xyz".into())],
        // The second value is not valid UTF-8.
        Kind::Bytes => vec![Bytes("abc".into()), Bytes(vec![0xff].into())],
        Kind::Group | Kind::Message | Kind::Enum => Vec::new(),
    }
}
