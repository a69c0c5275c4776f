//! Pairs the definitions that must be compared by themselves.
//!
//! A definition that the top level uses is compared as a part of it. Any other exists for programs or files that refer to it
//! by name.

use foldhash::HashSet;
use itertools::Itertools;

use crate::lang::json_schema::model::Id;
use crate::lang::json_schema::read::{Definition, Document};
use crate::model::OldNew;

type Key = fn(&Definition) -> &str;

/// Pairs definitions by pointer, and then by name, so that `definitions` can become `$defs`.
pub fn pairs(documents: OldNew<&Document>) -> Vec<OldNew<Option<&Definition>>> {
    let keys: [Key; 2] = [
        |definition| &definition.pointer,
        |definition| &definition.name,
    ];

    let old = documents.old.definitions.iter();
    let mut pairs = old.map(OldNew::only_old).collect_vec();
    let mut added = Vec::from_iter(&documents.new.definitions);
    for key in keys {
        let unpaired = pairs.iter_mut().filter(|pair| pair.new.is_none());
        let mut unpaired = unpaired.into_group_map_by(|pair| pair.old.map(key));
        added.retain(|&new| {
            let Some(pair) = unpaired.get_mut(&Some(key(new))).and_then(Vec::pop) else {
                return true;
            };
            pair.new = Some(new);
            false
        });
    }
    pairs.extend(added.into_iter().map(OldNew::only_new));
    pairs
}

/// Returns the pairs of which the top level uses neither version.
pub fn unused_pairs(documents: OldNew<&Document>) -> Vec<OldNew<Option<&Definition>>> {
    let mut pairs = pairs(documents);
    if pairs.is_empty() {
        return pairs;
    }
    let used = documents.map(used_schemas);
    pairs.retain(|&pair| {
        let versions = used.as_ref().zip(pair);
        let is_used = versions.map(|(used, version)| {
            version.is_some_and(|definition| used.contains(&definition.schema))
        });
        !is_used.old && !is_used.new
    });
    pairs
}

fn used_schemas(document: &Document) -> HashSet<Id> {
    let mut used = HashSet::default();
    let mut pending = vec![document.top];
    while let Some(id) = pending.pop() {
        if used.insert(id) {
            pending.extend(&document.graph[id].children);
        }
    }
    used
}
