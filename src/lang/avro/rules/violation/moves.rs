//! Reports the fields that [moved](moved_fields) into or out of a nested record.

use itertools::Itertools;

use super::node::{AvroCause, AvroNode};
use crate::lang::avro::compare::diff::{AvroDiff, AvroEdit};
use crate::lang::avro::compiler::{AvroDeclaration, AvroField, AvroSchema, TypeId};
use crate::lang::moved_fields::{self, LoneField};
use crate::model::{DedupKey, Direction, Impact, OldNew, Violation};

pub(super) fn find(schemas: OldNew<&AvroSchema>, diff: &AvroDiff) -> Vec<Violation<AvroNode>> {
    let mut lone: OldNew<Vec<_>> = OldNew::default();
    for (index, AvroEdit { declarations, .. }) in diff.edits.iter().enumerate() {
        let owners = diff.owners.get(&index);
        let OldNew { old, new } = schemas;
        match (declarations.old, declarations.new) {
            (Some(gone), None) => lone
                .old
                .extend(fields_of(old, gone, owners.map(|ids| ids.new))),
            (None, Some(added)) => {
                lone.new
                    .extend(fields_of(new, added, owners.map(|ids| ids.old)));
            }
            _ => {}
        }
    }
    let children = schemas.map(|schema| {
        move |id: TypeId| {
            let fields = schema.types[id].kind.fields().iter();
            fields
                .flat_map(|field| schema.named_types_in(field.type_id))
                .collect()
        }
    });

    let mut violations = Vec::new();
    for fields in moved_fields::find(&lone, &children) {
        let OldNew { old, new } = fields;
        let destination = format!(
            "{}.{}",
            schemas.new.types[new.owner].label(),
            new.member.name
        );
        let owner = old
            .counterpart
            .map_or(&schemas.old.types[old.owner], |id| &schemas.new.types[id]);
        let element = format!("{}.{}", owner.label(), old.member.name);
        let offsets = fields.map(|field| Some(field.member.offset));

        // This merges with the finding for the removal, which has the change.
        let mut violation =
            AvroCause::Moved { destination }.violation(element, Vec::new(), offsets);
        violation.dedup_key = DedupKey::Identity;
        let violation = violation.with_impact(Some(Impact::Lost));
        violations
            .extend(Direction::BOTH.map(|direction| violation.clone().in_direction(direction)));
    }
    violations
}

/// Returns a removed or added field, or all fields of such a record.
fn fields_of(
    schema: &AvroSchema,
    declaration: AvroDeclaration,
    counterpart: Option<TypeId>,
) -> Vec<LoneField<&AvroField, TypeId>> {
    let (owner, fields) = match declaration {
        AvroDeclaration::Field { record, index } => {
            (record, &schema.types[record].kind.fields()[index..=index])
        }
        AvroDeclaration::Type(id) => (id, schema.types[id].kind.fields()),
        AvroDeclaration::Schema | AvroDeclaration::Symbol => return Vec::new(),
    };
    let lone = fields.iter().map(|member| {
        // A field that moves often becomes optional, because it needs a default in its new place.
        let types = schema.alternatives(member.type_id);
        let mut types = types
            .filter(|&id| !schema.types[id].kind.is_null())
            .map(|id| schema.describe(id));
        LoneField {
            member,
            signature: [member.name.to_string(), types.join(" | ")],
            owner,
            counterpart,
        }
    });
    lone.collect()
}
