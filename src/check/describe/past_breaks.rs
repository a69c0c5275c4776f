//! Finds the existing version that introduced a break, for the help "it was introduced in …".
//!
//! That takes a binary search in which each probe is a full comparison. In a check against hundreds of
//! releases, the probes for all findings take longer than the check's own comparisons, and the text report shows
//! the help of only a few. So a search can wait until its help is read, and shares ownership of what it compares.

use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use crate::check::compare::compare_pair;
use crate::check::context::CheckContext;
use crate::check::merge::ViolationGroup;
use crate::check::violation_key::{ViolationKey, keys_of};
use crate::history::ResolvedHistory;
use crate::model::OldNew;
use crate::registry::{CheckRequest, Registry};
use crate::vfs::{Cache, memoized};

pub struct PastBreaks {
    history: Arc<ResolvedHistory>,
    registry: Arc<dyn Registry>,
    /// The strategy and the broker for all probes.
    request: CheckRequest,
    /// The violations between two existing versions, for the pairs that were probed so far.
    probes: Cache<OldNew<usize>, Arc<HashSet<ViolationKey>>>,
}

impl PastBreaks {
    pub fn new(context: &CheckContext<'_>) -> Arc<Self> {
        Arc::new(Self {
            history: Arc::clone(&context.resolved),
            registry: Arc::clone(&context.registry),
            request: context.request(context.last()),
            probes: Cache::default(),
        })
    }

    /// Prepares the search for the name of the existing version that first had the group's main violation.
    /// Returns `None` if no search is needed. The search returns `None` if the proposed version introduced it.
    pub fn prepare_search(
        self: &Arc<Self>,
        group: &ViolationGroup<'_>,
    ) -> Option<impl FnOnce() -> Option<String> + use<>> {
        let (options, main) = (self.history.versions.options(), group.main());
        // File-level violations already have version-specific help.
        if group.affects_latest() || main.violation.node.element().is_file_level {
            return None;
        }
        // Against a found version, old breaks were already left out, so the branch added this violation.
        let existing = main.result.existing;
        let indices = OldNew {
            old: existing.filter(|&index| !options.is_found(index))?,
            new: main.result.proposed,
        };

        let key = ViolationKey::new(&options.levels, main.result, main.violation);
        let this = Arc::clone(self);
        Some(move || this.introduced_in(&key, indices))
    }

    fn introduced_in(&self, key: &ViolationKey, indices: OldNew<usize>) -> Option<String> {
        let has_break = |new| self.probe(OldNew { new, ..indices }).contains(key);
        let later = (indices.old + 1..indices.new).filter(|&index| self.history.is_usable(index));
        let later = later.collect_vec();
        let (&latest, between) = later.split_last()?;
        if !has_break(latest) {
            return None;
        }

        // If the break was added, undone and added again, either of the versions that added it will do.
        let found = later[between.partition_point(|&index| !has_break(index))];
        Some(self.history.versions.options().versions[found].name())
    }

    fn probe(&self, indices: OldNew<usize>) -> Arc<HashSet<ViolationKey>> {
        memoized(&self.probes, indices, || {
            let versions = &self.history.versions;
            let mut request = self.request.only_against(indices.old);
            request.proposed = indices.new;

            let mut results = compare_pair(versions, &request);
            results.extend(self.registry.rejections(versions, &request));
            Arc::new(keys_of(&versions.options().levels, &results))
        })
    }
}
