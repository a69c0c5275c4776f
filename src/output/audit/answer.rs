//! What an audit says first, in all formats: since which version everything is compatible, and
//! which packages have the breaks.
//!
//! The answer is about all outcomes together, because a repository with Avro schemas has one for
//! each type. A *position* is an index into [`Report::versions`], which they all share.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;

use super::history::VerdictSentence;
use crate::model::{Direction, Finding, Level, Outcome, Report, Status, Verdict, Version};
use crate::output::parts::entry::{Entry, EntrySource};
use crate::output::parts::words;
use crate::wording;

/// The most packages of which a sentence says that they have all recent breaks.
const MAX_NAMED_PARTS: usize = 3;

/// The answer of an audit.
pub struct AuditAnswer<'a> {
    report: &'a Report,
    /// `None` if all versions are compatible.
    latest_problem: Option<LatestProblem>,
    /// The packages and types with breaks. The one with the latest break comes first.
    pub parts: Vec<BrokenPart<'a>>,
}

impl<'a> AuditAnswer<'a> {
    /// Returns `None` for a check, for an overview, and for an audit that has compared nothing.
    pub fn new(report: &'a Report) -> Option<Self> {
        let mut outcomes = report.outcomes.iter();
        let has_compared = outcomes.any(|outcome| !outcome.comparisons.is_empty());
        if report.is_overview || report.versions.len() < 2 || !has_compared {
            return None;
        }

        Some(Self {
            report,
            latest_problem: report.outcomes.iter().filter_map(LatestProblem::find).max(),
            parts: broken_parts(report),
        })
    }

    /// Says since which version everything is compatible and, if few packages have all recent
    /// breaks, which ones.
    pub fn sentences(&self) -> Vec<VerdictSentence> {
        let mut sentences = vec![self.describe_compatibility()];
        sentences.extend(self.describe_recent_breaks());
        sentences
    }

    /// Says since which version everything is compatible.
    ///
    /// ```text
    /// compatible since v7: the last 3 of 9 versions
    /// the latest version, v9, is not compatible with v8
    /// ```
    fn describe_compatibility(&self) -> VerdictSentence {
        let total = self.report.versions.len();
        let since = self.latest_problem.map_or(0, |problem| problem.over_at);
        let name = self.name(since);

        if let Some(LatestProblem { verdict, .. }) = self.latest_problem
            && since + 1 == total
        {
            let relation = match verdict {
                Verdict::Incompatible => "is not compatible",
                _ => "could not be fully compared",
            };
            return VerdictSentence {
                verdict,
                start: format!("the latest version, {name}, {relation}"),
                rest: format!(" with {}", self.name(since - 1)),
            };
        }

        let versions = match (since, self.parts.is_empty()) {
            (0, true) => format!("all {total} versions"),
            (0, false) => "all breaks are within that version".to_owned(),
            _ => format!("the last {} of {total} versions", total - since),
        };

        // An error need not belong to a version, so it may hide a break anywhere.
        let mut outcomes = self.report.outcomes.iter();
        let has_errors =
            !self.report.errors.is_empty() || outcomes.any(|outcome| !outcome.errors.is_empty());
        let (verdict, caveat) = if has_errors {
            (Verdict::Undecided, ", as far as they could be read")
        } else {
            (Verdict::Compatible, "")
        };
        VerdictSentence {
            verdict,
            start: format!("{} since {name}", self.promise()),
            rest: format!(": {versions}{caveat}"),
        }
    }

