//! One run of `check` or `audit`: reads the settings, finds the subjects, and checks them.

use std::path::{Path, PathBuf};

use anyhow::{Error, bail};
use indicatif::ProgressBar;
use itertools::Itertools;

use super::args::{AuditArgs, CheckArgs, ComparisonArgs, Denial};
use crate::check::{self, Subject};
use crate::model::{Broker, InputError, Report, StatedClaim};
use crate::output::{self, AuditFormat, Format, Verbosity};
use crate::parallel;
use crate::settings::{self, FILE_NAME, Selection, Settings, UnusedEntry};
use crate::source::{self, Branch, BranchChanges, Inputs, Locator, SettingsFile, Source};

/// Fewer subjects than this are checked without starting threads.
const MIN_PARALLEL_SUBJECTS: usize = 2;

/// The result of a run.
pub struct Run {
    pub report: Report,
    /// The settings file, if there is a valid one.
    pub settings: Option<PathBuf>,
    /// The `[[allow]]` entries in the settings file that match no finding.
    pub unused: Vec<UnusedEntry>,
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
            settings: None,
            unused: Vec::new(),
        }
    }
}

/// What a check is run for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Its findings are only reported.
    Report,
    /// Files may be edited afterwards, and then the inputs are read and checked again.
    Edit,
}

/// Checks the subjects that the arguments select.
///
/// # Errors
///
/// If the arguments contradict each other or the settings. Errors in inputs are part of the report.
pub fn check(args: &CheckArgs, purpose: Purpose) -> anyhow::Result<Run> {
    let command_line = Settings {
        proposed: args.proposed.clone(),
        against: args.against.clone(),
        operation: args.operation,
        checker: args.checker,
        auto_update: args.no_auto_update.then_some(false),
        ..args.comparison.settings()
    };

    let mut template = Subject {
        inputs: args.comparison.reading.inputs(),
        is_brief: !lists_harmless_changes(args),
        ..Subject::default()
    };
    template.inputs.staged = args.staged;
    if args.format == Format::Broker {
        template.broker = Some(Broker::default());
    }

    with_settings(
        &args.comparison,
        command_line,
        template,
        |selection, file| check_selection(args, purpose, selection, file),
    )
}

/// Whether any of the reports shows additions one by one, instead of only counting them.
fn lists_harmless_changes(args: &CheckArgs) -> bool {
    args.output.verbosity() == Verbosity::Verbose
        || args.writes(Format::Json)
        || args.writes(Format::Markdown)
}

/// Checks the selected subjects, and what else the branch has changed.
fn check_selection(
    args: &CheckArgs,
    purpose: Purpose,
    selection: &Selection,
    settings_file: Option<&SettingsFile>,
) -> anyhow::Result<Run> {
    let subjects = selection.to_check().map_err(Error::msg)?;

    // After an edit, all inputs are read and checked again.
    if purpose == Purpose::Edit {
        for subject in &subjects {
            if args.fix {
                ensure_fixable(&subject.inputs)?;
            }
            ensure_readable_twice(&subject.inputs)?;
        }
    }

    // The branch may also have changed the settings, or schemas outside of all subjects. Such
    // changes have no subject of their own, so they are reported with the first one.
    let (branch, branch_error) =
        match changes_of_branch(&args.comparison, selection, settings_file, &subjects) {
            Ok(claims) => (
                BranchChanges {
                    claims,
                    unseen: Vec::new(),
                },
                None,
            ),
            Err(error) => (BranchChanges::default(), Some(error)),
        };
    let check_subject = |index, subject: &Subject| match index {
        0 => check::check_on_branch(subject, &branch),
        _ => check::check(subject),
    };

    let mut report = run_all(&subjects, check_subject, args.output.verbosity());
    report.errors.extend(branch_error);

    Ok(Run {
        unused: selection.unused_entries(&report),
        settings: settings_file.map(|file| file.path.clone()),
        report,
    })
}

/// Fails unless all proposed schemas are on disk.
fn ensure_fixable(inputs: &Inputs) -> anyhow::Result<()> {
    for source in &inputs.proposed {
        if source.path().is_none() {
            bail!("`--fix` cannot edit `{source}`, which is not a file on disk");
        }
    }
    Ok(())
}

