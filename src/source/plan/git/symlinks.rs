//! Finds the changed symlinks that cannot be compared as copies of their targets.
//!
//! The schemas behind them would seem to be deleted or new copies, and neither fails a check.

use std::path::Path;
use std::sync::Arc;

use crate::lang::is_schema;
use crate::model::rules::not_compared;
use crate::model::{ErrorKind, FileViolation, InputError, OldNew, Origin, Result};
use crate::source::arguments::Source;
use crate::source::context::LoadContext;
use crate::source::plan::job::ChangeScope;
use crate::source::project::place_of;
use crate::vfs::{FileIndex, IndexedSymlink, TrackedPath, TreeDiff};

/// Fails if a symlink to a schema has lost its target, or if a new one has none.
pub fn ensure_targets_exist(context: &LoadContext<'_>, scope: &ChangeScope) -> Result<()> {
    let symlinks = Symlinks::new(&scope.diff)?;
    for symlink in symlinks.new.symlinks() {
        // Loading reports the checked path itself.
        let is_inside = scope.checked != Path::new(&symlink.path);
        if symlinks.is_broken(symlink) && is_inside && is_checked(context, scope, symlink) {
            let origin = symlinks.origin(symlink);
            let message =
                format!("tracked symlink `{origin}` does not point to a schema in the repository");
            let help = "correct or delete the symlink, or skip it with `--exclude`";
            return Err(InputError::new(ErrorKind::Unreadable, &origin, message).help(help));
        }
    }
    Ok(())
}

/// Reports the symlinks to directories whose old and new schemas git does not both have.
pub fn uncompared_symlinks(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
) -> Result<Vec<FileViolation>> {
    let symlinks = Symlinks::new(&scope.diff)?;
    let mut violations = Vec::new();
    for symlink in symlinks.new.directory_symlinks() {
        if is_checked(context, scope, symlink)
            && (symlinks.has_lost_schemas(symlink) || symlinks.replaces_unknown_schemas(symlink)?)
        {
            violations.push(symlinks.not_compared(symlink)?);
        }
    }
    Ok(violations)
}

/// Finds a tracked symlink in the path of `source` that leads out of its repository, as into a submodule.
pub fn into_other_repository(
    context: &LoadContext<'_>,
    source: &Source,
) -> Result<Option<TrackedPath>> {
    let disk = context.workspace().disk();
    let Some(path) = place_of(source) else {
        return Ok(None);
    };
    for symlink in disk.absolute(&path).ancestors() {
        if disk.is_symlink(symlink)?
            && let (Some(parent), Some(name)) = (symlink.parent(), symlink.file_name())
            && let (Some(mut outer), Some(inner)) = (disk.track(parent)?, disk.track(symlink)?)
            && !Arc::ptr_eq(&outer.repository, &inner.repository)
        {
            outer.path.push(name);
            return Ok(outer.repository.is_tracked(&outer.path)?.then_some(outer));
        }
    }
    Ok(None)
}

/// Whether `symlink` is at or below the checked path, and not excluded.
fn is_checked(context: &LoadContext<'_>, scope: &ChangeScope, symlink: &IndexedSymlink) -> bool {
    let path = Path::new(&symlink.path);
    path.starts_with(&scope.checked) && !context.exclusions().has_file(path, &scope.checked)
}

/// The symlinks in two states of a repository.
struct Symlinks<'a> {
    diff: &'a TreeDiff,
    old: Arc<FileIndex>,
    new: Arc<FileIndex>,
}

impl<'a> Symlinks<'a> {
    fn new(diff: &'a TreeDiff) -> Result<Self> {
        let OldNew { old, new } = &diff.roots;
        Ok(Self {
            diff,
            old: old.tree.index(&old.path)?.files,
            new: new.tree.index(&new.path)?.files,
        })
    }

    /// Whether the change leaves a symlink to a schema without a target. An unchanged target can be missing
    /// from a sparse checkout.
    fn is_broken(&self, IndexedSymlink { path, target }: &IndexedSymlink) -> bool {
        let files = &self.diff.files;
        let old_target = self.old.real_file(path).map(Path::new);
        target.is_none()
            && (old_target.is_some_and(|old| files.contains(old)) || files.has_link(path))
    }

    /// Whether the path of `symlink` had schemas, and now leads somewhere else that has none in git.
    fn has_lost_schemas(&self, symlink: &IndexedSymlink) -> bool {
        self.old.has_any_below(&symlink.path)
            && !self.new.has_any_below(&symlink.path)
            && self.old.directory_symlink(&symlink.path) != Some(symlink)
    }

    /// Whether `symlink` now leads to schemas, and led to a directory that is not listed: one that is
    /// ignored, in a submodule, or a parent of the symlink.
    fn replaces_unknown_schemas(&self, symlink: &IndexedSymlink) -> Result<bool> {
        let path = Path::new(&symlink.path);
        let Some(old) = self.old.directory_symlink(&symlink.path) else {
            return Ok(false);
        };
        if !self.diff.files.has_link(&symlink.path) {
            return Ok(false);
        }
        let was_listed = match &old.target {
            Some(target) => {
                !path.starts_with(target) && self.diff.roots.old.join(target).is_dir()?
            }
            None => false,
        };
        let texts = self.texts(symlink)?;
        if was_listed || texts.old == texts.new {
            return Ok(false);
        }

        // Only the disk has the files of a submodule. It cannot list a target that is missing or forbidden.
        let place = self.diff.roots.new.join(path);
        let on_disk = place.tree.workspace().disk().files_below(&place.location());
        Ok(self.new.has_any_below(&symlink.path)
            || on_disk.is_ok_and(|files| files.iter().any(|file| is_schema(file.name.as_ref()))))
    }

    fn not_compared(&self, symlink: &IndexedSymlink) -> Result<FileViolation> {
        let path = &symlink.path;
        let message =
            format!("git does not have both the old and the new schemas of symlink `{path}`");
        let help = "correct or delete the symlink, or review its target and accept this change";
        let change = not_compared::change(path, message, help).with_content(self.texts(symlink)?);
        Ok(change.in_file(&self.origin(symlink)))
    }

    /// Returns the targets as written. A version in which the path is no symlink has an empty one.
    fn texts(&self, symlink: &IndexedSymlink) -> Result<OldNew<String>> {
        let OldNew { old, new } = self.diff.roots.as_ref().map(|root| {
            let place = root.join(&symlink.path);
            place.tree.symlink_text(&place.path)
        });
        Ok(OldNew {
            old: old?.unwrap_or_default(),
            new: new?.unwrap_or_default(),
        })
    }

    fn origin(&self, symlink: &IndexedSymlink) -> Origin {
        let place = self.diff.roots.new.join(&symlink.path);
        place.tree.editable(&place.path)
    }
}
