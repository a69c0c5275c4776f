//! Everything that was read for one subject.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::model::{Diagnostics, Exclusions, Result};
use crate::source::context::LoadContext;
use crate::source::history::{AcceptFiles, History, Input};
use crate::source::request::{Inputs, Source};

/// Everything that was read for one subject.
#[derive(Debug, Default)]
pub struct Loaded {
    /// One for each proposed schema. There may be none without an error: if
    /// a hook runs in a repository without schemas.
    pub histories: Vec<History>,
    /// The files in `.protoward/` that apply to the histories.
    pub accept_files: AcceptFiles,
    pub exclusions: Arc<Exclusions>,
    /// Diagnostics that belong to no history.
    pub diagnostics: Diagnostics,
    /// What was read and skipped, for `--verbose`.
    pub log: Vec<String>,
    /// The files and directories on disk that were read or tried, including imports.
    pub files: Vec<PathBuf>,
}

impl Loaded {
    /// Runs `load` with a new context, and records its error.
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

    /// Starts with nothing read. The files that the user named already count as inputs.
    fn new(inputs: &Inputs) -> Self {
        let sources = inputs.proposed.iter().chain(&inputs.against);
        let paths = sources.filter_map(Source::path).map(Path::to_owned);
        Self {
            files: paths.collect(),
            ..Self::default()
        }
    }

    /// Notes which files were read for some versions.
    pub(super) fn record_files(&mut self, versions: &[Input]) {
        for input in versions {
            self.files.extend(input.paths());
        }
    }
}
