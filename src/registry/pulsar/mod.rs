//! Everything that knows Pulsar: the schemas that its registry stores, what it does with a new one,
//! and what its broker logs.
//!
//! With the profile `pulsar`, `protoward` must reject exactly what the broker rejects, and for the
//! same reason. The contract, `docs/contributing/contract.md`, describes how the broker decides.
//!
//! A [`StoredSchema`] is one version of a topic's schema. A [`SchemaProposal`] offers a new one to
//! the `registry`, and its [`RegistryPlan`] lists the comparisons and refusals that follow. The
//! rules for comparisons are those of `protobuf` and `avro`. `native_checker` and `avro_checker`
//! know which of their claims the broker rejects, and in which order, and `line` what it logs.

mod stored;
pub mod rules;
pub mod line;
mod registry;
mod avro_checker;
pub mod native_checker;
mod notices;
mod topic;
mod clients;

use std::sync::Arc;

pub use avro_checker::avro_rejection;
pub use registry::{Action, PlannedStep, ReturningClient};
pub use stored::{SchemaType, StoredSchema, Unreadable, envelope};
pub use topic::TopicHistory;

use super::question::{Comparisons, Question};
use super::verdict::{Evaluation, RegistryVerdict};
use super::{Registry, Scope};
use crate::lang::Mode;
use crate::model::{Admission, Broker, Checker, Finding, Matrix};

/// Pulsar's registry. Its checkers run as a part of the comparisons.
pub struct Pulsar {
    pub broker: Broker,
}

impl Registry for Pulsar {
    fn evaluate(&self, scope: &Scope, question: &Question, compared: &Comparisons) -> Evaluation {
        let mut evaluation = Evaluation::from(match RegistryVerdict::from_pairs(&compared.pairs) {
            RegistryVerdict::Accepted if compared.reused.is_some() => RegistryVerdict::Reused,
            verdict => verdict,
        });

        if let Scope::Files(engines) = scope {
            let version = &engines.options.versions[question.proposed];
            let plan = engines
                .avro
                .plan(question.existing.clone().next_back(), question.proposed);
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

        if scope.options().mode == Mode::Check {
            let (notes, refused_consumer) = clients::advice(scope.topic(), question, compared);
            evaluation.diagnostics.extend(notes);
            evaluation.refused_consumer = refused_consumer;
        }
        evaluation
    }

    fn rejected_clients(
        &self,
        scope: &Scope,
        matrix: Option<&Matrix>,
        findings: &[Finding],
    ) -> Option<Admission> {
        // Clients meet the checker of PIP-246, so the results of another checker do not apply.
        let matrix = matrix.filter(|_| self.broker.checker == Checker::Advanced);
        clients::admission(scope.topic()?, matrix, findings)
    }
}
