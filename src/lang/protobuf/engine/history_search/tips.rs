//! Finds types at the tip of another branch, which may have assigned numbers since the branches
//! diverged.

use std::collections::BTreeMap;
use std::sync::Arc;

use super::moves::{self, SearchedCommit};
use super::texts::{TrackedType, link_texts};
use crate::compiler::schema::Pool;
use crate::lang::protobuf::{Earlier, Occasion};
use crate::model::{OldNew, Result};
use crate::vfs::{Archive, ReadPurpose};

/// The state of a file at the tip of a branch.
enum FileAtTip {
    UnchangedOrUnavailable,
    /// The file's declarations. Empty if the file was deleted.
    Changed(Arc<Pool>),
}

/// Returns the counterparts at `tip` of types from the baseline.
pub(super) fn search(
    archive: &mut Archive,
    tip: &str,
    occasion: &Occasion,
    tracked_types: &[TrackedType],
) -> Result<Vec<Earlier>> {
    let base = Arc::clone(&archive.base);
    let commits = OldNew {
        old: &*base,
        new: tip,
    };
    let on_branch = |pool, types| Earlier {
        pool,
        types,
        occasion: occasion.clone(),
    };

    let mut by_path: BTreeMap<&str, Vec<&TrackedType>> = BTreeMap::new();
    for tracked_type in tracked_types {
        by_path
            .entry(&tracked_type.place.file)
            .or_default()
            .push(tracked_type);
    }

    // Most types stay in the same file. Only the rest need a commit-wide search.
    let mut earlier = Vec::new();
    let mut missing = Vec::new();
    for (path, tracked_types) in by_path {
        let FileAtTip::Changed(pool) = read_file(archive, commits, path)? else {
            continue;
        };
        let declared = pool.types_by_address();
        let mut types = Vec::new();
        for tracked_type in tracked_types {
            match declared.get(&tracked_type.place) {
                Some(&target) => types.push((tracked_type.start.clone(), target)),
                None => missing.push(tracked_type),
            }
        }
        earlier.push(on_branch(pool, types));
    }

    let moved = moves::find(archive, commits, SearchedCommit::New, &missing)?;
    let types = missing
        .iter()
        .filter_map(|tracked_type| {
            Some((
                tracked_type.start.clone(),
                *moved.counterparts.get(&tracked_type.place)?,
            ))
        })
        .collect();
    earlier.push(on_branch(moved.pool, types));
    Ok(earlier)
}

/// Reads a file from the newer of two commits, if it differs between them.
fn read_file(archive: &mut Archive, commits: OldNew<&str>, path: &str) -> Result<FileAtTip> {
    let Some(changed) = archive.changed_file(commits, path)? else {
        return Ok(FileAtTip::UnchangedOrUnavailable);
    };
    let Some(id) = changed.ids.new else {
        return Ok(FileAtTip::Changed(Arc::default()));
    };

    let Some(text) = archive.read(path, &id, ReadPurpose::Version)? else {
        return Ok(FileAtTip::UnchangedOrUnavailable);
    };
    let file = link_texts(vec![text]);
    Ok(FileAtTip::Changed(Arc::clone(file.pool())))
}
