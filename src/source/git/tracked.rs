//! Follows a file or directory through git. A moved schema must not be mistaken for a new one, which always passes.

use std::collections::{BTreeMap, BTreeSet, HashMap};
use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::fetch::is_id;
use super::listing::Listing;
use super::repository::{Repositories, Repository};
use super::revision::{self, or_head};
use super::snapshot::Snapshot;
use crate::model::{ErrorKind, InputError, Result};
use crate::source::argument::{GitPath, Revision, Source};
use crate::source::disk;
use crate::source::inputs::Inputs;
use crate::source::max_size::MaxSize;
use crate::source::paths::{is_proto, is_schema, with_slashes};

/// A file or directory in a repository. It may not exist.
#[derive(Clone)]
pub struct TrackedPath {
    pub repository: Rc<Repository>,
    /// From the top of the repository.
    pub path: PathBuf,
    /// `None` for the work tree.
    pub snapshot: Option<Snapshot>,
    /// The commit that is checked, or `HEAD` for the work tree and the index. An audit has none.
    checked: Option<String>,
}

impl TrackedPath {
    /// Finds a proposed schema. Fails unless the source has a path, and names at most one commit.
    pub fn find(source: &Source, repositories: &Repositories) -> Result<Self> {
        let error = |message: &str| InputError::new(ErrorKind::Usage, &source.origin(), message);
        let (revision, path) = match source {
            Source::Path(path) | Source::Tree(path) => (None, &GitPath::OnDisk(path.clone())),
            Source::Git {
                revision,
                path: Some(path),
                ..
            } => (Some(revision), path),
            _ => {
                return Err(error(
                    "has no path in git: add one to the revision, as in `git:REF:PATH`",
                ));
            }
        };
        let found = Self::in_work_tree(path, Some(source), repositories)?;
        let Some(revision) = revision else {
            return Ok(found);
        };
        match &revision::find(
            &found.repository,
            revision,
            &found.path,
            None,
            &mut Vec::new(),
        )?[..]
        {
            [only] => Ok(Self {
                snapshot: Some(only.clone()),
                ..found
            }),
            all => Err(error(&format!(
                "matches {} versions, but only one can be checked",
                all.len()
            ))),
        }
    }

    /// A path in the work tree, whose versions are compared with `proposed`.
    pub fn in_work_tree(
        path: &GitPath,
        proposed: Option<&Source>,
        repositories: &Repositories,
    ) -> Result<Self> {
        let (repository, path) = repositories.locate(path)?;
        let checked = proposed.map(|source| source.commit().unwrap_or("HEAD").to_owned());
        Ok(Self {
            repository,
            path,
            snapshot: None,
            checked,
        })
    }

    /// The versions that a revision has of it, oldest first.
    pub fn history(&self, revision: &Revision, notices: &mut Vec<String>) -> Result<Vec<Snapshot>> {
        revision::find(
            &self.repository,
            revision,
            &self.path,
            self.checked.as_deref(),
            notices,
        )
    }

    /// The files of its whole snapshot or work tree.
    pub fn all_files(&self) -> Result<Listing> {
        self.repository.files(self.snapshot.as_ref())
    }

    /// Reads any file of its snapshot or work tree.
    pub fn read(&self, file: &Path, max_size: MaxSize) -> Result<Vec<u8>> {
        let on_disk = || disk::read(&self.repository.directory().join(file), max_size);
        self.snapshot
            .as_ref()
            .map_or_else(on_disk, |snapshot| snapshot.read(file, max_size))
    }

    /// The wanted files in the whole repository that were edited, added or deleted since a commit.
    pub fn differing_files(
        &self,
        old: &Snapshot,
        max_size: MaxSize,
        is_wanted: impl Fn(&Path) -> bool,
    ) -> Result<BTreeSet<PathBuf>> {
        let (mut found, left_out) = (BTreeSet::new(), self.repository.left_out_files()?);
        for file in old
            .changed_in(self.snapshot.as_ref())?
            .iter()
            .filter(|it| is_wanted(Path::new(it)))
        {
            // Git also lists files that were only touched. One that cannot be read counts as changed, so its check reports why.
            let is_left_out = self.snapshot.is_none() && left_out.contains(file);
            let (file, index) = (
                Path::new(file),
                is_left_out
                    .then(|| Snapshot::of_index(&self.repository))
                    .transpose()?,
            );
            let text =
                index.map_or_else(|| self.read(file, max_size), |it| it.read(file, max_size));
            if text.is_err() || text.ok() != old.read(file, max_size).ok() {
                found.insert(file.to_owned());
            }
        }
        Ok(found)
    }

    /// Whether `--exclude` matches the path of a file, from the top of the repository or from this directory.
    pub fn is_excluded(&self, file: &Path, inputs: &Inputs) -> bool {
        let mut paths = [Ok(file), file.strip_prefix(&self.path)]
            .into_iter()
            .flatten();
        paths.any(|path| inputs.excludes_path(&with_slashes(path)))
    }

