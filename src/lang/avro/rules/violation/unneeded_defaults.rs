//! Finds defaults that common libraries cannot use, even if no reader needs them yet.
//!
//! Unedited fields are also checked, because a default can become invalid when its enum loses a
//! symbol or its record gains a field.

use foldhash::HashSet;
use itertools::Itertools;

use super::node::{AvroCause, AvroNode};
use crate::lang::avro::compiler::{
    AvroDeclaration, AvroField, AvroSchema, DefaultChecker, DefaultCriterion,
};
use crate::lang::avro::readability::ChangeKey;
use crate::model::{DedupKey, Impact, OldNew, Property, Violation};
use crate::wording::simple_name;

/// A field whose default does not match its type or first union member.
struct UnusableField<'a> {
    declaration: AvroDeclaration,
    /// The full name of the enclosing record.
    record: &'a str,
    field: &'a AvroField,
}

impl UnusableField<'_> {
    /// Returns a name such as `Order.amount`, which stays the same if the namespace changes.
    fn name_without_namespace(&self) -> String {
        format!("{}.{}", simple_name(self.record), self.field.name)
    }

    /// Returns the diff key for a change to this default.
    fn key_of_default(&self) -> ChangeKey {
        ChangeKey::new(self.declaration, Property::Default)
    }

    /// Creates a violation that points at the default in the new version.
    fn violation(&self) -> Violation<AvroNode> {
        let element = format!("{}.{}", self.record, self.field.name);
        let offsets = OldNew {
            old: None,
            new: self.field.default.as_ref().map(|default| default.offset),
        };
        let mut violation = AvroCause::UnneededDefault.violation(element, Vec::new(), offsets);

        // If the field is new, merge with the finding for its addition.
        violation.dedup_key = DedupKey::Identity;
        violation
    }
}

/// Returns a violation for each unusable default in the new version, unless the field's default was
/// already that unusable. Each is paired with the key of the change it explains.
pub(super) fn find(schemas: OldNew<&AvroSchema>) -> Vec<(ChangeKey, Violation<AvroNode>)> {
    // Avro for Java takes a value of a union's later member, but refuses a schema with a default that fits none.
    let criteria = [
        (DefaultCriterion::Fitting, Some(Impact::Refused)),
        (DefaultCriterion::Portable, None),
    ];
    let mut violations = Vec::new();
    for (criterion, impact) in criteria {
        for unusable in newly_unusable(schemas, criterion) {
            violations.push((
                unusable.key_of_default(),
                unusable.violation().with_impact(impact),
            ));
        }
    }
    violations
        .into_iter()
        .unique_by(|(key, _)| key.clone())
        .collect()
}

fn newly_unusable(
    schemas: OldNew<&AvroSchema>,
    criterion: DefaultCriterion,
) -> Vec<UnusableField<'_>> {
    let mut fields = unusable_fields(schemas.new, criterion);
    if !fields.is_empty() {
        let old_fields = unusable_fields(schemas.old, criterion);
        let old_names: HashSet<String> = old_fields
            .iter()
            .map(UnusableField::name_without_namespace)
            .collect();
        fields.retain(|unusable| !old_names.contains(&unusable.name_without_namespace()));
    }
    fields
}

fn unusable_fields(schema: &AvroSchema, criterion: DefaultCriterion) -> Vec<UnusableField<'_>> {
    let mut checker = DefaultChecker::new(schema, criterion);
    let mut unusable = Vec::new();
    for (record, avro_type) in schema.types.iter().enumerate() {
        for (index, field) in avro_type.kind.fields().iter().enumerate() {
            if checker.has_invalid_default(field) {
                unusable.push(UnusableField {
                    declaration: AvroDeclaration::Field { record, index },
                    record: avro_type.label(),
                    field,
                });
            }
        }
    }
    unusable
}