    /// Says what versions without breaks are. That is less if the strategy has only one direction.
    fn promise(&self) -> &'static str {
        let outcome = self.report.outcomes.first();
        match outcome.map(|outcome| outcome.strategy.directions()) {
            Some([Direction::Backward]) => "backward compatible",
            Some([Direction::Forward]) => "forward compatible",
            _ => "compatible",
        }
    }

    /// Names the few packages that have all breaks after some version, for the oldest version of
    /// which that is true. Returns `None` if there is none, or if these are all broken packages.
    ///
    /// ```text
    /// after v2, all breaks are in 1 package: `shop.beta`
    /// ```
    fn describe_recent_breaks(&self) -> Option<VerdictSentence> {
        let (recent, settled) = self.parts.split_at(self.recent_count()?);
        let after = self.name(settled[0].latest());
        let how_many = words::count(recent.len(), noun(recent));
        let names = wording::list(recent.iter().map(|part| part.name.text()));
        Some(VerdictSentence {
            verdict: Verdict::Incompatible,
            start: format!("after {after}, all breaks are in {how_many}"),
            rest: format!(": {names}"),
        })
    }

    /// Returns the most packages that can be named and whose latest breaks are all later than those
    /// of the others. There is at least one of each sort.
    fn recent_count(&self) -> Option<usize> {
        for count in (1..=MAX_NAMED_PARTS).rev() {
            if let Some((recent, settled)) = self.parts.split_at_checked(count)
                && let Some(last_recent) = recent.last()
                && let Some(first_settled) = settled.first()
                && first_settled.latest() < last_recent.latest()
            {
                return Some(count);
            }
        }
        None
    }

    /// Returns the titles of the columns in the table of breaks.
    pub fn head(&self) -> Vec<String> {
        let titles = [noun(&self.parts), "breaks", "in versions"];
        titles.map(str::to_owned).to_vec()
    }

    /// Returns the cells for the first `max_rows` packages, each with its latest `max_versions`.
    pub fn rows(&self, max_rows: usize, max_versions: usize) -> Vec<Vec<String>> {
        let mut rows = Vec::new();
        for part in self.parts.iter().take(max_rows) {
            let latest = part.positions.iter().rev().take(max_versions);
            let names = latest.map(|position| self.name(*position));
            rows.push(vec![
                wording::cut(part.name.text()),
                part.describe_count(),
                words::abridged_list(names, part.positions.len(), "version"),
            ]);
        }
        rows
    }

    /// Counts the packages that a table with `max_rows` lacks: `and 4 more packages`.
    pub fn describe_omitted(&self, max_rows: usize) -> Option<String> {
        if self.parts.len() <= max_rows {
            return None;
        }
        let omitted = &self.parts[max_rows..];
        let how_many = words::count(omitted.len(), &format!("more {}", noun(omitted)));
        Some(format!("and {how_many}"))
    }

    /// Returns the name of the version at a position.
    pub fn name(&self, position: usize) -> String {
        self.report.versions[position].name()
    }
}

/// Says what was audited, and how: `40 schemas, 32 versions, FULL, standard profile`.
pub fn describe_scope(report: &Report) -> String {
    let mut items = Vec::new();
    if report.outcomes.len() > 1 {
        items.push(words::count(report.outcomes.len(), "schema"));
    }
    items.push(words::count(report.versions.len(), "version"));
    if let Some(outcome) = report.outcomes.first() {
        items.push(format!("{}, {} profile", outcome.strategy, outcome.profile));
    }
    words::commas(items)
}

/// The last thing in a history that is not known to be compatible. A later one is greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LatestProblem {
    /// The position of the first version that is compatible with all later ones.
    over_at: usize,
    verdict: Verdict,
}

impl LatestProblem {
    /// Returns `None` if all versions of an outcome are compatible.
    ///
    /// Accepted breaks count, because they hurt old programs like any other.
    pub fn find(outcome: &Outcome) -> Option<Self> {
        let errors = outcome
            .findings
            .iter()
            .filter(|finding| finding.level == Level::Error);
        errors
            .map(|finding| Self::of_finding(outcome, finding))
            .chain(Self::in_matrix(outcome))
            .max()
    }

    fn of_finding(outcome: &Outcome, finding: &Finding) -> Self {
        let introduced = introduced_at(outcome, finding);
        let over_at = match &finding.newest().existing {
            Some(existing) => introduced.min(position(outcome, existing) + 1),
            None => introduced,
        };
        let verdict = match finding.status {
            Status::Undecided => Verdict::Undecided,
            _ => Verdict::Incompatible,
        };
        Self { over_at, verdict }
    }

