//! Pairs IDL and protocol files across versions.
//!
//! Types are paired individually, wherever they are defined. This module covers the rest: protocol
//! messages, and statements that can invalidate a file without changing any type.

use std::collections::VecDeque;
use std::hash::Hash;

use foldhash::{HashMap, HashSet};

use super::types::PairedFile;
use crate::model::{Exclusions, OldNew};

/// The old and new versions of a collection. Either can be missing.
pub type CollectionPair<'a> = OldNew<Option<PairedFile<'a>>>;

/// Pairs the collections of two versions and returns the pairs that are being checked.
pub fn pair_collections<'a>(
    files: &OldNew<Vec<PairedFile<'a>>>,
    exclusions: &Exclusions,
) -> Vec<CollectionPair<'a>> {
    let mut left = files.as_ref().map(|files| {
        files
            .iter()
            .copied()
            .filter(|file| file.text.form.is_collection())
            .collect()
    });

    let mut pairs = pair_by(&mut left, |file| Some(file.path));
    pairs.extend(pair_by(&mut left, |file| {
        Some(&file.outline().protocol()?.name)
    }));
    drop_copies(&mut left.old, &files.new);
    pairs.extend(left.old.into_iter().map(OldNew::only_old));
    pairs.extend(left.new.into_iter().map(OldNew::only_new));

    pairs.retain(|pair| {
        pair.old
            .iter()
            .chain(&pair.new)
            .any(|file| file.is_checked(exclusions))
    });
    pairs
}

/// Drops the `deleted` protocols whose messages all remain in checked production files.
fn drop_copies<'a>(deleted: &mut Vec<PairedFile<'a>>, new_files: &[PairedFile<'a>]) {
    if deleted.is_empty() {
        return;
    }

    let production = new_files.iter().filter(|file| {
        file.checked_path.is_some() && !file.to_source_file().is_test_or_third_party()
    });
    let remaining: HashSet<String> = production.flat_map(message_names).collect();
    deleted.retain(|file| {
        message_names(file)
            .iter()
            .any(|name| !remaining.contains(name))
    });
}

fn message_names(file: &PairedFile<'_>) -> Vec<String> {
    let Some(protocol) = file.outline().protocol() else {
        return Vec::new();
    };
    protocol
        .messages
        .keys()
        .map(|name| format!("{}.{name}", protocol.name))
        .collect()
}

/// Pairs old and new files with the same key, in order, and removes them from `left`.
fn pair_by<'a, K: Eq + Hash>(
    left: &mut OldNew<Vec<PairedFile<'a>>>,
    key: impl Fn(&PairedFile<'a>) -> Option<K>,
) -> Vec<CollectionPair<'a>> {
    let mut old_by_key: HashMap<K, VecDeque<usize>> = HashMap::default();
    for (position, file) in left.old.iter().enumerate() {
        if let Some(key) = key(file) {
            old_by_key.entry(key).or_default().push_back(position);
        }
    }

    let mut old_files: Vec<_> = left.old.drain(..).map(Some).collect();
    let mut pairs = Vec::new();
    for new in std::mem::take(&mut left.new) {
        match key(&new).and_then(|key| old_by_key.get_mut(&key)?.pop_front()) {
            Some(position) => pairs.push(OldNew {
                old: old_files[position].take(),
                new: Some(new),
            }),
            None => left.new.push(new),
        }
    }
    left.old.extend(old_files.into_iter().flatten());
    pairs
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
