//! Tells which files make up a saved version.

use std::path::PathBuf;

use super::job::{Job, PlannedVersion, VersionRole, VersionSource};
use crate::vfs::{TreePath, path_below};

/// A version of a job that is stored beside the sources, and not in a commit or a registry.
pub struct SavedVersion<'j> {
    /// The position among the job's versions.
    pub index: usize,
    pub planned: &'j PlannedVersion,
    /// The file or directory with everything that was saved. For `released/shop/order.proto` against
    /// `proto/shop/order.proto`, that is `released`.
    pub files: TreePath,
    /// The [location](TreePath::location) of the `files`.
    pub location: PathBuf,
    /// Whether the version is an entry of a history directory.
    pub is_in_history: bool,
    /// The directory that corresponds to the `files` on the proposed side.
    proposed_directory: Option<PathBuf>,
}

impl SavedVersion<'_> {
    /// Returns the version's own path, and where it would have its copies of the `imported` files of the proposed
    /// version. An export of the whole repository has its sibling modules there. The paths are relative to the `files`.
    pub fn counterparts(&self, imported: &[PathBuf]) -> Vec<PathBuf> {
        let place = self.planned.source.place().map(TreePath::location);
        let version = place.and_then(|place| path_below(&self.location, &place));
        let copies = imported
            .iter()
            .filter_map(|file| path_below(self.proposed_directory.as_ref()?, file));
        version.into_iter().chain(copies).collect()
    }
}

impl Job {
    /// Returns the saved versions, oldest first.
    pub fn saved_versions(&self) -> Vec<SavedVersion<'_>> {
        let proposed = self.proposed().and_then(|version| version.source.place());
        let mut saved = Vec::new();
        for (index, planned) in self.versions.iter().enumerate() {
            let (VersionSource::File(place) | VersionSource::Directory(place)) = &planned.source
            else {
                continue;
            };
            let is_in_history = self.ordered_by.is_some()
                || planned.is_history_directory
                || planned.version.number.is_some();
            // An audit can end with the live sources.
            let is_live = planned.role == VersionRole::Proposed
                || (index + 1 == self.versions.len() && !is_in_history);
            if is_live || !place.tree.is_disk_or_index() {
                continue;
            }

            let files = match proposed {
                Some(proposed) if !is_in_history => without_shared_ending(place, proposed),
                _ => place.clone(),
            };
            let depth = place.location().iter().count() - files.location().iter().count();
            let proposed_directory = proposed
                .and_then(|place| Some(place.location().ancestors().nth(depth)?.to_owned()));
            // A lone file outside the repository keeps the files beside it, which no commit has.
            // Loading the version reports an error of this lookup.
            let is_lone =
                files.tree.root_around(&files.path).is_none() && files.is_dir() == Ok(false);
            let files = match files.path.parent() {
                Some(parent) if is_lone && !is_in_history => files.tree.at(parent),
                _ => files,
            };
            let location = files.location();
            saved.push(SavedVersion {
                index,
                planned,
                files,
                location,
                is_in_history,
                proposed_directory,
            });
        }
        saved
    }
}

/// Drops the names at the end of `saved` that `proposed` has too, as long as the rest does not contain `proposed`.
fn without_shared_ending(saved: &TreePath, proposed: &TreePath) -> TreePath {
    let proposed = proposed.location();
    let mut saved = saved.clone();
    for name in proposed.iter().rev() {
        let parent = saved.path.parent().map(|parent| saved.tree.at(parent));
        match parent {
            Some(parent)
                if saved.path.file_name() == Some(name)
                    && !proposed.starts_with(parent.location()) =>
            {
                saved = parent;
            }
            _ => break,
        }
    }
    saved
}
