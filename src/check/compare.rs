//! Selects the versions to compare, and passes them to the engines.

use std::sync::Arc;

use super::timeline::Timeline;
use crate::lang::{Engines, Pair};
use crate::model::rules::{always_incompatible, unknown_strategy};
use crate::model::{BrokerFacts, Comparison, LineForm, StatedClaim, Strategy};
use crate::registry::{Comparisons, Question, Scope, compare_language};

/// Compares the proposed version with the existing ones. On a topic, the registry selects them.
/// Otherwise, the strategy does.
pub fn compare(timeline: &Timeline<'_>, question: &Question) -> Comparisons {
    let engines = match timeline.scope() {
        Scope::Topic(topic) => return topic.compare(question),
        Scope::Files(engines) => engines,
    };
    if !timeline.is_readable(question.proposed) {
        return Comparisons::default();
    }

    let mut pairs = Vec::from_iter(rejection_by_strategy(timeline, question));
    for existing in question
        .compared()
        .filter(|&index| timeline.is_readable(index))
    {
        pairs.push(compare_files(engines, question, existing));
    }
    Comparisons {
        pairs,
        reused: None,
    }
}

/// Compares two versions in all of their languages.
fn compare_files(engines: &Engines, question: &Question, existing: usize) -> Pair {
    let job = question.job(&engines.options.levels, existing);
    let languages = match engines.languages(job.indices) {
        Ok(languages) => languages,
        Err(language_change) => return job.pair([language_change.into()]),
    };

    let pairs = languages
        .into_iter()
        .map(|language| compare_language(engines, language, &job, question.broker.checker));
    pairs.reduce(Pair::join).unwrap_or_else(|| Pair {
        is_identical: true,
        ..job.empty_pair()
    })
}

/// Returns a violation if the strategy rejects every schema.
fn rejection_by_strategy(timeline: &Timeline<'_>, question: &Question) -> Option<Pair> {
    let (rule, description) = match question.strategy {
        Strategy::Undefined => (&unknown_strategy::RULE, unknown_strategy::describe()),
        Strategy::AlwaysIncompatible if !question.existing.is_empty() => {
            (&always_incompatible::RULE, always_incompatible::describe())
        }
        _ => return None,
    };

    let mut claim = StatedClaim::stated(rule, question.strategy.to_string(), description);
    if timeline.levels().profile.mirrors_broker() {
        claim.broker_rejection = Some(Box::new(BrokerFacts {
            form: LineForm::Verbatim(rule.id.to_owned()),
            ..BrokerFacts::default()
        }));
    }
    Some(Pair::stated(None, question.proposed, claim))
}

/// Summarizes a pair for the report, once for each of its directions.
pub fn summarize(timeline: &Timeline<'_>, pair: &Pair) -> Vec<Comparison> {
    let Some(existing) = pair.existing else {
        return Vec::new();
    };
    let fingerprint = timeline.fingerprint(pair);

    pair.directions()
        .iter()
        .map(|&direction| Comparison {
            existing: Arc::clone(timeline.version(existing)),
            proposed: timeline.options.later_version(pair.proposed),
            component: pair.component,
            direction,
            identical: pair.is_identical,
            verdict: pair.cell(timeline.levels(), direction).verdict,
            fingerprint,
            work: pair.work_in(direction),
        })
        .collect()
}
