//! What Pulsar's registry does with a proposed schema (contract, sections 1 and 8).
//!
//! Comparing two schemas is only a part of it. The registry also decides which versions are
//! compared and in which order, and it accepts or rejects some schemas without any comparison. The
//! order matters, because the broker only reports the first failure.

use super::key_value::KeyValue;
use super::plan::{Action, PlannedStep, RegistryPlan};
use super::refusal::Refusal;
use super::rules::registry_rejects::RejectionReason;
use super::schema_type::SchemaType;
use super::stored_schema::{SchemaPart, StoredSchema};
use crate::avro::AvroSchema;
use crate::model::{Broker, Checker, Component, OldNew, Operation, Profile, Strategy};
use crate::protobuf::schema::Schema;

/// A schema that is proposed for a topic, with everything that the registry's answer depends on.
#[derive(Clone, Copy, Debug)]
pub struct SchemaProposal<'a> {
    /// The topic's strategy.
    pub strategy: Strategy,
    /// What the broker is asked.
    pub broker: Broker,
    /// The profile. Only `pulsar` limits schemas to what the broker's runtime can build.
    pub profile: Profile,
    /// The existing versions that could be read, oldest first.
    pub registered: &'a [ExistingVersion<'a>],
    /// Those of them that [`compared_version_count`] selects.
    pub compared: &'a [ExistingVersion<'a>],
    /// Whether the topic has no versions at all.
    pub is_first: bool,
    /// The proposed schema.
    pub proposed: &'a StoredSchema,
    /// Whether the schema comes with bytes that the registry does not recognize, even if it is a
    /// registered version.
    pub has_other_bytes: bool,
}

/// A version in the history of a topic.
#[derive(Clone, Copy, Debug)]
pub struct ExistingVersion<'a> {
    /// Its index in the history, in which the oldest version comes first.
    pub index: usize,
    /// Its schema.
    pub schema: &'a StoredSchema,
}

/// Returns how many of the latest versions a proposed schema is compared with: 0, 1, or
/// `usize::MAX` for all of them.
///
/// Without an `operation`, the answer is that of the checker alone.
pub fn compared_version_count(strategy: Strategy, operation: Option<Operation>) -> usize {
    const ALL: usize = usize::MAX;

    match (strategy, operation) {
        (Strategy::AlwaysCompatible | Strategy::Undefined, _)
        | (Strategy::AlwaysIncompatible, None) => 0,
        // The rules for consumers are different (contract, section 8).
        (Strategy::AlwaysIncompatible, Some(Operation::Consume)) => ALL,
        (Strategy::ForwardTransitive, Some(Operation::Consume)) => 1,
        _ if strategy.is_transitive() => ALL,
        _ => 1,
    }
}

