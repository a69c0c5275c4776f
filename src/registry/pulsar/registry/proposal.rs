//! Plans the registry's answer to a proposed schema, step by step.
//!
//! The order of the steps matters, because the broker only reports the first failure.

use std::cell::LazyCell;

use super::plan::{Action, RegistryPlan};
use super::rejection::SchemaRejection;
use crate::lang::protobuf::schema::Schema;
use crate::model::{Broker, Checker, Component, OldNew, Operation, Profile, Strategy};
use crate::registry::pulsar::rules::registry_rejects::RejectionReason;
use crate::registry::pulsar::stored::{KeyValue, SchemaPart, SchemaType, StoredSchema, Unreadable};
use crate::registry::request::compared_version_count;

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
    /// The latest of the `registered` versions, as many as [`compared_version_count`] asks for.
    pub compared: &'a [ExistingVersion<'a>],
    /// Whether the topic has no versions at all.
    pub is_first: bool,
    /// The proposed schema.
    pub proposed: &'a StoredSchema,
    /// Whether to assume that a client sends the schema in other bytes than any registered version
    /// has, as a client in another language may. The registry then recognizes no version as the
    /// proposed one, so it reuses none and skips no comparison.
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
    ///
    /// The checks are in the broker's order, and the first one that decides ends the plan. If it
    /// ends without a step, the schema is accepted.
    fn plan_operation(&self, operation: Operation, plan: &mut RegistryPlan) {
        let is_consumer = operation == Operation::Consume;

        if !is_consumer {
            self.reject_invalid_parts(plan);
            if plan.has_rejection() {
                return;
            }
        }
        if self.strategy == Strategy::Undefined {
            plan.reject(SchemaRejection::UnknownStrategy);
            return;
        }

        // A schema that is already registered is reused, even under ALWAYS_INCOMPATIBLE.
        if operation == Operation::Register {
            self.plan_reuse(plan);
            if plan.reused.is_some() || plan.has_rejection() {
                return;
            }
            if self.broker.no_auto_update {
                plan.reject(RejectionReason::NoAutoUpdate);
                return;
            }
        }

        if self.strategy == Strategy::AlwaysCompatible {
            return;
        }
        // Any schema can be the first of a topic, but a consumer needs one to be checked against.
        if self.is_first {
            if is_consumer {
                plan.reject(RejectionReason::NoSchema);
            }
            return;
        }

        let compares_all_versions = compared_version_count(self.strategy, Some(operation)) > 1;
        if compares_all_versions {
            self.plan_comparisons(self.strategy, plan);
        } else if is_consumer {
            // A consumer only asks whether it can read existing data.
            self.plan_comparison_with_latest(Strategy::Backward, plan);
        } else {
            self.plan_comparison_with_latest(self.strategy, plan);
        }
    }

    /// Plans what the broker's checker does without the registry around it (contract, section 1).
    fn plan_checker_alone(&self, plan: &mut RegistryPlan) {
        if self.strategy == Strategy::Undefined {
            plan.reject(SchemaRejection::UnknownStrategy);
            return;
        }

        // The checker has nothing to compare a first version with, and accepts even an invalid one.
        // But no registry would store that, so we report it.
        let compares_versions = !self.strategy.directions().is_empty();
        let is_unchecked_first_version = self.is_first && compares_versions;
        if is_unchecked_first_version || self.proposed.schema_type().is_avro() {
            self.reject_invalid_parts(plan);
            if plan.has_rejection() {
                return;
            }
        }

        if self.strategy != Strategy::AlwaysCompatible {
            self.plan_comparisons(self.strategy, plan);
        }
    }

    /// Rejects the proposed schema, or its key or its value, if that is invalid in itself.
    fn reject_invalid_parts(&self, plan: &mut RegistryPlan) {
        for part in self.proposed.parts() {
            if let Err(rejection) = self.validate(part.schema) {
                plan.reject_component(part.component, rejection);
            }
        }
    }

    /// Checks that the registry would store a schema of this type, whatever it has stored before.
    fn validate(&self, schema: &StoredSchema) -> Result<(), SchemaRejection> {
        let schema_type = schema.schema_type();
        let invalid = |unreadable| SchemaRejection::Invalid(schema_type.clone(), unreadable);

        if schema_type.is_native() {
            schema.protobuf(self.profile).map_err(invalid)?;
        } else if schema_type.is_avro() {
            let avro = schema.avro().map_err(invalid)?;
            if avro.is_union() && self.is_stored_with_type_avro(schema) {
                return Err(SchemaRejection::Union);
            }
        } else if schema_type.is_primitive() {
            let data = schema.data().unwrap_or_default();
            if !schema_type.is_empty_definition(data) {
                return Err(RejectionReason::PrimitiveWithData(schema_type.clone()).into());
            }
        }
        Ok(())
    }

    /// Whether it is known that Pulsar stores a schema as AVRO, and not as JSON or PROTOBUF.
    fn is_stored_with_type_avro(&self, schema: &StoredSchema) -> bool {
        let typed_schema = self.schema_deciding_type(schema);
        !typed_schema.is_from_files() && *typed_schema.schema_type() == SchemaType::AVRO
    }

    /// Returns the schema whose type the registry would give to `schema`.
    ///
    /// That is usually `schema` itself. But an `.avsc` file could be stored as AVRO, JSON or
    /// PROTOBUF. If the topic's latest version has one of these types, it is that version.
    fn schema_deciding_type<'s>(&'s self, schema: &'s StoredSchema) -> &'s StoredSchema {
        if schema.is_from_files()
            && let Some(latest) = self.registered.last()
            && latest.schema.has_type_of(schema)
        {
            return latest.schema;
        }
        schema
    }

    /// Sets `plan.reused` to the oldest registered version that the registry takes for the proposed
    /// schema, if there is one. Looking for an Avro schema can also add a rejection to the plan.
    fn plan_reuse(&self, plan: &mut RegistryPlan) {
        if self.registered.is_empty() {
            return;
        }

        if self.proposed.schema_type().is_avro() {
            self.plan_avro_reuse(plan);
        } else if !self.has_other_bytes {
            let proposed = self.proposed;
            let same_version = self.registered.iter().find(|version| {
                proposed.has_same_data(version.schema) || proposed.declares_same_as(version.schema)
            });
            plan.reused = same_version.map(|version| version.index);
        }
    }

    /// Sets `plan.reused` to the oldest registered Avro schema that is equal to the proposed one.
    ///
    /// The registry parses the schemas strictly for this. At the first one with an invalid default,
    /// it stops looking and rejects the proposed schema.
    fn plan_avro_reuse(&self, plan: &mut RegistryPlan) {
        // An `.avsc` file does not say its type, and takes that of the latest version.
        let typed_schema = self.schema_deciding_type(self.proposed);
        let proposed = match self.proposed.parse_avro_strictly() {
            Ok(proposed) => proposed,
            Err(unreadable) => {
                plan.reject(self.invalid_avro(self.proposed, unreadable));
                return;
            }
        };

        for &ExistingVersion { index, schema } in self.registered {
            if !schema.has_type_of(typed_schema) {
                continue;
            }
            let registered = match schema.parse_avro_strictly() {
                Ok(registered) => registered,
                Err(unreadable) => {
                    plan.reject_because_of(index, self.invalid_avro(schema, unreadable));
                    return;
                }
            };

            if registered.equals(&proposed) {
                if !self.has_other_bytes {
                    plan.reused = Some(index);
                }
                return;
            }
        }
    }

    /// Returns the rejection of an Avro schema that cannot be parsed, with the type that the
    /// registry would give to it.
    fn invalid_avro(&self, schema: &StoredSchema, unreadable: Unreadable) -> SchemaRejection {
        let schema_type = self.schema_deciding_type(schema).schema_type();
        SchemaRejection::Invalid(schema_type.clone(), unreadable)
    }
}

