//! Which versions must be able to read each other's data (contract, sections 1 and 9).

use super::choice::{Choice, parse_by_name};

/// Which readers must understand which writers. The names are those of schema registries.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray)]
#[strum(serialize_all = "SCREAMING_SNAKE_CASE")]
#[non_exhaustive]
pub enum Strategy {
    /// The proposed schema reads data of the latest version.
    Backward,
    /// The proposed schema reads data of all versions.
    BackwardTransitive,
    /// The latest version reads data of the proposed schema.
    Forward,
    /// All versions read data of the proposed schema.
    ForwardTransitive,
    /// Both directions with the latest version.
    Full,
    /// Both directions with all versions.
    FullTransitive,
    /// Every change is accepted.
    AlwaysCompatible,
    /// Every change is rejected.
    AlwaysIncompatible,
    /// What Pulsar shows for a topic that inherits its strategy. The checker rejects it.
    Undefined,
}

impl Choice for Strategy {
    /// Kafka's registries have the same names, except for this one.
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
    /// Returns the directions in which the proposed schema is compared with an existing one, in the
    /// broker's order.
    pub fn directions(self) -> &'static [Direction] {
        match self {
            Self::Backward | Self::BackwardTransitive => &[Direction::Backward],
            Self::Forward | Self::ForwardTransitive => &[Direction::Forward],
            Self::Full | Self::FullTransitive => &Direction::BOTH,
            Self::AlwaysCompatible | Self::AlwaysIncompatible | Self::Undefined => &[],
        }
    }

    /// Whether all versions are compared, and not only the latest.
    pub fn is_transitive(self) -> bool {
        matches!(
            self,
            Self::BackwardTransitive | Self::ForwardTransitive | Self::FullTransitive
        )
    }

    /// Whether a history that satisfies this strategy always satisfies the other one, too.
    ///
    /// Both must be strategies that compare versions.
    pub(crate) fn implies(self, other: Self) -> bool {
        let covers_directions = other
            .directions()
            .iter()
            .all(|direction| self.directions().contains(direction));
        let covers_versions = self.is_transitive() || !other.is_transitive();
        covers_directions && covers_versions
    }
}

/// Which schema reads data of the other one.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, strum::Display)]
#[strum(serialize_all = "UPPERCASE")]
pub enum Direction {
    /// The proposed schema reads what the existing one wrote.
    Backward,
    /// The existing schema reads what the proposed one wrote.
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
