//! Notes about schemas that the broker accepts: cases where it checks less than users expect, or
//! will reject a later schema.

use super::stored::StoredSchema;
use crate::model::{OldNew, Version};

/// Returns the notes for a topic. `versions` is ordered oldest first, with `None` for unreadable
/// versions.
pub fn about_topic(versions: &[Option<&StoredSchema>]) -> Vec<String> {
    let (latest, proposed) = match *versions {
        [] => return Vec::new(),
        [only] => (None, only),
        [.., latest, proposed] => (latest, proposed),
    };

    let mut notes = Vec::new();
    if latest.or(proposed).is_some_and(has_legacy_part) {
        notes.push(
            "a legacy PROTOBUF schema describes Protobuf data as Avro, and brokers accept any \
             change to it by default; compare the `.proto` files to see the effect on values"
                .to_owned(),
        );
    } else if let (Some(old), Some(new)) = (latest, proposed) {
        notes.extend(other_component_types(OldNew { old, new }));
    }
    notes.extend(latest_invalid_default(versions));
    notes
}

/// Returns the note for a `version` with an Avro default that does not match its field's type.
pub fn invalid_default(version: &Version, why: &str) -> String {
    let name = version.name();
    format!("because of {name}, a registry may reject new schemas: {why}")
}

fn has_legacy_part(schema: &StoredSchema) -> bool {
    let parts = schema.parts();
    parts
        .iter()
        .any(|part| part.schema.schema_type().is_legacy())
}

/// Returns a note if the key or value type changed. The broker misses this change if the stored
/// bytes stay the same.
fn other_component_types(schemas: OldNew<&StoredSchema>) -> Option<String> {
    let components = schemas.map(StoredSchema::components).both()?;
    let OldNew { old, new } = components.map(|parts| {
        format!(
            "{} / {}",
            parts.key.schema_type(),
            parts.value.schema_type()
        )
    });
    if old == new {
        return None;
    }
    Some(format!(
        "the key and value types changed from {old} to {new}, so readers may fail"
    ))
}

/// Returns a note about the latest version with an invalid Avro default. Pulsar rejects every
/// registration if any stored version has one.
fn latest_invalid_default(versions: &[Option<&StoredSchema>]) -> Option<String> {
    for schema in versions.iter().rev().flatten() {
        // For files, the comparison already reports the default, unless there is only one version.
        if schema.is_from_files() && versions.len() > 1 {
            continue;
        }
        let is_valid_avro = schema.schema_type().is_avro() && schema.avro().is_ok();
        if is_valid_avro && let Err(unreadable) = schema.parse_avro_strictly() {
            return Some(invalid_default(&schema.version, &unreadable.why));
        }
    }
    None
}
