//! Finds fields whose values are redirected to another field by an alias.
//!
//! Avro applies aliases before matching names. An existing field therefore receives nothing from
//! old data once another field lists its name as an alias.

use foldhash::HashMap;

use super::node::{AvroCause, AvroNode};
use crate::lang::avro::compare::matching::AvroMatching;
use crate::lang::avro::compiler::{AvroField, AvroSchema, AvroType};
use crate::model::{Change, DedupKey, Direction, Impact, OldNew, Property, Violation};

type FieldsByAlias<'a> = HashMap<&'a str, &'a AvroField>;

/// Returns a violation for each retained field whose old name is now an alias of a different field,
/// which receives its old values.
pub(super) fn find(matching: &AvroMatching<'_>) -> Vec<Violation<AvroNode>> {
    // A record can appear in many pairs, so collect its aliases up front.
    let aliases = matching.schemas.map(aliases_of_each_type);

    let mut violations = Vec::new();
    for pair in &matching.types {
        let records = matching.schemas.types(pair.ids);
        for fields in &pair.fields {
            let old = &records.old.kind.fields()[fields.indices.old];
            let new = &records.new.kind.fields()[fields.indices.new];

            let Some(taker) = aliases.new[pair.ids.new].get(&*old.name) else {
                continue;
            };
            // A renamed field with an alias for its own old name keeps its values.
            let is_own_alias = taker.name == new.name;
            let was_already_displaced = aliases.old[pair.ids.old].contains_key(&*old.name);
            if !is_own_alias && !was_already_displaced {
                violations.push(violation(records.new, OldNew { old, new }, taker));
            }
        }
    }
    violations
}

/// Reports that `taker` receives the old values of `field`.
fn violation(
    record: &AvroType,
    field: OldNew<&AvroField>,
    taker: &AvroField,
) -> Violation<AvroNode> {
    let full_name = |field: &AvroField| format!("{}.{}", record.label(), field.name);
    let alias = Change::added(Property::option("aliases"), &field.old.name);
    let changes = vec![alias.inside(full_name(taker))];
    let cause = AvroCause::Displaced {
        taker: taker.name.to_string(),
    };

    let mut violation = cause.violation(
        full_name(field.new),
        changes,
        OldNew::only_new(taker.offset),
    );
    // Merge with the missing default finding for this field, if there is one.
    violation.dedup_key = DedupKey::Identity;
    // Aliases only act in the reader's schema.
    violation
        .in_direction(Direction::Backward)
        .with_impact(Some(Impact::Lost))
}

fn aliases_of_each_type(schema: &AvroSchema) -> Vec<FieldsByAlias<'_>> {
    schema.types.iter().map(fields_by_alias).collect()
}

/// Maps each field alias in a record to its field. If several fields share an alias, Avro uses the
/// last.
fn fields_by_alias(record: &AvroType) -> FieldsByAlias<'_> {
    let mut by_alias = HashMap::default();
    for field in record.kind.fields() {
        for alias in &field.aliases {
            by_alias.insert(&**alias, field);
        }
    }
    by_alias
}
