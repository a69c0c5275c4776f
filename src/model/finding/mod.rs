//! The path from a difference to a finding: a rule reports a `violation` for a `change`, and
//! `described` holds the finding that users see.

pub mod change;
pub mod impact;
pub mod violation;
pub mod fix;
pub mod acceptance;
pub mod described;
pub mod file_level;
