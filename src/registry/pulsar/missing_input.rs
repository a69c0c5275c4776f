//! Finds the input that a check lacks to predict the broker's verdict.
//!
//! PIP-246's checker examines every type that the root message reaches, changed or not, and no other. So without
//! the root, a break may be in a message that it never sees, and an unchanged message may have an extension range,
//! which it rejects. A type from a missing import can hide a rejection in the same way, so a deployment check
//! does not pass with one.
//!
//! A missing import can also cause a false rejection, even if it only declares options: the schema is then not
//! recognized as a registered version, which the broker would accept without a check.

use std::collections::BTreeSet;

use super::admission::Action;
use super::stored::StoredSchema;
use super::topic::TopicHistory;
use super::{broker_rejects, clients};
use crate::lang::{ComparisonResult, Engines};
use crate::model::{Checker, LineForm, MissingInput, OldNew, Operation};
use crate::registry::request::{CheckRequest, SelectedComparisons};
use crate::registry::{ComparedVersions, RegistryVerdict};

/// Returns what the verdict on `request` depends on, or `None` if the `compared` versions settle it.
pub(super) fn find(
    versions: &ComparedVersions,
    request: &CheckRequest,
    compared: &SelectedComparisons,
) -> Option<MissingInput> {
    let is_rejected = RegistryVerdict::from_results(&compared.results) == RegistryVerdict::Rejected;
    if is_rejected && versions.topic().is_some() {
        return for_rejection(versions, request);
    }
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
            let imports = imports_of_compared_types(topic, request);
            if imports.is_empty() {
                None
            } else if topic.options().levels.needs_compared_types {
                Some(MissingInput::Types)
            } else {
                Some(MissingInput::Imports(imports))
            }
        }
    }
}

/// Returns the missing imports that may hide that the schema is registered, if the broker would then accept
/// `request`. Otherwise, a rejection stands, whatever is missing.
pub(super) fn for_rejection(
    versions: &ComparedVersions,
    request: &CheckRequest,
) -> Option<MissingInput> {
    // Without `--as`, the versions are compared even if the schema is registered.
    if !versions.options().levels.gates_deployment {
        return None;
    }
    let topic = versions.topic()?;
    let proposed = topic.stored(request.proposed, None)?;
    let latest = request.existing.clone().next_back()?;

    // A producer reuses any version. Other clients only skip the comparison with the latest one.
    let is_producer = request.broker.operation == Some(Operation::Register);
    let oldest = if is_producer {
        request.existing.start
    } else {
        latest
    };
    let imports: BTreeSet<String> = (oldest..=latest)
        .filter_map(|index| topic.stored(index, None))
        .flat_map(|stored| proposed.imports_hiding_match(stored))
        .collect();

    // A transitive strategy can reject even the latest version's own consumers, because of an older one.
    let as_latest = CheckRequest {
        proposed: latest,
        ..request.clone()
    };
    if imports.is_empty() || (!is_producer && broker_rejects(versions, &as_latest)) {
        return None;
    }
    Some(MissingInput::Imports(imports))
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

/// Returns the imports of the missing types in the schemas that the broker compares. It compares neither a
/// schema that it reuses, nor two that are identical.
fn imports_of_compared_types(topic: &TopicHistory, request: &CheckRequest) -> BTreeSet<String> {
    let mut imports = BTreeSet::new();
    for step in topic.plan(request).steps {
        if let (Action::Compare(_), Some(existing)) = (step.action, step.existing) {
            let indices = [existing, request.proposed].into_iter();
            let schemas = indices.filter_map(|index| topic.stored(index, step.component));
            imports.extend(schemas.flat_map(StoredSchema::imports_of_unknown_types));
        }
    }
    imports
}

/// Reports the types that [`imports_of_compared_types`] finds the imports for.
pub(super) fn report_types(topic: &TopicHistory, request: &CheckRequest) -> Vec<ComparisonResult> {
    let mut results = Vec::new();
    for step in topic.plan(request).steps {
        if let (Action::Compare(_), Some(existing)) = (step.action, step.existing) {
            let engine = &topic.engines(step.component).protobuf;
            for violation in engine.missing_types_of_roots([existing, request.proposed].into()) {
                results.push(ComparisonResult {
                    component: step.component,
                    ..ComparisonResult::file_level(Some(existing), request.proposed, violation)
                });
            }
        }
    }
    results
}
