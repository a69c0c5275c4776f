//! The details of a finding: an example value, a fix, and the declarations that it affects.

pub mod example;
pub mod users;
pub mod fix;
pub mod advice;
