//! Finds the clients that the broker rejects although their schemas are registered or accepted.

use std::sync::Arc;

use super::topic::TopicHistory;
use crate::lang::AnyClaim;
use crate::model::{
    ASSUMES_PIP_246, Admission, BrokerFacts, Checker, Diagnostic, Diagnostics, Direction, Finding,
    Level, LineForm, Matrix, OldNew, Operation, Rejection, Verdict, WriterReader,
};
use crate::parallel;
use crate::registry::pulsar::{Action, PlannedStep, ReturningClient};
use crate::registry::question::{Comparisons, Question};

/// With fewer versions than this, starting threads takes longer than asking about their consumers.
const MIN_PARALLEL_VERSIONS: usize = 16;

/// Returns notes on the broker's verdict in a check, and the rejection of a consumer with a schema
/// that is accepted from a producer. `topic` is `None` if whole files are compared.
pub(super) fn advice(
    topic: Option<&TopicHistory>,
    question: &Question,
    compared: &Comparisons,
) -> (Diagnostics, Option<Rejection>) {
    let claims = compared.pairs.iter().flat_map(|pair| &pair.claims);
    let rejected: Vec<&BrokerFacts> = claims
        .filter_map(|claim| claim.broker_rejection.as_deref())
        .collect();

    let mut notes = Diagnostics::default();
    if needs_pip_246(topic, question, &rejected) {
        notes.note(ASSUMES_PIP_246);
    }
    let Some(topic) = topic.filter(|_| rejected.is_empty()) else {
        return (notes, None);
    };

    if compared.reused.is_some() {
        notes.extend(with_other_bytes(topic, question).map(Diagnostic::Note));
    }
    let consumer = refused_consumer(topic, question, compared.reused);
    if let Some(rejection) = &consumer {
        let until = match compared.reused {
            Some(_) => "",
            None => " until a producer has registered it",
        };
        notes.note(format!(
            "a producer with this schema is accepted, but a consumer with it is refused by \
             {}{until}: {}; `--as consume` shows why",
            rejection.broker_name(),
            rejection.cause()
        ));
    }
    (notes, consumer)
}

/// The claim at which the broker stops.
struct RejectedClaim {
    claim: AnyClaim,
    broker_line: String,
}

/// Finds out which clients the broker would refuse on a topic with this history: a consumer with any
/// of its versions, or a producer that sends the latest schema in other bytes.
///
/// Returns `None` unless all versions could be read. The `matrix`
/// only saves work.
pub fn admission(
    topic: &TopicHistory,
    matrix: Option<&Matrix>,
    findings: &[Finding],
) -> Option<Admission> {
    let last = topic.options().versions.len() - 1;
    let versions: Vec<usize> = (0..=last).collect();
    let is_stored = |&index: &usize| topic.stored(index, None).is_some();
    if !versions.iter().all(is_stored) {
        return None;
    }

    let rejection_of = |client, index| {
        let question = returning(topic, client, index, Checker::Advanced);
        rejection(topic, &question, matrix, findings)
    };
    let consumers = parallel::map(versions, MIN_PARALLEL_VERSIONS, |index| {
        rejection_of(ReturningClient::Consumer, index)
    });

    // A primitive type has no schema to evolve, so there is nothing to block.
    let blocked = if topic.stored(last, None)?.is_primitive() {
        None
    } else {
        rejection_of(ReturningClient::ProducerWithOtherBytes, last)
    };
    Some(Admission {
        refused_consumers: consumers.into_iter().flatten().collect(),
        blocked,
    })
}

/// Whether something is `rejected` in the answer to a question, but nothing without PIP-246.
fn needs_pip_246(
    topic: Option<&TopicHistory>,
    question: &Question,
    rejected: &[&BrokerFacts],
) -> bool {
    let has_line_in = |form: LineForm| rejected.iter().any(|facts| facts.form == form);
    if !has_line_in(LineForm::Native) || has_line_in(LineForm::Avro) {
        return false;
    }

    // The root-name checker compares no declarations, so all that it rejects is in its plan.
    topic.is_none_or(|topic| {
        !topic
            .plan(&question.with_checker(Checker::RootName))
            .has_refusal()
    })
}

