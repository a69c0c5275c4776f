//! Keeps `exclude` from emptying a version that the user names.
//!
//! With `exclude = ["history/"]`, `check proto --against history` would have nothing on its old side, and
//! any removal would pass. So, as in ripgrep, naming a path wins: a pattern that excludes a whole version
//! only matches relative to that version. `history/v2/history/` stays excluded, like its source
//! `proto/history/`.
//!
//! A path that cannot be listed keeps all patterns here. Loading reports its error.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::job::PlannedVersion;
use crate::lang::{highest_importable_directory, is_schema};
use crate::model::Exclusions;
use crate::source::arguments::{LoadOptions, Source, place_of};
use crate::source::context::LoadContext;
use crate::vfs::{TreePath, absolute_path};

/// Gives each of the named `versions` its own exclusions, if those of the subject would empty it.
pub(super) fn include(context: &LoadContext<'_>, versions: &mut [PlannedVersion]) {
    for version in versions {
        let place = version.source.place();
        version.exclusions = place.and_then(|place| exclusions_within(context, place));
    }
}

/// Returns the context in which to search a named path for versions.
pub(super) fn context_within<'a>(context: &LoadContext<'a>, place: &TreePath) -> LoadContext<'a> {
    context.for_version(exclusions_within(context, place).as_ref())
}

/// Whether `source` has schema files, and path patterns exclude them all.
pub(super) fn is_wholly_excluded(context: &LoadContext<'_>, source: &Source) -> bool {
    let exclusions = context.exclusions();
    if exclusions.has_paths()
        && let Ok(Some(place)) = context.locate(source)
        && let Some(SchemaPaths { directory, files }) = SchemaPaths::list(context, &place)
    {
        return files
            .iter()
            .all(|file| exclusions.excludes_file(file, &directory));
    }
    false
}

/// Whether the proposed `source` is excluded as a whole, but must be read because the user names it as a
/// version.
///
/// In a check, that takes a baseline in the same excluded directory: `history/v3 --against history/v2`.
/// A script that compares each module with its earlier state, as in `upstream --against base/upstream` or
/// `upstream --against git:main:upstream`, still expects `exclude` to apply.
pub(super) fn is_excluded_version(
    context: &LoadContext<'_>,
    options: LoadOptions<'_>,
    source: &Source,
) -> bool {
    let Ok(Some(TreePath { tree, path })) = context.locate(source) else {
        return false;
    };
    let is_excluded = |path: &Path| exclusions_within(context, &tree.at(path)).is_some();
    if options.names_both_versions {
        return is_excluded(&path);
    }

    let places = context.inputs.against.iter().filter_map(place_of);
    let mut baselines: Vec<_> = places.filter_map(|place| absolute_path(&place)).collect();
    baselines.retain(|baseline| *baseline != tree.location(&path));
    if baselines.is_empty() {
        return false;
    }

    let top = highest_importable_directory(&tree, &path, &context.loader.options);
    tree.absolute(&path)
        .ancestors()
        .take_while(|outer| outer.starts_with(&top) && is_excluded(outer))
        .map(|outer| tree.location(outer))
        .any(|outer| baselines.iter().any(|path| path.starts_with(&outer)))
}

/// Returns the exclusions for a named path, or `None` if no pattern excludes it as a whole.
pub(super) fn exclusions_within(
    context: &LoadContext<'_>,
    place: &TreePath,
) -> Option<Arc<Exclusions>> {
    let exclusions = context.exclusions();
    if !exclusions.has_paths() {
        return None;
    }
    let SchemaPaths { directory, files } = SchemaPaths::list(context, place)?;
    let within = if place.is_dir().ok()? {
        exclusions.including_directory(&directory, &files)
    } else {
        exclusions.including_file(files.first()?)
    };
    within.map(Arc::new)
}

/// The schema files at or below a path, spelled as loading matches them: relative to the repository, or
/// to the directory that takes its place outside git.
pub struct SchemaPaths {
    /// The path itself, or the parent of a file.
    pub directory: PathBuf,
    pub files: Vec<PathBuf>,
}

impl SchemaPaths {
    /// Returns `None` if there are no such files. A descriptor set is none, because patterns match the
    /// names inside it.
    pub fn list(context: &LoadContext<'_>, place: &TreePath) -> Option<Self> {
        let TreePath { tree, path } = place;
        let from_top = |directory: &Path| {
            let top = highest_importable_directory(tree, directory, &context.loader.options);
            tree.path_below(&top, directory)
        };

        let (directory, mut files);
        if place.is_dir().ok()? {
            let in_git = tree.index(path).ok()?.path_in_git;
            directory = in_git.or_else(|| from_top(path))?;
            let listed = tree.files_below(path).ok()?.into_iter();
            files = listed.map(|file| directory.join(file.name)).collect();
        } else {
            directory = from_top(path.parent()?)?;
            files = vec![directory.join(path.file_name()?)];
        }
        files.retain(|file| is_schema(file));
        (!files.is_empty()).then_some(Self { directory, files })
    }
}
