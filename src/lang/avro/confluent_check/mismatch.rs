//! Describes reader/writer incompatibilities in terms of source declarations.

use crate::lang::avro::compiler::{AvroField, AvroSchema, AvroType, TypeId};
use crate::model::{Change, Direction, OldNew, Property, WriterReader};
use crate::wording::shorten;

/// A reason why a reader is incompatible with a writer.
#[derive(Debug)]
pub struct AvroMismatch {
    pub kind: AvroMismatchKind,
    /// The full name of the declaration, preferring its name in the new version.
    pub element: String,
    pub change: Change,
    /// The byte offset of the declaration in the text of each version.
    pub offsets: OldNew<Option<usize>>,
    /// Whether the incompatibility is inside a union member that would otherwise match.
    pub(super) is_in_union: bool,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum AvroMismatchKind {
    /// The types are of different kinds, and the writer's type cannot be promoted.
    Type,
    /// No member of the reader's union matches the writer's type.
    UnionMember,
    /// Two named types have different short names, and the reader has no matching alias.
    Name,
    /// Two fixed types have different sizes.
    Size,
    /// A reader field is missing from the writer and has no default.
    MissingDefault,
    /// The reader's enum is missing a symbol and has no default.
    MissingSymbol,
    /// A reader field matches several writer fields through its name and aliases.
    AmbiguousAlias,
}

impl AvroMismatch {
    /// Returns Avro's name for this incompatibility, or `None` for an ambiguous alias, which aborts
    /// Avro's check.
    pub fn name(&self) -> Option<&'static str> {
        Some(match self.kind {
            AvroMismatchKind::AmbiguousAlias => return None,
            // Avro does not report why a union member failed to match.
            _ if self.is_in_union => "MISSING_UNION_BRANCH",
            AvroMismatchKind::UnionMember => "MISSING_UNION_BRANCH",
            AvroMismatchKind::Type => "TYPE_MISMATCH",
            AvroMismatchKind::Name => "NAME_MISMATCH",
            AvroMismatchKind::Size => "FIXED_SIZE_MISMATCH",
            AvroMismatchKind::MissingDefault => "READER_FIELD_MISSING_DEFAULT_VALUE",
            AvroMismatchKind::MissingSymbol => "MISSING_ENUM_SYMBOLS",
        })
    }
}

/// The declaration to blame if the types being compared are incompatible.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) struct IncompatiblePlace {
    /// The enclosing named types, or the root types if there are none.
    pub(super) types: WriterReader<TypeId>,
    pub(super) part: IncompatiblePart,
}

#[derive(Clone, Copy, PartialEq, Eq, Hash)]
pub(super) enum IncompatiblePart {
    /// The root types as a whole.
    Root,
    Name,
    Size,
    /// The writer's symbol at this index.
    Symbol(usize),
    /// A field, identified by its index in each record that contains it.
    Field(WriterReader<Option<usize>>),
}

impl IncompatiblePlace {
    /// Returns the full name of the declaration, preferring its name in the new version.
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

    /// Returns the old and new type, name or size to show in a finding. The value is absent for a
    /// version without the field or symbol.
    pub(super) fn change(self, schemas: OldNew<&AvroSchema>, direction: Direction) -> Change {
        let ids = self.types.versions(direction);
        let types = schemas.types(ids);
        match self.part {
            IncompatiblePart::Root => schemas.type_change(ids.map(Some)),
            // The registry sees one schema, so it cannot tell whether the type was renamed.
            IncompatiblePart::Name => Change::new(Property::UsedType, types.map(AvroType::label)),
            IncompatiblePart::Size => {
                let sizes = types.map(|fixed| fixed.kind.describe_size());
                Change::new(Property::option("size"), sizes)
            }
            IncompatiblePart::Symbol(index) => {
                let writer = WriterReader::from_versions(types, direction).writer;
                Change::only_in_writer(Property::Name, &writer.kind.symbols()[index], direction)
            }
            IncompatiblePart::Field(indices) => {
                let fields = fields_at(types, indices.versions(direction));
                schemas.type_change(fields.map(|field| Some(field?.type_id)))
            }
        }
    }

    /// Returns the byte offset of the declaration in each version that contains it.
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
