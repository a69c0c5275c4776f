//! Types for findings and the data they are built from. A rule reports a `violation` for a
//! `change`, and `described` defines the finding that users see.

pub mod cause;
pub mod change;
pub mod impact;
pub mod violation;
pub mod fix;
pub mod acceptance;
pub mod help;
pub mod described;
pub mod file_level;
