//! One run of `check` or `audit`: reads the settings, finds the subjects, and checks them.
//!
//! Start with `check` or `audit`. `projects` finds out which settings and accepted breaks apply to
//! an argument, and `setup` reads these settings. `branch` looks at what else a branch has changed,
//! and `batch` runs several subjects at once.

mod projects;
mod setup;
mod branch;
mod batch;
mod check;
mod audit;
mod diff;
mod revisions;

pub use audit::{audit, audit_layout};
pub use check::{Purpose, Run, check};
pub use diff::diff;
pub use revisions::resolve_revisions;
