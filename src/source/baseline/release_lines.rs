//! Finds the last release of each line, such as `v1.4.2` for `v1.4`.
//!
//! A hotfix can add a field that never reaches `main`, so the search for reused numbers reads these too. The last release
//! of a line has the fields of its earlier hotfixes.

use foldhash::HashSet;
use itertools::Itertools;

use super::release::Release;
use super::tags::NAME_FORMAT;
use crate::model::Result;
use crate::vfs::{BranchTip, Repository};

/// The number of lines above which it is faster to ask git which tags are unmerged. That walks the whole history, and
/// would double the time of an ordinary check.
const MANY_LINES: usize = 200;

/// Returns the last release of each line, highest first for each product.
pub(super) fn last_releases(repository: &Repository) -> Result<Vec<BranchTip>> {
    let refs = repository.refs()?;
    let tags = refs.below("refs/tags/");
    let mut releases = tags
        .filter_map(|tag| Some((Release::parse(tag.name)?, tag.id)))
        .filter(|(release, _)| release.is_numbered())
        .collect_vec();
    releases.sort_unstable_by(|one, other| other.cmp(one));

    let mut last = Vec::new();
    for line in releases.chunk_by(|(one, _), (other, _)| one.line() == other.line()) {
        let finals = line.iter().filter(|(release, _)| !release.is_prerelease());
        // A lone `preview-v1.1.0` or `archive/checkout-v2.0` can be on any branch, and need not have been released.
        if finals.clone().count() > 1 || matches!(line[0].0.prefix, "" | "v") {
            last.extend(finals.take(1));
        }
        last.extend(
            line.iter()
                .find(|(release, _)| release.is_named_like_hotfix()),
        );
    }
    if last.len() > MANY_LINES {
        let unmerged = repository.output(&["tag", NAME_FORMAT, "--no-merged", "HEAD"])?;
        let unmerged: HashSet<_> = unmerged.lines().collect();
        last.retain(|(release, _)| unmerged.contains(release.tag));
    }

    let tips = last.into_iter().map(|(release, id)| BranchTip {
        name: release.tag.to_owned(),
        id: (*id).to_owned(),
    });
    Ok(tips.collect())
}
