//! Turns failures of Avro's own check into problems.
//!
//! The walk records only type IDs and field indices. A problem names the declaration to edit and
//! shows its old and new values.

use itertools::Itertools;

use super::aliases::RejectedDeclaration;
use super::problem::{ChangeKey, Problem, ProblemKind};
use super::resolution::{Fault, Resolution};
use super::trigger::{Trigger, TriggerValue};
use crate::lang::avro::compiler::{AvroDeclaration, AvroField, AvroSchema, TypeId};
use crate::model::{Change, Direction, OldNew, Property, WriterReader};
use crate::wording::shorten;

/// The number of faults up to which switches from several records to the same one get separate problems.
/// Bounds memory when fields switch from many small records to one large one.
const MAX_SEPARATE_FAULTS: usize = 10_000;

/// Returns a problem for each declaration that fails Avro's own check, in the new version's source
/// order.
///
/// `schemas` must not have aliases applied, so that problems use the names from the source.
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
        .unique_by(|fault| describer.place(fault))
        .map(|fault| describer.problem(fault))
        .sorted_by_key(|problem| problem.offsets.new)
        .collect()
}

/// Creates the problem for a writer declaration that was rejected while applying aliases.
pub(super) fn alias_problem(
    writer: &AvroSchema,
    rejected: &RejectedDeclaration,
    direction: Direction,
) -> Problem {
    let avro_type = &writer.types[rejected.type_id];
    let type_name = shorten(writer.describe(rejected.type_id));

    let (element, value, offset) = match rejected.field_index {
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
        kind: ProblemKind::Unresolvable(rejected.reason),
        element,
        change: Change::new(Property::Type, values),
        owners: None,
        read_as: None,
        offsets: offsets.versions(direction),
        direction,
        causes: Vec::new(),
        trigger: Some(Trigger {
            field: None,
            value: TriggerValue::Any,
        }),
    }
}

/// The type or field to edit in order to fix a fault.
struct FaultyDeclaration {
    /// The full name, which does not depend on the direction.
    name: String,
    /// The byte offset in each schema that contains the declaration.
    offsets: WriterReader<Option<usize>>,
}

/// Key for deduplicating faults by declaration. Its size is independent of name length.
#[derive(PartialEq, Eq, Hash)]
struct FaultPlace<'a> {
    new_type: TypeId,
    /// If two switches lead to one record, accepting one break must not hide the other. `None` beyond
    /// [`MAX_SEPARATE_FAULTS`].
    old_type: Option<TypeId>,
    field_name: Option<&'a str>,
}

/// Describes resolution faults in terms of the original schemas.
struct FaultDescriber<'a> {
    /// The schemas before aliases were applied. Renaming preserves type IDs, so the resolution's
    /// IDs are also valid here.
    schemas: WriterReader<&'a AvroSchema>,
    resolution: &'a Resolution<'a>,
    direction: Direction,
}

