//! One file for each command. `check` also has `audit`, and `accept` builds on it.

pub mod check;
pub mod accept;
pub mod inspect;
pub mod init;
pub mod man;
