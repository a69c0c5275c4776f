//! The comparisons and rejections for a proposed schema.
//!
//! Planning is separate from execution: `proposal` builds a plan, and `topic` runs it.

use super::rejection::SchemaRejection;
use crate::model::{Component, Strategy};

/// The steps the registry takes for a proposed schema.
///
/// The broker stops at the first failure, but `protoward` continues where possible.
#[derive(Debug, Default)]
pub struct RegistryPlan {
    /// The steps, in the broker's order.
    pub steps: Vec<PlannedStep>,
    /// The index of the existing version to reuse instead of adding a new version.
    pub reused: Option<usize>,
}

/// One comparison or rejection.
#[derive(Clone, Debug)]
pub struct PlannedStep {
    /// The index of the existing version involved, if any.
    pub existing: Option<usize>,
    /// The `KEY_VALUE` component involved, if any.
    pub component: Option<Component>,
    pub action: Action,
}

/// The action performed by a [`PlannedStep`].
#[derive(Clone, Debug)]
pub enum Action {
    /// The checker is called with this strategy.
    Compare(Strategy),
    /// The checker would be called with this strategy, but the schemas are identical.
    Skip(Strategy),
    /// The schema is rejected without a comparison.
    Reject(SchemaRejection),
}

impl RegistryPlan {
    pub fn add(&mut self, existing: Option<usize>, component: Option<Component>, action: Action) {
        self.steps.push(PlannedStep {
            existing,
            component,
            action,
        });
    }

    /// Rejects the whole proposed schema, independently of any existing version.
    pub fn reject(&mut self, rejection: impl Into<SchemaRejection>) {
        self.reject_component(None, rejection);
    }

    /// Like [`Self::reject`], but applies only to `component` if one is given.
    pub(super) fn reject_component(
        &mut self,
        component: Option<Component>,
        rejection: impl Into<SchemaRejection>,
    ) {
        self.add(None, component, Action::Reject(rejection.into()));
    }

    /// Rejects the whole proposed schema because of the version at index `existing`.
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