/// Returns a notice if a client would be refused for sending other bytes for Protobuf files that
/// count as a registered version. We cannot know which bytes a client makes of them.
fn with_other_bytes(topic: &TopicHistory, question: &Question) -> Option<String> {
    let proposed = topic.stored(question.proposed, None)?;
    // The registry recognizes an Avro schema by its meaning, not by its bytes.
    if !proposed.is_from_files() || proposed.schema_type().is_avro() {
        return None;
    }

    let question = Question {
        is_about_edits: false,
        has_other_bytes: true,
        ..question.clone()
    };
    let rejection = rejection(topic, &question, None, &[])?;
    Some(format!(
        "{} refuses a client that sends other bytes for this schema, as one in another language \
         may: {}",
        rejection.broker_name(),
        rejection.broker_line
    ))
}

/// Returns why the broker refuses a consumer with the proposed schema of a question, although it
/// has accepted that from a producer. `reused` is the index of the version that it counts as.
fn refused_consumer(
    topic: &TopicHistory,
    question: &Question,
    reused: Option<usize>,
) -> Option<Rejection> {
    let proposed = topic.stored(question.proposed, None)?;
    let is_consumer = question.broker.operation == Some(Operation::Consume);
    if is_consumer || question.existing.is_empty() {
        return None;
    }

    let index = match reused {
        // Protobuf files have no bytes of their own, so they come with those of that version.
        Some(index) if !proposed.schema_type().is_avro() => index,
        // Such a strategy has already asked all that a consumer is asked.
        None if question
            .strategy
            .directions()
            .contains(&Direction::Backward) =>
        {
            return None;
        }
        _ => question.proposed,
    };
    let consumer = Question {
        existing: question.existing.clone(),
        ..returning(
            topic,
            ReturningClient::Consumer,
            index,
            question.broker.checker,
        )
    };
    rejection(topic, &consumer, None, &[])
}

/// Returns what a broker is asked when a `client` connects with the version that has this `index`.
fn returning(
    topic: &TopicHistory,
    client: ReturningClient,
    index: usize,
    checker: Checker,
) -> Question {
    Question {
        existing: client
            .relevant_versions(topic.options().strategy, topic.options().versions.len()),
        proposed: index,
        strategy: topic.options().strategy,
        broker: client.request(checker),
        is_about_edits: false,
        has_other_bytes: client == ReturningClient::ProducerWithOtherBytes,
    }
}

/// Returns why the broker refuses the proposed version of a question, if it does.
fn rejection(
    topic: &TopicHistory,
    question: &Question,
    matrix: Option<&Matrix>,
    findings: &[Finding],
) -> Option<Rejection> {
    let RejectedClaim { claim, broker_line } = first_rejected(topic, question, matrix)?;

    let without_pip_246 = question.with_checker(Checker::RootName);
    let is_new = first_rejected(topic, &without_pip_246, matrix).is_none();

    Some(Rejection {
        version: Arc::clone(&topic.options().versions[question.proposed]),
        verdict: verdict(topic, &claim, findings),
        rule: claim.rule,
        element: claim.element,
        broker_line,
        is_new,
    })
}

/// Carries out the plan for a question one step at a time, until the broker rejects something.
fn first_rejected(
    topic: &TopicHistory,
    question: &Question,
    matrix: Option<&Matrix>,
) -> Option<RejectedClaim> {
    for step in topic.plan(question).steps {
        if matrix.is_some_and(|matrix| is_known_to_pass(&step, question, matrix)) {
            continue;
        }
        let mut pair = topic.run(question, step);
        for claim in std::mem::take(&mut pair.claims) {
            if let Some(broker_line) = topic.broker_line(&pair, &claim) {
                return Some(RejectedClaim { claim, broker_line });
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
fn verdict(topic: &TopicHistory, claim: &AnyClaim, findings: &[Finding]) -> Verdict {
    if is_accepted(claim, findings) || topic.options().levels.level(claim) < Level::Error {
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
