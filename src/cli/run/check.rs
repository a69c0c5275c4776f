//! Runs `check`: groups the arguments into projects and checks each with its own settings.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use anyhow::{Error, bail};
use foldhash::HashSet;
use itertools::{Itertools, chain};

use super::batch::check_all;
use super::branch::branch_changes;
use super::projects::{self, Project};
use super::refusals::ensure_can_fail;
use super::setup::{RunReport, named_files, named_inputs, with_settings};
use crate::check::{Progress, Subject};
use crate::cli::args::CheckArgs;
use crate::cli::progress::show_progress;
use crate::lang::{Language, Mode};
use crate::model::{CheckReport, Status, Summary, Verdict, operand, with_slashes};
use crate::output::{Format, Verbosity};
use crate::settings::{FILE_NAME, Selection, Settings};
use crate::shell::CommandLine;
use crate::source::{
    BranchChanges, Inputs, SettingsFile, Source, are_versions_of_one_schema, in_version_order,
};
use crate::vfs::buf::MODULE_FILES;
use crate::vfs::{Revision, repository_top};

/// The result of checking all projects.
pub struct Run {
    pub report: CheckReport,
    /// The accept file directory of each checked project. Of several workspaces, only those that fail count, if any does.
    pub accept_directories: Vec<PathBuf>,
}

/// How the check result will be used.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Purpose {
    /// The findings are only reported.
    Report,
    /// Schemas may be edited afterwards, so the inputs must be readable a second time.
    Fix,
    /// Like `Fix`, but breaks may be accepted too.
    Accept,
}

/// Checks the selected subjects, each path with its own settings.
///
/// # Errors
///
/// Fails if the arguments conflict with each other or with the settings. Input errors are recorded
/// in the report instead.
pub fn check(args: &CheckArgs, purpose: Purpose) -> anyhow::Result<Run> {
    show_progress("checking", args.output.verbosity(), |progress| {
        check_projects(args, purpose, progress)
    })
}

fn check_projects(args: &CheckArgs, purpose: Purpose, progress: &Progress) -> anyhow::Result<Run> {
    let template = template(args, purpose);
    let projects = projects::split(&args.proposed, &args.comparison, &template.inputs)
        .and_then(|projects| projects::add_workspaces(projects, args, &template.inputs));
    let mut run = match projects {
        Ok(projects) => {
            let checker = ProjectChecker {
                args,
                purpose,
                progress,
                template,
                may_defer_help: purpose == Purpose::Report && projects.len() == 1,
                reported_files: HashSet::default(),
            };
            checker.check_all(&projects)?
        }
        Err(error) => Run {
            report: CheckReport::failed(error),
            accept_directories: Vec::new(),
        },
    };

    // Protect the inputs from being overwritten by a report, even if the run never reads them.
    run.report
        .inputs
        .files
        .extend(named_files(&args.settings()));
    Ok(run)
}

/// Builds the template for all subjects from the arguments that have no settings key.
fn template(args: &CheckArgs, purpose: Purpose) -> Subject {
    let mut template = args.comparison.template();
    template.is_brief = !lists_compatible_changes(args);
    template.is_for_accept = purpose == Purpose::Accept;
    // The audit of an excluded history suggests `accept history/v2 --against history/v1`.
    let mut baselines = args.against.iter().filter_map(Source::path);
    template.names_both_versions = purpose == Purpose::Accept && baselines.any(Path::exists);
    template.inputs.staged = args.staged;
    template.is_for_broker_log = args.format == Format::Broker;

    template
}

/// Whether any report lists additions individually instead of only counting them.
fn lists_compatible_changes(args: &CheckArgs) -> bool {
    args.output.verbosity() == Verbosity::Verbose
        || args.writes(Format::Json)
        || args.writes(Format::Markdown)
}

/// Checks the projects of a run sequentially.
struct ProjectChecker<'a> {
    args: &'a CheckArgs,
    purpose: Purpose,
    progress: &'a Progress,
    template: Subject,
    /// Whether the run has one project, and checks it once.
    may_defer_help: bool,
    /// Changed settings files that were already reported for an earlier project.
    reported_files: HashSet<String>,
}

