//! Chooses the summary of a compatible result.
//!
//! People act on the last line of a report. So it promises an upgrade order only if everything was
//! compared, and nothing needs attention.

use super::timeline::Timeline;
use crate::lang::Pair;
use crate::model::{Calls, Diagnostics, Finding, Level, Operation, Strategy, Summary};
use crate::registry::{Evaluation, RegistryVerdict};

/// Returns the summary for a check whose verdict is compatible, or `None` if nothing can be promised.
pub fn for_check(
    timeline: &Timeline<'_>,
    pairs: &[Pair],
    findings: &[Finding],
    registry: &Evaluation,
    diagnostics: &Diagnostics,
) -> Option<Summary> {
    // The settings can let a check pass, but they cannot change the answer of a server.
    if registry.verdict == RegistryVerdict::Reused && registry.refused_consumer.is_some() {
        return Some(Summary::ConsumerRefused);
    }
    if broker_line(timeline, pairs).is_some() {
        return Some(Summary::BrokerRejects);
    }
    if registry.verdict == RegistryVerdict::Rejected {
        return Some(Summary::RegistryRejects);
    }

    if timeline.options.strategy.directions().is_empty() {
        return for_registry(timeline);
    }
    if needs_attention(timeline, pairs, findings) {
        return None;
    }
    for_clean_check(timeline, pairs, diagnostics)
}

/// Returns the summary for a check that has found nothing that needs attention.
fn for_clean_check(
    timeline: &Timeline<'_>,
    pairs: &[Pair],
    diagnostics: &Diagnostics,
) -> Option<Summary> {
    let broker = timeline.subject.broker.unwrap_or_default();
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

    let only_direction = match timeline.options.strategy.directions() {
        [only] => Some(*only),
        _ => None,
    };
    let calls = match timeline.size(timeline.last()) {
        Some(size) if size.services > 0 && pairs.iter().any(|pair| pair.adds_methods) => Calls::New,
        Some(size) if size.services > 0 => Calls::Known,
        _ => Calls::None,
    };
    Some(Summary::Order(only_direction, calls))
}

/// Returns a summary if the user has set no strategy, and that of the registry compares nothing.
pub fn for_registry(timeline: &Timeline<'_>) -> Option<Summary> {
    match timeline.history.live.strategy {
        Some(Strategy::AlwaysCompatible) => Some(Summary::RegistryAcceptsAll),
        _ => None,
    }
}

/// Returns the line for the first claim that the broker rejects, which is where it stops.
pub fn broker_line(timeline: &Timeline<'_>, pairs: &[Pair]) -> Option<String> {
    for pair in pairs {
        for claim in &pair.claims {
            if let Some(line) = timeline.broker_line(pair, claim) {
                return Some(line);
            }
        }
    }
    None
}

/// Whether there is a warning or a break. A break is still one if the settings lower or accept it.
fn needs_attention(timeline: &Timeline<'_>, pairs: &[Pair], findings: &[Finding]) -> bool {
    findings
        .iter()
        .any(|finding| finding.level >= Level::Warning)
        || pairs.iter().any(|pair| pair.has_break(timeline.levels()))
}
