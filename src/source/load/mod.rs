//! Loads all versions that a command compares. Start at `steps`.
//!
//! `existing` reads the versions to compare with, and `memory` what git knows from before them.

mod existing;
mod memory;
mod steps;

pub use steps::{Extent, Loaded, load, load_all, load_history};
