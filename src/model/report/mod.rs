//! Report types. Start with `check` or `audit`.

pub mod unseen;
pub mod diagnostic;
pub mod verdict;
pub mod input_log;
pub mod matrix;
pub mod admission;
pub mod subject;
pub mod check;
pub mod audit;
