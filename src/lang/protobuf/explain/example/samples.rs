//! Generates candidate messages for examples.
//!
//! The first candidate that demonstrates the impact is printed, so simple values come first.

use prost_reflect::{DynamicMessage, MessageDescriptor, Value};

use super::codec::{Codec, wire_number};
use super::descriptor::{MAX_DEPTH, ROOT_DEPTH, nested_fields};
use super::evidence::ProtobufEvidence;
use crate::compiler::schema::{Enum, Field, Kind, MessageId, Target};

/// The maximum number of values to try for each field of a nested message.
const MAX_NESTED_VALUES: usize = 4;

/// The maximum number of declared enum values to try.
const MAX_ENUM_VALUES: usize = 8;

/// Numbers that an enum is unlikely to declare.
const UNDECLARED_NUMBERS: [i32; 3] = [99, 500, -1];

/// The index of a field's simplest sample.
const SIMPLEST: usize = 0;

/// The values to try for a field, simplest first.
struct FieldSamples {
    number: u32,
    values: Vec<Value>,
}

impl FieldSamples {
    /// Sets the field in `message` to the value at `index`. Does nothing if `index` is out of
    /// range.
    fn set_in(&self, message: &mut DynamicMessage, index: usize) {
        if let Some(value) = self.values.get(index) {
            message.set_field_by_number(self.number, value.clone());
        }
    }

    /// Creates a message containing only this field, set to the value at `index`.
    fn message_with(&self, descriptor: &MessageDescriptor, index: usize) -> DynamicMessage {
        let mut message = DynamicMessage::new(descriptor.clone());
        self.set_in(&mut message, index);
        message
    }
}

impl Codec<'_> {
    /// Returns the candidate root messages, in order: one per sample value with a single field set,
    /// one with all of the example's fields set, and the empty message. Messages missing a required
    /// field are omitted.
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

            // Give the two fields different samples where possible, so that the example shows which
            // value the reader ends up with.
            if field_index < samples.values.len() {
                samples.set_in(&mut with_all_fields, field_index);
            } else {
                samples.set_in(&mut with_all_fields, SIMPLEST);
            }
        }
        // One field alone shows no conflict, even if it is lost for another reason.
        if evidence.is_about_oneof() {
            messages.clear();
        }
        messages.push(with_all_fields);
        messages.push(empty);

        messages.retain(|message| self.has_required_fields(message));
        messages
    }

    /// Returns the values to try for a field of `parent`, which is nested `depth` levels below the
    /// root. The values of a repeated field are lists. For an enum, `preferred_numbers` come first.
    fn field_samples(
        &self,
        field: &Field,
        parent: &MessageDescriptor,
        preferred_numbers: &[i32],
        depth: usize,
    ) -> FieldSamples {
        let number = wire_number(field);
        // The descriptor omits fields that would exceed the depth limit.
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

    /// Returns sample messages of type `id`, nested `depth` levels below the root. Each sets a
    /// single field, except the last, which sets them all. Map entries always set both key and
    /// value.
    fn nested_samples(
        &self,
        id: MessageId,
        descriptor: &MessageDescriptor,
        depth: usize,
    ) -> Vec<DynamicMessage> {
        // The changed enum value is only preferred in fields of the root message.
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

/// Returns sample map entries: every value paired with the first key, then every remaining key
/// paired with the first value.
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

/// Returns sample lists for a repeated field. The items `a`, `b` and `c` yield `[a]`, `[b]` and
/// `[c]`, plus `[a, b]` and `[a, a]` unless the field is a map.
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

/// Returns sample enum values, starting with any declared `preferred_numbers` and ending with the
/// default. Samples for an open enum include undeclared numbers.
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

/// Returns sample values for a scalar field: simple values first, then values affected by
/// truncation or a change of signedness. The list is empty for messages and enums.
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
        // prost-reflect always validates UTF-8, so the descriptor declares this field as bytes.
        Kind::String => vec![Bytes("abc".into()), Bytes("xyz".into())],
        Kind::Bytes => vec![Bytes("abc".into()), Bytes(INVALID_UTF8.into())],
        Kind::Group | Kind::Message | Kind::Enum => Vec::new(),
    }
}
