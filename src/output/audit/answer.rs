//! The conclusion of an audit, shared by all formats: how far back the history is compatible, and
//! which packages contain breaks.
//!
//! It covers all root messages together. A *position* is an index into their shared
//! [`AuditResult::versions`].

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::sync::Arc;

use foldhash::HashMap;

use crate::model::{AuditReport, AuditResult, Direction, Finding, Level, Status, Verdict, Version};
use crate::output::parts::entry::Severity;
use crate::output::parts::verdict::VerdictSentence;
use crate::output::parts::{scope, words};
use crate::wording;

/// The maximum number of packages named in the sentence about recent breaks.
const MAX_NAMED_PARTS: usize = 3;

pub struct AuditAnswer<'a> {
    report: &'a AuditReport,
    pub versions: &'a [Arc<Version>],
    /// The most recent incompatible or undecided change, or `None` if all versions are compatible.
    latest_problem: Option<LatestProblem>,
    /// The packages and types with breaks, most recently broken first.
    pub parts: Vec<BrokenPart<'a>>,
}

impl<'a> AuditAnswer<'a> {
    /// Computes the conclusion of an audit. Returns `None` if nothing was compared, or if the
    /// histories have different versions.
    pub fn new(report: &'a AuditReport) -> Option<Self> {
        let versions = report.shared_versions()?;
        let mut results = report.histories.iter();
        let has_compared = results.any(|result| !result.subject.comparisons.is_empty());
        if versions.len() < 2 || !has_compared {
            return None;
        }

        Some(Self {
            report,
            versions,
            latest_problem: report
                .histories
                .iter()
                .filter_map(LatestProblem::find)
                .max(),
            parts: broken_parts(report),
        })
    }

    pub fn has_problem(&self) -> bool {
        self.latest_problem.is_some()
    }

    /// Describes how far back the history is compatible. If recent breaks are confined to a few
    /// packages, a second sentence names them.
    pub fn sentences(&self) -> Vec<VerdictSentence> {
        let mut sentences = vec![self.describe_compatibility()];
        sentences.extend(self.describe_recent_breaks());
        sentences
    }

    /// Like [`Self::sentences`], but a failing audit never starts with good news.
    #[cfg(feature = "html")]
    pub fn sentences_with_verdict(&self) -> Vec<VerdictSentence> {
        let mut sentences = self.sentences();
        let verdict = self.report.verdict();
        if verdict != Verdict::Compatible && sentences[0].verdict == Verdict::Compatible {
            let start = if verdict == Verdict::Incompatible {
                "the history has breaking changes"
            } else {
                "the history could not be fully checked"
            };
            sentences.insert(
                0,
                VerdictSentence {
                    verdict,
                    start: start.to_owned(),
                    rest: String::new(),
                },
            );
        }
        sentences
    }

