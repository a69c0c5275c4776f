//! The annotations from which Google's generators build client libraries.
//!
//! Each value in the table becomes part of a library's interface. Adding one is safe, and removing
//! or changing one breaks its users (AIP-180).

use std::collections::BTreeSet;

use crate::lang::protobuf::schema::{ElementId, Pool};

/// A message and a file can both define a resource.
const RESOURCES: [&str; 2] = ["(google.api.resource)", "(google.api.resource_definition)"];

/// The option, its field unless it is a string, and what the value is called.
type Row = (&'static str, Option<&'static str>, &'static str);

const PROMISES: [Row; 7] = [
    ("(google.api.method_signature)", None, "signature"),
    (
        "(google.longrunning.operation_info)",
        Some("response_type"),
        "response type",
    ),
    (
        "(google.longrunning.operation_info)",
        Some("metadata_type"),
        "metadata type",
    ),
    (RESOURCES[0], Some("type"), "resource type"),
    (RESOURCES[0], Some("pattern"), "resource pattern"),
    (RESOURCES[1], Some("type"), "resource type"),
    (RESOURCES[1], Some("pattern"), "resource pattern"),
];

/// A value that generated clients depend on.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
pub struct Promise {
    /// The type of the resource that a pattern belongs to, and otherwise empty.
    resource: String,
    pub noun: &'static str,
    pub value: String,
}

pub(super) fn has_promises(option: &str) -> bool {
    PROMISES.iter().any(|(name, ..)| *name == option)
}

/// Returns the promises that one option of a declaration makes.
pub fn promises(pool: &Pool, id: ElementId, option: &str) -> BTreeSet<Promise> {
    let options = pool.options(id).read();
    let package = format!("{}.", pool[pool.file(id)].package);

    let mut promises = BTreeSet::new();
    for (_, field, noun) in PROMISES.into_iter().filter(|(name, ..)| *name == option) {
        for whole in options.all(option) {
            let resource = whole
                .get("type")
                .text()
                .filter(|_| field == Some("pattern"))
                .unwrap_or_default();
            let values = field.map_or_else(|| vec![whole], |field| whole.all(field).collect());
            for text in values.into_iter().filter_map(|value| value.text()) {
                // A type name can omit its package, and a signature can have spaces.
                let value = match field {
                    Some(_) => text
                        .trim_start_matches('.')
                        .trim_start_matches(&package)
                        .to_owned(),
                    None => text.replace(' ', ""),
                };
                promises.insert(Promise {
                    resource: resource.to_owned(),
                    noun,
                    value,
                });
            }
        }
    }
    promises
}

/// Returns the promises of all resources, since the definition in a file can move elsewhere.
pub fn all_resources(pool: &Pool) -> BTreeSet<Promise> {
    let messages = pool
        .message_ids()
        .flat_map(|id| promises(pool, ElementId::Message(id), RESOURCES[0]));
    let files = pool
        .file_ids()
        .flat_map(|id| promises(pool, ElementId::File(id), RESOURCES[1]));
    messages.chain(files).collect()
}
