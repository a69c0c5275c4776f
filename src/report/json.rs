//! JSON for programs, `format_version` 2. `json.schema.json` documents it. Within a version, keys are added, but never renamed
//! or removed.

use std::io;

use serde::{Serialize, Serializer};

use super::{broker, write_document};
use crate::history::{Comparison, Direction, Finding, Note, Occurrence, Report, Role, Subject, Version};
use crate::rules::{Facts, Impact, Side};
use crate::source::{InputError, Location};

/// A JSON object, as `json!` makes it. It keeps the order of the keys, and is written without building a value in memory.
macro_rules! object {
    ($($(#[$attribute:meta])* $key:ident: $value:expr),* $(,)?) => {{
        #[expect(non_camel_case_types, reason = "each key is also the name of its type parameter")]
        let object = {
            #[derive(serde::Serialize)]
            struct Object<$($key),*> { $($(#[$attribute])* $key: $key),* }
            Object { $($key: $value),* }
        };
        object
    }};
}
pub(super) use object;

/// A JSON array whose items are converted when they are written, since there can be very many.
pub(super) fn each<'a, T, S: Serialize>(items: &'a [T], convert: impl Fn(&'a T) -> S) -> impl Serialize {
    Each(items, convert)
}

struct Each<'a, T, F>(&'a [T], F);

impl<'a, T, S: Serialize, F: Fn(&'a T) -> S> Serialize for Each<'a, T, F> {
    fn serialize<W: Serializer>(&self, serializer: W) -> Result<W::Ok, W::Error> {
        serializer.collect_seq(self.0.iter().map(&self.1))
    }
}

/// Writes one document.
///
/// # Errors
///
/// If `out` cannot be written.
pub fn write(report: &Report, out: &mut dyn io::Write) -> io::Result<()> {
    let subjects = &report.subjects;
    let document = object! {
        format_version: 2,
        tool: tool(),
        verdict: report.verdict().name(),
        subjects: each(subjects, subject),
        summary: object! {
            subjects: subjects.len(),
            findings: subjects.iter().map(|subject| subject.findings.len()).sum::<usize>(),
            notes: subjects.iter().map(|subject| subject.notes.len()).sum::<usize>(),
            errors: report.errors().len(),
        },
    };
    write_document(&document, out)
}

fn subject(subject: &Subject) -> impl Serialize {
    object! {
        name: &subject.name,
        proposed: &subject.proposed,
        version: subject.version,
        roots: subject.root.as_slice(),
        strategy: &subject.strategy,
        contract: subject.contract.name(),
        encoding: subject.encoding.name(),
        operation: subject.operation.name(),
        checker: subject.checker.name(),
        verdict: subject.verdict().name(),
        reused_version: subject.reused_version,
        compared_with: &subject.compared_with,
        files: subject.files,
        excluded: subject.excluded,
        messages: subject.messages,
        services: subject.services,
        comparisons: each(&subject.comparisons, comparison),
        findings: each(&subject.findings, finding),
        notes: each(&subject.notes, note),
        errors: each(&subject.errors, error),
    }
}

fn comparison(comparison: &Comparison) -> impl Serialize {
    object! {
        version: comparison.existing.number,
        existing: &comparison.existing.label,
        #[serde(flatten)]
        proposed: comparison.proposed.as_ref().map(proposed_version),
        component: comparison.component,
        direction: comparison.direction.name(),
        identical: comparison.identical,
        verdict: comparison.verdict.name(),
        fingerprint: comparison.fingerprint.map(|fingerprint| fingerprint.to_string()),
        work: comparison.work.map(|it| object! { graph: it.graph, total: it.total, limit: it.limit }),
    }
}

/// The later of two versions. Only audits have it.
fn proposed_version(version: &Version) -> impl Serialize {
    object! { proposed_version: version.number, proposed: &version.label }
}

fn finding(finding: &Finding) -> impl Serialize {
    object! {
        rule: finding.rule.map(|rule| rule.id),
        element: &finding.element,
        message: finding.message(),
        help: finding.help(),
        allowed: &finding.allowed,
        used_by: finding.used_by.as_ref().map(|it| object! { count: it.count, first: &it.first }),
        location: finding.location.as_ref().map(location),
        occurrences: each(&finding.occurrences, |it| occurrence(finding, it)),
    }
}

fn occurrence(finding: &Finding, occurrence: &Occurrence) -> impl Serialize {
    let existing = occurrence.existing.as_ref();
    let (change, unsupported, limit) = match &occurrence.facts {
        Some(Facts::Change { writer, reader }) => (Some((writer, reader)), None, None),
        Some(Facts::Unsupported { side, detail }) => (None, Some((side, detail)), None),
        Some(Facts::Limit { work, limit }) => (None, None, Some((work, limit))),
        None => (None, None, None),
    };
    object! {
        version: existing.and_then(|version| version.number),
        existing: existing.map(|version| &version.label),
        #[serde(flatten)]
        proposed: occurrence.proposed.as_ref().map(proposed_version),
        component: finding.component,
        direction: occurrence.direction.map(Direction::name),
        location: occurrence.location.as_ref().map(location),
        fingerprint: occurrence.fingerprint.map(|fingerprint| fingerprint.to_string()),
        impact: occurrence.impact.map(Impact::name),
        example: finding.example(occurrence).map(|it| object! { written: it.written, read: it.read }),
        path: occurrence.path.as_deref().map(broker::path),
        field: occurrence.field,
        writer: change.map(|(writer, _)| broker::value(writer)),
        reader: change.map(|(_, reader)| broker::value(reader)),
        schema: occurrence.schema().map(Role::name),
        side: unsupported.map(|(side, _)| side.name()),
        detail: unsupported.map(|(_, detail)| broker::value(&detail.to_string())),
        work: limit.map(|(work, _)| work),
        limit: limit.map(|(_, limit)| limit),
        broker: broker::line(finding.rule, occurrence),
    }
}

impl Side {
    /// The name in the broker's messages.
    pub(super) fn name(self) -> &'static str {
        match self {
            Self::Writer => "writer",
            Self::Reader => "reader",
        }
    }
}

fn note(note: &Note) -> impl Serialize {
    object! {
        topic: note.kind,
        element: &note.element,
        message: &note.message,
        help: &note.help,
        location: note.location.as_ref().map(location),
    }
}

pub(super) fn tool() -> impl Serialize {
    object! { name: env!("CARGO_PKG_NAME"), version: env!("CARGO_PKG_VERSION") }
}

pub(super) fn error(error: &InputError) -> impl Serialize {
    object! {
        kind: error.kind,
        message: &error.message,
        help: &error.help,
        input: &error.input,
        location: error.location.as_ref().map(location),
    }
}

pub(super) fn location(location: &Location) -> impl Serialize {
    object! {
        file: &location.file,
        line: location.line,
        column: location.column,
        end_line: location.end_line,
        end_column: location.end_column,
    }
}