    /// Describes how far back the history is compatible, or the problem with the latest version.
    fn describe_compatibility(&self) -> VerdictSentence {
        let latest_position = self.versions.len() - 1;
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
        let total = self.versions.len();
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

    /// Describes the mutually compatible versions starting at `position`: `compatible since v7: the
    /// last 3 of 9 versions`.
    fn describe_compatible_since(&self, position: usize) -> VerdictSentence {
        let total = self.versions.len();
        let versions = if position > 0 {
            format!("the last {} of {total} versions", total - position)
        } else {
            format!("all {total} versions")
        };

        // Any input error makes the verdict undecided. Errors are not always tied to a version, so
        // they could hide a break anywhere in the history.
        let (verdict, caveat) = if self.report.all_errors().next().is_some() {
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
        let result = self.report.histories.first();
        match result.map(|result| result.subject.strategy.directions()) {
            Some([Direction::Backward]) => "backward compatible",
            Some([Direction::Forward]) => "forward compatible",
            _ => "compatible",
        }
    }

    /// Finds the oldest version after which all breaks are confined to a few packages, and names
    /// them. Returns `None` if there is no such version or no other package has breaks.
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

    /// Returns how many of the leading packages or types broke more recently than all the others.
    /// The count is at most [`MAX_NAMED_PARTS`], and never includes every package or type.
    fn count_recently_broken(&self) -> Option<usize> {
        let max_count = MAX_NAMED_PARTS.min(self.parts.len().saturating_sub(1));
        (1..=max_count)
            .rev()
            .find(|&count| self.parts[count].latest_break() < self.parts[count - 1].latest_break())
    }

    /// Returns the column headers for the table of breaks.
    pub fn head(&self) -> Vec<String> {
        let titles = [noun(&self.parts), "breaks", "in versions"];
        titles.map(str::to_owned).to_vec()
    }

    /// Returns rows for the first `max_rows` packages, each listing up to `max_versions` recent
    /// versions.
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

    /// Summarizes the packages beyond `max_rows`: `and 4 more packages`.
    pub fn describe_omitted(&self, max_rows: usize) -> Option<String> {
        if self.parts.len() <= max_rows {
            return None;
        }
        let omitted = &self.parts[max_rows..];
        let how_many = words::count(omitted.len(), &format!("more {}", noun(omitted)));
        Some(format!("and {how_many}"))
    }

    pub fn version_name(&self, position: usize) -> String {
        self.versions[position].name()
    }
}

/// Describes the scope and settings of the audit: `2 schemas, 32 versions (BACKWARD)`.
pub fn describe_scope(report: &AuditReport) -> String {
    let mut items = Vec::new();
    if report.histories.len() > 1 {
        items.push(words::count(report.histories.len(), "schema"));
    }
    if let Some(versions) = report.shared_versions() {
        items.push(words::count(versions.len(), "version"));
    }
    let first = report.histories.first();
    let settings = first.map(|result| scope::non_default_settings(&result.subject));
    words::commas(items) + &settings.unwrap_or_default()
}

/// The most recent incompatible or undecided change in a history. Later problems compare greater.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub struct LatestProblem {
    /// The position of the first version that is compatible with all later ones.
    compatible_since: usize,
    verdict: Verdict,
}

impl LatestProblem {
    /// Finds the latest problem in a history. Returns `None` if all versions are compatible.
    ///
    /// Accepted breaks are included, since they still affect old programs.
    pub fn find(result: &AuditResult) -> Option<Self> {
        let positions = VersionPositions::new(&result.versions);
        let conflict = Self::from_matrix(result);
        // A reuse does not break the version that it was found against. The matrix knows which one it does.
        let is_in_matrix =
            |finding: &Finding| conflict.is_some() && finding.newest().harms_other_version;
        let errors = result
            .subject
            .findings
            .iter()
            .filter(|finding| finding.level == Level::Error && !is_in_matrix(finding));
        errors
            .map(|finding| Self::from_finding(&positions, finding))
            .chain(conflict)
            .max()
    }

    /// Returns the problem that an error-level finding represents.
    fn from_finding(positions: &VersionPositions<'_>, finding: &Finding) -> Self {
        let introduced = positions.introducing(finding);
        // The history is compatible again after the newest version that the finding affects. Clamp
        // to `introduced`, because a version that the user listed twice can have a later position.
        let compatible_since = match &finding.newest().existing {
            Some(existing) => introduced.min(positions.of(existing) + 1),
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

    /// Returns the latest conflict between any two versions. The findings can miss it when they
    /// cover only adjacent versions.
    fn from_matrix(result: &AuditResult) -> Option<Self> {
        let matrix = result.matrix.as_ref()?;
        let pair = matrix.latest_conflict(result.subject.strategy)?;

        Some(Self {
            compatible_since: pair.writer.min(pair.reader) + 1,
            verdict: matrix.verdict(pair),
        })
    }
}

/// A package or a type with breaks.
pub struct BrokenPart<'a> {
    name: PartName<'a>,
    /// The number of breaks, including accepted and allowed ones.
    breaks: usize,
    accepted: usize,
    allowed: usize,
    /// The positions of the versions that introduced the breaks.
    pub break_positions: BTreeSet<usize>,
}

impl BrokenPart<'_> {
    /// Returns the position of the latest break.
    pub fn latest_break(&self) -> usize {
        self.break_positions.last().copied().unwrap_or(0)
    }

