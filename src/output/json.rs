//! JSON output, documented in `json.schema.json`.
//!
//! Within a `format_version`, keys can be added but are never renamed or removed. Each function is
//! named after the object it builds, and keys are written in source order.

use itertools::Itertools;
use serde::Serialize;

use crate::model::{
    AuditResult, Change, CheckResult, Comparison, Component, Finding, Fix, InputError, Location,
    Matrix, Occurrence, Operation, RejectedClients, Rejection, Status, Strategy, UsedBy, Verdict,
    Version, with_slashes,
};
use crate::output::parts::document::{self, array, object};
use crate::output::parts::entry::{self, Severity};
use crate::output::parts::view::{ReportView, ResultView};

const FORMAT_VERSION: u32 = 4;

/// A finding in the top-level list.
struct ListedFinding<'r> {
    finding: &'r Finding,
    /// An index into `subjects`, or `None` for a finding about the whole run.
    subject: Option<usize>,
}

/// A result, and where its findings are in the top-level list.
struct ListedSubject<'r> {
    result: ResultView<'r>,
    first_finding: usize,
}

pub(super) fn render(report: ReportView<'_>) -> String {
    let mut subjects = Vec::new();
    let mut findings = Vec::new();
    for (index, result) in report.results().enumerate() {
        subjects.push(ListedSubject {
            result,
            first_finding: findings.len(),
        });
        let subject = Some(index);
        for finding in &result.subject().findings {
            findings.push(ListedFinding { finding, subject });
        }
    }
    for finding in report.run_findings() {
        findings.push(ListedFinding {
            finding,
            subject: None,
        });
    }

    document::to_string(&object! {
        format_version: FORMAT_VERSION,
        tool: tool(),
        verdict: report.verdict().name(),
        subjects: array(&subjects, subject),
        findings: array(&findings, finding),
        notes: report.run_diagnostics().notes().collect_vec(),
        input_errors: report.run_diagnostics().errors().map(error).collect_vec(),
        summary: summary(report, &findings),
    })
}

fn summary(report: ReportView<'_>, findings: &[ListedFinding<'_>]) -> impl Serialize {
    let counts = findings
        .iter()
        .counts_by(|listed| Severity::from_finding(listed.finding));
    let count = |severity| counts.get(&severity).copied().unwrap_or(0);

    object! {
        errors: count(Severity::Error),
        warnings: count(Severity::Warning),
        infos: count(Severity::Info),
        undecided: count(Severity::Undecided),
        accepted: count(Severity::Accepted) + count(Severity::Allowed),
        input_errors: entry::errors(report).count(),
    }
}

pub(super) fn tool() -> impl Serialize {
    object! {
        name: env!("CARGO_PKG_NAME"),
        version: env!("CARGO_PKG_VERSION"),
    }
}

/// Builds the item in `subjects` for one proposed schema or history.
fn subject(listed: &ListedSubject<'_>) -> impl Serialize {
    let result = listed.result;
    let subject = result.subject();
    let broker = subject.broker.unwrap_or_default();
    let size = subject.size.unwrap_or_default();

    object! {
        name: &subject.name,
        proposed: subject.proposed.origin.argument(),
        version: subject.proposed.number,
        roots: subject.root.as_slice(),
        strategy: subject.strategy.to_string(),
        strategy_from_registry: subject.is_strategy_of_registry,
        profile: subject.profile.to_string(),
        operation: broker.operation.unwrap_or(Operation::Test).to_string(),
        checker: broker.checker.to_string(),
        verdict: result.verdict().name(),
        registry_accepts: subject.registry_accepts,
        #[serde(flatten)]
        check: check_keys(result.as_check()),
        files: size.files,
        changed: size.changed,
        excluded: size.excluded,
        unread: size.unread,
        messages: size.messages,
        services: size.services,
        comparisons: array(&subject.comparisons, comparison),
        notes: subject.diagnostics.notes().collect_vec(),
        input_errors: subject.diagnostics.errors().map(error).collect_vec(),

        #[serde(flatten)]
        audit: result.as_audit().map(|audit| audit_keys(audit, listed.first_finding)),
    }
}

