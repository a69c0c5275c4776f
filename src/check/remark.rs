//! What a compatible verdict means.
//!
//! People act on the last line of a report. So it promises an order of upgrades only if everything
//! was compared, and nothing needs attention.

use super::admission::BrokerAnswer;
use super::compare;
use super::pair::Pair;
use super::registry::RegistryAnswer;
use super::timeline::Timeline;
use crate::model::{Finding, Level, Operation, Remark, Strategy};

/// Returns the remark for a check whose verdict is compatible, or `None` if nothing can be promised.
pub fn for_check(
    timeline: &Timeline<'_>,
    pairs: &[Pair],
    findings: &[Finding],
    broker: &BrokerAnswer,
    registry: &RegistryAnswer,
) -> Option<Remark> {
    // The settings can let a check pass, but they cannot change the answer of a server.
    if matches!(broker, BrokerAnswer::RefusesConsumers(_)) {
        return Some(Remark::ConsumerRefused);
    }
    if broker_line(timeline, pairs).is_some() {
        return Some(Remark::BrokerRejects);
    }
    if *registry == RegistryAnswer::Refuses {
        return Some(Remark::RegistryRejects);
    }

    if timeline.strategy.directions().is_empty() {
        return for_registry(timeline);
    }
    if needs_attention(timeline, pairs, findings) {
        return None;
    }
    for_clean_check(timeline, pairs)
}

/// Returns the remark for a check that has found nothing that needs attention.
fn for_clean_check(timeline: &Timeline<'_>, pairs: &[Pair]) -> Option<Remark> {
    let broker = timeline.subject.broker.unwrap_or_default();
    let operation = broker.operation.unwrap_or(Operation::Test);
    if pairs.iter().all(|pair| pair.strategy.is_none()) {
        return match operation {
            Operation::Test => Some(Remark::NothingCompared),
            Operation::Register | Operation::Consume => None,
        };
    }
    if pairs.iter().all(Pair::is_unchanged) {
        return Some(Remark::Unchanged);
    }

    // A consumer changes nothing on the topic, so nobody else has to upgrade.
    if operation == Operation::Consume {
        return None;
    }
    // What was not seen may contain a break.
    if !timeline.history.observations.unseen.is_empty() {
        return None;
    }

    let only_direction = match timeline.strategy.directions() {
        [only] => Some(*only),
        _ => None,
    };
    let calls = compare::calls(timeline, pairs);
    Some(Remark::Order(only_direction, calls))
}

/// Returns a remark if the user has set no strategy, and that of the registry compares nothing.
pub fn for_registry(timeline: &Timeline<'_>) -> Option<Remark> {
    match timeline.history.live.strategy {
        Some(Strategy::AlwaysCompatible) => Some(Remark::RegistryAcceptsAll),
        _ => None,
    }
}

/// Returns the line for the first claim that Pulsar's broker rejects, which is where it stops.
pub fn broker_line(timeline: &Timeline<'_>, pairs: &[Pair]) -> Option<String> {
    for pair in pairs {
        for claim in &pair.claims {
            if let Some(line) = pair.broker_line(timeline, claim) {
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
        || pairs.iter().any(|pair| pair.has_break(timeline))
}
