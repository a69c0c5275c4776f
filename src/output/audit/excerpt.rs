//! Abridges audits that are too long to show in full.
//!
//! Breaks take priority over warnings and harmless changes, and recent versions over old ones.
//! Omitted items are always counted. Short histories are shown in full.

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

/// The maximum number of versions in a text or Markdown grid without `--verbose`. A wider grid would be
/// hard to read, and its pairs take time to compare.
pub const MAX_GRID_VERSIONS: usize = 25;

/// Per-format limits on the size of audit output.
#[derive(Clone, Copy)]
pub struct AuditRoom {
    /// The maximum number of results shown with a timeline and grid.
    pub results: usize,
    /// The maximum number of version rows in a timeline.
    pub versions: usize,
    /// The maximum number of changes in a timeline.
    pub changes: usize,
    /// Whether a timeline lists the allowed changes. Settings can allow hundreds, and nobody has to act on them.
    pub lists_allowed: bool,
    /// The maximum number of versions in a grid.
    pub grid_versions: usize,
    /// The maximum number of rows in the table of breaks.
    pub packages: usize,
    /// The maximum number of versions per row in the table of breaks.
    pub package_versions: usize,
}

impl AuditRoom {
    const UNLIMITED: Self = Self {
        results: usize::MAX,
        versions: usize::MAX,
        changes: usize::MAX,
        lists_allowed: true,
        grid_versions: usize::MAX,
        packages: usize::MAX,
        package_versions: usize::MAX,
    };

    /// Lifts all limits if `--verbose` is set.
    pub fn unless_verbose(self, style: Style) -> Self {
        if style.is_verbose() {
            Self::UNLIMITED
        } else {
            self
        }
    }

    /// Divides the limits evenly among several histories.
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

/// Audit results, split by whether they are shown or only counted.
pub struct AuditExcerpt<'a> {
    /// The results shown with a timeline and grid.
    pub shown: Vec<&'a AuditResult>,
    /// The results with problems that were omitted for lack of space.
    left_out: Vec<&'a AuditResult>,
    /// The results with no problems.
    pub unbroken: Vec<&'a AuditResult>,
}

impl<'a> AuditExcerpt<'a> {
    /// Selects the `max_shown` results with the most recent problems. A lone result is always
    /// shown.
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

    /// Like [`Self::new`], but selects all results if `--verbose` is set.
    pub fn in_style(report: &'a AuditReport, max_shown: usize, style: Style) -> Self {
        if style.is_verbose() {
            return Self::showing(&report.histories);
        }
        Self::new(report, max_shown)
    }

    /// Creates an excerpt of exactly these results, with nothing omitted.
    pub fn showing(results: impl IntoIterator<Item = &'a AuditResult>) -> Self {
        Self {
            shown: results.into_iter().collect(),
            left_out: Vec::new(),
            unbroken: Vec::new(),
        }
    }

    /// Summarizes the omitted results, with one sentence per category.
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

    /// Returns the timeline warnings from results that have no problems.
    pub fn other_warnings(&self) -> impl Iterator<Item = Entry<'a>> {
        self.unbroken
            .iter()
            .flat_map(|result| entry::findings(ResultView::Audit(result)))
            .filter(|entry| entry.severity == Severity::Warning && entry.is_in_timeline())
    }
}

/// Whether a result fails the audit or contains any break, even an accepted one.
fn has_problem(result: &AuditResult) -> bool {
    result.verdict() != Verdict::Compatible || LatestProblem::find(result).is_some()
}

/// A timeline row, covering one version or a run of consecutive versions.
pub struct TimelineRow<'a> {
    /// The version name, or `…` for a run of versions.
    pub name: String,
    pub result: VerdictSentence,
    /// The listed changes.
    pub entries: Vec<Entry<'a>>,
    /// The number of changes that were severe enough to list but did not fit in the row.
    pub omitted: usize,
}

impl<'a> TimelineRow<'a> {
    /// Creates the row for one version, listing up to `max_changes` changes at level `lowest` or
    /// above.
    fn from_step(
        step: &TimelineStep<'a>,
        lowest: Level,
        room: AuditRoom,
        max_changes: usize,
    ) -> Self {
        let mut entries: Vec<Entry<'a>> = changes(step, lowest, room).collect();
        let omitted = entries.len().saturating_sub(max_changes);
        entries.truncate(max_changes);
        Self {
            name: step.name.clone(),
            result: step.result.clone(),
            entries,
            omitted,
        }
    }

