//! Writes the result of a check or audit in all requested formats.

use std::env;
use std::path::Path;

use anyhow::bail;

use crate::cli::args::{AuditArgs, CheckArgs, OutputArgs, ReportFile};
use crate::cli::files;
use crate::cli::runner_commands::Syntax;
use crate::cli::terminal::{Stream, print_details};
use crate::model::{AuditReport, CheckReport, ErrorKind, Verdict};
use crate::output::{self, AuditFormat, AuditLayout, Destination, Format, ReportView, Style};
use crate::vfs::{Environment, RepoPaths};

/// Writes the check reports and returns the verdict for the exit code.
pub fn write_check(report: CheckReport, args: &CheckArgs) -> anyhow::Result<Verdict> {
    let view = ReportView::Check(leak(report));
    ensure_no_usage_error(view)?;
    ensure_nothing_overwritten(view, &args.output, &args.report)?;

    print_report_details(view, args.format, &args.output);
    let render = |format, style, paths: &RepoPaths| output::render(view, format, style, paths);
    write_all(args.format, &args.output, &args.report, render)?;
    announce_file(&args.output, || output::headline(view));
    Ok(view.verdict())
}

/// Writes the audit reports and returns the verdict for the exit code.
pub fn write_audit(
    report: AuditReport,
    layout: AuditLayout,
    args: &AuditArgs,
) -> anyhow::Result<Verdict> {
    let report = leak(report);
    let view = ReportView::Audit(report, layout);
    ensure_no_usage_error(view)?;
    ensure_nothing_overwritten(view, &args.output, &args.report)?;

    let details = if args.format == AuditFormat::Short {
        Format::Short
    } else {
        Format::Text
    };
    print_report_details(view, details, &args.output);
    let render = |format, style, paths: &RepoPaths| {
        output::render_audit(report, layout, format, style, paths)
    };
    write_all(args.format, &args.output, &args.report, render)?;
    announce_file(&args.output, || output::headline(view));
    Ok(view.verdict())
}

/// Tells a user at a terminal the `outcome`, and where `--output` put the result.
pub fn announce_file(args: &OutputArgs, outcome: impl FnOnce() -> String) {
    if let Some(file) = &args.file
        && !args.quiet
        && Stream::Stderr.is_terminal()
    {
        let line = format!("{}; wrote `{}`", outcome(), file.display());
        print_details(&format!("{}\n", output::escape(&line)));
    }
}

/// Avoids the cost of dropping a large report just before the process exits.
fn leak<R>(report: R) -> &'static R {
    Box::leak(Box::new(report))
}

/// Writes the main result in `format`, and then a file for each `--report`.
fn write_all<F: Copy + Into<Syntax>>(
    format: F,
    args: &OutputArgs,
    report_files: &[ReportFile<F>],
    render: impl Fn(F, Style, &RepoPaths) -> String,
) -> anyhow::Result<()> {
    let paths = RepoPaths::here(&Environment::new(env::vars_os()));
    let result = render(format, args.result_style(), &paths);
    files::write(args.file.as_deref(), &result, format.into())?;

    for file in report_files {
        let text = render(file.format, args.style(Stream::File), &paths);
        files::write(Some(&file.path), &text, file.format.into())?;
    }
    Ok(())
}

/// Fails if a usage error prevented all checks. As with clap's errors, no report is written, so
/// existing report files are preserved.
pub fn ensure_no_usage_error(report: ReportView<'_>) -> anyhow::Result<()> {
    let mut errors = report.run_diagnostics().errors();
    if report.results().next().is_none()
        && let Some(error) = errors.find(|error| error.kind == ErrorKind::Usage)
    {
        match &error.help {
            Some(help) => bail!("{}: {help}", error.message),
            None => bail!("{}", error.message),
        }
    }
    Ok(())
}

/// Fails if `--output` or a `--report` would overwrite an input or another report.
fn ensure_nothing_overwritten<F>(
    report: ReportView<'_>,
    args: &OutputArgs,
    report_files: &[ReportFile<F>],
) -> anyhow::Result<()> {
    let mut outputs: Vec<&Path> = Vec::new();
    outputs.extend(args.file.as_deref());
    outputs.extend(report_files.iter().map(|file| file.path.as_path()));
    files::reject_overwrite(&outputs, &report.inputs().files)
}

/// Prints the diagnostics that `format` omits, and the `--verbose` log, to standard error.
pub fn print_report_details(report: ReportView<'_>, format: Format, args: &OutputArgs) {
    let style = args.style(Stream::Stderr);
    let destination = match args.file {
        Some(_) => Destination::File,
        None => Destination::Stdout,
    };
    print_details(&output::render_details(report, format, destination, style));
}
