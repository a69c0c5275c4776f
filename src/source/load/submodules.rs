//! Reports changed submodules, if they contain schemas.
//!
//! Those belong to other repositories, so checks do not compare them. Whether a submodule matters
//! depends on the imports, and is only known after loading.

use std::path::{Path, PathBuf};

use foldhash::HashSet;

use crate::history::LoadedVersion;
use crate::lang::{Dependency, Schemas, SetContents, is_schema};
use crate::model::rules::not_compared;
use crate::model::{FileViolation, OldNew, Result, SourceFile, with_slashes};
use crate::source::context::LoadContext;
use crate::source::plan::ChangeScope;
use crate::vfs::{ChangedPath, Snapshot, TrackedPath, short_id};

/// Reports the submodules among `changes` that may affect the `loaded` version.
pub(super) fn changed(
    context: &LoadContext<'_>,
    changes: &ChangeScope,
    loaded: &LoadedVersion,
) -> Result<Vec<FileViolation>> {
    let ChangeScope { diff, checked } = changes;
    let root = &diff.roots.new;
    let has_submodules = diff.files.links.iter().any(ChangedPath::was_submodule);
    let Some(new) = root.tree.track(&root.path)?.filter(|_| has_submodules) else {
        return Ok(Vec::new());
    };
    let superproject = Superproject {
        linked: symlink_targets(&new, checked)?,
        new,
        checked,
    };
    let schemas = loaded.schemas().cloned().unwrap_or_default();

    let mut violations = Vec::new();
    for changed in &diff.files.links {
        let path = Path::new(&changed.path);
        if changed.was_submodule()
            && !context.exclusions().has_file(path, checked)
            && let Some(violation) = superproject.submodule_change(changed, &schemas)?
        {
            violations.push(violation.in_file(&superproject.new.repository.origin_on_disk(path)));
        }
    }
    Ok(violations)
}

/// The new state of the repository that contains the submodules, and the checked path in it.
struct Superproject<'a> {
    new: TrackedPath,
    checked: &'a Path,
    /// The targets of the symlinks below `checked`.
    linked: Vec<PathBuf>,
}

impl Superproject<'_> {
    /// Describes a changed submodule. Returns `None` if its schemas are known to be unchanged, or
    /// if it is neither in the checked directory nor imported by `schemas`.
    fn submodule_change(
        &self,
        changed: &ChangedPath,
        schemas: &Schemas,
    ) -> Result<Option<FileViolation>> {
        let path = &changed.path;
        let new = match self.new.submodule(path, &changed.ids.new)? {
            Some(new) if new.repository.commit_id(&changed.ids.old)?.is_some() => new,
            _ => return Ok(self.unavailable_submodule_change(changed, schemas)),
        };

        let commits = OldNew {
            old: changed.ids.old.clone(),
            new: new.commit_id()?.unwrap_or_default(),
        };
        let old = new.repository.snapshot(&commits.old)?;
        if !new.diff_since(&old)?.changes_schemas() {
            return Ok(None);
        }

        let imports = imports_from(&old, path, schemas)?;
        let matters = !imports.is_empty() || self.is_checked(Path::new(path));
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
        let may_matter = is_read || !imports.is_empty() || self.is_checked(submodule);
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
            .filter_map(|origin| self.new.repository.path_from_top(Path::new(origin.path())))
            .any(|file| file.starts_with(submodule))
    }

    /// Returns the submodule's directory as the only file affected by its change. Returns `None` if
    /// non-test files import from the submodule.
    fn unless_imported(&self, submodule: &str, imports: &[Dependency<'_>]) -> Option<SourceFile> {
        let relative = Path::new(submodule)
            .strip_prefix(self.checked)
            .unwrap_or(submodule.as_ref());
        let is_unused = imports.iter().all(|import| import.is_from_tests);
        is_unused.then(|| SourceFile::new(format!("{}/", with_slashes(relative)), ""))
    }

    /// Whether a submodule is strictly below the checked directory, or a symlink in there leads into it.
    fn is_checked(&self, submodule: &Path) -> bool {
        let is_below = submodule.starts_with(self.checked) && submodule != self.checked;
        is_below
            || self
                .linked
                .iter()
                .any(|target| target.starts_with(submodule))
    }
}

/// Returns where the symlinks below `checked` lead. Only the disk can resolve a path into a submodule.
fn symlink_targets(repository: &TrackedPath, checked: &Path) -> Result<Vec<PathBuf>> {
    let top = repository.top();
    let mut targets = Vec::new();
    for symlink in repository.index()?.files.directory_symlinks() {
        if Path::new(&symlink.path).starts_with(checked) {
            let on_disk = top
                .tree
                .workspace()
                .disk()
                .at(top.join(&symlink.path).location());
            let real = on_disk.locations().pop();
            targets.extend(real.and_then(|real| repository.repository.path_from_top(&real)));
        }
    }
    Ok(targets)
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
