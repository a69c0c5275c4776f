//! Tells whether a file belongs to another version than the input.
//!
//! The fallback search can find the copy of an import in a saved release. That only affects notes and help,
//! never how an import resolves.

use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::ImportResolver;
use crate::lang::protobuf::load::tree::TreePlace;
use crate::model::with_slashes;

impl ImportResolver<'_> {
    /// Whether `file` is a saved copy, or belongs to a version that the input is compared with.
    pub(super) fn is_in_other_version(&self, file: &TreePlace) -> bool {
        let is_compared = |path: &Path| self.compared_roots.iter().any(|root| root == path);
        let root_around = |place| self.innermost_directory(place, is_compared);
        let own_root = self.root.as_ref().and_then(root_around);
        let exclusions = &self.loader.options.exclusions;
        exclusions.is_saved_copy(Path::new(&*file.path))
            || root_around(file).is_some_and(|root| Some(root) != own_root)
    }

    /// Whether `file` belongs to an earlier version, or to a release before one. In a check against
    /// `release-1.1`, the fallback prefers the copy in `release-1.0`, which is just as stale.
    ///
    /// A root that contains `importer` or this version does not count: that of an `old.proto` at the top of a
    /// repository has the live files, too.
    pub(super) fn is_in_earlier_version(&self, file: &TreePlace, importer: &TreePlace) -> bool {
        let own_root = match &self.root {
            Some(root) if !self.earlier_roots.is_empty() => root,
            _ => return false,
        };
        let is_earlier = |directory: &Path| {
            let release = ReleasePath::new(directory);
            self.earlier_roots
                .iter()
                .any(|root| release.is_at_or_before(root))
        };
        let Some(root) = self.innermost_directory(file, is_earlier) else {
            return false;
        };
        !self.location(importer).starts_with(&root) && !self.location(own_root).starts_with(&root)
    }

    /// Returns the location of the innermost directory at or around `place` that `is_root`.
    fn innermost_directory(
        &self,
        place: &TreePlace,
        is_root: impl Fn(&Path) -> bool,
    ) -> Option<PathBuf> {
        let location = self.location(place);
        location
            .ancestors()
            .find(|path| is_root(path))
            .map(Path::to_owned)
    }
}

/// A path, split into what a series of releases has in common, and what orders them.
pub(super) struct ReleasePath {
    /// The path with a `0` for each number: `release-0.0`. Removing the numbers would make `proto3` match `proto`.
    pattern: String,
    numbers: Vec<u64>,
}

impl ReleasePath {
    pub(super) fn new(path: &Path) -> Self {
        let mut pattern = String::new();
        let mut numbers = Vec::new();
        let text = with_slashes(path.components().as_path());
        for (is_number, run) in &text.chars().chunk_by(char::is_ascii_digit) {
            if is_number {
                pattern.push('0');
                numbers.push(run.collect::<String>().parse().unwrap_or(u64::MAX));
            } else {
                pattern.extend(run);
            }
        }
        Self { pattern, numbers }
    }

    fn is_at_or_before(&self, other: &Self) -> bool {
        self.pattern == other.pattern && self.numbers <= other.numbers
    }
}
