//! Compatibility strategies, which define the versions that must be able to read each other's data
//! (contract, sections 1 and 9).

use super::choice::{Choice, parse_by_name};

/// A compatibility strategy. The names match those used by schema registries.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum Strategy {
    /// The proposed schema can read data written with the latest version.
    Backward,
    /// The proposed schema can read data written with any version.
    BackwardTransitive,
    /// The latest version can read data written with the proposed schema.
    Forward,
    /// All versions can read data written with the proposed schema.
    ForwardTransitive,
    /// Backward and forward compatible with the latest version.
    Full,
    /// Backward and forward compatible with all versions.
    FullTransitive,
    /// Every change is accepted.
    AlwaysCompatible,
    /// Every change is rejected.
    AlwaysIncompatible,
    /// Reported by Pulsar for a topic that inherits its strategy. The checker rejects it.
    Undefined,
}

impl Choice for Strategy {
    /// Returns `NONE` for `ALWAYS_COMPATIBLE`, the only strategy that Kafka registries name
    /// differently.
    fn alias(self) -> Option<&'static str> {
        match self {
            Self::AlwaysCompatible => Some("NONE"),
            _ => None,
        }
    }

    fn is_hidden(self) -> bool {
        self == Self::Undefined
    }
}
parse_by_name!(Strategy);

impl Strategy {
    /// Returns the directions that this strategy checks, in the broker's order.
    pub fn directions(self) -> &'static [Direction] {
        match self {
            Self::Backward | Self::BackwardTransitive => &[Direction::Backward],
            Self::Forward | Self::ForwardTransitive => &[Direction::Forward],
            Self::Full | Self::FullTransitive => &Direction::BOTH,
            Self::AlwaysCompatible | Self::AlwaysIncompatible | Self::Undefined => &[],
        }
    }

    /// Whether the strategy checks all versions rather than just the latest.
    pub fn is_transitive(self) -> bool {
        matches!(
            self,
            Self::BackwardTransitive | Self::ForwardTransitive | Self::FullTransitive
        )
    }

    /// Whether every history that satisfies this strategy also satisfies `other`.
    ///
    /// Both strategies must check at least one direction.
    pub(crate) fn implies(self, other: Self) -> bool {
        let covers_versions = self.is_transitive() || !other.is_transitive();
        self.covers_directions_of(other) && covers_versions
    }

    /// Whether this strategy checks every direction that `other` checks.
    pub(crate) fn covers_directions_of(self, other: Self) -> bool {
        let mut directions = other.directions().iter();
        directions.all(|direction| self.directions().contains(direction))
    }
}

/// The direction of a comparison, which determines the reader and the writer.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, strum::Display)]
#[strum(serialize_all = "UPPERCASE")]
pub enum Direction {
    /// The proposed schema reads data written with the existing schema.
    Backward,
    /// The existing schema reads data written with the proposed schema.
    Forward,
}

impl Direction {
    /// Both directions, in the broker's order.
    pub const BOTH: [Self; 2] = [Self::Backward, Self::Forward];

    /// Returns the other direction.
    #[must_use]
    pub fn opposite(self) -> Self {
        match self {
            Self::Backward => Self::Forward,
            Self::Forward => Self::Backward,
        }
    }
}