impl<'a> FaultDescriber<'a> {
    fn place(&self, fault: &Fault) -> FaultPlace<'a> {
        let (types, field_name) = match fault.resized {
            Some(fixed_types) => (fixed_types, None),
            None => (self.owner_ids(fault), self.field_name(fault)),
        };
        let OldNew { old, new } = types.versions(self.direction);
        FaultPlace {
            new_type: new,
            old_type: (self.resolution.faults.len() <= MAX_SEPARATE_FAULTS).then_some(old),
            field_name,
        }
    }

    fn problem(&self, fault: &Fault) -> Problem {
        let declaration = self.declaration(fault);
        let owners = fault
            .resized
            .or((!fault.node.is_top_level()).then(|| self.owner_ids(fault)));
        Problem {
            kind: Self::kind(fault),
            element: shorten(declaration.name),
            change: self.change(fault),
            owners,
            read_as: None,
            offsets: declaration.offsets.versions(self.direction),
            direction: self.direction,
            causes: self.causes(fault),
            trigger: self.trigger(fault),
        }
    }

    fn trigger(&self, fault: &Fault) -> Option<Trigger> {
        let value = match fault.kind {
            ProblemKind::Type | ProblemKind::UnionMember => TriggerValue::Unreadable,
            ProblemKind::MissingDefault | ProblemKind::InvalidDefault => TriggerValue::Any,
            _ => return None,
        };
        Some(self.resolution.trigger(fault.node, value))
    }

    /// Returns the fault's kind, or `Root` if the root type changed.
    fn kind(fault: &Fault) -> ProblemKind {
        let is_root_type = fault.node.is_top_level() && fault.resized.is_none();
        match fault.kind {
            ProblemKind::Type if is_root_type => ProblemKind::Root,
            kind => kind,
        }
    }

    /// Returns the changes that could have caused a fault: a fixed type's size, or a field or root
    /// type and the names within it. Returns nothing for other faults, such as a missing default.
    fn causes(&self, fault: &Fault) -> Vec<ChangeKey> {
        if let Some(fixed_types) = fault.resized {
            let fixed_type = AvroDeclaration::Type(fixed_types.in_new_version(self.direction));
            return vec![ChangeKey::new(fixed_type, Property::option("size"))];
        }
        if !matches!(fault.kind, ProblemKind::Type | ProblemKind::UnionMember) {
            return Vec::new();
        }
        let Some(declaration) = self.resolution.new_declaration(fault.node, self.direction) else {
            return Vec::new();
        };

        let schema = self.schemas.in_new_version(self.direction);
        let field = self.fields(fault).in_new_version(self.direction);
        let type_id = field.map_or(schema.root, |field| field.type_id);

        // Renaming an enum or fixed type also causes a mismatch.
        let mut causes = vec![ChangeKey::new(declaration, Property::Type)];
        for id in schema.named_types_in(type_id) {
            causes.extend(ChangeKey::names_of(id));
        }
        causes
    }

    /// Returns the declaration to blame for a fault: a resized fixed type, the root type or a
    /// field.
    fn declaration(&self, fault: &Fault) -> FaultyDeclaration {
        if let Some(fixed_types) = fault.resized {
            return self.type_declaration(self.describe_new_type(fixed_types), fixed_types);
        }
        if fault.node.is_top_level() {
            let name = self.schemas.versions(self.direction).top_level_name();
            return self.type_declaration(name, self.owner_ids(fault));
        }

        let record_name = self.describe_new_type(self.owner_ids(fault));
        let fields = self.fields(fault);
        let field_name = self.field_name(fault).unwrap_or_default();

        FaultyDeclaration {
            name: format!("{record_name}.{field_name}"),
            offsets: WriterReader {
                writer: fields.writer.map(|field| field.offset),
                reader: fields.reader.map(|field| field.offset),
            },
        }
    }

    /// Returns the declaration of two fixed types, or of the two root types.
    fn type_declaration(&self, name: String, ids: WriterReader<TypeId>) -> FaultyDeclaration {
        let types = self.schemas.types(ids);
        FaultyDeclaration {
            name,
            offsets: types.map(|avro_type| Some(avro_type.offset)),
        }
    }

    /// Returns the change to the size of a fixed type, or else to the type of the root or the field.
    fn change(&self, fault: &Fault) -> Change {
        if let Some(fixed_types) = fault.resized {
            let sizes = self
                .schemas
                .types(fixed_types)
                .map(|fixed| fixed.kind.describe_size());
            return Change::new(Property::option("size"), sizes.versions(self.direction));
        }
        self.resolution
            .type_change(fault.node, self.schemas, self.direction)
    }

    /// Returns the records enclosing a fault, or the root types if there are none.
    fn owner_ids(&self, fault: &Fault) -> WriterReader<TypeId> {
        self.resolution.pairs[fault.node.owner].ids
    }

    /// Returns the field enclosing a fault, in each schema that contains it.
    fn fields(&self, fault: &Fault) -> WriterReader<Option<&'a AvroField>> {
        let records = self.schemas.types(self.owner_ids(fault));
        fault.node.fields_in(records)
    }

    /// Returns the name of the field enclosing a fault, preferring the new version.
    fn field_name(&self, fault: &Fault) -> Option<&'a str> {
        let OldNew { old, new } = self.fields(fault).versions(self.direction);
        Some(&new.or(old)?.name)
    }

    fn describe_new_type(&self, ids: WriterReader<TypeId>) -> String {
        let schema = self.schemas.in_new_version(self.direction);
        schema.describe(ids.in_new_version(self.direction))
    }
}
