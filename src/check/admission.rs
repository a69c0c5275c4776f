//! What happens to the clients of a topic when PIP-246 is switched on: each version comes back as a consumer, and the latest one as
//! a schema with other bytes.

use std::sync::Arc;

use super::compare::compare;
use super::pair::AnyClaim;
use super::select::Question;
use super::timeline::Timeline;
use crate::model::{
    Admission, Broker, Checker, Level, Matrix, OldNew, Operation, Profile, Rejection, Verdict,
};
use crate::parallel;
use crate::pulsar::{self, Action, PlannedStep};

/// Why the broker refuses a schema, and the line that it logs.
type Refused = (AnyClaim, String);

/// `None` unless the history is that of a topic, and all of it could be read.
pub fn admission(timeline: &Timeline<'_>, matrix: Option<&Matrix>) -> Option<Admission> {
    let (versions, history) = (0..timeline.schemas.len(), timeline.history);
    if timeline.profile != Profile::Pulsar {
        return None;
    }
    if versions
        .clone()
        .any(|at| timeline.stored(at, None).is_none())
    {
        // A new topic refuses nobody, but one that does not exist was not checked.
        return (history.has_no_schema() && history.changes.is_empty()).then(Admission::default);
    }
    let ask = |proposed, operation| {
        let oldest = versions.end.saturating_sub(pulsar::compared_version_count(
            timeline.strategy,
            Some(operation),
        ));
        let question = |checker| Question {
            existing: if operation == Operation::Consume {
                oldest
            } else {
                0
            }..versions.end,
            broker: Broker {
                operation: Some(operation),
                checker,
                no_auto_update: false,
            },
            is_about_edits: false,
            has_other_bytes: operation == Operation::Register,
            ..Question::new(timeline, proposed)
        };
        let (difference, broker_line) =
            first_rejection(timeline, &question(Checker::Advanced), matrix)?;
        Some(Rejection {
            version: Arc::clone(timeline.version(proposed)),
            verdict: verdict(timeline, &difference),
            rule: difference.rule,
            element: difference.element,
            broker_line,
            is_new: first_rejection(timeline, &question(Checker::RootName), matrix).is_none(),
        })
    };
    let consumers = parallel::map(versions.clone().collect(), 16, |at| {
        ask(at, Operation::Consume)
    });
    let refused_consumers = consumers.into_iter().flatten().collect();
    Some(Admission {
        refused_consumers,
        blocked: ask(timeline.last(), Operation::Register),
    })
}

/// A notice if a source counts as a registered version, but a client that sends other bytes for it would be refused.
pub fn with_other_bytes(timeline: &Timeline<'_>, question: &Question) -> Option<String> {
    let proposed = timeline.stored(question.proposed, None)?;
    if proposed.data().is_some() || proposed.schema_type().is_avro() {
        return None;
    }
    let question = Question {
        is_about_edits: false,
        has_other_bytes: true,
        ..question.clone()
    };
    let notice = "the broker refuses a client that sends other bytes for this schema, as one in another language may";
    first_rejection(timeline, &question, None).map(|(_, line)| format!("{notice}: {line}"))
}

/// The difference that the broker stops at, and its line. Pairs that the matrix shows as readable are not compared again.
fn first_rejection(
    timeline: &Timeline<'_>,
    question: &Question,
    matrix: Option<&Matrix>,
) -> Option<Refused> {
    let is_known = |step: &PlannedStep| match (&step.action, step.existing, matrix) {
        (Action::Compare(strategy), Some(old), Some(matrix)) if !question.has_other_bytes => {
            let places = OldNew {
                old,
                new: question.proposed,
            };
            let mut pairs = strategy
                .directions()
                .iter()
                .map(|it| it.writer_reader(places));
            pairs
                .all(|[writer, reader]| matrix.cells[writer][reader].verdict == Verdict::Compatible)
        }
        _ => false,
    };
    let steps = question
        .select(timeline)
        .steps
        .into_iter()
        .filter(|step| !is_known(step));
    steps
        .flat_map(|step| compare(timeline, question, vec![step]))
        .find_map(|mut pair| {
            std::mem::take(&mut pair.claims).into_iter().find_map(|it| {
                let line = pair.broker_line(timeline, &it)?;
                Some((it, line))
            })
        })
}

/// A refusal counts like the break that causes it. For a consumer with an old version, the old and the new value are swapped.
fn verdict(timeline: &Timeline<'_>, difference: &AnyClaim) -> Verdict {
    let AnyClaim { rule, element, .. } = difference;
    let values = difference.changes.first().map(crate::model::Change::texts);
    let swapped = values.map(|OldNew { old, new }| OldNew { old: new, new: old });
    let mut entries = timeline
        .subject
        .accepted
        .iter()
        .filter(|it| it.is_about(rule, element));
    let is_accepted = entries.any(|it| it.has_values(values) || it.has_values(swapped));
    if is_accepted || timeline.level(difference) < Level::Error {
        return Verdict::Compatible;
    }
    if difference.is_undecided {
        Verdict::Undecided
    } else {
        Verdict::Incompatible
    }
}
