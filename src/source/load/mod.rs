//! Loads all versions that a command compares. Start at `check`.
//!
//! Errors are part of the result, because one unreadable version must not hide the breaks in the
//! others.
//!
//! | file | job |
//! |---|---|
//! | `loaded` | the result |
//! | `commits`, `existing` | read the versions to compare with |
//! | `avro` | makes a history of each Avro type |
//! | `memory` | finds what git knows from other commits |
//! | `decisions` | finds the accepted breaks that apply |
//! | `check`, `audit` | put these together for each command |

mod loaded;
mod commits;
mod existing;
mod avro;
mod memory;
mod decisions;
mod check;
mod audit;

pub use audit::{load_all, load_history};
pub use check::load;
pub use loaded::Loaded;
