//! Implements [`Engine`] for JSON Schema.

use std::ops::Range;
use std::sync::Arc;

use super::load::JsonSchemaSet;
use super::pairs::{self, FilePair};
use super::report::Reporter;
use crate::lang::Language;
use crate::lang::engine::{Engine, EngineOptions, InvalidFile, Mode, Validation};
use crate::lang::node::AnyViolation;
use crate::lang::request::ComparisonRequest;
use crate::lang::result::{ComparisonResult, Removals};
use crate::lang::schemas::Schemas;
use crate::model::{Impact, OldNew, Result, SchemaSize, is_test_or_third_party};
use crate::parallel;

/// The minimum number of files to compare in parallel.
const MANY_PAIRS: usize = 4;

/// Compares the JSON Schemas of one history.
pub struct JsonSchemaEngine {
    options: Arc<EngineOptions>,
    versions: Box<[Option<Schemas>]>,
}

impl JsonSchemaEngine {
    pub fn new(options: &Arc<EngineOptions>, versions: &[Option<Schemas>]) -> Self {
        Self {
            options: Arc::clone(options),
            versions: versions.into(),
        }
    }

    fn set(&self, index: usize) -> Option<&JsonSchemaSet> {
        Some(self.versions[index].as_ref()?.json_schema()?)
    }

    /// Returns the schemas that may differ. Without an `existing` version, all are new.
    fn pairs(&self, existing: Option<usize>, proposed: usize) -> Result<Vec<FilePair>> {
        let indices = OldNew {
            old: existing,
            new: Some(proposed),
        };
        let sets = indices.map(|index| self.set(index?));
        let directories = sets.map(|set| set?.directory());
        let Some(any) = directories.new.or(directories.old) else {
            let documents = sets.map(|set| Some(Ok(Arc::clone(set?.document()?))));
            let has_schema = documents.old.is_some() || documents.new.is_some();
            return Ok(Vec::from_iter(has_schema.then_some(FilePair {
                name: None,
                documents,
            })));
        };

        if let Some(single) = [sets.old, sets.new]
            .into_iter()
            .flatten()
            .find_map(JsonSchemaSet::document)
        {
            let namesake = pairs::namesake_in(any, single)?;
            let documents = directories
                .map(|directory| directory.map_or(Ok(Arc::clone(single)), |_| namesake.clone()));
            return Ok(vec![FilePair {
                name: None,
                documents: documents.map(Some),
            }]);
        }

        // Beside other languages, only declared files count. A found commit was loaded for those languages: a JSON Schema
        // has a job of its own to find its past.
        let versions = [indices.old, indices.new].into_iter().flatten();
        let mut sets = versions
            .flat_map(|index| &self.versions[index])
            .flat_map(|schemas| &schemas.sets);
        let is_undeclared =
            !any.are_declared && sets.any(|set| set.language() != Language::JsonSchema);
        if is_undeclared || existing.is_some_and(|index| self.options.is_found(index)) {
            return Ok(Vec::new());
        }
        pairs::of_directories(directories)
    }
}

impl Engine for JsonSchemaEngine {
    fn compare(&self, request: &ComparisonRequest<'_>) -> ComparisonResult {
        let pairs = match self.pairs(Some(request.indices.old), request.indices.new) {
            Ok(pairs) => pairs,
            Err(error) => {
                let mut result = request.empty_result();
                result.fail(error);
                return result;
            }
        };
        let compared = parallel::map(pairs, MANY_PAIRS, |pair| compare(&pair));
        let is_incomplete = compared.iter().any(Option::is_none);
        let violations: Vec<_> = compared.into_iter().flatten().flatten().collect();

        let is_identical = violations.is_empty() && !is_incomplete;
        let has_removal = violations.iter().any(AnyViolation::is_removal);
        let loses_values = violations
            .iter()
            .any(|violation| violation.impact == Some(Impact::Lost));
        let is_wanted = |violation: &AnyViolation| {
            violation.class.is_about_reading() || request.is_wanted(violation.rule)
        };
        let mut result = request.result(violations.into_iter().filter(is_wanted));
        result.is_identical = is_identical;
        result.is_incomplete = is_incomplete;
        result.rollout.loses_field_values = loses_values;
        if has_removal {
            result.rollout.removals = Removals::Other;
        }
        result
    }

    fn validate(&self, existing: Range<usize>, proposed: usize) -> Validation {
        let mut validation = Validation::default();
        let none = existing.is_empty().then_some(None);
        for old in existing.rev().map(Some).chain(none) {
            // A comparison reports the error.
            for FilePair { name, documents } in self.pairs(old, proposed).unwrap_or_default() {
                let name = name.unwrap_or_default();
                // A deleted file need not have been valid.
                let old = old.filter(|_| documents.new.is_some());
                for (version, document) in [(old, documents.old), (Some(proposed), documents.new)] {
                    if let (Some(version), Some(Err(error))) = (version, document) {
                        validation.invalid_files.push(InvalidFile {
                            version,
                            name: name.to_string(),
                            errors: vec![error],
                            is_test_only: is_test_or_third_party(&name, ""),
                        });
                    }
                }
            }
        }
        validation
    }

    fn size(&self, index: usize) -> Option<SchemaSize> {
        let is_one_baseline =
            self.options.mode == Mode::Check && index == self.options.found.len() + 1;
        let files = self.set(index).and_then(JsonSchemaSet::directory);
        let changed =
            is_one_baseline.then(|| self.pairs(Some(index - 1), index).unwrap_or_default());
        let changed = changed.map(|pairs| pairs.iter().filter(|pair| pair.name.is_some()).count());
        let files = files.map_or(0, |files| files.counted.len());
        (files > 0 || changed > Some(0)).then(|| SchemaSize {
            files,
            changed,
            ..SchemaSize::default()
        })
    }

    fn declaration_count(&self, index: usize) -> usize {
        /// About the length of a property with its keywords.
        const BYTES_PER_DECLARATION: usize = 100;

        let files = self.set(index).into_iter().flat_map(JsonSchemaSet::files);
        files.map(|file| file.text().len()).sum::<usize>() / BYTES_PER_DECLARATION
    }
}

/// Returns `None` if a version of the file is invalid.
fn compare(FilePair { name, documents }: &FilePair) -> Option<Vec<AnyViolation>> {
    let reporter = Reporter { file: name.clone() };
    match (&documents.old, &documents.new) {
        (Some(Ok(old)), Some(Ok(new))) => Some(reporter.compare(OldNew { old, new })),
        (Some(Ok(old)), None) => Some(vec![reporter.lone_file(OldNew::only_old(&**old))]),
        (None, Some(Ok(new))) => Some(vec![reporter.lone_file(OldNew::only_new(&**new))]),
        (_, None) => Some(Vec::new()),
        _ => None,
    }
}
