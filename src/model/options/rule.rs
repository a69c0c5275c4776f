//! Rule metadata: a name, a documentation page and a level in each profile.

use super::profile::{Level, Profile};

/// A kind of change that can be reported. [`Rule::all`] lists them.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub struct Rule {
    /// The name, such as `TYPE_CHANGED`.
    pub id: &'static str,
    /// A one-line summary of the rule.
    pub summary: &'static str,
    /// The documentation, in Markdown.
    pub page: &'static str,
    /// Determines the rule's level in each profile.
    pub class: RuleClass,
    /// Whether some violations of this warning show harm, and so [are errors](crate::model::Violation::with_impact).
    pub(crate) can_show_harm: bool,
}

/// Creates a [`Rule`] from its id, [`RuleClass`] and summary. The documentation is read from `ID.md`,
/// next to the calling file. `Risk | Loss` declares a rule whose violations can show harm.
macro_rules! rule {
    ($id:ident, $class:ident | Loss, $summary:literal) => {
        $crate::model::Rule {
            can_show_harm: true,
            ..rule!($id, $class, $summary)
        }
    };
    ($id:ident, $class:ident, $summary:literal) => {
        $crate::model::Rule {
            id: stringify!($id),
            summary: $summary,
            page: include_str!(concat!(stringify!($id), ".md")),
            class: $crate::model::RuleClass::$class,
            can_show_harm: false,
        }
    };
}

pub(crate) use rule;

/// The kind of harm that a rule reports, which determines its level in each profile.
///
/// Variant order matters: if several rules report one edit at the same level, the earliest variant
/// wins.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
#[non_exhaustive]
pub enum RuleClass {
    /// An error, except that `wire` lowers it to info if no value is affected.
    Break,
    /// An error, except in `pulsar`, because the broker does not check for it.
    Loss,
    /// Like [`Self::Loss`], for JSON rules on types used by a method with an HTTP route. Ranks
    /// below the rules for binary data.
    Route,
    /// An error in `json` and `api`, and otherwise off, unless [`Self::Route`] applies.
    Json,
    /// An error in `api`, and a warning otherwise.
    Risk,
    /// An incomplete comparison. Always an error, which can be accepted but not lowered. Ranks above the rules for
    /// generated code, which would hide that the effect on data is unknown.
    Undecided,
    /// An error in `api`, a warning in `json` and info otherwise. Types known to be read as JSON
    /// use [`Self::Risk`] instead.
    Removal,
    /// An error in `api`, and info otherwise.
    Api,
    /// A warning in all profiles.
    Warning,
    /// Info in all profiles.
    Info,
}

impl RuleClass {
    /// Returns the highest level that a finding can have in a profile.
    ///
    /// Individual findings can be lowered later: in `wire` if no value is affected, and in `pulsar`
    /// if the broker accepts the change.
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

    /// Whether the rule concerns reading data, and so determines which versions can read each
    /// other.
    pub fn is_about_reading(self) -> bool {
        matches!(
            self,
            Self::Break | Self::Loss | Self::Route | Self::Json | Self::Undecided
        )
    }
}
