//! The enums whose values users name, in options and in the settings.

use std::fmt;

use itertools::Itertools;
use strum::VariantArray;

use crate::wording;

/// An enum whose values are displayed as users write them.
pub trait Choice: Copy + fmt::Display + VariantArray {
    /// Returns another name for the value, if it has one.
    fn alias(self) -> Option<&'static str> {
        None
    }

    /// Whether lists leave the value out, although it can be named.
    fn is_hidden(self) -> bool {
        false
    }

    /// Returns the values that users are told about.
    fn listed() -> impl Iterator<Item = Self> {
        Self::VARIANTS
            .iter()
            .copied()
            .filter(|value| !value.is_hidden())
    }

    /// Returns the value with a name. Case does not matter, and `-` is the same as `_`.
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

/// The error for a text that names no profile, strategy, rule or the like. It says which exist.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{0}")]
pub struct UnknownName(pub(crate) String);

/// Implements `FromStr` for a [`Choice`].
macro_rules! parse_by_name {
    ($choice:ty) => {
        /// Parses the name that users write. Case does not matter, and `-` is the same as `_`.
        impl std::str::FromStr for $choice {
            type Err = $crate::model::UnknownName;

            fn from_str(name: &str) -> Result<Self, Self::Err> {
                $crate::model::Choice::named(name)
            }
        }
    };
}

pub(crate) use parse_by_name;
