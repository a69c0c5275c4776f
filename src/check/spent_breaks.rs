//! Counts how often a saved or registered version has already made a change.
//!
//! Such a version has no `.protoward/` directory that would show which accepted breaks it includes. Suppose that `v2`
//! made a field a string, which was accepted, and that `v3` made it a number again. If `v4` makes it a string once more,
//! that breaks the data of `v3`, and the entry that was written for `v2` is spent.

use std::cell::OnceCell;
use std::ops::RangeInclusive;
use std::path::Path;

use foldhash::HashMap;

use super::compare::compare_with_rejections;
use super::context::CheckContext;
use super::merge::LeveledViolation;
use super::subject::Subject;
use crate::lang::{AnyViolation, Mode};
use crate::model::{AcceptedChange, Rule};
use crate::source::{self, BranchChanges, Plan, SubjectPlan};

/// What two violations share if they report the same change, whatever the old values were.
#[derive(PartialEq, Eq)]
struct MadeChange {
    rule: &'static Rule,
    element: String,
    changes: Vec<AcceptedChange>,
}

impl MadeChange {
    fn of(violation: &AnyViolation) -> Self {
        let changes = violation.changes.iter().map(AcceptedChange::of);
        Self {
            rule: violation.rule,
            element: violation.element.clone(),
            changes: changes
                .map(|change| AcceptedChange {
                    from: None,
                    ..change
                })
                .collect(),
        }
    }
}

/// The changes that each of several versions made to its predecessor.
type Steps = Vec<Vec<MadeChange>>;

/// Compares the existing versions with each other on demand.
pub struct SpentBreaks<'a> {
    context: &'a CheckContext<'a>,
    /// By the index of a version, the changes that it made.
    steps: Vec<OnceCell<Vec<MadeChange>>>,
    /// By the paths of some accept files, the changes to an overwritten baseline since the first of them.
    overwritten: HashMap<Vec<&'a Path>, Steps>,
}

impl<'a> SpentBreaks<'a> {
    pub fn new(context: &'a CheckContext<'a>) -> Self {
        Self {
            context,
            steps: (0..context.version_count())
                .map(|_| OnceCell::new())
                .collect(),
            overwritten: HashMap::default(),
        }
    }

    /// Returns how many versions, up to the existing one, have made the change that `leveled` reports. Each has spent
    /// one of the entries in `accept_files`.
    pub fn count(&mut self, leveled: LeveledViolation<'_>, accept_files: Vec<&'a Path>) -> usize {
        let context = self.context;
        let Some(existing) = leveled
            .result
            .existing
            .filter(|&index| context.history.commit_of(Some(index)).is_none())
        else {
            return 0;
        };
        let change = MadeChange::of(leveled.violation);

        let loaded = steps_until(existing)
            .map(|index| self.steps[index].get_or_init(|| changes_made_by(context, index)));
        let overwritten = self
            .overwritten
            .entry(accept_files)
            .or_insert_with_key(|files| overwritten_steps(context, files));
        loaded
            .chain(&*overwritten)
            .filter(|step| step.contains(&change))
            .count()
    }
}

/// Returns the indices of the versions up to `last` that have a predecessor.
fn steps_until(last: usize) -> RangeInclusive<usize> {
    1..=last
}

fn changes_made_by(context: &CheckContext<'_>, index: usize) -> Vec<MadeChange> {
    let results = compare_with_rejections(context, &context.request(index).only_against(index - 1));
    let violations = results.iter().flat_map(|result| &result.violations);
    violations.map(MadeChange::of).collect()
}

/// Compares the contents that git has for a baseline which each release overwrites. If git cannot show them, no
/// accepted break counts as spent.
fn overwritten_steps(context: &CheckContext<'_>, accept_files: &[&Path]) -> Steps {
    let [baseline, _] = &context.history.versions[..] else {
        return Vec::new();
    };
    let Some(place) = baseline.place().filter(|_| !accept_files.is_empty()) else {
        return Vec::new();
    };
    let releases = source::overwritten_releases(&place, accept_files).unwrap_or_default();
    if releases.len() < 2 {
        return Vec::new();
    }

    let mut subject = Subject::clone(context.subject);
    subject.inputs.proposed.clear();
    subject.inputs.against = releases;
    let plan = Plan {
        subjects: vec![SubjectPlan::for_audit(
            subject.inputs.clone(),
            subject.load_options(),
        )],
        branch: BranchChanges::default(),
    };
    let loaded = source::load(&plan, 0, subject.load_options(), Mode::Audit);
    let Some(history) = loaded.histories.first() else {
        return Vec::new();
    };
    let context = CheckContext::new(
        &subject,
        &loaded,
        history,
        context.root.as_deref(),
        Mode::Audit,
    );
    steps_until(context.last())
        .map(|index| changes_made_by(&context, index))
        .collect()
}
