//! Decides whether the default value of a field fits its type (section 6 of the contract).
//!
//! There is more than one answer. Avro for Java accepts other values when a reader uses a default
//! than when a schema is registered, and other libraries accept fewer. See [`DefaultCriterion`].

use std::collections::{HashMap, HashSet};

use super::types::{AvroField, AvroKind, AvroSchema, Primitive, TypeId};
use crate::lang::avro::json::{JsonMember, JsonNode, JsonValue};

/// The limit for nested values and types, including the default values of fields that the JSON
/// text leaves out.
const MAX_DEPTH: usize = 200;

/// Limits the time for large unions and enums with many values.
const MAX_WORK: usize = 50_000_000;

/// Limits the memory for unions of many records with many values.
const MAX_RECORD_RESULTS: usize = 1_000_000;

/// What a default value has to fulfill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::lang::avro) enum DefaultCriterion {
    /// Avro for Java can encode it. A reader needs that for a field that the writer lacks.
    CanBeWritten,
    /// It has the JSON type that its Avro type calls for. Registration and aliases need that.
    Strict,
    /// All common libraries accept it: it is strict, a known symbol for an enum, and a value of
    /// the first member for a union.
    Portable,
}

/// Checks the default values of one schema against one criterion.
///
/// The limits on time and memory apply to all checks together. Beyond them, nothing is valid.
pub(in crate::lang::avro) struct DefaultChecker<'a> {
    schema: &'a AvroSchema,
    criterion: DefaultCriterion,
    /// Whether a JSON value is valid for a record, for each combination that has been checked.
    record_results: HashMap<RecordValueKey, bool>,
    depth: usize,
    /// Roughly how many values, symbols and members of unions have been looked at.
    work: usize,
    /// To apply aliases, Avro rebuilds a schema record by record (section 5 of the contract). These
    /// are the records that it has started but not finished. A default cannot contain a value of
    /// one of them.
    pub unfinished_records: HashSet<TypeId>,
    /// Whether a default contained a value of one of the `unfinished_records`.
    pub found_unfinished_record: bool,
}

/// A JSON value, and the record that it is checked against.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct RecordValueKey {
    value_offset: usize,
    record: TypeId,
}

impl<'a> DefaultChecker<'a> {
    pub fn new(schema: &'a AvroSchema, criterion: DefaultCriterion) -> Self {
        Self {
            schema,
            criterion,
            record_results: HashMap::new(),
            depth: 0,
            work: 0,
            unfinished_records: HashSet::new(),
            found_unfinished_record: false,
        }
    }

    /// Returns whether a field has a default, and that is not valid.
    pub fn has_invalid_default(&mut self, field: &AvroField) -> bool {
        match &field.default {
            Some(default) => !self.is_valid(default, field.type_id),
            None => false,
        }
    }

    /// Returns whether a type can have this default value, and `false` if a limit is exceeded.
    pub fn is_valid(&mut self, default: &JsonNode, type_id: TypeId) -> bool {
        self.work += 1;
        if self.is_over_limit() {
            return false;
        }

        self.depth += 1;
        let is_valid = match self.criterion {
            DefaultCriterion::CanBeWritten => self.can_be_written(default, type_id),
            DefaultCriterion::Strict => self.is_strict(default, type_id),
            DefaultCriterion::Portable => self.is_portable(default, type_id),
        };
        self.depth -= 1;
        is_valid
    }

    /// Returns whether the checks have become too deep, too slow, or too large for the memory.
    fn is_over_limit(&self) -> bool {
        self.depth == MAX_DEPTH
            || self.work > MAX_WORK
            || self.record_results.len() > MAX_RECORD_RESULTS
    }

    /// Returns whether Avro for Java can encode `default` as a value of the type.
    fn can_be_written(&mut self, default: &JsonNode, type_id: TypeId) -> bool {
        let kind = &self.schema.types[type_id].kind;
        match kind {
            AvroKind::Enum { symbols, .. } => self.is_symbol(&default.value, symbols),
            AvroKind::Array(item_type) => match &default.value {
                JsonValue::Array(items) => self.are_items_valid(items, *item_type),
                // Avro takes the values of an object as the items.
                JsonValue::Object(entries) => self.are_entries_valid(entries, *item_type),
                // Anything else, such as `1`, is written as an empty array.
                _ => true,
            },
            AvroKind::Map(value_type) => match &default.value {
                JsonValue::Object(entries) => self.are_entries_valid(entries, *value_type),
                JsonValue::Array(items) => items.is_empty(),
                // Anything else is written as an empty map.
                _ => true,
            },
            AvroKind::Record(_) => self.are_fields_valid(default, type_id),
            AvroKind::Union(members) => self.can_be_written_by_union(default, members),
            _ => accepts_json_type(kind, &default.value),
        }
    }

    /// Returns whether the first member of a union that accepts the JSON type of `default` can
    /// write it. Later members get no chance.
    fn can_be_written_by_union(&mut self, default: &JsonNode, members: &[TypeId]) -> bool {
        for &member in members {
            if accepts_json_type(&self.schema.types[member].kind, &default.value) {
                return self.is_valid(default, member);
            }
            self.work += 1;
        }
        false
    }

