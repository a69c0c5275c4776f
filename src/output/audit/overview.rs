//! The overview table for an audit of many topics or subjects. Only those with a problem get a row.
//!
//! This module builds the table for all formats and prints it as text.

use itertools::Itertools;

use super::rejected_clients;
use super::table::TableLayout;
use crate::model::{AuditReport, AuditResult, RejectedClients, Summary, Verdict};
use crate::output::parts::entry::Severity;
use crate::output::parts::printer::{HANGING_INDENT, Printer, UNBREAKABLE};
use crate::output::parts::verdict::verdict_color;
use crate::output::parts::view::{AuditLayout, ReportView};
use crate::output::parts::words;
use crate::output::text;
use crate::shell::CommandLine;

/// The placeholder for a cell that does not apply.
const NO_VALUE: &str = "-";

/// Prints the table and, except in quiet mode, the notes and a summary.
///
/// ```text
/// subject  strategy  versions  cause
/// orders   FULL      v1-v4     TYPE_CHANGED at shop.Order.id
///
/// 1 of 140 subjects is affected. Details: protoward audit …
/// ```
pub fn print(out: &mut Printer, report: &AuditReport) {
    let mut table = OverviewTable::new(report);

    if !table.rows.is_empty() {
        let layout = TableLayout::new(&table.head, table.rows.iter().map(|row| &row.cells));
        layout.print_head(out);
        for row in &table.rows {
            layout.print_row(out, &row.cells, verdict_color(row.result.verdict()));
        }
        out.end_line();
    }

    if !out.style.is_quiet() && !report.histories.is_empty() {
        text::print_notes(out, ReportView::Audit(report, AuditLayout::Overview));
        // The command stays on one line, so that it can be pasted.
        table.command = table
            .command
            .map(|command| command.replace(' ', UNBREAKABLE));
        out.put(table.summary()).wrap(HANGING_INDENT);
    }
}

/// A table of the topics or subjects that have a problem, most urgent first.
pub struct OverviewTable<'a> {
    /// The column headers.
    pub head: Vec<String>,
    pub rows: Vec<OverviewRow<'a>>,
    counts: String,
    /// The command to audit the first row in detail.
    command: Option<String>,
}

/// A topic or subject that has a problem.
pub struct OverviewRow<'a> {
    pub result: &'a AuditResult,
    /// One cell per column, starting with the name.
    pub cells: Vec<String>,
}

impl<'a> OverviewTable<'a> {
    pub fn new(report: &'a AuditReport) -> Self {
        let kind = OverviewKind::from_report(report);

        let rows: Vec<OverviewRow<'a>> = report
            .histories
            .iter()
            .filter(|result| SubjectHealth::from_result(result).has_row())
            .sorted_by_key(|result| SubjectHealth::from_result(result))
            .map(|result| OverviewRow::new(result, kind))
            .collect();

        Self {
            head: kind.head().iter().map(ToString::to_string).collect(),
            counts: describe_counts(report, kind),
            command: rows.first().map(|row| audit_command(row.result)),
            rows,
        }
    }

    /// Returns the line below the table.
    pub fn summary(&self) -> String {
        match &self.command {
            Some(command) => format!("{}. Details: {command}", self.counts),
            None => self.counts.clone(),
        }
    }
}

impl<'a> OverviewRow<'a> {
    /// Creates the row for a result. The cell order must match [`OverviewKind::head`].
    fn new(result: &'a AuditResult, kind: OverviewKind) -> Self {
        let mut cells = vec![result.subject.name.clone().unwrap_or_default()];

        if let Some(versions) = describe_version_range(result) {
            cells.push(result.subject.strategy.to_string());
            cells.push(versions);
        } else {
            cells.push(NO_VALUE.to_owned());
            cells.push(NO_VALUE.to_owned());
        }

        if kind == OverviewKind::Topics {
            if let Some(rejected_clients) = &result.rejected_clients {
                cells.push(describe_rejected_consumers(rejected_clients));
                cells.push(describe_new_versions(rejected_clients));
            } else {
                cells.push(NO_VALUE.to_owned());
                cells.push(NO_VALUE.to_owned());
            }
        }

        cells.extend(describe_cause(result));
        Self { result, cells }
    }
}

/// The kind of item in an overview, which determines its columns.
#[derive(Clone, Copy, PartialEq, Eq)]
enum OverviewKind {
    /// Pulsar topics, where the broker can reject consumers and new versions.
    Topics,
    /// Subjects in any other registry.
    Subjects,
}

impl OverviewKind {
    fn from_report(report: &AuditReport) -> Self {
        let has_topics = report.histories.iter().any(|result| {
            result.rejected_clients.is_some()
                || (result.subject.broker.is_some() && result.subject.has_broker)
        });
        if has_topics {
            Self::Topics
        } else {
            Self::Subjects
        }
    }

