//! Finds out which clients of a topic Pulsar's broker refuses, although their schemas are
//! registered or accepted, and whether it only does so with PIP-246.
//!
//! `pulsar` knows what such a client asks the broker. This file runs the comparisons for it.

use std::sync::Arc;

use super::compare::compare;
use super::pair::{AnyClaim, Pair};
use super::select::Question;
use super::timeline::Timeline;
use crate::model::{
    Admission, BrokerFacts, Checker, Direction, Finding, Level, LineForm, Matrix, OldNew,
    Operation, Profile, Rejection, Verdict, WriterReader,
};
use crate::parallel;
use crate::pulsar::{Action, PlannedStep, ReturningClient};

/// With fewer versions than this, starting threads takes longer than asking about their consumers.
const MIN_PARALLEL_VERSIONS: usize = 16;

/// The notice for an answer that a broker with its default settings would not give.
pub const ASSUMES_PIP_246: &str = "this assumes a broker with PIP-246, which is not on by default: \
                                   without it, only the names of root messages are compared";

/// What people must know about the broker's answer to a check, besides the findings.
pub enum BrokerAnswer {
    /// The findings say it all.
    Plain,
    /// The schema is rejected, but only with PIP-246.
    NeedsPip246,
    /// A producer reuses a version with which no consumer can connect.
    RefusesConsumers(Rejection),
    /// A consumer can only connect once a producer has made the schema the latest version.
    NeedsProducerFirst(Rejection),
}

impl BrokerAnswer {
    /// Looks into the answer to a question, which consists of the `pairs`. `reused` is the index of
    /// the version that the proposed schema counts as.
    pub fn new(
        timeline: &Timeline<'_>,
        question: &Question,
        pairs: &[Pair],
        reused: Option<usize>,
    ) -> Self {
        if timeline.profile != Profile::Pulsar {
            return Self::Plain;
        }

        let claims = pairs.iter().flat_map(|pair| &pair.claims);
        let rejected: Vec<&BrokerFacts> = claims
            .filter_map(|claim| claim.pulsar_rejection.as_deref())
            .collect();
        if needs_pip_246(timeline, question, &rejected) {
            return Self::NeedsPip246;
        }
        if !rejected.is_empty() {
            return Self::Plain;
        }

        match refused_consumer(timeline, question, reused) {
            Some(rejection) if reused.is_some() => Self::RefusesConsumers(rejection),
            Some(rejection) => Self::NeedsProducerFirst(rejection),
            None => Self::Plain,
        }
    }

    /// Puts it into words, unless there is nothing to say.
    pub fn notice(&self) -> Option<String> {
        let (rejection, until) = match self {
            Self::Plain => return None,
            Self::NeedsPip246 => return Some(ASSUMES_PIP_246.to_owned()),
            Self::RefusesConsumers(rejection) => (rejection, ""),
            Self::NeedsProducerFirst(rejection) => {
                (rejection, " until a producer has registered it")
            }
        };
        Some(format!(
            "a producer with this schema is accepted, but a consumer with it is refused by \
             {}{until}: {}; `--as consume` shows why",
            rejection.broker_name(),
            rejection.cause()
        ))
    }

    /// Returns why a consumer with the schema is refused, if one is.
    pub fn into_refused_consumer(self) -> Option<Rejection> {
        match self {
            Self::RefusesConsumers(rejection) | Self::NeedsProducerFirst(rejection) => {
                Some(rejection)
            }
            Self::Plain | Self::NeedsPip246 => None,
        }
    }
}

/// The claim at which the broker stops.
struct RejectedClaim {
    claim: AnyClaim,
    broker_line: String,
}

