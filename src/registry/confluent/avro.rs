//! The registry's Avro rules. It rejects invalid schemas and anything that fails Avro's own
//! reader/writer compatibility check. Logical types are ignored.

use super::words::{INVALID_SCHEMA, describe_edit, describe_invalid};
use crate::lang::avro::{
    self, AvroMismatch, AvroMismatchKind, AvroNode, AvroSchema, InvalidPart, InvalidPartKind,
};
use crate::model::{Change, DedupKey, Description, Direction, OldNew, Property, Violation};
use crate::registry::pulsar::rules::registry_rejects;

/// Returns a violation for each invalid name or default that prevents the registry from parsing a
/// schema.
pub fn invalid_parts(schema: &AvroSchema) -> Vec<Violation<AvroNode>> {
    schema
        .invalid_parts()
        .into_iter()
        .map(invalid_violation)
        .collect()
}

/// Returns the registry's rejections in both directions.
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

/// Whether the registry considers two schemas identical.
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
            format!("`{value}` contains a character that is not allowed in names"),
            "use only letters, digits and `_`",
        ),
        InvalidPartKind::Default => (
            Property::Default,
            format!("the default of `{element}` does not match its type"),
            "fix or remove the default",
        ),
    };

    let node = AvroNode::described(OldNew::only_new(offset), describe_invalid(&why, help));
    let changes = vec![Change::added(property, value)];
    let mut violation = Violation::new(&registry_rejects::RULE, element, changes, node);
    // Our own rules use the same deduplication key for unusable defaults.
    violation.dedup_key = DedupKey::Identity;
    violation.rejected_as(Some(INVALID_SCHEMA))
}

fn incompatible_violation(incompatibility: AvroMismatch) -> Violation<AvroNode> {
    let name = incompatibility.name().unwrap_or(INVALID_SCHEMA);
    let node = AvroNode::described(incompatibility.offsets, describe(&incompatibility));
    let AvroMismatch {
        kind,
        element,
        change,
        ..
    } = incompatibility;

    let mut violation = Violation::new(&registry_rejects::RULE, element, vec![change], node);
    violation.dedup_key = match kind {
        AvroMismatchKind::Type | AvroMismatchKind::UnionMember | AvroMismatchKind::Size => {
            DedupKey::Property(Property::Type)
        }
        _ => DedupKey::Identity,
    };
    violation.rejected_as(Some(name))
}

fn describe(incompatibility: &AvroMismatch) -> Description {
    let element = &incompatibility.element;
    let values = incompatibility.change.texts();
    let OldNew { old, new } = values;

    match incompatibility.kind {
        AvroMismatchKind::Type | AvroMismatchKind::UnionMember | AvroMismatchKind::Size => {
            let edit = format!("`{element}` changed from {old} to {new}");
            describe_edit(&edit, "restore the declaration as it was").label_values(values)
        }
        AvroMismatchKind::Name => describe_edit(
            &format!("`{old}` was replaced by `{new}`"),
            "restore the original type name",
        ),
        AvroMismatchKind::MissingDefault => describe_edit(
            &format!("field `{element}` was added or removed without a default"),
            "give the field a default; to remove it, first register a version with that default",
        ),
        AvroMismatchKind::MissingSymbol => describe_edit(
            &format!("symbol `{element}` was added or removed"),
            "keep the symbols unchanged",
        )
        .or("give the enum a neutral `default`, such as `UNKNOWN`, in the version without the symbol"),
        AvroMismatchKind::AmbiguousAlias => describe_invalid(
            &format!("the name and aliases of `{element}` match multiple fields"),
            "remove the alias that matches another field's name",
        ),
    }
}