    fn noun(self) -> &'static str {
        match self {
            Self::Topics => "topic",
            Self::Subjects => "subject",
        }
    }

    /// Returns the column headers.
    fn head(self) -> &'static [&'static str] {
        match self {
            Self::Topics => &[
                "topic",
                "strategy",
                "versions",
                "consumers rejected",
                "new versions",
                "cause",
            ],
            Self::Subjects => &["subject", "strategy", "versions", "cause"],
        }
    }
}

/// The status of a topic or subject, ordered from most to least urgent.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
enum SubjectHealth {
    /// The broker rejects a client or, without a broker, the history contains a break.
    Affected,
    /// The history has a break, but the broker rejects nothing.
    BrokenEarlier,
    /// At least one version could not be read or compared.
    Unchecked,
    /// Nothing was compared, because the registry's strategy accepts every schema.
    AcceptsAll,
    Fine,
}

impl SubjectHealth {
    fn from_result(result: &AuditResult) -> Self {
        if result.rejections().next().is_some() {
            return Self::Affected;
        }
        match result.verdict() {
            Verdict::Incompatible if result.rejected_clients.is_some() => Self::BrokenEarlier,
            Verdict::Incompatible => Self::Affected,
            Verdict::Invalid | Verdict::Undecided => Self::Unchecked,
            Verdict::Compatible if result.subject.summary == Some(Summary::RegistryAcceptsAll) => {
                Self::AcceptsAll
            }
            Verdict::Compatible => Self::Fine,
        }
    }

    fn has_row(self) -> bool {
        matches!(self, Self::Affected | Self::BrokenEarlier | Self::Unchecked)
    }
}

/// Counts the topics or subjects by status.
///
/// ```text
/// 2 of 140 topics are affected, 1 only had breaks in the past, 3 could not be checked
/// ```
fn describe_counts(report: &AuditReport, kind: OverviewKind) -> String {
    let counts = report
        .histories
        .iter()
        .counts_by(SubjectHealth::from_result);

    let affected = counts.get(&SubjectHealth::Affected).copied().unwrap_or(0);
    let total = words::count(report.histories.len(), kind.noun());
    let is_singular = affected == 1 || report.histories.len() == 1;
    let verb = if is_singular { "is" } else { "are" };
    let mut parts = vec![format!("{affected} of {total} {verb} affected")];

    if let Some(number) = counts.get(&SubjectHealth::BrokenEarlier) {
        parts.push(format!("{number} only had breaks in the past"));
    }
    if let Some(number) = counts.get(&SubjectHealth::Unchecked) {
        parts.push(format!("{number} could not be checked"));
    }
    if let Some(number) = counts.get(&SubjectHealth::AcceptsAll) {
        parts.push(format!(
            "{number} not compared, because the registry accepts everything (set `--strategy`)"
        ));
    }
    parts.join(", ")
}

/// Returns the command that audits one topic or subject.
fn audit_command(result: &AuditResult) -> String {
    let argument = result.subject.proposed.origin.operand();
    CommandLine::protoward(["audit", &argument]).to_string()
}

/// Formats the range of version numbers: `v0-v3`, or `v0` for a single version. Returns `None` if
/// there is no history or no numbered version.
fn describe_version_range(result: &AuditResult) -> Option<String> {
    let versions = &result.matrix.as_ref()?.versions;
    let mut numbers = versions.iter().filter_map(|version| version.number);

    let first = numbers.next()?;
    match numbers.next_back() {
        Some(last) => Some(format!("v{first}-v{last}")),
        None => Some(format!("v{first}")),
    }
}

/// Lists the versions that consumers cannot connect with, or returns `none`.
fn describe_rejected_consumers(rejected_clients: &RejectedClients) -> String {
    if rejected_clients.rejected_consumers.is_empty() {
        return "none".to_owned();
    }
    rejected_clients::list_consumers(&rejected_clients.rejected_consumers)
}

fn describe_new_versions(rejected_clients: &RejectedClients) -> String {
    match &rejected_clients.blocked {
        Some(rejection) => format!("blocked{}", rejected_clients::not_new_marker(rejection)),
        None => "possible".to_owned(),
    }
}

/// Returns the cause column. In order of preference, this is the first broker rejection, the first
/// input error or the most severe failing finding.
fn describe_cause(result: &AuditResult) -> Option<String> {
    if let Some(rejection) = result.rejections().next() {
        return Some(rejected_clients::describe_cause(rejection));
    }
    if let Some(error) = result.subject.diagnostics.errors().next() {
        return Some(error.message.clone());
    }

    let worst = result
        .subject
        .findings
        .iter()
        .filter(|finding| finding.fails())
        .min_by_key(|finding| Severity::from_finding(finding))?;
    Some(format!("{} at {}", worst.rule.id, worst.element))
}
