//! What all rules have in common: a name, a page, and a level in each profile.

use super::profile::{Level, Profile};

/// A kind of change that can be reported. [`Rule::all`] lists them.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Rule {
    /// The name, such as `TYPE_CHANGED`.
    pub id: &'static str,
    /// What the rule reports, in one line.
    pub summary: &'static str,
    /// The documentation, in Markdown.
    pub page: &'static str,
    /// How much its findings matter.
    pub levels: Levels,
}

/// Makes a [`Rule`] from its id, its [`Levels`] and its summary. Its page is `ID.md`, next to the
/// file that calls this.
macro_rules! rule {
    ($id:ident, $levels:ident, $summary:literal) => {
        $crate::model::Rule {
            id: stringify!($id),
            summary: $summary,
            page: include_str!(concat!(stringify!($id), ".md")),
            levels: $crate::model::Levels::$levels,
        }
    };
}

pub(crate) use rule;

/// The levels of a rule in all profiles.
///
/// The order of the variants matters. If several rules describe one edit at the same level, the one
/// whose variant comes first is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum Levels {
    /// An error. But the profile `wire` lowers it to an info if no value is affected.
    Break,
    /// An error, except in `pulsar`: the broker does not look for it.
    Loss,
    /// Like [`Self::Loss`], for a rule about JSON in a type that a method with an HTTP route uses.
    /// It ranks after the rules about binary data.
    Route,
    /// An error in `json` and `api`, and otherwise off, unless [`Self::Route`] applies.
    Json,
    /// A warning, and an error in `api`.
    Risk,
    /// An info, a warning in `json`, and an error in `api`. [`Self::Risk`] applies instead to a
    /// type that is known to be read as JSON.
    Removal,
    /// An info, and an error in `api`.
    Api,
    /// A warning in all profiles.
    Warning,
    /// An info in all profiles.
    Info,
    /// Something could not be compared. This is always an error, which can only be accepted.
    Undecided,
}

impl Levels {
    /// Returns the highest level that a finding has in a profile.
    ///
    /// A single finding may get a lower level later: in the profile `wire` if no value is affected,
    /// and in `pulsar` if the broker accepts the change.
    pub fn in_profile(self, profile: Profile) -> Level {
        match self {
            Self::Break | Self::Undecided => Level::Error,
            Self::Loss | Self::Route => match profile {
                Profile::Pulsar => Level::Warning,
                _ => Level::Error,
            },
            Self::Json => match profile {
                Profile::Json | Profile::Api => Level::Error,
                _ => Level::Off,
            },
            Self::Risk => match profile {
                Profile::Api => Level::Error,
                _ => Level::Warning,
            },
            Self::Removal => match profile {
                Profile::Api => Level::Error,
                Profile::Json => Level::Warning,
                _ => Level::Info,
            },
            Self::Api => match profile {
                Profile::Api => Level::Error,
                _ => Level::Info,
            },
            Self::Warning => Level::Warning,
            Self::Info => Level::Info,
        }
    }

    /// Whether the rule is about what readers get, and so decides who can read whom.
    pub fn is_about_reading(self) -> bool {
        matches!(
            self,
            Self::Break | Self::Loss | Self::Route | Self::Json | Self::Undecided
        )
    }
}
