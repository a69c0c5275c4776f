//! The interface through which the pipeline compares versions.

use std::ops::Range;
use std::path::PathBuf;
use std::sync::Arc;

use super::job::ComparisonJob;
use super::pair::Pair;
use crate::model::{
    Diagnostics, Exclusions, InputError, LevelPolicy, SchemaSize, Strategy, Version,
};
use crate::vfs::{Environment, MaxSize};

/// Compares the versions of one history in one language. Versions are identified by index, oldest
/// first. A version that has no files in the language counts as empty.
pub trait Engine: Sync {
    /// Compares two readable versions.
    fn compare(&self, job: &ComparisonJob<'_>) -> Pair;

    /// Finds the problems that keep parts of the `proposed` version from being compared with the
    /// `existing` ones. Invalid files that have not changed are left out.
    fn validate(&self, existing: Range<usize>, proposed: usize) -> Validation;

    /// Counts the files and declarations of a version. `None` if it has no set of files in this
    /// language.
    fn size(&self, index: usize) -> Option<SchemaSize>;

    /// Estimates the cost of comparing a version, which limits the matrix of an audit.
    fn declaration_count(&self, index: usize) -> usize;
}

/// The result of [`Engine::validate`].
#[derive(Default)]
pub struct Validation {
    pub invalid_files: Vec<InvalidFile>,
    /// Violations that no comparison finds, such as a type that can no longer be resolved.
    pub pairs: Vec<Pair>,
    pub diagnostics: Diagnostics,
}

/// A source file with errors.
#[derive(Clone)]
pub struct InvalidFile {
    /// The index of its version.
    pub version: usize,
    pub name: String,
    /// Never empty.
    pub errors: Vec<InputError>,
    /// Whether it is in a test or vendor directory, and no production file depends on it.
    pub is_test_only: bool,
}

/// Settings for all comparisons of one history.
#[derive(Clone)]
pub struct EngineOptions {
    /// Oldest first.
    pub versions: Vec<Arc<Version>>,
    pub levels: LevelPolicy,
    pub strategy: Strategy,
    pub mode: Mode,
    pub exclusions: Arc<Exclusions>,
    /// Whether harmless additions may be counted instead of listed.
    pub is_brief: bool,
    /// The repository to search for previously used numbers and names, if the baseline is in git.
    pub repository: Option<PathBuf>,
    pub environment: Environment,
    pub max_size: MaxSize,
}

/// Selects the versions that count as proposed.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Mode {
    /// Only the last version.
    Check,
    /// Each version in turn.
    Audit,
}

impl EngineOptions {
    /// Returns a proposed version in an audit, whose report has to name it. `None` in a check.
    pub fn later_version(&self, index: usize) -> Option<Arc<Version>> {
        match self.mode {
            Mode::Check => None,
            Mode::Audit => Some(Arc::clone(&self.versions[index])),
        }
    }
}
