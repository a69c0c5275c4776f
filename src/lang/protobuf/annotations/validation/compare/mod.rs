//! Searches for a field value that the old rules accept and the new rules reject.
//!
//! The entry point is [`OldValues::compare`] in `field`. It uses `strings` to search for strings,
//! and `samples` for all other types.

mod samples;
mod strings;
mod field;

pub use field::{Naming, OldValues, rejects_unset};
