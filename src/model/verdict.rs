//! The answer to a check, and its exit code.

use super::error::InputError;
use super::finding::{Finding, Status};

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
    /// The verdict of all formats and of the exit code.
    pub fn of<'f>(findings: impl IntoIterator<Item = &'f Finding>, errors: &[InputError]) -> Self {
        let least = if errors.is_empty() {
            Self::Compatible
        } else {
            Self::Invalid
        };
        let failing = findings.into_iter().filter(|finding| finding.fails());
        let verdict = |it: &Finding| {
            if it.status == Status::Undecided {
                Self::Undecided
            } else {
                Self::Incompatible
            }
        };
        failing.map(verdict).fold(least, Self::max)
    }

    /// The exit code of the program.
    pub fn exit_code(self) -> u8 {
        match self {
            Self::Compatible => 0,
            Self::Incompatible => 1,
            Self::Invalid => 2,
            Self::Undecided => 3,
        }
    }

    /// The name in reports. They list the errors of invalid inputs separately.
    pub fn name(self) -> &'static str {
        match self {
            Self::Compatible => "compatible",
            Self::Undecided | Self::Invalid => "undecided",
            Self::Incompatible => "incompatible",
        }
    }
}
