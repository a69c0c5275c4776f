//! Identifies the values that a problem affects, so that an example can be built later.

use crate::lang::avro::compiler::{AvroDeclaration, AvroSchema, TypeId};
use crate::model::WriterReader;

/// A writer's type, and the type that reads it.
pub(in crate::lang::avro) type TypeIds = WriterReader<TypeId>;

/// The part of a written value that causes a problem.
#[derive(Clone, Copy, Debug)]
pub(in crate::lang::avro) struct Trigger {
    /// The field that contains the value, or `None` at the top level of the schema.
    pub field: Option<FieldPair>,
    pub value: TriggerValue,
}

impl Trigger {
    /// Returns the trigger for a writer's field whose values do not reach the reader's field.
    pub fn lost_field(fields: WriterReader<AvroDeclaration>) -> Option<Self> {
        let fields = fields.map(|field| match field {
            AvroDeclaration::Field { record, index } => Some((record, index)),
            _ => None,
        });
        let fields = fields.both()?;
        let field = FieldPair {
            records: fields.map(|(record, _)| record),
            indices: fields.map(|(_, index)| Some(index)),
        };
        Some(Self {
            field: Some(field),
            value: TriggerValue::Any,
        })
    }
}

/// A field in a pair of records.
#[derive(Clone, Copy, Debug)]
pub(in crate::lang::avro) struct FieldPair {
    pub records: TypeIds,
    /// The field's index in each record that contains it.
    pub indices: WriterReader<Option<usize>>,
}

impl FieldPair {
    /// Returns the field's declared type in each record that contains it.
    pub fn types(self, schemas: WriterReader<&AvroSchema>) -> WriterReader<Option<TypeId>> {
        let fields = schemas.types(self.records).zip(self.indices);
        fields.map(|(record, index)| Some(record.kind.fields().get(index?)?.type_id))
    }
}

/// The affected value in a field, possibly nested in unions, arrays and maps.
#[derive(Clone, Copy, Debug)]
pub(in crate::lang::avro) enum TriggerValue {
    Any,
    /// A value for which the reader has no type.
    Unreadable,
    /// Any value that is written and read with these types.
    Of(TypeIds),
    /// A value that the reader's type cannot represent exactly.
    Inexact(TypeIds),
    /// The symbol at this index in the writer's enum.
    Symbol(TypeIds, usize),
}
