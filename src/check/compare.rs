//! Selects the versions to compare, and passes them to the engines.

use std::sync::Arc;

use itertools::Itertools;

use super::context::CheckContext;
use crate::lang::{ComparisonResult, Engines};
use crate::model::rules::{always_incompatible, unknown_strategy};
use crate::model::{BrokerFacts, Comparison, FileViolation, LineForm, OldNew, Strategy};
use crate::parallel;
use crate::registry::{CheckRequest, ComparedVersions, SelectedComparisons, compare_language};

/// Minimum number of independent comparisons that are worth starting threads for.
const MANY_COMPARISONS: usize = 8;

/// Compares the proposed version with the existing versions, which are selected by the registry for
/// a topic and by the strategy otherwise. Skips unusable versions. If the strategy itself rejects every
/// schema, that is one of the results.
pub fn compare(context: &CheckContext<'_>, request: &CheckRequest) -> SelectedComparisons {
    let engines = match context.versions() {
        ComparedVersions::Topic(topic) => return topic.compare(request),
        ComparedVersions::Files(engines) => engines,
    };
    if !context.is_usable(request.proposed) {
        return SelectedComparisons::default();
    }

    // The latest version starts a run of its own, because more rules apply to it.
    let mut existing = request.compared().collect_vec();
    existing.retain(|&index| context.is_usable(index));
    let runs = existing
        .chunk_by(|_, &next| next + 1 < request.proposed && repeats_previous(context, next));
    let results_by_run = parallel::map(runs.collect(), MANY_COMPARISONS, |run| {
        compare_run(engines, request, run)
    });

    let mut results = Vec::from_iter(rejection_by_strategy(context, request));
    results.extend(results_by_run.into_iter().flatten());
    SelectedComparisons {
        results,
        reused: None,
    }
}

/// Compares the proposed version with a `run` of identical versions. If nothing is found in one, the others
/// need no comparison.
fn compare_run(engines: &Engines, request: &CheckRequest, run: &[usize]) -> Vec<ComparisonResult> {
    let mut results = Vec::new();
    for &existing in run {
        let repeated = results.last().and_then(ComparisonResult::for_next_existing);
        results.push(repeated.unwrap_or_else(|| compare_files(engines, request, existing)));
    }
    results
}

/// Like [`compare`], but adds the registry's rejections. Ignores `--as`, so that the versions are
/// compared even if the broker would reuse an identical one.
pub fn compare_with_rejections(
    context: &CheckContext<'_>,
    request: &CheckRequest,
) -> Vec<ComparisonResult> {
    let mut request = request.clone();
    request.broker.operation = None;
    let mut results = compare(context, &request).results;
    results.extend(context.registry.rejections(context.versions(), &request));
    results
}

/// Compares two usable versions, which a `request` names with [`CheckRequest::only_against`].
pub fn compare_pair(versions: &ComparedVersions, request: &CheckRequest) -> Vec<ComparisonResult> {
    match versions {
        ComparedVersions::Topic(topic) => topic.compare(request).results,
        ComparedVersions::Files(engines) => request
            .compared()
            .map(|existing| compare_files(engines, request, existing))
            .collect(),
    }
}

/// Whether a version has the same schemas as the one before it. Most releases change no schema.
pub fn repeats_previous(context: &CheckContext<'_>, index: usize) -> bool {
    let Some(previous) = index.checked_sub(1) else {
        return false;
    };
    let indices = OldNew {
        old: previous,
        new: index,
    };
    let schemas = indices.map(|index| context.history.versions[index].schemas());
    context.are_usable(indices)
        && schemas
            .both()
            .is_some_and(|schemas| schemas.old.is_same(schemas.new))
}

/// Compares two versions in all of their languages.
fn compare_files(engines: &Engines, request: &CheckRequest, existing: usize) -> ComparisonResult {
    let comparison = request.comparison(&engines.options.levels, existing);
    let languages = match engines.languages(comparison.indices) {
        Ok(languages) => languages,
        Err(language_change) => return comparison.result([language_change.into()]),
    };

    let results = languages
        .into_iter()
        .map(|language| compare_language(engines, language, &comparison, request.broker.checker));
    results
        .reduce(ComparisonResult::join)
        .unwrap_or_else(|| ComparisonResult {
            is_identical: true,
            ..comparison.empty_result()
        })
}

/// Returns a violation if the strategy rejects every schema.
fn rejection_by_strategy(
    context: &CheckContext<'_>,
    request: &CheckRequest,
) -> Option<ComparisonResult> {
    let (rule, description) = match request.strategy {
        Strategy::Undefined => (&unknown_strategy::RULE, unknown_strategy::describe()),
        Strategy::AlwaysIncompatible if !request.existing.is_empty() => {
            (&always_incompatible::RULE, always_incompatible::describe())
        }
        _ => return None,
    };

    let mut violation = FileViolation::file_level(rule, request.strategy.to_string(), description);
    if context.registry.is_broker() {
        violation.pulsar_rejection = Some(Box::new(BrokerFacts {
            form: LineForm::Verbatim(rule.id.to_owned()),
            ..BrokerFacts::default()
        }));
    }
    Some(ComparisonResult::of_version(request.proposed, violation))
}

/// Returns the report's entry for each direction of a `result`: its verdict, without the violations.
pub fn comparisons_of(context: &CheckContext<'_>, result: &ComparisonResult) -> Vec<Comparison> {
    let Some(existing) = result.existing else {
        return Vec::new();
    };
    let fingerprint = context.fingerprint(result);

    result
        .directions()
        .iter()
        .map(|&direction| Comparison {
            existing: Arc::clone(context.version(existing)),
            proposed: context.options.later_version(result.proposed),
            component: result.component,
            direction,
            identical: result.is_identical,
            verdict: result.cell(context.levels(), direction).verdict,
            fingerprint,
            work: result.work_in(direction),
        })
        .collect()
}
