//! Reports changed submodules and symlinks that point to schemas as not compared.
//!
//! Checks don't follow either. Schemas in submodules belong to other repositories, and symlink
//! targets are compared at their real location.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::HashSet;

use super::TrackedPath;
use crate::lang::{Dependency, Schemas, SetContents, is_schema};
use crate::model::rules::not_compared;
use crate::model::{
    ErrorKind, FileViolation, InputError, OldNew, Result, SourceFile, with_slashes,
};
use crate::source::context::LoadContext;
use crate::vfs::{
    ChangedPath, EntryKind, MaxSize, Repositories, Repository, Snapshot, disk, is_in_git_directory,
    shell_quote, short_id,
};

impl TrackedPath {
    /// Reports submodules and symlinks whose schemas changed since `old`, because a check of this
    /// path does not compare them.
    ///
    /// `schemas` are the schemas loaded from this path.
    pub fn changed_submodules_and_symlinks(
        &self,
        old: &Snapshot,
        schemas: Option<&Schemas>,
        context: &LoadContext<'_>,
    ) -> Result<Vec<FileViolation>> {
        let schemas = schemas.cloned().unwrap_or_default();
        let mut changes = Vec::new();
        for changed in old.diff(self.snapshot.as_ref())? {
            let path = Path::new(&changed.path);
            if !changed.involves_symlink_or_submodule()
                || self.is_excluded(path, context.exclusions())
            {
                continue;
            }

            // A checked schema that is now a symlink must not point outside the repository.
            if changed.kinds.new == Some(EntryKind::Symlink)
                && is_schema(path)
                && self.is_ancestor_of(path)
            {
                self.ensure_leads_inside(path)?;
            }

            let still_exists = changed.kinds.new.is_some();
            let change = match changed.kinds.old {
                Some(EntryKind::Submodule) => {
                    self.submodule_change(&changed, &schemas, &context.repositories)?
                }
                Some(EntryKind::Symlink) if still_exists && self.is_ancestor_of(path) => {
                    self.symlink_change(old, path)?
                }
                _ => None,
            };
            if let Some(change) = change {
                changes.push(change.in_file(&self.repository.origin_on_disk(path)));
            }
        }
        Ok(changes)
    }

    /// Fails unless `symlink` resolves to a path inside the repository. The schema would otherwise
    /// appear to be deleted.
    fn ensure_leads_inside(&self, symlink: &Path) -> Result<()> {
        if self
            .real_path(symlink)?
            .is_some_and(|target| !is_in_git_directory(&target))
        {
            return Ok(());
        }
        let origin = self.repository.origin_on_disk(symlink);
        let message =
            format!("tracked symlink `{origin}` does not point to a schema in the repository");
        let help = "replace the symlink with a file, or skip it with `--exclude`";
        Err(InputError::new(ErrorKind::Unreadable, &origin, message).help(help))
    }

    /// Describes a changed submodule. Returns `None` if its schemas are known to be unchanged, or
    /// if it is neither in the checked directory nor imported by `schemas`.
    fn submodule_change(
        &self,
        changed: &ChangedPath,
        schemas: &Schemas,
        repositories: &Repositories,
    ) -> Result<Option<FileViolation>> {
        let path = &changed.path;
        let Some(submodule) = self.open_submodule(changed, repositories)? else {
            return Ok(self.unavailable_submodule_change(changed, schemas));
        };

        // For a commit or the index, use the recorded submodule commit. For the working tree, use
        // the files on disk.
        let mut commits = changed.ids.clone();
        let mut new = Self::whole_work_tree(&submodule);
        if self.snapshot.is_some() {
            new.snapshot = Some(submodule.snapshot(&commits.new)?);
        } else {
            commits.new = submodule.commit_id("HEAD")?.unwrap_or_default();
        }

        let old = submodule.snapshot(&commits.old)?;
        let changed_schemas = new.differing_files(&old, MaxSize::default(), is_schema)?;
        if changed_schemas.is_empty() {
            return Ok(None);
        }

        let imports = imports_from(&old, path, schemas)?;
        let matters = !imports.is_empty() || self.is_ancestor_of(Path::new(path));
        if !matters {
            return Ok(None);
        }

        let commits = short_ids(&commits);
        let message = format!("schemas changed in submodule `{path}`");
        let help = format!(
            "run `protoward check --against git:{}` in the submodule, then accept this change",
            commits.old
        );
        let change = not_compared::change(path, message, help);
        Ok(Some(
            change
                .with_content(commits)
                .affecting(self.unless_imported(path, &imports)),
        ))
    }

