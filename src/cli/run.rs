//! One run of `check` or `audit`: reads the settings, finds the subjects, and checks them.

use std::path::{Path, PathBuf};

use anyhow::{Error, bail};
use foldhash::HashSet;
use indicatif::ProgressBar;
use itertools::Itertools;

use super::args::{AuditArgs, CheckArgs, ComparisonArgs, Denial};
use super::projects::{self, Project};
use crate::check::{self, Subject};
use crate::model::{Broker, ErrorKind, InputError, Level, Report, Unseen, UnseenPart};
use crate::output::{self, AuditFormat, Format, Verbosity};
use crate::parallel;
use crate::settings::{self, FILE_NAME, Selection, Settings};
use crate::source::rules::settings_changed;
use crate::source::{
    self, Branch, BranchChanges, BranchSearch, Inputs, Locator, SettingsFile, SettingsScope, Source,
};

/// Fewer subjects than this are checked without starting threads.
const MIN_PARALLEL_SUBJECTS: usize = 2;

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

/// What a check is run for.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// Its findings are only reported.
    Report,
    /// Files may be edited afterwards, and then the inputs are read and checked again.
    Edit,
}

/// Checks the subjects that the arguments select. Each path is checked with its own settings.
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

    template.denies_warnings = args.comparison.deny.contains(&Denial::Warnings);

    let mut run = match projects::split(&args.proposed, &args.comparison, &template.inputs) {
        Ok(projects) => check_projects(args, purpose, projects, &command_line, &template)?,
        Err(error) => Run::failed(error),
    };

    // No report may overwrite an input, even if the run ends before it reads that input.
    run.report.files.extend(named_files(&command_line));
    Ok(run)
}

/// Checks the arguments of each project with its settings, and joins the runs.
fn check_projects(
    args: &CheckArgs,
    purpose: Purpose,
    projects: Vec<Project>,
    command_line: &Settings,
    template: &Subject,
) -> anyhow::Result<Run> {
    let mut reported = HashSet::default();
    let mut runs = Vec::new();
    for project in projects {
        let command_line = Settings {
            proposed: project.arguments,
            ..command_line.clone()
        };
        let check = |selection: &Selection, file: Option<&SettingsFile>| {
            check_selection(args, purpose, selection, file, &mut reported)
        };
        let template = with_decisions(
            template,
            &project.decisions,
            &args.comparison,
            &command_line,
        );
        let mut run = match template {
            Ok(template) => {
                with_settings(project.settings.as_deref(), command_line, template, check)?
            }
            Err(error) => Run::failed(error),
        };
        run.decision_folders.push(project.decisions);
        runs.push(run);
    }
    Ok(runs.into_iter().collect())
}

/// Whether any of the reports shows additions one by one, instead of only counting them.
fn lists_harmless_changes(args: &CheckArgs) -> bool {
    args.output.verbosity() == Verbosity::Verbose
        || args.writes(Format::Json)
        || args.writes(Format::Markdown)
}

/// Checks the selected subjects, and what else the branch has changed. `reported` has the files
/// whose changes were reported with an earlier project.
fn check_selection(
    args: &CheckArgs,
    purpose: Purpose,
    selection: &Selection,
    settings_file: Option<&SettingsFile>,
    reported: &mut HashSet<String>,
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
    let (mut branch, branch_error) =
        match changes_of_branch(&args.comparison, selection, settings_file, &subjects) {
            Ok(changes) => (changes, None),
            Err(error) => (BranchChanges::default(), Some(error)),
        };
    branch
        .claims
        .retain(|claim| reported.insert(claim.element.clone()));
    let check_subject = |index, subject: &Subject| match index {
        0 => check::check_on_branch(subject, &branch),
        _ => check::check(subject),
    };

    let mut report = run_all(&subjects, check_subject, args.output.verbosity());
    report.errors.extend(branch_error);

    Ok(Run::from(report))
}

