//! Runs subjects in parallel.

use crate::check::{self, Progress, Subject};
use crate::model::CheckReport;
use crate::output::Verbosity;
use crate::parallel;
use crate::settings::Settings;
use crate::source::BranchChanges;

const MIN_PARALLEL_SUBJECTS: usize = 2;

/// Plans and checks the `subjects` that `command_line` selects.
pub(super) fn check_all(
    command_line: &Settings,
    subjects: &[Subject],
    branch: BranchChanges,
    verbosity: Verbosity,
    progress: &Progress,
) -> CheckReport {
    let plan = check::plan(subjects, branch);
    let mut report = run_all(
        subjects,
        |index, subject| check::execute(&plan, index, subject),
        progress,
    );
    if command_line.against.is_empty() {
        let arguments = command_line.proposed.iter();
        for note in arguments.filter_map(|argument| plan.note_on_skipped_version(argument)) {
            report.diagnostics.note(note);
        }
    }
    if verbosity == Verbosity::Verbose {
        report
            .inputs
            .lines
            .extend(plan.files().iter().map(ToString::to_string));
    }
    report
}

/// Checks or audits subjects in parallel and merges their reports.
pub(super) fn run_all<R: FromIterator<R> + Send>(
    subjects: &[Subject],
    run: impl Fn(usize, &Subject) -> R + Sync,
    progress: &Progress,
) -> R {
    progress.extend(subjects.len());
    let run_and_count = |(index, subject)| {
        let report = run(index, subject);
        progress.advance();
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
    progress.reset();
    reports.into_iter().collect()
}
