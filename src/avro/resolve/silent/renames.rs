//! Finds types and fields that have a new name, without an alias that takes effect.
//!
//! Avro for Java ignores the names of records, but other readers do not. And to any reader, a
//! renamed field is one that was removed and another that was added, so its values are lost.

use std::collections::{HashMap, VecDeque};

use super::{name_or_empty, type_offsets};
use crate::avro::resolve::problem::{MAX_PROBLEMS, Problem, ProblemKind};
use crate::avro::schema::{
    AvroField, AvroKind, AvroSchema, AvroType, Primitive, TypeId, namespace_of,
};
use crate::model::{Direction, WriterReader};
use crate::wording::simple_name;

/// Returns the problem with two types whose full names differ, or `None` if they are the same.
///
/// Readers match types by their short names, so another namespace is a lesser problem.
pub(super) fn renamed_type(
    types: WriterReader<&AvroType>,
    direction: Direction,
) -> Option<Problem> {
    let full_names = types.map(name_or_empty);
    let short_names = full_names.map(simple_name);
    let namespaces = full_names.map(namespace_of);

    let (kind, values) = if short_names.writer != short_names.reader {
        (ProblemKind::RenamedRecord, full_names)
    } else if namespaces.writer != namespaces.reader {
        (ProblemKind::RenamedNamespace, namespaces)
    } else {
        return None;
    };

    let element = values.in_new_version(direction).to_owned();
    let offsets = type_offsets(types);
    Some(Problem::new(kind, element, values, offsets, direction))
}

/// Returns a problem for each field of the writer's record that seems to have another name in the
/// reader's. The evidence is an alias or, as a guess, a similar field in the same place.
pub(super) fn renamed_fields(
    schemas: WriterReader<&AvroSchema>,
    records: WriterReader<&AvroType>,
    direction: Direction,
) -> Vec<Problem> {
    let writer = RecordFields::new(schemas.writer, records.writer);
    let reader = RecordFields::new(schemas.reader, records.reader);
    let renames = renames_by_alias(&writer, &reader)
        .into_iter()
        .chain(renames_by_slot(&writer, &reader));

    let record_name = name_or_empty(records.in_new_version(direction));
    let mut problems = Vec::new();
    for fields in renames.take(MAX_PROBLEMS) {
        let names = fields.map(|field| &*field.name);
        problems.push(Problem::new(
            ProblemKind::RenamedField,
            format!("{record_name}.{}", names.in_new_version(direction)),
            names,
            fields.map(|field| field.offset),
            direction,
        ));
    }
    problems
}

/// Pairs up fields that only one record has, where one has the other's name as an alias.
///
/// Avro did not apply such an alias, for example because it is the writer's: the two fields would
/// have the same name by now. But the alias still shows that a rename was meant.
fn renames_by_alias<'a>(
    writer: &RecordFields<'a>,
    reader: &RecordFields<'a>,
) -> Vec<WriterReader<&'a AvroField>> {
    let mut renames = Vec::new();
    for field in writer.fields {
        if let Some(aliased) = reader.find_by_alias_of(field) {
            renames.push(WriterReader {
                writer: field,
                reader: aliased,
            });
        }
    }
    for field in reader.fields {
        if let Some(aliased) = writer.find_by_alias_of(field) {
            renames.push(WriterReader {
                writer: aliased,
                reader: field,
            });
        }
    }

    // If the other record also has a field of the same name, the field was not renamed.
    renames
        .retain(|fields| !reader.has_name_of(fields.writer) && !writer.has_name_of(fields.reader));
    renames
}

/// Pairs up fields that only one record has, where both have the same slot: they follow the same
/// shared field, and have a similar type. Several fields in one slot are paired in order.
///
/// For example, if `id, amount: int` becomes `id, total: long`, then `amount` goes with `total`.
fn renames_by_slot<'a>(
    writer: &RecordFields<'a>,
    reader: &RecordFields<'a>,
) -> impl Iterator<Item = WriterReader<&'a AvroField>> {
    let mut candidates: HashMap<FieldSlot<'_>, VecDeque<&AvroField>> = HashMap::new();
    for (slot, field) in reader.fields_missing_from(writer) {
        candidates.entry(slot).or_default().push_back(field);
    }

    writer
        .fields_missing_from(reader)
        .filter_map(move |(slot, field)| {
            let candidate = candidates.get_mut(&slot)?.pop_front()?;
            Some(WriterReader {
                writer: field,
                reader: candidate,
            })
        })
}

/// What stays the same about a field if it is renamed.
#[derive(PartialEq, Eq, Hash)]
struct FieldSlot<'a> {
    /// The name of the last field before it that both records have.
    previous_shared_field: Option<&'a str>,
    /// Its type, without the differences between numbers, and without `null`.
    type_family: String,
}

/// The fields of a record, in order and by name.
struct RecordFields<'a> {
    schema: &'a AvroSchema,
    fields: &'a [AvroField],
    by_name: HashMap<&'a str, &'a AvroField>,
}

impl<'a> RecordFields<'a> {
    fn new(schema: &'a AvroSchema, record: &'a AvroType) -> Self {
        let fields = record.kind.fields();
        Self {
            schema,
            fields,
            by_name: fields.iter().map(|field| (&*field.name, field)).collect(),
        }
    }

    /// Returns whether this record has a field with the same name as a field of another record.
    fn has_name_of(&self, other: &AvroField) -> bool {
        self.by_name.contains_key(&*other.name)
    }

    /// Returns the field of this record that a field of another record has as an alias. If there
    /// are several, the first alias counts.
    fn find_by_alias_of(&self, other: &AvroField) -> Option<&'a AvroField> {
        let mut aliases = other.aliases.iter();
        aliases.find_map(|alias| self.by_name.get(&**alias).copied())
    }

    /// Returns the fields that the other record lacks, in order, each with its slot.
    fn fields_missing_from(
        &self,
        other: &Self,
    ) -> impl Iterator<Item = (FieldSlot<'a>, &'a AvroField)> {
        let mut previous_shared_field = None;
        self.fields.iter().filter_map(move |field| {
            if other.has_name_of(field) {
                previous_shared_field = Some(&*field.name);
                return None;
            }
            let slot = FieldSlot {
                previous_shared_field,
                type_family: type_family(self.schema, field.type_id),
            };
            Some((slot, field))
        })
    }
}

/// Describes a type in such a way that the text stays the same if a field is widened, as from `int`
/// to `long`, or becomes optional.
fn type_family(schema: &AvroSchema, id: TypeId) -> String {
    match &schema.types[id].kind {
        AvroKind::Primitive(
            Primitive::Int | Primitive::Long | Primitive::Float | Primitive::Double,
        ) => "a number".to_owned(),
        // An optional type is a union of `null` and one other type, in either order.
        kind => match *kind.members() {
            [first, second] if is_null(&schema.types[first]) => type_family(schema, second),
            [first, second] if is_null(&schema.types[second]) => type_family(schema, first),
            _ => schema.describe(id),
        },
    }
}

fn is_null(avro_type: &AvroType) -> bool {
    matches!(avro_type.kind, AvroKind::Primitive(Primitive::Null))
}
