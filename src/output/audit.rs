//! Text for `audit`: a line for each version, the findings, who can read whom, and the strategies that the history satisfies.

use std::collections::BTreeSet;

use foldhash::{HashMap, HashSet};

use super::entry::{self, Kind};
use super::printer::{BOLD, Color, GREEN, MAGENTA, Printer, RED, YELLOW};
use super::{overview, summary, text, words};
use crate::model::{Admission, Cell, Finding, Impact, Matrix, Outcome, Report, Strategy, Verdict, Version};

pub(super) fn print(out: &mut Printer, report: &Report) {
    let findings = entry::distinct_findings(report);
    if out.style.is_quiet() {
        text::print_findings(out, &findings);
        return report.outcomes.iter().flat_map(|it| &it.admission).for_each(|it| print_rejections(out, it));
    }
    let histories: Vec<_> = report.outcomes.iter().filter_map(History::of).collect();
    for history in &histories {
        history.print_timeline(out);
    }
    text::print_findings(out, &findings);
    if !out.style.is_verbose() {
        text::print_harmless(out, &findings);
    }
    for outcome in &report.outcomes {
        if let Some(history) = History::of(outcome) {
            history.print_grid(out);
            history.print_strategies(out);
        }
        if let Some(admission) = &outcome.admission {
            if admission.rejections().next().is_none() {
                out.paint(GREEN, "accepted")
                    .line(" by the broker: consumers with any version, and new versions");
            }
            print_rejections(out, admission);
            out.end();
        }
    }
    text::print_notices(out, report);
    summary::print(out, report);
}

/// Consecutive versions that are refused for the same cause share a line.
fn print_rejections(out: &mut Printer, admission: &Admission) {
    for alike in
        admission.refused_consumers.chunk_by(|one, other| overview::cause(one) == overview::cause(other))
    {
        let (versions, cause) = (overview::consumers(alike.iter()), overview::cause(&alike[0]));
        out.paint(RED, "refused")
            .put(format!(" by the broker: consumers with version {versions}: {cause}"))
            .wrap(2);
    }
    if let Some(blocked) = &admission.blocked {
        let (novelty, cause) = (overview::novelty(blocked), overview::cause(blocked));
        out.paint(RED, "blocked")
            .put(format!(" by the broker: new versions that resemble the latest{novelty}: {cause}"))
            .wrap(2);
    }
}

struct History<'a> {
    outcome: &'a Outcome,
    matrix: &'a Matrix,
    /// A short name for each version.
    names: Vec<String>,
}

impl<'a> History<'a> {
    /// `None` if no version could be read: then the errors say all there is to say.
    fn of(outcome: &'a Outcome) -> Option<Self> {
        let matrix = outcome.matrix.as_ref()?;
        let history = Self { outcome, matrix, names: matrix.versions.iter().map(|it| it.name()).collect() };
        (0..matrix.versions.len()).any(|at| history.is_read(at)).then_some(history)
    }

    fn is_read(&self, version: usize) -> bool {
        self.matrix.cells[version][version].verdict != Verdict::Invalid
    }

    fn print_timeline(&self, out: &mut Printer) {
        if let Some(root) = &self.outcome.root {
            out.paint(BOLD, root).end();
        }
        // A change belongs to the version that made it. The grid shows whom it still affects later.
        let mut changes: HashMap<&Version, Vec<&Finding>> = HashMap::default();
        for finding in &self.outcome.findings {
            let version = finding.newest().proposed.as_ref().unwrap_or(&self.outcome.proposed);
            changes.entry(version).or_default().push(finding);
        }
        let width = self.name_width();
        for (at, version) in self.matrix.versions.iter().enumerate() {
            let findings = changes.remove(&**version).unwrap_or_default();
            let (verdict, result) = self.result(at, &findings);
            out.put(format!("{:width$}  ", self.names[at])).paint(summary::color(verdict), result);
            out.line(summary::passing(findings.iter().copied(), 0));
        }
        out.end();
    }

    /// How the changes of a version affect the earlier ones.
    fn result(&self, at: usize, findings: &[&Finding]) -> (Verdict, String) {
        let verdict = Verdict::of(findings.iter().copied(), &[]);
        let kind = if verdict == Verdict::Incompatible { Kind::Error } else { Kind::Undecided };
        let worst: Vec<_> = findings.iter().copied().filter(|finding| Kind::of(finding) == kind).collect();
        match (verdict, worst.len()) {
            _ if !self.is_read(at) => (Verdict::Invalid, "could not be read".to_owned()),
            (Verdict::Incompatible, 1) => (verdict, format!("1 change breaks {}", self.affected(&worst))),
            (Verdict::Incompatible, n) => (verdict, format!("{n} changes break {}", self.affected(&worst))),
            (Verdict::Undecided, _) => {
                (verdict, format!("cannot be compared with {}", self.affected(&worst)))
            }
            _ if at == 0 => (verdict, "first version".to_owned()),
            _ if self.is_read(at - 1) && !self.outcome.strategy.directions().is_empty() => {
                (verdict, "no new breaks".to_owned())
            }
            _ => (Verdict::Undecided, format!("not compared with {}", self.names[at - 1])),
        }
    }

