//! Audit data shared by all formats: the timeline, the grid symbols and the satisfied strategies.

use foldhash::HashSet;
use itertools::Itertools;

use crate::model::{
    AuditResult, Cause, Cell, Diagnostics, Direction, Finding, Gaps, Impact, Matrix, OldNew,
    Verdict, WriterReader,
};
use crate::output::parts::entry::{Entry, Severity};
use crate::output::parts::summary::PassingCounts;
use crate::output::parts::verdict::VerdictSentence;
use crate::output::parts::view::ResultView;
use crate::output::parts::words;

pub struct AuditedHistory<'a> {
    pub result: &'a AuditResult,
    pub matrix: &'a Matrix,
    /// The timeline: a step for each version, oldest first.
    pub steps: Vec<TimelineStep<'a>>,
    /// The length in bytes of the prefix that the grid omits from all names.
    shared_prefix: usize,
}

impl<'a> AuditedHistory<'a> {
    /// Groups an audit's findings by version.
    ///
    /// Returns `None` if the history is too large to have a matrix, or if no version could be read
    /// and there are only input errors to report.
    pub fn new(result: &'a AuditResult) -> Option<Self> {
        let matrix = result.matrix.as_ref()?;
        let any_was_read = (0..matrix.versions.len()).any(|index| was_read(matrix, index));
        if !any_was_read {
            return None;
        }

        let all_are_numbered = matrix
            .versions
            .iter()
            .all(|version| version.number.is_some());

        let mut steps = Vec::new();
        for (index, finding_indices) in result.timeline().into_iter().enumerate() {
            let number = match matrix.versions[index].number {
                Some(number) if all_are_numbered => number,
                _ => index as u64 + 1,
            };
            let findings: Vec<&Finding> = finding_indices
                .into_iter()
                .map(|finding_index| &result.subject.findings[finding_index])
                .collect();
            steps.push(TimelineStep::new(result, matrix, index, number, &findings));
        }

        Some(Self {
            result,
            matrix,
            shared_prefix: shared_prefix(&steps),
            steps,
        })
    }

    /// Returns a version's name in the grid.
    pub fn label<'s>(&self, step: &'s TimelineStep<'_>) -> &'s str {
        &step.name[self.shared_prefix..]
    }

    /// Describes the strictest strategies that the history satisfies, if any.
    pub fn describe_strategies(&self) -> Option<VerdictSentence> {
        let strictest = self.matrix.strictest();
        let mut findings = self.result.subject.findings.iter();
        let lacks_versions = findings.any(|finding| finding.cause == Some(Cause::MissingHistory));
        if strictest.is_empty() || lacks_versions {
            return None;
        }
        // In an audit that fails FULL_TRANSITIVE, "satisfies FULL" would sound like its verdict.
        let wanted = self.result.subject.strategy;
        let falls_short = !strictest.iter().any(|strategy| strategy.implies(wanted))
            && strictest
                .iter()
                .any(|strategy| strategy.covers_directions_of(wanted));
        let names = words::commas(strictest);
        let (start, mut rest) = if falls_short {
            ("neighboring versions are compatible", format!("({names})"))
        } else {
            ("satisfies", names)
        };
        // The matrix only has the versions that can show the harm of a reuse.
        let mut errors = self
            .result
            .subject
            .findings
            .iter()
            .filter(|finding| finding.fails());
        if errors.any(|finding| finding.newest().harms_other_version) {
            rest += ", apart from reused numbers and names";
        }
        Some(VerdictSentence::with_first_word(
            Verdict::Compatible,
            start,
            &rest,
        ))
    }

    /// Whether to show the compatibility grid. With two versions or fewer, it would only repeat the
    /// timeline.
    pub fn needs_grid(&self) -> bool {
        self.steps.len() > 2
    }

    /// Returns a remark for the legend if some pairs were not compared. The timeline cannot name their
    /// conflicts.
    pub fn describe_skipped_pairs(&self) -> Option<&'static str> {
        let has_gaps = self.matrix.cells.iter().flatten().any(Option::is_none);
        has_gaps
            .then_some("not all older versions were compared with later ones; `-v` compares all")
    }

    /// Returns the signs used in the grid from version `first_shown` onward, in legend order.
    pub fn legend(&self, first_shown: usize) -> Vec<GridSign> {
        self.matrix.cells[first_shown..]
            .iter()
            .flat_map(|row| &row[first_shown..])
            .map(|&cell| GridSign::from_cell(cell))
            .unique()
            .sorted()
            .collect()
    }
}

/// Returns the length of the whole words that all names start with. Dates and version numbers stay intact.
fn shared_prefix(steps: &[TimelineStep<'_>]) -> usize {
    let Some(TimelineStep { name: first, .. }) = steps.first() else {
        return 0;
    };
    let is_digit = |c: char| c.is_ascii_digit();
    for (start, separator) in first.rmatch_indices(['/', '-', '_', '.', ' ']) {
        let (prefix, rest) = first.split_at(start + 1);
        let is_in_number =
            separator != "/" && first[..start].ends_with(is_digit) && rest.starts_with(is_digit);
        let is_shared = |step: &TimelineStep<'_>| {
            step.name.len() > prefix.len() && step.name.starts_with(prefix)
        };
        if !is_in_number && steps.iter().all(is_shared) {
            return prefix.len();
        }
    }
    0
}

