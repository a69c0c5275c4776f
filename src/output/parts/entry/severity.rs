//! How serious an entry is, and which word, level and color say so.

use crate::model::{Finding, Level, Status};
use crate::output::parts::printer::{Color, Verbosity};

/// How serious an entry is. The most serious one sorts first.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Severity {
    /// An input that cannot be checked.
    Invalid,
    /// A breaking change.
    Error,
    /// A finding that fails the check because something could not be compared.
    Undecided,
    /// A finding that is shown, but does not fail the check.
    Warning,
    /// A finding that the settings accept, whatever its level.
    Accepted,
    /// A compatible change.
    Info,
    /// A note about the run.
    Note,
}

impl Severity {
    /// Derives the severity of a finding from its status and its level.
    pub fn from_finding(finding: &Finding) -> Self {
        match (&finding.status, finding.level) {
            (Status::Accepted(_), _) => Self::Accepted,
            (Status::Undecided, Level::Error) => Self::Undecided,
            (Status::Open, Level::Error) => Self::Error,
            (_, Level::Warning) => Self::Warning,
            (_, Level::Info | Level::Off) => Self::Info,
        }
    }

    /// Returns the level in formats that have only errors, warnings and infos. The check fails
    /// exactly if there is an error.
    pub fn level(self) -> Level {
        match self {
            Self::Invalid | Self::Error | Self::Undecided => Level::Error,
            Self::Warning => Level::Warning,
            Self::Accepted | Self::Info | Self::Note => Level::Info,
        }
    }

    /// Returns whether text with this verbosity shows such an entry.
    pub fn is_shown(self, verbosity: Verbosity) -> bool {
        match verbosity {
            Verbosity::Quiet => self.level() == Level::Error,
            Verbosity::Normal => self != Self::Info,
            Verbosity::Verbose => true,
        }
    }

    /// Returns the word that starts an entry in text.
    pub fn word(self) -> &'static str {
        match self {
            Self::Invalid | Self::Error => "error",
            Self::Undecided => "undecided",
            Self::Warning => "warning",
            Self::Accepted => "accepted",
            Self::Info => "info",
            Self::Note => "note",
        }
    }

    /// Returns the color of [`Self::word`].
    pub fn color(self) -> Color {
        match self {
            Self::Invalid | Self::Error => Color::Red,
            Self::Undecided => Color::Magenta,
            Self::Warning => Color::Yellow,
            Self::Accepted | Self::Info | Self::Note => Color::Cyan,
        }
    }
}