    /// Opens a changed submodule. Returns `None` if it is not checked out or a commit needed for
    /// the diff is missing.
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
        // The working tree already has the new files on disk.
        let needs_new_commit = self.snapshot.is_some();
        if needs_new_commit && submodule.commit_id(&changed.ids.new)?.is_none() {
            return Ok(None);
        }
        Ok(Some(submodule))
    }

    /// Describes a changed submodule that is not checked out or is missing either commit. Returns
    /// `None` if it is outside the checked directory and `schemas` cannot depend on it.
    fn unavailable_submodule_change(
        &self,
        changed: &ChangedPath,
        schemas: &Schemas,
    ) -> Option<FileViolation> {
        let path = &changed.path;
        let submodule = Path::new(path);
        let is_read = self.reads_from(submodule, schemas);
        let mut imports: Vec<_> = schemas
            .contents()
            .flat_map(SetContents::dependencies)
            .collect();
        imports.retain(|import| import.is_missing);
        let may_matter = is_read || !imports.is_empty() || self.is_ancestor_of(submodule);
        if !may_matter {
            return None;
        }

        let message = format!("schemas may have changed in submodule `{path}`");
        let help = format!("check out the submodule with its history, or pass `--exclude {path}/`");
        let change = not_compared::change(path, message, help);
        let affected = if is_read {
            None
        } else {
            self.unless_imported(path, &imports)
        };
        Some(
            change
                .with_content(short_ids(&changed.ids))
                .affecting(affected),
        )
    }

    /// Whether any file in `schemas` was read from `submodule`.
    fn reads_from(&self, submodule: &Path, schemas: &Schemas) -> bool {
        schemas
            .contents()
            .flat_map(SetContents::file_origins)
            .filter_map(|origin| self.repository.path_from_top(Path::new(origin.path())))
            .any(|file| file.starts_with(submodule))
    }

    /// Returns the submodule's directory as the only file affected by its change. Returns `None` if
    /// non-test files import from the submodule.
    fn unless_imported(&self, submodule: &str, imports: &[Dependency<'_>]) -> Option<SourceFile> {
        let relative = Path::new(submodule)
            .strip_prefix(&self.path)
            .unwrap_or(submodule.as_ref());
        let is_unused = imports.iter().all(|import| import.is_from_tests);
        is_unused.then(|| SourceFile::new(format!("{}/", with_slashes(relative)), ""))
    }

    /// Describes a symlink that changed since `old`. Returns `None` if its old target contained no
    /// schemas or the check already compares them.
    fn symlink_change(&self, old: &Snapshot, symlink: &Path) -> Result<Option<FileViolation>> {
        let Some(old_target) = old.real_path(symlink)? else {
            return Ok(None);
        };
        let new_target = self.real_path(symlink)?;

        if let Some(new_target) = &new_target {
            // If the check reads both the old and the new target through the symlink, it already
            // compares them.
            let are_both_followed = self.follows_symlink(symlink, &old_target)
                && self.follows_symlink(symlink, new_target);
            if *new_target == old_target || are_both_followed {
                return Ok(None);
            }
        }

        let old_files = old.all_files()?;
        if !old_files
            .below(&old_target)
            .any(|file| is_schema(file.as_ref()))
        {
            return Ok(None);
        }

        let path = with_slashes(symlink);
        let argument = shell_quote(self.repository.origin_on_disk(symlink).path());
        let message = format!("symlink `{path}` now points to different schemas");
        let help = format!("run `protoward check {argument}`, then accept this change");
        let targets = OldNew {
            old: with_slashes(&old_target),
            new: with_slashes(&new_target.unwrap_or_default()),
        };
        let change = not_compared::change(&path, message, help);
        Ok(Some(change.with_content(targets)))
    }

    /// Whether a check of this directory reads `target` through `symlink`. The symlink must have a
    /// schema extension and point outside the directory, since targets inside it are read under
    /// their own name.
    fn follows_symlink(&self, symlink: &Path, target: &Path) -> bool {
        // A symlink that was replaced by a regular file is its own target.
        is_schema(symlink) && (target == symlink || !self.is_ancestor_of(target))
    }

    /// Resolves symlinks within this snapshot or working tree. Returns `None` if the target is
    /// missing or outside the repository.
    pub(super) fn real_path(&self, path: &Path) -> Result<Option<PathBuf>> {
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

    /// Whether `path` is strictly below this directory.
    fn is_ancestor_of(&self, path: &Path) -> bool {
        path.starts_with(&self.path) && path != self.path
    }
}

/// Returns the imports that may resolve to a file in the submodule at `submodule_path`.
fn imports_from<'s>(
    submodule: &Snapshot,
    submodule_path: &str,
    schemas: &'s Schemas,
) -> Result<Vec<Dependency<'s>>> {
    // An import can be relative to any directory: `vendor/api/a.proto`, `api/a.proto` or `a.proto`.
    let mut names = HashSet::default();
    for file in submodule
        .all_files()?
        .paths()
        .filter(|file| is_schema(file.as_ref()))
    {
        let path = format!("/{submodule_path}/{file}");
        names.extend(
            path.match_indices('/')
                .map(|(slash, _)| path[slash + 1..].to_owned()),
        );
    }

    let imports = schemas.contents().flat_map(SetContents::dependencies);
    Ok(imports
        .filter(|import| import.path.is_none_or(|path| names.contains(path)))
        .collect())
}

fn short_ids(commits: &OldNew<String>) -> OldNew<String> {
    commits.as_ref().map(|id| short_id(id))
}
