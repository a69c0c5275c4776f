//! The result of loading a subject.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::model::{Diagnostics, Exclusions, Result};
use crate::source::context::LoadContext;
use crate::source::history::{AcceptFiles, History, Input};
use crate::source::request::{Inputs, Source};

/// Everything loaded for one subject.
#[derive(Debug, Default)]
pub struct Loaded {
    /// One history per proposed schema. Can be empty without an error when a hook runs in a
    /// repository without schemas.
    pub histories: Vec<History>,
    /// The files in `.protoward/` that apply to the histories.
    pub accept_files: AcceptFiles,
    pub exclusions: Arc<Exclusions>,
    /// Diagnostics not tied to a specific history.
    pub diagnostics: Diagnostics,
    /// A log of loaded and skipped inputs, for `--verbose`.
    pub log: Vec<String>,
    /// Every on-disk path that loading tried to read, including imports.
    pub files: Vec<PathBuf>,
}

impl Loaded {
    /// Runs `load` in a new context and records any error.
    pub(super) fn with(
        inputs: &Inputs,
        load: impl FnOnce(&LoadContext<'_>, &mut Self) -> Result<()>,
    ) -> Self {
        let mut loaded = Self::new(inputs);
        let result = LoadContext::new(inputs).and_then(|context| {
            loaded.exclusions = Arc::clone(context.exclusions());
            load(&context, &mut loaded)
        });
        loaded.diagnostics.extend(result.err());
        loaded
    }

    /// Creates an empty result with the path arguments already recorded in `files`.
    fn new(inputs: &Inputs) -> Self {
        let sources = inputs.proposed.iter().chain(&inputs.against);
        let paths = sources.filter_map(Source::path).map(Path::to_owned);
        Self {
            files: paths.collect(),
            ..Self::default()
        }
    }

    pub(super) fn record_files(&mut self, versions: &[Input]) {
        for input in versions {
            self.files.extend(input.paths());
        }
    }
}
