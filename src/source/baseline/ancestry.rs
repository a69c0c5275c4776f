//! Orders releases by ancestry where their names disagree with it.
//!
//! By name, a stray `v20240315` outranks every `v1.x` for good, and would remain the baseline. But a release that
//! contains another one is the later of the two, whatever they are called.

use std::cmp::Reverse;

use foldhash::HashMap;
use itertools::Itertools;

use crate::model::Result;
use crate::vfs::Repository;

/// The commit of a release.
pub(super) struct DatedCommit<'a> {
    pub(super) id: &'a str,
    /// The commit date in seconds, if known.
    pub(super) time: Option<i64>,
}

/// Moves each of the `releases`, which are sorted by name, before the first one that contains it.
pub(super) fn sort<T>(
    repository: &Repository,
    releases: Vec<T>,
    commit_of: impl Fn(&T) -> DatedCommit<'_>,
) -> Result<Vec<T>> {
    // No commit is newer than its descendants, so rising dates save the walk of the history.
    let times = releases.iter().map(|release| commit_of(release).time);
    if times.is_sorted_by(|earlier, later| earlier.is_some() && earlier < later) {
        return Ok(releases);
    }

    let mut own_rank = HashMap::default();
    for (rank, release) in releases.iter().enumerate() {
        own_rank
            .entry(commit_of(release).id.to_owned())
            .or_insert(rank);
    }

    // Each line has a commit and its parents, and follows those of its children.
    let args = [
        "rev-list",
        "--topo-order",
        "--parents",
        "--simplify-by-decoration",
        "--tags",
    ];
    let graph = repository.output(&args)?;
    let mut first_containing: HashMap<&str, usize> = HashMap::default();
    let mut depths = HashMap::default();
    for (depth, line) in graph.lines().enumerate() {
        let mut ids = line.split(' ');
        let id = ids.next().unwrap_or_default();
        depths.insert(id, depth);

        let ranks = own_rank.get(id).into_iter().chain(first_containing.get(id));
        if let Some(&rank) = ranks.min() {
            for parent in ids {
                let known = first_containing.entry(parent).or_insert(rank);
                *known = rank.min(*known);
            }
        }
    }

    let sorted = releases
        .into_iter()
        .enumerate()
        .sorted_by_key(|(rank, release)| {
            let id = commit_of(release).id;
            let limit = first_containing
                .get(id)
                .map_or(*rank, |first| *first.min(rank));
            (limit, Reverse(depths.get(id).copied()))
        });
    Ok(sorted.map(|(_, release)| release).collect())
}