impl ProjectChecker<'_> {
    fn check_all(mut self, projects: &[Project]) -> anyhow::Result<Run> {
        let mut reports = Vec::new();
        let mut accept_directories = Vec::new();
        let mut with_failures = Vec::new();
        let mut failures = HashSet::default();
        for project in projects {
            let report = self.check_project(project)?;
            // If all changes are in the workspaces, what surrounds them has nothing to say.
            if !project.workspaces.is_empty() && report.findings.is_empty() && is_unchanged(&report)
            {
                continue;
            }

            // A break in a workspace is accepted there, even if the files around it use the type.
            let known = failures.len();
            let failing = report
                .findings()
                .filter(|finding| finding.fails() || finding.status == Status::Undecided);
            failures.extend(failing.map(|finding| (finding.rule.id, finding.element.clone())));
            if failures.len() > known {
                with_failures.push(project.accept_directory.clone());
            }
            accept_directories.push(project.accept_directory.clone());
            reports.push(report);
        }
        if !with_failures.is_empty() && projects.iter().any(|each| !each.workspaces.is_empty()) {
            accept_directories = with_failures;
        }
        Ok(Run {
            report: reports.into_iter().collect(),
            accept_directories,
        })
    }

    fn check_project(&mut self, project: &Project) -> anyhow::Result<CheckReport> {
        let command_line = Settings {
            proposed: project.arguments.clone(),
            ..self.args.settings()
        };

        let inputs = named_inputs(&command_line, &self.template);
        let mut template = self.template.clone();
        template.inputs.share = project.share().into();
        match project.accept_files(&self.args.comparison, &inputs) {
            Ok(directories) => {
                let directories = directories.into_iter();
                template.inputs.accept_files = directories
                    .map(|directory| self.as_committed(directory))
                    .collect();
            }
            Err(error) => return Ok(CheckReport::failed(error)),
        }

        let path = project.settings.as_deref();
        with_settings(path, command_line, template, |selection| {
            self.check_selection(selection, project)
        })
    }

    /// Returns the source to read accept files from. With `--staged` this is the git index, except
    /// in `protoward accept`, which must see the file it just wrote.
    fn as_committed(&self, directory: Source) -> Source {
        let is_in_repository = directory.path().and_then(repository_top).is_some();
        if self.args.staged && self.purpose == Purpose::Report && is_in_repository {
            return directory.at_revision(&Revision::Index);
        }
        directory
    }

    /// Checks the selected subjects and the branch's changes outside them.
    fn check_selection(
        &mut self,
        selection: &Selection,
        project: &Project,
    ) -> anyhow::Result<CheckReport> {
        let subjects = selection.to_check().map_err(Error::msg)?;
        self.args.comparison.reading.ensure_registry_is_used(
            subjects.iter().flat_map(|subject| subject.inputs.sources()),
        )?;
        for subject in &subjects {
            ensure_separate_schemas(&subject.inputs, self.args)?;
            // Stop all subjects. After `--against git:main proto`, the others would be compared with `proto`.
            if let Err(error) = ensure_can_fail(subject, self.args) {
                return Ok(CheckReport::failed(error));
            }
        }
        if self.purpose != Purpose::Report {
            for subject in &subjects {
                if self.args.fix {
                    ensure_fixable(&subject.inputs)?;
                }
                ensure_readable_twice(&subject.inputs)?;
            }
        }

        let mut branch = BranchChanges::default();
        match branch_changes(selection, &subjects, &self.args.comparison) {
            Ok(changes) => branch = changes,
            // The subjects can still be checked.
            Err(error) => branch.diagnostics.push(error),
        }
        branch
            .violations
            .retain(|violation| self.reported_files.insert(violation.element.clone()));

        let mut subjects = match selection.divide(&subjects, Mode::Check) {
            Ok(subjects) => subjects,
            Err(error) => return Ok(CheckReport::failed(error)),
        };
        if let [only] = &mut subjects[..] {
            only.defers_help = self.may_defer_help;
        }
        let verbosity = self.args.output.verbosity();
        let mut report = check_all(selection, &subjects, branch, verbosity, self.progress)?;

        if selection.file.is_none()
            && !self.args.comparison.no_config
            && let Some(file) = untranslated_buf_file(&report, project, &self.template.inputs)
        {
            // Settings only apply to a check of their directory, and `init` would write a second file.
            let mut directories = Path::new(&file).ancestors().skip(1);
            let command = match directories.find(|path| path.join(FILE_NAME).is_file()) {
                Some(path) if path != Path::new("") => {
                    CommandLine::protoward(["check", &operand(&with_slashes(path))])
                }
                _ => CommandLine::protoward(["init"]),
            };
            report.diagnostics.note(format!(
                "the breaking rules in `{file}` are not applied: run `{command}` to use them"
            ));
        }
        Ok(report)
    }
}

