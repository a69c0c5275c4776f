//! What options mean: validation rules.
//!
//! `read` turns the options of a declaration into a [`OptionValue`], which is the same for all spellings and for descriptors. Nothing here
//! fails: what cannot be read stays as it is, so that it can still be compared with its old version.

#![expect(
    clippy::disallowed_names,
    clippy::too_many_lines,
    reason = "old style, to be replaced"
)]

mod value;
mod read;
mod check;
pub mod validation;

pub use super::descriptor::options::{Behavior, OptionValue};
