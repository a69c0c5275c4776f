//! `protoward check`: checks the subjects, optionally applies fixes, and writes the reports.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use anyhow::bail;

use super::reports;
use crate::cli::args::{CheckArgs, new_workspace};
use crate::cli::edit;
use crate::cli::run::{self, Purpose, Run};
use crate::model::rules::settings_changed;
use crate::model::{AcceptFile, CheckReport, CheckResult, MissingInput, Origin, Verdict};
use crate::output::Format;
use crate::settings::FILE_NAME;
use crate::shell::CommandLine;
use crate::source::{NextCommit, Source};
use crate::vfs::repository_top;
use crate::wording;

pub fn run(mut args: CheckArgs) -> anyhow::Result<Verdict> {
    // A range from pre-commit replaces the staged files.
    args.staged &= args
        .comparison
        .reading
        .inputs()
        .environment
        .end_of_range()
        .is_none();
    let commit = next_commit(&args)?;
    if let Some(commit) = &commit {
        if !commit.affects_check()? {
            let mut report = CheckReport::default();
            report
                .inputs
                .lines
                .push("skipped: no schema or configuration is staged".to_owned());
            return reports::write_check(report, &args);
        }
        args.staged |= !args.fix;
    }

    let purpose = if args.fix {
        Purpose::Fix
    } else {
        Purpose::Report
    };
    let run = run::check(&args, purpose)?;
    let mut run = fix(&mut args, run, purpose)?;
    let mut untracked_imports = Vec::new();
    if let Some(commit) = &commit
        && args.staged
    {
        untracked_imports = commit.untracked_imports()?;
        for note in notes_on_unstaged(commit, &untracked_imports, &args, run.report.verdict())? {
            run.report.diagnostics.note(note);
        }
    }
    finish(&args, run, &untracked_imports)
}

/// Names the files that the user may have forgotten to stage. A check that passes only names imports.
fn notes_on_unstaged(
    commit: &NextCommit<'_>,
    imported: &[Origin],
    args: &CheckArgs,
    verdict: Verdict,
) -> anyhow::Result<Vec<String>> {
    let is_partial = args
        .comparison
        .reading
        .inputs()
        .environment
        .is_partial_commit();
    let help = |file: &Origin| {
        let also = if is_partial { " and name it, too" } else { "" };
        format!("run `{}`{also}", CommandLine::git(["add", &file.operand()]))
    };

    let mut notes = Vec::new();
    for file in imported {
        let help = help(file);
        notes.push(format!(
            "`{file}` is imported, but is not part of this commit: {help}"
        ));
    }
    if verdict == Verdict::Compatible {
        return Ok(notes);
    }

    let unstaged = commit.unstaged_inputs()?;
    for file in unstaged.iter().filter(|file| !imported.contains(file)) {
        let help = help(file);
        notes.push(if is_partial {
            format!("`{file}` is not part of this commit; to include it, {help}")
        } else {
            format!("unstaged changes are ignored; to include them, {help}")
        });
    }
    if is_partial {
        let note =
            "`git commit PATH` only includes an accepted break if you also name `.protoward`";
        notes.push(note.to_owned());
    }
    Ok(notes)
}

/// Returns the pending commit in a commit hook or with `--staged`. In CI, `--staged` alone returns
/// `None`, so that the check is never skipped.
fn next_commit(args: &CheckArgs) -> anyhow::Result<Option<NextCommit<'static>>> {
    let environment = args.comparison.reading.inputs().environment;
    let checked: Option<Vec<_>> = args.proposed.iter().map(Source::path).collect();
    let is_committing = (args.staged && !environment.is_ci()) || environment.is_commit_hook();
    if !is_committing {
        return Ok(None);
    }
    let Some(checked) = checked else {
        return Ok(None);
    };
    let others: Vec<_> = args
        .against
        .iter()
        .filter_map(Source::path)
        .chain(args.comparison.config.as_deref())
        .collect();
    Ok(NextCommit::find(
        &args.comparison.reading.workspace,
        FILE_NAME,
        &checked,
        &others,
    )?)
}

/// With `--fix`, applies the fixes and reruns the check if a file changed. Returns the last run.
pub fn fix(args: &mut CheckArgs, run: Run, purpose: Purpose) -> anyhow::Result<Run> {
    if args.fix && edit::fix_schemas(&run.report, &writable_paths(args, &run))? {
        return check_again(args, purpose);
    }
    Ok(run)
}

