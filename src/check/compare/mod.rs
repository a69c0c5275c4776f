//! Carries out the steps of a plan: hands each pair of versions to the engine for its kind of
//! schema, and collects the claims.

mod job;
mod avro;
mod protobuf;

use job::ComparisonJob;
pub use protobuf::calls;

use super::language;
use super::pair::Pair;
use super::select::Question;
use super::timeline::Timeline;
use crate::model::OldNew;
use crate::pulsar::{Action, PlannedStep};

/// Returns the result of each step, in their order.
pub fn compare(timeline: &Timeline<'_>, question: &Question, steps: Vec<PlannedStep>) -> Vec<Pair> {
    steps
        .into_iter()
        .map(|step| carry_out(timeline, question, step))
        .collect()
}

/// Returns the result of one step: a comparison, one that is not needed, or the registry's refusal
/// to compare.
fn carry_out(timeline: &Timeline<'_>, question: &Question, step: PlannedStep) -> Pair {
    let PlannedStep {
        existing,
        component,
        action,
    } = step;
    let proposed = question.proposed;

    match (action, existing) {
        (Action::Compare(strategy), Some(existing)) => {
            let job = ComparisonJob {
                timeline,
                question,
                indices: OldNew {
                    old: existing,
                    new: proposed,
                },
                component,
                strategy,
            };
            ask_engine(&job)
        }
        (Action::Compare(strategy) | Action::Skip(strategy), _) => Pair {
            existing,
            proposed,
            component,
            strategy: Some(strategy),
            is_identical: true,
            ..Pair::default()
        },
        (Action::Refuse(refusal), _) => {
            let culprit = existing.map(|index| timeline.version(index).as_ref());
            let claim = refusal.claim(culprit, timeline.version(proposed), timeline.profile);
            Pair {
                component,
                ..Pair::stated(existing, proposed, claim)
            }
        }
    }
}

/// Compares two versions with the engine for their language.
fn ask_engine(job: &ComparisonJob<'_>) -> Pair {
    if let Some(claim) = language::change(job.timeline, job.indices) {
        return Pair {
            claims: vec![claim.into()],
            ..job.empty_pair()
        };
    }

    let in_avro = job
        .indices
        .map(|index| job.timeline.avro(index, job.component));
    match in_avro.both() {
        Some(versions) => avro::compare(job, versions.as_ref()),
        None => protobuf::compare(job),
    }
}
