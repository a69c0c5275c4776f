//! Everything that was read for one subject.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use crate::model::{InputError, Version};
use crate::source::history::{Decisions, History, Input};
use crate::source::request::{Inputs, Source};

/// Everything that was read for one subject.
#[derive(Debug, Default)]
pub struct Loaded {
    /// One for each proposed schema. There may be none without an error: if no Avro type has
    /// changed, or if a hook runs in a repository without schemas.
    pub histories: Vec<History>,
    /// The files in `.protoward/` that apply to the histories.
    pub decisions: Decisions,
    /// In an audit, the versions that the user named, oldest first. A history may lack some.
    pub versions: Vec<Arc<Version>>,
    /// Errors that belong to no history.
    pub errors: Vec<InputError>,
    /// Sentences that belong to no history.
    pub notices: Vec<String>,
    /// What was read and skipped, for `--verbose`.
    pub log: Vec<String>,
    /// The files and directories on disk that were read or tried, including imports.
    pub files: Vec<PathBuf>,
}

impl Loaded {
    /// Starts with nothing read. The files that the user named already count as inputs.
    pub(super) fn new(inputs: &Inputs) -> Self {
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
