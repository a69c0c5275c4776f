//! What a registry does with a schema (contract, sections 1 and 8): which versions it compares, in which order, and what it decides
//! without comparing.

use std::sync::Arc;

use itertools::Itertools;

use super::refusal::Refusal;
use super::rules::registry_rejects::Reason;
use super::{SchemaType, StoredSchema, Unreadable};
use crate::model::{Broker, Checker, Component, OldNew, Operation, Profile, Strategy};
use crate::protobuf::schema::Schema;

/// A schema that is proposed for a topic.
#[derive(Clone, Copy, Debug)]
pub struct Request<'a> {
    /// The topic's strategy.
    pub strategy: Strategy,
    /// What the broker is asked.
    pub broker: Broker,
    /// Only `pulsar` limits schemas to what the broker's runtime can build.
    pub profile: Profile,
    /// The existing versions that could be read, oldest first, each with its place in the history.
    pub registered: &'a [Existing<'a>],
    /// Those of them that [`compared`] selects.
    pub compared: &'a [Existing<'a>],
    /// Whether the topic has no versions at all.
    pub is_first: bool,
    /// The proposed schema.
    pub proposed: &'a StoredSchema,
    /// Whether it comes with bytes that the registry does not recognize, even if it is a registered version.
    pub has_other_bytes: bool,
}

/// A version, and its place in the history.
pub type Existing<'a> = (usize, &'a StoredSchema);

/// What is to be done, in the broker's order. The broker stops at the first failure, but `protoward` goes on if it can.
#[derive(Debug, Default)]
pub struct Plan {
    /// The steps.
    pub steps: Vec<Step>,
    /// The place of the version that is reused instead of adding one.
    pub reused: Option<usize>,
}

/// One decision or comparison.
#[derive(Debug)]
pub struct Step {
    /// The place of the existing version that it is about.
    pub existing: Option<usize>,
    /// The part of a `KEY_VALUE` schema that it is about.
    pub component: Option<Component>,
    /// What happens.
    pub action: Action,
}

/// What happens in a [`Step`].
#[derive(Debug)]
pub enum Action {
    /// The checker is called with this strategy.
    Compare(Strategy),
    /// It would be, but the schemas are identical.
    Skip(Strategy),
    /// The schema is rejected without a comparison.
    Refuse(Refusal),
}

/// How many of the latest versions are compared: none, one, or all.
pub fn compared(strategy: Strategy, operation: Option<Operation>) -> usize {
    match (strategy, operation) {
        (Strategy::AlwaysCompatible | Strategy::Undefined, _)
        | (Strategy::AlwaysIncompatible, None) => 0,
        (Strategy::AlwaysIncompatible, Some(Operation::Consume)) => usize::MAX,
        (Strategy::ForwardTransitive, Some(Operation::Consume)) => 1,
        _ if strategy.is_transitive() => usize::MAX,
        _ => 1,
    }
}

/// The root message of a schema, and what it reaches.
///
/// # Errors
///
/// If the schema is not valid or, in `pulsar`, if the broker's runtime cannot build it.
pub fn protobuf(schema: &StoredSchema, profile: Profile) -> Result<Schema, Unreadable> {
    match schema
        .files()
        .filter(|(it, root)| profile != Profile::Pulsar && !it.pool().is_incomplete(*root))
    {
        Some((files, root)) => Ok(Schema::new(Arc::clone(files.pool()), root)),
        None => schema.reconstruct(),
    }
}

/// The key and the value of a `KEY_VALUE` schema, or any other schema itself.
pub fn parts(schema: &StoredSchema) -> Vec<Part<'_>> {
    match schema.components() {
        Some([key, value]) => vec![(Some(Component::Key), key), (Some(Component::Value), value)],
        None => vec![(None, schema)],
    }
}

impl Plan {
    /// Adds a step.
    pub fn add(&mut self, existing: Option<usize>, component: Option<Component>, action: Action) {
        self.steps.push(Step {
            existing,
            component,
            action,
        });
    }

    /// Rejects the whole schema, whatever exists.
    pub fn refuse(&mut self, refusal: impl Into<Refusal>) {
        self.add(None, None, Action::Refuse(refusal.into()));
    }
}

