//! A proposed file or directory that is compared with its own earlier versions in git.
//!
//! That is what `git:REF` without a path means, and what happens without `--against`.

use std::collections::BTreeSet;
use std::path::Path;

use crate::lang::Language;
use crate::model::Result;
use crate::source::context::LoadContext;
use crate::source::request::Source;
use crate::source::tracked::TrackedPath;
use crate::vfs::Snapshot;

/// A proposed path, and the commits that it is compared with.
pub struct FollowedPath {
    /// Where it is now.
    pub new: TrackedPath,
    /// Oldest first.
    pub snapshots: Vec<Snapshot>,
}

impl FollowedPath {
    /// Finds a source in git, and the commits that the revisions in `against` name.
    pub fn find(context: &LoadContext<'_>, source: &Source, against: &[Source]) -> Result<Self> {
        let mut followed = Self {
            new: TrackedPath::find(source, &context.repositories)?,
            snapshots: Vec::new(),
        };
        for revision in against.iter().filter_map(Source::bare_revision) {
            let commits = followed.new.history(revision)?;
            followed.snapshots.extend(commits.snapshots);
        }

        // Git lists the files in the background, because they are needed next.
        if let Some(latest) = followed.snapshots.last()
            && source.path().is_some_and(Path::is_dir)
        {
            latest.prefetch();
        }
        Ok(followed)
    }

    /// Returns the languages whose types may have moved to or from this path.
    pub fn languages_to_search(&self) -> Result<Vec<Language>> {
        // A single file may be the schema of a topic. If it has kept its path, that is its earlier
        // version, whatever type it contained.
        if let Some(language) = Language::of(&self.new.path) {
            let has_moved = language.follows_moves()
                && self.was_missing()?
                && self.new.all_files()?.below(&self.new.path).next().is_some();
            return Ok(Vec::from_iter(has_moved.then_some(language)));
        }

        // The diffs come first, because git is listing the files in the background.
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

    /// Whether one of the commits has nothing at this path.
    fn was_missing(&self) -> Result<bool> {
        for old in &self.snapshots {
            if !old.contains(&self.new.path)? {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
