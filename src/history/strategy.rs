//! Strategies and registry operations: which versions are compared, and in which directions (contract, sections 1, 8 and 9).

use std::fmt;
use std::str::FromStr;

use super::Direction;

use crate::notes::Readers;

/// Which readers must understand which writers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Strategy {
    /// Every change is accepted.
    AlwaysCompatible,
    /// Every change is rejected.
    AlwaysIncompatible,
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
}

impl Strategy {
    /// All strategies.
    pub const ALL: [Self; 8] = [
        Self::Backward,
        Self::BackwardTransitive,
        Self::Forward,
        Self::ForwardTransitive,
        Self::Full,
        Self::FullTransitive,
        Self::AlwaysCompatible,
        Self::AlwaysIncompatible,
    ];

    /// As the broker writes it.
    pub fn name(self) -> &'static str {
        match self {
            Self::AlwaysCompatible => "ALWAYS_COMPATIBLE",
            Self::AlwaysIncompatible => "ALWAYS_INCOMPATIBLE",
            Self::Backward => "BACKWARD",
            Self::BackwardTransitive => "BACKWARD_TRANSITIVE",
            Self::Forward => "FORWARD",
            Self::ForwardTransitive => "FORWARD_TRANSITIVE",
            Self::Full => "FULL",
            Self::FullTransitive => "FULL_TRANSITIVE",
        }
    }

    /// The directions in which the proposed schema is compared with an existing one, in the broker's order.
    pub fn directions(self) -> &'static [Direction] {
        match self {
            Self::AlwaysCompatible | Self::AlwaysIncompatible => &[],
            Self::Backward | Self::BackwardTransitive => &[Direction::Backward],
            Self::Forward | Self::ForwardTransitive => &[Direction::Forward],
            Self::Full | Self::FullTransitive => &[Direction::Backward, Direction::Forward],
        }
    }

    /// Who has to read data from other versions.
    pub fn readers(self) -> Readers {
        let has = |direction| self.directions().contains(&direction);
        Readers {
            old: has(Direction::Forward),
            new: has(Direction::Backward),
            is_transitive: self.is_transitive(),
        }
    }

    /// Whether all versions are compared, and not only the latest.
    pub fn is_transitive(self) -> bool {
        matches!(self, Self::BackwardTransitive | Self::ForwardTransitive | Self::FullTransitive)
    }

    /// What to upgrade first after a schema is accepted.
    pub fn upgrade_order(self) -> &'static str {
        match self.directions() {
            [Direction::Backward] => "upgrade readers first",
            [Direction::Forward] => "upgrade writers first",
            _ => "upgrade in any order",
        }
    }

    /// The strategy that a misspelled name probably means.
    pub fn nearest(name: &str) -> Option<Self> {
        let name: String = canonical(name).collect();
        Self::ALL
            .into_iter()
            .map(|strategy| (strsim::damerau_levenshtein(strategy.name(), &name), strategy))
            .filter(|(distance, strategy)| *distance <= strategy.name().len() / 3)
            .min_by_key(|(distance, _)| *distance)
            .map(|(_, strategy)| strategy)
    }
}

impl FromStr for Strategy {
    type Err = UnknownName;

    /// Ignores case, and accepts `-` instead of `_`.
    fn from_str(name: &str) -> Result<Self, UnknownName> {
        let is_it = |strategy: &Self| strategy.name().chars().eq(canonical(name));
        Self::ALL.into_iter().find(is_it).ok_or(UnknownName)
    }
}

/// A name in capitals, with `_` between its words.
fn canonical(name: &str) -> impl Iterator<Item = char> {
    name.chars().map(|char| if char == '-' { '_' } else { char.to_ascii_uppercase() })
}

/// What a registry is asked to do.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Operation {
    /// Tests whether a schema would be compatible.
    Test,
    /// A producer connects, or somebody uploads the schema.
    Register,
    /// A consumer connects.
    Consume,
}

impl Operation {
    /// All operations.
    pub const ALL: [Self; 3] = [Self::Test, Self::Register, Self::Consume];

    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Test => "test",
            Self::Register => "register",
            Self::Consume => "consume",
        }
    }
}

/// The broker's checker for native schemas.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Checker {
    /// The checker with all rules.
    #[default]
    Advanced,
    /// The broker's default, which only compares the names of the root messages.
    RootName,
}

impl Checker {
    /// Both checkers.
    pub const ALL: [Self; 2] = [Self::Advanced, Self::RootName];

    /// The name on the command line.
    pub fn name(self) -> &'static str {
        match self {
            Self::Advanced => "advanced",
            Self::RootName => "root-name",
        }
    }
}

/// There is no strategy with this name.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UnknownName;

impl fmt::Display for UnknownName {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("unknown name")
    }
}

impl std::error::Error for UnknownName {}

/// The versions that a check compares: all, only the latest, or none if the result depends only on the strategy. Without an
/// operation, only the checker is called.
pub fn scope<'h, T>(strategy: &str, operation: Option<Operation>, history: &'h [T]) -> &'h [T] {
    match strategy.parse() {
        Err(UnknownName) | Ok(Strategy::AlwaysCompatible) => &[],
        Ok(Strategy::AlwaysIncompatible) if operation.is_none() => &[],
        Ok(strategy) if compares_all(strategy, operation) => history,
        Ok(_) => &history[history.len().saturating_sub(1)..],
    }
}

/// Whether an operation compares all versions, and not only the latest.
pub(super) fn compares_all(strategy: Strategy, operation: Option<Operation>) -> bool {
    match strategy {
        Strategy::AlwaysIncompatible => operation == Some(Operation::Consume),
        Strategy::ForwardTransitive => operation != Some(Operation::Consume),
        _ => strategy.is_transitive(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn names_ignore_case_and_accept_hyphens() {
        for strategy in Strategy::ALL {
            assert_eq!(strategy.name().parse(), Ok(strategy));
            assert_eq!(strategy.name().to_lowercase().replace('_', "-").parse(), Ok(strategy));
        }
        assert_eq!("Full_Transitive".parse(), Ok(Strategy::FullTransitive));
        for name in ["", "FULLTRANSITIVE", " FULL", "FULL ", "UNDEFINED", "FULL__TRANSITIVE"] {
            assert_eq!(name.parse::<Strategy>(), Err(UnknownName), "{name:?}");
        }
    }

    #[test]
    fn only_misspelled_names_are_corrected() {
        assert_eq!(Strategy::nearest("bakward"), Some(Strategy::Backward));
        assert_eq!(Strategy::nearest("full-transitve"), Some(Strategy::FullTransitive));
        assert_eq!(Strategy::nearest("FULLL"), Some(Strategy::Full));
        assert_eq!(Strategy::nearest("nonsense"), None);
        assert_eq!(Strategy::nearest(""), None);
    }

    #[test]
    fn backward_comes_before_forward() {
        assert_eq!(Strategy::Full.directions(), [Direction::Backward, Direction::Forward]);
        assert_eq!(Strategy::FullTransitive.directions(), Strategy::Full.directions());
    }
}
