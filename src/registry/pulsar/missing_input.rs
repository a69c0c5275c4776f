//! Finds the input that a check lacks to predict the verdict of PIP-246's checker.
//!
//! That checker examines every type that the root message reaches, changed or not, and no other. So without
//! the root, a break may be in a message that it never sees, and an unchanged message may have an extension range,
//! which it rejects. A type from a missing import can hide a rejection in the same way.

use std::collections::BTreeSet;

use super::admission::Action;
use super::clients;
use super::stored::StoredSchema;
use super::topic::TopicHistory;
use crate::lang::{ComparisonResult, Engines};
use crate::model::{Checker, LineForm, MissingInput, OldNew};
use crate::registry::request::{CheckRequest, SelectedComparisons};
use crate::registry::{ComparedVersions, RegistryVerdict};

/// Returns what the verdict on `request` depends on, or `None` if the `compared` versions settle it.
pub(super) fn find(
    versions: &ComparedVersions,
    request: &CheckRequest,
    compared: &SelectedComparisons,
) -> Option<MissingInput> {
    if request.broker.checker != Checker::Advanced || request.strategy.directions().is_empty() {
        return None;
    }

    match versions {
        ComparedVersions::Files(engines) => {
            // A directory can have both languages, and an Avro schema needs no root to be rejected.
            let rejections = clients::rejections(compared);
            let rejects_avro = rejections.iter().any(|facts| facts.form == LineForm::Avro);
            let mut results = compared.results.iter();
            let needs_root = results.any(|result| changes_protobuf(engines, result));
            (needs_root && !rejects_avro).then_some(MissingInput::Root)
        }
        ComparedVersions::Topic(topic) => {
            let is_rejected =
                RegistryVerdict::from_results(&compared.results) == RegistryVerdict::Rejected;
            let types = missing_types_of_comparisons(topic, request);
            (!is_rejected && !types.is_empty()).then_some(MissingInput::Types(types))
        }
    }
}

/// Whether the Protobuf files of two compared versions differ in meaning. `v2.proto` can repeat `v1.proto`, and a
/// set its sources.
fn changes_protobuf(engines: &Engines, result: &ComparisonResult) -> bool {
    // Only the comparison with the latest version reports harmless changes.
    let is_unchanged = result.is_latest() && result.is_unchanged();
    let indices = OldNew::from([result.existing, Some(result.proposed)]).both();
    let pools = indices.and_then(|indices| engines.protobuf.pools(indices));
    !is_unchanged && pools.is_some_and(|pools| pools.old != pools.new)
}

/// Returns the missing types of the schemas that the broker compares. It compares neither a schema that it
/// reuses, nor two that are identical.
fn missing_types_of_comparisons(topic: &TopicHistory, request: &CheckRequest) -> BTreeSet<String> {
    let mut types = BTreeSet::new();
    for step in topic.plan(request).steps {
        if let (Action::Compare(_), Some(existing)) = (step.action, step.existing) {
            for index in [existing, request.proposed] {
                let schema = topic.stored(index, step.component);
                types.extend(schema.into_iter().flat_map(StoredSchema::missing_types));
            }
        }
    }
    types
}
