//! What the registry rejects in Avro: an invalid schema, and whatever Avro's own check of a reader
//! and a writer finds. Logical types mean nothing to either.

use super::words::{INVALID_SCHEMA, describe_edit, describe_invalid};
use crate::lang::avro::{
    self, AvroNode, AvroSchema, Incompatibility, IncompatibilityKind, InvalidPart, InvalidPartKind,
};
use crate::model::{Change, DedupKey, Description, Direction, OldNew, Property, Violation};
use crate::registry::pulsar::rules::registry_rejects;

/// Returns a violation for each part of a schema that keeps the registry from parsing it.
pub fn invalid_parts(schema: &AvroSchema) -> Vec<Violation<AvroNode>> {
    schema
        .invalid_parts()
        .into_iter()
        .map(invalid_violation)
        .collect()
}

/// Returns what the registry rejects in each direction.
pub fn rejections(schemas: OldNew<&AvroSchema>) -> Vec<Violation<AvroNode>> {
    let mut violations = Vec::new();
    for direction in Direction::BOTH {
        let Some(incompatibilities) = avro::incompatibilities(schemas, direction) else {
            violations.push(avro::limit_exceeded(schemas.new, Some(direction)));
            continue;
        };
        for incompatibility in incompatibilities {
            violations.push(incompatible_violation(incompatibility).in_direction(direction));
        }
    }
    violations
}

/// Whether the registry takes two schemas for the same one.
pub fn are_same(schemas: OldNew<&AvroSchema>) -> bool {
    schemas.old.to_json() == schemas.new.to_json()
}

fn invalid_violation(part: InvalidPart) -> Violation<AvroNode> {
    let InvalidPart {
        kind,
        element,
        value,
        offset,
    } = part;
    let (property, why, help) = match kind {
        InvalidPartKind::Name => (
            Property::Name,
            format!("`{value}` has a character that no name may have"),
            "use only letters, digits and `_`",
        ),
        InvalidPartKind::Default => (
            Property::Default,
            format!("the default of `{element}` does not fit its type"),
            "correct the default, or remove it",
        ),
    };

    let node = AvroNode::described(OldNew::only_new(offset), describe_invalid(&why, help));
    let changes = vec![Change::added(property, value)];
    let mut violation = Violation::new(&registry_rejects::RULE, element, changes, node);
    // That is also the deduplication key of our own rules for a default that a reader cannot use.
    violation.dedup_key = DedupKey::Identity;
    violation.rejected_as(Some(INVALID_SCHEMA))
}

fn incompatible_violation(incompatibility: Incompatibility) -> Violation<AvroNode> {
    let name = incompatibility.name().unwrap_or(INVALID_SCHEMA);
    let node = AvroNode::described(incompatibility.offsets, describe(&incompatibility));
    let Incompatibility {
        kind,
        element,
        change,
        ..
    } = incompatibility;

    let mut violation = Violation::new(&registry_rejects::RULE, element, vec![change], node);
    violation.dedup_key = match kind {
        IncompatibilityKind::Type
        | IncompatibilityKind::UnionMember
        | IncompatibilityKind::Size => DedupKey::Property(Property::Type),
        _ => DedupKey::Identity,
    };
    violation.rejected_as(Some(name))
}

fn describe(incompatibility: &Incompatibility) -> Description {
    let element = &incompatibility.element;
    let values = incompatibility.change.texts();
    let OldNew { old, new } = values;

    match incompatibility.kind {
        IncompatibilityKind::Type
        | IncompatibilityKind::UnionMember
        | IncompatibilityKind::Size => {
            let edit = format!("`{element}` changed from {old} to {new}");
            describe_edit(&edit, "keep the type, and add a new field with a default")
                .label_values(values)
        }
        IncompatibilityKind::Name => describe_edit(
            &format!("`{old}` was replaced by `{new}`"),
            "keep the name of the type",
        ),
        IncompatibilityKind::MissingDefault => describe_edit(
            &format!("only one version has the field `{element}`, and without a default"),
            "give a field a default when it is added, and register one before it is removed",
        ),
        IncompatibilityKind::MissingSymbol => describe_edit(
            &format!("only one version has the symbol `{element}`"),
            "keep the symbols, unless the version that lacks one has a `default` for the enum",
        ),
        IncompatibilityKind::AmbiguousAlias => describe_invalid(
            &format!("the name and the aliases of `{element}` match several fields"),
            "remove the alias that is the name of another field",
        ),
    }
}
