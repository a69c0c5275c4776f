//! One run of `check` or `audit`: reads the settings, finds the subjects, and checks them.

use std::path::{Path, PathBuf};

use anyhow::{Error, ensure};
use indicatif::ProgressBar;
use itertools::Itertools;

use super::args::{Audit, Check, Comparing, Denied};
use crate::check::{self, Subject};
use crate::model::{Broker, FileChange, InputError, Level, Report};
use crate::output::{self, AuditFormat, Format, Verbosity};
use crate::parallel;
use crate::settings::{self, FILE_NAME, Selection, Settings, UnusedEntry};
use crate::source::{self, Branch, Inputs, Locator, SettingsFile, Source};

/// The result of a run.
pub struct Run {
    pub report: Report,
    /// The settings file, if there is a valid one.
    pub settings: Option<PathBuf>,
    /// The entries in it that match no finding, and whether each is certain to be obsolete.
    pub unused: Vec<UnusedEntry>,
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

/// `edits` says whether files may be edited afterwards, which is followed by another run.
pub fn check(args: &Check, edits: bool) -> anyhow::Result<Run> {
    let options = Settings {
        proposed: args.proposed.clone(),
        against: args.against.clone(),
        operation: args.operation,
        checker: args.checker,
        auto_update: args.no_auto_update.then_some(false),
        ..options(&args.comparing)
    };
    let mut formats = args
        .report
        .iter()
        .map(|(format, _)| format)
        .chain([&args.format]);
    let common = Subject {
        inputs: Inputs {
            staged: args.staged,
            ..args.comparing.reading.inputs()
        },
        broker: (args.format == Format::Broker).then(Broker::default),
        is_brief: args.output.result_style().verbosity != Verbosity::Verbose
            && !formats.any(|it| matches!(it, Format::Json | Format::Markdown)),
        ..Subject::default()
    };
    with_settings(&args.comparing, options, common, |selection, file| {
        let mut subjects = selection.to_check().map_err(Error::msg)?;
        subjects
            .iter()
            .filter(|_| edits)
            .try_for_each(|it| ensure_editable(&it.inputs, args.fix))?;
        let changes = changes_of_branch(&args.comparing, selection, file, &subjects);
        subjects[0].inputs.changes = changes.clone().unwrap_or_default();
        let mut report = run_all(&subjects, check::check, args.output.quiet);
        report.errors.extend(changes.err());
        let (unused, settings) = (
            selection.unused_entries(&report),
            file.map(|it| it.path.clone()),
        );
        Ok(Run {
            report,
            settings,
            unused,
        })
    })
}

fn ensure_editable(
    Inputs {
        proposed, against, ..
    }: &Inputs,
    fixes: bool,
) -> anyhow::Result<()> {
    for source in proposed.iter().filter(|_| fixes) {
        ensure!(
            source.path().is_some(),
            "`--fix` cannot edit `{source}`, which is not a file on disk"
        );
    }
    for source in proposed.iter().chain(against) {
        let is_pipe = source
            .path()
            .is_some_and(|it| it.exists() && !it.is_file() && !it.is_dir());
        ensure!(
            *source != Source::Stdin && !is_pipe,
            "`{source}` cannot be read twice: save it to a file"
        );
    }
    Ok(())
}

pub fn audit(args: &Audit) -> anyhow::Result<Run> {
    // Each topic or subject is a history of its own.
    let names: Vec<Locator> = args
        .history
        .iter()
        .filter_map(Source::locator)
        .cloned()
        .collect();
    let is_overview =
        names.len() == args.history.len() && (names.len() > 1 || names[0].is_pattern());
    let options = Settings {
        against: args.history.clone(),
        ..options(&args.comparing)
    };
    let has_html = args
        .report
        .iter()
        .map(|(format, _)| format)
        .chain([&args.format])
        .any(|it| *it == AuditFormat::Html);
    let common = Subject {
        inputs: args.comparing.reading.inputs(),
        explained_versions: if has_html { output::MAX_VERSIONS } else { 0 },
        ..Subject::default()
    };
    with_settings(&args.comparing, options, common, |selection, _| {
        if !is_overview {
            let subject = selection.to_audit(&args.history).map_err(Error::msg)?;
            return Ok(check::audit(&subject).into());
        }
        let found = names
            .iter()
            .map(|name| source::expand(name, &selection.common.inputs));
        let (histories, errors): (Vec<_>, Vec<_>) = found.partition_result();
        let subjects = histories
            .into_iter()
            .flatten()
            .unique()
            .map(|it| selection.to_audit(&[it]));
        let subjects: Vec<_> = subjects.collect::<Result<_, _>>().map_err(Error::msg)?;
        let mut report = Report {
            is_overview,
            ..run_all(&subjects, check::audit, args.output.quiet)
        };
        report.errors.extend(errors);
        Ok(report.into())
    })
}

/// The options that `protoward.toml` has keys for.
fn options(args: &Comparing) -> Settings {
    let rule = |denied: &Denied| {
        if let Denied::Rule(rule) = denied {
            Some((*rule, Level::Error))
        } else {
            None
        }
    };
    Settings {
        profile: args.profile,
        strategy: args.strategy,
        rules: args.deny.iter().filter_map(rule).collect(),
        exclude: Some(args.exclude.clone()).filter(|patterns| !patterns.is_empty()),
        proto_path: Some(args.reading.proto_path.clone()).filter(|paths| !paths.is_empty()),
        root: args.root.clone(),
        ..Settings::default()
    }
}

/// Reads the settings, and runs a command with them. A mistake in the file is a report of its own, so that every format has it.
fn with_settings(
    args: &Comparing,
    options: Settings,
    common: Subject,
    command: impl FnOnce(&Selection, Option<&SettingsFile>) -> anyhow::Result<Run>,
) -> anyhow::Result<Run> {
    let Inputs {
        staged,
        environment,
        ..
    } = &common.inputs;
    let named = options
        .proposed
        .iter()
        .chain(&options.against)
        .filter_map(Source::path);
    let mut files: Vec<PathBuf> = named.map(Path::to_owned).collect();
    let found = match &args.config {
        Some(path) => SettingsFile::read(path, *staged, environment).map(Some),
        None if args.no_config => Ok(None),
        None => SettingsFile::find(FILE_NAME, *staged, environment),
    };
    let own = found.as_ref().ok().and_then(Option::as_ref);
    let base: PathBuf = own.and_then(|it| it.path.parent()).into_iter().collect();
    files.extend(own.map(|it| it.path.clone()));
    let parse = |it: &SettingsFile| settings::parse(&it.bytes, &it.path);
    let (inputs, denies_warnings) = (
        Inputs {
            base,
            ..common.inputs
        },
        args.deny.contains(&Denied::Warnings),
    );
    let common = Subject {
        inputs,
        denies_warnings,
        ..common
    };
    let mut run = match found
        .clone()
        .and_then(|_| own.map_or(Ok(Settings::default()), parse))
    {
        Ok(file) => command(
            &Selection {
                options,
                file,
                common,
            },
            own,
        )?,
        Err(error) => Report {
            errors: vec![error],
            ..Report::default()
        }
        .into(),
    };
    run.report
        .notices
        .extend(own.and_then(|it| it.notice.clone()));
    run.report.files.extend(files);
    Ok(run)
}

/// Checks or audits subjects in parallel. A terminal shows the progress if there are several.
fn run_all(subjects: &[Subject], run: fn(&Subject) -> Report, is_quiet: bool) -> Report {
    let is_shown = !is_quiet && subjects.len() > 1;
    let progress = if is_shown {
        ProgressBar::new(subjects.len() as u64)
    } else {
        ProgressBar::hidden()
    };
    let run = |subject| {
        let report = run(subject);
        progress.inc(1);
        report
    };
    let is_live = subjects.iter().any(|it| it.inputs.live().is_some());
    let subjects = subjects.iter().collect();
    let reports = if is_live {
        parallel::map_requests(subjects, run)
    } else {
        parallel::map(subjects, 2, run)
    };
    progress.finish_and_clear();
    reports.into_iter().collect()
}

/// The edits of the settings, and of schemas that belong to no subject if all subjects are checked.
fn changes_of_branch(
    args: &Comparing,
    selection: &Selection,
    file: Option<&SettingsFile>,
    subjects: &[Subject],
) -> Result<Vec<FileChange>, InputError> {
    let Settings {
        proposed, against, ..
    } = selection.options.clone();
    // A deleted settings file is only looked for if git is asked anyway.
    let has_settings =
        file.is_some() || !args.no_config && against.iter().all(|it| it.bare_revision().is_some());
    let inputs = Inputs {
        proposed,
        against,
        ..selection.common.inputs.clone()
    };
    let branch = if has_settings {
        Branch::find(&inputs)?
    } else {
        None
    };
    let Some(branch) = branch else {
        return Ok(Vec::new());
    };
    let mut changes = branch.settings(file, args.config.is_none().then_some(FILE_NAME))?;
    let subjects: Vec<&Inputs> = subjects.iter().map(|subject| &subject.inputs).collect();
    if selection.is_everything() && subjects.iter().all(|it| !it.proposed.is_empty()) {
        changes.extend(branch.uncovered(&subjects)?);
    }
    Ok(changes)
}
