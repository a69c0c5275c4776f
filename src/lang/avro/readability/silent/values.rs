//! Finds values that a reader accepts but interprets differently from the writer.
//!
//! Avro's own check ignores logical types, so 12.34 can become 0.1234 and milliseconds can become
//! microseconds. It also allows lossy promotions, such as `long` to `float`.

use foldhash::HashMap;

use crate::lang::avro::compiler::{
    AvroDeclaration, AvroField, AvroKind, AvroSchema, AvroType, Primitive,
};
use crate::lang::avro::readability::problem::{ChangeKey, Problem, ProblemKind};
use crate::lang::avro::readability::resolution::{LeafUse, Resolution};
use crate::lang::avro::readability::trigger::TriggerValue;
use crate::model::{Change, Direction, Property, WriterReader};

/// Returns a problem for each leaf whose scale or unit differs, or whose promotion is lossy.
pub(super) fn changed_values(
    leaves: &[&LeafUse],
    resolution: &Resolution<'_>,
    declared: WriterReader<&AvroSchema>,
    direction: Direction,
) -> impl Iterator<Item = Problem> {
    // A field can have thousands of leaves, so its type is only formatted once.
    let mut by_field = HashMap::default();
    leaves.iter().filter_map(move |leaf| {
        let known = by_field.entry((leaf.node.owner, leaf.node.field_indices));
        let format = || resolution.type_change(leaf.node, declared, direction);
        changed_value(
            leaf,
            resolution,
            || known.or_insert_with(format).clone(),
            direction,
        )
    })
}

fn changed_value(
    leaf: &LeafUse,
    resolution: &Resolution<'_>,
    type_change: impl FnOnce() -> Change,
    direction: Direction,
) -> Option<Problem> {
    let types = resolution.schemas.types(leaf.ids);
    let (kind, change, value) = if let Some(change) = changed_unit(types, direction) {
        (ProblemKind::Scale, change, TriggerValue::Of(leaf.ids))
    } else if needs_uuid(types) {
        let logical_types = types.map(AvroType::logical_type).versions(direction);
        let change = Change::optional(Property::option("logicalType"), logical_types);
        (ProblemKind::NotUuid, change, TriggerValue::Of(leaf.ids))
    } else if is_inexact_promotion(types, resolution.schemas.reader) {
        let value = TriggerValue::Inexact(leaf.ids);
        (ProblemKind::Inexact, type_change(), value)
    } else {
        return None;
    };

    // The diff lists changes to an unnamed type under the enclosing field or schema.
    let (owners, declaration) = match types.in_new_version(direction).name {
        Some(_) => (
            leaf.ids,
            AvroDeclaration::Type(leaf.ids.in_new_version(direction)),
        ),
        None => (
            resolution.pairs[leaf.node.owner].ids,
            resolution.new_declaration(leaf.node, direction)?,
        ),
    };

    let element = element_name(leaf, resolution, direction);
    let offsets = offsets(leaf, resolution);
    Some(Problem {
        owners: Some(owners),
        causes: causes(kind, declaration),
        trigger: Some(resolution.trigger(leaf.node, value)),
        ..Problem::new(kind, element, change, offsets, direction)
    })
}

/// Returns the changes to `declaration` that can cause this kind of problem.
fn causes(kind: ProblemKind, declaration: AvroDeclaration) -> Vec<ChangeKey> {
    let mut causes = vec![ChangeKey::new(declaration, Property::Type)];
    if matches!(kind, ProblemKind::Scale | ProblemKind::NotUuid) {
        for key in ["logicalType", "precision", "scale"] {
            causes.push(ChangeKey::new(declaration, Property::option(key)));
        }
    }
    causes
}

/// Returns the change between two types whose scale or unit differs.
fn changed_unit(types: WriterReader<&AvroType>, direction: Direction) -> Option<Change> {
    let meanings = types.map(value_meaning).both()?;
    if meanings.writer.unit == meanings.reader.unit {
        return None;
    }
    let descriptions = meanings.map(|meaning| meaning.description);
    let property = Property::option("logicalType");
    Some(Change::new(property, descriptions.versions(direction)))
}

