//! Finds the existing version that introduced a break, for the help "it was introduced in …".
//!
//! That takes a binary search in which each probe is a full comparison. In a check against hundreds of
//! releases, the probes for all findings take longer than the check's own comparisons, and the text report shows
//! the help of only a few. So a search can wait until its help is read, and shares ownership of what it compares.
//!
//! A check against one old release, such as `git:v1.4`, has no versions to search. The releases since then are loaded
//! when the first search needs them.

use std::sync::{Arc, OnceLock};

use foldhash::HashSet;
use itertools::Itertools;

use crate::check::compare::compare_pair;
use crate::check::context::CheckContext;
use crate::check::merge::ViolationGroup;
use crate::check::subject::Subject;
use crate::check::violation_key::{ViolationKey, keys_of};
use crate::history::ResolvedHistory;
use crate::lang::Mode;
use crate::model::{Level, OldNew, Origin, Strategy};
use crate::registry::{CheckRequest, Registry};
use crate::source::{self, BranchChanges, Plan, Source, SubjectPlan};
use crate::vfs::{Cache, memoized};

pub struct PastBreaks {
    history: Arc<ResolvedHistory>,
    registry: Arc<dyn Registry>,
    /// The strategy and the broker for all probes.
    request: CheckRequest,
    /// The violations between two existing versions, for the pairs that were probed so far.
    probes: Cache<OldNew<usize>, Arc<HashSet<ViolationKey>>>,
    later_releases: Option<LaterReleases>,
}

/// The check against one old release, extended to the releases after it.
struct LaterReleases {
    subject: Subject,
    root: Option<String>,
    /// The old release and the proposed version.
    ends: OldNew<Origin>,
    /// `None` if the releases cannot be loaded. That is no error, because they only improve the help.
    loaded: OnceLock<Option<Arc<PastBreaks>>>,
}

impl LaterReleases {
    /// Returns `None` unless the only baseline of a check is named like a release.
    fn of(context: &CheckContext<'_>) -> Option<Self> {
        let [old, new] = &context.options.versions[..] else {
            return None;
        };
        let [mut releases] =
            <[Source; 1]>::try_from(context.subject.inputs.against.clone()).ok()?;
        let Source::Git { revision, .. } = &mut releases else {
            return None;
        };
        *revision = revision.with_later_releases()?;

        let mut subject = context.subject.clone();
        subject.inputs.against = vec![releases];
        // A changelog lists the changes since its baseline, and shows no help.
        (context.options.mode == Mode::Check && !subject.is_changelog).then(|| Self {
            subject,
            root: context.root.clone(),
            ends: OldNew { old, new }.map(|version| version.origin.clone()),
            loaded: OnceLock::new(),
        })
    }

    fn introduced_in(&self, key: &ViolationKey) -> Option<String> {
        let releases = self.loaded.get_or_init(|| self.load()).as_ref()?;
        let new = releases.request.proposed;
        releases.introduced_in(key, OldNew { old: 0, new })
    }

    fn load(&self) -> Option<Arc<PastBreaks>> {
        let Self { subject, ends, .. } = self;
        // Any other strategy would only load the latest release.
        let mut options = subject.load_options();
        options.strategy = Some(Strategy::FullTransitive);
        let plan = Plan {
            subjects: vec![SubjectPlan::for_check(subject.checked_inputs(), options)],
            branch: BranchChanges::default(),
        };
        let loaded = source::load(&plan, 0, options, Mode::Check);
        let history = loaded.histories.iter().find(|history| {
            matches!(&history.versions[..], [old, _, .., new]
                if old.version.origin == ends.old && new.version.origin == ends.new)
        })?;
        let context =
            CheckContext::new(subject, &loaded, history, self.root.as_deref(), Mode::Check);
        Some(PastBreaks::new(&context))
    }
}

impl PastBreaks {
    pub fn new(context: &CheckContext<'_>) -> Arc<Self> {
        Arc::new(Self {
            history: Arc::clone(&context.resolved),
            registry: Arc::clone(&context.registry),
            request: context.request(context.last()),
            probes: Cache::default(),
            later_releases: LaterReleases::of(context),
        })
    }

    /// Prepares the search for the name of the existing version that first had the group's main violation.
    /// Returns `None` if no search is needed. The search returns `None` if the proposed version introduced it.
    pub fn prepare_search(
        self: &Arc<Self>,
        group: &ViolationGroup<'_>,
    ) -> Option<impl FnOnce() -> Option<String> + use<>> {
        let (options, main) = (self.history.versions.options(), group.main());
        // The probes of distant versions only find errors.
        let may_be_released = self.later_releases.is_some() && main.level == Level::Error;
        // File-level violations already have version-specific help.
        if (group.affects_latest() && !may_be_released)
            || main.violation.node.element().is_file_level
        {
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
        Some(move || match &this.later_releases {
            Some(releases) => releases.introduced_in(&key),
            None => this.introduced_in(&key, indices),
        })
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
