//! Builds a value from the inside out, starting at the trigger and adding each enclosing value.

use super::datum::{Datum, MAX_DEPTH, SizeBudget};
use super::sample::Sampler;
use crate::lang::avro::compiler::{AvroSchema, TypeId};
use crate::lang::avro::readability::{FieldPair, ReadPlan, Trigger, TriggerValue, TypeIds};
use crate::model::WriterReader;

/// Returns a value of the writer's schema that contains the trigger, unless it is too large.
pub(super) fn write(
    schemas: WriterReader<&AvroSchema>,
    plan: &ReadPlan,
    trigger: Trigger,
    budget: SizeBudget,
) -> Option<Datum> {
    let sampler = Sampler::new(schemas.writer, budget);
    let mut writer = ExampleWriter {
        schemas,
        plan,
        sampler,
        depth: 0,
    };
    let Some(mut field) = trigger.field else {
        return writer.trigger_value(trigger).map(Datum::relevant);
    };

    let mut given = match field.indices.writer {
        Some(index) => Some((index, writer.trigger_value(trigger)?)),
        None => None,
    };
    loop {
        let record = writer.sampler.record(field.records.writer, given)?;
        let parent = plan.record(field.records)?.parent;
        let route = writer.route(writer.declared_types(parent).both()?, Some(field.records))?;
        let value = writer.wrap(record, &route)?;

        let Some(parent) = parent else {
            return Some(value.relevant());
        };
        given = Some((parent.indices.writer?, value));
        field = parent;
    }
}

/// The path from a declared type to a type nested inside it.
struct TypePath {
    target: TypeId,
    /// The arrays and maps around the target, innermost first.
    containers: Vec<TypeId>,
}

struct ExampleWriter<'a> {
    schemas: WriterReader<&'a AvroSchema>,
    plan: &'a ReadPlan,
    sampler: Sampler<'a>,
    /// How deeply the trigger is nested so far.
    depth: usize,
}

impl ExampleWriter<'_> {
    /// Returns the value of the trigger's field.
    fn trigger_value(&mut self, trigger: Trigger) -> Option<Datum> {
        let declared = self.declared_types(trigger.field);
        let target = match trigger.value {
            TriggerValue::Any => return self.sampler.non_empty(declared.writer?),
            TriggerValue::Unreadable => None,
            TriggerValue::Of(ids) | TriggerValue::Inexact(ids) | TriggerValue::Symbol(ids, _) => {
                Some(ids)
            }
        };

        let route = self.route(declared.both()?, target)?;
        let value = match trigger.value {
            TriggerValue::Inexact(_) => self.sampler.inexact(route.target)?,
            TriggerValue::Symbol(_, index) => self.sampler.symbol(route.target, index)?,
            _ => self.sampler.non_empty(route.target)?,
        };
        self.wrap(value, &route)
    }

    /// Returns the types of `field`, or the root types if it is `None`.
    fn declared_types(&self, field: Option<FieldPair>) -> WriterReader<Option<TypeId>> {
        match field {
            Some(field) => field.types(self.schemas),
            None => self.schemas.map(|schema| Some(schema.root)),
        }
    }

    /// Finds the `target` types, or an unreadable type if there is no target. Does not descend into
    /// records, so recursion is bounded by the nesting depth of the source.
    fn route(&self, declared: TypeIds, target: Option<TypeIds>) -> Option<TypePath> {
        for branch in self.plan.branches(declared) {
            if branch.ids() == target {
                return Some(TypePath {
                    target: branch.writer,
                    containers: Vec::new(),
                });
            }
            let Some(ids) = branch.ids() else {
                continue;
            };
            let items = self
                .schemas
                .types(ids)
                .map(|avro_type| avro_type.kind.item_type());
            if let Some(items) = items.both()
                && let Some(mut route) = self.route(items, target)
            {
                route.containers.push(branch.writer);
                return Some(route);
            }
        }
        None
    }

    fn wrap(&mut self, mut value: Datum, route: &TypePath) -> Option<Datum> {
        self.depth += 1 + route.containers.len();
        if self.depth > MAX_DEPTH {
            return None;
        }
        for &container in &route.containers {
            value = self.sampler.container(container, value);
        }
        Some(value)
    }
}
