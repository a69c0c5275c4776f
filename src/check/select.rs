//! Decides which versions a proposed one is compared with, or why it is rejected without a
//! comparison.
//!
//! For a topic, that is up to Pulsar's registry, which `pulsar` imitates. For anything else, the
//! strategy alone decides.

use std::ops::Range;

use super::timeline::{Timeline, TimelineSchema};
use crate::avro::AvroDocument;
use crate::model::{Broker, Checker, Operation, Strategy};
use crate::pulsar::{
    self, Action, ExistingVersion, Refusal, RegistryPlan, SchemaProposal, SchemaType, StoredSchema,
    Unreadable,
};

/// A version that is proposed after others.
#[derive(Clone, Debug)]
pub struct Question {
    /// The indices of the versions that count as its history.
    pub existing: Range<usize>,
    /// Its own index.
    pub proposed: usize,
    /// Who must read whom.
    pub strategy: Strategy,
    /// What a registry is asked.
    pub broker: Broker,
    /// Whether to look for edits, too, and not only for what readers get.
    pub is_about_edits: bool,
    /// Whether the version comes with bytes that the registry does not recognize.
    pub has_other_bytes: bool,
}

impl Question {
    /// Asks what the subject wants to know about a version, after all versions before it.
    pub fn new(timeline: &Timeline<'_>, proposed: usize) -> Self {
        let broker = timeline.subject.broker.unwrap_or_default();
        Self {
            existing: 0..proposed,
            proposed,
            strategy: timeline.strategy,
            broker,
            // A consumer edits nothing.
            is_about_edits: broker.operation != Some(Operation::Consume),
            has_other_bytes: false,
        }
    }

    /// Asks about only two versions. For a topic, that goes to the broker's checker, without the
    /// registry around it.
    pub fn between(timeline: &Timeline<'_>, old: usize, new: usize) -> Self {
        let mut question = Self::new(timeline, new);
        question.existing = old..old + 1;
        question.broker.operation = None;
        question.is_about_edits = true;
        question
    }

    /// Asks the same of a broker with another checker.
    pub fn with_checker(&self, checker: Checker) -> Self {
        let mut question = self.clone();
        question.broker.checker = checker;
        question
    }

    /// Returns the indices of the versions that the strategy selects, whether they could be read
    /// or not.
    pub fn compared(&self) -> Range<usize> {
        let count = pulsar::compared_version_count(self.strategy, self.broker.operation);
        let end = self.existing.end;
        end - count.min(self.existing.len())..end
    }

    /// Returns what is to be done, which is nothing if the proposed version could not be read.
    pub fn select(&self, timeline: &Timeline<'_>) -> RegistryPlan {
        match &timeline.schemas[self.proposed] {
            Ok(TimelineSchema::Files(_)) => self.select_by_strategy(timeline, self.compared()),
            Ok(TimelineSchema::Avro(document)) => self.select_for_avro(timeline, document),
            Ok(TimelineSchema::Root(schema)) => self.select_as_registry(timeline, schema),
            Err(_) => RegistryPlan::default(),
        }
    }

    fn select_for_avro(&self, timeline: &Timeline<'_>, proposed: &AvroDocument) -> RegistryPlan {
        if let Some(refusal) = refusal_if_invalid(proposed) {
            let mut plan = RegistryPlan::default();
            plan.refuse(refusal);
            return plan;
        }
        // Avro's own validator starts with the newest version, too.
        self.select_by_strategy(timeline, self.compared().rev())
    }

    /// Plans a comparison with each of the `compared` versions, in that order.
    fn select_by_strategy(
        &self,
        timeline: &Timeline<'_>,
        compared: impl Iterator<Item = usize>,
    ) -> RegistryPlan {
        let mut plan = RegistryPlan::default();
        match self.strategy {
            Strategy::Undefined => plan.refuse(Refusal::UnknownStrategy),
            Strategy::AlwaysIncompatible if !self.existing.is_empty() => {
                plan.refuse(Refusal::AlwaysIncompatible);
            }
            _ => {}
        }

        for index in compared {
            let refusal = match timeline.schemas[index] {
                Ok(TimelineSchema::Avro(document)) => refusal_if_invalid(document),
                Ok(_) => None,
                // Its errors are reported instead.
                Err(_) => continue,
            };
            let action = refusal.map_or(Action::Compare(self.strategy), Action::Refuse);
            plan.add(Some(index), None, action);
        }
        plan
    }

    fn select_as_registry(&self, timeline: &Timeline<'_>, proposed: &StoredSchema) -> RegistryPlan {
        let mut registered = Vec::new();
        for index in self.existing.clone() {
            if let Some(schema) = timeline.stored(index, None) {
                registered.push(ExistingVersion { index, schema });
            }
        }
        let oldest_compared = self.compared().start;
        let too_old = registered.partition_point(|version| version.index < oldest_compared);

        let proposal = SchemaProposal {
            strategy: self.strategy,
            broker: self.broker,
            profile: timeline.profile,
            registered: &registered,
            compared: &registered[too_old..],
            // An error may hide versions.
            is_first: self.existing.is_empty() && timeline.history.observations.errors.is_empty(),
            proposed,
            has_other_bytes: self.has_other_bytes,
        };
        proposal.plan()
    }
}

/// Returns the refusal of an Avro schema that cannot be parsed.
///
/// A file like that is an error as soon as it is read. But what a registry has cannot be corrected,
/// so it becomes a finding, which can be accepted.
fn refusal_if_invalid(document: &AvroDocument) -> Option<Refusal> {
    let error = document.schema().err()?;
    let unreadable = Unreadable::invalid(document.explain(error));
    Some(Refusal::Invalid(SchemaType::AVRO, unreadable))
}
