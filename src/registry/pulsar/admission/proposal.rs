//! Plans the registry's response to a proposed schema.
//!
//! The order of the steps matters, because the broker only reports the first failure. "Contract" refers to
//! `docs/contributing/contract.md`, which specifies the broker's behavior.

use std::cell::LazyCell;

use super::plan::{Action, RegistryPlan};
use super::rejection::SchemaRejection;
use crate::compiler::schema::Schema;
use crate::model::{Broker, Checker, Component, OldNew, Operation, Profile, Strategy};
use crate::registry::pulsar::rules::registry_rejects::RejectionReason;
use crate::registry::pulsar::stored::{KeyValue, SchemaPart, SchemaType, StoredSchema, Unreadable};
use crate::registry::request::compared_version_count;

/// A schema proposed for a topic, and everything else that affects the registry's response.
#[derive(Clone, Copy, Debug)]
pub struct SchemaProposal<'a> {
    /// The topic's strategy.
    pub strategy: Strategy,
    /// The requested operation and the broker's configuration.
    pub broker: Broker,
    /// The rule profile. Only `pulsar` requires that the broker's runtime can build the schema.
    pub profile: Profile,
    /// The readable existing versions, oldest first.
    pub registered: &'a [ExistingVersion<'a>],
    /// The most recent `registered` versions, limited by [`compared_version_count`].
    pub compared: &'a [ExistingVersion<'a>],
    /// Whether the topic has no versions at all.
    pub is_first: bool,
    pub proposed: &'a StoredSchema,
    /// Whether to assume that the client's bytes differ from every registered version, as they
    /// might for a client in another language. If so, no version is reused and no comparison is
    /// skipped.
    pub assumes_different_bytes: bool,
}

/// A version in the history of a topic.
#[derive(Clone, Copy, Debug)]
pub struct ExistingVersion<'a> {
    /// The index in the history, oldest first.
    pub index: usize,
    pub schema: &'a StoredSchema,
}

/// Decisions made before any comparison.
impl SchemaProposal<'_> {
    /// Plans the registry's response to the proposed schema.
    pub fn plan(&self) -> RegistryPlan {
        let mut plan = RegistryPlan::default();
        match self.broker.operation {
            _ if self.depends_on_schema_class() => plan.reject(SchemaRejection::UnknownClass),
            Some(operation) => self.plan_operation(operation, &mut plan),
            None => self.plan_checker_alone(&mut plan),
        }
        plan
    }

    /// Whether `.proto` files are proposed for a topic of the legacy type `PROTOBUF`.
    ///
    /// The broker's answer then depends on whether the client uses `Schema.PROTOBUF` or
    /// `Schema.PROTOBUF_NATIVE`. The files do not say which, and we cannot derive the legacy form from them.
    fn depends_on_schema_class(&self) -> bool {
        let is_legacy =
            |latest: &ExistingVersion<'_>| latest.schema.value().schema_type().is_legacy();
        self.proposed.value().files().is_some() && self.compared.last().is_some_and(is_legacy)
    }

    /// Plans a test, a registration or a consumer connection (contract, section 8).
    ///
    /// The checks run in the broker's order, and the first conclusive check ends the plan. An empty
    /// plan means the schema is accepted.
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
        // A topic's first schema is always accepted, but a consumer needs an existing schema to
        // check against.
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
            // A consumer only needs to read existing data.
            self.plan_comparison_with_latest(Strategy::Backward, plan);
        } else {
            self.plan_comparison_with_latest(self.strategy, plan);
        }
    }

    /// Plans a direct call to the broker's checker, bypassing the registry (contract, section 1).
    fn plan_checker_alone(&self, plan: &mut RegistryPlan) {
        if self.strategy == Strategy::Undefined {
            plan.reject(SchemaRejection::UnknownStrategy);
            return;
        }

        // With nothing to compare against, the checker accepts even an invalid first version. No
        // registry would store it, though, so we report it.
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

    /// Rejects the proposed schema if it is invalid on its own. The key and value of a `KEY_VALUE`
    /// schema are validated separately.
    fn reject_invalid_parts(&self, plan: &mut RegistryPlan) {
        for part in self.proposed.parts() {
            if let Err(rejection) = self.validate(part.schema) {
                plan.reject_component(part.component, rejection);
            }
        }
    }

    /// Checks that a schema is valid for its type, regardless of existing versions.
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

    /// Whether Pulsar is known to store `schema` as AVRO rather than JSON or PROTOBUF.
    fn is_stored_with_type_avro(&self, schema: &StoredSchema) -> bool {
        let typed_schema = self.schema_deciding_type(schema);
        !typed_schema.is_from_files() && *typed_schema.schema_type() == SchemaType::AVRO
    }

    /// Returns the schema that determines the stored type of `schema`.
    ///
    /// This is usually `schema` itself. An `.avsc` file, however, can be stored as AVRO, JSON or
    /// PROTOBUF, so it defers to the topic's latest version if that has one of these types.
    fn schema_deciding_type<'s>(&'s self, schema: &'s StoredSchema) -> &'s StoredSchema {
        if schema.is_from_files()
            && let Some(latest) = self.registered.last()
            && latest.schema.has_type_of(schema)
        {
            return latest.schema;
        }
        schema
    }

    /// Sets `plan.reused` to the oldest registered version that matches the proposed schema, if
    /// any. For Avro, the search can also add a rejection.
    fn plan_reuse(&self, plan: &mut RegistryPlan) {
        if self.registered.is_empty() {
            return;
        }

        if self.proposed.schema_type().is_avro() {
            self.plan_avro_reuse(plan);
        } else if !self.assumes_different_bytes {
            let proposed = self.proposed;
            let same_version = self.registered.iter().find(|version| {
                proposed.has_same_data(version.schema) || proposed.declares_same_as(version.schema)
            });
            plan.reused = same_version.map(|version| version.index);
        }
    }

    /// Sets `plan.reused` to the oldest registered Avro schema equal to the proposed schema.
    ///
    /// The registry parses strictly during this search, and rejects the proposed schema as soon as
    /// it encounters an invalid default.
    fn plan_avro_reuse(&self, plan: &mut RegistryPlan) {
        // An `.avsc` file has no schema type, so it inherits the latest version's.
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
                if !self.assumes_different_bytes {
                    plan.reused = Some(index);
                }
                return;
            }
        }
    }

    /// Returns the rejection for an unparsable Avro schema, using the type it would be stored as.
    fn invalid_avro(&self, schema: &StoredSchema, unreadable: Unreadable) -> SchemaRejection {
        let schema_type = self.schema_deciding_type(schema).schema_type();
        SchemaRejection::Invalid(schema_type.clone(), unreadable)
    }
}