/// One version in the timeline of an audit, with the changes that it introduced.
pub struct TimelineStep<'a> {
    pub name: String,
    /// The version number, or the 1-based position if any version is unnumbered.
    pub number: u64,
    /// The verdict of the changes that the version introduced.
    pub verdict: Verdict,
    /// Whether the grid shows that the version and an earlier one cannot read each other's data.
    pub has_conflict: bool,
    /// A summary of the changes: `2 changes break v1, 1 warning`.
    pub result: VerdictSentence,
    /// The changes, most serious first.
    pub entries: Vec<Entry<'a>>,
}

impl<'a> TimelineStep<'a> {
    /// Creates the step for the version at `index`, given the findings it introduced.
    fn new(
        result: &'a AuditResult,
        matrix: &Matrix,
        index: usize,
        number: u64,
        findings: &[&'a Finding],
    ) -> Self {
        let (verdict, effect) = describe_effect(result, matrix, index, findings);
        let conflict = describe_conflict(result, matrix, index);
        let has_conflict = conflict.is_some();
        let (shown_verdict, effect) = match conflict {
            Some(conflict)
                if verdict == Verdict::Compatible || only_breaks_other_versions(findings) =>
            {
                (Verdict::Incompatible, conflict)
            }
            _ => (verdict, effect),
        };
        let passing = PassingCounts::new(findings.iter().copied()).describe();
        let sentence = if shown_verdict == Verdict::Compatible
            && matrix.cells[index][..index].contains(&None)
        {
            VerdictSentence::neutral(describe_neighbor(result, matrix, index) + &passing)
        } else {
            VerdictSentence {
                verdict: shown_verdict,
                start: effect,
                rest: passing,
            }
        };
        let entries = findings
            .iter()
            .map(|finding| Entry::from_finding(Some(ResultView::Audit(result)), finding))
            .collect();

        Self {
            name: matrix.versions[index].name(),
            number,
            verdict,
            has_conflict,
            result: sentence,
            entries,
        }
    }
}

/// Whether the version at `index` could be read. An unreadable version is invalid even when
/// compared with itself.
fn was_read(matrix: &Matrix, index: usize) -> bool {
    matrix.cells[index][index].is_some_and(|cell| cell.verdict != Verdict::Invalid)
}

/// Returns the verdict for the version at `index` and a description of its effect on earlier
/// versions: `2 changes break v1.proto`, `no new breaks`.
fn describe_effect(
    result: &AuditResult,
    matrix: &Matrix,
    index: usize,
    findings: &[&Finding],
) -> (Verdict, String) {
    if !was_read(matrix, index) {
        return (Verdict::Invalid, "could not be read".to_owned());
    }

    // The gaps of this version are among its findings.
    let verdict = Verdict::of(
        &Gaps::default(),
        findings.iter().copied(),
        &Diagnostics::default(),
    );
    if verdict == Verdict::Incompatible {
        let breaks = with_severity(findings, Severity::Error);
        let affected = list_affected_versions(matrix, &breaks);
        return match breaks.len() {
            1 => (verdict, format!("1 change breaks {affected}")),
            number => (verdict, format!("{number} changes break {affected}")),
        };
    }
    if verdict == Verdict::Undecided {
        let undecided = with_severity(findings, Severity::Undecided);
        let affected = list_affected_versions(matrix, &undecided);
        return (verdict, format!("cannot be compared with {affected}"));
    }

    if index == 0 {
        return (verdict, "first version".to_owned());
    }

    // The absence of failures proves nothing if the previous version is unreadable or the strategy
    // skips comparisons, as `ALWAYS_COMPATIBLE` does.
    let was_compared =
        was_read(matrix, index - 1) && !result.subject.strategy.directions().is_empty();
    let previous = matrix.versions[index - 1].name();
    if !was_compared {
        return (Verdict::Undecided, format!("not compared with {previous}"));
    }
    // A cell is undecided without a rule if the comparison was incomplete, as when a changed file has errors.
    let is_incomplete = |writer: usize, reader: usize| {
        let cell = matrix.cells[writer][reader];
        cell.is_none_or(|cell| cell.verdict == Verdict::Undecided && cell.rule.is_none())
    };
    if is_incomplete(index - 1, index) || is_incomplete(index, index - 1) {
        let effect = format!("not fully compared with {previous}");
        return (Verdict::Undecided, effect);
    }
    (verdict, "no new breaks".to_owned())
}

/// Says what is known about a passing version that was not compared with all earlier ones.
fn describe_neighbor(result: &AuditResult, matrix: &Matrix, index: usize) -> String {
    let indices = OldNew::from([index - 1, index]);
    let reads = |&direction| {
        matrix.verdict(WriterReader::from_versions(indices, direction)) == Verdict::Compatible
    };
    let previous = matrix.versions[indices.old].name();
    if result.subject.strategy.directions().iter().all(reads) {
        return format!("compatible with {previous}");
    }
    format!("passes with exceptions against {previous}")
}

/// Names the newest earlier version that the matrix has in conflict with the version at `index`.
///
/// A version without failing changes can have one: the strategy does not compare the two, the break is
/// accepted, or the version inherited it.
fn describe_conflict(result: &AuditResult, matrix: &Matrix, index: usize) -> Option<String> {
    let fails =
        |writer: usize, reader: usize| matrix.cells[writer][reader].is_some_and(Cell::reader_fails);
    let checks_forward = result
        .subject
        .strategy
        .directions()
        .contains(&Direction::Forward);
    let old =
        (0..index).rfind(|&old| fails(old, index) || (checks_forward && fails(index, old)))?;

    let name = matrix.versions[old].name();
    let (did_before, problem) = if fails(old, index) {
        (fails(old, index - 1), "cannot read")
    } else {
        (fails(index - 1, old), "cannot be read by")
    };
    let still = if did_before { "still " } else { "" };
    Some(format!("{still}{problem} {name}"))
}

/// Whether the errors are reuses, whose victims only the matrix knows.
fn only_breaks_other_versions(findings: &[&Finding]) -> bool {
    let errors = with_severity(findings, Severity::Error);
    !errors.is_empty()
        && errors
            .iter()
            .all(|finding| finding.newest().harms_other_version)
}

fn with_severity<'a>(findings: &[&'a Finding], severity: Severity) -> Vec<&'a Finding> {
    findings
        .iter()
        .copied()
        .filter(|finding| Severity::from_finding(finding) == severity)
        .collect()
}

