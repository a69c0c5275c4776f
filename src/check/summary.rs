//! Chooses the summary of a compatible result.
//!
//! Users act on the last line of a report, so it only promises an upgrade order if everything was
//! compared, nothing was removed, and nothing needs attention.

use super::context::CheckContext;
use crate::history::FormerState;
use crate::lang::{ComparisonResult, Rollout};
use crate::model::{
    Diagnostics, Direction, Finding, Gaps, Level, Operation, Strategy, Summary, UpgradeOrder,
    Verdict,
};
use crate::registry::{Evaluation, RegistryVerdict};

/// Returns the summary for a check, or `None` if nothing can be promised.
pub fn for_check(
    context: &CheckContext<'_>,
    results: &[ComparisonResult],
    findings: &[Finding],
    evaluation: &Evaluation,
    gaps: &Gaps,
    diagnostics: &Diagnostics,
) -> Option<Summary> {
    // If the branch edits a version in a history directory, or inserts one before the latest, the
    // comparison does not describe an upgrade that is about to happen.
    let is_rewrite = matches!(
        context.history.former_state,
        Some(FormerState::Unedited(_) | FormerState::Predecessor(_))
    );
    if Verdict::of(gaps, findings, diagnostics) != Verdict::Compatible || is_rewrite {
        return None;
    }

    // The settings can make a check pass even though the broker or registry rejects the schema, so
    // report rejections first.
    if evaluation.verdict == RegistryVerdict::Reused && evaluation.rejected_consumer.is_some() {
        return Some(Summary::ConsumerRejected);
    }
    if context.history.has_verdict() && broker_line(context, results).is_some() {
        return Some(Summary::BrokerRejects);
    }
    if evaluation.verdict == RegistryVerdict::Rejected {
        return Some(if context.registry.is_broker() {
            Summary::BrokerRejects
        } else {
            Summary::RegistryRejects
        });
    }

    if context.options.strategy.directions().is_empty() {
        return if_registry_accepts_all(context);
    }
    if needs_attention(context, results, findings) {
        return None;
    }
    for_clean_check(context, results, diagnostics)
}

/// Returns the summary for a check without warnings or breaks.
fn for_clean_check(
    context: &CheckContext<'_>,
    results: &[ComparisonResult],
    diagnostics: &Diagnostics,
) -> Option<Summary> {
    let broker = context.request(context.last()).broker;
    let operation = broker.operation.unwrap_or(Operation::Test);
    if results.iter().all(|result| result.strategy.is_none()) {
        return match operation {
            Operation::Test => Some(Summary::NothingCompared),
            Operation::Register | Operation::Consume => None,
        };
    }
    if results.iter().all(ComparisonResult::is_unchanged) {
        return Some(Summary::Unchanged);
    }

    // A consumer changes nothing on the topic, so nobody else has to upgrade.
    if operation == Operation::Consume {
        return None;
    }
    // An incomplete check may have missed a break, so it cannot promise an upgrade order.
    let lacks_versions = context.history.provenance.gap.is_some();
    if diagnostics.is_incomplete() || lacks_versions {
        return None;
    }

    let rollout = Rollout::from_results(results);
    let order = upgrade_order(context, &rollout)?;
    if rollout.adds_json_names {
        return Some(Summary::OrderWithLenientJson(order));
    }
    Some(Summary::Order(order))
}

/// Returns the upgrade order that both the strategy and the changes allow, if there is one.
fn upgrade_order(context: &CheckContext<'_>, rollout: &Rollout) -> Option<UpgradeOrder> {
    if rollout.forbids_order(context.options.strategy.directions()) {
        return None;
    }

    // The readers of a oneof can be clients, whereas new endpoints and BACKWARD need servers first.
    if rollout.extends_oneof {
        return match context.options.strategy.directions() {
            [Direction::Forward] => None,
            [Direction::Backward] if rollout.extends_oneof_in_response => None,
            _ if rollout.adds_endpoints => None,
            _ => Some(UpgradeOrder::ReadersFirst),
        };
    }

    let has_services = context
        .size(context.last())
        .is_some_and(|size| size.services > 0);
    // Old readers would replace a new enum value with a default, so readers must go first.
    let directions = match context.options.strategy.directions() {
        [Direction::Forward] if rollout.adds_defaulted_values => return None,
        _ if rollout.adds_defaulted_values => &[Direction::Backward],
        directions => directions,
    };
    match directions {
        [Direction::Backward] if has_services => Some(UpgradeOrder::ServersAndReadersFirst),
        [Direction::Backward] => Some(UpgradeOrder::ReadersFirst),
        // The strategy needs clients first, but the new endpoints need servers first.
        [Direction::Forward] if rollout.adds_endpoints => None,
        [Direction::Forward] if has_services => Some(UpgradeOrder::ClientsAndWritersFirst),
        [Direction::Forward] => Some(UpgradeOrder::WritersFirst),
        _ if rollout.adds_endpoints => Some(UpgradeOrder::ServersFirst),
        _ => Some(UpgradeOrder::Any),
    }
}

/// Returns a summary if the strategy inherited from the registry accepts every schema.
pub fn if_registry_accepts_all(context: &CheckContext<'_>) -> Option<Summary> {
    match context.inherited_strategy() {
        Some(Strategy::AlwaysCompatible) => Some(Summary::RegistryAcceptsAll),
        _ => None,
    }
}

/// Returns the broker's log line for the first violation it rejects. The broker stops there.
pub fn broker_line(context: &CheckContext<'_>, results: &[ComparisonResult]) -> Option<String> {
    for result in results {
        for violation in &result.violations {
            if let Some(line) = context.broker_line(result, violation) {
                return Some(line);
            }
        }
    }
    None
}

/// Whether there are any warnings or breaks, including lowered or accepted breaks.
fn needs_attention(
    context: &CheckContext<'_>,
    results: &[ComparisonResult],
    findings: &[Finding],
) -> bool {
    findings
        .iter()
        .any(|finding| finding.level >= Level::Warning)
        || results
            .iter()
            .any(|result| result.has_break(context.levels()))
}
