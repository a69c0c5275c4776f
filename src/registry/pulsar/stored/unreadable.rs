//! A registry may store data that is no schema. The broker only says that it cannot read it, so we
//! keep the reason for the user (contract, section 7).

use crate::wording;

/// The reason why stored data is not a schema.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Unreadable {
    /// Whether the data uses a language or a feature outside the contract. If not, it is invalid.
    pub unsupported: bool,
    /// What is wrong and where, which the broker does not say.
    pub why: String,
}

impl Unreadable {
    /// Says that the data is invalid, and why.
    pub fn invalid(why: String) -> Self {
        Self {
            unsupported: false,
            why: wording::shorten(why),
        }
    }

    /// Says why the data cannot be read, and that it uses a `construct` outside the contract.
    pub(super) fn with_unsupported_construct(why: String, construct: String) -> Self {
        let why = wording::shorten(why);
        let construct = wording::shorten(construct);
        Self {
            unsupported: true,
            why: format!("{why}; the contract does not cover {construct}"),
        }
    }
}
