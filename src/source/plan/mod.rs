//! Decides what is checked, what it is compared with, and which files have to be parsed.

pub mod avro_sets;
pub mod avro_changes;
mod sources;
pub mod affected;

pub use sources::{Plan, in_git};
