//! The list of comparisons and rejections that a proposed schema leads to.
//!
//! Deciding what to compare is separate from comparing it: `proposal` makes a plan, and `topic`
//! carries it out.

use super::rejection::SchemaRejection;
use crate::model::{Component, Strategy};

/// What is to be done with a proposed schema.
///
/// The broker stops at the first step that fails, but `protoward` goes on if it can.
#[derive(Debug, Default)]
pub struct RegistryPlan {
    /// The steps, in the broker's order.
    pub steps: Vec<PlannedStep>,
    /// The index in the history of the version that is reused instead of adding one.
    pub reused: Option<usize>,
}

/// One comparison or rejection.
#[derive(Debug)]
pub struct PlannedStep {
    /// The index in the history of the existing version that it is about, if any.
    pub existing: Option<usize>,
    /// The part of a `KEY_VALUE` schema that it is about, if any.
    pub component: Option<Component>,
    /// What happens.
    pub action: Action,
}

/// What happens in a [`PlannedStep`].
#[derive(Debug)]
pub enum Action {
    /// The checker is called with this strategy.
    Compare(Strategy),
    /// The checker would be called with this strategy, but the schemas are identical.
    Skip(Strategy),
    /// The schema is rejected without a comparison.
    Reject(SchemaRejection),
}

impl RegistryPlan {
    /// Adds a step about an `existing` version and a `component`, each of which is optional.
    pub fn add(&mut self, existing: Option<usize>, component: Option<Component>, action: Action) {
        self.steps.push(PlannedStep {
            existing,
            component,
            action,
        });
    }

    /// Rejects the whole proposed schema, for a reason that no existing version is to blame for.
    pub fn reject(&mut self, rejection: impl Into<SchemaRejection>) {
        self.reject_component(None, rejection);
    }

    /// Does the same as [`Self::reject`] for the key or the value, if a `component` is given.
    pub(super) fn reject_component(
        &mut self,
        component: Option<Component>,
        rejection: impl Into<SchemaRejection>,
    ) {
        self.add(None, component, Action::Reject(rejection.into()));
    }

    /// Rejects the whole proposed schema because of the existing version with this index.
    pub(super) fn reject_because_of(
        &mut self,
        existing: usize,
        rejection: impl Into<SchemaRejection>,
    ) {
        self.add(Some(existing), None, Action::Reject(rejection.into()));
    }

    /// Whether any step rejects the schema without a comparison.
    pub fn has_rejection(&self) -> bool {
        self.steps
            .iter()
            .any(|step| matches!(step.action, Action::Reject(_)))
    }
}
