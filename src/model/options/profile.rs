//! Levels and profiles. Each rule has a level, and a profile sets the levels of all rules.

use super::choice::{Choice, parse_by_name};
use super::strategy::Strategy;

/// The severity of a finding, ordered from lowest to highest.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash, strum::Display, strum::VariantArray,
)]
#[strum(serialize_all = "kebab-case")]
pub enum Level {
    /// Not reported.
    Off,
    /// Counted in the summary, and listed on request.
    Info,
    /// Shown, but does not fail the check.
    Warning,
    /// Fails the check, unless it is accepted.
    Error,
}

impl Choice for Level {}
parse_by_name!(Level);

/// Determines which changes are breaking. Each of the first four profiles includes the previous
/// one.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    strum::Display,
    strum::VariantArray,
    strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum Profile {
    /// A value is lost, misread or refused, or a call fails.
    Wire,
    /// Also changes that conservative rules reject, such as int32 to int64 with BACKWARD.
    #[default]
    Standard,
    /// Also changes to JSON names or representations.
    Json,
    /// Also changes that can affect generated code or the meaning of a number.
    Api,
    /// Exactly the changes that Pulsar's broker rejects under PIP-246.
    Pulsar,
    /// Like standard, plus any change that Confluent's Schema Registry rejects.
    Confluent,
}

impl Choice for Profile {
    fn alias(self) -> Option<&'static str> {
        (self == Self::Pulsar).then_some("pip-246")
    }
}
parse_by_name!(Profile);

impl Profile {
    /// Whether errors are exactly the changes that a broker rejects.
    pub(crate) fn mirrors_broker(self) -> bool {
        self == Self::Pulsar
    }

    /// Returns the strategy to use when neither the user nor a live registry specifies one:
    /// `BACKWARD` for [`Self::Confluent`], matching that registry's default, and `FULL` otherwise.
    pub fn default_strategy(self) -> Strategy {
        match self {
            Self::Confluent => Strategy::Backward,
            _ => Strategy::Full,
        }
    }
}
