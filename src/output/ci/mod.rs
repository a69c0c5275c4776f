//! Formats for code hosts and CI systems. `tracking` identifies findings across runs.

pub mod tracking;
pub mod github;
pub mod gitlab;
pub mod sarif;
pub mod junit;
