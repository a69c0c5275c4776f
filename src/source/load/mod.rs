//! Loads all versions that a command compares. Start at `check`.
//!
//! Errors are part of the result, because one unreadable version must not hide breaks in the
//! others.
//!
//! | module | purpose |
//! |---|---|
//! | `loaded` | the result type |
//! | `commits`, `existing` | read the baseline versions |
//! | `history_directories` | loads new history directory entries and their predecessors |
//! | `json_files` | reports changed schemas in `.json` files |
//! | `accept_files` | finds the applicable accepted breaks |
//! | `check`, `audit` | entry points for each command |

mod loaded;
mod commits;
mod existing;
mod history_directories;
mod json_files;
mod accept_files;
mod check;
mod audit;

pub use accept_files::load_accept_files;
pub use audit::{load_all, load_history};
pub use check::load;
pub use loaded::Loaded;
