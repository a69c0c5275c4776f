//! Compares a written message with its decoded counterpart.
//!
//! The two messages have different descriptors, so both are normalized first. For example, an
//! `int32` and an `int64` with the same value compare equal.

use itertools::Itertools;
use prost_reflect::{DynamicMessage, Value};

use super::codec::{Codec, value_if_set, value_or_default};
use super::evidence::MatchBy;
use crate::compiler::schema::{Enum, Field, MessageId, Target};
use crate::model::Impact;

/// A normalized value, independent of the declared field type.
#[derive(Debug, PartialEq)]
pub(super) enum ValueContent {
    /// An integer, a `bool`, or the number of an enum value.
    Number(i128),
    /// The bits of a `double`, or of a `float` widened to `double`.
    Float(u64),
    /// A string or bytes.
    Bytes(Vec<u8>),
    /// The name of an enum value.
    Name(String),
    /// The declared fields of a message, including those that are not set.
    Message(Vec<FieldContent>),
}

/// The values of one field.
#[derive(Debug, PartialEq)]
pub(super) struct FieldContent {
    /// The name or the number of the field, depending on [`MatchBy`].
    key: String,
    name: String,
    /// Empty if the field is not set. Only a repeated field has more than one value.
    values: Vec<ValueContent>,
}

/// Returns the worst impact observed on a value, including any nested values.
pub(super) fn observed_impact(written: &ValueContent, read: &ValueContent) -> Impact {
    match (written, read) {
        (ValueContent::Message(written), ValueContent::Message(read)) => {
            impact_on_fields(written, read)
        }
        _ if written == read => Impact::None,
        _ => Impact::Misread,
    }
}

/// A field that the reader does not declare is skipped by design. It only counts as lost if the reader has its
/// name under another number.
fn impact_on_fields(written: &[FieldContent], read: &[FieldContent]) -> Impact {
    let mut worst = Impact::None;
    for read_field in read {
        let written_field = written.iter().find(|field| field.key == read_field.key);
        let written_values = written_field.map_or(&[][..], |field| &field.values);
        worst = worst.max(impact_on_list(written_values, &read_field.values));

        let namesake = written.iter().find(|field| field.name == read_field.name);
        if namesake.is_some_and(|field| field.key != read_field.key && !field.values.is_empty()) {
            worst = worst.max(Impact::Lost);
        }
    }
    worst
}

/// Returns the worst impact on the values of a single field.
fn impact_on_list(written: &[ValueContent], read: &[ValueContent]) -> Impact {
    if written.len() == read.len() {
        let impacts = written
            .iter()
            .zip(read)
            .map(|(written, read)| observed_impact(written, read));
        return impacts.max().unwrap_or(Impact::None);
    }

    let was_written = |value| {
        let mut impacts = written.iter().map(|sent| observed_impact(sent, value));
        impacts.any(|impact| impact == Impact::None)
    };
    if read.len() < written.len() && read.iter().all(was_written) {
        Impact::Lost
    } else {
        Impact::Misread
    }
}

impl Codec<'_> {
    /// Normalizes `message`, whose type is `id`.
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
            let values = value.map(|value| self.contents_of_field(field, &value, match_by));
            let values = values.unwrap_or_default();

            let name = field.name.to_string();
            let key = match match_by {
                MatchBy::Name => name.clone(),
                MatchBy::Number => field.number.to_string(),
            };
            fields.push(FieldContent { key, name, values });
        }
        ValueContent::Message(fields)
    }

    /// Whether a field of `parent` has a value even if none was written. This is true for the key
    /// and value of a map entry.
    fn is_always_set(&self, parent: MessageId, field: &Field) -> bool {
        // A handwritten entry message can contain a field of its own type. Treating that field as
        // always set would cause infinite recursion.
        let contains_entry = matches!(field.target, Target::Message(id) if self.pool[id].map_entry);
        self.is_map_on_both_sides && self.pool[parent].map_entry && !contains_entry
    }

    /// Normalizes the values of a repeated or singular field. Omits overwritten map entries and
    /// enum values dropped by [`enum_content`].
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

    /// Normalizes a single field value. Returns `None` for lists and for enum values dropped by
    /// [`enum_content`].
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

/// Returns the name or number of an enum value.
///
/// Returns `None` for an undeclared number when matching by name, or when the enum is closed, since
/// readers of a closed enum drop unknown values.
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

/// Deduplicates map entries by key, keeping the last occurrence.
fn last_of_each_key(entries: Vec<ValueContent>) -> Vec<ValueContent> {
    let mut last_entries: Vec<_> = entries.into_iter().rev().unique_by(key_of_entry).collect();
    last_entries.reverse();
    last_entries
}

/// Returns the key of a map entry (its first field) as a hashable string.
fn key_of_entry(entry: &ValueContent) -> String {
    match entry {
        ValueContent::Message(fields) => format!("{:?}", fields.first()),
        _ => String::new(),
    }
}
