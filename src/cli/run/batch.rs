//! Runs subjects in parallel.

use crate::check::{self, Progress, Subject};
use crate::lang::Mode;
use crate::model::{CheckReport, Diagnostic, Summary};
use crate::output::Verbosity;
use crate::parallel;
use crate::settings::Settings;
use crate::source::{BranchChanges, Plan};

const MIN_PARALLEL_SUBJECTS: usize = 2;

/// Plans and checks the `subjects` that `command_line` selects.
pub(super) fn check_all(
    command_line: &Settings,
    subjects: &[Subject],
    branch: BranchChanges,
    verbosity: Verbosity,
    progress: &Progress,
) -> CheckReport {
    let mut subjects = subjects.to_vec();
    let plan = check::plan(&mut subjects, branch, Mode::Check);
    let mut report = run_all(
        &subjects,
        |index, subject| check::execute(&plan, index, subject),
        progress,
    );
    if command_line.against.is_empty() {
        add_notes_on_versions(&mut report, &plan, command_line);
    }
    if verbosity == Verbosity::Verbose {
        report
            .inputs
            .lines
            .extend(plan.files().iter().map(ToString::to_string));
    }
    report
}

/// Points to the versions that `plan` does not compare, in the directories on the `command_line`.
fn add_notes_on_versions(report: &mut CheckReport, plan: &Plan, command_line: &Settings) {
    let arguments = || command_line.proposed.iter();
    let notes = arguments().filter_map(|path| plan.note_on_skipped_version(path));
    report.diagnostics.extend(notes.map(Diagnostic::suggestion));

    // An audit would get the same `--root`, and fail for the histories that lack it.
    if command_line.root.is_empty() && is_dead_end(report) {
        let notes = arguments().filter_map(|path| plan.note_on_skipped_histories(path));
        report.diagnostics.extend(notes.map(Diagnostic::suggestion));
    }
}

/// Whether a report only says that nothing changed, and none of its notes has a command to run next.
fn is_dead_end(report: &CheckReport) -> bool {
    let results = || report.subjects.iter().map(|result| &result.subject);
    let subject_notes = results().flat_map(|result| &result.diagnostics);
    let mut notes = report.diagnostics.iter().chain(subject_notes);
    report.findings.is_empty()
        && results().all(|result| result.summary == Some(Summary::Unchanged))
        && !notes.any(|note| matches!(note, Diagnostic::Note(note) if note.has_command))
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
