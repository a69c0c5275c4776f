//! Implements [`Engine`] for JSON Schema.

use std::ops::Range;
use std::sync::Arc;

use super::load::JsonSchemaSet;
use super::pairs::{self, FilePair, Schema};
use super::report::Reporter;
use crate::lang::Language;
use crate::lang::engine::{Engine, EngineOptions, InvalidFile, Mode, Validation};
use crate::lang::node::AnyViolation;
use crate::lang::request::ComparisonRequest;
use crate::lang::result::{ComparisonResult, Removals};
use crate::lang::schemas::Schemas;
use crate::model::{Impact, OldNew, Result, SchemaSize, SourceFile};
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
    fn pairs<'e>(&'e self, existing: Option<usize>, proposed: usize) -> Result<Vec<FilePair<'e>>> {
        let indices = OldNew {
            old: existing,
            new: Some(proposed),
        };
        let sets = indices.map(|index| self.set(index?));
        let singles = sets.map(|set| set?.document());
        let directories = sets.map(|set| set?.directory());

        if let Some(single) = singles.new.or(singles.old) {
            let version = |set: Option<&'e JsonSchemaSet>| match set {
                Some(JsonSchemaSet::Single(document)) => Ok(Some(Schema::Single(document))),
                Some(JsonSchemaSet::Directory(files)) => {
                    pairs::namesake_in(files, single).map(Some)
                }
                None => Ok(None),
            };
            return Ok(vec![FilePair {
                name: None,
                versions: OldNew {
                    old: version(sets.old)?,
                    new: version(sets.new)?,
                },
                is_doubtful: false,
            }]);
        }

        // A found commit was loaded for other languages: a JSON Schema has a job of its own to find its past.
        let is_found = existing.is_some_and(|index| self.options.is_found(index));
        if is_found || (!self.are_declared() && self.has_other_languages(indices)) {
            return Ok(Vec::new());
        }
        pairs::of_directories(directories)
    }

    /// Whether the settings select the files. Beside other languages, no others count.
    fn are_declared(&self) -> bool {
        let mut directories =
            (0..self.versions.len()).filter_map(|index| self.set(index)?.directory());
        directories.next().is_some_and(|files| files.are_declared)
    }

    fn has_other_languages(&self, indices: OldNew<Option<usize>>) -> bool {
        let indices = [indices.old, indices.new].into_iter().flatten();
        let versions = indices.flat_map(|index| &self.versions[index]);
        versions
            .flat_map(Schemas::languages)
            .any(|language| language != Language::JsonSchema)
    }

    fn source_file(&self, name: &str) -> SourceFile {
        SourceFile {
            is_declared: self.are_declared(),
            ..SourceFile::new(name, "")
        }
    }

    /// Returns `None` if a version of the file is invalid.
    fn compare_pair(&self, pair: &FilePair<'_>) -> Option<Vec<AnyViolation>> {
        let read = |schema: &Option<Schema<'_>>| schema.as_ref().map(Schema::read).transpose();
        let new = read(&pair.versions.new).ok()?;
        let Ok(old) = read(&pair.versions.old) else {
            // A deleted file need not have been valid.
            return new.is_none().then(Vec::new);
        };
        let reporter = Reporter {
            file: pair.name.as_deref().map(|name| self.source_file(name)),
            documents: OldNew {
                old: old.as_deref(),
                new: new.as_deref(),
            },
        };
        Some(match reporter.documents.both() {
            Some(documents) if pair.is_doubtful => vec![reporter.doubtful_move(documents)],
            Some(documents) => reporter.compare(documents),
            None => vec![reporter.lone_file()],
        })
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
        let compared = parallel::map(pairs, MANY_PAIRS, |pair| self.compare_pair(&pair));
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
            for FilePair { name, versions, .. } in self.pairs(old, proposed).unwrap_or_default() {
                let name = name.unwrap_or_default();
                // A deleted file need not have been valid.
                let old = old.filter(|_| versions.new.is_some());
                for (version, schema) in [(old, versions.old), (Some(proposed), versions.new)] {
                    if let (Some(version), Some(schema)) = (version, schema)
                        && let Err(error) = schema.read()
                    {
                        validation.invalid_files.push(InvalidFile {
                            version,
                            name: name.clone(),
                            errors: vec![error],
                            is_test_only: self.source_file(&name).is_test_or_third_party(),
                        });
                    }
                }
            }
        }
        validation
    }

    fn size(&self, index: usize) -> Option<SchemaSize> {
        // The found commits come first, so any other earlier version is a baseline.
        let baselines = index.saturating_sub(self.options.found.len());
        let mut changed = None;
        if self.options.mode == Mode::Check
            && baselines == 1
            && let Ok(pairs) = self.pairs(Some(index - 1), index)
        {
            changed = Some(pairs.iter().filter(|pair| pair.name.is_some()).count());
        }
        let files = self.set(index).and_then(JsonSchemaSet::directory);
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
