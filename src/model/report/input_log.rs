//! Records the inputs of a run, for `--verbose` and to keep reports from overwriting them.

use std::path::PathBuf;

/// The inputs that a run has read or skipped.
#[derive(Clone, Debug, Default)]
#[non_exhaustive]
pub struct InputLog {
    /// One line per input that was read or skipped, including the reason for skipping.
    pub lines: Vec<String>,
    /// Every path that the run tried to read, on disk or in memory, including imports. Unordered,
    /// and can contain duplicates.
    pub files: Vec<PathBuf>,
}

impl InputLog {
    pub(crate) fn append(&mut self, later: Self) {
        self.lines.extend(later.lines);
        self.files.extend(later.files);
    }
}
