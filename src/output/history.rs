//! What all formats say about an audit: the timeline, the signs of the grid, and the strategies
//! that follow from it.

use std::fmt;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::entry::{Entry, Severity};
use super::{summary, words};
use crate::model::{Cell, Finding, Impact, Matrix, Outcome, Strategy, Verdict};

/// The audit of one history of versions.
pub(super) struct AuditedHistory<'a> {
    pub(super) outcome: &'a Outcome,
    pub(super) matrix: &'a Matrix,
    /// The timeline: a step for each version, oldest first.
    pub(super) steps: Vec<TimelineStep<'a>>,
}

impl<'a> AuditedHistory<'a> {
    /// Arranges the findings of an audit by version.
    ///
    /// Returns `None` for a check, if the history is too large, or if no version could be read.
    /// In the last case, the errors say all there is to say.
    pub(super) fn new(outcome: &'a Outcome) -> Option<Self> {
        let matrix = outcome.matrix.as_ref()?;
        if !(0..matrix.versions.len()).any(|index| was_read(matrix, index)) {
            return None;
        }
        let all_are_numbered = matrix
            .versions
            .iter()
            .all(|version| version.number.is_some());

        let mut steps = Vec::new();
        for (index, finding_indices) in outcome.timeline().into_iter().enumerate() {
            let number = match matrix.versions[index].number {
                Some(number) if all_are_numbered => number,
                _ => index as u64 + 1,
            };
            let findings: Vec<&Finding> = finding_indices
                .into_iter()
                .map(|finding_index| &outcome.findings[finding_index])
                .collect();
            steps.push(TimelineStep::new(outcome, matrix, index, number, &findings));
        }

        Some(Self {
            outcome,
            matrix,
            steps,
        })
    }

    /// Says which strategies the history satisfies, and why not the others. Those that fail
    /// because of the same writer and reader share a sentence.
    ///
    /// ```text
    /// satisfies FORWARD_TRANSITIVE
    /// not BACKWARD, FULL: v3.proto cannot read data from v2.proto (ONEOF_CONFLICT)
    /// ```
    pub(super) fn describe_strategies(&self) -> Vec<VerdictSentence> {
        let mut sentences = Vec::new();

        let strictest = self.matrix.strictest();
        if !strictest.is_empty() {
            let names = format!(" {}", words::commas(strictest));
            sentences.push(VerdictSentence::new(
                Verdict::Compatible,
                "satisfies",
                names,
            ));
        }

        let mut strategies_by_pair: HashMap<[usize; 2], Vec<Strategy>> = HashMap::default();
        for strategy in Matrix::strategies() {
            if let Some(pair) = self.matrix.worst_pair(strategy) {
                strategies_by_pair.entry(pair).or_default().push(strategy);
            }
        }

        // The sentences follow the order in which the strategies are declared.
        let failures = strategies_by_pair
            .into_iter()
            .sorted_by_key(|(_, strategies)| strategies[0] as u8);
        for ([writer, reader], strategies) in failures {
            sentences.push(self.describe_failure(&strategies, writer, reader));
        }
        sentences
    }

    /// Says that some strategies are not satisfied because of the versions at two indices.
    fn describe_failure(
        &self,
        strategies: &[Strategy],
        writer_index: usize,
        reader_index: usize,
    ) -> VerdictSentence {
        let cell = &self.matrix.cells[writer_index][reader_index];
        let writer = &self.steps[writer_index].name;
        let reader = &self.steps[reader_index].name;

        let sign = GridSign::from_cell(cell);
        let start = match sign {
            GridSign::Breaks | GridSign::Policy => "not",
            _ => "undecided",
        };
        let reason = match sign {
            GridSign::Breaks => format!("{reader} cannot read data from {writer}"),
            GridSign::Policy => {
                format!("a conservative rule rejects {reader} as a reader of {writer}")
            }
            _ => format!("{reader} cannot be compared with {writer}"),
        };

        let strategies = words::commas(strategies);
        let rest = match cell.rule {
            Some(rule) => format!(" {strategies}: {reason} ({})", rule.id),
            None => format!(" {strategies}: {reason}"),
        };
        VerdictSentence::new(cell.verdict, start, rest)
    }

    /// Returns the signs that occur in a grid that starts with the version at `first_shown`, in
    /// the order in which its legend explains them.
    pub(super) fn legend(&self, first_shown: usize) -> Vec<GridSign> {
        self.matrix.cells[first_shown..]
            .iter()
            .flat_map(|row| &row[first_shown..])
            .map(GridSign::from_cell)
            .unique()
            .sorted()
            .collect()
    }
}