/// Returns the byte offsets of a pair of types. A bare primitive has no offset, so it uses its
/// field's offset.
fn offsets(leaf: &LeafUse, resolution: &Resolution<'_>) -> WriterReader<usize> {
    let types = resolution.schemas.types(leaf.ids);
    let fields = leaf.node.fields_in(resolution.records(leaf.node.owner));
    let offset = |avro_type: &AvroType, field: Option<&AvroField>| match field {
        Some(field) if avro_type.offset == 0 => field.offset,
        _ => avro_type.offset,
    };
    WriterReader {
        writer: offset(types.writer, fields.writer),
        reader: offset(types.reader, fields.reader),
    }
}

/// Returns the element name to report, taken from the new version.
///
/// This is the type's own name or, for an unnamed type, the enclosing field, such as
/// `shop.Order.amount`. Outside any record, it is the root type.
fn element_name(leaf: &LeafUse, resolution: &Resolution<'_>, direction: Direction) -> String {
    let schema = resolution.schemas.in_new_version(direction);
    let leaf_type = &schema.types[leaf.ids.in_new_version(direction)];
    if let Some(name) = leaf_type.full_name() {
        return name.to_owned();
    }

    let records = resolution.records(leaf.node.owner);
    match leaf.node.fields_in(records).in_new_version(direction) {
        Some(field) => {
            let record_name = records.in_new_version(direction).label();
            format!("{record_name}.{}", field.name)
        }
        None => schema.describe(schema.root),
    }
}

/// Whether only the reader takes a string for a UUID. Avro for Java then throws on any other text.
fn needs_uuid(types: WriterReader<&AvroType>) -> bool {
    let is_string = |side: &AvroType| matches!(side.kind, AvroKind::Primitive(Primitive::String));
    let is_uuid = types.map(|side| side.logical_type() == Some("uuid"));
    is_string(types.writer) && is_string(types.reader) && is_uuid.reader && !is_uuid.writer
}

/// Returns whether promoting the writer's type to the reader's changes some values.
fn is_inexact_promotion(types: WriterReader<&AvroType>, reader_schema: &AvroSchema) -> bool {
    let AvroKind::Primitive(writer) = types.writer.kind else {
        return false;
    };
    let AvroKind::Primitive(reader) = types.reader.kind else {
        return false;
    };

    match (writer, reader) {
        // Large numbers are rounded, and bytes need not be UTF-8.
        (Primitive::Int | Primitive::Long, Primitive::Float)
        | (Primitive::Long, Primitive::Double)
        | (Primitive::Bytes, Primitive::String) => true,
        // JSON encodes bytes as base64, so the reader would try to decode the string.
        (Primitive::String, Primitive::Bytes) => reader_schema.is_json,
        _ => false,
    }
}

/// How the raw values of a type are interpreted.
struct ValueMeaning<'a> {
    /// A human-readable type, such as `decimal(10, 2)` or `timestamp-millis`.
    description: String,
    /// A decimal scale, `big-decimal`, a time unit or `text`. Types with the same unit interpret values the
    /// same way.
    unit: &'a str,
}

/// Returns how the values of a string, time or decimal type are interpreted, or `None` for any
/// other type.
fn value_meaning(avro_type: &AvroType) -> Option<ValueMeaning<'_>> {
    if matches!(avro_type.kind, AvroKind::Primitive(Primitive::String)) {
        return Some(ValueMeaning {
            description: "string".to_owned(),
            unit: "text",
        });
    }

    let logical_type = avro_type.logical_type()?;
    if logical_type == "decimal" {
        let precision = avro_type.integer_property("precision");
        let scale = avro_type.integer_property("scale");
        return Some(ValueMeaning {
            description: format!("decimal({precision}, {scale})"),
            unit: scale,
        });
    }

    // A `big-decimal` starts with its length and ends with its scale, which a `decimal` takes for digits.
    let is_big_decimal = logical_type == "big-decimal" && avro_type.kind.keyword() == "bytes";
    // `date`, `time-millis`, `local-timestamp-micros` and so on.
    let last_word = logical_type.rsplit('-').next()?;
    if is_big_decimal || matches!(last_word, "date" | "millis" | "micros" | "nanos") {
        return Some(ValueMeaning {
            description: logical_type.to_owned(),
            unit: logical_type.trim_start_matches("local-"),
        });
    }
    None
}
