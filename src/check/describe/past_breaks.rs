//! Finds the existing version that introduced a break, for the help "it was introduced in …".
//!
//! That takes a binary search in which each probe is a full comparison. In a check against hundreds of
//! releases, these probes can take longer than the check's own comparisons.

use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use crate::check::compare::{MANY_COMPARISONS, compare_with_rejections, repeats_previous};
use crate::check::context::CheckContext;
use crate::check::merge::ViolationGroup;
use crate::check::violation_key::{ViolationKey, keys_of};
use crate::model::OldNew;
use crate::parallel;
use crate::vfs::{Cache, memoized};

pub struct PastBreaks<'a> {
    context: &'a CheckContext<'a>,
    /// The violations between two existing versions, for the pairs that were probed so far.
    probes: Cache<OldNew<usize>, Arc<HashSet<ViolationKey>>>,
    /// Caches [`repeats_previous`] for each proposed version.
    repeats: Cache<usize, bool>,
}

impl<'a> PastBreaks<'a> {
    pub fn new(context: &'a CheckContext<'a>) -> Self {
        Self {
            context,
            probes: Cache::default(),
            repeats: Cache::default(),
        }
    }

    /// Runs the probes for `groups` in parallel, if there are many. Searches from the same existing version
    /// share most probes, so they stay on one thread.
    pub fn prepare(&self, groups: &[ViolationGroup<'_>]) {
        let past = groups.iter().filter(|group| !affects_latest(group));
        let by_version = past.into_group_map_by(|group| group.main().result.existing);
        parallel::map(
            by_version.into_values().collect(),
            MANY_COMPARISONS,
            |groups| {
                for group in groups {
                    self.introduced_in(group);
                }
            },
        );
    }

    /// Returns the index of the existing version that first had the group's main violation. `None` if the
    /// proposed version introduced it.
    pub fn introduced_in(&self, group: &ViolationGroup<'_>) -> Option<usize> {
        let (context, main) = (self.context, group.main());
        // File-level violations already have version-specific help.
        if affects_latest(group) || main.violation.node.element().is_file_level {
            return None;
        }
        // Against a found version, old breaks were already left out, so the branch added this violation.
        let old = main
            .result
            .existing
            .filter(|&index| !context.options.is_found(index))?;
        let proposed = main.result.proposed;

        let key = ViolationKey::new(context, main.result, main.violation);
        let has_break = |new| self.violations_between(OldNew { old, new }).contains(&key);
        let later = (old + 1..proposed).filter(|&index| context.is_usable(index));
        let later = later.collect_vec();
        let (&latest, between) = later.split_last()?;

        // Most branches change no schema, and the latest version then needs no probe to confirm an earlier one.
        let is_unchanged = || repeats_previous(context, proposed);
        if !memoized(&self.repeats, proposed, is_unchanged) && !has_break(latest) {
            return None;
        }
        // If the break was added, undone and added again, either of the versions that added it will do.
        let found = later[between.partition_point(|&index| !has_break(index))];
        has_break(found).then_some(found)
    }

    fn violations_between(&self, indices: OldNew<usize>) -> Arc<HashSet<ViolationKey>> {
        memoized(&self.probes, indices, || {
            let request = self.context.request(indices.new).only_against(indices.old);
            let results = compare_with_rejections(self.context, &request);
            Arc::new(keys_of(self.context, &results))
        })
    }
}

/// Whether a finding is about the proposed version alone, or about its difference from the latest one.
pub fn affects_latest(group: &ViolationGroup<'_>) -> bool {
    let mut results = group.shown_violations().map(|leveled| leveled.result);
    results.any(|result| result.existing.is_none() || result.is_latest())
}
