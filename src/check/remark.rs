//! What a compatible result means. It promises an order of upgrades only if everything was compared, and nothing needs attention.

use super::pair::Pair;
use super::timeline::Timeline;
use crate::model::{Calls, Finding, Level, Operation, Remark, Strategy};
use crate::protobuf;

/// The remark if the user has set no strategy, and that of the registry compares nothing.
pub fn accepts_all(timeline: &Timeline<'_>) -> Option<Remark> {
    (timeline.history.strategy == Some(Strategy::AlwaysCompatible))
        .then_some(Remark::RegistryAcceptsAll)
}

/// The remark for a check whose verdict is compatible. `is_rejected` says whether Pulsar's broker would reject the schema.
pub fn remark(
    timeline: &Timeline<'_>,
    pairs: &[Pair],
    findings: &[Finding],
    is_rejected: bool,
) -> Option<Remark> {
    let operation = timeline
        .subject
        .broker
        .and_then(|broker| broker.operation)
        .unwrap_or(Operation::Test);
    let directions = timeline.strategy.directions();
    let files = |pair: &Pair| pair.places()?.map(|at| timeline.files(at)).both();
    let has_services =
        |files: &protobuf::FileSet| files.pool().services.iter().any(|it| files.is_own(it.file));
    // A break is still one if the settings lower it.
    let has_breaks = pairs
        .iter()
        .flat_map(|pair| &pair.claims)
        .any(|it| timeline.is_break(it));
    let needs_attention = has_breaks
        || findings
            .iter()
            .any(|finding| finding.level >= Level::Warning);
    let mut compared = pairs
        .iter()
        .filter(|pair| pair.strategy.is_some())
        .peekable();
    let calls = || match timeline.files(timeline.last()).is_some_and(has_services) {
        false => Calls::None,
        true if pairs.iter().filter_map(files).any(protobuf::adds_methods) => Calls::New,
        true => Calls::Known,
    };
    Some(match directions {
        _ if is_rejected => Remark::BrokerRejects,
        _ if timeline.history.refusal.is_some() => Remark::RegistryRejects,
        [] => return accepts_all(timeline),
        _ if needs_attention => return None,
        _ if compared.peek().is_none() && operation == Operation::Test => Remark::NothingCompared,
        _ if compared.peek().is_none() => return None,
        _ if findings.is_empty() && compared.all(|pair| pair.is_identical) => Remark::Unchanged,
        _ if operation == Operation::Consume => return None,
        [only] => Remark::Order(Some(*only), calls()),
        _ => Remark::Order(None, calls()),
    })
}