impl Request<'_> {
    /// Finds out what the registry does.
    pub fn plan(&self) -> Plan {
        let mut plan = Plan::default();
        match self.broker.operation {
            Some(operation) => self.run_operation(operation, &mut plan),
            None => self.run_checker(&mut plan),
        }
        plan
    }

    fn run_operation(&self, operation: Operation, plan: &mut Plan) {
        if operation != Operation::Consume && !self.is_valid(plan) {
            return;
        }
        if self.strategy == Strategy::Undefined {
            return plan.refuse(Refusal::UnknownStrategy);
        }
        let is_decided = operation == Operation::Register && self.is_decided(plan);
        let is_first_version = self.is_first && operation != Operation::Consume;
        if is_decided || is_first_version || self.strategy == Strategy::AlwaysCompatible {
            return;
        }
        if self.is_first {
            return plan.refuse(Reason::NoSchema);
        }
        if compared(self.strategy, Some(operation)) > 1 {
            return self.compare(self.strategy, plan);
        }
        // Consumers only ask whether they can read existing data.
        let strategy = if operation == Operation::Consume {
            Strategy::Backward
        } else {
            self.strategy
        };
        match self.compared.last() {
            Some((at, latest)) if !self.has_other_bytes && latest.is_identical(self.proposed) => {
                for (component, _) in parts(latest) {
                    plan.add(Some(*at), component, Action::Skip(strategy));
                }
            }
            _ => self.compare(strategy, plan),
        }
    }

    /// The checker accepts any first schema. No registry would store an invalid one, so `protoward` reports it.
    fn run_checker(&self, plan: &mut Plan) {
        if self.strategy == Strategy::Undefined {
            return plan.refuse(Refusal::UnknownStrategy);
        }
        let is_first = self.is_first && !self.strategy.directions().is_empty();
        let is_valid = !(is_first || self.proposed.schema_type().is_avro()) || self.is_valid(plan);
        if is_valid && self.strategy != Strategy::AlwaysCompatible {
            self.compare(self.strategy, plan);
        }
    }

    /// Whether the registry accepts the proposed schema as such.
    fn is_valid(&self, plan: &mut Plan) -> bool {
        for (component, part) in parts(self.proposed) {
            let schema_type = part.schema_type();
            let refusal = if *schema_type == SchemaType::PROTOBUF_NATIVE {
                protobuf(part, self.profile)
                    .err()
                    .map(|why| Refusal::Invalid(schema_type.clone(), why))
            } else if schema_type.is_avro() {
                let stored = self.typed(part);
                let is_avro_topic =
                    stored.schema_type().name() == "AVRO" && stored.data().is_some();
                match part.avro() {
                    Ok(schema) => (schema.is_union() && is_avro_topic).then_some(Refusal::Union),
                    Err(why) => Some(Refusal::Invalid(schema_type.clone(), why)),
                }
            } else {
                let has_data =
                    schema_type.is_primitive() && part.data().is_some_and(|data| !data.is_empty());
                has_data.then(|| Reason::PrimitiveWithData(schema_type.clone()).into())
            };
            if let Some(refusal) = refusal {
                plan.add(None, component, Action::Refuse(refusal));
            }
        }
        plan.steps.is_empty()
    }

    /// The schema whose type a proposed one has. An `.avsc` file has no type of its own, and takes that of the topic.
    fn typed<'s>(&'s self, schema: &'s StoredSchema) -> &'s StoredSchema {
        let latest = self.registered.last().map(|(_, latest)| *latest);
        latest
            .filter(|latest| schema.data().is_none() && latest.has_type_of(schema))
            .unwrap_or(schema)
    }

    /// Whether a registration is decided without comparing anything.
    fn is_decided(&self, plan: &mut Plan) -> bool {
        let (proposed, registered, is_recognized) =
            (self.proposed, self.registered, !self.has_other_bytes);
        if !proposed.schema_type().is_avro() {
            let is_it =
                |known: &StoredSchema| known.is_stored_as(proposed) || proposed.is_source_of(known);
            plan.reused = registered
                .iter()
                .find(|(_, known)| is_recognized && is_it(known))
                .map(|(at, _)| *at);
        } else if !registered.is_empty() {
            match self.find_equal_avro() {
                Ok(found) => plan.reused = found.filter(|_| is_recognized),
                Err(step) => plan.steps.push(step),
            }
        }
        if plan.reused.is_none() && plan.steps.is_empty() && self.broker.no_auto_update {
            plan.refuse(Reason::NoAutoUpdate);
        }
        plan.reused.is_some() || !plan.steps.is_empty()
    }

    /// The oldest registered schema that is equal to the proposed one. The registry parses them strictly, and fails at the first one
    /// with an invalid default.
    fn find_equal_avro(&self) -> Result<Option<usize>, Step> {
        let parse = |existing, schema: &StoredSchema| {
            let refusal = |why| Refusal::Invalid(self.typed(schema).schema_type().clone(), why);
            let step = |why| Step {
                existing,
                component: None,
                action: Action::Refuse(refusal(why)),
            };
            schema.parse_avro(true).map_err(step)
        };
        let (new, typed) = (parse(None, self.proposed)?, self.typed(self.proposed));
        for (at, known) in self
            .registered
            .iter()
            .filter(|(_, known)| known.has_type_of(typed))
        {
            if parse(Some(*at), known)?.equals(&new) {
                return Ok(Some(*at));
            }
        }
        Ok(None)
    }

    /// Compares the versions that have the type of the proposed schema. One of another type is refused.
    fn compare(&self, strategy: Strategy, plan: &mut Plan) {
        let typed = self.typed(self.proposed);
        let (existing, others): (Vec<Existing<'_>>, Vec<_>) = self
            .compared
            .iter()
            .partition(|(_, it)| it.has_type_of(typed));
        if let Some((at, other)) = others.first() {
            let types = OldNew {
                old: *other,
                new: typed,
            }
            .map(|it| it.schema_type().clone());
            plan.add(
                Some(*at),
                None,
                Action::Refuse(Reason::OtherType(types).into()),
            );
            if existing.is_empty() {
                return;
            }
        }
        let Some(proposed) = self.proposed.components() else {
            return self.compare_part(&existing, (None, self.proposed), strategy, plan);
        };
        // Of `KEY_VALUE` schemas, the newest comes first, and all keys come before all values.
        let types =
            |parts: &[StoredSchema; 2]| parts.each_ref().map(|part| part.schema_type().clone());
        let fits = |parts: &[StoredSchema; 2]| {
            parts
                .iter()
                .zip(proposed)
                .all(|(old, new)| old.has_type_of(new))
        };
        let (existing, others): (Vec<Existing<'_>>, Vec<_>) = existing
            .iter()
            .rev()
            .partition(|(_, it)| it.components().is_some_and(fits));
        if let Some((at, other)) = others.first() {
            let types = OldNew {
                old: other.components(),
                new: Some(proposed),
            }
            .map(|it| it.map(types));
            plan.add(
                Some(*at),
                None,
                Action::Refuse(Reason::OtherComponents(types).into()),
            );
        }
        let is_comparable = others.is_empty() || !existing.is_empty();
        for (side, part) in parts(self.proposed)
            .into_iter()
            .enumerate()
            .filter(|_| is_comparable)
        {
            let existing = existing
                .iter()
                .filter_map(|(at, it)| Some((*at, &it.components()?[side])));
            self.compare_part(&existing.collect_vec(), part, strategy, plan);
        }
    }

    /// Compares schemas of one type. Types without a checker fail only if the strategy rejects everything.
    fn compare_part(
        &self,
        old: &[Existing<'_>],
        proposed: Part<'_>,
        strategy: Strategy,
        plan: &mut Plan,
    ) {
        let schema_type = proposed.1.schema_type();
        let is_native = *schema_type == SchemaType::PROTOBUF_NATIVE;
        match strategy {
            _ if *schema_type == SchemaType::EXTERNAL => {}
            Strategy::AlwaysIncompatible if is_native => plan.refuse(Refusal::AlwaysIncompatible),
            Strategy::AlwaysIncompatible => {
                plan.add(
                    None,
                    proposed.0,
                    Action::Refuse(Reason::AlwaysIncompatible.into()),
                );
            }
            _ if is_native => self.compare_native(old, proposed, strategy, plan),
            _ if schema_type.is_avro() => compare_avro(old, proposed, strategy, plan),
            _ => {}
        }
    }

    fn compare_native(
        &self,
        existing: &[Existing<'_>],
        part: Part<'_>,
        strategy: Strategy,
        plan: &mut Plan,
    ) {
        let ((component, proposed), mut new) = (part, None);
        let build = |existing, schema: &StoredSchema, plan: &mut Plan| {
            let refusal = |why| Action::Refuse(Refusal::Invalid(SchemaType::PROTOBUF_NATIVE, why));
            protobuf(schema, self.profile)
                .map_err(|why| plan.add(existing, component, refusal(why)))
                .ok()
        };
        // The root-name checker looks at every version, changed or not.
        let skips_identical = self.broker.checker == Checker::Advanced && !self.has_other_bytes;
        for &(at, schema) in existing {
            if skips_identical && schema.is_identical(proposed) {
                plan.add(Some(at), component, Action::Skip(strategy));
                continue;
            }
            let new = new.get_or_insert_with(|| build(None, proposed, plan));
            let (Some(old), Some(new)) = (build(Some(at), schema, plan), new) else {
                continue;
            };
            if self.broker.checker == Checker::RootName && old.root_name() != new.root_name() {
                let names = OldNew {
                    old: &old,
                    new: &*new,
                }
                .map(|it| it.root_name().to_owned());
                plan.add(
                    Some(at),
                    component,
                    Action::Refuse(Reason::OtherRoot(names).into()),
                );
            }
            plan.add(Some(at), component, Action::Compare(strategy));
        }
    }
}

/// The proposed schema, or its key or value.
type Part<'a> = (Option<Component>, &'a StoredSchema);

/// The broker parses all Avro schemas before it compares any, and then starts with the last one.
fn compare_avro(existing: &[Existing<'_>], part: Part<'_>, strategy: Strategy, plan: &mut Plan) {
    let (component, proposed) = part;
    for (at, schema) in existing
        .iter()
        .map(|(at, schema)| (Some(*at), *schema))
        .chain([(None, proposed)])
    {
        if let Err(why) = schema.avro() {
            let refusal = Refusal::Invalid(schema.schema_type().clone(), why);
            return plan.add(at, component, Action::Refuse(refusal));
        }
    }
    for (at, _) in existing.iter().rev() {
        plan.add(Some(*at), component, Action::Compare(strategy));
    }
}