    /// Collapses several versions into one row with their worst verdict. Returns `None` if `steps`
    /// is empty.
    ///
    /// ```text
    /// … no new breaks in 6 versions (v3 to v8), 2 warnings
    /// … new breaks in 4 of 90 versions (v1 to v90)
    /// ```
    fn from_steps(steps: &[TimelineStep<'a>]) -> Option<Self> {
        let (first, last) = (steps.first()?, steps.last()?);
        let verdict = steps.iter().map(|step| step.verdict).max()?;

        let versions = words::count(steps.len(), "version");
        let start = match verdict {
            Verdict::Compatible => format!("no new breaks in {versions}"),
            Verdict::Incompatible => {
                let breaking = steps.iter().filter(|step| step.verdict == verdict);
                format!("new breaks in {} of {versions}", breaking.count())
            }
            Verdict::Undecided | Verdict::Invalid => format!("{versions} not fully compared"),
        };

        let entries = steps.iter().flat_map(|step| &step.entries);
        let passing = PassingCounts::new(entries.filter_map(Entry::finding)).describe();
        let mut rest = format!(" ({} to {}){passing}", first.name, last.name);
        if verdict == Verdict::Compatible && steps.iter().any(|step| step.has_conflict) {
            rest += ", but conflicts with earlier versions";
        }
        let is_partial = steps.iter().any(|step| step.result.is_neutral());
        let result = if verdict == Verdict::Compatible && is_partial {
            VerdictSentence::neutral(format!("{versions} pass against their predecessors{rest}"))
        } else {
            VerdictSentence {
                verdict,
                start,
                rest,
            }
        };
        Some(Self {
            name: "…".to_owned(),
            result,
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

    // Collapsed rows do not list their changes.
    let mut change_counts = Vec::new();
    for group in &groups {
        if let [step] = group {
            change_counts.push(changes(step, lowest, room).count());
        }
    }
    let max_changes = fair_share(change_counts, room.changes);

    let mut rows = Vec::new();
    for group in groups {
        match group {
            [step] => rows.push(TimelineRow::from_step(step, lowest, room, max_changes)),
            steps => rows.extend(TimelineRow::from_steps(steps)),
        }
    }
    rows
}

/// Returns the lowest level to list in a timeline. If the changes do not all fit, harmless changes
/// are dropped first. Warnings are dropped next, but only if there are errors.
fn lowest_listed_level(steps: &[TimelineStep<'_>], room: AuditRoom) -> Level {
    let count = |lowest| {
        steps
            .iter()
            .flat_map(|step| changes(step, lowest, room))
            .count()
    };
    if count(Level::Info) <= room.changes {
        return Level::Info;
    }
    if count(Level::Warning) <= room.changes || count(Level::Error) == 0 {
        return Level::Warning;
    }
    Level::Error
}

/// Groups versions into timeline rows.
///
/// If there are too many versions, adjacent versions with only harmless changes are collapsed
/// first, then those with warnings, and finally the oldest versions.
fn group_versions<'s, 'a>(
    steps: &'s [TimelineStep<'a>],
    room: AuditRoom,
) -> Vec<&'s [TimelineStep<'a>]> {
    let mut groups: Vec<_> = steps.chunks(1).collect();
    for noteworthy in [Level::Warning, Level::Error] {
        if groups.len() > room.versions {
            groups = steps
                .chunk_by(|one, next| {
                    is_unremarkable(one, noteworthy, room)
                        && is_unremarkable(next, noteworthy, room)
                })
                .collect();
        }
    }

    if groups.len() > room.versions {
        // Add one, because the merged group needs a row of its own.
        let merged_groups = groups.len() - room.versions + 1;
        let merged_versions = groups.drain(..merged_groups).map(<[_]>::len).sum();
        groups.insert(0, &steps[..merged_versions]);
    }
    groups
}

/// Whether a version is compatible and has no changes at level `noteworthy` or above.
fn is_unremarkable(step: &TimelineStep<'_>, noteworthy: Level, room: AuditRoom) -> bool {
    step.verdict == Verdict::Compatible && changes(step, noteworthy, room).next().is_none()
}

/// Returns the maximum number of changes to list per version, given each version's change count and
/// the total budget `room`. Budget that one version doesn't need goes to the others. The result is
/// at least one.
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

/// Returns a version's changes at level `lowest` or above, including accepted ones.
fn changes<'a>(
    step: &TimelineStep<'a>,
    lowest: Level,
    room: AuditRoom,
) -> impl Iterator<Item = Entry<'a>> {
    step.entries.iter().copied().filter(move |entry| {
        let is_listed = room.lists_allowed || entry.severity != Severity::Allowed;
        is_listed
            && entry
                .finding()
                .is_some_and(|finding| finding.level >= lowest)
    })
}
