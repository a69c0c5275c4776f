//! What users should know about a topic although the broker accepts their schema: where it checks
//! less than they think, and where it is going to reject a later one.

use super::stored::StoredSchema;
use crate::model::{OldNew, Version};

/// Returns the notes about the schemas of a topic, oldest first. A version that could not be read
/// is `None`.
pub fn about_topic(versions: &[Option<&StoredSchema>]) -> Vec<String> {
    let (latest, proposed) = match *versions {
        [] => return Vec::new(),
        [only] => (None, only),
        [.., latest, proposed] => (latest, proposed),
    };

    let mut notes = Vec::new();
    if latest.or(proposed).is_some_and(has_legacy_part) {
        notes.push(
            "a legacy PROTOBUF schema describes Protobuf data in Avro's terms, and by default, \
             brokers accept any change to it; to find out what happens to values, compare the \
             `.proto` files"
                .to_owned(),
        );
    } else if let (Some(old), Some(new)) = (latest, proposed) {
        notes.extend(other_component_types(OldNew { old, new }));
    }
    notes.extend(latest_invalid_default(versions));
    notes
}

/// Says that a `version` has an Avro field whose default does not fit its type, and `why`.
pub fn invalid_default(version: &Version, why: &str) -> String {
    let name = version.name();
    format!("because of {name}, a registry may refuse to register schemas: {why}")
}

fn has_legacy_part(schema: &StoredSchema) -> bool {
    let parts = schema.parts();
    parts
        .iter()
        .any(|part| part.schema.schema_type().is_legacy())
}

/// The broker does not notice new types of key and value if the bytes stay the same.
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
        "the types of key and value changed from {old} to {new}, so readers may fail"
    ))
}

/// Pulsar refuses to register any schema if a version that it stores has an invalid default.
fn latest_invalid_default(versions: &[Option<&StoredSchema>]) -> Option<String> {
    for schema in versions.iter().rev().flatten() {
        // In a file, a comparison finds the default, unless there is nothing to compare with.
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
