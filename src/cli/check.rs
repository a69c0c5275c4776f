//! `protoward check` and `protoward audit`: read the settings, run the subjects, and write the reports.

use std::path::{Path, PathBuf};

use anyhow::{Error, bail, ensure};
use foldhash::HashSet;
use indicatif::ProgressBar;

use super::args::{Audit, Check, Comparing, Denied, OutputArgs, TextOrJson};
use super::files;
use super::terminal::{Stream, print_details};
use crate::check::{self, Subject};
use crate::model::{Broker, ErrorKind, FileChange, InputError, Level, Profile, Report, Verdict};
use crate::output::{self, Format, Verbosity};
use crate::parallel;
use crate::settings::{self, FILE_NAME, Selection, Settings};
use crate::source::{self, Branch, Inputs, Locator, RepoPaths, SettingsFile, Source};

pub fn check(args: Check) -> anyhow::Result<Verdict> {
    let options = Settings {
        proposed: args.proposed,
        against: args.against,
        operation: args.operation,
        checker: args.checker,
        auto_update: args.no_auto_update.then_some(false),
        ..options(&args.comparing)
    };
    let asks_broker = args.format == Format::Broker;
    let is_brief = args.output.result_style().verbosity != Verbosity::Verbose
        && args.report.iter().map(|(format, _)| format).chain([&args.format]).all(|it| *it != Format::Json);
    let report = run(&args.comparing, options, (args.staged, asks_broker), |selection, file| {
        let mut subjects = selection.to_check().map_err(Error::msg)?;
        for subject in &mut subjects {
            subject.is_brief = is_brief;
        }
        let mut errors = Vec::new();
        match changes_of_branch(&args.comparing, selection, file, &subjects) {
            Ok(changes) => subjects[0].inputs.changes = changes,
            Err(error) => errors.push(error),
        }
        let report = run_all(&subjects, check::check, args.output.quiet);
        let notices = selection.unused_entries(&report);
        Ok([report, Report { errors, notices, ..Report::default() }].into_iter().collect())
    })?;

    let has_topics = report.outcomes.iter().all(|it| it.profile == Profile::Pulsar && it.size.is_none());
    ensure!(
        has_topics || args.report.iter().all(|(format, _)| *format != Format::Broker),
        "the broker only answers questions about topics: add `--root MESSAGE`, with the profile `pulsar`"
    );
    let paths = RepoPaths::here();
    let reports = args.report.iter().map(|(format, path)| {
        (&**path, output::check(&report, *format, args.output.style(Stream::File), &paths))
    });
    let result = output::check(&report, args.format, args.output.result_style(), &paths);
    let reports: Vec<_> = reports.collect();
    write(report, args.format, &result, &reports, &args.output)
}

pub fn audit(args: Audit) -> anyhow::Result<Verdict> {
    // Each topic or subject is a history of its own.
    let names: Vec<Locator> = args.history.iter().filter_map(Source::locator).cloned().collect();
    let is_overview = names.len() == args.history.len() && (names.len() > 1 || names[0].is_pattern());
    let options = Settings { against: args.history, ..options(&args.comparing) };
    let report = run(&args.comparing, options, (false, false), |selection, _| {
        if !is_overview {
            return Ok(check::audit(&selection.to_audit(&selection.options.against).map_err(Error::msg)?));
        }
        let (mut subjects, mut errors, mut seen) = (Vec::new(), Vec::new(), HashSet::default());
        for name in &names {
            let found = source::expand(name, &selection.common.inputs).map_err(|error| errors.push(error));
            for history in found.into_iter().flatten().filter(|it| seen.insert(it.clone())) {
                subjects.push(selection.to_audit(&[history]).map_err(Error::msg)?);
            }
        }
        let report = run_all(&subjects, check::audit, args.output.quiet);
        Ok([report, Report { errors, is_overview, ..Report::default() }].into_iter().collect())
    })?;
    let style = args.output.result_style();
    let result = match args.format {
        TextOrJson::Text => output::audit(&report, style),
        TextOrJson::Json => output::check(&report, Format::Json, style, &RepoPaths::here()),
    };
    write(report, Format::Text, &result, &[], &args.output)
}

/// The options that `protoward.toml` has keys for.
fn options(args: &Comparing) -> Settings {
    let rule =
        |denied: &Denied| if let Denied::Rule(rule) = denied { Some((*rule, Level::Error)) } else { None };
    Settings {
        profile: args.profile,
        strategy: args.strategy,
        rules: args.deny.iter().filter_map(rule).collect(),
        exclude: Some(args.exclude.clone()),
        proto_path: Some(args.reading.proto_path.clone()).filter(|paths| !paths.is_empty()),
        root: args.root.clone(),
        ..Settings::default()
    }
}

