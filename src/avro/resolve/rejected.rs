//! Turns the failures of Avro's own check into problems.
//!
//! The walk only knows the ids of types and the indices of fields. A problem names the declaration
//! that people have to edit, and says what each version has there.

use itertools::Itertools;

use super::aliases::RefusedDeclaration;
use super::problem::{Problem, ProblemKind};
use super::resolution::{Fault, Resolution};
use crate::avro::schema::{AvroField, AvroSchema, AvroType, TypeId};
use crate::model::{Direction, OldNew, WriterReader};
use crate::wording::shorten;

/// Returns a problem for each declaration at which Avro's own check fails, in the order of the new
/// version's text.
///
/// `schemas` are those from before aliases were applied, because people know the names in them.
pub(super) fn problems(
    schemas: WriterReader<&AvroSchema>,
    resolution: &Resolution<'_>,
    direction: Direction,
) -> Vec<Problem> {
    let describer = FaultDescriber {
        schemas,
        resolution,
        direction,
    };
    resolution
        .faults
        .iter()
        .unique_by(|fault| describer.declaration(fault).name)
        .map(|fault| describer.problem(fault))
        .sorted_by_key(|problem| problem.offsets.new)
        .collect()
}

/// Returns the problem for a declaration of the writer that aliases cannot be applied to.
pub(super) fn alias_problem(
    writer: &AvroSchema,
    refused: &RefusedDeclaration,
    direction: Direction,
) -> Problem {
    let avro_type = &writer.types[refused.type_id];
    let type_name = shorten(writer.describe(refused.type_id));

    let (element, value, offset) = match refused.field_index {
        Some(index) => {
            let field = &avro_type.kind.fields()[index];
            let element = format!("{type_name}.{}", field.name);
            let field_type = shorten(writer.describe(field.type_id));
            (element, field_type, field.offset)
        }
        None => (type_name.clone(), type_name, avro_type.offset),
    };

    // The comparison ended before anything was matched with the reader's schema, so the writer's
    // type is shown for both versions.
    let values = OldNew {
        old: value.clone(),
        new: value,
    };
    let offsets = WriterReader {
        writer: Some(offset),
        reader: None,
    };
    Problem {
        kind: ProblemKind::Unresolvable(refused.reason),
        element,
        values,
        offsets: offsets.versions(direction),
        direction,
    }
}

/// The type or field that people have to edit to correct a fault.
struct FaultyDeclaration {
    /// Its full name, which is the same whichever version reads.
    name: String,
    /// Its byte offset in each schema that has it.
    offsets: WriterReader<Option<usize>>,
}

/// Describes the faults of a resolution in terms of the schemas as people wrote them.
struct FaultDescriber<'a> {
    /// The schemas before aliases were applied. Renaming keeps the ids of types, so the ids in the
    /// resolution are valid for these schemas, too.
    schemas: WriterReader<&'a AvroSchema>,
    resolution: &'a Resolution<'a>,
    direction: Direction,
}

impl<'a> FaultDescriber<'a> {
    /// Creates the problem for a fault.
    fn problem(&self, fault: &Fault) -> Problem {
        let declaration = self.declaration(fault);
        let values = self.values(fault).versions(self.direction);

        // At the top level, a declaration is named after the new root type, unless either root is a
        // union. A changed union is reported like a field that is called `top-level union`.
        let is_named_after_type = declaration.name == values.new;
        let is_root_type =
            fault.site.is_top_level() && fault.resized.is_none() && is_named_after_type;
        let kind = match fault.kind {
            ProblemKind::Type if is_root_type => ProblemKind::Root,
            kind => kind,
        };

        Problem {
            kind,
            element: shorten(declaration.name),
            values: values.map(shorten),
            offsets: declaration.offsets.versions(self.direction),
            direction: self.direction,
        }
    }

    /// Returns the declaration that people have to edit to correct a fault: a fixed type whose size
    /// changed, the root type, or else a field.
    fn declaration(&self, fault: &Fault) -> FaultyDeclaration {
        if let Some(fixed_types) = fault.resized {
            return self.type_declaration(fixed_types);
        }
        if fault.site.is_top_level() {
            return self.type_declaration(self.owner_ids(fault));
        }

        let record_name = self.describe_new_type(self.owner_ids(fault));
        let fields = self.fields(fault);

        // A removed field only has a name in the old version.
        let OldNew { old, new } = fields.versions(self.direction);
        let field_name = new.or(old).map_or("", |field| &field.name);

        FaultyDeclaration {
            name: format!("{record_name}.{field_name}"),
            offsets: WriterReader {
                writer: fields.writer.map(|field| field.offset),
                reader: fields.reader.map(|field| field.offset),
            },
        }
    }

    /// Returns the declaration of two fixed types, or of the two root types.
    fn type_declaration(&self, ids: WriterReader<TypeId>) -> FaultyDeclaration {
        let types = self.schemas.types(ids);
        let name = if types.writer.kind.is_union() || types.reader.kind.is_union() {
            "top-level union".to_owned()
        } else {
            self.describe_new_type(ids)
        };
        FaultyDeclaration {
            name,
            offsets: types.map(|avro_type| Some(avro_type.offset)),
        }
    }

    /// Describes what each schema has at a fault, such as `fixed(16)`, `null | int` or `absent`.
    fn values(&self, fault: &Fault) -> WriterReader<String> {
        if let Some(fixed_types) = fault.resized {
            return self.schemas.types(fixed_types).map(describe_size);
        }
        if fault.site.is_top_level() {
            return self.schemas.map(|schema| schema.describe(schema.root));
        }

        let fields = self.fields(fault);
        WriterReader {
            writer: describe_field_type(self.schemas.writer, fields.writer),
            reader: describe_field_type(self.schemas.reader, fields.reader),
        }
    }

    /// Returns the records that a fault is in, or the root types if it is in none.
    fn owner_ids(&self, fault: &Fault) -> WriterReader<TypeId> {
        self.resolution.pairs[fault.site.owner].ids
    }

    /// Returns the field that a fault is in, for each schema that has it.
    fn fields(&self, fault: &Fault) -> WriterReader<Option<&'a AvroField>> {
        let records = self.schemas.types(self.owner_ids(fault));
        fault.site.fields_in(records)
    }

    /// Describes the one of two types that belongs to the new version.
    fn describe_new_type(&self, ids: WriterReader<TypeId>) -> String {
        let schema = self.schemas.in_new_version(self.direction);
        schema.describe(ids.in_new_version(self.direction))
    }
}

/// Describes a fixed type by its size, as in `fixed(16)`.
fn describe_size(fixed_type: &AvroType) -> String {
    let size = fixed_type.kind.fixed_size().unwrap_or_default();
    format!("fixed({size})")
}

/// Describes the type of a field, or says that the schema lacks the field.
fn describe_field_type(schema: &AvroSchema, field: Option<&AvroField>) -> String {
    match field {
        Some(field) => schema.describe(field.type_id),
        None => "absent".to_owned(),
    }
}
