//! Enums that users select by name, on the command line or in the settings.

use std::fmt;

use itertools::Itertools;
use strum::VariantArray;

use crate::wording;

/// An enum whose values are displayed as users write them.
pub trait Choice: Copy + fmt::Display + VariantArray {
    /// Returns the value's alias, if any.
    fn alias(self) -> Option<&'static str> {
        None
    }

    /// Whether the value is accepted as input but hidden from lists of choices.
    fn is_hidden(self) -> bool {
        false
    }

    /// Returns the values that are not hidden.
    fn listed() -> impl Iterator<Item = Self> {
        Self::VARIANTS
            .iter()
            .copied()
            .filter(|value| !value.is_hidden())
    }

    /// Looks up a value by name, ignoring case and treating `-` and `_` as equal.
    fn named(name: &str) -> Result<Self, UnknownName> {
        let is_meant = |known: &str| wording::is_same_name(known, name);
        for &value in Self::VARIANTS {
            if is_meant(&value.to_string()) || value.alias().is_some_and(is_meant) {
                return Ok(value);
            }
        }
        Err(UnknownName(format!(
            "expected one of {}",
            Self::listed().format(", ")
        )))
    }
}

/// An error for an unknown profile, strategy, rule or similar name. The message lists the valid
/// names.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct UnknownName(pub(crate) String);

/// Implements `FromStr` for a [`Choice`].
macro_rules! parse_by_name {
    ($choice:ty) => {
        /// Parses a name, ignoring case and treating `-` and `_` as equal.
        impl std::str::FromStr for $choice {
            type Err = $crate::model::UnknownName;

            fn from_str(name: &str) -> Result<Self, Self::Err> {
                $crate::model::Choice::named(name)
            }
        }
    };
}

pub(crate) use parse_by_name;
