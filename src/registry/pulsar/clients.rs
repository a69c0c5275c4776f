//! Finds clients that the broker rejects even though their schemas are registered or accepted.
//!
//! The broker checks a consumer whenever it connects, even if its schema is registered. It also recognizes
//! a registered Protobuf schema only by its bytes, so a producer that serializes the same schema differently
//! is checked as if it proposed a new version.

use std::sync::Arc;

use super::stored::StoredSchema;
use super::topic::TopicHistory;
use crate::lang::{AnyViolation, Focus};
use crate::model::{
    ASSUMES_PIP_246, BrokerFacts, Checker, Diagnostic, Diagnostics, Direction, Finding, Level,
    LineForm, Matrix, OldNew, Operation, RejectedClients, Rejection, Verdict, WriterReader,
};
use crate::parallel;
use crate::registry::pulsar::{Action, PlannedStep, ReturningClient};
use crate::registry::request::{CheckRequest, SelectedComparisons};

/// Below this many versions, spawning threads costs more than checking the consumers.
const MIN_PARALLEL_VERSIONS: usize = 16;

/// Returns a note if only a broker with PIP-246 rejects `request`. `topic` is `None` if whole files are compared.
pub(super) fn note_on_pip_246(
    topic: Option<&TopicHistory>,
    request: &CheckRequest,
    compared: &SelectedComparisons,
) -> Option<Diagnostic> {
    let note = match topic {
        Some(_) => format!("{ASSUMES_PIP_246}, as with `--checker root-name`"),
        None => ASSUMES_PIP_246.to_owned(),
    };
    needs_pip_246(topic, request, compared).then(|| Diagnostic::note(note))
}

/// Returns notes on the other clients of an accepted schema, plus a rejection if it is accepted from a
/// producer but not from a consumer. `request` must have the topic's own strategy.
pub(super) fn advice(
    topic: &TopicHistory,
    request: &CheckRequest,
    compared: &SelectedComparisons,
) -> (Diagnostics, Option<Rejection>) {
    let mut notes = Diagnostics::default();
    if !rejections(compared).is_empty() {
        return (notes, None);
    }

    if compared.reused.is_some() {
        notes.extend(note_on_other_serializations(topic, request).map(Diagnostic::note));
    }
    let consumer = rejected_consumer(topic, request, compared.reused);
    if let Some(rejection) = &consumer {
        let until = match compared.reused {
            Some(_) => "",
            None => " until a producer has registered it",
        };
        notes.note(format!(
            "a producer with this schema is accepted, but a consumer is rejected by \
             {}{until}: {}; `--as consume` shows why",
            rejection.broker_name(),
            rejection.cause()
        ));
    }
    (notes, consumer)
}

/// The violation at which the broker stops.
struct RejectedViolation {
    violation: AnyViolation,
    broker_line: String,
}

/// Finds the clients that the broker would reject on this topic: consumers using any registered
/// version, and producers that serialize the latest schema differently.
///
/// Returns `None` if any version is unreadable, or if nobody is rejected but a type that was not found could
/// change that. The audit's `matrix` only saves time: pairs that it shows as compatible are not compared
/// again. The audit's `findings` tell which breaks the user has accepted.
pub fn rejected_clients(
    topic: &TopicHistory,
    matrix: Option<&Matrix>,
    findings: &[Finding],
) -> Option<RejectedClients> {
    let last = topic.options().versions.len() - 1;
    let versions: Vec<usize> = (0..=last).collect();
    let schemas = versions.iter().map(|&index| topic.stored(index, None));
    let schemas: Vec<&StoredSchema> = schemas.collect::<Option<_>>()?;

    let rejection_of = |client, index| {
        let request = request_of_client(topic, client, index, Checker::Advanced);
        rejection(topic, &request, matrix, findings)
    };
    let consumers = parallel::map(versions, MIN_PARALLEL_VERSIONS, |index| {
        rejection_of(ReturningClient::Consumer, index)
    });

    // A primitive type has no schema definition that a producer could serialize differently.
    let blocked = if schemas[last].is_primitive() {
        None
    } else {
        rejection_of(ReturningClient::ProducerWithOtherBytes, last)
    };
    let rejected = RejectedClients {
        rejected_consumers: consumers.into_iter().flatten().collect(),
        blocked,
    };

    // Only a value can come from files, and so lack a type.
    let is_complete = |schema: &&StoredSchema| schema.value().imports_of_unknown_types().is_empty();
    let is_known = rejected.rejections().next().is_some()
        || topic.options().strategy.directions().is_empty()
        || schemas.iter().all(is_complete);
    is_known.then_some(rejected)
}

pub(super) fn rejections(compared: &SelectedComparisons) -> Vec<&BrokerFacts> {
    let violations = compared
        .results
        .iter()
        .flat_map(|result| &result.violations);
    violations
        .filter_map(|violation| violation.pulsar_rejection.as_deref())
        .collect()
}

/// Whether the request is rejected only because of PIP-246.
pub(super) fn needs_pip_246(
    topic: Option<&TopicHistory>,
    request: &CheckRequest,
    compared: &SelectedComparisons,
) -> bool {
    let rejected = rejections(compared);
    let has_line_in = |form: LineForm| rejected.iter().any(|facts| facts.form == form);
    // PIP-246 only affects native Protobuf schemas. Any broker rejects an incompatible Avro key or value.
    if !has_line_in(LineForm::Native) || has_line_in(LineForm::Avro) {
        return false;
    }

    // The root-name checker does not compare declarations, so its plan already has every rejection and
    // does not need to be run.
    topic.is_none_or(|topic| {
        !topic
            .plan(&request.with_checker(Checker::RootName))
            .has_rejection()
    })
}