/// Repeats the check after files were written.
pub fn check_again(args: &mut CheckArgs, purpose: Purpose) -> anyhow::Result<Run> {
    args.comparison.reading.workspace = new_workspace();
    run::check(args, purpose)
}

/// Returns the canonical paths that `--fix` can edit: the arguments, and each project's repository
/// or directory. Paths from the settings are ignored because a pull request can change them.
fn writable_paths(args: &CheckArgs, run: &Run) -> Vec<PathBuf> {
    let mut paths = Vec::new();
    for argument in args.proposed.iter().filter_map(Source::path) {
        paths.extend(dunce::canonicalize(argument));
    }
    for directory in &run.accept_directories {
        let project = Path::new(".").join(AcceptFile::directory_around(directory));
        paths.extend(dunce::canonicalize(
            repository_top(&project).unwrap_or(project),
        ));
    }
    paths
}

/// Writes the reports for the final run and returns its verdict. The `untracked_imports` already have a note.
pub fn finish(args: &CheckArgs, run: Run, untracked_imports: &[Origin]) -> anyhow::Result<Verdict> {
    // `accept` writes to a single project, and cannot overrule `--deny SETTINGS_CHANGED`.
    let is_denied = run
        .report
        .findings()
        .any(|finding| *finding.rule == settings_changed::RULE && finding.fails());
    let can_accept = run.accept_directories.len() == 1 && !is_denied;
    let accept_arguments = if can_accept { args.for_accept() } else { None };
    let mut report = CheckReport {
        accept_arguments,
        ..run.report
    };
    if args.writes(Format::Broker) && !report.subjects.iter().all(is_about_topic) {
        bail!("the `broker` format requires a topic: add `--profile pulsar --root MESSAGE`");
    }

    let root = note_on_missing_root(&report);
    let imports = notes_on_missing_imports(&report, untracked_imports);
    for note in root.into_iter().chain(imports) {
        report.diagnostics.note(note);
    }
    reports::write_check(report, args)
}

fn note_on_missing_root(report: &CheckReport) -> Option<String> {
    let remedy = match report.subjects.len() {
        1 => "add `--root MESSAGE`",
        // The option replaces the root of every subject, which would hide the breaks of the other topics.
        _ => "add `--root MESSAGE` to a check of one topic, or `root` to each subject",
    };
    let mut results = report.subjects.iter();
    let lacks_root = results.any(|result| result.missing_input == Some(MissingInput::Root));
    lacks_root.then(|| format!("the broker's verdict depends on the topic's message: {remedy}"))
}

/// Names the missing imports that the broker's verdict depends on, and the other new imports that were not
/// found. Each import gets one note, and the `untracked` ones already have one.
fn notes_on_missing_imports(report: &CheckReport, untracked: &[Origin]) -> Vec<String> {
    let paths = || untracked.iter().map(|file| Path::new(file.path()));
    let needs_note = |import: &&String| !paths().any(|path| path.ends_with(import));

    let results = report.subjects.iter();
    let mut imports: BTreeSet<&String> = results
        .flat_map(|result| &result.missing_imports)
        .filter(needs_note)
        .collect();

    let mut decisive = BTreeSet::new();
    for result in &report.subjects {
        if let Some(MissingInput::Imports(missing)) = &result.missing_input {
            decisive.extend(missing.iter().filter(needs_note));
        }
        // Only the imports that the verdict depends on matter for a topic.
        if let Some(MissingInput::Imports(_) | MissingInput::Types) = result.missing_input {
            imports.retain(|import| !result.missing_imports.contains(import));
        }
    }

    let mut notes = Vec::new();
    if !decisive.is_empty() {
        let names = wording::list(&decisive);
        let remedy = wording::add_import_roots(&decisive);
        notes.push(format!(
            "the broker's verdict depends on imports that were not found: {names}; {remedy}"
        ));
    }
    if !imports.is_empty() {
        let names = wording::list(imports);
        notes.push(format!(
            "new imports were not found, so their types were not checked: {names}; add the files, or pass their directory with `-I DIR`"
        ));
    }
    notes
}

/// Whether `result` is a topic check: a single root message, with the verdict of a broker.
fn is_about_topic(result: &CheckResult) -> bool {
    (result.subject.has_broker && result.is_topic) || result.verdict() == Verdict::Invalid
}
