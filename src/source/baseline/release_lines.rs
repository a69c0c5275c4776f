//! Finds the last release of each line, such as `v1.4.2` for `v1.4`.
//!
//! A hotfix can add a field that never reaches `main`, so the search for reused numbers reads these too. Asking git which
//! tags are unmerged would walk the whole history, and double the time of a check. The last release of a line has the
//! fields of its earlier hotfixes, and there are few lines.

use itertools::Itertools;

use super::release::Release;
use crate::model::Result;
use crate::vfs::{BranchTip, Repository};

/// Returns the last release of each line, highest first for each product.
pub(super) fn last_releases(repository: &Repository) -> Result<Vec<BranchTip>> {
    let refs = repository.refs()?;
    let tags = refs.below("refs/tags/");
    let mut releases = tags
        .filter_map(|tag| Some((Release::parse(tag.name)?, tag.id)))
        .filter(|(release, _)| release.is_conventional())
        .collect_vec();
    releases.sort_unstable_by(|one, other| other.cmp(one));

    // A pre-release sorts just below its release. Most were only tried out, but `v1.4.0-hotfix1` comes after `v1.4.0`.
    let mut lines = Vec::new();
    let mut last_final = None;
    for (release, id) in &releases {
        let is_patch = last_final.is_some_and(|last| release.may_patch(last));
        if !release.is_prerelease() {
            last_final = Some(release);
        } else if !is_patch {
            continue;
        }
        lines.push(((release.line(), is_patch), release.tag, *id));
    }
    let last = lines.into_iter().unique_by(|(line, ..)| *line);
    let tips = last.map(|(_, tag, id)| BranchTip {
        name: tag.to_owned(),
        id: id.to_owned(),
    });
    Ok(tips.collect())
}
