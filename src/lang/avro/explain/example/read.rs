//! Converts a written value to the reader's schema, as Avro for Java does.

use serde_json::Value;

use super::datum::{Datum, DatumValue, MAX_DEPTH, SizeBudget};
use crate::lang::avro::compiler::{AvroKind, AvroSchema, Primitive, TypeId};
use crate::lang::avro::readability::{ReadPlan, Trigger, TypeIds};
use crate::lang::json::JsonValue;
use crate::model::WriterReader;

/// Returns the value as the reader sees it, or `None` if reading fails or the result is too large.
pub(super) fn read(
    schemas: WriterReader<&AvroSchema>,
    plan: &ReadPlan,
    trigger: Trigger,
    written: &Datum,
    budget: SizeBudget,
) -> Option<Datum> {
    let mut reader = ExampleReader {
        schemas,
        plan,
        trigger,
        budget,
    };
    reader.value(schemas.map(|schema| schema.root), written)
}

struct ExampleReader<'a> {
    schemas: WriterReader<&'a AvroSchema>,
    plan: &'a ReadPlan,
    trigger: Trigger,
    budget: SizeBudget,
}

impl ExampleReader<'_> {
    fn value(&mut self, declared: TypeIds, written: &Datum) -> Option<Datum> {
        let mut branches = self.plan.branches(declared).iter();
        let ids = branches
            .find(|branch| branch.writer == written.type_id)?
            .ids()?;
        let types = self.schemas.types(ids);
        let kinds = types.map(|avro_type| &avro_type.kind);
        let item_types = kinds.map(AvroKind::item_type).both();
        self.budget.spend_bytes(types.reader.label().len())?;

        let content = match &written.content {
            DatumValue::Scalar(value) => self.scalar(convert(kinds, value)?)?,
            DatumValue::Array(items) => {
                let items = items.iter().map(|item| self.value(item_types?, item));
                DatumValue::Array(items.collect::<Option<_>>()?)
            }
            DatumValue::Map(entries) => {
                let mut read = Vec::new();
                for (key, item) in entries {
                    read.push((key.clone(), self.value(item_types?, item)?));
                }
                DatumValue::Map(read)
            }
            DatumValue::Record(values) => self.record(ids, values)?,
        };
        Some(Datum {
            type_id: ids.reader,
            content,
            is_relevant: written.is_relevant,
        })
    }

    fn record(&mut self, ids: TypeIds, written: &[Datum]) -> Option<DatumValue> {
        let fields = self.schemas.types(ids).map(|record| record.kind.fields());
        let sources = &self.plan.record(ids)?.sources;
        let affected = self.trigger.field.filter(|field| field.records == ids);

        let mut values = Vec::new();
        for (index, (field, source)) in fields.reader.iter().zip(sources).enumerate() {
            self.budget.spend_value(field.name.len())?;
            let mut value = match *source {
                Some(source) => {
                    let declared = WriterReader {
                        writer: fields.writer[source].type_id,
                        reader: field.type_id,
                    };
                    self.value(declared, &written[source])?
                }
                None => self.default_value(field.type_id, &field.default.as_ref()?.value, 0)?,
            };
            value.is_relevant |= affected.is_some_and(|field| field.indices.reader == Some(index));
            values.push(value);
        }
        Some(DatumValue::Record(values))
    }

    /// Converts a default to the first matching alternative of the declared type.
    fn default_value(
        &mut self,
        declared: TypeId,
        default: &JsonValue,
        depth: usize,
    ) -> Option<Datum> {
        if depth == MAX_DEPTH {
            return None;
        }
        let schema = self.schemas.reader;
        for id in schema.alternatives(declared) {
            self.budget.spend_value(schema.types[id].label().len())?;
            if let Some(content) = self.default_content(&schema.types[id].kind, default, depth + 1)
            {
                return Some(Datum::new(id, content));
            }
        }
        None
    }

    fn default_content(
        &mut self,
        kind: &AvroKind,
        default: &JsonValue,
        depth: usize,
    ) -> Option<DatumValue> {
        match (kind, default) {
            (AvroKind::Array(id), JsonValue::Array(items)) => {
                let items = items
                    .iter()
                    .map(|item| self.default_value(*id, &item.value, depth));
                Some(DatumValue::Array(items.collect::<Option<_>>()?))
            }
            (AvroKind::Map(id), JsonValue::Object(members)) => {
                let mut entries = Vec::new();
                for member in members {
                    self.budget.spend_bytes(member.key.len())?;
                    let value = self.default_value(*id, &member.node.value, depth)?;
                    entries.push((member.key.to_string(), value));
                }
                Some(DatumValue::Map(entries))
            }
            (AvroKind::Record(fields), JsonValue::Object(_)) => {
                let mut values = Vec::new();
                for field in fields {
                    self.budget.spend_bytes(field.name.len())?;
                    let node = default.get(&field.name).or(field.default.as_ref())?;
                    values.push(self.default_value(field.type_id, &node.value, depth)?);
                }
                Some(DatumValue::Record(values))
            }
            _ => self.scalar(scalar_default(kind, default)?),
        }
    }

    fn scalar(&mut self, value: Value) -> Option<DatumValue> {
        self.budget
            .spend_bytes(value.as_str().map_or(0, str::len))?;
        Some(DatumValue::Scalar(value))
    }
}

/// Converts a scalar to the reader's type by promoting a primitive or looking up an enum symbol.
#[expect(
    clippy::cast_possible_truncation,
    reason = "readers round in the same way"
)]
fn convert(kinds: WriterReader<&AvroKind>, value: &Value) -> Option<Value> {
    Some(match (kinds.writer, kinds.reader) {
        (_, AvroKind::Primitive(Primitive::Float)) => f64::from(value.as_f64()? as f32).into(),
        (_, AvroKind::Primitive(Primitive::Double)) => value.as_f64()?.into(),
        (AvroKind::Primitive(Primitive::Bytes), AvroKind::Primitive(Primitive::String)) => {
            let bytes: Vec<u8> = value.as_str()?.chars().map(|byte| byte as u8).collect();
            String::from_utf8_lossy(&bytes).into()
        }
        (_, AvroKind::Enum { symbols, default }) if !symbols.contains(&value.as_str()?.into()) => {
            default.as_deref()?.into()
        }
        _ => value.clone(),
    })
}

fn scalar_default(kind: &AvroKind, default: &JsonValue) -> Option<Value> {
    let primitive = match (kind, default) {
        (AvroKind::Primitive(primitive), _) => *primitive,
        (AvroKind::Enum { symbols, .. }, JsonValue::String(text)) if symbols.contains(text) => {
            Primitive::String
        }
        (AvroKind::Fixed(size), JsonValue::String(text))
            if text.chars().count() == *size as usize =>
        {
            Primitive::Bytes
        }
        _ => return None,
    };
    Some(match (primitive, default) {
        (Primitive::Null, JsonValue::Null) => Value::Null,
        (Primitive::Boolean, JsonValue::Bool(value)) => (*value).into(),
        (Primitive::Int | Primitive::Long, JsonValue::Integer(digits)) => {
            digits.parse::<i64>().ok()?.into()
        }
        (Primitive::Float | Primitive::Double, JsonValue::Integer(digits)) => {
            digits.parse::<f64>().ok()?.into()
        }
        (Primitive::Float | Primitive::Double, JsonValue::Float(bits)) => {
            serde_json::Number::from_f64(f64::from_bits(*bits))?.into()
        }
        (Primitive::Bytes | Primitive::String, JsonValue::String(text)) => Value::from(&**text),
        _ => return None,
    })
}
