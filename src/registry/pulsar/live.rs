//! The verdict of a live broker, which ignores the user's choice of strategy.

use super::admission::SchemaRejection;
use super::rules::registry_rejects::RejectionReason;
use super::{Pulsar, clients, is_first_consumer, missing_input};
use crate::lang::{ComparisonResult, Engines};
use crate::model::{Operation, Profile, Strategy};
use crate::registry::request::{CheckRequest, SelectedComparisons};
use crate::registry::verdict::{Evaluation, RegistryVerdict};
use crate::registry::{ComparedVersions, Registry};

/// A topic on a live broker.
pub struct LiveTopic {
    /// The topic's compatibility strategy. `None` if it could not be read, in which case the user's
    /// strategy is assumed.
    pub strategy: Option<Strategy>,
}

impl Registry for LiveTopic {
    fn is_broker(&self) -> bool {
        true
    }

    fn evaluate(
        &self,
        versions: &ComparedVersions,
        request: &CheckRequest,
        compared: &SelectedComparisons,
    ) -> Evaluation {
        let is_reported =
            RegistryVerdict::from_results(&compared.results) == RegistryVerdict::Rejected;
        if !is_reported && let Some(evaluation) = self.missed_rejection(versions, request) {
            return evaluation;
        }

        let pulsar = Pulsar {
            broker: request.broker,
            topic_strategy: self.strategy,
        };
        Evaluation {
            assumes_pip_246: clients::needs_pip_246(versions.topic(), request, compared),
            ..pulsar.evaluate(versions, request, compared)
        }
    }
}

impl LiveTopic {
    /// Returns the live topic's rejection of the schema, if the comparisons for `request` could not have
    /// detected it, for example because they used a different strategy.
    fn missed_rejection(
        &self,
        versions: &ComparedVersions,
        request: &CheckRequest,
    ) -> Option<Evaluation> {
        let results_for = |reason: RejectionReason| {
            let proposed = &versions.options().versions[request.proposed];
            let violation =
                SchemaRejection::from(reason).violation(None, proposed, Profile::Pulsar);
            vec![ComparisonResult::of_version(request.proposed, violation)]
        };

        let strategy = self.strategy.unwrap_or(request.strategy);
        // A topic with no versions has no root message, so whole files were checked.
        let Some(topic) = versions.topic() else {
            let (reason, verdict) = rejection_of_any_root(versions.engines(), request, strategy)?;
            return Some(Evaluation {
                rejections: results_for(reason),
                ..verdict.into()
            });
        };

        if strategy == request.strategy {
            return None;
        }

        let request = CheckRequest {
            strategy,
            applies_edit_rules: false,
            ..request.clone()
        };
        let rejection = clients::rejection(topic, &request, None, &[])?;
        let missing_input = missing_input::for_rejection(versions, &request);
        let assumes_pip_246 = rejection.needs_pip_246;
        let verdict = if missing_input.is_some() || is_first_consumer(&request) {
            RegistryVerdict::Unknown
        } else {
            RegistryVerdict::Rejected
        };
        let reason = RejectionReason::TopicSettings(strategy, Box::new(rejection), verdict);
        Some(Evaluation {
            rejections: results_for(reason),
            missing_input,
            assumes_pip_246,
            ..verdict.into()
        })
    }
}

/// Returns why a topic without a schema rejects the client of `request`, whichever message that uses, and whether
/// that is certain (contract, section 8). `strategy` is the topic's.
///
/// As with a root, a consumer also fails if only the user's strategy rejects it, and an input with errors gets no
/// verdict.
fn rejection_of_any_root(
    engines: &Engines,
    request: &CheckRequest,
    strategy: Strategy,
) -> Option<(RejectionReason, RegistryVerdict)> {
    let operation = request.broker.operation?;
    if operation == Operation::Register && request.broker.no_auto_update {
        return Some((RejectionReason::NoAutoUpdate, RegistryVerdict::Rejected));
    }

    let needs_schema = operation == Operation::Consume && request.existing.is_empty();
    if !needs_schema || !engines.has_no_errors(request.proposed) {
        return None;
    }
    let verdict = match (strategy, request.strategy) {
        (Strategy::AlwaysCompatible, Strategy::AlwaysCompatible) => return None,
        (Strategy::AlwaysCompatible, _) => RegistryVerdict::Unknown,
        _ if is_first_consumer(request) => RegistryVerdict::Unknown,
        _ => RegistryVerdict::Rejected,
    };
    Some((RejectionReason::NoSchema, verdict))
}
