//! The answer of an audit, for all formats: since which version everything is compatible, and
//! which packages have the breaks.
//!
//! The answer is about all outcomes together, because a repository with Avro schemas has one for
//! each type. A *position* is an index into [`Report::versions`], which they all share.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use itertools::Itertools;

use crate::model::{Direction, Finding, Level, Outcome, Report, Status, Verdict, Version};
use crate::output::parts::entry::{self, Entry, EntrySource};
use crate::output::parts::verdict::VerdictSentence;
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

    /// Says since which version everything is compatible, or that not even the last two are.
    fn describe_compatibility(&self) -> VerdictSentence {
        let latest_position = self.report.versions.len() - 1;
        match self.latest_problem {
            None => self.describe_compatible_since(0),
            Some(problem) if problem.compatible_since == latest_position => {
                self.describe_problem_of_latest_version(problem.verdict)
            }
            Some(problem) => self.describe_compatible_since(problem.compatible_since),
        }
    }

    /// Returns a sentence such as `the latest version, v9, is not compatible with v8`.
    fn describe_problem_of_latest_version(&self, verdict: Verdict) -> VerdictSentence {
        let total = self.report.versions.len();
        let latest = self.version_name(total - 1);
        let previous = self.version_name(total - 2);
        let relation = match verdict {
            Verdict::Incompatible => "is not compatible",
            _ => "could not be fully compared",
        };
        VerdictSentence {
            verdict,
            start: format!("the latest version, {latest}, {relation}"),
            rest: format!(" with {previous}"),
        }
    }

    /// Says that the versions from `position` on are compatible with each other: `compatible since
    /// v7: the last 3 of 9 versions`.
    fn describe_compatible_since(&self, position: usize) -> VerdictSentence {
        let total = self.report.versions.len();
        let versions = if position > 0 {
            format!("the last {} of {total} versions", total - position)
        } else if self.parts.is_empty() {
            format!("all {total} versions")
        } else {
            // One commit can have several versions of an Avro type, which can break each other.
            "all breaks are within that version".to_owned()
        };

        // An error need not belong to a version, so it may hide a break anywhere.
        let (verdict, caveat) = if entry::has_errors(self.report) {
            (Verdict::Undecided, ", as far as they could be read")
        } else {
            (Verdict::Compatible, "")
        };

        let compatible = self.name_compatibility();
        VerdictSentence {
            verdict,
            start: format!("{compatible} since {}", self.version_name(position)),
            rest: format!(": {versions}{caveat}"),
        }
    }

    /// Returns `compatible`, with the direction if the strategy checks only one.
    fn name_compatibility(&self) -> &'static str {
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
        let (recent, others) = self.parts.split_at(self.count_recently_broken()?);
        let after = self.version_name(others[0].latest_break());
        let how_many = words::count(recent.len(), noun(recent));
        let names = wording::list(recent.iter().map(|part| part.name.text()));
        Some(VerdictSentence {
            verdict: Verdict::Incompatible,
            start: format!("after {after}, all breaks are in {how_many}"),
            rest: format!(": {names}"),
        })
    }

    /// Counts how many of the first parts have a later break than any other part. Returns the
    /// highest such number up to [`MAX_NAMED_PARTS`] that leaves another part, or `None`.
    fn count_recently_broken(&self) -> Option<usize> {
        let max_count = MAX_NAMED_PARTS.min(self.parts.len().saturating_sub(1));
        (1..=max_count)
            .rev()
            .find(|&count| self.parts[count].latest_break() < self.parts[count - 1].latest_break())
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
            let latest = part.break_positions.iter().rev().take(max_versions);
            let names = latest.map(|position| self.version_name(*position));
            rows.push(vec![
                wording::cut(part.name.text()),
                part.describe_count(),
                words::abridged_list(names, part.break_positions.len(), "version"),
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
    pub fn version_name(&self, position: usize) -> String {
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
    compatible_since: usize,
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
            .map(|finding| Self::from_finding(outcome, finding))
            .chain(Self::from_matrix(outcome))
            .max()
    }

    /// Returns the problem that a finding with the level of an error stands for.
    fn from_finding(outcome: &Outcome, finding: &Finding) -> Self {
        let introduced = introduced_at(outcome, finding);
        // The problem is over after the newest version that it affects. But that may be in the same
        // commit as the edit, because one commit can have several versions of an Avro type.
        let compatible_since = match &finding.newest().existing {
            Some(existing) => introduced.min(position(outcome, existing) + 1),
            None => introduced,
        };
        let verdict = match finding.status {
            Status::Undecided => Verdict::Undecided,
            _ => Verdict::Incompatible,
        };
        Self {
            compatible_since,
            verdict,
        }
    }

    /// Returns the latest conflict between any two versions. The findings do not always have it,
    /// because they may only be about neighbors.
    fn from_matrix(outcome: &Outcome) -> Option<Self> {
        let matrix = outcome.matrix.as_ref()?;
        let pair = matrix.latest_conflict(outcome.strategy)?;

        let writer = position(outcome, &matrix.versions[pair.writer]);
        let reader = position(outcome, &matrix.versions[pair.reader]);
        let (older, newer) = (writer.min(reader), writer.max(reader));
        Some(Self {
            // One commit can have several versions of an Avro type.
            compatible_since: newer.min(older + 1),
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
    pub break_positions: BTreeSet<usize>,
}

impl BrokenPart<'_> {
    /// Returns the position of its latest break.
    pub fn latest_break(&self) -> usize {
        self.break_positions.last().copied().unwrap_or(0)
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
            let is_break = finding.level == Level::Error && finding.status != Status::Undecided;
            if !is_break {
                continue;
            }

            let name = PartName::new(outcome, finding);
            let part = parts.entry(name).or_insert_with(|| BrokenPart {
                name,
                breaks: 0,
                accepted: 0,
                break_positions: BTreeSet::new(),
            });
            part.breaks += 1;
            part.accepted += usize::from(finding.accepted().is_some());
            part.break_positions.insert(introduced_at(outcome, finding));
        }
    }

    let mut parts: Vec<BrokenPart<'_>> = parts.into_values().collect();
    parts.sort_by_key(|part| Reverse((part.latest_break(), part.breaks)));
    parts
}

/// Returns `package` or `type` if that is what all of these parts are, or else `schema`.
fn noun(parts: &[BrokenPart<'_>]) -> &'static str {
    let mut nouns = parts.iter().map(|part| part.name.noun());
    nouns.all_equal_value().unwrap_or("schema")
}

/// Returns the position of the version that introduced a finding, or `None` for any other entry.
pub fn entry_introduced_at(entry: &Entry<'_>) -> Option<usize> {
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