    /// Looks at all pairs of versions. The findings may only be about neighbors.
    fn in_matrix(outcome: &Outcome) -> Option<Self> {
        let matrix = outcome.matrix.as_ref()?;
        let pair = matrix.latest_conflict(outcome.strategy)?;

        let writer = position(outcome, &matrix.versions[pair.writer]);
        let reader = position(outcome, &matrix.versions[pair.reader]);
        let (older, newer) = (writer.min(reader), writer.max(reader));
        Some(Self {
            // One commit can have several versions of an Avro type.
            over_at: newer.min(older + 1),
            verdict: matrix.cells[pair.writer][pair.reader].verdict,
        })
    }
}

/// A package or a type with breaks.
pub struct BrokenPart<'a> {
    name: PartName<'a>,
    /// How many breaks it has, including the accepted ones.
    breaks: usize,
    accepted: usize,
    /// The positions of the versions that introduced them.
    pub positions: BTreeSet<usize>,
}

impl BrokenPart<'_> {
    /// Returns the position of its latest break.
    pub fn latest(&self) -> usize {
        self.positions.last().copied().unwrap_or(0)
    }

    /// Counts its breaks: `3`, `3 (1 accepted)`.
    fn describe_count(&self) -> String {
        match self.accepted {
            0 => self.breaks.to_string(),
            accepted => format!("{} ({accepted} accepted)", self.breaks),
        }
    }
}

/// What a break is counted for.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum PartName<'a> {
    /// Its package, if whole files are compared. That may be empty.
    Package(&'a str),
    /// The root message or the Avro type, wherever the edited declaration is.
    Type(&'a str),
}

impl<'a> PartName<'a> {
    fn new(outcome: &'a Outcome, finding: &'a Finding) -> Self {
        match &outcome.root {
            Some(root) => Self::Type(root),
            None => Self::Package(finding.package.as_deref().unwrap_or_default()),
        }
    }

    fn text(self) -> &'a str {
        match self {
            Self::Package("") => "(no package)",
            Self::Package(name) | Self::Type(name) => name,
        }
    }

    fn noun(self) -> &'static str {
        match self {
            Self::Package(_) => "package",
            Self::Type(_) => "type",
        }
    }
}

/// Groups all breaks by their package or type, with the latest break first.
fn broken_parts(report: &Report) -> Vec<BrokenPart<'_>> {
    let mut parts = BTreeMap::new();
    for outcome in &report.outcomes {
        for finding in &outcome.findings {
            if finding.level != Level::Error || finding.status == Status::Undecided {
                continue;
            }

            let name = PartName::new(outcome, finding);
            let part = parts.entry(name).or_insert_with(|| BrokenPart {
                name,
                breaks: 0,
                accepted: 0,
                positions: BTreeSet::new(),
            });
            part.breaks += 1;
            part.accepted += usize::from(finding.accepted().is_some());
            part.positions.insert(introduced_at(outcome, finding));
        }
    }

    let mut parts: Vec<BrokenPart<'_>> = parts.into_values().collect();
    parts.sort_by_key(|part| Reverse((part.latest(), part.breaks)));
    parts
}

/// Returns the word for all of these parts.
fn noun(parts: &[BrokenPart<'_>]) -> &'static str {
    let mut nouns = parts.iter().map(|part| part.name.noun());
    nouns.all_equal_value().unwrap_or("schema")
}

/// Returns the position of the version that introduced a finding, or `None` for any other entry.
pub fn position_of(entry: &Entry<'_>) -> Option<usize> {
    match entry.source {
        EntrySource::Finding(outcome, finding) => Some(introduced_at(outcome, finding)),
        EntrySource::Error(_) | EntrySource::Notice => None,
    }
}

/// Returns the position of the version that introduced a finding.
fn introduced_at(outcome: &Outcome, finding: &Finding) -> usize {
    let proposed = finding.newest().proposed.as_ref();
    position(outcome, proposed.unwrap_or(&outcome.proposed))
}

/// Returns the position of one of the versions of an outcome.
fn position(outcome: &Outcome, version: &Version) -> usize {
    outcome.positions.get(version).copied().unwrap_or(0)
}
