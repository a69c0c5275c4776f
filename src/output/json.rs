//! JSON for programs, as `json.schema.json` documents it. Within a `format_version`, keys are added, but never renamed or removed.

use serde::Serialize;

use super::document::{self, array, object};
use super::entry;
use crate::model::{
    Admission, Comparison, Component, Finding, Fix, InputError, Location, Matrix, Occurrence,
    Operation, Outcome, Rejection, Report, Status, Strategy, UsedBy, Verdict, Version,
};

pub(super) fn render(report: &Report) -> String {
    document::to_string(&object! {
        format_version: 3,
        tool: tool(),
        verdict: report.verdict().name(),
        subjects: array(&report.outcomes, subject),
        notices: &report.notices,
        errors: array(&report.errors, error),
        summary: object! {
            subjects: report.outcomes.len(),
            findings: report.findings().count(),
            errors: entry::errors(report).count(),
        },
    })
}

pub(super) fn tool() -> impl Serialize {
    object! { name: env!("CARGO_PKG_NAME"), version: env!("CARGO_PKG_VERSION") }
}

fn subject(outcome: &Outcome) -> impl Serialize {
    let (broker, size) = (
        outcome.broker.unwrap_or_default(),
        outcome.size.unwrap_or_default(),
    );
    object! {
        name: &outcome.name,
        proposed: outcome.proposed.origin.argument(),
        version: outcome.proposed.number,
        roots: outcome.root.as_slice(),
        strategy: outcome.strategy.to_string(),
        strategy_from_registry: outcome.is_strategy_of_registry,
        profile: outcome.profile.to_string(),
        operation: broker.operation.unwrap_or(Operation::Test).to_string(),
        checker: broker.checker.to_string(),
        verdict: outcome.verdict().name(),
        reused_version: outcome.reused_version,
        compared_with: &outcome.compared_with,
        files: size.files,
        excluded: size.excluded,
        unread: size.unread,
        messages: size.messages,
        services: size.services,
        comparisons: array(&outcome.comparisons, comparison),
        findings: array(&outcome.findings, finding),
        notices: &outcome.notices,
        errors: array(&outcome.errors, error),
        #[serde(flatten)]
        matrix: outcome.matrix.as_ref().map(|it| matrix(outcome, it)),
        #[serde(flatten)]
        admission: outcome.admission.as_ref().map(admission),
    }
}

fn admission(
    Admission {
        refused_consumers,
        blocked,
    }: &Admission,
) -> impl Serialize {
    let keys = |is_listed: fn(&Rejection) -> bool| {
        let consumers = refused_consumers.iter().filter(|it| is_listed(it)).map(|it| {
            let input = it.version.number.is_none().then(|| it.version.origin.argument());
            object! { version: it.version.number, #[serde(flatten)] input: input.map(|it| object! { input: it }), broker: &it.broker_line }
        });
        object! {
            refused_consumers: consumers.collect::<Vec<_>>(),
            blocked: blocked.as_ref().filter(|it| is_listed(it)).map(|it| &it.broker_line),
        }
    };
    object! { admission: keys(|_| true), not_new: keys(|it| !it.is_new) }
}

fn comparison(comparison: &Comparison) -> impl Serialize {
    object! {
        version: comparison.existing.number,
        existing: comparison.existing.origin.argument(),
        #[serde(flatten)]
        proposed: comparison.proposed.as_deref().map(later_version),
        component: comparison.component,
        direction: comparison.direction.to_string(),
        identical: comparison.identical,
        verdict: comparison.verdict.name(),
        fingerprint: comparison.fingerprint.map(|it| it.to_string()),
        work: comparison.work,
    }
}

/// The keys that only comparisons and occurrences of an audit have.
fn later_version(version: &Version) -> impl Serialize {
    object! { proposed_version: version.number, proposed: version.origin.argument() }
}

fn finding(finding: &Finding) -> impl Serialize {
    object! {
        rule: finding.rule.id,
        level: finding.level.to_string(),
        undecided: finding.status == Status::Undecided,
        element: &finding.element,
        message: &finding.description.message,
        help: Some(&finding.description.help).filter(|help| !help.is_empty()),
        fix: finding.fix.as_deref().map(fix),
        allowed: finding.accepted(),
        used_by: finding.used_by.as_ref().map(users),
        methods: finding.methods.as_ref().map(users),
        location: finding.location.as_ref().map(location),
        occurrences: array(&finding.occurrences, |it| occurrence(it, finding.component)),
    }
}

fn fix(
    Fix {
        title,
        location: at,
        offset,
        parts,
        ..
    }: &Fix,
) -> impl Serialize {
    object! { title: title, edits: [object! { location: location(at), start: offset, end: offset, text: parts.concat() }] }
}

fn users(users: &UsedBy) -> impl Serialize {
    object! { count: users.count, first: &users.first }
}

fn occurrence(occurrence: &Occurrence, component: Option<Component>) -> impl Serialize {
    let Occurrence {
        existing, facts, ..
    } = occurrence;
    object! {
        version: existing.as_ref().and_then(|version| version.number),
        existing: existing.as_ref().map(|version| version.origin.argument()),
        #[serde(flatten)]
        proposed: occurrence.proposed.as_deref().map(later_version),
        component: component,
        direction: occurrence.direction.map(|it| it.to_string()),
        location: occurrence.location.as_ref().map(location),
        fingerprint: occurrence.fingerprint.map(|it| it.to_string()),
        impact: occurrence.impact,
        example: occurrence.example().map(|it| object! { written: it.written, read: it.read }),
        #[serde(flatten)]
        facts: facts,
        broker: &occurrence.broker_line,
    }
}

fn matrix<'a>(outcome: &'a Outcome, matrix: &'a Matrix) -> impl Serialize {
    object! {
        versions: array(&matrix.versions, |it| object! { version: it.number, input: it.origin.argument() }),
        timeline: outcome.timeline(),
        readable: array(&matrix.cells, |row| array(row, |cell| is_compatible(cell.verdict))),
        impact: array(&matrix.cells, |row| array(row, |cell| cell.impact)),
        strictest: matrix.strictest().iter().map(Strategy::to_string).collect::<Vec<_>>(),
        strategies: Matrix::strategies().map(|it| strategy(matrix, it)).collect::<Vec<_>>(),
    }
}

fn strategy(matrix: &Matrix, strategy: Strategy) -> impl Serialize {
    let pair = matrix.worst_pair(strategy);
    let cell = pair.map(|[writer, reader]| matrix.cells[writer][reader]);
    object! {
        strategy: strategy.to_string(),
        satisfied: cell.map_or(Some(true), |cell| is_compatible(cell.verdict)),
        writer: pair.map(|[writer, _]| writer),
        reader: pair.map(|[_, reader]| reader),
        rule: cell.and_then(|cell| Some(cell.rule?.id)),
    }
}

fn is_compatible(verdict: Verdict) -> Option<bool> {
    match verdict {
        Verdict::Compatible => Some(true),
        Verdict::Incompatible => Some(false),
        Verdict::Undecided | Verdict::Invalid => None,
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