/// Returns the keys of a subject that are null in an audit.
fn check_keys(check: Option<&CheckResult>) -> impl Serialize {
    let rejected_consumer = check.and_then(|check| check.rejected_consumer.as_ref());
    let baseline = check.and_then(|check| check.compared_with.as_ref());

    object! {
        reused_version: check.and_then(|check| check.reused_version),
        refused_consumer: rejected_consumer.map(|rejection| &rejection.broker_line),
        compared_with: baseline.map(ToString::to_string),
    }
}

/// Returns the keys of a subject that only an audit has.
fn audit_keys(audit: &AuditResult, first_finding: usize) -> impl Serialize {
    let matrix = audit.matrix.as_ref();
    object! {
        #[serde(flatten)]
        matrix: matrix.map(|matrix| matrix_keys(audit, matrix, first_finding)),
        #[serde(flatten)]
        rejected_clients: audit.rejected_clients.as_ref().map(rejected_clients_keys),
    }
}

fn comparison(comparison: &Comparison) -> impl Serialize {
    object! {
        version: comparison.existing.number,
        existing: comparison.existing.origin.argument(),
        #[serde(flatten)]
        proposed: comparison.proposed.as_deref().map(later_version_keys),
        component: comparison.component,
        direction: comparison.direction.to_string(),
        identical: comparison.identical,
        verdict: comparison.verdict.name(),
        fingerprint: comparison.fingerprint.as_ref().map(ToString::to_string),
        work: comparison.work,
    }
}

/// Returns the keys that identify the later version in a comparison or occurrence. Used only in
/// audits.
fn later_version_keys(version: &Version) -> impl Serialize {
    object! {
        proposed_version: version.number,
        proposed: version.origin.argument(),
    }
}

fn finding(listed: &ListedFinding<'_>) -> impl Serialize {
    let finding = listed.finding;
    let help = finding.description.help.to_string();
    let accepted = finding.accepted();
    let accepted_in = accepted.and_then(|accepted| accepted.file.as_deref());

    object! {
        subject: listed.subject,
        rule: finding.rule.id,
        level: finding.level.to_string(),
        undecided: finding.status == Status::Undecided,
        cause: finding.cause.map(|cause| cause.to_string()),
        element: &finding.element,
        changes: array(&finding.changes, change),
        registry_reasons: &finding.registry_reasons,
        message: &finding.description.message,
        help: if help.is_empty() { None } else { Some(help) },
        fix: finding.fix.as_deref().map(fix),
        accepted: accepted.map(|accepted| accepted.reason.as_str()),
        accepted_in: accepted_in.map(with_slashes),
        used_by: finding.used_by.as_ref().map(users),
        methods: finding.methods.as_ref().map(users),
        location: finding.location.as_ref().map(location),
        occurrences: array(&finding.occurrences, |item| occurrence(item, finding.component)),
    }
}

/// Serializes a change, using `null` for an absent value.
pub(super) fn change(change: &Change) -> impl Serialize {
    object! {
        property: change.property.to_string(),
        from: &change.values.old,
        to: &change.values.new,
    }
}

/// Serializes a fix. Fixes only insert text, so there is always one edit with an empty range.
fn fix(fix: &Fix) -> impl Serialize {
    let insertion = object! {
        location: location(&fix.location),
        start: fix.offset,
        end: fix.offset,
        text: fix.parts.concat(),
    };
    object! { title: &fix.title, edits: [insertion] }
}

fn users(users: &UsedBy) -> impl Serialize {
    object! { count: users.count, first: &users.first }
}

/// Serializes an occurrence. `component` comes from the parent finding.
fn occurrence(occurrence: &Occurrence, component: Option<Component>) -> impl Serialize {
    let existing = occurrence.existing.as_ref();
    let example = occurrence
        .example()
        .map(|example| object! { written: example.written, read: example.read });

    object! {
        version: existing.and_then(|version| version.number),
        existing: existing.map(|version| version.origin.argument()),
        #[serde(flatten)]
        proposed: occurrence.proposed.as_deref().map(later_version_keys),
        component: component,
        direction: occurrence.direction.as_ref().map(ToString::to_string),
        location: occurrence.location.as_ref().map(location),
        fingerprint: occurrence.fingerprint.as_ref().map(ToString::to_string),
        impact: occurrence.impact,
        example: example,
        #[serde(flatten)]
        facts: &occurrence.facts,
        broker: &occurrence.broker_line,
    }
}

