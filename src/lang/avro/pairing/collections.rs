//! Pairs IDL and protocol files across versions.
//!
//! Types are paired individually, wherever they are defined. This module covers the rest: protocol
//! messages, and statements that can invalidate a file without changing any type.

use std::collections::BTreeMap;

use foldhash::HashSet;
use itertools::Itertools;

use super::types::PairedFile;
use crate::lang::copies::Definition;
use crate::model::{Exclusions, OldNew};

/// The old and new versions of a collection. Either can be missing.
pub type CollectionPair<'a> = OldNew<Option<PairedFile<'a>>>;

/// The checked collections of two versions.
pub struct CollectionPairs<'a> {
    pub pairs: Vec<CollectionPair<'a>>,
    /// Deleted protocols, each with a copy that remains.
    pub deleted_copies: Vec<OldNew<PairedFile<'a>>>,
}

/// Pairs collections by path, and then protocols by name.
pub fn pair_collections<'a>(
    files: &OldNew<Vec<PairedFile<'a>>>,
    exclusions: &Exclusions,
) -> CollectionPairs<'a> {
    let by_path = files.as_ref().map(|files| {
        files
            .iter()
            .filter(|file| file.text.form.is_collection())
            .map(|file| (file.path, *file))
            .collect::<BTreeMap<_, _>>()
    });
    let name = |file: &PairedFile<'a>| Some(&file.outline().protocol()?.name);
    let by_name = by_path.new.values().copied().into_group_map_by(name);
    let is_live = |file: &&PairedFile<'a>| {
        file.is_checked(exclusions) && !file.to_source_file().is_test_or_third_party()
    };

    let gone = by_path
        .old
        .values()
        .filter(|old| !by_path.new.contains_key(old.path));
    let gone: HashSet<_> = gone.map(|old| (name(old), signatures(old))).collect();

    let mut pairs = Vec::new();
    let mut deleted_copies = Vec::new();
    for &old in by_path.old.values() {
        if let Some(&new) = by_path.new.get(old.path) {
            pairs.push(OldNew { old, new }.map(Some));
            continue;
        }

        let copies = name(&old)
            .and_then(|name| by_name.get(&Some(name)))
            .into_iter()
            .flatten();
        let appeared = copies
            .clone()
            .filter(|new| !by_path.old.contains_key(new.path));
        // A copy that is identical to another deleted protocol has only moved.
        let is_other = |new: &&PairedFile<'a>| {
            signatures(new) != signatures(&old) && gone.contains(&(name(new), signatures(new)))
        };
        let distinct = appeared
            .filter(|new| !is_other(new))
            .unique_by(|new| (signatures(new), is_live(new)))
            .collect_vec();
        match copies.clone().find(is_live) {
            _ if !distinct.is_empty() => pairs.extend(
                distinct
                    .into_iter()
                    .map(|&new| OldNew { old, new }.map(Some)),
            ),
            Some(&new) if is_live(&&old) && !signatures(&old).is_empty() => {
                deleted_copies.push(OldNew { old, new })
            }
            Some(_) => {}
            None => pairs.push(OldNew::only_old(old)),
        }
    }

    let paired: HashSet<_> = pairs
        .iter()
        .filter_map(|pair| Some(pair.new?.path))
        .collect();
    let added = by_path
        .new
        .into_values()
        .filter(|new| !paired.contains(new.path));
    pairs.extend(added.map(OldNew::only_new));
    pairs.retain(|pair| {
        pair.old
            .iter()
            .chain(&pair.new)
            .any(|file| file.is_checked(exclusions))
    });
    CollectionPairs {
        pairs,
        deleted_copies,
    }
}

fn signatures<'a>(file: &PairedFile<'a>) -> Vec<(&'a String, &'a str)> {
    let messages = file
        .outline()
        .protocol()
        .into_iter()
        .flat_map(|protocol| &protocol.messages);
    messages
        .map(|(name, message)| (name, &*message.signature))
        .collect()
}

/// Whether a collection is new, changed its imports or list of types, or lost an imported file.
pub fn has_other_statements(pair: &CollectionPair<'_>) -> bool {
    let statements = pair.as_ref().map(|file| {
        let file = file.as_ref()?;
        let is_complete = file.index.missing_import(file.file).is_none();
        Some((file.outline().whole.digest, is_complete))
    });
    statements.old != statements.new
}
