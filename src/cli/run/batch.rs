//! Runs subjects in parallel.

use indicatif::ProgressBar;

use crate::check::{self, Subject};
use crate::model::CheckReport;
use crate::output::Verbosity;
use crate::parallel;
use crate::source::BranchChanges;

const MIN_PARALLEL_SUBJECTS: usize = 2;

/// Plans and checks `subjects`.
pub(super) fn check_all(
    subjects: &[Subject],
    branch: BranchChanges,
    verbosity: Verbosity,
) -> CheckReport {
    let plan = check::plan(subjects, branch);
    let mut report = run_all(
        subjects,
        |index, subject| check::execute(&plan, index, subject),
        verbosity,
    );
    if verbosity == Verbosity::Verbose {
        report
            .inputs
            .lines
            .extend(plan.files().iter().map(ToString::to_string));
    }
    report
}

/// Checks or audits subjects in parallel and merges their reports. Shows a progress bar on a
/// terminal if there are several subjects.
pub(super) fn run_all<R: FromIterator<R> + Send>(
    subjects: &[Subject],
    run: impl Fn(usize, &Subject) -> R + Sync,
    verbosity: Verbosity,
) -> R {
    let progress = if subjects.len() > 1 && verbosity != Verbosity::Quiet {
        ProgressBar::new(subjects.len() as u64)
    } else {
        ProgressBar::hidden()
    };
    let run_and_count = |(index, subject)| {
        let report = run(index, subject);
        progress.inc(1);
        report
    };

    // Registry requests are I/O-bound, so allow more concurrency.
    let asks_registry = subjects
        .iter()
        .any(|subject| subject.inputs.live().is_some());
    let subjects = subjects.iter().enumerate().collect();
    let reports = if asks_registry {
        parallel::map_requests(subjects, run_and_count)
    } else {
        parallel::map(subjects, MIN_PARALLEL_SUBJECTS, run_and_count)
    };

    progress.finish_and_clear();
    reports.into_iter().collect()
}
