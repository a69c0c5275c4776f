//! Finds types in the releases that were made on other branches, such as hotfixes.
//!
//! A type is only looked for under its own name, in the files that it has had. `shop.v2.Order` may descend from
//! `shop.v1.Order`, but never reads what a later 1.x release added to that.

use std::sync::Arc;

use itertools::Itertools;

use super::texts::{TrackedType, link_texts};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::{Earlier, Occasion};
use crate::model::Result;
use crate::vfs::{Archive, BranchTip};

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
        for release in releases {
            let Some(text) = archive.read_if_unseen(&release.id, &in_file[0].place.file)? else {
                continue;
            };
            let pool = Arc::clone(link_texts(vec![text]).pool());
            let declared = pool.types_by_address();
            let found = |tracked: &TrackedType| {
                Some((tracked.start.clone(), *declared.get(&tracked.place)?))
            };
            let version = Earlier {
                types: in_file.iter().filter_map(found).collect(),
                occasion: Occasion::Release(release.name.as_str().into()),
                pool,
            };
            if is_relevant(&version) && archive.is_beside_checked(&release.id)? {
                earlier.push(version);
            }
        }
    }
    Ok(earlier)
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
