//! Counts how often a saved or registered version has already made a change.
//!
//! Such a version has no `.protoward/` directory that would show which accepted breaks it includes. Suppose that `v2`
//! made a field a string, which was accepted, and that `v3` made it a number again. If `v4` makes it a string once more,
//! that breaks the data of `v3`, and the entry that was written for `v2` is spent.

use std::path::Path;

use foldhash::HashMap;

use super::compare::compare_with_rejections;
use super::context::CheckContext;
use super::merge::LeveledViolation;
use super::subject::Subject;
use crate::lang::{AnyViolation, Mode};
use crate::model::{AcceptFile, AcceptedBreak, AcceptedChange, Rule};
use crate::source::{self, BranchChanges, Plan, Source, SubjectPlan};

/// The change that a violation reports.
struct MadeChange {
    rule: &'static Rule,
    element: String,
    changes: Vec<AcceptedChange>,
}

impl MadeChange {
    fn of(violation: &AnyViolation) -> Self {
        // Who else holds a number depends on other branches, and is no part of the change.
        let changes = violation.changes.iter().map(AcceptedChange::of);
        Self {
            rule: violation.rule,
            element: violation.element.clone(),
            changes: changes.filter(|change| !change.names_holder()).collect(),
        }
    }

    /// Whether this change of an existing version used up one of the `entries` that match the `proposed` one.
    ///
    /// It did if it led to the same values. It also did if it left the old value of an entry that was written for another
    /// baseline: once `int32` has become `string`, an entry for `int32` to `double` is about a version that is past.
    fn spends(&self, proposed: &Self, entries: &[AcceptedIn<'_>]) -> bool {
        if self.rule != proposed.rule || self.element != proposed.element {
            return false;
        }
        let leaves_old_value = |(_, entry): &AcceptedIn<'_>| {
            old_values(&entry.changes) == old_values(&self.changes)
                && old_values(&entry.changes) != old_values(&proposed.changes)
        };
        new_values(&self.changes) == new_values(&proposed.changes)
            || entries.iter().any(leaves_old_value)
    }
}

fn old_values(changes: &[AcceptedChange]) -> Vec<(&String, &Option<String>)> {
    let changes = changes.iter();
    changes
        .map(|change| (&change.property, &change.from))
        .collect()
}

fn new_values(changes: &[AcceptedChange]) -> Vec<(&String, &Option<String>)> {
    let changes = changes.iter();
    changes
        .map(|change| (&change.property, &change.to))
        .collect()
}

/// An accepted break, and the file that lists it.
pub type AcceptedIn<'a> = (&'a AcceptFile, &'a AcceptedBreak);

/// Compares the existing versions with each other on demand.
pub struct SpentBreaks<'a> {
    context: &'a CheckContext<'a>,
    /// By the index of a version, the changes that it made to its predecessor.
    by_version: HashMap<usize, Vec<MadeChange>>,
    /// By the paths of some accept files, the releases up to a lone baseline. Those that it overwrote only count
    /// since the first of these files.
    releases: HashMap<Vec<&'a Path>, Vec<Source>>,
    /// The changes of the latest of those releases, newest first.
    by_release: Vec<Vec<MadeChange>>,
}

impl<'a> SpentBreaks<'a> {
    pub fn new(context: &'a CheckContext<'a>) -> Self {
        Self {
            context,
            by_version: HashMap::default(),
            releases: HashMap::default(),
            by_release: Vec::new(),
        }
    }

    /// Returns how many versions, up to the existing one, have spent one of the `entries` that match `leveled`.
    pub fn count(&mut self, leveled: LeveledViolation<'_>, entries: &[AcceptedIn<'a>]) -> usize {
        let context = self.context;
        let is_saved = |index: &usize| context.history.commit_of(Some(*index)).is_none();
        let Some(existing) = leveled.result.existing.filter(is_saved) else {
            return 0;
        };
        let proposed = MadeChange::of(leveled.violation);
        let spends = |made: &[MadeChange]| made.iter().any(|made| made.spends(&proposed, entries));

        let mut count = 0;
        for index in context.options.found.len() + 1..=existing {
            let changes = self
                .by_version
                .entry(index)
                .or_insert_with(|| changes_made_by(context, index));
            count += usize::from(spends(changes));
        }

        // All lists end with the same release, so only the older part of a longer one is new.
        let accept_files = entries.iter().map(|(file, _)| &*file.file).collect();
        let releases = self
            .releases
            .entry(accept_files)
            .or_insert_with_key(|files| earlier_releases(context, files));
        let steps = releases.len().saturating_sub(1);
        if steps > self.by_release.len() {
            let older = &releases[..releases.len() - self.by_release.len()];
            self.by_release
                .extend(changes_between(context, older).into_iter().rev());
        }
        let latest = self.by_release.iter().take(steps);
        count + latest.filter(|changes| spends(changes)).count()
    }
}

fn changes_made_by(context: &CheckContext<'_>, index: usize) -> Vec<MadeChange> {
    let results = compare_with_rejections(context, &context.request(index).only_against(index - 1));
    let violations = results.iter().flat_map(|result| &result.violations);
    violations.map(MadeChange::of).collect()
}

/// Returns the releases up to a baseline that is named alone. If nothing shows one, an accepted break applies, as it
/// does to a baseline that is downloaded.
fn earlier_releases(context: &CheckContext<'_>, accept_files: &[&Path]) -> Vec<Source> {
    let [baseline, _] = context.history.full_versions() else {
        return Vec::new();
    };
    let place = baseline.place();
    place.map_or_else(Vec::new, |place| {
        source::earlier_releases(&place, accept_files)
    })
}

/// Returns the changes that each of the `releases` but the first made to its predecessor.
fn changes_between(context: &CheckContext<'_>, releases: &[Source]) -> Vec<Vec<MadeChange>> {
    let mut subject = Subject::clone(context.subject);
    subject.inputs.proposed.clear();
    subject.inputs.against = releases.to_vec();
    let plan = Plan {
        subjects: vec![SubjectPlan::for_audit(
            subject.inputs.clone(),
            subject.load_options(),
        )],
        branch: BranchChanges::default(),
    };
    let loaded = source::load(&plan, 0, subject.load_options(), Mode::Audit);

    let mut steps = Vec::new();
    if let Some(history) = loaded.histories.first() {
        let context = CheckContext::new(
            &subject,
            &loaded,
            history,
            context.root.as_deref(),
            Mode::Audit,
        );
        steps.extend((1..=context.last()).map(|index| changes_made_by(&context, index)));
    }
    // A release in which the baseline was deleted is no version.
    steps.resize_with(releases.len() - 1, Vec::new);
    steps
}
