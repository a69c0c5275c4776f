//! Compares what was written with what was read.
//!
//! The two messages have different descriptors, so both are first reduced to their content: an
//! `int32` and an `int64` with the same value are the same number.

use itertools::Itertools;
use prost_reflect::{DynamicMessage, Value};

use super::codec::{Codec, value_if_set, value_or_default};
use super::evidence::MatchBy;
use crate::lang::protobuf::schema::{Enum, Field, MessageId, Target};
use crate::model::Impact;

/// What a value contains, however its field is declared.
#[derive(Debug, PartialEq)]
pub(super) enum ValueContent {
    /// An integer, a `bool`, or the number of an enum value.
    Number(i128),
    /// The bits of a `double`, or of a `float` that was converted to one.
    Float(u64),
    /// A string or bytes.
    Bytes(Vec<u8>),
    /// The name of an enum value.
    Name(String),
    /// The fields of a message that have values.
    Message(Vec<FieldContent>),
}

/// The values of one field.
#[derive(Debug, PartialEq)]
pub(super) struct FieldContent {
    /// The name or the number of the field, depending on [`MatchBy`].
    key: String,
    /// At least one value. Only a repeated field has more.
    values: Vec<ValueContent>,
}

/// Returns the worst that happened to a value, or to any value inside it, on its way to the reader.
pub(super) fn observed_impact(written: &ValueContent, read: &ValueContent) -> Impact {
    if written == read {
        return Impact::None;
    }
    match (written, read) {
        (ValueContent::Message(written), ValueContent::Message(read)) => {
            impact_on_fields(written, read)
        }
        _ => Impact::Misread,
    }
}

/// Returns the worst that happened to any field of a message.
fn impact_on_fields(written: &[FieldContent], read: &[FieldContent]) -> Impact {
    let mut worst = Impact::None;
    for written_field in written {
        let impact = match find_field(read, &written_field.key) {
            Some(read_field) => impact_on_list(&written_field.values, &read_field.values),
            None => Impact::Lost,
        };
        worst = worst.max(impact);
    }

    let has_field_that_was_not_written = read
        .iter()
        .any(|field| find_field(written, &field.key).is_none());
    if has_field_that_was_not_written {
        worst = worst.max(Impact::Misread);
    }
    worst
}

fn find_field<'a>(fields: &'a [FieldContent], key: &str) -> Option<&'a FieldContent> {
    fields.iter().find(|field| field.key == key)
}

/// Returns the worst that happened to the values of one field.
fn impact_on_list(written: &[ValueContent], read: &[ValueContent]) -> Impact {
    if written.len() == read.len() {
        let impacts = written
            .iter()
            .zip(read)
            .map(|(written, read)| observed_impact(written, read));
        return impacts.max().unwrap_or(Impact::None);
    }

    let is_part_of_written =
        read.len() < written.len() && read.iter().all(|value| written.contains(value));
    if is_part_of_written {
        Impact::Lost
    } else {
        Impact::Misread
    }
}

impl Codec<'_> {
    /// Returns the content of `message`, which has the type `id`.
    pub(super) fn message_content(
        &self,
        message: &DynamicMessage,
        id: MessageId,
        match_by: MatchBy,
    ) -> ValueContent {
        let mut fields = Vec::new();
        for field in self.fields_of(message, id) {
            let value = if self.is_always_set(id, field) {
                value_or_default(message, field)
            } else {
                value_if_set(message, field)
            };
            let Some(value) = value else { continue };

            let values = self.contents_of_field(field, &value, match_by);
            if values.is_empty() {
                continue;
            }

            let key = match match_by {
                MatchBy::Name => field.name.to_string(),
                MatchBy::Number => field.number.to_string(),
            };
            fields.push(FieldContent { key, values });
        }
        ValueContent::Message(fields)
    }

    /// Whether a field of the message `parent` has a value even if none was written. That is so for
    /// the key and the value in the entry of a map.
    fn is_always_set(&self, parent: MessageId, field: &Field) -> bool {
        // A handwritten entry message may have a field of its own type. Treating that field as
        // always set would nest default entries without end.
        let contains_entry = matches!(field.target, Target::Message(id) if self.pool[id].map_entry);
        self.is_map_on_both_sides && self.pool[parent].map_entry && !contains_entry
    }

    /// Returns the content of each item of a repeated field, or of the one value of a singular
    /// field. Leaves out the enum values that [`enum_content`] drops, and overwritten map entries.
    fn contents_of_field(
        &self,
        field: &Field,
        value: &Value,
        match_by: MatchBy,
    ) -> Vec<ValueContent> {
        let items = value.as_list().unwrap_or(std::slice::from_ref(value));
        let contents = items
            .iter()
            .filter_map(|item| self.value_content(field, item, match_by))
            .collect();
        if field.is_map {
            last_of_each_key(contents)
        } else {
            contents
        }
    }

    /// Returns the content of a single value of a field. Returns `None` for a list, and for an enum
    /// value that [`enum_content`] drops.
    pub(super) fn value_content(
        &self,
        field: &Field,
        value: &Value,
        match_by: MatchBy,
    ) -> Option<ValueContent> {
        let content = match (value, field.target) {
            (Value::Message(message), Target::Message(id)) => {
                self.message_content(message, id, match_by)
            }
            (Value::EnumNumber(number), Target::Enum(id)) => {
                enum_content(&self.pool[id], *number, match_by)?
            }
            (Value::Bytes(bytes), _) => ValueContent::Bytes(bytes.to_vec()),
            (Value::String(text), _) => ValueContent::Bytes(text.as_bytes().to_vec()),
            (Value::Bool(flag), _) => ValueContent::Number(i128::from(*flag)),
            (Value::I32(number), _) => ValueContent::Number(i128::from(*number)),
            (Value::I64(number), _) => ValueContent::Number(i128::from(*number)),
            (Value::U32(number), _) => ValueContent::Number(i128::from(*number)),
            (Value::U64(number), _) => ValueContent::Number(i128::from(*number)),
            (Value::F32(number), _) => ValueContent::Float(f64::from(*number).to_bits()),
            (Value::F64(number), _) => ValueContent::Float(number.to_bits()),
            _ => return None,
        };
        Some(content)
    }
}

/// Returns the name or the number of an enum value.
///
/// Returns `None` if the enum does not declare the number, and either the name is wanted or the
/// enum is closed. Readers of a closed enum drop the numbers that it does not declare.
fn enum_content(enumeration: &Enum, number: i32, match_by: MatchBy) -> Option<ValueContent> {
    let declared = enumeration
        .values
        .iter()
        .find(|value| value.number == number);
    match match_by {
        MatchBy::Name => Some(ValueContent::Name(declared?.name.to_string())),
        MatchBy::Number if declared.is_none() && enumeration.closed => None,
        MatchBy::Number => Some(ValueContent::Number(i128::from(number))),
    }
}

/// Returns the entries of a map that count: of several with the same key, only the last one.
fn last_of_each_key(entries: Vec<ValueContent>) -> Vec<ValueContent> {
    let mut last_entries: Vec<_> = entries.into_iter().rev().unique_by(key_of_entry).collect();
    last_entries.reverse();
    last_entries
}

/// Returns the key of a map entry, which is its first field, as text that can be hashed.
fn key_of_entry(entry: &ValueContent) -> String {
    match entry {
        ValueContent::Message(fields) => format!("{:?}", fields.first()),
        _ => String::new(),
    }
}