/// Which versions are compared, and in which order.
impl SchemaProposal<'_> {
    /// Plans the comparison with only the latest version. If that is identical to the proposed
    /// schema, the registry accepts it without calling the checker.
    fn plan_comparison_with_latest(&self, strategy: Strategy, plan: &mut RegistryPlan) {
        if let Some(latest) = self.compared.last()
            && self.appear_identical(latest.schema, self.proposed)
        {
            for part in latest.schema.parts() {
                plan.add(Some(latest.index), part.component, Action::Skip(strategy));
            }
            return;
        }
        self.plan_comparisons(strategy, plan);
    }

    /// Whether the broker sees no difference between the bytes of two schemas.
    fn appear_identical(&self, existing: &StoredSchema, proposed: &StoredSchema) -> bool {
        !self.has_other_bytes && existing.is_identical(proposed)
    }

    /// Plans the comparisons with the selected versions that have the type of the proposed schema.
    ///
    /// If there are versions of another type, the oldest of them causes a rejection. The broker
    /// stops there, but we still compare the other versions, if there are any.
    fn plan_comparisons(&self, strategy: Strategy, plan: &mut RegistryPlan) {
        // An `.avsc` file does not say its type, and takes that of the latest version.
        let typed_schema = self.schema_deciding_type(self.proposed);
        let (comparable, of_other_type): (Vec<ExistingVersion<'_>>, Vec<_>) = self
            .compared
            .iter()
            .partition(|version| version.schema.has_type_of(typed_schema));

        if let Some(version) = of_other_type.first() {
            let reason = RejectionReason::OtherType(OldNew {
                old: version.schema.schema_type().clone(),
                new: typed_schema.schema_type().clone(),
            });
            plan.reject_because_of(version.index, reason);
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
    /// whose key or value has another type, the newest of them causes a rejection.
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
            plan.reject_because_of(version.index, reason);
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
                plan.reject(SchemaRejection::AlwaysIncompatible);
            } else {
                plan.reject_component(proposed.component, RejectionReason::AlwaysIncompatible);
            }
            return;
        }

        if schema_type.is_native() {
            self.plan_native_comparisons(existing, proposed, strategy, plan);
        } else if schema_type.is_avro() {
            plan_avro_comparisons(existing, proposed, strategy, plan);
        }
    }

    /// Plans the comparisons of a native Protobuf schema with each existing one.
    ///
    /// A schema that cannot be built causes a rejection instead of a comparison. The broker builds
    /// the proposed schema only when a version differs from it. So if none does, it is accepted
    /// even if it is invalid (contract, section 1).
    fn plan_native_comparisons(
        &self,
        existing: &[ExistingVersion<'_>],
        proposed: SchemaPart<'_>,
        strategy: Strategy,
        plan: &mut RegistryPlan,
    ) {
        let component = proposed.component;
        let checker = self.broker.checker;
        let built_proposed = LazyCell::new(|| proposed.schema.protobuf(self.profile));
        let mut has_rejected_proposed = false;

        for &ExistingVersion { index, schema } in existing {
            // Only the advanced checker has this shortcut.
            if checker == Checker::Advanced && self.appear_identical(schema, proposed.schema) {
                plan.add(Some(index), component, Action::Skip(strategy));
                continue;
            }

            // An invalid proposed schema is rejected once. The loop goes on, because each invalid
            // existing version gets a rejection of its own.
            if !has_rejected_proposed && let Err(unreadable) = &*built_proposed {
                plan.reject_component(component, invalid_native(unreadable.clone()));
                has_rejected_proposed = true;
            }
            let old = match schema.protobuf(self.profile) {
                Ok(old) => old,
                Err(unreadable) => {
                    let rejection = invalid_native(unreadable);
                    plan.add(Some(index), component, Action::Reject(rejection));
                    continue;
                }
            };
            let Ok(new) = &*built_proposed else {
                continue;
            };

            // This checker looks at nothing but the name of the root message. Our own rules still
            // need the comparison.
            if checker == Checker::RootName
                && let Err(rejection) = check_root_names(&old, new)
            {
                plan.add(Some(index), component, Action::Reject(rejection));
            }
            plan.add(Some(index), component, Action::Compare(strategy));
        }
    }
}

