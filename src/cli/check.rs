//! `protoward check`, `accept` and `audit`: run the subjects, make the edits that the user asks for, and write the reports.

use std::path::{Path, PathBuf};

use anyhow::{bail, ensure};

use super::args::{Accept, Audit, Check, OutputArgs, Reading};
use super::run::{self, Run};
use super::terminal::{Stream, print_details};
use super::{edit, files};
use crate::check::AcceptedBreak;
use crate::model::{ErrorKind, Profile, Report, Verdict};
use crate::output::{self, Format, Style};
use crate::settings::FILE_NAME;
use crate::source::{RepoPaths, Source, relative_to_here};

pub fn check(args: &Check) -> anyhow::Result<Verdict> {
    let mut state = State { args, run: run::check(args, args.fix)?, notices: Vec::new() };
    state.fix()?;
    state.finish()
}

pub fn accept(Accept { reason, check: mut args }: Accept) -> anyhow::Result<Verdict> {
    ensure!(!args.comparing.no_config, "`accept` writes to the settings, so it cannot ignore them");
    // Some elements are paths, such as a submodule. Only the findings can tell them from what is to be checked.
    let arguments = std::mem::take(&mut args.proposed);
    let whole = run::check(&args, true)?;
    let is_proposed = |argument: &Source| {
        let name = argument.to_string();
        let exists =
            argument.path().is_none_or(Path::exists) && !whole.report.findings().any(|it| it.element == name);
        exists || whole.report.outcomes.iter().any(|it| it.name.as_ref() == Some(&name))
    };
    let (proposed, elements): (Vec<_>, Vec<_>) = arguments.into_iter().partition(is_proposed);
    let (args, elements) =
        (Check { proposed, ..args }, elements.iter().map(Source::to_string).collect::<Vec<_>>());
    let run = if args.proposed.is_empty() { whole } else { run::check(&args, true)? };

    let mut state = State { args: &args, run, notices: Vec::new() };
    state.fix()?;
    // The errors say why there are no findings.
    if state.run.report.verdict() != Verdict::Invalid || state.run.report.findings().next().is_some() {
        state.accept(&elements, &reason.0)?;
    }
    state.finish()
}

/// A check, and the edits that were made before it.
struct State<'a> {
    args: &'a Check,
    run: Run,
    notices: Vec<String>,
}

impl State<'_> {
    /// Checks again if an edit did something.
    fn after(&mut self, notices: Vec<String>) -> anyhow::Result<()> {
        if !notices.is_empty() {
            self.run = run::check(self.args, true)?;
        }
        self.notices.extend(notices);
        Ok(())
    }

    /// Schemas come first, because an entry may be about the finding that replaces a fixed one.
    fn fix(&mut self) -> anyhow::Result<()> {
        let Check { fix: true, proposed, comparing, .. } = self.args else { return Ok(()) };
        self.after(edit::fix_schemas(&self.run.report)?)?;
        // Other repositories may share a file that is named with `--config`.
        let path = self.run.settings.as_ref().filter(|_| proposed.is_empty() && comparing.config.is_none());
        let exact: Vec<_> = self.run.unused.iter().filter(|it| it.rule.is_some()).cloned().collect();
        self.after(path.map_or(Ok(Vec::new()), |path| edit::remove_entries(path, &exact))?)
    }

    fn accept(&mut self, elements: &[String], reason: &str) -> anyhow::Result<()> {
        let findings = edit::chosen(&self.run.report, elements)?;
        let entries = findings.into_iter().flat_map(|it| AcceptedBreak::of(it, reason)).collect();
        let new = || {
            relative_to_here(
                &repository(&self.args.comparing.reading).top.unwrap_or_default().join(FILE_NAME),
            )
        };
        self.after(edit::add_entries(&self.run.settings.clone().unwrap_or_else(new), entries)?)?;
        if self.notices.is_empty() {
            self.notices.push(
                "nothing was added: warnings and undecided findings are only accepted by name".to_owned(),
            );
        }
        Ok(())
    }

    fn finish(self) -> anyhow::Result<Verdict> {
        let Self { args, run: Run { report, unused, .. }, mut notices } = self;
        notices.extend(unused.iter().map(unused_notice));
        let report: Report = [report, Report { notices, ..Report::default() }].into_iter().collect();
        let has_topics = report.outcomes.iter().all(|it| it.profile == Profile::Pulsar && it.size.is_none());
        ensure!(
            has_topics || args.report.iter().all(|(format, _)| *format != Format::Broker),
            "the broker only answers questions about topics: add `--root MESSAGE`, with the profile `pulsar`"
        );
        let paths = repository(&args.comparing.reading);
        let render = |report: &Report, format, style| output::check(report, format, style, &paths);
        write(report, render, (args.format, args.format), &args.report, &args.output)
    }
}

fn unused_notice(entry: &AcceptedBreak) -> String {
    let position = entry.location.as_ref().map_or(String::new(), |at| format!("{}:{}: ", at.file, at.line));
    let rule = entry.rule.map_or("break", |rule| rule.id);
    format!(
        "{position}the accepted {rule} at `{}` does not occur; correct the entry, or remove it once no version from before the change \
         is compared: it could hide a later break",
        entry.element
    )
}

pub fn audit(args: &Audit) -> anyhow::Result<Verdict> {
    let paths = repository(&args.comparing.reading);
    let render = |report: &Report, format, style| output::audit(report, format, style, &paths);
    write(run::audit(args)?.report, render, (args.format, Format::Text), &args.report, &args.output)
}

fn repository(args: &Reading) -> RepoPaths {
    RepoPaths::here(&args.inputs().environment)
}

/// Writes the details to standard error, and then the result and the other reports. The details depend on the kind of the result.
fn write<F: Copy>(
    report: Report,
    render: impl Fn(&Report, F, Style) -> String,
    (format, kind): (F, Format),
    reports: &[(F, PathBuf)],
    args: &OutputArgs,
) -> anyhow::Result<Verdict> {
    // Like all mistakes on the command line, these leave earlier reports alone.
    if let Some(error) =
        report.errors.iter().find(|error| error.kind == ErrorKind::Usage && report.outcomes.is_empty())
    {
        bail!("{}{}", error.message, error.help.as_ref().map_or(String::new(), |help| format!(": {help}")));
    }
    let file = args.file.as_deref();
    let outputs: Vec<&Path> = file.into_iter().chain(reports.iter().map(|(_, path)| &**path)).collect();
    files::refuse_overwrite(&outputs, &report.files)?;
    print_details(&output::details(&report, kind, file.is_some(), args.style(Stream::Stderr)));
    files::write(file, &render(&report, format, args.result_style()))?;
    for (format, path) in reports {
        files::write(Some(path), &render(&report, *format, args.style(Stream::File)))?;
    }
    let verdict = report.verdict();
    // The process ends, which frees a large report faster than dropping it.
    std::mem::forget(report);
    Ok(verdict)
}
