//! The report of a check, which compares proposed schemas with their baselines.

use foldhash::HashSet;
use itertools::Itertools;

use super::baseline::GitBaseline;
use super::diagnostic::Diagnostics;
use super::input_log::InputLog;
use super::rejected_clients::Rejection;
use super::subject::SubjectResult;
use super::verdict::Verdict;
use crate::model::{Finding, InputError, Level, OldNew};

/// The report of a [check](crate::check()).
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct CheckReport {
    /// One result for each proposed schema and root message.
    pub subjects: Vec<CheckResult>,
    /// Run-level findings, which belong to no subject: changed settings and uncovered files. Each
    /// has one occurrence, without an existing version. [`Self::findings()`] also returns all
    /// others.
    pub findings: Vec<Finding>,
    /// Errors and notes that belong to no subject, such as an error in the settings.
    pub diagnostics: Diagnostics,
    /// The inputs that were read.
    pub inputs: InputLog,
}

impl CheckReport {
    /// Returns the worst verdict of all subjects and of the run itself.
    pub fn verdict(&self) -> Verdict {
        let run_verdict = Verdict::of(&self.findings, &self.diagnostics);
        self.subjects
            .iter()
            .map(CheckResult::verdict)
            .fold(run_verdict, Verdict::max)
    }

    /// Returns the findings of all subjects, and then the run-level findings.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.subjects
            .iter()
            .flat_map(|result| &result.subject.findings)
            .chain(&self.findings)
    }

    /// Returns all input errors without duplicates, run-level errors first.
    ///
    /// There may be some even if the verdict is [`Verdict::Incompatible`].
    pub fn all_errors(&self) -> impl Iterator<Item = &InputError> {
        let results = self.subjects.iter();
        let subject_errors = results.flat_map(|result| result.subject.diagnostics.errors());
        self.diagnostics.errors().chain(subject_errors).unique()
    }

    /// Whether there is an error, a warning or a removal anywhere, accepted or not, or the check is
    /// incomplete.
    ///
    /// A program may use several of the schemas. So if one of them needs attention, a compatible
    /// one cannot promise that programs can be upgraded in some order.
    pub fn needs_attention(&self) -> bool {
        let mut results = self.subjects.iter();
        let is_incomplete = self.diagnostics.is_incomplete()
            || results.any(|result| result.subject.diagnostics.is_incomplete());
        let has_removals = self.subjects.iter().any(|result| result.has_removals);
        if is_incomplete || has_removals || self.verdict() != Verdict::Compatible {
            return true;
        }
        self.findings()
            .any(|finding| finding.level >= Level::Warning)
    }
}

/// Joins the reports of several subjects, in order.
impl FromIterator<Self> for CheckReport {
    fn from_iter<I: IntoIterator<Item = Self>>(reports: I) -> Self {
        let mut joined = Self::default();
        for report in reports {
            joined.subjects.extend(report.subjects);
            joined.findings.extend(report.findings);
            joined.diagnostics.extend(report.diagnostics);
            joined.inputs.append(report.inputs);
        }
        joined
    }
}

/// The result for one proposed schema and root message.
#[derive(Debug)]
#[non_exhaustive]
pub struct CheckResult {
    /// The settings, comparisons and findings.
    pub subject: SubjectResult,
    /// Which commit the schema was compared with, and why, unless the user named it.
    pub compared_with: Option<GitBaseline>,
    /// Whether the schema is known to have no earlier version.
    pub is_new: bool,
    /// How many harmless additions are only counted, because the user did not ask to list them.
    pub unlisted: usize,
    /// The line that Pulsar's broker would log, if it rejects the schema. Levels and accepted
    /// breaks do not change it.
    pub broker_line: Option<String>,
    /// Why the broker rejects a consumer with a schema that it accepts from a producer.
    /// This does not affect the verdict.
    pub rejected_consumer: Option<Rejection>,
    /// The version that the registry would reuse instead of adding one.
    pub reused_version: Option<u64>,
    /// Whether a declaration was removed, even if no finding reports it.
    pub(crate) has_removals: bool,
    /// The names in the baseline and in the proposed version. Only set for changelogs and removals.
    pub(crate) declared: OldNew<DeclaredNames>,
}

impl CheckResult {
    /// Returns the worst verdict of its findings and errors.
    pub fn verdict(&self) -> Verdict {
        self.subject.verdict()
    }
}

/// The packages and top-level types of a version. Unchanged packages may be missing.
#[derive(Debug, Default)]
pub struct DeclaredNames {
    pub packages: HashSet<String>,
    pub types: HashSet<String>,
}
