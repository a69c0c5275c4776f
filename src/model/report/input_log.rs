//! Records the inputs of a run, for `--verbose` and to keep reports from overwriting them.

use std::path::PathBuf;

/// The inputs that a run has read or skipped.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct InputLog {
    /// One line for each input that was read, or skipped and why.
    pub lines: Vec<String>,
    /// The paths of all files that were read or tried, on disk or in memory, including imports.
    /// They have no order, and may repeat.
    pub files: Vec<PathBuf>,
}

impl InputLog {
    pub(crate) fn append(&mut self, later: Self) {
        self.lines.extend(later.lines);
        self.files.extend(later.files);
    }
}
