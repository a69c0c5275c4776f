//! Why a reader does not fit a writer, in terms of the declarations that people wrote.

use crate::lang::avro::schema::{AvroField, AvroSchema, AvroType, TypeId};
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
    pub(super) is_in_union: bool,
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

/// Where people have to look if the types that are being compared do not fit.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct IncompatiblePlace {
    /// The named types around them, or else the types at the top level.
    pub(super) types: WriterReader<TypeId>,
    pub(super) part: IncompatiblePart,
}

/// The part of two types that does not fit.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum IncompatiblePart {
    /// They are at the top level, and do not fit as a whole.
    Root,
    Name,
    Size,
    /// The symbol of the writer with this index.
    Symbol(usize),
    /// The field with this index, in each record that has it.
    Field(WriterReader<Option<usize>>),
}

impl IncompatiblePlace {
    /// Returns the full name of its declaration, as in the new version if that has it.
    pub(super) fn element(self, schemas: OldNew<&AvroSchema>, direction: Direction) -> String {
        let ids = self.types.versions(direction);
        let type_name = schemas.new.describe(ids.new);

        shorten(match self.part {
            IncompatiblePart::Root => schemas.top_level_name(),
            IncompatiblePart::Name | IncompatiblePart::Size => type_name,
            IncompatiblePart::Symbol(index) => {
                let writer = WriterReader::from_versions(schemas.types(ids), direction).writer;
                format!("{type_name}.{}", writer.kind.symbols()[index])
            }
            IncompatiblePart::Field(indices) => {
                let fields = fields_at(schemas.types(ids), indices.versions(direction));
                match fields.new.or(fields.old) {
                    Some(field) => format!("{type_name}.{}", field.name),
                    None => type_name,
                }
            }
        })
    }

    /// Returns the change that a finding shows for this place: the old and the new type, name or
    /// size. A version has no value if it lacks the field or the symbol.
    pub(super) fn change(self, schemas: OldNew<&AvroSchema>, direction: Direction) -> Change {
        let ids = self.types.versions(direction);
        let types = schemas.types(ids);
        let names = schemas
            .zip(ids)
            .map(|(schema, id)| Some(schema.describe(id)));

        let (property, values) = match self.part {
            IncompatiblePart::Root => (Property::Type, names),
            IncompatiblePart::Name => (Property::Name, names),
            IncompatiblePart::Size => {
                let sizes = types.map(|fixed| Some(fixed.kind.describe_size()));
                (Property::option("size"), sizes)
            }
            // The symbol is part of the element's name, so the values only say who has it.
            IncompatiblePart::Symbol(_) => {
                let presence = WriterReader {
                    writer: Some("present".to_owned()),
                    reader: None,
                };
                (Property::Name, presence.versions(direction))
            }
            IncompatiblePart::Field(indices) => {
                let sides = schemas.zip(fields_at(types, indices.versions(direction)));
                let field_types =
                    sides.map(|(schema, field)| Some(schema.describe(field?.type_id)));
                (Property::Type, field_types)
            }
        };
        Change::optional(property, values.map(|value| value.map(shorten_value)))
    }

    /// Returns the byte offset of its declaration in each version that has it.
    pub(super) fn offsets(
        self,
        schemas: OldNew<&AvroSchema>,
        direction: Direction,
    ) -> OldNew<Option<usize>> {
        let types = schemas.types(self.types.versions(direction));
        let IncompatiblePart::Field(indices) = self.part else {
            return types.map(|avro_type| Some(avro_type.offset));
        };
        fields_at(types, indices.versions(direction)).map(|field| Some(field?.offset))
    }
}

fn fields_at(
    records: OldNew<&AvroType>,
    indices: OldNew<Option<usize>>,
) -> OldNew<Option<&AvroField>> {
    let sides = records.zip(indices);
    sides.map(|(record, index)| record.kind.fields().get(index?))
}
