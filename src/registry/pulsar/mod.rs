//! Pulsar support: stored schemas, registry behavior and broker log lines.
//!
//! With the `pulsar` profile, `protoward` must reject exactly the same schemas as the broker, for
//! the same reasons. The contract, `docs/contributing/contract.md`, specifies the broker's
//! behavior.
//!
//! A [`StoredSchema`] is one version of a topic's schema. A `SchemaProposal` submits a new version
//! for `admission`, producing a `RegistryPlan` of comparisons and rejections. Comparisons use the
//! rules in `protobuf` and `avro`. `pip246` and `avro_checker` determine which violations
//! the broker rejects and in which order, and `line` formats its log output.

mod stored;
pub mod rules;
pub mod line;
mod admission;
mod avro_checker;
mod notes;
mod rejections;
mod topic;
mod clients;
mod missing_input;
mod rollback;
mod live;

use std::sync::Arc;

pub use admission::{Action, PlannedStep, ReturningClient};
pub use avro_checker::avro_rejection;
pub use live::LiveTopic;
pub use stored::{SchemaType, StoredSchema, Unreadable, Wrapper, envelope};
pub use topic::TopicHistory;

use super::request::{CheckRequest, SelectedComparisons};
use super::verdict::{Evaluation, RegistryVerdict};
use super::{ComparedVersions, Registry};
use crate::lang::Mode;
use crate::model::{
    Broker, Checker, Finding, Matrix, MissingInput, Operation, RejectedClients, Strategy,
};

/// Pulsar's registry. Its checkers run as part of the comparisons.
pub struct Pulsar {
    pub broker: Broker,
    /// The strategy of a live topic, which the broker applies whatever the request asks for.
    pub topic_strategy: Option<Strategy>,
}

impl Registry for Pulsar {
    fn is_broker(&self) -> bool {
        true
    }

    fn evaluate(
        &self,
        versions: &ComparedVersions,
        request: &CheckRequest,
        compared: &SelectedComparisons,
    ) -> Evaluation {
        let mut evaluation = Evaluation::from(RegistryVerdict::Unknown);
        if let ComparedVersions::Files(engines) = versions {
            let version = &engines.options.versions[request.proposed];
            let plan = engines
                .avro
                .plan(request.existing.clone().next_back(), request.proposed);
            let documents = plan
                .pairs
                .iter()
                .filter_map(|pair| pair.new.document.as_ref());
            evaluation
                .diagnostics
                .extend(documents.filter_map(|document| {
                    StoredSchema::from_avro(Arc::clone(version), document).invalid_in_pulsar()
                }));
        }
        if !versions.options().has_verdict {
            return evaluation;
        }

        let request_to_broker = CheckRequest {
            strategy: self.topic_strategy.unwrap_or(request.strategy),
            applies_edit_rules: false,
            ..request.clone()
        };
        let has_other_strategy = request_to_broker.strategy != request.strategy;
        evaluation.missing_input = missing_input::find(versions, &request_to_broker, compared);
        if evaluation.missing_input == Some(MissingInput::Types)
            && let Some(topic) = versions.topic()
        {
            evaluation.missing_types = missing_input::report_types(topic, &request_to_broker);
        }
        evaluation.verdict = match RegistryVerdict::from_results(&compared.results) {
            _ if evaluation.missing_input.is_some() => RegistryVerdict::Unknown,
            RegistryVerdict::Rejected if is_first_consumer(request) => RegistryVerdict::Unknown,
            // A break under `--strategy FULL_TRANSITIVE` fails the check, but a topic with `FULL` may not see it.
            RegistryVerdict::Rejected
                if has_other_strategy && !broker_rejects(versions, &request_to_broker) =>
            {
                RegistryVerdict::Unknown
            }
            RegistryVerdict::Accepted if compared.reused.is_some() => RegistryVerdict::Reused,
            verdict => verdict,
        };
        if versions.options().mode == Mode::Check {
            let note = clients::note_on_pip_246(versions.topic(), request, compared);
            evaluation.diagnostics.extend(note);
            // The advice on other clients presumes that the broker accepts this one.
            if let (Some(topic), None) = (versions.topic(), &evaluation.missing_input) {
                let (notes, consumer) = clients::advice(topic, &request_to_broker, compared);
                evaluation.diagnostics.extend(notes);
                evaluation.rejected_consumer = consumer;
            }
        }
        if let (Some(topic), Some(reused)) = (versions.topic(), compared.reused) {
            evaluation.warnings = rollback::warnings(topic, request, reused);
        }
        evaluation
    }

    fn rejected_clients(
        &self,
        versions: &ComparedVersions,
        matrix: Option<&Matrix>,
        findings: &[Finding],
    ) -> Option<RejectedClients> {
        let topic = versions.topic()?;
        if !versions.options().has_verdict {
            return None;
        }
        // Clients are checked under PIP-246, so results from a different checker do not apply.
        let uses_pip_246 = self.broker.checker == Checker::Advanced;
        let matrix = if uses_pip_246 { matrix } else { None };
        clients::rejected_clients(topic, matrix, findings)
    }
}

/// Whether `request` is from a consumer that may give a topic its first schema (contract, section 8). The
/// broker lets it do that if the topic has neither messages nor clients, which we cannot see.
fn is_first_consumer(request: &CheckRequest) -> bool {
    request.broker.operation == Some(Operation::Consume)
        && request.existing.is_empty()
        && !request.broker.no_auto_update
}

fn broker_rejects(versions: &ComparedVersions, request: &CheckRequest) -> bool {
    let topic = versions.topic();
    topic.is_some_and(|topic| clients::rejection(topic, request, None, &[]).is_some())
}