/// Returns the `template` with the decisions in a `folder`, as far as the options let them count.
fn with_decisions(
    template: &Subject,
    folder: &Path,
    args: &ComparisonArgs,
    command_line: &Settings,
) -> Result<Subject, InputError> {
    let mut subject = template.clone();
    let on_disk = Source::Path(folder.to_owned());
    if args.no_config {
        return Ok(subject);
    }
    if !args.deny.contains(&Denial::Accepted) {
        subject.inputs.decisions = Some(on_disk);
        return Ok(subject);
    }

    // The branch may also have edited the files that the target has, so they are read from there.
    let inputs = Inputs {
        proposed: command_line.proposed.clone(),
        against: command_line.against.clone(),
        ..template.inputs.clone()
    };
    match Branch::find(&inputs, None)? {
        BranchSearch::Found(branch) => subject.inputs.decisions = Some(branch.on_target(&on_disk)),
        BranchSearch::Hidden(Unseen { why, .. }) if folder.exists() => {
            let what = UnseenPart::Decisions;
            let unseen = Unseen { what, why };
            let message = format!("`accepted` is denied, but {}", unseen.message());
            let error = InputError::new(ErrorKind::NoRevision, &folder.into(), message);
            return Err(error.help(unseen.help()));
        }
        BranchSearch::Hidden(_) | BranchSearch::Nothing => {}
    }
    Ok(subject)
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

/// Reports what the current branch has changed outside of the subjects: settings files, and
/// schemas that belong to no subject.
fn changes_of_branch(
    args: &ComparisonArgs,
    selection: &Selection,
    settings_file: Option<&SettingsFile>,
    subjects: &[Subject],
) -> Result<BranchChanges, InputError> {
    let inputs = Inputs {
        proposed: selection.command_line.proposed.clone(),
        against: selection.command_line.against.clone(),
        ..selection.template.inputs.clone()
    };

    let mut changes = BranchChanges::default();

    // Where no settings file was found, the branch may have deleted it, or added one elsewhere.
    // Unless the user asks for it, that is only looked into if the check runs git anyway.
    let is_denied = selection
        .command_line
        .rules
        .contains(&(&settings_changed::RULE, Level::Error));
    let settings_matter = settings_file.is_some() || is_denied;
    if args.no_config || !(settings_matter || Source::are_bare_revisions(&inputs.against)) {
        return Ok(changes);
    }

    match Branch::find(&inputs, settings_file)? {
        BranchSearch::Found(branch) => {
            // A comparison of files or with a registry is not about the other projects of a branch.
            let is_about_branch = subjects
                .iter()
                .any(|subject| Source::are_bare_revisions(&subject.inputs.against));
            let scope = if is_denied || is_about_branch {
                SettingsScope::Repository
            } else {
                SettingsScope::Project
            };
            changes.claims = branch.changed_settings(FILE_NAME, scope)?;
            if may_miss_schemas(selection, subjects) {
                let checked: Vec<&Inputs> =
                    subjects.iter().map(|subject| &subject.inputs).collect();
                changes.claims.extend(branch.uncovered(&checked)?);
            }
        }
        BranchSearch::Hidden(unseen) if settings_matter => changes.unseen.push(unseen),
        BranchSearch::Hidden(_) | BranchSearch::Nothing => {}
    }
    Ok(changes)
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

    template.denies_warnings = args.comparison.deny.contains(&Denial::Warnings);

    // No report may overwrite an input, even if the run ends before it reads that input.
    let input_paths = named_files(&command_line);
    let mut run = match project_of_audit(args, &template) {
        Ok((path, template)) => {
            with_settings(path.as_deref(), command_line, template, |selection, _| {
                audit_selection(args, selection)
            })?
        }
        Err(error) => Run::failed(error),
    };
    run.report.files.extend(input_paths);
    Ok(run)
}

/// Returns the settings of an audit, which are those of the working directory, and the `template`
/// with its decisions.
fn project_of_audit(
    args: &AuditArgs,
    template: &Subject,
) -> Result<(Option<PathBuf>, Subject), InputError> {
    let project = Project::here(&args.comparison, &template.inputs)?;
    let no_arguments = Settings::default();
    let template = with_decisions(
        template,
        &project.decisions,
        &args.comparison,
        &no_arguments,
    )?;
    Ok((project.settings, template))
}

/// Audits the histories on the command line, with these settings.
fn audit_selection(args: &AuditArgs, selection: &Selection) -> anyhow::Result<Run> {
    if let Some(locators) = separate_histories(&args.history) {
        return audit_each(&locators, selection, args.output.verbosity());
    }
    let subject = selection.to_audit(&args.history).map_err(Error::msg)?;
    Ok(Run::from(check::audit(&subject)))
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

/// Reads the settings file at `path`, if there is one, and runs a `command` with it.
///
/// `command_line` and `template` become part of the [`Selection`] that the command gets. If the
/// settings file is unreadable or invalid, the command does not run. The error is then returned in
/// a report, so that every output format shows it.
fn with_settings(
    path: Option<&Path>,
    command_line: Settings,
    mut template: Subject,
    command: impl FnOnce(&Selection, Option<&SettingsFile>) -> anyhow::Result<Run>,
) -> anyhow::Result<Run> {
    let Some(path) = path else {
        let selection = Selection {
            command_line,
            top_level: Settings::default(),
            template,
        };
        return command(&selection, None);
    };
    let file = match SettingsFile::read(path, &template.inputs) {
        Ok(file) => file,
        Err(error) => return Ok(Run::failed(error)),
    };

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
