//! Stored data that is not a valid schema. The broker only reports that it cannot read the data, so
//! we keep the reason for the user (contract, section 7).

use crate::wording;

/// The reason stored data is not a valid schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unreadable {
    /// Whether the data uses a language or feature outside the contract, as opposed to being
    /// invalid.
    pub unsupported: bool,
    /// The error and its location, which the broker does not report.
    pub why: String,
}

impl Unreadable {
    /// Creates an error for invalid data.
    pub fn invalid(why: String) -> Self {
        Self {
            unsupported: false,
            why: wording::shorten(why),
        }
    }

    /// Creates an error for data that uses a `construct` outside the contract.
    pub(super) fn with_unsupported_construct(why: String, construct: String) -> Self {
        let why = wording::shorten(why);
        let construct = wording::shorten(construct);
        Self {
            unsupported: true,
            why: format!("{why}; the contract does not cover {construct}"),
        }
    }
}