/// Fails for `check old.proto new.proto`, which would compare each file with itself in git.
fn ensure_separate_schemas(inputs: &Inputs, args: &CheckArgs) -> anyhow::Result<()> {
    let arguments = &args.proposed[..];
    // Hooks are exempt, because pre-commit passes all changed files, which may include copies of
    // one schema.
    if inputs.proposed != arguments
        || !inputs.against.is_empty()
        || inputs.environment.is_pre_commit()
        || !are_versions_of_one_schema(inputs)
    {
        return Ok(());
    }
    let names: Vec<_> = in_version_order(arguments)
        .as_deref()
        .unwrap_or(arguments)
        .iter()
        .map(ToString::to_string)
        .collect();
    if let [earlier @ .., old, new] = &names[..] {
        let check = args.suggest(chain!(
            [new, "--against"],
            earlier.iter().map(String::as_str),
            [&**old]
        ));
        let diff = inputs.suggest(&["diff", old, new]);
        bail!("`{old}` and `{new}` are versions of the same schema: run `{check}`, or `{diff}`");
    }
    Ok(())
}

/// Fails unless all proposed schemas are on disk.
fn ensure_fixable(inputs: &Inputs) -> anyhow::Result<()> {
    if inputs.staged {
        bail!("`--fix` cannot edit staged files: run it without `--staged`, and stage its edits");
    }
    for source in &inputs.proposed {
        if source.path().is_none() {
            bail!("`--fix` cannot edit `{source}`, which is not a file on disk");
        }
    }
    Ok(())
}

fn is_unchanged(report: &CheckReport) -> bool {
    let mut summaries = report.subjects.iter().map(|result| &result.subject.summary);
    report.verdict() == Verdict::Compatible
        && summaries.all(|summary| *summary == Some(Summary::Unchanged))
}

/// Finds a `buf.yaml` with breaking rules above the checked files, if any schema changed.
fn untranslated_buf_file(
    report: &CheckReport,
    project: &Project,
    inputs: &Inputs,
) -> Option<String> {
    if report.subjects.is_empty() || is_unchanged(report) {
        return None;
    }

    let mut directories = BTreeSet::from([Path::new("")]);
    let files = report.inputs.files.iter();
    let schemas = files.filter(|file| Language::Protobuf.owns(file));
    for parent in schemas.filter_map(|file| file.parent()).dedup() {
        directories.extend(parent.ancestors());
    }

    directories
        .into_iter()
        .filter(|directory| !project.leaves_to_others(directory))
        .flat_map(|directory| MODULE_FILES.map(|name| directory.join(name)))
        .find(|file| file.is_file() && has_breaking_rules(file, inputs))
        .map(|file| with_slashes(&file))
}

/// Whether a `buf.yaml` has a `breaking` section. It is not parsed, because its errors must not affect a check.
fn has_breaking_rules(buf_file: &Path, inputs: &Inputs) -> bool {
    let Ok(file) = SettingsFile::read(buf_file, inputs) else {
        return false;
    };
    let text = String::from_utf8_lossy(&file.bytes);
    text.lines()
        .any(|line| line.trim_start().starts_with("breaking:"))
}

/// Fails for standard input and pipes, which can only be read once.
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
