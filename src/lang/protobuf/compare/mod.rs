//! Finds what changed between two versions, without judging it.
//!
//! `matching` decides which declarations are the same, and `diff` lists their differences. `impact`
//! determines what a difference does to values.

pub mod equality;
pub mod matching;
pub mod diff;
pub mod impact;
