//! Finds changed submodules and symbolic links that lead to schemas, so that they are reported as
//! not compared.
//!
//! A check does not follow them: schemas in submodules belong to other repositories, and those
//! behind links are compared where they really are.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::HashSet;

use super::TrackedPath;
use crate::model::{ErrorKind, InputError, OldNew, Result, StatedClaim, with_slashes};
use crate::protobuf::FileSet;
use crate::protobuf::rules::not_compared;
use crate::source::request::Inputs;
use crate::source::system::{MaxSize, disk, is_in_git_directory, is_proto, is_schema};
use crate::source::tree::git::changes::ChangedPath;
use crate::source::tree::git::command::shell_quote;
use crate::source::tree::git::discovery::Repositories;
use crate::source::tree::git::objects::{EntryKind, short_id};
use crate::source::tree::git::repository::Repository;
use crate::source::tree::git::snapshot::Snapshot;

impl TrackedPath {
    /// Reports the submodules and symbolic links that lead to other schemas than they did in `old`.
    /// A check of this path does not compare those schemas, so the user has to be told.
    ///
    /// `files` are the Protobuf files that were read from this path.
    pub fn changed_submodules_and_links(
        &self,
        old: &Snapshot,
        files: &FileSet,
        inputs: &Inputs,
        repositories: &Repositories,
    ) -> Result<Vec<StatedClaim>> {
        let mut changes = Vec::new();
        for changed in old.diff(self.snapshot.as_ref())? {
            let path = Path::new(&changed.path);
            if !changed.involves_link_or_submodule() || self.is_excluded(path, inputs) {
                continue;
            }

            // A checked schema that is a link now must not lead out of the repository.
            if changed.kinds.new == Some(EntryKind::Link)
                && is_schema(path)
                && self.is_ancestor_of(path)
            {
                self.ensure_leads_inside(path)?;
            }

            let still_exists = changed.kinds.new.is_some();
            let change = match changed.kinds.old {
                Some(EntryKind::Submodule) => {
                    self.submodule_change(&changed, files, repositories)?
                }
                Some(EntryKind::Link) if still_exists && self.is_ancestor_of(path) => {
                    self.link_change(old, path)?
                }
                _ => None,
            };
            if let Some(change) = change {
                changes.push(change.in_file(&self.repository.origin_on_disk(path)));
            }
        }
        Ok(changes)
    }

    /// Fails unless a link leads to something in the repository. The schema that it stands for
    /// would otherwise look as if it were deleted.
    fn ensure_leads_inside(&self, link: &Path) -> Result<()> {
        if self
            .real_path(link)?
            .is_some_and(|target| !is_in_git_directory(&target))
        {
            return Ok(());
        }
        let origin = self.repository.origin_on_disk(link);
        let message = format!(
            "git tracks the symbolic link `{origin}`, which leads to no schema of the repository"
        );
        let help = "replace the link with a file, or leave it out with `--exclude`";
        Err(InputError::new(ErrorKind::Unreadable, &origin, message).help(help))
    }

    /// Describes a changed submodule. Returns `None` if its schemas are known to be the same, or if
    /// they do not matter to the check. They matter if the submodule is in the checked directory,
    /// or if `files` import from it.
    fn submodule_change(
        &self,
        changed: &ChangedPath,
        files: &FileSet,
        repositories: &Repositories,
    ) -> Result<Option<StatedClaim>> {
        let path = &changed.path;
        let Some(submodule) = self.open_submodule(changed, repositories)? else {
            return Ok(self.unavailable_submodule_change(changed, files));
        };

        // In a commit or the index, the new version of the submodule is the commit recorded there.
        // In the work tree, it is the files on disk.
        let mut commits = changed.ids.clone();
        let mut new = Self::whole_work_tree(&submodule);
        if self.snapshot.is_some() {
            new.snapshot = Some(submodule.snapshot(&commits.new)?);
        } else {
            commits.new = submodule.commit_id("HEAD")?.unwrap_or_default();
        }

        let old = submodule.snapshot(&commits.old)?;
        let changed_schemas =
            new.differing_files(&old, MaxSize::default(), |file| is_schema(file))?;
        if changed_schemas.is_empty() {
            return Ok(None);
        }

        let matters = provides_imports(&old, path, files)? || self.is_ancestor_of(Path::new(path));
        if !matters {
            return Ok(None);
        }

        let commits = short_ids(&commits);
        let message = format!("the submodule `{path}` has other schemas now");
        let help = format!(
            "run `protoward check --against git:{}` in it, and accept this change",
            commits.old
        );
        let change = not_compared::change(path, message, help);
        Ok(Some(change.with_content(commits)))
    }

    /// Opens a changed submodule. Returns `None` if it is not checked out, or lacks a commit that
    /// is needed to see what has changed in it.
    fn open_submodule(
        &self,
        changed: &ChangedPath,
        repositories: &Repositories,
    ) -> Result<Option<Rc<Repository>>> {
        let top = self.repository.directory().join(&changed.path);
        let Some(submodule) = repositories.open_at_top(&top)? else {
            return Ok(None);
        };

        if submodule.commit_id(&changed.ids.old)?.is_none() {
            return Ok(None);
        }
        // In the work tree, the new files are on disk.
        let needs_new_commit = self.snapshot.is_some();
        if needs_new_commit && submodule.commit_id(&changed.ids.new)?.is_none() {
            return Ok(None);
        }
        Ok(Some(submodule))
    }

