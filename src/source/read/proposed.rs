//! Reads a source as a proposed schema. Directories are always treated as a single schema.

use std::path::Path;

use super::directory::PathKind;
use super::reader::{Reader, searches_repository};
use crate::lang::LoadSelection;
use crate::model::{Result, Strategy};
use crate::source::context::LoadContext;
use crate::source::history::{History, Input};
use crate::source::registry;
use crate::source::request::Source;
use crate::source::tracked::TrackedPath;
use crate::vfs::{FileTree, LocatedPath, Repositories, Revision, TreePath, disk};

/// Reads a source. Only a registry or saved response yields multiple versions.
///
/// `chosen`, if given, limits which files are read from a directory.
pub fn read(context: &LoadContext<'_>, source: &Source, chosen: Option<&LoadSelection>) -> History {
    try_read(context, source, chosen)
        .unwrap_or_else(|error| Input::unreadable(source.origin(), error).into())
}

/// Like [`read`], but requires exactly one version.
pub fn read_one(
    context: &LoadContext<'_>,
    source: &Source,
    chosen: Option<&LoadSelection>,
) -> Input {
    read(context, source, chosen).into_only(&source.origin())
}

/// Resolves a source to a file tree and path. Returns `None` for stdin and registries.
pub fn locate(context: &LoadContext<'_>, source: &Source) -> Result<Option<TreePath>> {
    let (tree, path) = match source {
        Source::Path(path) | Source::Tree(path) => (FileTree::Disk, path.clone()),
        Source::Memory { files, path } => (FileTree::Memory(files.clone()), path.clone()),
        Source::Git { .. } => {
            let TrackedPath { path, snapshot, .. } =
                TrackedPath::find(source, &context.repositories)?;
            (FileTree::of_snapshot(snapshot.as_ref()), path)
        }
        Source::Stdin | Source::Registry(_) => return Ok(None),
    };
    Ok(Some(TreePath { tree, path }))
}

/// Like [`read`], but fails if the source cannot be found or fetched.
fn try_read(
    context: &LoadContext<'_>,
    source: &Source,
    chosen: Option<&LoadSelection>,
) -> Result<History> {
    if let Source::Registry(locator) = source {
        // Pass a transitive strategy to fetch every version.
        return registry::fetch(context, locator, Some(Strategy::FullTransitive), None);
    }
    let Some(TreePath { tree, path }) = locate(context, source)? else {
        let bytes = disk::read_stdin(context.inputs.max_size)?;
        return Ok(Reader::new(context, FileTree::Disk, None).piped(bytes));
    };

    if tree.is_disk() && is_left_out(&path, &context.repositories)? {
        return Ok(read(context, &source.at_revision(&Revision::Index), chosen));
    }
    if let Some(snapshot) = tree.snapshot()
        && !snapshot.contains(&path)?
        && !searches_repository(chosen)
    {
        return Ok(Input::unreadable(snapshot.origin(&path), snapshot.missing(&path)).into());
    }
    Ok(Reader::new(context, tree, chosen).schema(&path, PathKind::of(source)))
}

/// Whether `path` is missing only because of a sparse checkout.
fn is_left_out(path: &Path, repositories: &Repositories) -> Result<bool> {
    if disk::exists(path)? {
        return Ok(false);
    }
    let Some(LocatedPath { repository, path }) = repositories.try_locate(path)? else {
        return Ok(false);
    };
    let left_out = repository.left_out_files()?;
    Ok(left_out
        .iter()
        .any(|file| Path::new(file).starts_with(&path)))
}