/// Reads the settings, and runs a command with them. A mistake in the file is a report of its own, so that every format has it.
fn run(
    args: &Comparing,
    options: Settings,
    (staged, asks_broker): (bool, bool),
    command: impl FnOnce(&Selection, Option<&SettingsFile>) -> anyhow::Result<Report>,
) -> anyhow::Result<Report> {
    let inputs = Inputs { staged, ..args.reading.inputs() };
    let named = options.proposed.iter().chain(&options.against).filter_map(Source::path);
    let mut files: Vec<PathBuf> = named.map(Path::to_owned).collect();
    let found = match &args.config {
        Some(path) => SettingsFile::read(path, staged, &inputs.environment).map(Some),
        None if args.no_config => Ok(None),
        None => SettingsFile::find(FILE_NAME, staged, &inputs.environment),
    };
    let own = found.as_ref().ok().and_then(Option::as_ref);
    let base: PathBuf = own.and_then(|it| it.path.parent()).into_iter().collect();
    let notices = own.and_then(|it| it.notice.clone()).into_iter().collect();
    files.extend(own.map(|it| it.path.clone()));
    let parse = |it: &SettingsFile| settings::parse(&it.bytes, &it.path);
    let file = found.clone().and_then(|_| own.map_or(Ok(Settings::default()), parse));
    let common = Subject {
        inputs: Inputs { base, ..inputs },
        denies_warnings: args.deny.contains(&Denied::Warnings),
        broker: asks_broker.then(Broker::default),
        ..Subject::default()
    };
    let report = match file {
        Ok(file) => command(&Selection { options, file, common }, own)?,
        Err(error) => Report { errors: vec![error], ..Report::default() },
    };
    Ok([report, Report { notices, files, ..Report::default() }].into_iter().collect())
}

/// Checks or audits subjects in parallel. A terminal shows the progress if there are several.
fn run_all(subjects: &[Subject], run: fn(&Subject) -> Report, is_quiet: bool) -> Report {
    let is_shown = !is_quiet && subjects.len() > 1;
    let progress = if is_shown { ProgressBar::new(subjects.len() as u64) } else { ProgressBar::hidden() };
    let run = |subject| {
        let report = run(subject);
        progress.inc(1);
        report
    };
    let is_live = subjects.iter().any(|it| it.inputs.live().is_some());
    let subjects = subjects.iter().collect();
    let reports = if is_live { parallel::request(subjects, run) } else { parallel::map(subjects, 2, run) };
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
    let Settings { proposed, against, .. } = selection.options.clone();
    // A deleted settings file is only looked for if git is asked anyway.
    let has_settings =
        file.is_some() || !args.no_config && against.iter().all(|it| it.bare_revision().is_some());
    let inputs = Inputs { proposed, against, ..selection.common.inputs.clone() };
    let Some(branch) = has_settings.then(|| Branch::find(&inputs)).transpose()?.flatten() else {
        return Ok(Vec::new());
    };
    let mut changes = branch.settings(file, args.config.is_none().then_some(FILE_NAME))?;
    let subjects: Vec<&Inputs> = subjects.iter().map(|subject| &subject.inputs).collect();
    if selection.is_everything() && subjects.iter().all(|it| !it.proposed.is_empty()) {
        changes.extend(branch.uncovered(&subjects)?);
    }
    Ok(changes)
}

/// Writes the details to standard error, and then the result and the other reports.
fn write(
    report: Report,
    format: Format,
    result: &str,
    reports: &[(&Path, String)],
    args: &OutputArgs,
) -> anyhow::Result<Verdict> {
    // Like all mistakes on the command line, these leave earlier reports alone.
    if let Some(error) =
        report.errors.iter().find(|error| error.kind == ErrorKind::Usage && report.outcomes.is_empty())
    {
        bail!("{}{}", error.message, error.help.as_ref().map_or(String::new(), |help| format!(": {help}")));
    }
    let file = args.file.as_deref();
    let outputs: Vec<&Path> = file.into_iter().chain(reports.iter().map(|(path, _)| *path)).collect();
    files::refuse_overwrite(&outputs, &report.files)?;
    print_details(&output::details(&report, format, file.is_some(), args.style(Stream::Stderr)));
    files::write(file, result)?;
    reports.iter().try_for_each(|(path, text)| files::write(Some(path), text))?;
    let verdict = report.verdict();
    // The process ends, which frees a large report faster than dropping it.
    std::mem::forget(report);
    Ok(verdict)
}
