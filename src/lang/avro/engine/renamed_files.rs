//! Asks git whether a removed record was renamed with its file.
//!
//! A check of one file follows git's renames, and so compares the two records however little their fields have in common.
//! A check of its directory must not pass where that one stops.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};

use crate::lang::avro::compare::changed_types::{TypeChanges, VersionedTypePair};
use crate::lang::copies::Definition;
use crate::model::{OldNew, Result};
use crate::vfs::FileTree;

/// Pairs the removed and the added records whose files git pairs. Leaves out those that already have a possible successor.
pub(super) fn find<'a>(
    trees: OldNew<Option<&FileTree>>,
    changes: &TypeChanges<'a>,
) -> Result<Vec<VersionedTypePair<'a>>> {
    let Some(trees) = trees.both() else {
        return Ok(Vec::new());
    };
    let by_path = OldNew::from([&changes.removed, &changes.added]).map(|types| {
        let alone = types.iter().filter(|record| record.is_alone_in_file());
        alone
            .filter_map(|&record| Some((trees.old.path_of(record.origin)?, record)))
            .collect::<HashMap<_, _>>()
    });
    if by_path.old.is_empty() || by_path.new.is_empty() {
        return Ok(Vec::new());
    }

    let paths = by_path.old.keys().chain(by_path.new.keys());
    let suffixes: BTreeSet<_> = paths
        .filter_map(|path| Some(path.extension()?.to_str()?.to_owned()))
        .collect();
    let known: HashSet<_> = changes
        .possible_renames
        .iter()
        .map(|pair| pair.old.id)
        .collect();
    let mut pairs = Vec::new();
    for file in FileTree::renames(trees, &suffixes)? {
        // A record that only changes its namespace has been compared with its namesakes.
        if let (Some(&old), Some(&new)) = (by_path.old.get(&file.from), by_path.new.get(&file.to))
            && !known.contains(&old.id)
            && old.role() == new.role()
            && old.simple_name() != new.simple_name()
        {
            pairs.push(OldNew { old, new });
        }
    }
    Ok(pairs)
}
