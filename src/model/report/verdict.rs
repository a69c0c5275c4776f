//! Verdicts and their exit codes.

use std::fmt;

use crate::model::{Diagnostics, Finding, Gaps, Status};

/// The result of a comparison, a subject or a run, from best to worst.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub enum Verdict {
    /// Everything was compared, and nothing fails the check.
    Compatible,
    /// Something could not be compared.
    Undecided,
    /// An input could not be read.
    Invalid,
    /// A finding fails the check.
    Incompatible,
}

impl Verdict {
    /// Returns the worst verdict implied by the `gaps` in the ledger, the findings and the errors.
    ///
    /// All output formats and the exit code derive their verdict from this function.
    pub(crate) fn of<'f>(
        gaps: &Gaps,
        findings: impl IntoIterator<Item = &'f Finding>,
        diagnostics: &Diagnostics,
    ) -> Self {
        let findings = Vec::from_iter(findings);
        let mut worst = if diagnostics.has_errors() {
            Self::Invalid
        } else if gaps.are_accepted(&findings) {
            Self::Compatible
        } else {
            Self::Undecided
        };
        for finding in findings {
            if !finding.fails() {
                continue;
            }
            let verdict = match finding.status {
                Status::Undecided => Self::Undecided,
                _ => Self::Incompatible,
            };
            worst = worst.max(verdict);
        }
        worst
    }

    /// Returns the exit code of the program.
    pub fn exit_code(self) -> u8 {
        match self {
            Self::Compatible => 0,
            Self::Incompatible => 1,
            Self::Invalid => 2,
            Self::Undecided => 3,
        }
    }

    /// Returns the name used in reports.
    ///
    /// Invalid input is also reported as `undecided`, with its errors listed separately.
    pub fn name(self) -> &'static str {
        match self {
            Self::Compatible => "compatible",
            Self::Undecided | Self::Invalid => "undecided",
            Self::Incompatible => "incompatible",
        }
    }
}

/// Writes the [name](Verdict::name).
impl fmt::Display for Verdict {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        formatter.pad(self.name())
    }
}
