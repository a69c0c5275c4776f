//! Writes the result of a check or an audit, in all formats that the user asks for.

use std::path::Path;
use std::{env, mem};

use anyhow::bail;

use crate::cli::args::{OutputArgs, ReportFile};
use crate::cli::files;
use crate::cli::terminal::{Stream, print_details};
use crate::model::{ErrorKind, Report, Verdict};
use crate::output::{self, AuditFormat, Destination, Format, Style};
use crate::source::{Environment, RepoPaths};

/// A format of `check`, or one of `audit`.
pub trait ReportFormat: Copy {
    fn render(self, report: &Report, style: Style, paths: &RepoPaths) -> String;

    /// Returns the format that decides what goes to standard error beside a result in this one.
    fn for_details(self) -> Format;
}

impl ReportFormat for Format {
    fn render(self, report: &Report, style: Style, paths: &RepoPaths) -> String {
        output::render_check(report, self, style, paths)
    }

    fn for_details(self) -> Format {
        self
    }
}

impl ReportFormat for AuditFormat {
    fn render(self, report: &Report, style: Style, paths: &RepoPaths) -> String {
        output::render_audit(report, self, style, paths)
    }

    fn for_details(self) -> Format {
        // No format of `audit` changes what goes to standard error.
        Format::Text
    }
}

/// Writes the main result in `format`, and then a file for each `--report`. Returns the verdict,
/// with which the process should end.
pub fn write<F: ReportFormat>(
    report: Report,
    format: F,
    args: &OutputArgs,
    report_files: &[ReportFile<F>],
) -> anyhow::Result<Verdict> {
    ensure_no_usage_error(&report)?;
    ensure_nothing_overwritten(&report, args, report_files)?;
    print_report_details(&report, format.for_details(), args);

    let paths = RepoPaths::here(&Environment::new(env::vars_os()));
    let result = format.render(&report, args.result_style(), &paths);
    files::write(args.file.as_deref(), &result)?;
    for file in report_files {
        let text = file
            .format
            .render(&report, args.style(Stream::File), &paths);
        files::write(Some(&file.path), &text)?;
    }

    let verdict = report.verdict();
    // The process ends, which frees a large report faster than dropping it.
    mem::forget(report);
    Ok(verdict)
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
