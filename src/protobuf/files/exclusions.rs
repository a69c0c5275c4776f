//! The files that the user leaves out of a check, with `--exclude` or `exclude` in the settings.

use crate::wording::exclusion_matcher;

/// Patterns for files that count as if they were only imported.
///
/// A pattern with a `/` is a path. Any other is a package, and includes its subpackages. In both,
/// `*` matches any text.
#[derive(Clone, Copy, Debug)]
pub struct Exclusions<'p>(pub &'p [String]);

impl Exclusions<'_> {
    /// Whether a pattern matches a path.
    pub fn has_path(self, path: &str) -> bool {
        let mut patterns = self.0.iter().filter(|pattern| pattern.contains('/'));
        patterns.any(|pattern| exclusion_matcher(pattern)(path))
    }

    /// Whether a pattern matches a package.
    pub fn has_package(self, package: &str) -> bool {
        let mut patterns = self.0.iter().filter(|pattern| !pattern.contains('/'));
        patterns.any(|pattern| exclusion_matcher(pattern)(package))
    }
}
