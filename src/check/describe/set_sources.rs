//! Finds the source files of a proposed descriptor set, so that CI can annotate them, and those that the set
//! leaves out.
//!
//! A set names its files as imports do: `kiln/oven.proto`. If it is compared with `git:main:proto`, the
//! baseline shows that this file is `proto/kiln/oven.proto`.

use std::path::Path;

use crate::check::context::CheckContext;
use crate::check::merge::{LeveledViolation, ViolationGroup};
use crate::history::LoadedVersion;
use crate::model::{ChangeClass, Level, Location, Origin};
use crate::vfs::{Cache, TreePath, memoized, without_dots};

/// Caches [`edited_file`], because many findings can be in one large file.
#[derive(Default)]
pub struct SetSources(Cache<TreePath, Option<Origin>>);

impl SetSources {
    /// Returns the file on disk that the new `location` of a violation stands for. `None` unless a descriptor
    /// set is compared with sources in git.
    pub fn find(
        &self,
        context: &CheckContext<'_>,
        leveled: LeveledViolation<'_>,
        location: &Location,
    ) -> Option<Origin> {
        let old = baseline_of_set(context, leveled)?;
        // The name is untrusted, and must not lead out of the repository.
        let name = without_dots(location.file.path().as_ref()).filter(|name| !name.has_root())?;

        // The baseline can be above or below the import root, so prefer the declaration's old file.
        let file = match leveled.violation.node.old_file() {
            Some(file) if file.is_in_git() && Path::new(file.path()).ends_with(&name) => file,
            _ => old.version.origin.join(&name),
        };
        let file = old.tree.as_ref()?.at(file.path());
        memoized(&self.0, file.clone(), || edited_file(context, &file))
    }
}

/// Returns a note on the first file that a set seems to delete, although the working tree still has it.
///
/// The set may be built from only one service's directory. But such a file cannot be left out of the
/// comparison: a saved copy, as in `git:main:released`, also outlives a real removal.
pub fn note_on_partial_set(
    context: &CheckContext<'_>,
    groups: &[ViolationGroup<'_>],
) -> Option<String> {
    let serious = groups
        .iter()
        .filter(|group| group.level() >= Level::Warning);
    let file = serious.map(ViolationGroup::main).find_map(|leveled| {
        let old = baseline_of_set(context, leveled).filter(|old| old.has_source_files())?;
        let node = &leveled.violation.node;
        if node.change_class(leveled.violation)? != ChangeClass::FileDeleted {
            return None;
        }
        let file = in_working_tree(&old.tree.as_ref()?.at(node.old_file()?.path()));
        // An error only costs the note.
        (file.exists() == Ok(true)).then(|| file.origin())
    })?;
    Some(format!(
        "`{file}` still exists, but is not in the set: if the set is built from only part of the \
         directory, name only that part as the baseline, or `--exclude` the rest"
    ))
}

/// Returns the existing version of a violation, if that is in git, and the proposed one is a descriptor set.
fn baseline_of_set<'c>(
    context: &CheckContext<'c>,
    leveled: LeveledViolation<'_>,
) -> Option<&'c LoadedVersion> {
    let old = context.history.versions.get(leveled.result.existing?)?;
    let new = context.history.versions.get(leveled.result.proposed)?;
    (!new.has_source_files() && old.version.origin.is_in_git()).then_some(old)
}

/// Returns the working tree's version of a file in a commit, if it exists and differs. An unchanged file is
/// a saved copy, as with `git:main:released`, and the set's line numbers would not fit it.
fn edited_file(context: &CheckContext<'_>, old: &TreePath) -> Option<Origin> {
    let max_size = context.subject.inputs.max_size;
    let new = in_working_tree(old);
    let text = new.read(max_size).ok()?;
    (old.read(max_size) != Ok(text)).then(|| new.origin())
}

fn in_working_tree(committed: &TreePath) -> TreePath {
    let disk = committed.tree.workspace().disk();
    disk.at(disk.relative(&committed.location()))
}