    /// Describes a changed submodule that is not checked out, or lacks one of the two commits.
    /// Returns `None` if it is outside of the checked directory, and `files` cannot be importing
    /// from it.
    fn unavailable_submodule_change(
        &self,
        changed: &ChangedPath,
        files: &FileSet,
    ) -> Option<StatedClaim> {
        let path = &changed.path;
        let submodule = Path::new(path);
        let may_matter =
            self.may_provide_imports(submodule, files) || self.is_ancestor_of(submodule);
        if !may_matter {
            return None;
        }

        let message = format!("the submodule `{path}` may have other schemas now");
        let help = format!("check it out with its history, or leave it out: `--exclude {path}/`");
        let change = not_compared::change(path, message, help);
        Some(change.with_content(short_ids(&changed.ids)))
    }

    /// Whether one of `files` was read from a submodule, or has a missing import that could be in
    /// it.
    fn may_provide_imports(&self, submodule: &Path, files: &FileSet) -> bool {
        let mut imports = files.pool().files.iter().flat_map(|file| &file.imports);
        if imports.any(|import| import.is_missing) {
            return true;
        }

        files
            .origins()
            .filter_map(|origin| self.repository.path_from_top(Path::new(origin.path())))
            .any(|file| file.starts_with(submodule))
    }

    /// Describes a symbolic link that has changed since `old`. Returns `None` if it led to no
    /// schemas, or if the check compares them anyway.
    fn link_change(&self, old: &Snapshot, link: &Path) -> Result<Option<StatedClaim>> {
        let Some(old_target) = old.real_path(link)? else {
            return Ok(None);
        };
        let new_target = self.real_path(link)?;

        if let Some(new_target) = &new_target {
            // If the check reads both targets under the name of the link, it compares them itself.
            let are_both_followed =
                self.follows_link(link, &old_target) && self.follows_link(link, new_target);
            if *new_target == old_target || are_both_followed {
                return Ok(None);
            }
        }

        let old_files = old.all_files()?;
        if !old_files.below(&old_target).any(is_schema) {
            return Ok(None);
        }

        let path = with_slashes(link);
        let argument = shell_quote(self.repository.origin_on_disk(link).path());
        let message = format!("the symbolic link `{path}` leads to other schemas now");
        let help = format!("run `protoward check {argument}`, and accept this change");
        let targets = OldNew {
            old: with_slashes(&old_target),
            new: with_slashes(&new_target.unwrap_or_default()),
        };
        let change = not_compared::change(&path, message, help);
        Ok(Some(change.with_content(targets)))
    }

    /// Whether a check of this directory reads `target` under the name `link`. It does if the link
    /// is named `*.proto`, unless the target is in the directory, and so is read under its own
    /// name.
    fn follows_link(&self, link: &Path, target: &Path) -> bool {
        // A link that was replaced by a regular file is its own target.
        is_proto(link) && (target == link || !self.is_ancestor_of(target))
    }

    /// Resolves the symbolic links of a path in this snapshot or work tree. Returns `None` if it
    /// leads nowhere, or out of the repository.
    fn real_path(&self, path: &Path) -> Result<Option<PathBuf>> {
        if let Some(snapshot) = &self.snapshot {
            return snapshot.real_path(path);
        }
        let on_disk = self.repository.directory().join(path);
        if !self.repository.supports_symlinks()? {
            return Snapshot::of_index(&self.repository)?.real_path(path);
        }
        let on_disk = disk::real(&on_disk)?;
        Ok(on_disk.and_then(|on_disk| self.repository.path_from_top(&on_disk)))
    }

    /// Whether `path` is inside of this directory, and not the directory itself.
    fn is_ancestor_of(&self, path: &Path) -> bool {
        path.starts_with(&self.path) && path != self.path
    }
}

/// Whether `files` import any file of a submodule, which is checked out at `submodule_path`. The
/// files of a submodule import each other, so it is enough that one of them is used.
fn provides_imports(submodule: &Snapshot, submodule_path: &str, files: &FileSet) -> Result<bool> {
    let imports = files.pool().files.iter().flat_map(|file| &file.imports);
    let imported_names: HashSet<&str> = imports.map(|import| &*import.written).collect();

    for file in submodule.all_files()?.paths() {
        // An import can start at any directory: `vendor/api/a.proto`, `api/a.proto` or `a.proto`.
        let path = format!("/{submodule_path}/{file}");
        for (slash, _) in path.match_indices('/') {
            if imported_names.contains(&path[slash + 1..]) {
                return Ok(true);
            }
        }
    }
    Ok(false)
}

/// Shortens the ids of a submodule's commits for a message.
fn short_ids(commits: &OldNew<String>) -> OldNew<String> {
    commits.as_ref().map(|id| short_id(id))
}
