//! Finds defaults that common libraries cannot use, even if no reader needs them yet.
//!
//! Unedited fields are also checked, because a default can become invalid when its enum loses a
//! symbol or its record gains a field.

use foldhash::HashSet;

use super::node::{AvroCause, AvroNode};
use crate::lang::avro::compiler::{
    AvroDeclaration, AvroField, AvroSchema, DefaultChecker, DefaultCriterion,
};
use crate::lang::avro::readability::ChangeKey;
use crate::model::{DedupKey, OldNew, Property, Violation};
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
/// already unusable. Each is paired with the key of the change it explains.
pub(super) fn find(schemas: OldNew<&AvroSchema>) -> Vec<(ChangeKey, Violation<AvroNode>)> {
    let new_fields = unusable_fields(schemas.new);
    if new_fields.is_empty() {
        return Vec::new();
    }
    let old_fields = unusable_fields(schemas.old);
    let old_names: HashSet<String> = old_fields
        .iter()
        .map(UnusableField::name_without_namespace)
        .collect();

    new_fields
        .iter()
        .filter(|unusable| !old_names.contains(&unusable.name_without_namespace()))
        .map(|unusable| (unusable.key_of_default(), unusable.violation()))
        .collect()
}

fn unusable_fields(schema: &AvroSchema) -> Vec<UnusableField<'_>> {
    let mut checker = DefaultChecker::new(schema, DefaultCriterion::Portable);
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
