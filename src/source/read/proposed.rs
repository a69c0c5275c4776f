//! Reads a proposed schema.

use std::path::Path;

use super::reader::{ChosenFiles, Reader};
use crate::model::{Origin, Result, Strategy};
use crate::source::history::{History, Input};
use crate::source::imports::LoadContext;
use crate::source::registry;
use crate::source::request::{Revision, Source};
use crate::source::system::disk;
use crate::source::tree::{LocatedPath, Repositories, TrackedPath};

/// Reads a source in which a directory is one schema. Only a registry or its response has several versions.
pub fn read(context: &LoadContext<'_>, source: &Source) -> History {
    read_chosen(context, source, None)
}

/// The same, but of a directory only the `chosen` sources are read, if there are any.
pub fn read_chosen(
    context: &LoadContext<'_>,
    source: &Source,
    chosen: Option<&ChosenFiles>,
) -> History {
    try_read(context, source, chosen)
        .unwrap_or_else(|error| Input::unreadable(source.origin(), error).into())
}

/// The same, for a source that must have one version.
pub fn read_one(context: &LoadContext<'_>, source: &Source) -> Input {
    read(context, source).into_only(&source.origin())
}

fn try_read(
    context: &LoadContext<'_>,
    source: &Source,
    chosen: Option<&ChosenFiles>,
) -> Result<History> {
    let on_disk = Reader::new(context, None).only(chosen);
    Ok(match source {
        Source::Stdin => on_disk.text(Origin::Stdin, disk::read_stdin(context.inputs.max_size)?),
        Source::Text { bytes, .. } => on_disk.text(source.origin(), bytes.to_vec()),
        Source::Path(path) | Source::Tree(path) if is_left_out(path, &context.repositories)? => {
            read(context, &source.at_revision(&Revision::Index))
        }
        Source::Path(path) => on_disk.schema(path, false),
        Source::Tree(path) => on_disk.schema(path, true),
        Source::Registry(locator) => {
            registry::fetch(context, locator, Some(Strategy::FullTransitive), None)?
        }
        Source::Git { is_tree, .. } => {
            let found = TrackedPath::find(source, &context.repositories)?;
            match &found.snapshot {
                Some(snapshot) if !snapshot.contains(&found.path)? => {
                    Input::unreadable(snapshot.origin(&found.path), snapshot.missing(&found.path))
                        .into()
                }
                _ => Reader::new(context, found.snapshot.as_ref())
                    .only(chosen)
                    .schema(&found.path, *is_tree),
            }
        }
    })
}

/// Whether a file or directory is missing only because a sparse checkout leaves it out.
fn is_left_out(path: &Path, repositories: &Repositories) -> Result<bool> {
    let found = if disk::exists(path)? {
        None
    } else {
        repositories.try_locate(path)?
    };
    let Some(LocatedPath { repository, path }) = found else {
        return Ok(false);
    };
    Ok(repository
        .left_out_files()?
        .iter()
        .any(|file| Path::new(file).starts_with(&path)))
}
