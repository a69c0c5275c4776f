//! `protoward check` and `protoward audit`: run the subjects, apply fixes if the user asks for that, and write the reports.

use std::path::{Path, PathBuf};

use anyhow::{bail, ensure};

use super::args::{Audit, Check, OutputArgs, repository};
use super::run::{self, Run};
use super::terminal::{Stream, print_details};
use super::{edit, files};
use crate::check::AcceptedBreak;
use crate::model::{ErrorKind, Profile, Report, Verdict};
use crate::output::{self, Destination, Format, Style};

pub fn check(args: &Check) -> anyhow::Result<Verdict> {
    finish(args, fix(args, run::check(args, args.fix)?)?)
}

/// With `--fix`, makes the edits, and checks again after each kind. Schemas come first, because an entry may be about the finding
/// that replaces a fixed one.
pub fn fix(args: &Check, mut run: Run) -> anyhow::Result<Run> {
    if args.fix && edit::fix_schemas(&run.report)? {
        run = run::check(args, true)?;
    }
    // Other repositories may share a file that is named with `--config`.
    let is_as_configured = args.proposed.is_empty() && args.comparing.config.is_none();
    let Some(path) = run
        .settings
        .as_ref()
        .filter(|_| args.fix && is_as_configured)
    else {
        return Ok(run);
    };
    let obsolete: Vec<_> = run
        .unused
        .iter()
        .filter(|unused| unused.is_obsolete)
        .map(|unused| &unused.entry)
        .collect();
    if edit::remove_entries(path, &obsolete)? {
        run::check(args, true)
    } else {
        Ok(run)
    }
}

/// Writes the reports of the last run.
pub fn finish(
    args: &Check,
    Run {
        mut report, unused, ..
    }: Run,
) -> anyhow::Result<Verdict> {
    report
        .notices
        .extend(unused.iter().map(|unused| unused_notice(&unused.entry)));
    let has_topics = report
        .outcomes
        .iter()
        .all(|it| it.profile == Profile::Pulsar && it.size.is_none());
    let help = "add `--root MESSAGE`, with the profile `pulsar`";
    let asks_broker = args
        .report
        .iter()
        .any(|(format, _)| *format == Format::Broker);
    ensure!(
        has_topics || !asks_broker,
        "the broker only answers questions about topics: {help}"
    );
    let paths = repository();
    let render =
        |report: &Report, format, style| output::render_check(report, format, style, &paths);
    write(
        report,
        render,
        (args.format, args.format),
        &args.report,
        &args.output,
    )
}

fn unused_notice(entry: &AcceptedBreak) -> String {
    let position = entry
        .location
        .as_ref()
        .map_or(String::new(), |at| format!("{}:{}: ", at.file, at.line));
    let rule = entry.rule.map_or("break", |rule| rule.id);
    format!(
        "{position}the accepted {rule} at `{}` does not occur; correct the entry, or remove it once no version from before the change \
         is compared: it could hide a later break",
        entry.element
    )
}

pub fn audit(args: &Audit) -> anyhow::Result<Verdict> {
    let paths = repository();
    let render =
        |report: &Report, format, style| output::render_audit(report, format, style, &paths);
    write(
        run::audit(args)?.report,
        render,
        (args.format, Format::Text),
        &args.report,
        &args.output,
    )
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
    let mistake = report
        .errors
        .iter()
        .find(|error| error.kind == ErrorKind::Usage);
    if let Some(error) = mistake.filter(|_| report.outcomes.is_empty()) {
        bail!(
            "{}{}",
            error.message,
            error
                .help
                .as_ref()
                .map_or(String::new(), |help| format!(": {help}"))
        );
    }
    let file = args.file.as_deref();
    let outputs: Vec<&Path> = file
        .into_iter()
        .chain(reports.iter().map(|(_, path)| &**path))
        .collect();
    files::refuse_overwrite(&outputs, &report.files)?;
    let destination = match file {
        Some(_) => Destination::File,
        None => Destination::Stdout,
    };
    print_details(&output::render_details(
        &report,
        kind,
        destination,
        args.style(Stream::Stderr),
    ));
    files::write(file, &render(&report, format, args.result_style()))?;
    for (format, path) in reports {
        files::write(
            Some(path),
            &render(&report, *format, args.style(Stream::File)),
        )?;
    }
    let verdict = report.verdict();
    // The process ends, which frees a large report faster than dropping it.
    std::mem::forget(report);
    Ok(verdict)
}