/// Fails if an input is used up by reading it.
fn ensure_readable_twice(inputs: &Inputs) -> anyhow::Result<()> {
    for source in inputs.proposed.iter().chain(&inputs.against) {
        if *source == Source::Stdin || source.path().is_some_and(is_pipe) {
            bail!("`{source}` cannot be read twice: save it to a file");
        }
    }
    Ok(())
}

fn is_pipe(path: &Path) -> bool {
    path.exists() && !path.is_file() && !path.is_dir()
}

/// Reports what the current branch has changed outside of the subjects: the settings file, and
/// schemas that belong to no subject.
fn changes_of_branch(
    args: &ComparisonArgs,
    selection: &Selection,
    settings_file: Option<&SettingsFile>,
    subjects: &[Subject],
) -> Result<Vec<StatedClaim>, InputError> {
    let inputs = Inputs {
        proposed: selection.command_line.proposed.clone(),
        against: selection.command_line.against.clone(),
        ..selection.template.inputs.clone()
    };

    // Where no settings file was found, the branch may have deleted it. That is only looked into if
    // the check runs git anyway.
    let looks_for_deletion = !args.no_config && compares_with_git(&inputs);
    if settings_file.is_none() && !looks_for_deletion {
        return Ok(Vec::new());
    }
    let Some(branch) = Branch::find(&inputs)? else {
        return Ok(Vec::new());
    };

    // Without `--config`, the settings were searched for by name. The branch may then have deleted
    // a file with that name which would have been found first.
    let searched_name = match args.config {
        Some(_) => None,
        None => Some(FILE_NAME),
    };
    let mut changes = branch.settings(settings_file, searched_name)?;

    if may_miss_schemas(selection, subjects) {
        let checked: Vec<&Inputs> = subjects.iter().map(|subject| &subject.inputs).collect();
        changes.extend(branch.uncovered(&checked)?);
    }
    Ok(changes)
}

/// Whether all old versions are revisions of this repository, such as `git:main` or the default.
fn compares_with_git(inputs: &Inputs) -> bool {
    inputs
        .against
        .iter()
        .all(|source| source.bare_revision().is_some())
}

/// Whether a changed schema could lie outside of all subjects without the user meaning it to.
fn may_miss_schemas(selection: &Selection, subjects: &[Subject]) -> bool {
    // A user who selects only some subjects leaves out the rest on purpose.
    if !selection.selects_all_subjects() {
        return false;
    }
    // A subject without paths covers the whole repository.
    subjects
        .iter()
        .all(|subject| !subject.inputs.proposed.is_empty())
}

/// Audits one history, or several topics or subjects of a registry.
///
/// # Errors
///
/// If the arguments contradict each other or the settings. Errors in inputs are part of the report.
pub fn audit(args: &AuditArgs) -> anyhow::Result<Run> {
    let command_line = Settings {
        against: args.history.clone(),
        ..args.comparison.settings()
    };

    let mut template = Subject {
        inputs: args.comparison.reading.inputs(),
        ..Subject::default()
    };
    // Only the HTML page shows why each pair of versions is incompatible.
    if args.writes(AuditFormat::Html) {
        template.explained_versions = output::MAX_HTML_VERSIONS;
    }

    with_settings(&args.comparison, command_line, template, |selection, _| {
        if let Some(locators) = separate_histories(&args.history) {
            return audit_each(&locators, selection, args.output.verbosity());
        }
        let subject = selection.to_audit(&args.history).map_err(Error::msg)?;
        Ok(Run::from(check::audit(&subject)))
    })
}

/// Returns the topics or subjects to audit one by one, if the sources are several of them or a
/// pattern such as `pulsar:shop/prod/*`. Returns `None` if the sources form a single history.
fn separate_histories(sources: &[Source]) -> Option<Vec<&Locator>> {
    let mut locators = Vec::new();
    for source in sources {
        locators.push(source.locator()?);
    }

    match locators.as_slice() {
        [only] if !only.is_pattern() => None,
        _ => Some(locators),
    }
}

