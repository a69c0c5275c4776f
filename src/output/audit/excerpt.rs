//! Chooses what is shown of an audit that is too long to read.
//!
//! Breaks come before warnings and harmless changes, and recent versions before old ones. What is
//! left out is always counted. A short history is shown as a whole.

use std::cmp::Reverse;

use super::answer::LatestProblem;
use super::history::{AuditedHistory, TimelineStep};
use crate::model::{AuditReport, AuditResult, Level, Verdict};
use crate::output::parts::entry::{self, Entry, Severity};
use crate::output::parts::printer::Style;
use crate::output::parts::summary::PassingCounts;
use crate::output::parts::verdict::VerdictSentence;
use crate::output::parts::view::ResultView;
use crate::output::parts::words;

/// How much a format shows of an audit, at most.
#[derive(Clone, Copy)]
pub struct AuditRoom {
    /// The results that get a timeline and a grid.
    pub results: usize,
    /// The rows of a timeline, without those of changes.
    pub versions: usize,
    /// The changes in a timeline.
    pub changes: usize,
    /// The versions in a grid.
    pub grid_versions: usize,
    /// The rows in the table of breaks.
    pub packages: usize,
    /// The versions that one of those rows names.
    pub package_versions: usize,
}

impl AuditRoom {
    /// Room for everything.
    const UNLIMITED: Self = Self {
        results: usize::MAX,
        versions: usize::MAX,
        changes: usize::MAX,
        grid_versions: usize::MAX,
        packages: usize::MAX,
        package_versions: usize::MAX,
    };

    /// Returns this room, or with `--verbose` room for everything.
    pub fn unless_verbose(self, style: Style) -> Self {
        if style.is_verbose() {
            Self::UNLIMITED
        } else {
            self
        }
    }

    /// Returns the room that each of several histories gets.
    pub fn shared_by(self, histories: usize) -> Self {
        let histories = histories.max(1);
        Self {
            versions: self.versions.div_ceil(histories),
            changes: self.changes.div_ceil(histories),
            grid_versions: self.grid_versions.div_ceil(histories),
            ..self
        }
    }
}

/// The results of an audit, divided into those that are shown and those that are only counted.
pub struct AuditExcerpt<'a> {
    /// The results that get a timeline and a grid.
    pub shown: Vec<&'a AuditResult>,
    /// The results with a problem for which there is no room.
    left_out: Vec<&'a AuditResult>,
    /// The results without any problem.
    pub unbroken: Vec<&'a AuditResult>,
}

impl<'a> AuditExcerpt<'a> {
    /// Shows the `max_shown` results with the latest problems. A single result is always shown.
    pub fn new(report: &'a AuditReport, max_shown: usize) -> Self {
        if report.histories.len() == 1 {
            return Self::showing(&report.histories);
        }

        let (mut shown, unbroken): (Vec<&AuditResult>, Vec<&AuditResult>) = report
            .histories
            .iter()
            .partition(|result| has_problem(result));
        shown.sort_by_cached_key(|result| Reverse(LatestProblem::find(result)));
        let left_out = shown.split_off(max_shown.min(shown.len()));
        Self {
            shown,
            left_out,
            unbroken,
        }
    }

    /// Does the same as [`Self::new`], but with `--verbose` it shows all results.
    pub fn in_style(report: &'a AuditReport, max_shown: usize, style: Style) -> Self {
        if style.is_verbose() {
            return Self::showing(&report.histories);
        }
        Self::new(report, max_shown)
    }

    /// Shows exactly these results, and counts no others.
    pub fn showing(results: impl IntoIterator<Item = &'a AuditResult>) -> Self {
        Self {
            shown: results.into_iter().collect(),
            left_out: Vec::new(),
            unbroken: Vec::new(),
        }
    }

    /// Counts the results that are not shown, with a sentence for each reason.
    ///
    /// ```text
    /// 2 more schemas with problems
    /// 38 schemas without breaks, 1 warning, 20 harmless changes
    /// ```
    pub fn describe_others(&self) -> Vec<String> {
        let mut sentences = Vec::new();
        if !self.left_out.is_empty() {
            let schemas = words::count(self.left_out.len(), "more schema");
            sentences.push(format!("{schemas} with problems"));
        }
        if !self.unbroken.is_empty() {
            let schemas = words::count(self.unbroken.len(), "schema");
            let findings = self
                .unbroken
                .iter()
                .flat_map(|result| &result.subject.findings);
            let passing = PassingCounts::new(findings).describe();
            sentences.push(format!("{schemas} without breaks{passing}"));
        }
        sentences
    }

    /// Returns the warnings in the timelines of the results without any problem.
    pub fn other_warnings(&self) -> impl Iterator<Item = Entry<'a>> {
        self.unbroken
            .iter()
            .flat_map(|result| entry::findings(ResultView::Audit(result)))
            .filter(|entry| entry.severity == Severity::Warning && entry.is_in_timeline())
    }
}

/// Returns whether a result fails the audit, or has a break that does not, as an accepted one.
fn has_problem(result: &AuditResult) -> bool {
    result.verdict() != Verdict::Compatible || LatestProblem::find(result).is_some()
}

/// One version in a timeline, or several that follow each other.
pub struct TimelineRow<'a> {
    /// The name of the version, or `…` for several.
    pub name: String,
    pub result: VerdictSentence,
    /// The changes that are listed.
    pub entries: Vec<Entry<'a>>,
    /// How many more changes of the same levels had no room.
    pub omitted: usize,
}

