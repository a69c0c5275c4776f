//! A proposed path that is compared against its own git history.
//!
//! This applies to `git:REF` without a path, and is the default without `--against`.

use std::collections::BTreeSet;
use std::path::Path;

use crate::lang::Language;
use crate::model::Result;
use crate::source::context::LoadContext;
use crate::source::request::Source;
use crate::source::tracked::TrackedPath;
use crate::vfs::Snapshot;

/// A proposed path and its baseline commits.
pub struct FollowedPath {
    /// The current location of the proposed path.
    pub new: TrackedPath,
    /// The baseline commits, oldest first.
    pub snapshots: Vec<Snapshot>,
}

impl FollowedPath {
    /// Locates `source` in git and resolves the revisions in `against`.
    pub fn find(context: &LoadContext<'_>, source: &Source, against: &[Source]) -> Result<Self> {
        let mut followed = Self {
            new: TrackedPath::find(source, &context.repositories)?,
            snapshots: Vec::new(),
        };
        for revision in against.iter().filter_map(Source::bare_revision) {
            let commits = followed.new.history(revision)?;
            followed.snapshots.extend(commits.snapshots);
        }

        // The file list is needed next, so start fetching it in the background.
        if let Some(latest) = followed.snapshots.last()
            && source.path().is_some_and(Path::is_dir)
        {
            latest.prefetch();
        }
        Ok(followed)
    }

    /// Returns the languages whose types may have moved to or from this path.
    pub fn languages_to_search(&self) -> Result<Vec<Language>> {
        // A single file may be a topic's schema. If the path already existed, the old file is the
        // baseline regardless of which type it declared.
        if let Some(language) = Language::of(&self.new.path) {
            let has_moved = language.follows_moves()
                && self.was_missing()?
                && self.new.all_files()?.below(&self.new.path).next().is_some();
            return Ok(Vec::from_iter(has_moved.then_some(language)));
        }

        // Run the diffs first, while git lists the files in the background.
        let mut languages = BTreeSet::new();
        for old in &self.snapshots {
            for change in old.diff(self.new.snapshot.as_ref())? {
                let path = Path::new(&change.path);
                if path.starts_with(&self.new.path) {
                    languages.extend(Language::of(path));
                }
            }
        }
        for file in self.new.all_files()?.below(&self.new.path) {
            languages.extend(Language::of(file.as_ref()));
        }

        Ok(languages
            .into_iter()
            .filter(|language| language.follows_moves())
            .collect())
    }

    /// Whether the path is missing from any baseline commit.
    fn was_missing(&self) -> Result<bool> {
        for old in &self.snapshots {
            if !old.contains(&self.new.path)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
