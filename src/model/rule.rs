//! What all rules have in common: a name, a page, and a level in each profile.

use super::profile::{Level, Profile};

/// A kind of change. What it looks for is in the `rules` folder of `protobuf`, `avro`, `pulsar` or `source`.
#[derive(Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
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

/// Makes a [`Rule`] of its id, its [`Levels`] and its summary. Its page is `ID.md`, next to the file that calls this.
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

/// The levels of a rule in all profiles. Of several rules with the same level that describe one edit, the first kind is reported.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Levels {
    /// An error. In `wire`, it is only an info if no value is affected.
    Break,
    /// An error, except in `pulsar`: the broker does not look for it.
    Loss,
    /// The same, for a rule about JSON in a type that a method with an HTTP route uses. It ranks after the rules about binary data.
    Route,
    /// An error in `json` and `api`, and otherwise off, unless [`Self::Route`] applies.
    Json,
    /// A warning, and an error in `api`.
    Risk,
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
    /// The level of a finding that affects values and, in `pulsar`, that the broker rejects.
    pub fn in_profile(self, profile: Profile) -> Level {
        match (self, profile) {
            (Self::Loss | Self::Route, Profile::Pulsar) | (Self::Warning, _) => Level::Warning,
            (Self::Info, _) => Level::Info,
            (Self::Break | Self::Loss | Self::Route | Self::Undecided, _)
            | (_, Profile::Api)
            | (Self::Json, Profile::Json) => Level::Error,
            (Self::Json, _) => Level::Off,
            (Self::Risk, _) => Level::Warning,
            (Self::Api, _) => Level::Info,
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
