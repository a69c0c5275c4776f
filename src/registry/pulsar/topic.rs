//! Compares a topic's versions in the same order as the registry.

use std::sync::Arc;

use super::admission::{Action, ExistingVersion, PlannedStep, RegistryPlan, SchemaProposal};
use super::line::LineContext;
use super::rejections::{lower_breaks, with_rejections};
use super::stored::{StoredSchema, Wrapper};
use super::{line, notes};
use crate::compiler::schema::{ElementId, Schema};
use crate::lang::avro::{AvroEngine, TopLevelSchema};
use crate::lang::protobuf::{FileSet, ProtobufEngine, ProtobufVersion, RootedSchema};
use crate::lang::{
    AnyViolation, ComparisonRequest, ComparisonResult, EngineOptions, Engines, Language, Mode,
};
use crate::model::{Component, Fingerprint, Location, Operation, Profile};
use crate::registry::compare_language;
use crate::registry::request::{CheckRequest, SelectedComparisons};

/// The schemas of a topic, oldest first. The key and the value of a `KEY_VALUE` schema can be in
/// different languages, so each has its own engines.
pub struct TopicHistory {
    /// The schema of each version, or `None` if the version is unreadable.
    schemas: Vec<Option<StoredSchema>>,
    /// Whether versions may be missing because of an error.
    pub may_lack_versions: bool,
    whole: Engines,
    key: Engines,
    value: Engines,
    /// The same versions in the `pulsar` profile, if this history has another one and a broker judges it too.
    broker: Option<Box<Self>>,
}

impl TopicHistory {
    pub fn new(options: &Arc<EngineOptions>, schemas: Vec<Option<StoredSchema>>) -> Self {
        Self {
            may_lack_versions: false,
            broker: None,
            whole: engines(options, &schemas, None),
            key: engines(options, &schemas, Some(Component::Key)),
            value: engines(options, &schemas, Some(Component::Value)),
            schemas,
        }
    }

    /// Makes the comparisons report the broker's rejections, whatever the profile.
    #[must_use]
    pub fn with_broker(mut self) -> Self {
        if !self.options().levels.profile.mirrors_broker() {
            let mut options = self.options().clone();
            options.levels.profile = Profile::Pulsar;
            let broker = Self::new(&Arc::new(options), self.schemas.clone());
            self.broker = Some(Box::new(broker));
        }
        self
    }

    /// Returns the history whose comparisons are the broker's, if it has one.
    pub(super) fn as_broker(&self) -> &Self {
        self.broker.as_deref().unwrap_or(self)
    }

    pub fn engines(&self, component: Option<Component>) -> &Engines {
        match component {
            None => &self.whole,
            Some(Component::Key) => &self.key,
            Some(Component::Value) => &self.value,
        }
    }

    pub(super) fn options(&self) -> &EngineOptions {
        &self.whole.options
    }

    pub fn stored(&self, index: usize, component: Option<Component>) -> Option<&StoredSchema> {
        part(self.schemas[index].as_ref()?, component)
    }

    /// Runs all of the registry's comparisons, without stopping at the first failure.
    pub fn compare(&self, request: &CheckRequest) -> SelectedComparisons {
        let RegistryPlan { steps, mut reused } = self.plan(request);
        let mut results = Vec::new();
        for step in steps {
            results.push(match (&self.broker, &step.action) {
                (Some(broker), Action::Compare(_)) => {
                    with_rejections(self.run(request, step.clone()), broker.run(request, step))
                }
                _ => self.as_broker().run(request, step),
            });
        }

        // Unless the request is a registration, a version that the topic already has is compared like a new one.
        if self.broker.is_some()
            && let Some(registered) = self.registered_version(request)
            && lower_breaks(&mut results, &self.options().levels)
        {
            reused = Some(registered);
        }
        SelectedComparisons { results, reused }
    }

    /// Returns the index of the version that a producer with the proposed schema would reuse. Failing such a schema would
    /// block the way back from a bad release, and every later build of an unchanged schema.
    ///
    /// A consumer harms only itself, and an audit, a commit or an upload file has no deployment to undo.
    fn registered_version(&self, request: &CheckRequest) -> Option<usize> {
        let options = self.options();
        let is_consumer = request.broker.operation == Some(Operation::Consume);
        if options.mode != Mode::Check || !options.has_verdict || is_consumer {
            return None;
        }
        let mut producer = request.clone();
        producer.broker.operation = Some(Operation::Register);
        let index = self.plan(&producer).reused?;
        (self.stored(index, None)?.wrapper == Wrapper::Response).then_some(index)
    }

    /// Returns notes about changes that the broker overlooks, or that it will reject later.
    pub fn notes(&self) -> Vec<String> {
        notes::about_topic(&self.schemas.iter().map(Option::as_ref).collect::<Vec<_>>())
    }

