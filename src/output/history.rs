//! What all formats say about an audit: the timeline, the signs of the grid, and what follows from it.

use std::fmt;

use foldhash::HashSet;
use itertools::Itertools;

use super::entry::{Entry, Kind};
use super::{overview, summary, words};
use crate::model::{Admission, Cell, Finding, Impact, Matrix, Outcome, Strategy, Verdict};

/// The audit of one history.
pub(super) struct History<'a> {
    pub(super) outcome: &'a Outcome,
    pub(super) matrix: &'a Matrix,
    /// One for each version, oldest first.
    pub(super) steps: Vec<Step<'a>>,
}

/// A version, and the changes that it made. The grid shows whom they still affect later.
pub(super) struct Step<'a> {
    pub(super) name: String,
    /// Its number, or its position if not all versions have one.
    pub(super) number: u64,
    /// `2 changes break v1`, and `, 1 warning`.
    pub(super) result: Statement,
    /// The most serious come first.
    pub(super) entries: Vec<Entry<'a>>,
}

/// A sentence whose first words have the color of a verdict.
pub(super) struct Statement {
    pub(super) verdict: Verdict,
    pub(super) start: String,
    pub(super) rest: String,
}

impl Statement {
    fn new(verdict: Verdict, start: impl Into<String>, rest: impl Into<String>) -> Self {
        Self {
            verdict,
            start: start.into(),
            rest: rest.into(),
        }
    }
}

impl fmt::Display for Statement {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}", self.start, self.rest)
    }
}

impl<'a> History<'a> {
    /// `None` for a check, if the history is too large, or if no version could be read: then the errors say all there is to say.
    pub(super) fn of(outcome: &'a Outcome) -> Option<Self> {
        let matrix = outcome
            .matrix
            .as_ref()
            .filter(|it| (0..it.versions.len()).any(|at| is_read(it, at)))?;
        let has_numbers = matrix.versions.iter().all(|it| it.number.is_some());
        let step = |(at, findings): (usize, Vec<usize>)| {
            let findings: Vec<&Finding> =
                findings.iter().map(|it| &outcome.findings[*it]).collect();
            let (verdict, result) = result(outcome, matrix, at, &findings);
            Step {
                name: matrix.versions[at].name(),
                number: matrix.versions[at]
                    .number
                    .filter(|_| has_numbers)
                    .unwrap_or(at as u64 + 1),
                result: Statement::new(
                    verdict,
                    result,
                    summary::passing(findings.iter().copied(), 0),
                ),
                entries: findings
                    .iter()
                    .map(|it| Entry::from_finding(outcome, it))
                    .collect(),
            }
        };
        Some(Self {
            outcome,
            matrix,
            steps: outcome
                .timeline()
                .into_iter()
                .enumerate()
                .map(step)
                .collect(),
        })
    }

    /// Which strategies the history satisfies, and why not the others. Those that fail because of the same pair share a sentence.
    pub(super) fn strategies(&self) -> Vec<Statement> {
        let failing = Matrix::strategies().filter_map(|it| Some((self.matrix.worst_pair(it)?, it)));
        let failures = failing
            .into_group_map()
            .into_iter()
            .sorted_by_key(|(_, all)| all[0] as u8);
        let failure = |([writer, reader], strategies): ([usize; 2], Vec<Strategy>)| {
            let cell = &self.matrix.cells[writer][reader];
            let (writer, reader) = (&self.steps[writer].name, &self.steps[reader].name);
            let (word, reason) = match Sign::of(cell) {
                Sign::Breaks => ("not", format!("{reader} cannot read data from {writer}")),
                Sign::Policy => (
                    "not",
                    format!("a conservative rule rejects {reader} as a reader of {writer}"),
                ),
                _ => (
                    "undecided",
                    format!("{reader} cannot be compared with {writer}"),
                ),
            };
            let rule = cell
                .rule
                .map(|rule| format!(" ({})", rule.id))
                .unwrap_or_default();
            Statement::new(
                cell.verdict,
                word,
                format!(" {}: {reason}{rule}", words::commas(strategies)),
            )
        };
        let strictest = Some(self.matrix.strictest()).filter(|it| !it.is_empty());
        let satisfied = |it| {
            Statement::new(
                Verdict::Compatible,
                "satisfies",
                format!(" {}", words::commas(it)),
            )
        };
        strictest
            .map(satisfied)
            .into_iter()
            .chain(failures.map(failure))
            .collect()
    }

