//! Warns when a producer rolls back to an old version.
//!
//! The broker reuses that version without a check, even if current consumers cannot read it.

use super::topic::TopicHistory;
use crate::lang::{AnyViolation, ComparisonResult};
use crate::model::{Broker, RuleClass, Strategy};
use crate::registry::request::CheckRequest;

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
