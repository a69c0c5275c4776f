//! Renders reports, with one module per output format.
//!
//! Formats only print. They never determine a level or verdict, and never parse a message, label or
//! help text. Each module depends only on those declared before it.

mod parts;
mod short;
mod text;
mod broker;
mod audit;
mod markdown;
#[cfg(feature = "html")]
mod html;
mod json;
mod ci;
#[cfg(feature = "cli")]
pub mod changelog;
#[cfg(feature = "cli")]
pub mod explain;
#[cfg(feature = "cli")]
pub mod inspect;

pub use audit::excerpt::MAX_GRID_VERSIONS;
use ci::{github, gitlab, junit, sarif};
#[cfg(feature = "html")]
pub use html::MAX_HTML_VERSIONS;
pub use parts::document::escape_controls;
use parts::listing::WarningForm;
use parts::printer::Printer;
pub use parts::printer::{Style, Verbosity, escape};
pub use parts::summary::headline;
pub use parts::view::{AuditLayout, ReportView};
pub use parts::words::count;
use parts::{entry, listing};

use crate::model::{AuditReport, CheckReport, Choice, parse_by_name};
use crate::vfs::RepoPaths;

/// An output format for reports.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum Format {
    /// Human-readable text.
    Text,
    /// One line per finding.
    Short,
    /// Machine-readable, documented and stable.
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

impl Choice for Format {}
parse_by_name!(Format);

/// An output format for audits.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
pub enum AuditFormat {
    Text,
    Short,
    Markdown,
    Json,
    Html,
}

impl Choice for AuditFormat {}

/// Where the result of a run is written.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Destination {
    /// Standard output, which the user sees together with standard error.
    Stdout,
    /// The file given by `--output`.
    File,
}

impl CheckReport {
    /// Renders the report as the CLI would write it to a file. Text output additionally starts with
    /// the input errors, which the CLI writes to standard error.
    pub fn render(&self, format: Format) -> String {
        render_standalone(ReportView::Check(self), format)
    }
}

impl AuditReport {
    /// Renders the report in the given format. See [`CheckReport::render`].
    pub fn render(&self, format: Format) -> String {
        render_standalone(ReportView::Audit(self, AuditLayout::Detailed), format)
    }

    /// Renders the [audit](crate::audit) as a self-contained HTML page. Unlike on the command line,
    /// the cells of its grid have no details.
    #[cfg(feature = "html")]
    pub fn render_html(&self) -> String {
        html::render(self, AuditLayout::Detailed, &RepoPaths::default())
    }
}

/// Renders a report for library callers. Input errors are inlined in text output instead of going
/// to standard error.
fn render_standalone(report: ReportView<'_>, format: Format) -> String {
    let style = Style::default();
    let rendered = render(report, format, style, &RepoPaths::default());
    if format != Format::Text {
        return rendered;
    }
    render_details(report, format, Destination::Stdout, style) + &rendered
}

pub fn render(report: ReportView<'_>, format: Format, style: Style, paths: &RepoPaths) -> String {
    match format {
        Format::Text => render_text(report, style),
        Format::Short => style.render(|out| short::print(out, report)),
        Format::Json => json::render(report),
        Format::Markdown => markdown::render(report, style, paths),
        Format::Github => style.render(|out| github::print(out, report, paths)),
        Format::Gitlab => gitlab::render(report, paths),
        Format::Sarif => sarif::render(report, paths),
        Format::Junit => junit::render(report, paths),
        Format::Broker => style.render(|out| broker::print(out, report)),
    }
}

#[cfg(feature = "cli")]
pub fn render_audit(
    audit: &AuditReport,
    layout: AuditLayout,
    format: AuditFormat,
    style: Style,
    paths: &RepoPaths,
) -> String {
    let report = ReportView::Audit(audit, layout);
    match format {
        AuditFormat::Text => render_text(report, style),
        AuditFormat::Short => style.render(|out| short::print(out, report)),
        AuditFormat::Markdown => markdown::render(report, style, paths),
        AuditFormat::Json => json::render(report),
        AuditFormat::Html => html::render(audit, layout, paths),
    }
}

fn render_text(report: ReportView<'_>, style: Style) -> String {
    style.render(|out| match report {
        ReportView::Check(check) => text::print(out, check),
        ReportView::Audit(audit, AuditLayout::Detailed) => audit::text::print(out, audit),
        ReportView::Audit(audit, AuditLayout::Overview) => audit::overview::print(out, audit),
    })
}

/// Renders the text for standard error: diagnostics missing from the main output, plus the
/// `--verbose` log.
///
/// `format` and `destination` describe the main output.
pub fn render_details(
    report: ReportView<'_>,
    format: Format,
    destination: Destination,
    style: Style,
) -> String {
    // The `short` and `github` formats include input errors, but the user only sees them if the
    // output goes to stdout.
    let result_shows_errors =
        matches!(format, Format::Short | Format::Github) && destination == Destination::Stdout;

    style.render(|out| {
        if style.is_verbose() {
            text::print_log(out, report);
        }
        if !result_shows_errors {
            print_input_errors(out, report);
        }
        if style.is_quiet() {
            return;
        }

        match format {
            Format::Short => short::print_notes(out, report),
            Format::Broker => broker::print_details(out, report),
            _ => {}
        }
    })
}

fn print_input_errors(out: &mut Printer, report: ReportView<'_>) {
    // The overview table already shows per-subject errors, and they tend to be similar. Print the
    // run-level errors, which come first, plus one subject error.
    let limit = if report.is_overview() {
        report.run_diagnostics().errors().count() + 1
    } else {
        usize::MAX
    };
    let errors = entry::errors(report).take(limit);
    for section in listing::sections(
        errors,
        listing::ROOM_FOR_ERRORS,
        WarningForm::Full,
        out.style,
    ) {
        text::print_section(out, &section);
    }
}
