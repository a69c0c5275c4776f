//! Finds types in the releases that were made on other branches, such as hotfixes, or saved beside the sources.
//!
//! A type is only looked for under its own name, in the files that it has had. `shop.v2.Order` may descend from
//! `shop.v1.Order`, but never reads what a later 1.x release added to that.

use std::sync::Arc;

use itertools::Itertools;

use super::texts::{TrackedType, link_texts};
use crate::lang::SavedPast;
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::{Earlier, Occasion};
use crate::model::Result;
use crate::vfs::{Archive, ArchivedText, BranchTip};

/// Returns the versions of `types` that only one of the `releases` has, and that `is_relevant`. `past` has the versions
/// before the baseline, which `archive` has read.
pub(super) fn search(
    archive: &mut Archive,
    releases: &[BranchTip],
    types: &[TrackedType],
    past: &[Earlier],
    is_relevant: impl Fn(&Earlier) -> bool,
) -> Result<Vec<Earlier>> {
    if releases.is_empty() {
        return Ok(Vec::new());
    }
    let places = all_places(types, past);

    let mut earlier = Vec::new();
    for in_file in places.chunk_by(|one, other| one.place.file == other.place.file) {
        for release in archive.distinct_releases(releases, &in_file[0].place.file) {
            let Some(text) = archive.read_if_unseen(&release.id, &in_file[0].place.file)? else {
                continue;
            };
            let version = look_up(
                in_file,
                text,
                Occasion::Release(release.name.as_str().into()),
            );
            if is_relevant(&version) && archive.is_beside_checked(&release.id)? {
                earlier.push(version);
            }
        }
    }
    Ok(earlier)
}

/// Returns the versions of `types` in the `saved` versions of their files, newest first for each type.
pub(super) fn in_saved(
    archive: &mut Archive,
    saved: &SavedPast,
    types: &[TrackedType],
) -> Result<Vec<Earlier>> {
    let base = Arc::clone(&archive.base);
    let places = all_places(types, &[]);
    let mut earlier = Vec::new();
    for in_file in places.chunk_by(|one, other| one.place.file == other.place.file) {
        for path in saved.get(&*in_file[0].place.file).into_iter().flatten() {
            if let Some(text) = archive.read_at(&base, path)? {
                earlier.push(look_up(
                    in_file,
                    text,
                    Occasion::Past(format!("in {path}").into()),
                ));
            }
        }
    }
    Ok(earlier)
}

fn look_up(types: &[TrackedType], text: ArchivedText, occasion: Occasion) -> Earlier {
    let file = Arc::clone(&text.path);
    let pool = Arc::clone(link_texts(vec![text]).pool());
    let declared = pool.types_by_address();
    let found = |tracked: &TrackedType| {
        let (file, name) = (Arc::clone(&file), Arc::clone(&tracked.place.name));
        Some((
            tracked.start.clone(),
            *declared.get(&TypeAddress { file, name })?,
        ))
    };
    Earlier {
        types: types.iter().filter_map(found).collect(),
        occasion,
        pool,
    }
}

/// Returns the `types` in each file that has declared them under their current names, sorted by file.
fn all_places(types: &[TrackedType], past: &[Earlier]) -> Vec<TrackedType> {
    let mut places = types.to_vec();
    for version in past {
        for (start, target) in &version.types {
            let place =
                TypeAddress::of(&version.pool, *target).filter(|place| place.name == start.name);
            places.extend(place.map(|place| TrackedType {
                start: start.clone(),
                place,
            }));
        }
    }
    let distinct = places
        .into_iter()
        .unique_by(|tracked| (tracked.start.clone(), tracked.place.clone()));
    distinct
        .sorted_by(|one, other| one.place.file.cmp(&other.place.file))
        .collect()
}
