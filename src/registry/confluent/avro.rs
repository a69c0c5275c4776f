//! What the registry refuses in Avro: an invalid schema, and whatever Avro's own check of a reader
//! and a writer finds. Logical types mean nothing to either.

use super::words::{INVALID_SCHEMA, describe_edit, describe_invalid};
use crate::lang::avro::{
    self, AvroSchema, AvroSite, Incompatibility, IncompatibilityKind, InvalidPart, InvalidPartKind,
};
use crate::model::{Change, Claim, Concern, Description, Direction, OldNew, Property};
use crate::registry::pulsar::rules::registry_rejects;

/// Returns a claim for each part of a schema that keeps the registry from parsing it.
pub fn invalid_parts(schema: &AvroSchema) -> Vec<Claim<AvroSite>> {
    schema
        .invalid_parts()
        .into_iter()
        .map(claim_invalid)
        .collect()
}

/// Returns what the registry refuses in each direction.
pub fn refusals(schemas: OldNew<&AvroSchema>) -> Vec<Claim<AvroSite>> {
    let mut claims = Vec::new();
    for direction in Direction::BOTH {
        let Some(incompatibilities) = avro::incompatibilities(schemas, direction) else {
            claims.push(avro::limit_exceeded(schemas.new, Some(direction)));
            continue;
        };
        for incompatibility in incompatibilities {
            claims.push(claim_incompatible(incompatibility).in_direction(direction));
        }
    }
    claims
}

/// Whether the registry takes two schemas for the same one.
pub fn are_same(schemas: OldNew<&AvroSchema>) -> bool {
    schemas.old.to_json() == schemas.new.to_json()
}

fn claim_invalid(part: InvalidPart) -> Claim<AvroSite> {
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

    let site = AvroSite::described(OldNew::only_new(offset), describe_invalid(&why, help));
    let changes = vec![Change::added(property, value)];
    let mut claim = Claim::new(&registry_rejects::RULE, element, changes, site);
    // That is also the concern of our own rules for a default that a reader cannot use.
    claim.concern = Concern::Identity;
    claim.refused_as(Some(INVALID_SCHEMA))
}

fn claim_incompatible(incompatibility: Incompatibility) -> Claim<AvroSite> {
    let name = incompatibility.name().unwrap_or(INVALID_SCHEMA);
    let site = AvroSite::described(incompatibility.offsets, describe(&incompatibility));
    let Incompatibility {
        kind,
        element,
        change,
        ..
    } = incompatibility;

    let mut claim = Claim::new(&registry_rejects::RULE, element, vec![change], site);
    claim.concern = match kind {
        IncompatibilityKind::Type
        | IncompatibilityKind::UnionMember
        | IncompatibilityKind::Size => Concern::Property(Property::Type),
        _ => Concern::Identity,
    };
    claim.refused_as(Some(name))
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