impl<'a> TimelineRow<'a> {
    /// Makes the row of one version, with its first `max_changes` of at least the level `lowest`.
    fn from_step(step: &TimelineStep<'a>, lowest: Level, max_changes: usize) -> Self {
        let mut entries: Vec<Entry<'a>> = changes(step, lowest).collect();
        let omitted = entries.len().saturating_sub(max_changes);
        entries.truncate(max_changes);
        Self {
            name: step.name.clone(),
            result: step.result.clone(),
            entries,
            omitted,
        }
    }

    /// Makes one row for several versions, with the worst of their verdicts. Returns `None` if
    /// there are no versions.
    ///
    /// ```text
    /// …  no new breaks in 6 versions (v3 to v8), 2 warnings
    /// …  new breaks in 4 of 90 versions (v1 to v90)
    /// ```
    fn from_steps(steps: &[TimelineStep<'a>]) -> Option<Self> {
        let (first, last) = (steps.first()?, steps.last()?);
        let verdict = steps.iter().map(|step| step.result.verdict).max()?;

        let versions = words::count(steps.len(), "version");
        let start = match verdict {
            Verdict::Compatible => format!("no new breaks in {versions}"),
            Verdict::Incompatible => {
                let breaking = steps.iter().filter(|step| step.result.verdict == verdict);
                format!("new breaks in {} of {versions}", breaking.count())
            }
            Verdict::Undecided | Verdict::Invalid => format!("not all of {versions} were compared"),
        };

        let entries = steps.iter().flat_map(|step| &step.entries);
        let passing = PassingCounts::new(entries.filter_map(Entry::finding)).describe();
        let rest = format!(" ({} to {}){passing}", first.name, last.name);
        Some(Self {
            name: "…".to_owned(),
            result: VerdictSentence {
                verdict,
                start,
                rest,
            },
            entries: Vec::new(),
            omitted: 0,
        })
    }
}

/// Returns the rows of a timeline, oldest first.
pub fn timeline<'a>(history: &AuditedHistory<'a>, room: AuditRoom) -> Vec<TimelineRow<'a>> {
    let steps = history.steps.as_slice();
    let lowest = lowest_listed_level(steps, room);
    let groups = group_versions(steps, room);

    // Only a version with a row of its own lists its changes.
    let mut change_counts = Vec::new();
    for group in &groups {
        if let [step] = group {
            change_counts.push(changes(step, lowest).count());
        }
    }
    let max_changes = fair_share(change_counts, room.changes);

    let mut rows = Vec::new();
    for group in groups {
        match group {
            [step] => rows.push(TimelineRow::from_step(step, lowest, max_changes)),
            steps => rows.extend(TimelineRow::from_steps(steps)),
        }
    }
    rows
}

/// Decides down to which level a timeline lists changes. It leaves out the harmless ones if not all
/// changes fit. It also leaves out the warnings if they still do not fit and there are errors.
fn lowest_listed_level(steps: &[TimelineStep<'_>], room: AuditRoom) -> Level {
    let count = |lowest| steps.iter().flat_map(|step| changes(step, lowest)).count();
    if count(Level::Info) <= room.changes {
        return Level::Info;
    }
    if count(Level::Warning) <= room.changes || count(Level::Error) == 0 {
        return Level::Warning;
    }
    Level::Error
}

/// Returns the versions of each row.
///
/// If there is no row for each version, those with only harmless changes share a row with their
/// neighbors. If that is not enough, so do those with warnings, and finally the oldest ones.
fn group_versions<'s, 'a>(
    steps: &'s [TimelineStep<'a>],
    room: AuditRoom,
) -> Vec<&'s [TimelineStep<'a>]> {
    let mut groups: Vec<_> = steps.chunks(1).collect();
    for noteworthy in [Level::Warning, Level::Error] {
        if groups.len() > room.versions {
            groups = steps
                .chunk_by(|one, next| {
                    is_unremarkable(one, noteworthy) && is_unremarkable(next, noteworthy)
                })
                .collect();
        }
    }

    if groups.len() > room.versions {
        // The oldest groups are replaced by a single one, which also needs a row.
        let merged_groups = groups.len() - room.versions + 1;
        let merged_versions = groups.drain(..merged_groups).map(<[_]>::len).sum();
        groups.insert(0, &steps[..merged_versions]);
    }
    groups
}

/// Whether a version is compatible, and has no change of at least the level `noteworthy`.
fn is_unremarkable(step: &TimelineStep<'_>, noteworthy: Level) -> bool {
    step.result.verdict == Verdict::Compatible && changes(step, noteworthy).next().is_none()
}

/// Returns how many changes a version may list, given how many each one has and how many there is
/// room for in all. What some versions do not need of their share is left to the others. Each one
/// may list at least one.
fn fair_share(mut counts: Vec<usize>, mut room: usize) -> usize {
    counts.sort_unstable();
    for (index, &count) in counts.iter().enumerate() {
        let share = room / (counts.len() - index);
        if count > share {
            return share.max(1);
        }
        room -= count;
    }
    usize::MAX
}

/// Returns the changes of a version that have at least the level `lowest`, accepted or not.
fn changes<'a>(step: &TimelineStep<'a>, lowest: Level) -> impl Iterator<Item = Entry<'a>> {
    step.entries.iter().copied().filter(move |entry| {
        entry
            .finding()
            .is_some_and(|finding| finding.level >= lowest)
    })
}
