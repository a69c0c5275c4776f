//! Turns a [`Report`] into text, with one file for each format.
//!
//! A format only prints. It never decides a level or a verdict, and never looks into a message, a label or a help text. Each file
//! uses only those that are declared before it.

mod printer;
mod document;
mod words;
mod impact;
mod entry;
mod summary;
mod diagnostic;
mod short;
mod text;
mod overview;
mod history;
mod audit;
mod markdown;
mod html;
mod json;
mod github;
mod gitlab;
mod sarif;
mod junit;
pub mod explain;
pub mod inspect;

pub use html::MAX_VERSIONS;
use printer::Printer;
pub use printer::{Style, Verbosity, escape};
pub use words::count;

use crate::model::Report;
use crate::source::RepoPaths;

/// A format of reports.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum Format {
    /// For people.
    Text,
    /// One line for each finding.
    Short,
    /// For programs, documented and stable.
    Json,
    /// For reviewers and release notes.
    Markdown,
    /// Annotations for GitHub Actions.
    Github,
    /// GitLab's code quality report.
    Gitlab,
    /// For code scanning.
    Sarif,
    /// For tools that show test results.
    Junit,
    /// The lines that Pulsar's broker logs.
    Broker,
}

/// A format of audits.
#[derive(Clone, Copy, Debug, PartialEq, Eq, clap::ValueEnum)]
pub enum AuditFormat {
    Text,
    Markdown,
    Json,
    Html,
}

/// Where the result of a run is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Destination {
    /// Standard output, which the user sees together with standard error.
    Stdout,
    /// The file that `--output` names.
    File,
}

/// The result of a check.
pub fn render_check(report: &Report, format: Format, style: Style, paths: &RepoPaths) -> String {
    match format {
        Format::Text => style.render(|out| text::print(out, report)),
        Format::Short => style.render(|out| short::print(out, report)),
        Format::Json => json::render(report),
        Format::Markdown => markdown::render(report, paths),
        Format::Github => style.render(|out| github::print(out, report, paths)),
        Format::Gitlab => gitlab::render(report, paths),
        Format::Sarif => sarif::render(report, paths),
        Format::Junit => style.render(|out| junit::print(out, report, paths)),
        Format::Broker => style.render(|out| print_broker_lines(out, report)),
    }
}

fn print_broker_lines(out: &mut Printer, report: &Report) {
    for line in report
        .outcomes
        .iter()
        .filter_map(|outcome| outcome.broker_line.as_ref())
    {
        out.line(line);
    }
}

/// The result of an audit.
pub fn render_audit(
    report: &Report,
    format: AuditFormat,
    style: Style,
    paths: &RepoPaths,
) -> String {
    match format {
        AuditFormat::Text if report.is_overview => style.render(|out| overview::print(out, report)),
        AuditFormat::Text => style.render(|out| audit::print(out, report)),
        AuditFormat::Markdown => markdown::render(report, paths),
        AuditFormat::Json => json::render(report),
        AuditFormat::Html => html::render(report),
    }
}

/// The text for standard error: what the user must see but the result does not show, and what `--verbose` adds.
pub fn render_details(
    report: &Report,
    format: Format,
    destination: Destination,
    style: Style,
) -> String {
    style.render(|out| {
        if style.is_verbose() {
            text::print_log(out, report);
        }
        let result_shows_errors =
            matches!(format, Format::Short | Format::Github) && destination == Destination::Stdout;
        if !result_shows_errors {
            // The rows of a table have the other errors, which are usually alike.
            let shown = if report.is_overview {
                report.errors.len() + 1
            } else {
                usize::MAX
            };
            entry::errors(report)
                .take(shown)
                .for_each(|error| diagnostic::print(out, &error));
        }
        match format {
            _ if style.is_quiet() => {}
            Format::Short => {
                entry::notices(report).for_each(|notice| short::print_line(out, &notice))
            }
            Format::Broker => {
                let mut findings = entry::distinct_findings(report);
                findings.retain(|entry| {
                    entry
                        .finding()
                        .is_some_and(|it| it.newest().broker_line.is_none())
                });
                text::print_findings(out, &findings);
                text::print_notices(out, report);
                // The broker's lines do not name their topics.
                if report.outcomes.len() > 1 {
                    summary::print(out, report);
                }
            }
            _ => {}
        }
    })
}
