//! The annotations from which Google's generators build client libraries.
//!
//! Each value in the table becomes part of a library's interface. Appending one is safe, and removing
//! or changing one breaks its users (AIP-180).

use std::cell::OnceCell;
use std::collections::BTreeSet;

use itertools::Itertools;

use crate::compiler::schema::{ElementId, Pool};
use crate::model::OldNew;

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
    /// The type of the resource that the value belongs to. Empty for a method.
    resource: String,
    pub noun: &'static str,
    pub value: String,
}

/// What a changed annotation does to generated clients.
pub enum Effect {
    /// Values were only appended, or a resource moved out of its file's options.
    Safe,
    /// Holds the values that only one version has. The old one has at least one.
    Breaks(OldNew<Vec<Promise>>),
    /// A field outside the table changed, or the order did. Generators prefer the first value.
    Unknown,
}

/// Compares the annotations of two versions.
pub struct ClientLibraries<'a> {
    pools: OldNew<&'a Pool>,
    new_resources: OnceCell<BTreeSet<Promise>>,
}

impl<'a> ClientLibraries<'a> {
    pub fn new(pools: OldNew<&'a Pool>) -> Self {
        Self {
            pools,
            new_resources: OnceCell::new(),
        }
    }

    /// Classifies the change to one option of a declaration.
    pub fn effect(&self, ids: OldNew<ElementId>, option: &str) -> Effect {
        let OldNew { old, new } = self
            .pools
            .zip(ids)
            .map(|(pool, id)| promises(pool, id, option));
        let declared: BTreeSet<_> = new.iter().cloned().collect();
        let available = match ids.old {
            ElementId::File(_) => self
                .new_resources
                .get_or_init(|| all_resources(self.pools.new)),
            _ => &declared,
        };

        let lost = old
            .iter()
            .filter(|promise| !available.contains(promise))
            .cloned()
            .collect_vec();
        if !lost.is_empty() {
            let gained = Vec::from_iter(&declared - &BTreeSet::from_iter(old));
            Effect::Breaks(OldNew {
                old: lost,
                new: gained,
            })
        } else if old != new
            && keeps_order(OldNew {
                old: &old,
                new: &new,
            })
        {
            Effect::Safe
        } else {
            Effect::Unknown
        }
    }
}

/// Whether each list of values that both versions have still starts with its old values.
fn keeps_order(promises: OldNew<&[Promise]>) -> bool {
    let OldNew { old, new } = promises.map(|all| {
        all.iter()
            .into_group_map_by(|promise| (&promise.resource, promise.noun))
    });
    old.iter()
        .all(|(list, before)| new.get(list).is_none_or(|after| after.starts_with(before)))
}

pub(super) fn has_promises(option: &str) -> bool {
    PROMISES.iter().any(|(name, ..)| *name == option)
}

/// Returns the promises that one option of a declaration makes, in order.
fn promises(pool: &Pool, id: ElementId, option: &str) -> Vec<Promise> {
    let options = pool.options(id).read();
    let package = format!("{}.", pool[pool.file(id)].package);

    let mut promises = Vec::new();
    for (_, field, noun) in PROMISES.into_iter().filter(|(name, ..)| *name == option) {
        for whole in options.all(option) {
            let resource = whole.get("type").text().unwrap_or_default();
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
                promises.push(Promise {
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
fn all_resources(pool: &Pool) -> BTreeSet<Promise> {
    let messages = pool
        .message_ids()
        .flat_map(|id| promises(pool, ElementId::Message(id), RESOURCES[0]));
    let files = pool
        .file_ids()
        .flat_map(|id| promises(pool, ElementId::File(id), RESOURCES[1]));
    messages.chain(files).collect()
}