/// Names the newest version affected by `findings` and counts the rest: `v3.proto and 2 other
/// versions`.
fn list_affected_versions(matrix: &Matrix, findings: &[&Finding]) -> String {
    let affected: HashSet<_> = findings
        .iter()
        .flat_map(|finding| &finding.occurrences)
        .filter(|occurrence| !occurrence.harms_other_version)
        .filter_map(|occurrence| occurrence.existing.as_ref())
        .collect();

    let newest = matrix
        .versions
        .iter()
        .rfind(|version| affected.contains(version));
    let name = match newest {
        Some(version) => version.name(),
        None => "earlier versions".to_owned(),
    };
    words::abridged_list([name], affected.len(), "version")
}

/// The status shown in a grid cell. Its `Display` form is the CSS class name.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub enum GridSign {
    /// No rule of the profile rejects the reader. There can still be warnings, even that it fails.
    #[strum(serialize = "reads")] // The page already has a class `compatible`, for verdicts.
    Compatible,
    /// A conservative rule rejects the reader, and no value is known to be affected.
    Policy,
    /// A change to a service, a method or a response breaks clients, and no message is known to be unreadable.
    Calls,
    /// A rule rejects the reader, and the effect on values is unknown.
    Rejected,
    /// The reader parses the writer's data, but loses or misreads a value.
    Loses,
    /// The reader cannot parse some of the writer's data.
    Breaks,
    /// The two versions were not fully compared.
    Undecided,
    /// One of the two versions could not be read.
    Invalid,
}

impl GridSign {
    pub fn from_cell(cell: Option<Cell>) -> Self {
        let Some(cell) = cell else {
            return Self::Undecided;
        };
        match cell.verdict {
            Verdict::Compatible => Self::Compatible,
            Verdict::Incompatible if cell.impact == Some(Impact::None) => Self::Policy,
            Verdict::Incompatible if cell.is_about_calls => Self::Calls,
            Verdict::Incompatible => match cell.impact {
                Some(Impact::Refused) => Self::Breaks,
                Some(_) => Self::Loses,
                None => Self::Rejected,
            },
            Verdict::Undecided => Self::Undecided,
            Verdict::Invalid => Self::Invalid,
        }
    }

    pub fn symbol(self) -> &'static str {
        match self {
            Self::Compatible => ".",
            Self::Policy => "~",
            Self::Calls => "!",
            Self::Rejected => "R",
            Self::Loses => "L",
            Self::Breaks => "X",
            Self::Undecided => "?",
            Self::Invalid => "-",
        }
    }

    /// Returns the legend text.
    pub fn meaning(self) -> &'static str {
        match self {
            Self::Compatible => "compatible",
            Self::Policy => "a conservative rule rejects it",
            Self::Calls => "calls break",
            Self::Rejected => "a rule rejects it",
            Self::Loses => "loses or misreads a value",
            Self::Breaks => "cannot parse",
            Self::Undecided => "undecided",
            Self::Invalid => "unreadable version",
        }
    }
}
