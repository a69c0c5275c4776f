//! Looks for a value of a field that its old rules accept and its new ones reject.
//!
//! Start at [`OldValues::compare`] in `field`. It searches for `strings`, and tries `samples` for
//! all other types.

mod samples;
mod strings;
mod field;

pub use field::{Naming, OldValues, rejects_unset};