    /// The signs that the grid has from some version on.
    pub(super) fn legend(&self, first: usize) -> Vec<Sign> {
        let cells = self.matrix.cells[first..]
            .iter()
            .flat_map(|row| &row[first..]);
        cells.map(Sign::of).unique().sorted().collect()
    }
}

fn is_read(matrix: &Matrix, version: usize) -> bool {
    matrix.cells[version][version].verdict != Verdict::Invalid
}

/// How the changes of a version affect the earlier ones.
fn result(
    outcome: &Outcome,
    matrix: &Matrix,
    at: usize,
    findings: &[&Finding],
) -> (Verdict, String) {
    let verdict = Verdict::of(findings.iter().copied(), &[]);
    let kind = if verdict == Verdict::Incompatible {
        Kind::Error
    } else {
        Kind::Undecided
    };
    let worst: Vec<_> = findings
        .iter()
        .filter(|finding| Kind::of(finding) == kind)
        .collect();
    let versions: HashSet<_> = worst
        .iter()
        .flat_map(|it| &it.occurrences)
        .flat_map(|it| &it.existing)
        .collect();
    let newest = || {
        matrix
            .versions
            .iter()
            .rfind(|it| versions.contains(it))
            .map(|it| it.name())
    };
    let affected = || {
        words::first_of(
            [newest().unwrap_or("earlier versions".into())],
            versions.len(),
            "version",
        )
    };
    let is_compared = || is_read(matrix, at - 1) && !outcome.strategy.directions().is_empty();
    match (verdict, worst.len()) {
        _ if !is_read(matrix, at) => (Verdict::Invalid, "could not be read".to_owned()),
        (Verdict::Incompatible, 1) => (verdict, format!("1 change breaks {}", affected())),
        (Verdict::Incompatible, n) => (verdict, format!("{n} changes break {}", affected())),
        (Verdict::Undecided, _) => (verdict, format!("cannot be compared with {}", affected())),
        _ if at == 0 => (verdict, "first version".to_owned()),
        _ if is_compared() => (verdict, "no new breaks".to_owned()),
        _ => (
            Verdict::Undecided,
            format!("not compared with {}", matrix.versions[at - 1].name()),
        ),
    }
}

/// Whom the broker refuses, if the history is a topic. Consecutive versions that are refused for the same cause share a sentence.
pub(super) fn admission(outcome: &Outcome) -> Vec<Statement> {
    let Some(Admission {
        refused_consumers,
        blocked,
    }) = &outcome.admission
    else {
        return Vec::new();
    };
    let by_broker = |verdict, word, whom: String| {
        Statement::new(verdict, word, format!(" by the broker: {whom}"))
    };
    if refused_consumers.is_empty() && blocked.is_none() {
        let everyone = "consumers with any version, and new versions";
        return vec![by_broker(
            Verdict::Compatible,
            "accepted",
            everyone.to_owned(),
        )];
    }
    let alike =
        refused_consumers.chunk_by(|one, other| overview::cause(one) == overview::cause(other));
    let refused = alike.map(|alike| {
        let (versions, cause) = (
            overview::consumers(alike.iter()),
            overview::cause(&alike[0]),
        );
        by_broker(
            Verdict::Incompatible,
            "refused",
            format!("consumers with version {versions}: {cause}"),
        )
    });
    let blocked = blocked.iter().map(|it| {
        let whom = format!(
            "new versions that resemble the latest{}",
            overview::novelty(it)
        );
        by_broker(
            Verdict::Incompatible,
            "blocked",
            format!("{whom}: {}", overview::cause(it)),
        )
    });
    refused.chain(blocked).collect()
}

/// What a cell of the grid shows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash, strum::Display)]
#[strum(serialize_all = "lowercase")]
pub(super) enum Sign {
    Reads,
    Policy,
    Breaks,
    Undecided,
    Invalid,
}

impl Sign {
    pub(super) fn of(cell: &Cell) -> Self {
        match cell.verdict {
            Verdict::Compatible => Self::Reads,
            Verdict::Incompatible if cell.impact == Some(Impact::None) => Self::Policy,
            Verdict::Incompatible => Self::Breaks,
            Verdict::Undecided => Self::Undecided,
            Verdict::Invalid => Self::Invalid,
        }
    }

    /// The symbol, and its meaning.
    pub(super) fn legend(self) -> (&'static str, &'static str) {
        match self {
            Self::Reads => (".", "can read"),
            Self::Policy => ("~", "can read, but a conservative rule objects"),
            Self::Breaks => ("X", "cannot read"),
            Self::Undecided => ("?", "undecided"),
            Self::Invalid => ("-", "unreadable version"),
        }
    }
}
