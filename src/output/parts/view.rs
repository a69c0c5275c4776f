//! Borrowed views that let checks and audits share their rendering.

use foldhash::HashSet;
use itertools::{Either, Itertools};

use crate::model::rules::not_compared;
use crate::model::{
    AuditReport, AuditResult, CheckReport, CheckResult, Diagnostic, Diagnostics, Finding,
    InputError, InputLog, Matrix, Rejection, SubjectResult, Verdict,
};

/// The layout of a human-readable audit.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum AuditLayout {
    /// A timeline and a grid for each history.
    Detailed,
    /// One table for many topics or subjects.
    Overview,
}

/// The report of a check or an audit.
#[derive(Clone, Copy)]
pub enum ReportView<'a> {
    Check(&'a CheckReport),
    Audit(&'a AuditReport, AuditLayout),
}

impl<'a> ReportView<'a> {
    pub fn results(self) -> impl ExactSizeIterator<Item = ResultView<'a>> {
        match self {
            Self::Check(report) => Either::Left(report.subjects.iter().map(ResultView::Check)),
            Self::Audit(report, _) => Either::Right(report.histories.iter().map(ResultView::Audit)),
        }
    }

    pub fn verdict(self) -> Verdict {
        match self {
            Self::Check(report) => report.verdict(),
            Self::Audit(report, _) => report.verdict(),
        }
    }

    /// Returns the findings that belong to no subject.
    pub fn run_findings(self) -> &'a [Finding] {
        match self {
            Self::Check(report) => &report.findings,
            Self::Audit(..) => &[],
        }
    }

    /// Returns the diagnostics that belong to no subject.
    pub fn run_diagnostics(self) -> &'a Diagnostics {
        match self {
            Self::Check(report) => &report.diagnostics,
            Self::Audit(report, _) => &report.diagnostics,
        }
    }

    pub fn inputs(self) -> &'a InputLog {
        match self {
            Self::Check(report) => &report.inputs,
            Self::Audit(report, _) => &report.inputs,
        }
    }

    pub fn all_errors(self) -> impl Iterator<Item = &'a InputError> {
        match self {
            Self::Check(report) => Either::Left(report.all_errors()),
            Self::Audit(report, _) => Either::Right(report.all_errors()),
        }
    }

    /// Returns all notes without duplicates, run-level notes last. Omits a fetch command that is already shown.
    pub fn all_notes(self) -> Vec<String> {
        let subjects = || self.results().map(ResultView::subject);
        let diagnostics = subjects()
            // In an overview, skip notes about topics with only one version.
            .filter(|subject| !self.is_overview() || !subject.comparisons.is_empty())
            .flat_map(|subject| &subject.diagnostics)
            .chain(self.run_diagnostics())
            .unique()
            .collect_vec();

        let findings = subjects().flat_map(|subject| &subject.findings);
        let mut shown: HashSet<String> = findings
            .filter(|finding| *finding.rule == not_compared::RULE)
            .map(|finding| finding.description.help.first().to_owned())
            .collect();
        for diagnostic in &diagnostics {
            if let Diagnostic::Error(error) = diagnostic {
                shown.extend(error.help.clone());
            }
        }

        let note = |diagnostic: &Diagnostic| match diagnostic {
            Diagnostic::Error(_) => None,
            Diagnostic::Incomplete(missing) if shown.insert(missing.help()) => {
                Some(missing.to_string())
            }
            Diagnostic::Incomplete(missing) => Some(missing.message()),
            Diagnostic::Note(note) => Some(note.text.clone()),
        };
        diagnostics.into_iter().filter_map(note).collect()
    }

    pub fn is_overview(self) -> bool {
        matches!(self, Self::Audit(_, AuditLayout::Overview))
    }
}

/// One result of a check or an audit.
#[derive(Clone, Copy)]
pub enum ResultView<'a> {
    Check(&'a CheckResult),
    Audit(&'a AuditResult),
}

impl<'a> ResultView<'a> {
    pub fn subject(self) -> &'a SubjectResult {
        match self {
            Self::Check(result) => &result.subject,
            Self::Audit(result) => &result.subject,
        }
    }

    pub fn verdict(self) -> Verdict {
        match self {
            Self::Check(result) => result.verdict(),
            Self::Audit(result) => result.verdict(),
        }
    }

    pub fn as_check(self) -> Option<&'a CheckResult> {
        match self {
            Self::Check(result) => Some(result),
            Self::Audit(_) => None,
        }
    }

    pub fn as_audit(self) -> Option<&'a AuditResult> {
        match self {
            Self::Check(_) => None,
            Self::Audit(result) => Some(result),
        }
    }

    pub fn matrix(self) -> Option<&'a Matrix> {
        self.as_audit()?.matrix.as_ref()
    }

    pub fn rejections(self) -> impl Iterator<Item = &'a Rejection> {
        self.as_audit()
            .into_iter()
            .flat_map(AuditResult::rejections)
    }
}
