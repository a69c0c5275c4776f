//! Emulates Confluent Schema Registry 8.3.1 with default settings.
//!
//! The registry applies its own rules instead of checking readability. For example, it accepts a
//! renumbered field but rejects removing an unused message. The rules are listed in
//! `docs/contributing/confluent-contract.md` and implemented in [`protobuf`] and [`avro`]. `answer`
//! parses responses from a live registry.
//!
//! Each rejection is a `REGISTRY_REJECTS` violation. It uses the same element and deduplication key
//! as our own rules do for that edit, so users see a single finding.

mod words;
mod answer;
pub mod protobuf;
pub mod avro;
mod subjects;
mod live;

use std::sync::Arc;

pub use answer::{LiveReason, LiveRejection, LiveResponse, MIRROR_VARIABLE, SubjectMode};
use subjects::KnownSubjects;

use super::request::{CheckRequest, SelectedComparisons};
use super::verdict::{Evaluation, RegistryVerdict};
use super::{ComparedVersions, Registry};
use crate::lang::{ComparisonResult, Engines, Mode};
use crate::model::{Broker, OldNew, Origin, Strategy};
use crate::parallel::lock;
use crate::vfs::{Cache, memoized};

/// A Confluent-compatible registry. Implementations differ, so a live response takes precedence
/// over our copy of the rules.
pub struct Confluent {
    live: Option<LiveResponse>,
    /// In an audit, the subjects of each version that are already registered.
    known: Cache<usize, Arc<KnownSubjects>>,
}

impl Confluent {
    pub fn new(live: Option<&LiveResponse>) -> Self {
        Self {
            live: live.cloned(),
            known: Cache::default(),
        }
    }

    fn known_subjects(&self, engines: &Engines, proposed: usize) -> Arc<KnownSubjects> {
        memoized(&self.known, proposed, || {
            Arc::new(KnownSubjects::find(engines, proposed))
        })
    }

    /// Applies our copy of the rules to the subjects that are not registered yet.
    fn apply_rules(&self, engines: &Engines, request: &CheckRequest) -> Evaluation {
        // First assume that no subject is already registered. Most edits are accepted anyway, which
        // avoids searching all versions for identical schemas.
        let mut rejections = subjects::rejections(engines, request, &KnownSubjects::default());
        if RegistryVerdict::from_results(&rejections) == RegistryVerdict::Rejected {
            let known = self.known_subjects(engines, request.proposed);
            rejections = subjects::rejections(engines, request, &known);

            // A file that has not changed since the latest version needs no note.
            if RegistryVerdict::from_results(&rejections) == RegistryVerdict::Accepted
                && let Some(index) = known.since
                && index + 1 < request.proposed
                && engines.options.mode == Mode::Check
            {
                return Evaluation {
                    rejections,
                    ..reused(&engines.options.versions[index].name())
                };
            }
        }

        let skips_file = |old| !engines.avro.plan(Some(old), request.proposed).is_complete();
        let verdict = match RegistryVerdict::from_results(&rejections) {
            _ if !engines.options.has_verdict => RegistryVerdict::Unknown,
            // We have no copy of its rules for JSON Schema, which refuse more than ours.
            RegistryVerdict::Accepted if has_json_schema(engines, request.proposed) => {
                RegistryVerdict::Unknown
            }
            RegistryVerdict::Accepted if request.compared().any(skips_file) => {
                RegistryVerdict::Unknown
            }
            verdict => verdict,
        };
        Evaluation {
            rejections,
            ..verdict.into()
        }
    }
}

impl Registry for Confluent {
    fn evaluate(
        &self,
        versions: &ComparedVersions,
        request: &CheckRequest,
        _compared: &SelectedComparisons,
    ) -> Evaluation {
        match &self.live {
            None if !is_registered(versions, request.proposed) => {
                self.apply_rules(versions.engines(), request)
            }
            None | Some(LiveResponse::Accepted) => RegistryVerdict::Accepted.into(),
            Some(LiveResponse::Registered(number)) => reused(&format!("v{number}")),
            Some(LiveResponse::Rejected(rejection)) => Evaluation {
                rejections: live::rejections(versions.engines(), request, rejection),
                ..RegistryVerdict::Rejected.into()
            },
            Some(LiveResponse::Closed { subject, mode }) => Evaluation {
                rejections: vec![ComparisonResult::of_version(
                    request.proposed,
                    mode.violation(subject),
                )],
                ..RegistryVerdict::Rejected.into()
            },
        }
    }

    fn rejections(
        &self,
        versions: &ComparedVersions,
        request: &CheckRequest,
    ) -> Vec<ComparisonResult> {
        subjects::rejections(versions.engines(), request, &KnownSubjects::default())
    }

    fn rejections_between(
        &self,
        versions: &ComparedVersions,
        indices: OldNew<usize>,
    ) -> Vec<ComparisonResult> {
        if is_registered(versions, indices.new) {
            return Vec::new();
        }
        let engines = versions.engines();
        let request = CheckRequest::new(Strategy::Full, Broker::default(), indices.new)
            .only_against(indices.old);

        // As in `apply_rules`, the search of all versions can wait until there is something to reject.
        if !lock(&self.known).contains_key(&indices.new) {
            let rejections = self.rejections(versions, &request);
            if rejections.iter().all(ComparisonResult::is_unchanged) {
                return rejections;
            }
        }
        subjects::rejections(
            engines,
            &request,
            &self.known_subjects(engines, indices.new),
        )
    }
}

fn has_json_schema(engines: &Engines, index: usize) -> bool {
    engines.versions[index]
        .iter()
        .any(|schemas| schemas.json_schema().is_some())
}

fn reused(version: &str) -> Evaluation {
    let mut evaluation = Evaluation::from(RegistryVerdict::Reused);
    evaluation.diagnostics.note(format!(
        "the registry accepts the schema without a check, because it equals {version}"
    ));
    evaluation
}

/// Whether an audited version comes from a live registry, which has therefore accepted it.
fn is_registered(versions: &ComparedVersions, index: usize) -> bool {
    let options = versions.options();
    options.mode == Mode::Audit && matches!(options.versions[index].origin, Origin::Registry(_))
}
