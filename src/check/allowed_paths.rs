//! Matches a path against all `[[allow]]` entries at once.

use std::path::Path;

use crate::model::{AllowEntry, ErrorKind, InputError, PathPatterns, Result};

/// The compiled `path` patterns of a subject's allow entries.
#[derive(Default)]
pub struct AllowedPaths {
    patterns: PathPatterns,
    /// For each pattern, the index of its entry.
    owners: Vec<usize>,
}

impl AllowedPaths {
    /// Fails if a pattern is invalid, or if all together are too large to compile.
    pub fn new(entries: &[AllowEntry]) -> Result<Self> {
        let mut owners = Vec::new();
        for (index, entry) in entries.iter().enumerate() {
            owners.extend(entry.paths.iter().map(|_| index));
        }

        let patterns =
            PathPatterns::new(entries.iter().flat_map(|entry| &entry.paths)).map_err(|error| {
                let message = format!("cannot compile the paths in `[[allow]]`: {error}");
                InputError::new(ErrorKind::Config, &Path::new(".").into(), message)
                    .help("use fewer or simpler patterns")
            })?;
        Ok(Self { patterns, owners })
    }

    /// Returns the indices of the entries that match `path`, possibly with duplicates.
    pub fn entries_matching(&self, path: &str) -> impl Iterator<Item = usize> {
        self.patterns
            .matching(path)
            .map(|pattern| self.owners[pattern])
    }
}
