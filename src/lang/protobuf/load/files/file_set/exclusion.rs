//! Applies the user's exclusions to a loaded set. An excluded file stays in the pool, because others may import it.

use super::FileSet;
use crate::compiler::schema::FileId;
use crate::model::{Exclusions, SavedCopy};
use crate::vfs::without_dots;

impl FileSet {
    /// Demotes excluded files to imports. Also discards the errors of files excluded by name or
    /// repository path.
    #[must_use]
    pub fn excluding(mut self, exclusions: &Exclusions) -> Self {
        let in_set = (!self.has_sources()).then(|| exclusions.in_set());
        let exclusions = in_set.as_ref().unwrap_or(exclusions);
        let prefix = &self.prefix;
        let from_top =
            |name: &str| without_dots(format!("{prefix}{name}").as_ref()).unwrap_or_default();
        let saved_copy = |name: &str| exclusions.saved_copy(&from_top(name));
        let is_excluded_copy = |name: &str| saved_copy(name) == Some(SavedCopy::Excluded);
        let has_excluded_path = |name: &str| exclusions.excludes_entry(name, || from_top(name));
        self.broken
            .retain(|file| !has_excluded_path(&file.name) && !is_excluded_copy(&file.name));

        for id in self.pool.file_ids() {
            let file = &self.pool[id];
            let is_foreign = exclusions.is_foreign(&file.name, || from_top(&file.name));
            if is_foreign {
                self.foreign.insert(id);
            }
            let matches_pattern = !is_foreign
                && (has_excluded_path(&file.name) || exclusions.excludes_namespace(&file.package));
            if matches_pattern || saved_copy(&file.name).is_some() {
                self.retired.insert(id);
            }
            if !matches_pattern && !is_foreign && !is_excluded_copy(&file.name) {
                continue;
            }
            self.excluded.insert(id);
            if self.is_own[id.index()] {
                self.is_own[id.index()] = false;
                self.excluded_own_count += usize::from(matches_pattern);
            }
        }
        self.own_files.retain(|id| self.is_own[id.index()]);
        self
    }

    /// Returns the number of excluded input files, including any that were never read.
    pub fn excluded_count(&self) -> usize {
        self.excluded_own_count + self.selection.unwrap_or_default().unread_excluded
    }

    pub fn is_foreign(&self, file: FileId) -> bool {
        self.foreign.contains(&file)
    }

    /// Whether `file` is excluded. Also applies to imports.
    pub fn is_excluded(&self, file: FileId) -> bool {
        self.excluded.contains(&file)
    }
}
