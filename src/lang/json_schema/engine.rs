//! Implements [`Engine`] for JSON Schema.

use std::ops::Range;
use std::sync::Arc;

use super::load::JsonSchemaSet;
use super::report::Reporter;
use crate::lang::engine::{Engine, EngineOptions, Validation};
use crate::lang::node::AnyViolation;
use crate::lang::request::ComparisonRequest;
use crate::lang::result::{ComparisonResult, Removals};
use crate::lang::schemas::Schemas;
use crate::model::{Impact, SchemaSize};

/// Compares the JSON Schemas of one history.
pub struct JsonSchemaEngine {
    versions: Box<[Option<Arc<JsonSchemaSet>>]>,
}

impl JsonSchemaEngine {
    pub fn new(_options: &Arc<EngineOptions>, versions: &[Option<Schemas>]) -> Self {
        let set = |schemas: &Option<Schemas>| schemas.as_ref()?.json_schema().cloned();
        Self {
            versions: versions.iter().map(set).collect(),
        }
    }
}

impl Engine for JsonSchemaEngine {
    fn compare(&self, request: &ComparisonRequest<'_>) -> ComparisonResult {
        let documents = request
            .indices
            .map(|index| match self.versions[index].as_deref() {
                Some(JsonSchemaSet::Single(document)) => Some(&**document),
                _ => None,
            });
        let reporter = Reporter { file: None };
        let violations = match (documents.both(), documents.old.or(documents.new)) {
            (Some(documents), _) => reporter.compare(documents),
            (None, Some(only)) => vec![reporter.lone_file(only.file().origin.path(), documents)],
            (None, None) => Vec::new(),
        };

        let is_identical = violations.is_empty();
        let has_removal = violations.iter().any(AnyViolation::is_removal);
        let loses_values = violations
            .iter()
            .any(|violation| violation.impact == Some(Impact::Lost));
        let is_wanted = |violation: &AnyViolation| {
            violation.class.is_about_reading() || request.is_wanted(violation.rule)
        };
        let mut result = request.result(violations.into_iter().filter(is_wanted));
        result.is_identical = is_identical;
        result.rollout.loses_field_values = loses_values;
        if has_removal {
            result.rollout.removals = Removals::Other;
        }
        result
    }

    fn validate(&self, _existing: Range<usize>, _proposed: usize) -> Validation {
        Validation::default()
    }

    fn size(&self, _index: usize) -> Option<SchemaSize> {
        None
    }

    fn declaration_count(&self, index: usize) -> usize {
        match self.versions[index].as_deref() {
            Some(JsonSchemaSet::Single(document)) => document.graph.nodes.len(),
            _ => 0,
        }
    }
}
