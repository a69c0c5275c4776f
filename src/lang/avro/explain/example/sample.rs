//! Generates small, valid values for the types in a schema.

use serde_json::Value;

use super::datum::{Datum, DatumValue, MAX_DEPTH, SizeBudget};
use super::logical;
use crate::lang::avro::compiler::{AvroKind, AvroSchema, Primitive, TypeId};

/// The maximum number of union members to try.
const MAX_MEMBERS: usize = 16;

/// Generates the values that make up one example. Methods return `None` if a type has no small
/// value.
pub(super) struct Sampler<'a> {
    schema: &'a AvroSchema,
    budget: SizeBudget,
    /// The records currently being generated. Recursing into one of them again can never produce a
    /// smaller value.
    open_records: Vec<TypeId>,
}

impl<'a> Sampler<'a> {
    pub fn new(schema: &'a AvroSchema, budget: SizeBudget) -> Self {
        Self {
            schema,
            budget,
            open_records: Vec::new(),
        }
    }

    /// Returns a value that is neither null nor empty, if the type has one.
    pub fn non_empty(&mut self, declared: TypeId) -> Option<Datum> {
        let schema = self.schema;
        let mut alternatives = schema.alternatives(declared);
        let id = alternatives
            .find(|&id| !schema.types[id].kind.is_null())
            .unwrap_or(declared);

        let Some(item_type) = schema.types[id].kind.item_type() else {
            return self.minimal(id);
        };
        let item = self.minimal(item_type)?;
        Some(self.container(id, item))
    }

    /// Returns a value that changes when it is promoted.
    pub fn inexact(&self, id: TypeId) -> Option<Datum> {
        let value = match self.schema.types[id].kind {
            AvroKind::Primitive(Primitive::Int) => Value::from((1 << f32::MANTISSA_DIGITS) + 1),
            AvroKind::Primitive(Primitive::Long) => {
                Value::from((1_i64 << f64::MANTISSA_DIGITS) + 1)
            }
            AvroKind::Primitive(Primitive::Bytes) => Value::from("\u{ff}"),
            _ => return None,
        };
        Some(Datum::new(id, DatumValue::Scalar(value)))
    }

    pub fn symbol(&mut self, id: TypeId, index: usize) -> Option<Datum> {
        let avro_type = &self.schema.types[id];
        let symbol = &**avro_type.kind.symbols().get(index)?;
        self.budget
            .spend_bytes(avro_type.label().len() + symbol.len())?;
        Some(Datum::new(id, DatumValue::Scalar(symbol.into())))
    }

    /// Returns an array or a map with one item.
    pub fn container(&self, id: TypeId, item: Datum) -> Datum {
        let content = match self.schema.types[id].kind {
            AvroKind::Map(_) => DatumValue::Map(vec![("key".to_owned(), item.relevant())]),
            _ => DatumValue::Array(vec![item.relevant()]),
        };
        Datum::new(id, content)
    }

    /// Returns a record with the `given` value in one field and minimal values in the rest.
    pub fn record(&mut self, id: TypeId, mut given: Option<(usize, Datum)>) -> Option<Datum> {
        let record = &self.schema.types[id];
        self.budget.spend_bytes(record.label().len())?;

        let mut values = Vec::new();
        for (index, field) in record.kind.fields().iter().enumerate() {
            self.budget.spend_value(field.name.len())?;
            values.push(match given.take_if(|(wanted, _)| *wanted == index) {
                Some((_, value)) => value.relevant(),
                None => self.minimal(field.type_id)?,
            });
        }
        Some(Datum::new(id, DatumValue::Record(values)))
    }

    fn minimal(&mut self, id: TypeId) -> Option<Datum> {
        let avro_type = &self.schema.types[id];
        let value = match &avro_type.kind {
            AvroKind::Primitive(primitive) => primitive_value(*primitive),
            AvroKind::Fixed(size) => {
                self.budget.spend_bytes(avro_type.label().len())?;
                self.budget.spend_bytes(*size as usize)?;
                "a".repeat(*size as usize).into()
            }
            AvroKind::Enum { .. } => return self.symbol(id, 0),
            AvroKind::Array(_) => return Some(Datum::new(id, DatumValue::Array(Vec::new()))),
            AvroKind::Map(_) => return Some(Datum::new(id, DatumValue::Map(Vec::new()))),
            AvroKind::Union(members) => return self.minimal_member(members),
            AvroKind::Record(_) => return self.minimal_record(id),
            AvroKind::Reference(_) => return None,
        };
        Some(Datum::new(
            id,
            DatumValue::Scalar(logical::sample(avro_type).unwrap_or(value)),
        ))
    }

    fn minimal_member(&mut self, members: &[TypeId]) -> Option<Datum> {
        let mut members: Vec<_> = members.iter().copied().take(MAX_MEMBERS).collect();
        members.sort_by_key(|&member| {
            let kind = &self.schema.types[member].kind;
            (!kind.is_null(), kind.fields().len())
        });
        members.into_iter().find_map(|member| self.minimal(member))
    }

    fn minimal_record(&mut self, id: TypeId) -> Option<Datum> {
        if self.open_records.len() == MAX_DEPTH || self.open_records.contains(&id) {
            return None;
        }
        self.open_records.push(id);
        let record = self.record(id, None);
        self.open_records.pop();
        record
    }
}

fn primitive_value(primitive: Primitive) -> Value {
    match primitive {
        Primitive::Null => Value::Null,
        Primitive::Boolean => true.into(),
        Primitive::Int | Primitive::Long => 500.into(),
        Primitive::Float | Primitive::Double => 1.5.into(),
        Primitive::Bytes | Primitive::String => "abc".into(),
    }
}
