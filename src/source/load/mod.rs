//! Loads all versions that a command compares. Start at `check`.
//!
//! Errors are part of the result, because one unreadable version must not hide the breaks in the
//! others.
//!
//! | file | job |
//! |---|---|
//! | `loaded` | the result |
//! | `commits`, `existing` | read the versions to compare with |
//! | `history_directories` | loads new versions in history directories after their predecessors |
//! | `json_files` | reports changed schemas in `.json` files |
//! | `accept_files` | finds the accepted breaks that apply |
//! | `check`, `audit` | put these together for each command |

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