/// Finds out which clients the broker would refuse on a topic with this history: a consumer with any
/// of its versions, or a producer that sends the latest schema in other bytes.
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

    // A topic without a schema refuses nobody. If it does not exist at all, there is a claim about
    // that in `changes`, and nothing is known.
    let history = timeline.history;
    if history.has_no_schema() && history.observations.changes.is_empty() {
        return Some(Admission::default());
    }

    let versions: Vec<usize> = (0..timeline.schemas.len()).collect();
    let is_stored = |&index: &usize| timeline.stored(index, None).is_some();
    if !versions.iter().all(is_stored) {
        return None;
    }

    // These questions are for the checker of PIP-246. What another one has passed says nothing.
    let matrix = match timeline.subject.broker.unwrap_or_default().checker {
        Checker::Advanced => matrix,
        Checker::RootName => None,
    };
    let rejection_of = |client, index| {
        let question = returning(timeline, client, index, Checker::Advanced);
        rejection(timeline, &question, matrix, findings)
    };
    let consumers = parallel::map(versions, MIN_PARALLEL_VERSIONS, |index| {
        rejection_of(ReturningClient::Consumer, index)
    });

    // A primitive type has no schema to evolve, so there is nothing to block.
    let blocked = if timeline.stored(timeline.last(), None)?.is_primitive() {
        None
    } else {
        rejection_of(ReturningClient::ProducerWithOtherBytes, timeline.last())
    };
    Some(Admission {
        refused_consumers: consumers.into_iter().flatten().collect(),
        blocked,
    })
}

/// Whether something is `rejected` in the answer to a question, but nothing without PIP-246.
fn needs_pip_246(timeline: &Timeline<'_>, question: &Question, rejected: &[&BrokerFacts]) -> bool {
    let has_line_in = |form: LineForm| rejected.iter().any(|facts| facts.form == form);
    if !has_line_in(LineForm::Native) || has_line_in(LineForm::Avro) {
        return false;
    }

    // The root-name checker compares no declarations, so all that it rejects is in its plan.
    let plan = question.with_checker(Checker::RootName).select(timeline);
    !plan.has_refusal()
}

/// Returns the notices for a proposed schema that counts as the version with the index `reused`.
pub fn about_reuse(
    timeline: &Timeline<'_>,
    question: &Question,
    reused: Option<usize>,
) -> Vec<String> {
    let Some(index) = reused else {
        return Vec::new();
    };
    let name = timeline.version(index).name();
    let mut notices = vec![format!("already registered as {name}, which is reused")];
    notices.extend(with_other_bytes(timeline, question));
    notices
}

/// Returns a notice if a client would be refused for sending other bytes for Protobuf files that
/// count as a registered version. We cannot know which bytes a client makes of them.
fn with_other_bytes(timeline: &Timeline<'_>, question: &Question) -> Option<String> {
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
    let rejection = rejection(timeline, &question, None, &[])?;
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
    timeline: &Timeline<'_>,
    question: &Question,
    reused: Option<usize>,
) -> Option<Rejection> {
    let proposed = timeline.stored(question.proposed, None)?;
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
            timeline,
            ReturningClient::Consumer,
            index,
            question.broker.checker,
        )
    };
    rejection(timeline, &consumer, None, &[])
}

/// Returns what a broker is asked when a `client` connects with the version that has this `index`.
fn returning(
    timeline: &Timeline<'_>,
    client: ReturningClient,
    index: usize,
    checker: Checker,
) -> Question {
    Question {
        existing: client.relevant_versions(timeline.strategy, timeline.schemas.len()),
        proposed: index,
        strategy: timeline.strategy,
        broker: client.request(checker),
        is_about_edits: false,
        has_other_bytes: client == ReturningClient::ProducerWithOtherBytes,
    }
}

/// Returns why the broker refuses the proposed version of a question, if it does.
fn rejection(
    timeline: &Timeline<'_>,
    question: &Question,
    matrix: Option<&Matrix>,
    findings: &[Finding],
) -> Option<Rejection> {
    let RejectedClaim { claim, broker_line } = first_rejected(timeline, question, matrix)?;

    let without_pip_246 = question.with_checker(Checker::RootName);
    let is_new = first_rejected(timeline, &without_pip_246, matrix).is_none();

    Some(Rejection {
        version: Arc::clone(timeline.version(question.proposed)),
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