/// Audits every topic or subject that the locators match, for an overview.
fn audit_each(
    locators: &[&Locator],
    selection: &Selection,
    verbosity: Verbosity,
) -> anyhow::Result<Run> {
    // A pattern that cannot be expanded does not keep the others from being audited.
    let mut histories = Vec::new();
    let mut errors = Vec::new();
    for locator in locators {
        match source::expand(locator, &selection.template.inputs) {
            Ok(matches) => histories.extend(matches),
            Err(error) => errors.push(error),
        }
    }

    let mut subjects = Vec::new();
    for history in histories.into_iter().unique() {
        subjects.push(selection.to_audit(&[history]).map_err(Error::msg)?);
    }

    let mut report = run_all(&subjects, |_, subject| check::audit(subject), verbosity);
    report.is_overview = true;
    report.errors.extend(errors);
    Ok(Run::from(report))
}

/// Reads the settings file, and runs a `command` with it.
///
/// `command_line` and `template` become part of the [`Selection`] that the command gets. If the
/// settings file is unreadable or invalid, the command does not run. The error is then returned in
/// a report, so that every output format shows it.
fn with_settings(
    args: &ComparisonArgs,
    command_line: Settings,
    mut template: Subject,
    command: impl FnOnce(&Selection, Option<&SettingsFile>) -> anyhow::Result<Run>,
) -> anyhow::Result<Run> {
    // No report may overwrite an input, even if the run ends before it reads that input.
    let input_paths = named_files(&command_line);
    template.denies_warnings = args.deny.contains(&Denial::Warnings);

    let mut run = match find_settings_file(args, &template.inputs) {
        Ok(Some(file)) => with_settings_file(file, command_line, template, command)?,
        Ok(None) => {
            let selection = Selection {
                command_line,
                top_level: Settings::default(),
                template,
            };
            command(&selection, None)?
        }
        Err(error) => Run::failed(error),
    };

    run.report.files.extend(input_paths);
    Ok(run)
}

/// Parses a settings file, and runs a `command` with it. If the file is invalid, the run only
/// reports that.
fn with_settings_file(
    file: SettingsFile,
    command_line: Settings,
    mut template: Subject,
    command: impl FnOnce(&Selection, Option<&SettingsFile>) -> anyhow::Result<Run>,
) -> anyhow::Result<Run> {
    // Paths in the file are relative to its directory.
    if let Some(directory) = file.path.parent() {
        template.inputs.base = PathBuf::from(directory);
    }

    let mut run = match settings::parse(&file.bytes, &file.path) {
        Ok(top_level) => {
            let selection = Selection {
                command_line,
                top_level,
                template,
            };
            command(&selection, Some(&file))?
        }
        Err(error) => Run::failed(error),
    };

    // The file is an input, too, which no report may overwrite.
    run.report.files.push(file.path);
    run.report.notices.extend(file.notice);
    Ok(run)
}

/// Reads the file that `--config` names, or else the nearest `protoward.toml`, if there is one.
fn find_settings_file(
    args: &ComparisonArgs,
    inputs: &Inputs,
) -> Result<Option<SettingsFile>, InputError> {
    if let Some(path) = &args.config {
        return SettingsFile::read(path, inputs.staged, &inputs.environment).map(Some);
    }
    if args.no_config {
        return Ok(None);
    }
    SettingsFile::find(FILE_NAME, inputs.staged, &inputs.environment)
}

/// The files and directories on the command line.
fn named_files(command_line: &Settings) -> Vec<PathBuf> {
    let sources = command_line.proposed.iter().chain(&command_line.against);
    sources
        .filter_map(Source::path)
        .map(Path::to_owned)
        .collect()
}

/// Checks or audits subjects in parallel, and joins their reports. A terminal shows the progress if
/// there are several. `run` also gets the index of the subject.
fn run_all(
    subjects: &[Subject],
    run: impl Fn(usize, &Subject) -> Report + Sync,
    verbosity: Verbosity,
) -> Report {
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

    // Waiting for a registry needs no processor, so more subjects can do that at once.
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
