//! The report of an audit, which compares the versions of a history with each other.

use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::diagnostic::Diagnostics;
use super::input_log::InputLog;
use super::matrix::Matrix;
use super::rejected_clients::{RejectedClients, Rejection};
use super::subject::SubjectResult;
use super::verdict::Verdict;
use crate::model::{Finding, Gaps, InputError, Version};

/// The report of an [audit](crate::audit()).
#[derive(Debug, Default)]
#[non_exhaustive]
pub struct AuditReport {
    /// One result for each history and root message.
    pub histories: Vec<AuditResult>,
    /// Run-level errors and notes, such as an error in the settings.
    pub diagnostics: Diagnostics,
    /// The inputs that were read.
    pub inputs: InputLog,
}

impl AuditReport {
    /// Returns the worst verdict of all histories and of the run itself.
    pub fn verdict(&self) -> Verdict {
        // Each obligation of an audit belongs to one of its histories.
        let run_verdict = Verdict::of(&Gaps::default(), [], &self.diagnostics);
        self.histories
            .iter()
            .map(AuditResult::verdict)
            .fold(run_verdict, Verdict::max)
    }

    /// Returns the findings of all histories.
    pub fn findings(&self) -> impl Iterator<Item = &Finding> {
        self.histories
            .iter()
            .flat_map(|result| &result.subject.findings)
    }

    /// Returns all input errors, deduplicated, with run-level errors first.
    ///
    /// Errors can be present even if the verdict is [`Verdict::Incompatible`].
    pub fn all_errors(&self) -> impl Iterator<Item = &InputError> {
        let results = self.histories.iter();
        let subject_errors = results.flat_map(|result| result.subject.diagnostics.errors());
        self.diagnostics.errors().chain(subject_errors).unique()
    }

    /// Returns the list of versions if it is the same for all histories, as when one subject has
    /// several root messages.
    pub(crate) fn shared_versions(&self) -> Option<&[Arc<Version>]> {
        let mut lists = self
            .histories
            .iter()
            .map(|result| result.versions.as_slice());
        lists.all_equal_value().ok()
    }
}

/// Joins the reports of several subjects, in order.
impl FromIterator<Self> for AuditReport {
    fn from_iter<I: IntoIterator<Item = Self>>(reports: I) -> Self {
        let mut joined = Self::default();
        for report in reports {
            joined.histories.extend(report.histories);
            joined.diagnostics.extend(report.diagnostics);
            joined.inputs.append(report.inputs);
        }
        joined
    }
}

/// The result for one history and root message.
#[derive(Debug)]
#[non_exhaustive]
pub struct AuditResult {
    /// The settings, comparisons and findings.
    pub subject: SubjectResult,
    /// The history as the user specified it, such as `git:v*`.
    pub sources: Vec<String>,
    /// All versions, oldest first.
    pub versions: Vec<Arc<Version>>,
    /// The compatibility matrix. `None` if the history is too large, contains no schema, or is all excluded.
    pub matrix: Option<Matrix>,
    /// For a topic, the clients that the broker rejects.
    pub(crate) rejected_clients: Option<RejectedClients>,
    /// The command that accepts the latest break, if the versions are files.
    pub(crate) accept_command: Option<String>,
}

impl AuditResult {
    /// Returns the worst verdict across findings, errors and rejections.
    pub fn verdict(&self) -> Verdict {
        self.rejections()
            .map(|rejection| rejection.verdict)
            .fold(self.subject.verdict(), Verdict::max)
    }

    /// Returns, for each version in the matrix, the indices of the findings that it introduced.
    ///
    /// The list is empty if there is no matrix.
    pub fn timeline(&self) -> Vec<Vec<usize>> {
        let Some(matrix) = &self.matrix else {
            return Vec::new();
        };

        let mut findings_by_version: HashMap<&Version, Vec<usize>> = HashMap::default();
        for (index, finding) in self.subject.findings.iter().enumerate() {
            let version = finding
                .newest()
                .proposed
                .as_ref()
                .unwrap_or(&self.subject.proposed);
            findings_by_version.entry(version).or_default().push(index);
        }

        let mut timeline = Vec::with_capacity(matrix.versions.len());
        for version in &matrix.versions {
            let introduced = findings_by_version.remove(version.as_ref());
            timeline.push(introduced.unwrap_or_default());
        }
        timeline
    }

    /// Returns the versions that the broker rejects. Empty unless a topic was audited.
    pub(crate) fn rejections(&self) -> impl Iterator<Item = &Rejection> {
        self.rejected_clients
            .iter()
            .flat_map(RejectedClients::rejections)
    }
}
