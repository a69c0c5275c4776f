//! Runs `check`, `audit` or `diff`: reads the settings, selects the subjects, and checks them.
//!
//! Start with `check` or `audit`. `projects` determines which settings and accepted breaks apply to
//! an argument, and `setup` loads the settings. `refusals` stops checks that could never fail,
//! `branch` finds changes outside the subjects, and `batch` runs subjects in parallel.

mod projects;
mod setup;
mod branch;
mod batch;
mod refusals;
mod check;
mod audit;
mod diff;
mod revisions;

pub use audit::{audit, audit_layout};
pub use check::{Purpose, Run, check};
pub use diff::diff;
pub use revisions::resolve_revisions;
