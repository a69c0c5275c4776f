//! Decides which versions a proposed one is compared with, or why it is rejected without a comparison.

use std::ops::Range;

use super::timeline::{Timeline, TimelineSchema};
use crate::model::{Broker, Operation, Strategy};
use crate::pulsar::{self, Action, ExistingVersion, Refusal, RegistryPlan, SchemaProposal};

/// A version that is proposed after others.
#[derive(Clone, Debug)]
pub struct Question {
    /// The places of the versions that count as its history.
    pub existing: Range<usize>,
    /// Its place.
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
    /// The subject's question about a version.
    pub fn new(timeline: &Timeline<'_>, proposed: usize) -> Self {
        let (strategy, broker) = (
            timeline.strategy,
            timeline.subject.broker.unwrap_or_default(),
        );
        // A consumer edits nothing.
        let is_about_edits = broker.operation != Some(Operation::Consume);
        Self {
            existing: 0..proposed,
            proposed,
            strategy,
            broker,
            is_about_edits,
            has_other_bytes: false,
        }
    }

    /// The question for the broker's checker about only two versions.
    pub fn between(timeline: &Timeline<'_>, old: usize, new: usize) -> Self {
        let question = Self::new(timeline, new);
        let broker = Broker {
            operation: None,
            ..question.broker
        };
        Self {
            existing: old..old + 1,
            broker,
            is_about_edits: true,
            ..question
        }
    }

    /// The places of the versions that the strategy selects, whether they could be read or not.
    pub fn compared(&self) -> Range<usize> {
        let Range { start, end } = self.existing;
        end.saturating_sub(pulsar::compared_version_count(
            self.strategy,
            self.broker.operation,
        ))
        .max(start)..end
    }

    /// What is to be done. Nothing, if the proposed version could not be read.
    pub fn select(&self, timeline: &Timeline<'_>) -> RegistryPlan {
        let proposed = match &timeline.schemas[self.proposed] {
            Ok(TimelineSchema::Root(proposed)) => proposed,
            Ok(TimelineSchema::Files(_)) => return self.select_files(timeline),
            Err(_) => return RegistryPlan::default(),
        };
        let stored = |index| {
            let schema = timeline.stored(index, None)?;
            Some(ExistingVersion { index, schema })
        };
        let registered = &self.existing.clone().filter_map(stored).collect::<Vec<_>>();
        let compared = &registered
            [registered.partition_point(|version| version.index < self.compared().start)..];
        let is_first = self.existing.is_empty() && timeline.history.errors.is_empty();
        let (
            &Self {
                strategy,
                broker,
                has_other_bytes,
                ..
            },
            profile,
        ) = (self, timeline.profile);
        SchemaProposal {
            strategy,
            broker,
            profile,
            registered,
            compared,
            is_first,
            proposed,
            has_other_bytes,
        }
        .plan()
    }

    /// No registry stores whole files, so only the strategy decides.
    fn select_files(&self, timeline: &Timeline<'_>) -> RegistryPlan {
        let mut plan = RegistryPlan::default();
        match self.strategy {
            Strategy::Undefined => plan.refuse(Refusal::UnknownStrategy),
            Strategy::AlwaysIncompatible if !self.existing.is_empty() => {
                plan.refuse(Refusal::AlwaysIncompatible);
            }
            _ => {}
        }
        for at in self.compared().filter(|at| timeline.files(*at).is_some()) {
            plan.add(Some(at), None, Action::Compare(self.strategy));
        }
        plan
    }
}
