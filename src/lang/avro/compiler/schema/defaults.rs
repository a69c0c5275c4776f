//! Checks whether a field's default matches its type (section 6 of the contract).
//!
//! The answer depends on the context. Avro for Java accepts different values when reading than when
//! registering a schema, and other libraries accept fewer. See [`DefaultCriterion`].

use std::collections::{HashMap, HashSet};

use super::types::{AvroField, AvroKind, AvroSchema, Primitive, TypeId};
use crate::lang::json::{JsonMember, JsonNode, JsonValue};

/// The maximum nesting depth of values and types, including the defaults of omitted fields.
const MAX_DEPTH: usize = 200;

/// Bounds the time spent on large unions and enums.
const MAX_WORK: usize = 50_000_000;

/// Bounds memory use when checking many values against unions of many records.
const MAX_RECORD_RESULTS: usize = 1_000_000;

/// The standard that a default value must meet.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DefaultCriterion {
    /// Avro for Java can encode the value. Required for a reader field that is missing from the
    /// writer.
    CanBeWritten,
    /// The value's JSON type matches its Avro type. Required for registration and for applying
    /// aliases.
    Strict,
    /// The value is one of the type. In addition to being strict, an enum default must be a known symbol.
    Fitting,
    /// All common libraries accept the value. In addition to being strict, an enum default must be
    /// a known symbol, and a union default must match the first member.
    Portable,
}

/// Checks a schema's default values against one criterion.
///
/// The time and memory limits are shared by all checks. Once they are exceeded, every default is
/// invalid.
pub struct DefaultChecker<'a> {
    schema: &'a AvroSchema,
    criterion: DefaultCriterion,
    /// Caches the validity of each JSON value and record combination.
    record_results: HashMap<RecordValueKey, bool>,
    depth: usize,
    /// The approximate number of values, symbols and union members visited.
    work: usize,
    /// Records that Avro is still rebuilding while it applies aliases (section 5 of the contract).
    /// A default cannot contain a value of any of these records.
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

    pub fn has_invalid_default(&mut self, field: &AvroField) -> bool {
        match &field.default {
            Some(default) => !self.is_valid(default, field.type_id),
            None => false,
        }
    }

    /// Returns whether `default` is valid for the type. Returns `false` if a limit is exceeded.
    pub fn is_valid(&mut self, default: &JsonNode, type_id: TypeId) -> bool {
        self.work += 1;
        if self.is_over_limit() {
            return false;
        }

        self.depth += 1;
        let is_valid = match self.criterion {
            DefaultCriterion::CanBeWritten => self.can_be_written(default, type_id),
            DefaultCriterion::Strict => self.is_strict(default, type_id),
            DefaultCriterion::Fitting => self.is_fitting(default, type_id),
            DefaultCriterion::Portable => self.is_portable(default, type_id),
        };
        self.depth -= 1;
        is_valid
    }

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
                // Avro treats an object's values as the array items.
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

    /// Checks `default` against the first union member that accepts its JSON type. Later members
    /// are never tried.
    fn can_be_written_by_union(&mut self, default: &JsonNode, members: &[TypeId]) -> bool {
        for &member in members {
            if accepts_json_type(&self.schema.types[member].kind, &default.value) {
                return self.is_valid(default, member);
            }
            self.work += 1;
        }
        false
    }

    /// Returns whether `default` has the right JSON type and its integers are in range. An enum
    /// accepts any string, and a union accepts a value of any member.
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

    /// Returns whether the JSON object `default` is a valid value of `record`.
    ///
    /// Sets `found_unfinished_record` if Avro is still rebuilding the record. After that, all
    /// record values are invalid.
    fn is_strict_record(&mut self, default: &JsonNode, record: TypeId) -> bool {
        if self.unfinished_records.contains(&record) {
            self.found_unfinished_record = true;
        }
        !self.found_unfinished_record && self.are_fields_valid(default, record)
    }

    fn is_fitting(&mut self, default: &JsonNode, type_id: TypeId) -> bool {
        match &self.schema.types[type_id].kind {
            AvroKind::Enum { symbols, .. } => self.is_symbol(&default.value, symbols),
            _ => self.is_strict(default, type_id),
        }
    }

    /// Returns whether all common libraries accept `default` for the type.
    fn is_portable(&mut self, default: &JsonNode, type_id: TypeId) -> bool {
        match &self.schema.types[type_id].kind {
            AvroKind::Union(members) => members
                .first()
                .is_some_and(|&first| self.is_valid(default, first)),
            _ => self.is_fitting(default, type_id),
        }
    }

    fn is_symbol(&mut self, value: &JsonValue, symbols: &[Box<str>]) -> bool {
        let JsonValue::String(symbol) = value else {
            return false;
        };
        self.work += symbols.len();
        symbols.contains(symbol)
    }

    fn are_items_valid(&mut self, items: &[JsonNode], type_id: TypeId) -> bool {
        items.iter().all(|item| self.is_valid(item, type_id))
    }

    fn are_entries_valid(&mut self, entries: &[JsonMember], type_id: TypeId) -> bool {
        entries
            .iter()
            .all(|entry| self.is_valid(&entry.node, type_id))
    }

    /// Returns whether `default` has a valid value for each field of a record. Omitted fields fall
    /// back to their own defaults.
    fn are_fields_valid(&mut self, default: &JsonNode, record: TypeId) -> bool {
        let key = RecordValueKey {
            value_offset: default.offset,
            record,
        };
        if let Some(&is_valid) = self.record_results.get(&key) {
            return is_valid;
        }

        // A field's own default can recurse into this same check. That value would be infinite, so
        // cache `false` until all fields are done.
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

/// Returns whether `kind` accepts the JSON type of `value` (string, number and so on). This is how
/// a default selects a union member. Records, enums, arrays and maps accept anything.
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
