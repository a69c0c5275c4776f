//! Reports the fields that [moved](moved_fields) into or out of a nested record.

use itertools::Itertools;

use super::node::{AvroCause, AvroNode};
use crate::lang::avro::compare::diff::{AvroDiff, AvroEdit};
use crate::lang::avro::compiler::{AvroDeclaration, AvroField, AvroSchema, TypeId};
use crate::lang::moved_fields::{self, LoneField};
use crate::model::{DedupKey, Direction, Impact, OldNew, Violation};

type LoneAvroField<'a> = LoneField<&'a AvroField, TypeId>;

pub(super) fn find(schemas: OldNew<&AvroSchema>, diff: &AvroDiff) -> Vec<Violation<AvroNode>> {
    let lone = lone_fields(schemas, diff);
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
        for direction in Direction::BOTH {
            violations.push(report_move(schemas, fields).in_direction(direction));
        }
    }
    violations
}

/// Returns the removed and the added fields, including those of removed and added records.
fn lone_fields<'a>(
    schemas: OldNew<&'a AvroSchema>,
    diff: &AvroDiff,
) -> OldNew<Vec<LoneAvroField<'a>>> {
    let mut lone: OldNew<Vec<_>> = OldNew::default();
    for (index, AvroEdit { declarations, .. }) in diff.edits.iter().enumerate() {
        let owners = diff.owners.get(&index);
        match (declarations.old, declarations.new) {
            (Some(gone), None) => {
                let counterpart = owners.map(|ids| ids.new);
                lone.old.extend(fields_of(schemas.old, gone, counterpart));
            }
            (None, Some(added)) => {
                let counterpart = owners.map(|ids| ids.old);
                lone.new.extend(fields_of(schemas.new, added, counterpart));
            }
            _ => {}
        }
    }
    lone
}

fn report_move(
    schemas: OldNew<&AvroSchema>,
    fields: OldNew<&LoneAvroField<'_>>,
) -> Violation<AvroNode> {
    let OldNew { old, new } = fields;
    let old_owner = match old.counterpart {
        Some(id) => &schemas.new.types[id],
        None => &schemas.old.types[old.owner],
    };
    let new_owner = &schemas.new.types[new.owner];
    let element = format!("{}.{}", old_owner.label(), old.member.name);
    let destination = format!("{}.{}", new_owner.label(), new.member.name);
    let offsets = fields.map(|field| Some(field.member.offset));

    // This merges with the finding for the removal, which has the change.
    let mut violation = AvroCause::Moved { destination }.violation(element, Vec::new(), offsets);
    violation.dedup_key = DedupKey::Identity;
    violation.with_impact(Some(Impact::Lost))
}

/// Returns a removed or added field, or all fields of such a record.
fn fields_of(
    schema: &AvroSchema,
    declaration: AvroDeclaration,
    counterpart: Option<TypeId>,
) -> Vec<LoneAvroField<'_>> {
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
