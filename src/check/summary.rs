//! Chooses the summary of a compatible result.
//!
//! People act on the last line of a report. So it promises an upgrade order only if everything was
//! compared, and nothing needs attention.

use super::context::CheckContext;
use crate::lang::Pair;
use crate::model::{Calls, Diagnostics, Finding, Level, Operation, Strategy, Summary};
use crate::registry::{Evaluation, RegistryVerdict};

/// Returns the summary for a check whose verdict is compatible, or `None` if nothing can be
/// promised.
pub fn for_check(
    context: &CheckContext<'_>,
    pairs: &[Pair],
    findings: &[Finding],
    registry: &Evaluation,
    diagnostics: &Diagnostics,
) -> Option<Summary> {
    // The settings can let a check pass, but they cannot change the answer of a server.
    if registry.verdict == RegistryVerdict::Reused && registry.rejected_consumer.is_some() {
        return Some(Summary::ConsumerRejected);
    }
    if broker_line(context, pairs).is_some() {
        return Some(Summary::BrokerRejects);
    }
    if registry.verdict == RegistryVerdict::Rejected {
        return Some(Summary::RegistryRejects);
    }

    if context.options.strategy.directions().is_empty() {
        return for_registry(context);
    }
    if needs_attention(context, pairs, findings) {
        return None;
    }
    for_clean_check(context, pairs, diagnostics)
}

/// Returns the summary for a check that has found nothing that needs attention.
fn for_clean_check(
    context: &CheckContext<'_>,
    pairs: &[Pair],
    diagnostics: &Diagnostics,
) -> Option<Summary> {
    let broker = context.subject.broker.unwrap_or_default();
    let operation = broker.operation.unwrap_or(Operation::Test);
    if pairs.iter().all(|pair| pair.strategy.is_none()) {
        return match operation {
            Operation::Test => Some(Summary::NothingCompared),
            Operation::Register | Operation::Consume => None,
        };
    }
    if pairs.iter().all(Pair::is_unchanged) {
        return Some(Summary::Unchanged);
    }

    // A consumer changes nothing on the topic, so nobody else has to upgrade.
    if operation == Operation::Consume {
        return None;
    }
    // The missing data may contain a break.
    if diagnostics.is_incomplete() {
        return None;
    }

    let only_direction = match context.options.strategy.directions() {
        [only] => Some(*only),
        _ => None,
    };
    let calls = match context.size(context.last()) {
        Some(size) if size.services > 0 && pairs.iter().any(|pair| pair.adds_methods) => Calls::New,
        Some(size) if size.services > 0 => Calls::Known,
        _ => Calls::None,
    };
    Some(Summary::Order(only_direction, calls))
}

/// Returns a summary if the user has set no strategy, and that of the registry compares nothing.
pub fn for_registry(context: &CheckContext<'_>) -> Option<Summary> {
    match context.inherited_strategy() {
        Some(Strategy::AlwaysCompatible) => Some(Summary::RegistryAcceptsAll),
        _ => None,
    }
}

/// Returns the line for the first violation that the broker rejects, which is where it stops.
pub fn broker_line(context: &CheckContext<'_>, pairs: &[Pair]) -> Option<String> {
    for pair in pairs {
        for violation in &pair.violations {
            if let Some(line) = context.broker_line(pair, violation) {
                return Some(line);
            }
        }
    }
    None
}

/// Whether there is a warning or a break. A break is still one if the settings lower or accept it.
fn needs_attention(context: &CheckContext<'_>, pairs: &[Pair], findings: &[Finding]) -> bool {
    findings
        .iter()
        .any(|finding| finding.level >= Level::Warning)
        || pairs.iter().any(|pair| pair.has_break(context.levels()))
}