/// What the registry decides before it compares anything.
impl SchemaProposal<'_> {
    /// Finds out what the registry does with the proposed schema.
    pub fn plan(&self) -> RegistryPlan {
        let mut plan = RegistryPlan::default();
        match self.broker.operation {
            Some(operation) => self.plan_operation(operation, &mut plan),
            None => self.plan_checker_alone(&mut plan),
        }
        plan
    }

    /// Plans what the registry does when a schema is tested or registered, or when a consumer
    /// connects with it (contract, section 8).
    fn plan_operation(&self, operation: Operation, plan: &mut RegistryPlan) {
        if operation != Operation::Consume {
            self.refuse_invalid_parts(plan);
            if plan.has_refusal() {
                return;
            }
        }
        if self.strategy == Strategy::Undefined {
            plan.refuse(Refusal::UnknownStrategy);
            return;
        }

        // A schema that is already registered is reused, even under ALWAYS_INCOMPATIBLE.
        if operation == Operation::Register {
            self.reuse_registered_version(plan);
            if plan.reused.is_some() || plan.has_refusal() {
                return;
            }
            if self.broker.no_auto_update {
                plan.refuse(RejectionReason::NoAutoUpdate);
                return;
            }
        }

        if self.strategy == Strategy::AlwaysCompatible {
            return;
        }
        // Any schema can be the first of a topic, but a consumer needs one to be checked against.
        if self.is_first {
            if operation == Operation::Consume {
                plan.refuse(RejectionReason::NoSchema);
            }
            return;
        }

        if compared_version_count(self.strategy, Some(operation)) > 1 {
            self.plan_comparisons(self.strategy, plan);
        } else if operation == Operation::Consume {
            // A consumer only asks whether it can read existing data.
            self.plan_comparison_with_latest(Strategy::Backward, plan);
        } else {
            self.plan_comparison_with_latest(self.strategy, plan);
        }
    }

    /// Plans what the broker's checker does without the registry around it (contract, section 1).
    fn plan_checker_alone(&self, plan: &mut RegistryPlan) {
        if self.strategy == Strategy::Undefined {
            plan.refuse(Refusal::UnknownStrategy);
            return;
        }

        // The checker accepts any first schema. But no registry would store an invalid one, so we
        // report it.
        let compares_versions = !self.strategy.directions().is_empty();
        let is_unchecked_first_version = self.is_first && compares_versions;
        if is_unchecked_first_version || self.proposed.schema_type().is_avro() {
            self.refuse_invalid_parts(plan);
            if plan.has_refusal() {
                return;
            }
        }

        if self.strategy != Strategy::AlwaysCompatible {
            self.plan_comparisons(self.strategy, plan);
        }
    }

    /// Refuses the proposed schema, or its key or its value, if that is invalid in itself.
    fn refuse_invalid_parts(&self, plan: &mut RegistryPlan) {
        for part in self.proposed.parts() {
            if let Err(refusal) = self.validate(part.schema) {
                plan.add(None, part.component, Action::Refuse(refusal));
            }
        }
    }

    /// Checks that the registry would store a schema of this type, whatever it has stored before.
    fn validate(&self, schema: &StoredSchema) -> Result<(), Refusal> {
        let schema_type = schema.schema_type();
        let invalid = |unreadable| Refusal::Invalid(schema_type.clone(), unreadable);

        if schema_type.is_native() {
            schema.protobuf(self.profile).map_err(invalid)?;
        } else if schema_type.is_avro() {
            let avro = schema.avro().map_err(invalid)?;
            if avro.is_union() && self.is_stored_with_type_avro(schema) {
                return Err(Refusal::Union);
            }
        } else if schema_type.is_primitive() {
            let has_data = schema.data().is_some_and(|data| !data.is_empty());
            if has_data {
                return Err(RejectionReason::PrimitiveWithData(schema_type.clone()).into());
            }
        }
        Ok(())
    }

    /// Whether it is known that Pulsar stores a schema as AVRO, and not as JSON or PROTOBUF.
    fn is_stored_with_type_avro(&self, schema: &StoredSchema) -> bool {
        let source = self.source_of_type(schema);
        source.data().is_some() && source.schema_type().name() == "AVRO"
    }

    /// Returns the schema that determines the type of the given one.
    ///
    /// That is usually the schema itself. But an `.avsc` file has no type of its own, and takes
    /// that of the topic's latest version if it fits.
    fn source_of_type<'s>(&'s self, schema: &'s StoredSchema) -> &'s StoredSchema {
        let is_file = schema.data().is_none();
        match self.registered.last() {
            Some(latest) if is_file && latest.schema.has_type_of(schema) => latest.schema,
            _ => schema,
        }
    }

    /// Notes in the plan which registered version is reused for the proposed schema, if any.
    ///
    /// Looking for it can also end in a refusal: see [`Self::find_equal_avro_version`].
    fn reuse_registered_version(&self, plan: &mut RegistryPlan) {
        if self.registered.is_empty() {
            return;
        }

        if self.proposed.schema_type().is_avro() {
            match self.find_equal_avro_version() {
                Ok(_) if self.has_other_bytes => {}
                Ok(index) => plan.reused = index,
                Err(refusal) => plan.steps.push(refusal),
            }
        } else if !self.has_other_bytes {
            plan.reused = self.find_version_with_same_data();
        }
    }

    /// Returns the index of the oldest registered version that has the bytes of the proposed
    /// schema, or whose source the proposed file is.
    fn find_version_with_same_data(&self) -> Option<usize> {
        let proposed = self.proposed;
        let version = self.registered.iter().find(|version| {
            version.schema.is_stored_as(proposed) || proposed.is_source_of(version.schema)
        })?;
        Some(version.index)
    }

    /// Returns the index of the oldest registered Avro schema that is equal to the proposed one.
    ///
    /// The registry parses the schemas strictly for this, and fails at the first one with an
    /// invalid default. The error is the step that refuses the proposed schema then.
    fn find_equal_avro_version(&self) -> Result<Option<usize>, PlannedStep> {
        let proposed = self.parse_avro_strictly(self.proposed, None)?;
        let source_of_type = self.source_of_type(self.proposed);

        for version in self.registered {
            if !version.schema.has_type_of(source_of_type) {
                continue;
            }
            let registered = self.parse_avro_strictly(version.schema, Some(version.index))?;
            if registered.equals(&proposed) {
                return Ok(Some(version.index));
            }
        }
        Ok(None)
    }

    /// Parses an Avro schema as registration does. The error is the step that refuses it.
    ///
    /// `index` is that of the schema in the history, or `None` for the proposed schema.
    fn parse_avro_strictly(
        &self,
        schema: &StoredSchema,
        index: Option<usize>,
    ) -> Result<AvroSchema, PlannedStep> {
        schema.parse_avro_strictly().map_err(|unreadable| {
            let schema_type = self.source_of_type(schema).schema_type().clone();
            PlannedStep {
                existing: index,
                component: None,
                action: Action::Refuse(Refusal::Invalid(schema_type, unreadable)),
            }
        })
    }
}

