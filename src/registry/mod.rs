//! The boundary between the pipeline and schema registries.
//!
//! A registry affects a check in two ways. For a topic, it selects the versions to compare (see
//! [`ComparedVersions`]). It also gives its own verdict, which settings cannot override (see [`Registry`]).
//! The clients for live registries are in `client`, because they load versions.

mod locator;
mod request;
mod verdict;
pub mod pulsar;
pub mod confluent;

use std::sync::Arc;

use confluent::{Confluent, LiveResponse};
pub use locator::{Domain, Locator, Topic, is_name};
use pulsar::Pulsar;
pub use pulsar::TopicHistory;
pub use request::{CheckRequest, SelectedComparisons};
pub use verdict::{Evaluation, RegistryVerdict};

use crate::lang::{ComparisonRequest, ComparisonResult, EngineOptions, Engines, Language};
use crate::model::{Broker, Checker, Finding, Matrix, OldNew, Profile, RejectedClients, Strategy};
use crate::pip246;

/// A registry's compatibility rules. The default methods describe a check without a registry.
pub trait Registry: Send + Sync {
    /// Whether this is Pulsar's broker, which has topics instead of subjects.
    fn is_broker(&self) -> bool {
        false
    }

    /// Returns the verdict on the proposed version, given the results of our own comparisons.
    fn evaluate(
        &self,
        _versions: &ComparedVersions,
        _request: &CheckRequest,
        _compared: &SelectedComparisons,
    ) -> Evaluation {
        Evaluation::from(RegistryVerdict::Unknown)
    }

    /// Returns the rejections that the comparisons do not have, if no version can be reused.
    fn rejections(
        &self,
        _versions: &ComparedVersions,
        _request: &CheckRequest,
    ) -> Vec<ComparisonResult> {
        Vec::new()
    }

    /// Returns the rejections between two versions in an audit, in both directions, excluding any
    /// already found by the comparisons.
    fn rejections_between(
        &self,
        _versions: &ComparedVersions,
        _indices: OldNew<usize>,
    ) -> Vec<ComparisonResult> {
        Vec::new()
    }

    /// Returns the clients that would fail to connect with the audited versions. `matrix` is only
    /// an optimization.
    fn rejected_clients(
        &self,
        _versions: &ComparedVersions,
        _matrix: Option<&Matrix>,
        _findings: &[Finding],
    ) -> Option<RejectedClients> {
        None
    }
}

struct NoRegistry;

impl Registry for NoRegistry {}

/// The live registry that a schema will be deployed to.
#[derive(Clone, Copy)]
pub enum LiveRegistry<'a> {
    /// Holds the topic's strategy, if it could be read.
    Pulsar(Option<Strategy>),
    /// Holds the response to the proposed schema, if the registry could be queried.
    Confluent(Option<&'a LiveResponse>),
}

/// Returns the live registry, falling back to that of the profile, and then to the `broker` that judges the versions.
pub fn select_registry(
    profile: Profile,
    broker: Option<Broker>,
    live: Option<LiveRegistry<'_>>,
) -> Arc<dyn Registry> {
    match (live, broker) {
        (Some(LiveRegistry::Pulsar(strategy)), _) => Arc::new(pulsar::LiveTopic { strategy }),
        (Some(LiveRegistry::Confluent(response)), _) => Arc::new(Confluent::new(response)),
        (None, _) if profile == Profile::Confluent => Arc::new(Confluent::new(None)),
        (None, Some(broker)) => Arc::new(Pulsar {
            broker,
            topic_strategy: None,
        }),
        (None, None) => Arc::new(NoRegistry),
    }
}

/// The versions of a history, prepared for comparison.
pub enum ComparedVersions {
    /// All declarations of each version.
    Files(Box<Engines>),
    /// The single schema that a topic stores for each version.
    Topic(Box<TopicHistory>),
}

impl ComparedVersions {
    pub fn engines(&self) -> &Engines {
        match self {
            Self::Files(engines) => engines,
            Self::Topic(topic) => topic.engines(None),
        }
    }

    pub fn topic(&self) -> Option<&TopicHistory> {
        match self {
            Self::Files(_) => None,
            Self::Topic(topic) => Some(topic),
        }
    }

    pub fn options(&self) -> &EngineOptions {
        &self.engines().options
    }
}

/// Compares two versions in one language, with the registry's checker if the profile has one.
pub fn compare_language(
    engines: &Engines,
    language: Language,
    request: &ComparisonRequest<'_>,
    checker: Checker,
) -> ComparisonResult {
    let is_pulsar = request.levels.profile == Profile::Pulsar;
    match language {
        Language::Protobuf if is_pulsar && checker == Checker::Advanced => {
            let has_root = engines.protobuf.has_root(request.indices.new);
            engines.protobuf.compare_with(
                request,
                if has_root {
                    pip246::compare_roots
                } else {
                    pip246::compare_files
                },
            )
        }
        Language::Avro if is_pulsar => engines.avro.compare_with(request, pulsar::avro_rejection),
        _ => engines.get(language).compare(request),
    }
}