    /// The earlier versions of some findings: `v2.proto and 1 other version`.
    fn affected(&self, findings: &[&Finding]) -> String {
        let occurrences = findings.iter().flat_map(|finding| &finding.occurrences);
        let versions: HashSet<_> = occurrences.flat_map(|it| &it.existing).collect();
        let newest = self.matrix.versions.iter().rposition(|version| versions.contains(version));
        let newest = newest.map_or("earlier versions", |at| &self.names[at]);
        words::first_of([newest.to_owned()], versions.len(), "version")
    }

    fn name_width(&self) -> usize {
        self.names.iter().map(|name| name.chars().count()).max().unwrap_or(0)
    }

    /// Prints a row for each writer and a column for each reader. The oldest versions are left out if they do not fit.
    fn print_grid(&self, out: &mut Printer) {
        if let Some(root) = &self.outcome.root {
            out.paint(BOLD, root).put(": ");
        }
        out.line("rows are writers, columns are readers");
        out.end();

        let numbers = self.numbers();
        let (digits, name_width) = (numbers[0].len(), self.name_width());
        let margin = digits + 1 + name_width + 1;
        let columns = out.style.width.map_or(usize::MAX, |width| (width.saturating_sub(margin) / 2).max(1));
        let first = numbers.len().saturating_sub(columns);
        // Numbers run from top to bottom, so that columns stay narrow.
        for digit in 0..digits {
            let head: String = numbers[first..].iter().flat_map(|it| [" ", &it[digit..=digit]]).collect();
            out.paint(BOLD, format!("{:margin$}{head}", "").trim_end()).end();
        }
        let mut used = BTreeSet::new();
        for (writer, row) in self.matrix.cells.iter().enumerate().skip(first) {
            out.paint(BOLD, &numbers[writer]).put(format!(" {:name_width$} ", self.names[writer]));
            for sign in row[first..].iter().map(Sign::of) {
                let (symbol, _, color) = sign.legend();
                out.put(" ").paint(color, symbol);
                used.insert(sign);
            }
            out.end();
        }
        out.end();

        for (at, (symbol, meaning, color)) in used.into_iter().map(Sign::legend).enumerate() {
            out.put(if at == 0 { "" } else { "   " }).paint(color, symbol).put(" ").put(meaning);
        }
        out.end();
        if first > 0 {
            let older = words::count(first, "older version");
            text::print_aside(out, "note", &format!("{older} did not fit; `--format json` has all"));
        }
        out.end();
    }

    /// The version numbers, or the positions if not all versions have one. All are padded to the same length.
    fn numbers(&self) -> Vec<String> {
        let numbers: Option<Vec<u64>> = self.matrix.versions.iter().map(|it| it.number).collect();
        let numbers = numbers.unwrap_or_else(|| (1..).take(self.names.len()).collect());
        let digits = numbers.iter().max().map_or(0, |number| number.to_string().len());
        numbers.iter().map(|number| format!("{number:digits$}")).collect()
    }

    fn print_strategies(&self, out: &mut Printer) {
        // Strategies that fail because of the same pair share a line.
        let mut failures: Vec<([usize; 2], Vec<Strategy>)> = Vec::new();
        for strategy in Matrix::strategies() {
            let Some(pair) = self.matrix.worst(strategy) else { continue };
            match failures.iter_mut().find(|(known, _)| *known == pair) {
                Some((_, strategies)) => strategies.push(strategy),
                None => failures.push((pair, vec![strategy])),
            }
        }
        let strictest = self.matrix.strictest();
        if !strictest.is_empty() {
            out.paint(GREEN, "satisfies ").line(words::commas(strictest));
        }
        for ([writer, reader], strategies) in failures {
            let cell = &self.matrix.cells[writer][reader];
            let (writer, reader) = (&self.names[writer], &self.names[reader]);
            let (word, reason) = match Sign::of(cell) {
                Sign::Breaks => ("not ", format!("{reader} cannot read data from {writer}")),
                Sign::Policy => {
                    ("not ", format!("a conservative rule rejects {reader} as a reader of {writer}"))
                }
                _ => ("undecided ", format!("{reader} cannot be compared with {writer}")),
            };
            let rule = cell.rule.map(|rule| format!(" ({})", rule.id)).unwrap_or_default();
            out.paint(summary::color(cell.verdict), word).put(words::commas(strategies));
            out.put(format!(": {reason}{rule}")).wrap(2);
        }
        out.end();
    }
}

/// What a cell of the grid shows.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Sign {
    Reads,
    Policy,
    Breaks,
    Undecided,
    Invalid,
}

impl Sign {
    fn of(cell: &Cell) -> Self {
        match cell.verdict {
            Verdict::Compatible => Self::Reads,
            Verdict::Incompatible if cell.impact == Some(Impact::None) => Self::Policy,
            Verdict::Incompatible => Self::Breaks,
            Verdict::Undecided => Self::Undecided,
            Verdict::Invalid => Self::Invalid,
        }
    }

    /// The symbol, its meaning and its color.
    fn legend(self) -> (&'static str, &'static str, Color) {
        match self {
            Self::Reads => (".", "can read", GREEN),
            Self::Policy => ("~", "can read, but a conservative rule objects", YELLOW),
            Self::Breaks => ("X", "cannot read", RED),
            Self::Undecided => ("?", "undecided", MAGENTA),
            Self::Invalid => ("-", "unreadable version", RED),
        }
    }
}
