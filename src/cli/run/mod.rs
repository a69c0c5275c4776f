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

use std::path::PathBuf;

pub use audit::audit;
pub use check::{Purpose, check};

use crate::model::{InputError, Report};

/// The result of a run.
#[derive(Default)]
pub struct Run {
    pub report: Report,
    /// For each project that was checked, where its decisions belong.
    pub decision_folders: Vec<PathBuf>,
}

impl Run {
    /// Returns a run that has checked nothing, and only reports an error.
    fn failed(error: InputError) -> Self {
        Self::from(Report {
            errors: vec![error],
            ..Report::default()
        })
    }
}

impl From<Report> for Run {
    fn from(report: Report) -> Self {
        Self {
            report,
            ..Self::default()
        }
    }
}

/// Joins the runs of several projects.
impl FromIterator<Self> for Run {
    fn from_iter<I: IntoIterator<Item = Self>>(runs: I) -> Self {
        let mut joined = Self::default();
        let mut reports = Vec::new();
        for run in runs {
            reports.push(run.report);
            joined.decision_folders.extend(run.decision_folders);
        }
        joined.report = reports.into_iter().collect();
        joined
    }
}
