//! Finds the source files of a proposed descriptor set, so that CI can annotate them.
//!
//! A set names its files as imports do: `kiln/oven.proto`. If it is compared with `git:main:proto`, the
//! baseline shows that this file is `proto/kiln/oven.proto`.

use std::path::Path;

use crate::check::context::CheckContext;
use crate::check::merge::LeveledViolation;
use crate::model::{Location, Origin};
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
        let old = context.history.versions.get(leveled.result.existing?)?;
        let new = context.history.versions.get(leveled.result.proposed)?;
        if new.has_source_files() || !old.version.origin.is_in_git() {
            return None;
        }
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

/// Returns the working tree's version of a file in a commit, if it exists and differs. An unchanged file is
/// a saved copy, as with `git:main:released`, and the set's line numbers would not fit it.
fn edited_file(context: &CheckContext<'_>, old: &TreePath) -> Option<Origin> {
    let max_size = context.subject.inputs.max_size;
    let disk = old.tree.workspace().disk();
    let new = disk.at(disk.relative(&old.location()));
    let text = new.read(max_size).ok()?;
    (old.read(max_size) != Ok(text)).then(|| new.origin())
}
