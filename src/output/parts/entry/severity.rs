//! Entry severities and their labels, levels and colors.

use crate::model::{Finding, Level, Status};
use crate::output::parts::printer::{Color, Verbosity};

/// The severity of an entry, ordered from most to least severe.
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
    /// A finding of any level that an accept file lets through.
    Accepted,
    /// A finding of any level that the settings, buf's files or a test directory let through.
    Allowed,
    /// A compatible change.
    Info,
    /// A note about the run.
    Note,
}

impl Severity {
    pub fn from_finding(finding: &Finding) -> Self {
        match (&finding.status, finding.level) {
            _ if finding.is_in_accept_file() => Self::Accepted,
            (Status::Accepted(_), _) => Self::Allowed,
            (Status::Undecided, Level::Error) => Self::Undecided,
            (Status::Open, Level::Error) => Self::Error,
            (_, Level::Warning) => Self::Warning,
            (_, Level::Info | Level::Off) => Self::Info,
        }
    }

    /// Returns the level for formats that support only error, warning and info. The check fails if
    /// and only if there is an error.
    pub fn level(self) -> Level {
        match self {
            Self::Invalid | Self::Error | Self::Undecided => Level::Error,
            Self::Warning => Level::Warning,
            Self::Accepted | Self::Allowed | Self::Info | Self::Note => Level::Info,
        }
    }

    pub fn is_suppressed(self) -> bool {
        matches!(self, Self::Accepted | Self::Allowed)
    }

    /// Whether entries of this severity are shown at `verbosity`.
    pub fn is_shown(self, verbosity: Verbosity) -> bool {
        match verbosity {
            Verbosity::Quiet => self.level() == Level::Error,
            Verbosity::Normal => self != Self::Info,
            Verbosity::Verbose => true,
        }
    }

    /// Returns the label used in text output.
    pub fn word(self) -> &'static str {
        match self {
            Self::Invalid | Self::Error => "error",
            Self::Undecided => "undecided",
            Self::Warning => "warning",
            Self::Accepted => "accepted",
            Self::Allowed => "allowed",
            Self::Info => "info",
            Self::Note => "note",
        }
    }

    pub fn color(self) -> Color {
        match self {
            Self::Invalid | Self::Error => Color::Red,
            Self::Undecided => Color::Magenta,
            Self::Warning => Color::Yellow,
            Self::Accepted | Self::Allowed | Self::Info | Self::Note => Color::Cyan,
        }
    }
}
