//! Runs subjects in parallel.

use anyhow::Error;

use crate::check::{self, Progress, Subject};
use crate::lang::Mode;
use crate::model::rules::file_skipped;
use crate::model::{CheckReport, Diagnostic, Origin, PathPatterns, Summary};
use crate::output::Verbosity;
use crate::settings::{Selection, Settings};
use crate::source::{BranchChanges, Plan, Source};
use crate::vfs::path_from_directory;
use crate::{parallel, wording};

const MIN_PARALLEL_SUBJECTS: usize = 2;

/// Plans and checks the `subjects` of a `selection`, and the schemas that the `branch` changes outside them.
pub(super) fn check_all(
    selection: &Selection,
    subjects: &[Subject],
    branch: BranchChanges,
    verbosity: Verbosity,
    progress: &Progress,
) -> anyhow::Result<CheckReport> {
    let mut subjects = subjects.to_vec();
    let mut plan = check::plan(&mut subjects, branch, Mode::Check);
    plan_outside_subjects(selection, &mut subjects, &mut plan)?;

    let command_line = &selection.command_line;
    let mut report = run_all(
        &subjects,
        |index, subject| check::execute(&plan, index, subject),
        progress,
    );
    if command_line.against.is_empty() {
        add_notes_on_versions(&mut report, &plan, command_line);
    }
    if verbosity == Verbosity::Verbose {
        report.inputs.lines.extend(plan.describe_files());
    }
    Ok(report)
}

/// Adds a subject for the changed schemas that none of the `subjects` covers, if there are any.
fn plan_outside_subjects(
    selection: &Selection,
    subjects: &mut Vec<Subject>,
    plan: &mut Plan,
) -> anyhow::Result<()> {
    // `init` writes such an entry for the files that buf does not check.
    let mut added = [selection.outside_subjects().map_err(Error::msg)?];
    let entries = added[0].allow_entries.iter();
    let entries = entries.filter(|entry| entry.rule == Some(&file_skipped::RULE));
    let mut allowed = Vec::new();
    for entry in entries {
        allowed.push((entry, PathPatterns::new(&entry.paths)?));
    }
    let is_allowed = |file: &Origin| {
        let project = &selection.template.inputs.project_directory;
        let path = path_from_directory(project, file).unwrap_or_default();
        allowed.iter().any(|(entry, paths)| {
            let mut elements = entry.elements.iter();
            (entry.paths.is_empty() || paths.matching(&path).next().is_some())
                && (entry.elements.is_empty() || elements.any(|name| wording::matches(name, &path)))
        })
    };

    let outside = plan.outside(&added[0].inputs, is_allowed)?;
    plan.branch
        .violations
        .extend(outside.allowed.iter().map(file_skipped::is_allowed));
    if !outside.checked.is_empty() {
        let revision = selection
            .command_line
            .proposed
            .iter()
            .find_map(Source::bare_revision);
        let paths = outside.checked.into_iter().map(Source::Path);
        let at_revision =
            |path: Source| revision.map_or(path.clone(), |name| path.at_revision(name));
        added[0].inputs.proposed = paths.map(at_revision).collect();
        plan.subjects
            .extend(check::plan(&mut added, BranchChanges::default(), Mode::Check).subjects);
        subjects.extend(added);
    }
    Ok(())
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