    /// Returns the fingerprint of a result's existing schema, if it is stored in the registry.
    pub fn fingerprint(&self, result: &ComparisonResult) -> Option<Fingerprint> {
        self.stored(result.existing?, result.component)?
            .fingerprint()
    }

    /// Returns the broker's log line for a violation, or `None` if the broker accepts it.
    pub fn broker_line(
        &self,
        result: &ComparisonResult,
        violation: &AnyViolation,
    ) -> Option<String> {
        violation.pulsar_rejection.as_ref()?;
        let context = LineContext {
            strategy: result.strategy,
            existing_version: result
                .existing
                .and_then(|index| self.options().versions[index].number),
            existing_fingerprint: self.fingerprint(result),
        };
        line::for_violation(violation, context)
    }

    /// Plans the registry's comparisons and rejections for `request`. The plan is empty if the
    /// proposed version is unreadable.
    pub(super) fn plan(&self, request: &CheckRequest) -> RegistryPlan {
        let Some(proposed) = self.stored(request.proposed, None) else {
            return RegistryPlan::default();
        };
        let mut registered = Vec::new();
        for index in request.existing.clone() {
            if let Some(schema) = self.stored(index, None) {
                registered.push(ExistingVersion { index, schema });
            }
        }

        let oldest_compared = request.compared().start;
        let too_old = registered.partition_point(|version| version.index < oldest_compared);
        let proposal = SchemaProposal {
            strategy: request.strategy,
            broker: request.broker,
            profile: self.as_broker().options().levels.profile,
            registered: &registered,
            compared: &registered[too_old..],
            is_first: request.existing.is_empty() && !self.may_lack_versions,
            proposed,
            assumes_different_bytes: request.assumes_different_bytes,
        };
        proposal.plan()
    }

    pub(super) fn run(&self, request: &CheckRequest, step: PlannedStep) -> ComparisonResult {
        let PlannedStep {
            existing,
            component,
            action,
        } = step;
        let EngineOptions {
            versions, levels, ..
        } = self.options();
        let proposed = request.proposed;

        match (action, existing) {
            (Action::Compare(strategy), Some(existing)) => {
                let comparison = ComparisonRequest {
                    component,
                    strategy,
                    ..request.comparison(levels, existing)
                };
                let avro = comparison
                    .indices
                    .map(|index| self.stored(index, component).and_then(avro_schema));
                let language = if avro.both().is_some() {
                    Language::Avro
                } else {
                    Language::Protobuf
                };
                compare_language(
                    self.engines(component),
                    language,
                    &comparison,
                    request.broker.checker,
                )
            }
            (Action::Compare(strategy) | Action::Skip(strategy), _) => ComparisonResult {
                existing,
                proposed,
                component,
                strategy: Some(strategy),
                is_identical: true,
                ..ComparisonResult::default()
            },
            (Action::Reject(rejection), _) => {
                let culprit = existing.map(|index| &*versions[index]);
                let violation = rejection.violation(culprit, &versions[proposed], levels.profile);
                ComparisonResult {
                    component,
                    ..ComparisonResult::file_level(existing, proposed, violation)
                }
            }
        }
    }
}

fn part(schema: &StoredSchema, component: Option<Component>) -> Option<&StoredSchema> {
    match component {
        Some(component) => Some(schema.components()?.get(component)),
        None => Some(schema),
    }
}

fn engines(
    options: &Arc<EngineOptions>,
    schemas: &[Option<StoredSchema>],
    component: Option<Component>,
) -> Engines {
    let parts: Vec<_> = schemas
        .iter()
        .map(|schema| part(schema.as_ref()?, component).cloned())
        .collect();
    let profile = options.levels.profile;
    let messages = parts.iter().cloned().map(|part| match part {
        Some(schema) => ProtobufVersion::Rooted(Box::new(StoredMessage { schema, profile })),
        None => ProtobufVersion::FailedToLoad,
    });

    Engines {
        protobuf: ProtobufEngine::new(options, messages.collect()),
        avro: AvroEngine::for_stored(
            options,
            Box::new(move |index| avro_schema(parts[index].as_ref()?)),
        ),
        ..Engines::new(options, vec![None; schemas.len()])
    }
}

fn avro_schema(stored: &StoredSchema) -> Option<TopLevelSchema> {
    let schema_type = stored.schema_type();
    Some(TopLevelSchema {
        encoding: schema_type.avro_encoding()?,
        schema: stored.avro().ok()?,
        describes_other_format: schema_type.is_legacy(),
        document: stored.avro_document().cloned(),
        file: None,
    })
}

struct StoredMessage {
    schema: StoredSchema,
    profile: Profile,
}

impl RootedSchema for StoredMessage {
    fn root(&self) -> Option<Schema> {
        self.schema.protobuf(self.profile).ok()
    }

    fn locate(&self, element: ElementId) -> Option<Location> {
        self.schema.locate(element)
    }

    fn sources(&self) -> Option<&FileSet> {
        self.schema.files()
    }
}
