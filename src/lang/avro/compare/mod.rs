//! Finds what changed between two versions, without judging it.
//!
//! A version can have many schemas, and `changed_types` selects those that need a comparison. Within
//! two of them, `matching` decides which declarations are the same, and `diff` lists their differences.

pub mod budget;
pub mod changed_types;
pub mod matching;
pub mod diff;
