//! Which default values can be written, and which are strict (`docs/contributing/avro-contract.md`, section 6).

use std::collections::{HashMap, HashSet};

use super::json::{Json, Value};
use super::schema::{AvroSchema, Kind, Primitive, TypeId};

/// Nested values and types, including the default values of fields that the JSON text leaves out.
const MAX_DEPTH: usize = 200;

/// Limits the time for large unions and enums with many values.
const MAX_WORK: usize = 50_000_000;

/// Limits the memory for unions of many records with many values.
const MAX_KNOWN: usize = 1_000_000;

/// What a default value has to fulfill.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Rule {
    CanBeWritten,
    Strict,
    /// What all common libraries accept: also a known symbol for an enum, and the first member of a union.
    Portable,
}

/// Checks default values of one schema.
pub(super) struct Defaults<'a> {
    schema: &'a AvroSchema,
    rule: Rule,
    /// The results for values of records, by the position of the value. While a value is being checked, its result is
    /// `false`, because a value that contains itself never ends.
    known: HashMap<(usize, TypeId), bool>,
    depth: usize,
    work: usize,
    /// The records that are being rebuilt (`docs/contributing/avro-contract.md`, section 5). None of them can have a value.
    pub(super) rebuilding: HashSet<TypeId>,
    /// Whether a value for such a record was found.
    pub(super) is_refused: bool,
}

impl<'a> Defaults<'a> {
    pub(super) fn new(schema: &'a AvroSchema, rule: Rule) -> Self {
        let (known, rebuilding) = (HashMap::new(), HashSet::new());
        Self {
            schema,
            rule,
            known,
            depth: 0,
            work: 0,
            rebuilding,
            is_refused: false,
        }
    }

    /// Whether a type can have this default value.
    pub(super) fn check(&mut self, json: &Json, target: TypeId) -> bool {
        self.work += 1;
        if self.depth == MAX_DEPTH || self.work > MAX_WORK || self.known.len() > MAX_KNOWN {
            return false;
        }
        self.depth += 1;
        let check = if self.rule == Rule::CanBeWritten {
            Self::can_be_written
        } else {
            Self::is_strict
        };
        let is_valid = check(self, json, target);
        self.depth -= 1;
        is_valid
    }

    fn can_be_written(&mut self, json: &Json, target: TypeId) -> bool {
        let schema = self.schema;
        match (&schema.types[target].kind, &json.value) {
            (Kind::Enum { symbols, .. }, Value::String(symbol)) => {
                self.work += symbols.len();
                symbols.contains(symbol)
            }
            (Kind::Enum { .. }, _) => false,
            (Kind::Array(part), Value::Array(values)) => {
                values.iter().all(|it| self.check(it, *part))
            }
            (Kind::Map(_), Value::Array(values)) => values.is_empty(),
            (Kind::Array(part) | Kind::Map(part), Value::Object(members)) => {
                members.iter().all(|(_, value)| self.check(value, *part))
            }
            (Kind::Record(_), _) => self.check_fields(json, target),
            (Kind::Union(members), value) => {
                let first = members
                    .iter()
                    .position(|member| schema.types[*member].kind.accepts(value));
                self.work += first.unwrap_or(members.len());
                first.is_some_and(|first| self.check(json, members[first]))
            }
            (kind, value) => kind.accepts(value),
        }
    }

    fn is_strict(&mut self, json: &Json, target: TypeId) -> bool {
        let schema = self.schema;
        match (&schema.types[target].kind, &json.value) {
            (Kind::Primitive(Primitive::Int), Value::Integer(text)) => text.parse::<i32>().is_ok(),
            (Kind::Primitive(Primitive::Long), Value::Integer(text)) => text.parse::<i64>().is_ok(),
            (Kind::Primitive(Primitive::Int | Primitive::Long), _) => false,
            (kind @ Kind::Primitive(_), value) => kind.accepts(value),
            (Kind::Enum { .. }, _) if self.rule == Rule::Portable => {
                self.can_be_written(json, target)
            }
            (Kind::Union(members), _) if self.rule == Rule::Portable => members
                .first()
                .is_some_and(|first| self.check(json, *first)),
            (Kind::Fixed(_) | Kind::Enum { .. }, Value::String(_)) => true,
            (Kind::Array(part), Value::Array(values)) => {
                values.iter().all(|it| self.check(it, *part))
            }
            (Kind::Map(part), Value::Object(members)) => {
                members.iter().all(|it| self.check(&it.1, *part))
            }
            (Kind::Record(_), Value::Object(_)) => {
                self.is_refused |= self.rebuilding.contains(&target);
                !self.is_refused && self.check_fields(json, target)
            }
            (Kind::Union(members), _) => members.iter().any(|member| self.check(json, *member)),
            _ => false,
        }
    }

    /// Checks the fields of a record. If the value has no such field, the field's own default applies.
    fn check_fields(&mut self, json: &Json, target: TypeId) -> bool {
        let key = (json.at, target);
        if let Some(known) = self.known.get(&key) {
            return *known;
        }
        self.known.insert(key, false);
        let schema = self.schema;
        let is_valid = schema.types[target].kind.fields().iter().all(|field| {
            let value = json.value.get(&field.name).or(field.default.as_ref());
            value.is_some_and(|value| self.check(value, field.target))
        });
        self.known.insert(key, is_valid);
        is_valid
    }
}

impl Kind {
    /// Whether a JSON value selects this member of a union.
    fn accepts(&self, value: &Value) -> bool {
        match self {
            Self::Primitive(Primitive::Null) => *value == Value::Null,
            Self::Primitive(Primitive::Boolean) => matches!(value, Value::Bool(_)),
            Self::Primitive(Primitive::Bytes | Primitive::String) | Self::Fixed(_) => {
                value.text().is_some()
            }
            Self::Primitive(_) => matches!(value, Value::Integer(_) | Value::Float(_)),
            _ => true,
        }
    }
}
