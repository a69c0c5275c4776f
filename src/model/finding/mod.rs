//! From a difference to a finding: a rule makes a `violation` about a `change`, and `described` is
//! what users get in the end.

pub mod change;
pub mod impact;
pub mod violation;
pub mod fix;
pub mod acceptance;
pub mod described;
pub mod file_level;
