//! Report types. Start with `check` or `audit`.

pub mod diagnostic;
pub mod verdict;
pub mod input_log;
pub mod matrix;
pub mod rejected_clients;
pub mod subject;
pub mod baseline;
pub mod check;
pub mod audit;