    /// Returns whether `default` has the JSON type that the Avro type calls for, and integers are
    /// in range. Any string will do for an enum, and any member of a union may match.
    fn is_strict(&mut self, default: &JsonNode, type_id: TypeId) -> bool {
        let kind = &self.schema.types[type_id].kind;
        match (kind, &default.value) {
            (AvroKind::Primitive(Primitive::Int), JsonValue::Integer(digits)) => {
                digits.parse::<i32>().is_ok()
            }
            (AvroKind::Primitive(Primitive::Long), JsonValue::Integer(digits)) => {
                digits.parse::<i64>().is_ok()
            }
            (AvroKind::Primitive(Primitive::Int | Primitive::Long), _) => false,
            (AvroKind::Primitive(_), value) => accepts_json_type(kind, value),
            (AvroKind::Fixed(_) | AvroKind::Enum { .. }, JsonValue::String(_))
            | (AvroKind::Reference(_), JsonValue::String(_) | JsonValue::Object(_)) => true,
            (AvroKind::Array(item_type), JsonValue::Array(items)) => {
                self.are_items_valid(items, *item_type)
            }
            (AvroKind::Map(value_type), JsonValue::Object(entries)) => {
                self.are_entries_valid(entries, *value_type)
            }
            (AvroKind::Record(_), JsonValue::Object(_)) => self.is_strict_record(default, type_id),
            (AvroKind::Union(members), _) => {
                members.iter().any(|&member| self.is_valid(default, member))
            }
            _ => false,
        }
    }

    /// Returns whether the JSON object `default` is a valid value of a record.
    ///
    /// If Avro has not finished rebuilding the record, this sets `found_unfinished_record`. From
    /// then on, no value of any record is valid.
    fn is_strict_record(&mut self, default: &JsonNode, record: TypeId) -> bool {
        if self.unfinished_records.contains(&record) {
            self.found_unfinished_record = true;
        }
        !self.found_unfinished_record && self.are_fields_valid(default, record)
    }

    /// Returns whether all common libraries accept `default` for the type.
    fn is_portable(&mut self, default: &JsonNode, type_id: TypeId) -> bool {
        match &self.schema.types[type_id].kind {
            AvroKind::Enum { symbols, .. } => self.is_symbol(&default.value, symbols),
            AvroKind::Union(members) => members
                .first()
                .is_some_and(|&first| self.is_valid(default, first)),
            _ => self.is_strict(default, type_id),
        }
    }

    /// Returns whether a value is one of the symbols of an enum.
    fn is_symbol(&mut self, value: &JsonValue, symbols: &[Box<str>]) -> bool {
        let JsonValue::String(symbol) = value else {
            return false;
        };
        self.work += symbols.len();
        symbols.contains(symbol)
    }

    /// Returns whether all items of a JSON array are valid for a type.
    fn are_items_valid(&mut self, items: &[JsonNode], type_id: TypeId) -> bool {
        items.iter().all(|item| self.is_valid(item, type_id))
    }

    /// Returns whether all values of a JSON object are valid for a type.
    fn are_entries_valid(&mut self, entries: &[JsonMember], type_id: TypeId) -> bool {
        entries
            .iter()
            .all(|entry| self.is_valid(&entry.node, type_id))
    }

    /// Returns whether `default` has a valid value for each field of a record. Where it has none,
    /// the field's own default applies.
    fn are_fields_valid(&mut self, default: &JsonNode, record: TypeId) -> bool {
        let key = RecordValueKey {
            value_offset: default.offset,
            record,
        };
        if let Some(&is_valid) = self.record_results.get(&key) {
            return is_valid;
        }

        // A field's own default can lead back to this same check. Such a value never ends, so the
        // result is `false` until all fields are done.
        self.record_results.insert(key, false);

        let fields = self.schema.types[record].kind.fields();
        let is_valid = fields.iter().all(|field| {
            let value = default.value.get(&field.name).or(field.default.as_ref());
            value.is_some_and(|value| self.is_valid(value, field.type_id))
        });

        self.record_results.insert(key, is_valid);
        is_valid
    }
}

/// Returns whether a kind of type takes a JSON value, judging only by whether that is a string, a
/// number and so on. This is how a default selects the member of a union. Records, enums, arrays
/// and maps take anything.
fn accepts_json_type(kind: &AvroKind, value: &JsonValue) -> bool {
    match kind {
        AvroKind::Primitive(Primitive::Null) => matches!(value, JsonValue::Null),
        AvroKind::Primitive(Primitive::Boolean) => matches!(value, JsonValue::Bool(_)),
        AvroKind::Primitive(Primitive::Bytes | Primitive::String) | AvroKind::Fixed(_) => {
            matches!(value, JsonValue::String(_))
        }
        AvroKind::Primitive(
            Primitive::Int | Primitive::Long | Primitive::Float | Primitive::Double,
        ) => matches!(value, JsonValue::Integer(_) | JsonValue::Float(_)),
        _ => true,
    }
}
