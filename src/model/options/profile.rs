//! How much changes matter. Each rule has a level, and a profile sets the levels of all rules.

use super::choice::{Choice, parse_by_name};
use super::strategy::Strategy;

/// How much a finding matters, from least to most.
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

/// What counts as a break. Each of the first four includes the one before.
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
    /// Also what a conservative rule rejects, such as int32 to int64 with BACKWARD.
    #[default]
    Standard,
    /// Also a changed name or form in JSON.
    Json,
    /// Also what may change generated code, or the meaning of a number.
    Api,
    /// Exactly what Pulsar's broker rejects.
    Pulsar,
    /// Like standard, and also whatever Confluent's Schema Registry refuses.
    Confluent,
}

impl Choice for Profile {}
parse_by_name!(Profile);

impl Profile {
    /// Whether errors are exactly the changes that a broker rejects.
    pub(crate) fn mirrors_broker(self) -> bool {
        self == Self::Pulsar
    }

    /// Returns the strategy that applies if neither the user nor a live registry names one:
    /// `BACKWARD` for [`Self::Confluent`], as in its registry, and otherwise `FULL`.
    pub fn default_strategy(self) -> Strategy {
        match self {
            Self::Confluent => Strategy::Backward,
            _ => Strategy::Full,
        }
    }
}
