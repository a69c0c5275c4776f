//! Warns when a producer rolls back to an old version.
//!
//! The broker reuses that version without a check, even if current consumers cannot read it.

use super::topic::TopicHistory;
use crate::lang::{AnyViolation, ComparisonResult, Mode};
use crate::model::{Broker, LevelPolicy, Operation, RuleClass, Strategy};
use crate::registry::request::CheckRequest;

/// Returns the index of the version that a producer with the proposed schema would reuse. Failing such a schema would
/// block the way back from a bad release, and every later build of an unchanged schema.
///
/// A consumer harms only itself, and an audit or a commit has no deployment to undo.
pub(super) fn registered_version(topic: &TopicHistory, request: &CheckRequest) -> Option<usize> {
    let options = topic.options();
    let is_consumer = request.broker.operation == Some(Operation::Consume);
    if options.mode != Mode::Check || !options.has_verdict || is_consumer {
        return None;
    }
    let mut producer = request.clone();
    producer.broker.operation = Some(Operation::Register);
    topic.plan(&producer).reused
}

/// Turns the breaks of a [registered](registered_version) schema into warnings, and returns whether it had any. The
/// broker's rejections stand.
pub(super) fn lower_breaks(results: &mut [ComparisonResult], levels: &LevelPolicy) -> bool {
    let mut has_break = false;
    for result in results {
        let directions = result.directions();
        for violation in &mut result.violations {
            let is_own = violation.pulsar_rejection.is_none() && !violation.is_undecided;
            if is_own && levels.is_break(violation, directions) {
                violation.class = RuleClass::Warning;
                has_break = true;
            }
        }
    }
    has_break
}

/// Returns the problems that consumers on later versions would have reading version `reused`.
pub(super) fn warnings(
    topic: &TopicHistory,
    request: &CheckRequest,
    reused: usize,
) -> Vec<ComparisonResult> {
    let later = reused + 1..request.existing.end;
    if later.is_empty() {
        return Vec::new();
    }

    let strategy = if request.strategy.is_transitive() {
        Strategy::ForwardTransitive
    } else {
        Strategy::Forward
    };
    let consumers = CheckRequest {
        existing: later,
        applies_edit_rules: false,
        ..CheckRequest::new(strategy, Broker::default(), request.proposed)
    };

    // Leave `strategy` unset, so that the report does not list these results among the broker's
    // comparisons.
    let mut warnings = Vec::new();
    for result in topic.compare(&consumers).results {
        let lowered = result.violations.into_iter().filter_map(to_warning);
        warnings.push(ComparisonResult {
            existing: result.existing,
            proposed: result.proposed,
            component: result.component,
            violations: lowered.collect(),
            ..ComparisonResult::default()
        });
    }
    warnings
}

fn to_warning(violation: AnyViolation) -> Option<AnyViolation> {
    if violation.is_undecided || !violation.class.is_about_reading() {
        return None;
    }
    Some(AnyViolation {
        class: RuleClass::Warning,
        pulsar_rejection: None,
        ..violation
    })
}