/// Which versions are compared, and in which order.
impl SchemaProposal<'_> {
    /// Plans the comparison with only the latest version. If that is identical to the proposed
    /// schema, the registry accepts it without calling the checker.
    fn plan_comparison_with_latest(&self, strategy: Strategy, plan: &mut RegistryPlan) {
        if !self.has_other_bytes
            && let Some(latest) = self.compared.last()
            && latest.schema.is_identical(self.proposed)
        {
            for part in latest.schema.parts() {
                plan.add(Some(latest.index), part.component, Action::Skip(strategy));
            }
            return;
        }
        self.plan_comparisons(strategy, plan);
    }

    /// Plans the comparisons with the selected versions that have the type of the proposed schema.
    ///
    /// If there are versions of another type, the oldest of them causes a refusal.
    fn plan_comparisons(&self, strategy: Strategy, plan: &mut RegistryPlan) {
        let source_of_type = self.source_of_type(self.proposed);
        let (comparable, of_other_type): (Vec<ExistingVersion<'_>>, Vec<_>) = self
            .compared
            .iter()
            .partition(|version| version.schema.has_type_of(source_of_type));

        if let Some(version) = of_other_type.first() {
            let reason = RejectionReason::OtherType(OldNew {
                old: version.schema.schema_type().clone(),
                new: source_of_type.schema_type().clone(),
            });
            plan.add(Some(version.index), None, Action::Refuse(reason.into()));
            if comparable.is_empty() {
                return;
            }
        }

        if let Some(components) = self.proposed.components() {
            self.plan_key_value_comparisons(&comparable, components, strategy, plan);
        } else {
            let whole = SchemaPart {
                component: None,
                schema: self.proposed,
            };
            self.plan_part_comparisons(&comparable, whole, strategy, plan);
        }
    }

    /// Plans the comparisons of `KEY_VALUE` schemas: first of all keys, then of all values.
    ///
    /// Unlike for other types, the registry starts with the newest version. If there are versions
    /// whose key or value has another type, the newest of them causes a refusal.
    fn plan_key_value_comparisons(
        &self,
        existing: &[ExistingVersion<'_>],
        proposed: &KeyValue<StoredSchema>,
        strategy: Strategy,
        plan: &mut RegistryPlan,
    ) {
        let newest_first = existing.iter().rev();
        let (comparable, of_other_types): (Vec<ExistingVersion<'_>>, Vec<_>) =
            newest_first.partition(|version| has_component_types_of(version.schema, proposed));

        if let Some(version) = of_other_types.first() {
            let reason = RejectionReason::OtherComponents(OldNew {
                old: version.schema.components().map(component_types),
                new: Some(component_types(proposed)),
            });
            plan.add(Some(version.index), None, Action::Refuse(reason.into()));
            if comparable.is_empty() {
                return;
            }
        }

        for component in [Component::Key, Component::Value] {
            let existing_parts: Vec<ExistingVersion<'_>> = comparable
                .iter()
                .filter_map(|version| version.narrow_to(component))
                .collect();
            let proposed_part = SchemaPart {
                component: Some(component),
                schema: proposed.get(component),
            };
            self.plan_part_comparisons(&existing_parts, proposed_part, strategy, plan);
        }
    }

    /// Plans the comparisons of a schema, a key or a value with existing ones of the same type.
    ///
    /// Only native and Avro schemas have a checker. Other types fail only if the strategy rejects
    /// everything, and `EXTERNAL` not even then.
    fn plan_part_comparisons(
        &self,
        existing: &[ExistingVersion<'_>],
        proposed: SchemaPart<'_>,
        strategy: Strategy,
        plan: &mut RegistryPlan,
    ) {
        let schema_type = proposed.schema.schema_type();
        if *schema_type == SchemaType::EXTERNAL {
            return;
        }

        if strategy == Strategy::AlwaysIncompatible {
            // The checker for native schemas has its own wording for this.
            if schema_type.is_native() {
                plan.refuse(Refusal::AlwaysIncompatible);
            } else {
                let refusal = RejectionReason::AlwaysIncompatible.into();
                plan.add(None, proposed.component, Action::Refuse(refusal));
            }
            return;
        }

        if schema_type.is_native() {
            self.plan_native_comparisons(existing, proposed, strategy, plan);
        } else if schema_type.is_avro() {
            plan_avro_comparisons(existing, proposed, strategy, plan);
        }
    }

    /// Plans the comparisons of a native schema with each existing one (contract, section 1).
    ///
    /// A schema that cannot be built causes a refusal instead of a comparison.
    fn plan_native_comparisons(
        &self,
        existing: &[ExistingVersion<'_>],
        proposed: SchemaPart<'_>,
        strategy: Strategy,
        plan: &mut RegistryPlan,
    ) {
        let component = proposed.component;
        let checker = self.broker.checker;
        // The root-name checker looks at every version, changed or not.
        let skips_identical = checker == Checker::Advanced && !self.has_other_bytes;

        // The broker builds the proposed schema only once, and not before a version differs from
        // it. So if all versions are identical to it, it is accepted even if it is invalid.
        let mut built_proposed = None;

        for &ExistingVersion { index, schema } in existing {
            if skips_identical && schema.is_identical(proposed.schema) {
                plan.add(Some(index), component, Action::Skip(strategy));
                continue;
            }

            let new =
                built_proposed.get_or_insert_with(|| self.build_or_refuse(proposed, None, plan));
            let old = self.build_or_refuse(SchemaPart { component, schema }, Some(index), plan);
            let (Some(old), Some(new)) = (old, new) else {
                continue;
            };

            if checker == Checker::RootName && old.root_name() != new.root_name() {
                let reason = RejectionReason::OtherRoot(OldNew {
                    old: old.root_name().to_owned(),
                    new: new.root_name().to_owned(),
                });
                plan.add(Some(index), component, Action::Refuse(reason.into()));
            }
            plan.add(Some(index), component, Action::Compare(strategy));
        }
    }

    /// Builds a native schema. If that fails, adds a refusal to the plan and returns `None`.
    ///
    /// `index` is that of the schema in the history, or `None` for the proposed schema.
    fn build_or_refuse(
        &self,
        part: SchemaPart<'_>,
        index: Option<usize>,
        plan: &mut RegistryPlan,
    ) -> Option<Schema> {
        match part.schema.protobuf(self.profile) {
            Ok(schema) => Some(schema),
            Err(unreadable) => {
                let refusal = Refusal::Invalid(SchemaType::PROTOBUF_NATIVE, unreadable);
                plan.add(index, part.component, Action::Refuse(refusal));
                None
            }
        }
    }
}

/// Plans the comparisons of an Avro schema with each existing one.
///
/// The broker parses all schemas before it compares any, so the first one that is invalid causes a
/// refusal, and nothing is compared. Otherwise, it starts with the last of the existing ones.
fn plan_avro_comparisons(
    existing: &[ExistingVersion<'_>],
    proposed: SchemaPart<'_>,
    strategy: Strategy,
    plan: &mut RegistryPlan,
) {
    let component = proposed.component;

    for version in existing {
        if let Err(refusal) = validate_avro(version.schema) {
            plan.add(Some(version.index), component, Action::Refuse(refusal));
            return;
        }
    }
    if let Err(refusal) = validate_avro(proposed.schema) {
        plan.add(None, component, Action::Refuse(refusal));
        return;
    }

    for version in existing.iter().rev() {
        plan.add(Some(version.index), component, Action::Compare(strategy));
    }
}

/// Checks that an Avro schema can be parsed.
fn validate_avro(schema: &StoredSchema) -> Result<(), Refusal> {
    match schema.avro() {
        Ok(_) => Ok(()),
        Err(unreadable) => Err(Refusal::Invalid(schema.schema_type().clone(), unreadable)),
    }
}

/// Whether a schema has a key and a value, and both have the types of the proposed ones.
fn has_component_types_of(schema: &StoredSchema, proposed: &KeyValue<StoredSchema>) -> bool {
    let Some(existing) = schema.components() else {
        return false;
    };
    existing.key.has_type_of(&proposed.key) && existing.value.has_type_of(&proposed.value)
}

fn component_types(components: &KeyValue<StoredSchema>) -> KeyValue<SchemaType> {
    KeyValue {
        key: components.key.schema_type().clone(),
        value: components.value.schema_type().clone(),
    }
}

impl ExistingVersion<'_> {
    /// Returns the same version with only its key or its value. `None` if it has neither.
    fn narrow_to(self, component: Component) -> Option<Self> {
        let schema = self.schema.components()?.get(component);
        Some(Self { schema, ..self })
    }
}
