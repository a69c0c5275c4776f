//! Pairs the top-level types of files that hold one schema.
//!
//! Such a file may be the schema of a topic, whose readers expect the old record whatever else the repository
//! defines. If `ticket.avsc` wraps `Ticket` in an `Envelope`, pairing by name only finds that `Ticket` is
//! unchanged.

use std::path::Path;

use foldhash::HashSet;
use itertools::Itertools;

use super::types::{AvroDefinition, VersionedType};
use crate::lang::copies::Definition;
use crate::model::OldNew;

/// The paths of the files in each version.
pub(super) type Paths<'a> = OldNew<HashSet<&'a Path>>;

/// Returns the old and the new top-level type of each file that now has another one.
pub(super) fn replaced<'a>(
    types: &'a OldNew<Vec<VersionedType<'a>>>,
    paths: &Paths<'_>,
) -> Vec<OldNew<&'a VersionedType<'a>>> {
    let schemas = types.as_ref().map(|types| {
        let schemas = types.iter().filter(|schema| schema.is_whole_schema());
        schemas.collect_vec()
    });
    let by_path = schemas
        .new
        .iter()
        .copied()
        .into_group_map_by(|new| new.path);
    let mut in_new_files = schemas.new.clone();
    in_new_files.retain(|new| !paths.old.contains(new.path));

    let mut pairs = Vec::new();
    for &old in &schemas.old {
        let mut peers = in_new_files.iter().copied();
        let new = match by_path.get(old.path) {
            Some(same_file) => same_file.first().copied(),
            None if paths.new.contains(old.path) => None,
            None => moved_file(old, &in_new_files),
        };
        let Some(new) = new.filter(|new| new.name != old.name) else {
            continue;
        };

        // A record that gets a file of its own has only moved, unless it is now wrapped.
        let has_own_file = peers.any(|peer| peer.name == old.name && peer.role() == old.role());
        if !has_own_file || uses(new, old.name.unwrap_or_default()) {
            pairs.push(OldNew { old, new });
        }
    }
    pairs
}

/// Returns the schema of the new file that took the place of the deleted file of `old`.
fn moved_file<'a>(
    old: &VersionedType<'_>,
    in_new_files: &[&'a VersionedType<'a>],
) -> Option<&'a VersionedType<'a>> {
    // The checked file has another path in each version if git found a move, which the report then states.
    if old.is_checked_file() {
        return in_new_files
            .iter()
            .copied()
            .find(|new| new.is_checked_file());
    }
    // `avro/ticket.json` moved to `schemas/ticket.avsc`, and wraps its record.
    let name = old.name?;
    in_new_files.iter().copied().find(|new| {
        new.path.file_stem() == old.path.file_stem() && new.role() == old.role() && uses(new, name)
    })
}

/// Whether `user` contains the type `wanted`, directly or through other types.
fn uses(user: &VersionedType<'_>, wanted: &str) -> bool {
    let Some(AvroDefinition { index, file, shape }) = user.definition else {
        return false;
    };
    let mut seen = HashSet::default();
    let mut pending = vec![(file, shape)];
    while let Some((file, shape)) = pending.pop() {
        for name in shape.uses.iter().filter(|name| seen.insert(name.as_str())) {
            let mut files = [file].into_iter().chain(index.nearest(name, file));
            pending
                .extend(files.find_map(|file| Some((file, index.outline(file).types.get(name)?))));
        }
    }
    seen.contains(wanted)
}