/// A version, and the changes that it made. The grid shows whom they still affect later.
pub(super) struct TimelineStep<'a> {
    pub(super) name: String,
    /// The number of the version or, if not all versions have one, its position from 1.
    pub(super) number: u64,
    /// What the changes mean: `2 changes break v1, 1 warning`.
    pub(super) result: VerdictSentence,
    /// The changes, most serious first.
    pub(super) entries: Vec<Entry<'a>>,
}

impl<'a> TimelineStep<'a> {
    /// Makes the step for the version at `index` in the matrix, which introduced `findings`.
    fn new(
        outcome: &'a Outcome,
        matrix: &Matrix,
        index: usize,
        number: u64,
        findings: &[&'a Finding],
    ) -> Self {
        let (verdict, effect) = describe_effect(outcome, matrix, index, findings);
        let passing = summary::describe_passing(findings.iter().copied(), 0);
        let entries = findings
            .iter()
            .map(|finding| Entry::from_finding(outcome, finding))
            .collect();

        Self {
            name: matrix.versions[index].name(),
            number,
            result: VerdictSentence::new(verdict, effect, passing),
            entries,
        }
    }
}

/// Returns whether the version at an index could be read.
fn was_read(matrix: &Matrix, index: usize) -> bool {
    matrix.cells[index][index].verdict != Verdict::Invalid
}

/// Says how the version at `index` affects the earlier ones, given the findings that it
/// introduced: `2 changes break v1.proto`, `no new breaks`. Also returns the verdict that goes with
/// these words.
fn describe_effect(
    outcome: &Outcome,
    matrix: &Matrix,
    index: usize,
    findings: &[&Finding],
) -> (Verdict, String) {
    if !was_read(matrix, index) {
        return (Verdict::Invalid, "could not be read".to_owned());
    }

    let verdict = Verdict::of(findings.iter().copied(), &[]);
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
    // That nothing was found only means something if there was a comparison.
    let was_compared = was_read(matrix, index - 1) && !outcome.strategy.directions().is_empty();
    if !was_compared {
        let previous = matrix.versions[index - 1].name();
        return (Verdict::Undecided, format!("not compared with {previous}"));
    }
    (verdict, "no new breaks".to_owned())
}

fn with_severity<'a>(findings: &[&'a Finding], severity: Severity) -> Vec<&'a Finding> {
    findings
        .iter()
        .copied()
        .filter(|finding| Severity::from_finding(finding) == severity)
        .collect()
}

/// Names the newest version that some findings affect, and counts the others: `v3.proto and 2 other
/// versions`.
fn list_affected_versions(matrix: &Matrix, findings: &[&Finding]) -> String {
    let affected: HashSet<_> = findings
        .iter()
        .flat_map(|finding| &finding.occurrences)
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

/// A sentence whose first words have the color of a verdict.
pub(super) struct VerdictSentence {
    pub(super) verdict: Verdict,
    /// The colored words.
    pub(super) start: String,
    /// What follows them, including the space or comma in between.
    pub(super) rest: String,
}

impl VerdictSentence {
    pub(super) fn new(verdict: Verdict, start: impl Into<String>, rest: String) -> Self {
        Self {
            verdict,
            start: start.into(),
            rest,
        }
    }
}

impl fmt::Display for VerdictSentence {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(formatter, "{}{}", self.start, self.rest)
    }
}

/// What a cell of the grid says about its reader and its writer. It is displayed as its class in
/// HTML.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub(super) enum GridSign {
    Reads,
    Policy,
    Breaks,
    Undecided,
    Invalid,
}

impl GridSign {
    pub(super) fn from_cell(cell: &Cell) -> Self {
        match cell.verdict {
            Verdict::Compatible => Self::Reads,
            Verdict::Incompatible if cell.impact == Some(Impact::None) => Self::Policy,
            Verdict::Incompatible => Self::Breaks,
            Verdict::Undecided => Self::Undecided,
            Verdict::Invalid => Self::Invalid,
        }
    }

    /// Returns the character that stands for the sign in text.
    pub(super) fn symbol(self) -> &'static str {
        match self {
            Self::Reads => ".",
            Self::Policy => "~",
            Self::Breaks => "X",
            Self::Undecided => "?",
            Self::Invalid => "-",
        }
    }

    /// Returns how the legend explains the sign.
    pub(super) fn meaning(self) -> &'static str {
        match self {
            Self::Reads => "can read",
            Self::Policy => "can read, but a conservative rule objects",
            Self::Breaks => "cannot read",
            Self::Undecided => "undecided",
            Self::Invalid => "unreadable version",
        }
    }
}