    /// Formats the number of breaks: `3`, `3 (1 accepted)`.
    fn describe_count(&self) -> String {
        let breaks = self.breaks;
        match (self.accepted, self.allowed) {
            (0, 0) => breaks.to_string(),
            (accepted, 0) => format!("{breaks} ({accepted} accepted)"),
            (0, allowed) => format!("{breaks} ({allowed} allowed)"),
            (accepted, allowed) => format!("{breaks} ({accepted} accepted, {allowed} allowed)"),
        }
    }
}

/// Key for grouping breaks.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum PartName<'a> {
    /// The package or Avro namespace, possibly empty. Used when comparing whole files.
    Package(&'a str),
    /// The root message or record, regardless of where the edited declaration is.
    Type(&'a str),
    /// The file, in a language without packages.
    File(&'a str),
}

impl<'a> PartName<'a> {
    fn new(result: &'a AuditResult, finding: &'a Finding) -> Self {
        match (&result.subject.root, &finding.scope) {
            (Some(root), _) => Self::Type(root),
            (None, Some(file)) => Self::File(file),
            (None, None) => Self::Package(finding.package.as_deref().unwrap_or_default()),
        }
    }

    fn text(self) -> &'a str {
        match self {
            Self::Package("") => "(no package)",
            Self::Package(name) | Self::Type(name) | Self::File(name) => name,
        }
    }

    fn noun(self) -> &'static str {
        match self {
            Self::Package(_) => "package",
            Self::Type(_) => "type",
            Self::File(_) => "file",
        }
    }
}

/// Groups all breaks by their package or type, with the latest break first.
fn broken_parts(report: &AuditReport) -> Vec<BrokenPart<'_>> {
    let mut parts = BTreeMap::new();
    for result in &report.histories {
        let positions = VersionPositions::new(&result.versions);
        for finding in &result.subject.findings {
            let is_break = finding.level == Level::Error && finding.status != Status::Undecided;
            if !is_break {
                continue;
            }

            let name = PartName::new(result, finding);
            let part = parts.entry(name).or_insert_with(|| BrokenPart {
                name,
                breaks: 0,
                accepted: 0,
                allowed: 0,
                break_positions: BTreeSet::new(),
            });
            part.breaks += 1;
            let severity = Severity::from_finding(finding);
            part.accepted += usize::from(severity == Severity::Accepted);
            part.allowed += usize::from(severity == Severity::Allowed);
            part.break_positions.insert(positions.introducing(finding));
        }
    }

    let mut parts: Vec<BrokenPart<'_>> = parts.into_values().collect();
    parts.sort_by_key(|part| Reverse((part.latest_break(), part.breaks)));
    parts
}

/// Returns `type` if the audit has root messages, and `package` otherwise.
fn noun(parts: &[BrokenPart<'_>]) -> &'static str {
    parts.first().map_or("package", |part| part.name.noun())
}

/// Maps versions to positions, avoiding a linear search of the history for each finding.
pub struct VersionPositions<'a> {
    by_version: HashMap<&'a Version, usize>,
    latest: usize,
}

impl<'a> VersionPositions<'a> {
    pub fn new(versions: &'a [Arc<Version>]) -> Self {
        Self {
            by_version: versions.iter().map(Arc::as_ref).zip(0..).collect(),
            latest: versions.len().saturating_sub(1),
        }
    }

    /// Returns the position of the version that introduced a finding.
    pub fn introducing(&self, finding: &Finding) -> usize {
        match &finding.newest().proposed {
            Some(version) => self.of(version),
            None => self.latest,
        }
    }

    fn of(&self, version: &Version) -> usize {
        self.by_version.get(version).copied().unwrap_or(0)
    }
}
