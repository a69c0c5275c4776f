//! The report of a check, which compares proposed schemas with their baselines.

use std::collections::BTreeSet;

use foldhash::HashSet;
use itertools::Itertools;

use super::baseline::GitBaseline;
use super::diagnostic::Diagnostics;
use super::input_log::InputLog;
use super::rejected_clients::Rejection;
use super::subject::SubjectResult;
use super::verdict::Verdict;
use crate::model::{Finding, Gaps, InputError, Level, OldNew, Origin};

/// The report of a [check](crate::check()).
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct CheckReport {
    /// One result for each proposed schema and root message.
    pub subjects: Vec<CheckResult>,
    /// Run-level findings: changed settings and files that no subject covers. Each has one
    /// occurrence, with no existing version. Use [`Self::findings()`] to include per-subject
    /// findings.
    pub findings: Vec<Finding>,
    /// The changed files that no subject has accounted for.
    pub(crate) gaps: Gaps,
    /// Run-level errors and notes, such as an error in the settings.
    pub diagnostics: Diagnostics,
    /// The inputs that were read.
    pub inputs: InputLog,
    /// The arguments with which `protoward accept` repeats this check, if it can.
    pub(crate) accept_arguments: Option<Vec<String>>,
}

impl CheckReport {
    /// Returns the worst verdict of all subjects and of the run itself.
    pub fn verdict(&self) -> Verdict {
        let run_verdict = Verdict::of(&self.gaps, &self.findings, &self.diagnostics);
        self.subjects
            .iter()
            .map(CheckResult::verdict)
            .fold(run_verdict, Verdict::max)
    }

    /// Returns the findings of all subjects, followed by the run-level findings.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.subjects
            .iter()
            .flat_map(|result| &result.subject.findings)
            .chain(&self.findings)
    }

    /// Returns all input errors, deduplicated, with run-level errors first.
    ///
    /// Errors can be present even if the verdict is [`Verdict::Incompatible`].
    pub fn all_errors(&self) -> impl Iterator<Item = &InputError> {
        let results = self.subjects.iter();
        let subject_errors = results.flat_map(|result| result.subject.diagnostics.errors());
        self.diagnostics.errors().chain(subject_errors).unique()
    }

    /// Whether the check is incomplete or found any error, warning or removal, even an accepted
    /// one.
    ///
    /// A program can use several schemas, so if any schema needs attention, no upgrade order can be
    /// guaranteed for the others.
    pub fn needs_attention(&self) -> bool {
        let mut results = self.subjects.iter();
        let is_incomplete = self.diagnostics.is_incomplete()
            || results.any(|result| result.subject.diagnostics.is_incomplete());
        let forbids_order = self.subjects.iter().any(|result| result.forbids_order);
        if is_incomplete || forbids_order || self.verdict() != Verdict::Compatible {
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
            joined.gaps.append(report.gaps);
            joined.diagnostics.extend(report.diagnostics);
            joined.inputs.append(report.inputs);
        }
        joined
    }
}

/// The result for one proposed schema and root message.
#[derive(Debug)]
#[non_exhaustive]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct CheckResult {
    /// The settings, comparisons and findings.
    pub subject: SubjectResult,
    /// The baseline commit and why it was selected. `None` if the user specified the baseline.
    pub(crate) compared_with: Option<GitBaseline>,
    /// Whether breaks that predate the branch are left out, if there are any.
    pub(crate) omits_old_breaks: bool,
    /// Whether the checked path has changed files that other results cover.
    pub(crate) has_separate_changes: bool,
    /// The subject's registry, if it was not asked for lack of an address.
    pub(crate) skipped_registry: Option<Origin>,
    /// Whether a live broker rejects the schema only if it has PIP-246, which it does not reveal.
    pub(crate) assumes_pip_246: bool,
    /// Whether the schema is known to have no earlier version.
    pub is_new: bool,
    /// The number of harmless additions that were counted but not listed, because no list was
    /// requested.
    pub unlisted: usize,
    /// The line that Pulsar's broker would log if it rejects the schema. Unaffected by levels and
    /// accepted breaks.
    pub broker_line: Option<String>,
    /// Set if the broker accepts the schema from a producer but rejects it from a consumer. Does
    /// not affect the verdict.
    pub(crate) rejected_consumer: Option<Rejection>,
    /// The version that the registry would reuse instead of adding one.
    pub reused_version: Option<u64>,
    /// Whether the versions were compared as the schemas of a Pulsar topic, and not as whole files.
    pub(crate) is_topic: bool,
    /// The new imports that were not found, although new fields or methods may use their types.
    pub(crate) missing_imports: Vec<String>,
    /// Set if the broker's verdict is unknown for lack of an input that the user can supply.
    pub(crate) missing_input: Option<MissingInput>,
    /// Whether a change such as a removal rules out every upgrade order, even if no finding reports it.
    pub(crate) forbids_order: bool,
    /// The packages and types declared in the baseline and in the proposed version. Only set for
    /// changelogs and removals.
    pub(crate) declared: OldNew<DeclaredNames>,
}

impl CheckResult {
    /// Returns the worst verdict across findings and errors.
    pub fn verdict(&self) -> Verdict {
        self.subject.verdict()
    }
}

/// An input that the verdict of Pulsar's broker depends on, but that a check does not have.
#[derive(Debug, PartialEq, Eq)]
pub enum MissingInput {
    /// The topic's message. Whole files were compared instead.
    Root,
    /// The imports that were not found, as written. They may declare a type that the root reaches, or hide
    /// that the schema is registered. Never empty.
    Imports(BTreeSet<String>),
    /// The types from missing imports that the broker compares, in a deployment check. They become findings,
    /// and need no note.
    Types,
}

/// The packages and top-level types of a version. Unchanged packages may be missing.
#[derive(Debug, Default)]
pub struct DeclaredNames {
    pub packages: HashSet<String>,
    pub types: HashSet<String>,
}