/// Returns the keys that describe a subject's compatibility matrix.
///
/// `readable` and `impact` are indexed by writer, then by reader.
fn matrix_keys<'a>(
    result: &'a AuditResult,
    matrix: &'a Matrix,
    first_finding: usize,
) -> impl Serialize {
    let mut timeline = result.timeline();
    for index in timeline.iter_mut().flatten() {
        *index += first_finding;
    }

    let strictest: Vec<String> = matrix.strictest().iter().map(Strategy::to_string).collect();
    let strategies: Vec<_> = Matrix::strategies()
        .map(|strategy| strategy_result(matrix, strategy))
        .collect();

    object! {
        versions: array(&matrix.versions, |version| object! {
            version: version.number,
            input: version.origin.argument(),
        }),
        timeline: timeline,
        readable: array(&matrix.cells, |row| array(row, |cell| is_compatible(cell.as_ref()?.verdict))),
        impact: array(&matrix.cells, |row| array(row, |cell| cell.as_ref()?.impact)),
        strictest: strictest,
        strategies: strategies,
    }
}

/// Reports whether a history satisfies a strategy and, if not, the worst pair and the rule it
/// violates.
fn strategy_result(matrix: &Matrix, strategy: Strategy) -> impl Serialize {
    let worst_pair = matrix.worst_pair(strategy);
    let verdict = worst_pair.map_or(Verdict::Compatible, |pair| matrix.verdict(pair));
    let rule = worst_pair.and_then(|pair| matrix.cell(pair)?.rule);
    let has_pairs = matrix.versions.len() > 1;

    object! {
        strategy: strategy.to_string(),
        satisfied: if has_pairs { is_compatible(verdict) } else { None },
        writer: worst_pair.map(|pair| pair.writer),
        reader: worst_pair.map(|pair| pair.reader),
        rule: rule.map(|rule| rule.id),
    }
}

/// Returns `None` if compatibility could not be determined.
fn is_compatible(verdict: Verdict) -> Option<bool> {
    match verdict {
        Verdict::Compatible => Some(true),
        Verdict::Incompatible => Some(false),
        Verdict::Undecided | Verdict::Invalid => None,
    }
}

/// Returns the keys that list a topic's rejected consumers and new versions.
///
/// `admission` contains all rejections, and `not_new` the subset that also occurs without PIP-246.
fn rejected_clients_keys(rejected_clients: &RejectedClients) -> impl Serialize {
    object! {
        admission: rejections(rejected_clients, |_| true),
        not_new: rejections(rejected_clients, |rejection| !rejection.needs_pip_246),
    }
}

/// Serializes the rejections that match `is_listed`.
fn rejections(
    rejected_clients: &RejectedClients,
    is_listed: fn(&Rejection) -> bool,
) -> impl Serialize {
    let rejected_consumers: Vec<_> = rejected_clients
        .rejected_consumers
        .iter()
        .filter(|rejection| is_listed(rejection))
        .map(rejected_consumer)
        .collect();
    let blocked = rejected_clients
        .blocked
        .as_ref()
        .filter(|rejection| is_listed(rejection))
        .map(|rejection| &rejection.broker_line);

    object! { refused_consumers: rejected_consumers, blocked: blocked }
}

fn rejected_consumer(rejection: &Rejection) -> impl Serialize {
    let version = &rejection.version;

    // `input` is present only for unnumbered versions.
    let input_key = match version.number {
        Some(_) => None,
        None => Some(object! { input: version.origin.argument() }),
    };

    object! {
        version: version.number,
        #[serde(flatten)]
        input: input_key,
        broker: &rejection.broker_line,
    }
}

pub(super) fn error(error: &InputError) -> impl Serialize {
    object! {
        kind: error.kind,
        message: &error.message,
        help: &error.help,
        input: error.input.argument(),
        location: error.location.as_ref().map(location),
    }
}

pub(super) fn location(location: &Location) -> impl Serialize {
    object! {
        file: location.file.argument(),
        line: location.line,
        column: location.column,
        end_line: location.end_line,
        end_column: location.end_column,
    }
}
