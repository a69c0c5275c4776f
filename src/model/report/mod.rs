//! What a run comes to. Start with `outcome`, which has the report itself.

pub mod verdict;
pub mod unseen;
pub mod matrix;
pub mod admission;
pub mod outcome;