/// Returns a note if Protobuf files match a registered version, but a client that serializes them
/// differently would be rejected. We cannot know the exact bytes a client will send.
fn note_on_other_serializations(topic: &TopicHistory, request: &CheckRequest) -> Option<String> {
    let proposed = topic.stored(request.proposed, None)?;
    // The registry matches Avro schemas structurally, not byte for byte.
    if !proposed.is_from_files() || proposed.schema_type().is_avro() {
        return None;
    }

    let request = CheckRequest {
        applies_edit_rules: false,
        assumes_different_bytes: true,
        ..request.clone()
    };
    let rejection = rejection(topic, &request, None, &[])?;
    Some(format!(
        "{} rejects clients that serialize this schema differently, as clients in other \
         languages may: {}",
        rejection.broker_name(),
        rejection.broker_line
    ))
}

/// Returns the broker's reason for rejecting a consumer whose schema it accepted from a producer.
/// `reused` is the index of the matching registered version.
fn rejected_consumer(
    topic: &TopicHistory,
    request: &CheckRequest,
    reused: Option<usize>,
) -> Option<Rejection> {
    let proposed = topic.stored(request.proposed, None)?;
    let is_consumer = request.broker.operation == Some(Operation::Consume);
    if is_consumer || request.existing.is_empty() {
        return None;
    }

    let index = match reused {
        // We cannot know how a client serializes `.proto` files, so assume that it sends the bytes
        // of the reused version.
        Some(index) if !proposed.schema_type().is_avro() => index,
        // A backward strategy already covers everything checked for a consumer.
        None if request.strategy.directions().contains(&Direction::Backward) => {
            return None;
        }
        _ => request.proposed,
    };
    let consumer = CheckRequest {
        existing: request.existing.clone(),
        // The history's options have the user's strategy, which only an audit tries on clients.
        strategy: request.strategy,
        ..request_of_client(
            topic,
            ReturningClient::Consumer,
            index,
            request.broker.checker,
        )
    };
    rejection(topic, &consumer, None, &[])
}

/// Builds the request for `client` connecting with version `index`.
fn request_of_client(
    topic: &TopicHistory,
    client: ReturningClient,
    index: usize,
    checker: Checker,
) -> CheckRequest {
    CheckRequest {
        existing: client
            .relevant_versions(topic.options().strategy, topic.options().versions.len()),
        proposed: index,
        strategy: topic.options().strategy,
        broker: client.request(checker),
        applies_edit_rules: false,
        focus: Focus::Everything,
        assumes_different_bytes: client == ReturningClient::ProducerWithOtherBytes,
    }
}

/// Returns the broker's reason for rejecting `request`, if any.
pub(super) fn rejection(
    topic: &TopicHistory,
    request: &CheckRequest,
    matrix: Option<&Matrix>,
    findings: &[Finding],
) -> Option<Rejection> {
    let RejectedViolation {
        violation,
        broker_line,
    } = first_rejected(topic, request, matrix)?;

    let without_pip_246 = request.with_checker(Checker::RootName);
    let needs_pip_246 = first_rejected(topic, &without_pip_246, matrix).is_none();

    Some(Rejection {
        version: Arc::clone(&topic.options().versions[request.proposed]),
        verdict: verdict(topic, &violation, findings),
        is_accepted: findings
            .iter()
            .any(|finding| finding.element == violation.element && finding.is_in_accept_file()),
        rule: violation.rule,
        element: violation.element,
        broker_line,
        needs_pip_246,
    })
}

/// Executes the plan for `request` until the broker's first rejection.
fn first_rejected(
    topic: &TopicHistory,
    request: &CheckRequest,
    matrix: Option<&Matrix>,
) -> Option<RejectedViolation> {
    for step in topic.plan(request).steps {
        if matrix.is_some_and(|matrix| is_known_to_pass(&step, request, matrix)) {
            continue;
        }
        let mut result = topic.as_broker().run(request, step);
        for violation in std::mem::take(&mut result.violations) {
            if let Some(broker_line) = topic.broker_line(&result, &violation) {
                return Some(RejectedViolation {
                    violation,
                    broker_line,
                });
            }
        }
    }
    None
}

/// Whether a step compares two versions that the matrix shows as compatible.
fn is_known_to_pass(step: &PlannedStep, request: &CheckRequest, matrix: &Matrix) -> bool {
    // The matrix skips identical versions, but the broker compares them if their bytes differ.
    if request.assumes_different_bytes {
        return false;
    }
    let (Action::Compare(strategy), Some(old)) = (&step.action, step.existing) else {
        return false;
    };

    let versions = OldNew {
        old,
        new: request.proposed,
    };
    strategy.directions().iter().all(|&direction| {
        matrix.verdict(WriterReader::from_versions(versions, direction)) == Verdict::Compatible
    })
}

/// Returns the audit verdict for a rejected client, based on the violation that caused the
/// rejection.
fn verdict(topic: &TopicHistory, violation: &AnyViolation, findings: &[Finding]) -> Verdict {
    if is_accepted(violation, findings) || topic.options().levels.level(violation) < Level::Error {
        Verdict::Compatible
    } else if violation.is_undecided {
        Verdict::Undecided
    } else {
        Verdict::Incompatible
    }
}

/// Whether the violation's declaration has an accepted break, and no finding that still fails.
///
/// The violation itself does not have to match an accepted break, since a consumer with an old
/// version effectively proposes the reverse change.
fn is_accepted(violation: &AnyViolation, findings: &[Finding]) -> bool {
    let mut related = findings
        .iter()
        .filter(|finding| finding.element == violation.element);
    related.clone().any(|finding| finding.accepted().is_some()) && !related.any(Finding::fails)
}
