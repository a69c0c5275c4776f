//! Selects the versions to compare, and passes them to the engines.

use std::sync::Arc;

use super::context::CheckContext;
use crate::lang::{Engines, Pair};
use crate::model::rules::{always_incompatible, unknown_strategy};
use crate::model::{BrokerFacts, Comparison, FileViolation, LineForm, Strategy};
use crate::registry::{CheckRequest, Scope, SelectedPairs, compare_language};

/// Compares the proposed version with the existing versions, which are selected by the registry for
/// a topic and by the strategy otherwise.
pub fn compare(context: &CheckContext<'_>, request: &CheckRequest) -> SelectedPairs {
    let engines = match context.scope() {
        Scope::Topic(topic) => return topic.compare(request),
        Scope::Files(engines) => engines,
    };
    if !context.is_readable(request.proposed) {
        return SelectedPairs::default();
    }

    let mut pairs = Vec::from_iter(rejection_by_strategy(context, request));
    for existing in request
        .compared()
        .filter(|&index| context.is_readable(index))
    {
        pairs.push(compare_files(engines, request, existing));
    }
    SelectedPairs {
        pairs,
        reused: None,
    }
}

/// Compares two versions in all of their languages.
fn compare_files(engines: &Engines, request: &CheckRequest, existing: usize) -> Pair {
    let job = request.job(&engines.options.levels, existing);
    let languages = match engines.languages(job.indices) {
        Ok(languages) => languages,
        Err(language_change) => return job.pair([language_change.into()]),
    };

    let pairs = languages
        .into_iter()
        .map(|language| compare_language(engines, language, &job, request.broker.checker));
    pairs.reduce(Pair::join).unwrap_or_else(|| Pair {
        is_identical: true,
        ..job.empty_pair()
    })
}

/// Returns a violation if the strategy rejects every schema.
fn rejection_by_strategy(context: &CheckContext<'_>, request: &CheckRequest) -> Option<Pair> {
    let (rule, description) = match request.strategy {
        Strategy::Undefined => (&unknown_strategy::RULE, unknown_strategy::describe()),
        Strategy::AlwaysIncompatible if !request.existing.is_empty() => {
            (&always_incompatible::RULE, always_incompatible::describe())
        }
        _ => return None,
    };

    let mut violation = FileViolation::file_level(rule, request.strategy.to_string(), description);
    if context.levels().profile.mirrors_broker() {
        violation.broker_rejection = Some(Box::new(BrokerFacts {
            form: LineForm::Verbatim(rule.id.to_owned()),
            ..BrokerFacts::default()
        }));
    }
    Some(Pair::file_level(None, request.proposed, violation))
}

/// Summarizes a pair for the report, once for each of its directions.
pub fn summarize(context: &CheckContext<'_>, pair: &Pair) -> Vec<Comparison> {
    let Some(existing) = pair.existing else {
        return Vec::new();
    };
    let fingerprint = context.fingerprint(pair);

    pair.directions()
        .iter()
        .map(|&direction| Comparison {
            existing: Arc::clone(context.version(existing)),
            proposed: context.options.later_version(pair.proposed),
            component: pair.component,
            direction,
            identical: pair.is_identical,
            verdict: pair.cell(context.levels(), direction).verdict,
            fingerprint,
            work: pair.work_in(direction),
        })
        .collect()
}
