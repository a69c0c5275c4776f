//! Finds the last release of each line, such as `v1.4.2` for `v1.4`.
//!
//! A hotfix can add a field that never reaches `main`, so the search for reused numbers reads these too. The last release
//! of a line has the fields of its earlier hotfixes.

use foldhash::HashSet;
use itertools::Itertools;

use super::release::Release;
use crate::model::Result;
use crate::vfs::{BranchTip, CommitRange, Repository};

/// The number of lines above which those on the checked branch are left out, whose commits the search reads anyway.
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
        last.extend(last_final(line));
        last.extend(last_hotfix(repository, line)?);
    }
    if last.len() > MANY_LINES {
        let on_branch = repository.first_parent_ids(CommitRange::up_to("HEAD"))?;
        let on_branch: HashSet<_> = on_branch.iter().map(String::as_str).collect();
        last.retain(|(_, id)| !on_branch.contains(id));
    }

    let tips = last.into_iter().map(|(release, id)| BranchTip {
        name: release.tag.to_owned(),
        id: (*id).to_owned(),
    });
    Ok(tips.collect())
}

/// A release with the ID of its commit.
type Tag<'r> = (Release<'r>, &'r str);

fn last_final<'l, 'r>(line: &'l [Tag<'r>]) -> Option<&'l Tag<'r>> {
    let is_build = |release: &Release<'_>| line.iter().any(|(other, _)| release.is_build_of(other));
    let mut finals = line
        .iter()
        .filter(|(release, _)| !release.is_prerelease() && !is_build(release));
    let last = finals.next()?;
    // A lone `preview-v1.1.0` or `archive/checkout-v2.0` can be on any branch, and need not have been released.
    let is_released = finals.next().is_some() || matches!(last.0.prefix, "" | "v");
    is_released.then_some(last)
}

/// Finds `v1.4.0-hotfix1`, or else a `v1.4.0-2` that contains `v1.4.0`. If it does not, it is a pre-release.
fn last_hotfix<'l, 'r>(
    repository: &Repository,
    line: &'l [Tag<'r>],
) -> Result<Option<&'l Tag<'r>>> {
    let named = line
        .iter()
        .find(|(release, _)| release.is_named_like_hotfix());
    if named.is_some() {
        return Ok(named);
    }
    let Some(tag @ (release, id)) = line.iter().find(|(release, _)| release.has_revision()) else {
        return Ok(None);
    };
    let Some((_, patched)) = line.iter().find(|(other, _)| release.may_patch(other)) else {
        return Ok(None);
    };
    let is_hotfix = repository.is_commit(id)?
        && repository.is_commit(patched)?
        && repository.is_ancestor(patched, id)?;
    Ok(is_hotfix.then_some(tag))
}
