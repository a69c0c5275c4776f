//! One module per command. `reports` writes the results of `check` and `audit`, and `accept` builds
//! on `check`.

mod reports;
pub mod check;
pub mod accept;
pub mod diff;
pub mod audit;
pub mod inspect;
pub mod init;
pub mod explain;
pub mod man;
pub mod completions;