/// Selection and ordering of comparisons.
impl SchemaProposal<'_> {
    /// Plans a comparison with the latest version only. If the schemas are identical, the registry
    /// accepts without calling the checker.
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

    /// Whether the broker would see two schemas as byte-identical.
    fn appear_identical(&self, existing: &StoredSchema, proposed: &StoredSchema) -> bool {
        // A client that is built from the source of a stored version sends that version's bytes.
        let is_source_of_existing = || {
            !existing.is_from_files()
                && proposed.value().files().is_some()
                && proposed.declares_same_as(existing)
        };
        !self.assumes_different_bytes
            && (existing.is_identical(proposed) || is_source_of_existing())
    }

    /// Plans comparisons with the selected versions that have the same schema type.
    ///
    /// The oldest version with a different type causes a rejection. The broker stops there, but we
    /// still compare the remaining versions.
    fn plan_comparisons(&self, strategy: Strategy, plan: &mut RegistryPlan) {
        // An `.avsc` file has no schema type, so it inherits the latest version's.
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

    /// Plans comparisons for `KEY_VALUE` schemas: all keys first, then all values.
    ///
    /// For this type, the registry starts with the newest version. The newest version with a
    /// different key or value type causes a rejection.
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

    /// Plans comparisons of a schema, key or value against existing versions of the same type.
    ///
    /// Only native and Avro schemas have a checker. Other types fail only under
    /// `ALWAYS_INCOMPATIBLE`, and `EXTERNAL` never fails.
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
            // The checker for native schemas has its own error message for `ALWAYS_INCOMPATIBLE`.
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

    /// Plans comparisons of a native Protobuf schema against each existing version.
    ///
    /// A schema that cannot be built is rejected instead of compared. The broker builds the
    /// proposed schema lazily, so even an invalid schema is accepted if it is identical to every
    /// compared version (contract, section 1).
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
            // Only the advanced checker skips the comparison of identical schemas.
            if checker == Checker::Advanced && self.appear_identical(schema, proposed.schema) {
                plan.add(Some(index), component, Action::Skip(strategy));
                continue;
            }

            // Reject an invalid proposed schema only once, but keep going, because each invalid
            // existing version gets its own rejection.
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

            // The root-name checker compares nothing but the names of the root messages. Our own rules
            // still need the full comparison.
            if checker == Checker::RootName
                && let Err(rejection) = check_root_names(&old, new)
            {
                plan.add(Some(index), component, Action::Reject(rejection));
            }
            plan.add(Some(index), component, Action::Compare(strategy));
        }
    }
}

/// Returns the rejection for a native schema that cannot be built.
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

/// Plans comparisons of an Avro schema against each existing version, in reverse order.
///
/// The broker parses all schemas up front, so the first invalid schema causes a rejection and
/// nothing is compared.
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

fn validate_avro(schema: &StoredSchema) -> Result<(), SchemaRejection> {
    match schema.avro() {
        Ok(_) => Ok(()),
        Err(unreadable) => Err(SchemaRejection::Invalid(
            schema.schema_type().clone(),
            unreadable,
        )),
    }
}

/// Whether `schema` is a `KEY_VALUE` schema with the same key and value types as `proposed`.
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
    /// Narrows the version to its key or value. Returns `None` if it has no components.
    fn narrow_to(self, component: Component) -> Option<Self> {
        let schema = self.schema.components()?.get(component);
        Some(Self { schema, ..self })
    }
}
