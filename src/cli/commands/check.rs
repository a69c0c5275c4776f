//! `protoward check` and `protoward audit`: run the subjects, apply fixes if the user asks for
//! that, and write the reports.

use std::path::Path;

use anyhow::bail;

use crate::cli::args::{AuditArgs, CheckArgs, OutputArgs, ReportFile, repository};
use crate::cli::edit;
use crate::cli::files;
use crate::cli::run::{self, Purpose, Run};
use crate::cli::terminal::{Stream, print_details};
use crate::model::{ErrorKind, Outcome, Profile, Report, Verdict};
use crate::output::{self, Destination, Format};

/// Runs `protoward check`.
pub fn check(args: &CheckArgs) -> anyhow::Result<Verdict> {
    let purpose = if args.fix {
        Purpose::Edit
    } else {
        Purpose::Report
    };
    let run = run::check(args, purpose)?;
    let run = fix(args, run)?;
    finish(args, run)
}

/// With `--fix`, edits the schemas and, if that has changed a file, checks again. Returns the last
/// run.
pub fn fix(args: &CheckArgs, run: Run) -> anyhow::Result<Run> {
    if args.fix && edit::fix_schemas(&run.report)? {
        return run::check(args, Purpose::Edit);
    }
    Ok(run)
}

/// Writes the reports of the last run of a check, and returns its verdict.
pub fn finish(args: &CheckArgs, run: Run) -> anyhow::Result<Verdict> {
    let report = run.report;
    let wants_broker_report = args.report.iter().any(|file| file.format == Format::Broker);
    if wants_broker_report && !report.outcomes.iter().all(is_about_topic) {
        bail!(
            "the broker only answers questions about topics: add `--root MESSAGE`, with the \
             profile `pulsar`"
        );
    }

    let paths = repository();
    ensure_no_usage_error(&report)?;
    ensure_nothing_overwritten(&report, &args.output, &args.report)?;
    print_report_details(&report, args.format, &args.output);

    // First the main result, and then one file for each `--report`.
    let result = output::render_check(&report, args.format, args.output.result_style(), &paths);
    files::write(args.output.file.as_deref(), &result)?;
    for file in &args.report {
        let style = args.output.style(Stream::File);
        let text = output::render_check(&report, file.format, style, &paths);
        files::write(Some(&file.path), &text)?;
    }
    Ok(into_verdict(report))
}

/// Whether an outcome is about a topic: one root message, compared as Pulsar's broker does it.
fn is_about_topic(outcome: &Outcome) -> bool {
    // Only a comparison of whole files records their size.
    let compares_whole_files = outcome.size.is_some();
    outcome.profile == Profile::Pulsar && !compares_whole_files
}

/// Runs `protoward audit`.
pub fn audit(args: &AuditArgs) -> anyhow::Result<Verdict> {
    let paths = repository();
    let report = run::audit(args)?.report;

    ensure_no_usage_error(&report)?;
    ensure_nothing_overwritten(&report, &args.output, &args.report)?;
    // No format of `audit` changes what goes to standard error.
    print_report_details(&report, Format::Text, &args.output);

    let result = output::render_audit(&report, args.format, args.output.result_style(), &paths);
    files::write(args.output.file.as_deref(), &result)?;
    for file in &args.report {
        let style = args.output.style(Stream::File);
        let text = output::render_audit(&report, file.format, style, &paths);
        files::write(Some(&file.path), &text)?;
    }
    Ok(into_verdict(report))
}

/// Fails if nothing was checked because of a mistake on the command line. As after the mistakes
/// that clap finds, no report is written then, so the reports of earlier runs stay as they are.
fn ensure_no_usage_error(report: &Report) -> anyhow::Result<()> {
    let mut errors = report.errors.iter();
    if report.outcomes.is_empty()
        && let Some(mistake) = errors.find(|error| error.kind == ErrorKind::Usage)
    {
        match &mistake.help {
            Some(help) => bail!("{}: {help}", mistake.message),
            None => bail!("{}", mistake.message),
        }
    }
    Ok(())
}

/// Fails if `--output` or a `--report` would overwrite an input or another report.
fn ensure_nothing_overwritten<F>(
    report: &Report,
    args: &OutputArgs,
    report_files: &[ReportFile<F>],
) -> anyhow::Result<()> {
    let mut outputs: Vec<&Path> = Vec::new();
    outputs.extend(args.file.as_deref());
    outputs.extend(report_files.iter().map(|file| file.path.as_path()));
    files::refuse_overwrite(&outputs, &report.files)
}

/// Prints to standard error what a result in this format does not show.
fn print_report_details(report: &Report, format: Format, args: &OutputArgs) {
    let style = args.style(Stream::Stderr);
    let destination = match args.file {
        Some(_) => Destination::File,
        None => Destination::Stdout,
    };
    print_details(&output::render_details(report, format, destination, style));
}

/// The verdict of a report that is no longer needed.
fn into_verdict(report: Report) -> Verdict {
    let verdict = report.verdict();
    // The process ends, which frees a large report faster than dropping it.
    std::mem::forget(report);
    verdict
}
