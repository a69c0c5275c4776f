//! Avro's check of a reader and a writer, which Confluent's registry uses.
//!
//! Avro for Java has two checks. The one in `resolve` prepares to read data, and is Pulsar's. This
//! one follows the specification instead: it cares about the names of records and the symbols of
//! enums, takes any member of a union that fits, and never looks at the value of a default.
//!
//! `walk` finds the mismatches, and this file says where people have to look for them.

mod walk;

use walk::{Mismatch, MismatchSite};

use super::schema::AvroSchema;
use super::stack::on_large_stack;
use crate::model::{Change, Direction, OldNew, Property, WriterReader};
use crate::wording::{shorten, shorten_value};

/// Why a reader does not fit a writer.
#[derive(Debug)]
pub struct Incompatibility {
    /// What is wrong.
    pub kind: IncompatibilityKind,
    /// The full name of the declaration, as in the new version if that has it.
    pub element: String,
    /// What each version has there.
    pub change: Change,
    /// The byte offset of the declaration in the text of each version.
    pub offsets: OldNew<Option<usize>>,
    /// Whether it is inside the member of a union that would fit otherwise.
    is_in_union: bool,
}

/// The kinds of [`Incompatibility`].
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum IncompatibilityKind {
    /// The types are of different kinds, and the writer's cannot be promoted.
    Type,
    /// No member of the reader's union is like the type of the writer.
    UnionMember,
    /// Two named types have different short names, and the reader has no alias for the writer's.
    Name,
    /// Two fixed types have different sizes.
    Size,
    /// The writer lacks a field, and the reader has no default for it.
    MissingDefault,
    /// The reader's enum lacks a symbol, and has no default.
    MissingSymbol,
    /// The name and the aliases of a field of the reader match several fields of the writer.
    AmbiguousAlias,
}

impl Incompatibility {
    /// Returns Avro's name for it. An ambiguous alias has none, because it ends Avro's check.
    pub fn name(&self) -> Option<&'static str> {
        Some(match self.kind {
            IncompatibilityKind::AmbiguousAlias => return None,
            // Avro does not say why a member does not fit.
            _ if self.is_in_union => "MISSING_UNION_BRANCH",
            IncompatibilityKind::UnionMember => "MISSING_UNION_BRANCH",
            IncompatibilityKind::Type => "TYPE_MISMATCH",
            IncompatibilityKind::Name => "NAME_MISMATCH",
            IncompatibilityKind::Size => "FIXED_SIZE_MISMATCH",
            IncompatibilityKind::MissingDefault => "READER_FIELD_MISSING_DEFAULT_VALUE",
            IncompatibilityKind::MissingSymbol => "MISSING_ENUM_SYMBOLS",
        })
    }
}

/// Returns all reasons why the reader of a direction does not fit the writer, or `None` if the
/// schemas are too complex to tell.
pub fn incompatibilities(
    versions: OldNew<&AvroSchema>,
    direction: Direction,
) -> Option<Vec<Incompatibility>> {
    let schemas = WriterReader::from_versions(versions, direction);
    let mismatches = on_large_stack(|| walk::mismatches(schemas))??;

    let found = mismatches
        .iter()
        .map(|mismatch| describe(mismatch, versions, direction));
    Some(found.collect())
}

fn describe(
    mismatch: &Mismatch,
    schemas: OldNew<&AvroSchema>,
    direction: Direction,
) -> Incompatibility {
    let ids = mismatch.types.versions(direction);
    let types = schemas.types(ids);
    let names = schemas.zip(ids).map(|(schema, id)| schema.describe(id));

    let mut element = names.new.clone();
    let mut offsets = types.map(|avro_type| Some(avro_type.offset));
    let (property, values) = match mismatch.site {
        MismatchSite::Root => {
            element = schemas.top_level_name();
            (Property::Type, names.map(Some))
        }
        MismatchSite::Name => (Property::Name, names.map(Some)),
        MismatchSite::Size => {
            let sizes = types.map(|fixed| Some(fixed.kind.describe_size()));
            (Property::option("size"), sizes)
        }
        MismatchSite::Symbol(index) => {
            let writer = WriterReader::from_versions(types, direction).writer;
            element = format!("{element}.{}", writer.kind.symbols()[index]);
            let presence = WriterReader {
                writer: Some("present".to_owned()),
                reader: None,
            };
            (Property::Name, presence.versions(direction))
        }
        MismatchSite::Field(indices) => {
            let sides = types.zip(indices.versions(direction));
            let fields = sides.map(|(record, index)| record.kind.fields().get(index?));
            if let Some(field) = fields.new.or(fields.old) {
                element = format!("{element}.{}", field.name);
            }
            offsets = fields.map(|field| Some(field?.offset));
            let sides = schemas.zip(fields);
            let field_types = sides.map(|(schema, field)| Some(schema.describe(field?.type_id)));
            (Property::Type, field_types)
        }
    };

    Incompatibility {
        kind: mismatch.kind,
        element: shorten(element),
        change: Change::optional(property, values.map(|value| value.map(shorten_value))),
        offsets,
        is_in_union: mismatch.is_in_union,
    }
}
