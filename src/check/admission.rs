//! Finds out which clients of a topic Pulsar's broker refuses, although their schemas are
//! registered.
//!
//! `pulsar` knows what such a client asks the broker. This file runs the comparisons for it.

use std::sync::Arc;

use super::compare::compare;
use super::pair::AnyClaim;
use super::select::Question;
use super::timeline::Timeline;
use crate::model::{
    Admission, Checker, Finding, Level, Matrix, OldNew, Profile, Rejection, Verdict, WriterReader,
};
use crate::parallel;
use crate::pulsar::{Action, PlannedStep, ReturningClient};

/// With fewer versions than this, starting threads takes longer than asking about their consumers.
const MIN_PARALLEL_VERSIONS: usize = 16;

/// The claim at which the broker stops.
struct RejectedClaim {
    claim: AnyClaim,
    broker_line: String,
}

/// Lets each version come back with a consumer, and the latest one with other bytes.
///
/// Returns `None` unless the history is that of a topic, and all of it could be read. The `matrix`
/// only saves work.
pub fn admission(
    timeline: &Timeline<'_>,
    matrix: Option<&Matrix>,
    findings: &[Finding],
) -> Option<Admission> {
    if timeline.profile != Profile::Pulsar {
        return None;
    }

    // A new topic refuses nobody. But one that does not exist has a finding, and was not checked.
    let history = timeline.history;
    if history.has_no_schema() && history.changes.is_empty() {
        return Some(Admission::default());
    }

    let versions: Vec<usize> = (0..timeline.schemas.len()).collect();
    let is_stored = |&index: &usize| timeline.stored(index, None).is_some();
    if !versions.iter().all(is_stored) {
        return None;
    }

    let consumers = parallel::map(versions, MIN_PARALLEL_VERSIONS, |index| {
        rejection(timeline, ReturningClient::Consumer, index, matrix, findings)
    });
    let producer = ReturningClient::ProducerWithOtherBytes;
    Some(Admission {
        refused_consumers: consumers.into_iter().flatten().collect(),
        blocked: rejection(timeline, producer, timeline.last(), matrix, findings),
    })
}

/// Returns a notice if a client would be refused for sending other bytes for Protobuf files that
/// count as a registered version. We cannot know which bytes a client makes of them.
pub fn with_other_bytes(timeline: &Timeline<'_>, question: &Question) -> Option<String> {
    let proposed = timeline.stored(question.proposed, None)?;
    // The registry recognizes an Avro schema by its meaning, not by its bytes.
    if !proposed.is_from_files() || proposed.schema_type().is_avro() {
        return None;
    }

    let question = Question {
        is_about_edits: false,
        has_other_bytes: true,
        ..question.clone()
    };
    let line = first_rejected(timeline, &question, None)?.broker_line;
    Some(format!(
        "the broker refuses a client that sends other bytes for this schema, as one in another \
         language may: {line}"
    ))
}

/// Returns why the strict checker refuses a `client` that has the version with this `index`.
fn rejection(
    timeline: &Timeline<'_>,
    client: ReturningClient,
    index: usize,
    matrix: Option<&Matrix>,
    findings: &[Finding],
) -> Option<Rejection> {
    let mut question = Question {
        existing: client.relevant_versions(timeline.strategy, timeline.schemas.len()),
        proposed: index,
        strategy: timeline.strategy,
        broker: client.request(Checker::Advanced),
        is_about_edits: false,
        has_other_bytes: client == ReturningClient::ProducerWithOtherBytes,
    };
    let RejectedClaim { claim, broker_line } = first_rejected(timeline, &question, matrix)?;

    question.broker = client.request(Checker::RootName);
    let is_new = first_rejected(timeline, &question, matrix).is_none();

    Some(Rejection {
        version: Arc::clone(timeline.version(index)),
        verdict: verdict(timeline, &claim, findings),
        rule: claim.rule,
        element: claim.element,
        broker_line,
        is_new,
    })
}

/// Carries out the plan for a question one step at a time, until the broker rejects something.
fn first_rejected(
    timeline: &Timeline<'_>,
    question: &Question,
    matrix: Option<&Matrix>,
) -> Option<RejectedClaim> {
    for step in question.select(timeline).steps {
        if matrix.is_some_and(|matrix| is_known_to_pass(&step, question, matrix)) {
            continue;
        }
        for mut pair in compare(timeline, question, vec![step]) {
            for claim in std::mem::take(&mut pair.claims) {
                if let Some(broker_line) = pair.broker_line(timeline, &claim) {
                    return Some(RejectedClaim { claim, broker_line });
                }
            }
        }
    }
    None
}

/// Whether a step compares two versions that the matrix shows as compatible.
fn is_known_to_pass(step: &PlannedStep, question: &Question, matrix: &Matrix) -> bool {
    // The matrix does not compare identical versions. With other bytes, the broker does.
    if question.has_other_bytes {
        return false;
    }
    let (Action::Compare(strategy), Some(old)) = (&step.action, step.existing) else {
        return false;
    };

    let versions = OldNew {
        old,
        new: question.proposed,
    };
    strategy.directions().iter().all(|&direction| {
        let WriterReader { writer, reader } = WriterReader::from_versions(versions, direction);
        matrix.cells[writer][reader].verdict == Verdict::Compatible
    })
}

/// Returns what a refusal means for the audit. It counts like the break that causes it.
fn verdict(timeline: &Timeline<'_>, claim: &AnyClaim, findings: &[Finding]) -> Verdict {
    if is_accepted(claim, findings) || timeline.level(claim) < Level::Error {
        Verdict::Compatible
    } else if claim.is_undecided {
        Verdict::Undecided
    } else {
        Verdict::Incompatible
    }
}

/// Whether the breaks of the declaration that a claim is about are all accepted.
///
/// The claim itself may be none of them: a consumer with an old version proposes to undo a change.
fn is_accepted(claim: &AnyClaim, findings: &[Finding]) -> bool {
    let mut about_it = findings
        .iter()
        .filter(|finding| finding.element == claim.element);
    about_it.clone().any(|finding| finding.accepted().is_some()) && !about_it.any(Finding::fails)
}