    /// Its path in each snapshot. That stays the same where it did not exist.
    pub fn old_paths(&self, snapshots: &[Snapshot]) -> Result<Vec<PathBuf>> {
        let mut paths = vec![self.path.clone(); snapshots.len()];
        let mut known = self.path.clone();
        for (snapshot, path) in snapshots.iter().zip(&mut paths).rev() {
            if !snapshot.exists(&known)? {
                let renames = snapshot.renames(self.snapshot.as_ref())?;
                let Some(found) = find_rename(&renames, &self.path) else {
                    break;
                };
                known = found;
            }
            path.clone_from(&known);
        }
        Ok(paths)
    }

    /// The help if a source was moved away from here since a revision. It must not count as deleted, which can pass.
    pub fn help_if_moved_away(&self, revision: &Revision) -> Result<Option<String>> {
        let Some(old) = self.history(revision, &mut Vec::new())?.pop() else {
            return Ok(None);
        };
        let renames = old.renames(self.snapshot.as_ref())?;
        let moved = renames
            .iter()
            .find(|[from, to]| is_proto(from) && is_proto(to) && from.starts_with(&self.path));
        Ok(moved.map(|[from, to]| {
            format!(
                "check `{}`, where `{}` was moved",
                to.display(),
                from.display()
            )
        }))
    }

    /// A notice if a source may have been moved into this directory, whose old version lacks it.
    pub fn notice_if_moved_into(&self, old: &Snapshot) -> Result<Option<String>> {
        let (directory, new) = (&self.path, self.snapshot.as_ref());
        if directory.as_os_str().is_empty() || !old.is_dir(directory)? {
            return Ok(None);
        }
        let changed = old.diff(new)?;
        let (files, mut deleted) = (changed.iter().map(|it| Path::new(&it.path)), HashMap::new());
        for file in files.filter(|it| is_proto(it) && !it.starts_with(directory)) {
            if new.map_or_else(
                || old.repository.work_tree_lacks(file),
                |new| Ok(!new.exists(file)?),
            )? {
                deleted.insert(file.file_name(), file.display());
            }
        }
        for file in self.all_files()?.below(directory) {
            if let Some(deleted) = deleted.get(&Path::new(file).file_name())
                && !old.exists(Path::new(file))?
            {
                let help = "to compare moved files, check a directory that contains both";
                return Ok(Some(format!(
                    "`{file}` is new, and `{deleted}` was deleted: {help}"
                )));
            }
        }
        Ok(None)
    }

    /// A notice if the latest version in a revision turns out to be the checked commit, which always passes.
    pub fn notice_if_compared_with_itself(
        &self,
        revision: &Revision,
        latest: &Snapshot,
    ) -> Result<Option<String>> {
        let Self {
            repository,
            checked: Some(checked),
            ..
        } = self
        else {
            return Ok(None);
        };
        let may_surprise = match revision {
            Revision::Commit(name) | Revision::MergeBase(name, _) => {
                repository.environment.is_ci() && or_head(name) != "HEAD" && !is_id(name)
            }
            _ => matches!(revision, Revision::Tags { .. }),
        };
        let is_same = may_surprise
            && repository.commit(&latest.name)? == repository.commit(checked)?
            && !latest
                .diff(self.snapshot.as_ref())?
                .iter()
                .any(|it| is_schema(&it.path));
        let help = "name an earlier commit or release, or let CI find it without `--against`";
        let name = &latest.name;
        Ok(is_same.then(|| {
            format!("`{name}` is the checked commit, so it is compared with itself: {help}")
        }))
    }
}

/// The old path of a file, or the old directory that most files of a directory came from.
fn find_rename(renames: &[[PathBuf; 2]], path: &Path) -> Option<PathBuf> {
    let mut counts = BTreeMap::new();
    for [old, new] in renames {
        if new == path {
            return Some(old.clone());
        }
        // Only the folders in between must be the same. The file itself may have a new name.
        if let Some(folders) = new.strip_prefix(path).ok().and_then(Path::parent)
            && let Some(old_folder) = old.parent().filter(|old| old.ends_with(folders))
            && let Some(old_path) = old_folder.ancestors().nth(folders.components().count())
        {
            *counts.entry(old_path).or_insert(0) += 1;
        }
    }
    counts
        .into_iter()
        .max_by_key(|(_, count)| *count)
        .map(|(old_path, _)| old_path.to_owned())
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn renames() {
        let renames = [
            ["p/a.proto", "q/b.proto"],
            ["p/x/c.proto", "q/x/c.proto"],
            ["o/d.proto", "q/d.proto"],
        ];
        let renames = renames.map(|paths| paths.map(PathBuf::from));
        for (path, expected) in [
            ("q/b.proto", Some("p/a.proto")),
            ("q", Some("p")),
            ("q/x", Some("p/x")),
            ("r", None),
        ] {
            assert_eq!(
                find_rename(&renames, Path::new(path)),
                expected.map(PathBuf::from),
                "{path}"
            );
        }
    }
}