/// Returns the rejection of a native schema that cannot be built.
fn invalid_native(unreadable: Unreadable) -> SchemaRejection {
    SchemaRejection::Invalid(SchemaType::PROTOBUF_NATIVE, unreadable)
}

/// Checks that the root messages of two schemas have the same full name.
fn check_root_names(old: &Schema, new: &Schema) -> Result<(), SchemaRejection> {
    if old.root_name() == new.root_name() {
        return Ok(());
    }
    let names = OldNew {
        old: old.root_name().to_owned(),
        new: new.root_name().to_owned(),
    };
    Err(RejectionReason::OtherRoot(names).into())
}

/// Plans the comparisons of an Avro schema with each existing one.
///
/// The broker parses all schemas before it compares any, so the first one that is invalid causes a
/// rejection, and nothing is compared. Otherwise, it starts with the last of the existing ones.
fn plan_avro_comparisons(
    existing: &[ExistingVersion<'_>],
    proposed: SchemaPart<'_>,
    strategy: Strategy,
    plan: &mut RegistryPlan,
) {
    let component = proposed.component;

    for version in existing {
        if let Err(rejection) = validate_avro(version.schema) {
            plan.add(Some(version.index), component, Action::Reject(rejection));
            return;
        }
    }
    if let Err(rejection) = validate_avro(proposed.schema) {
        plan.reject_component(component, rejection);
        return;
    }

    for version in existing.iter().rev() {
        plan.add(Some(version.index), component, Action::Compare(strategy));
    }
}

/// Checks that an Avro schema can be parsed.
fn validate_avro(schema: &StoredSchema) -> Result<(), SchemaRejection> {
    match schema.avro() {
        Ok(_) => Ok(()),
        Err(unreadable) => Err(SchemaRejection::Invalid(
            schema.schema_type().clone(),
            unreadable,
        )),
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
