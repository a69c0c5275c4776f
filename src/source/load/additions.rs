//! Reads only the changed files of a large directory and their imports, if the changes only add things, as most do.
//!
//! A new field cannot affect another file. A new type can, because it may hide one with the same name. So if a file declares other
//! types than before, the files that import it are read, too. They are found by a search for its name, without parsing.

#![expect(
    clippy::disallowed_names,
    clippy::too_many_lines,
    reason = "old style, to be replaced"
)]

use std::collections::BTreeSet;
use std::path::Path;

use memchr::memmem::Finder;

use super::memory;
use crate::model::{OldNew, Result};
use crate::source::history::{History, Input};
use crate::source::imports::{ImportResolver, LoadContext, MANY_FILES};
use crate::source::plan::in_git;
use crate::source::read::Reader;
use crate::source::request::Source;
use crate::source::system::{is_proto, with_slashes};
use crate::source::tree::{ChangedPath, FileTree, Snapshot, TrackedPath};
use crate::{parallel, protobuf};

/// With more names to search for, reading everything is faster.
const MAX_NAMES: usize = 32;

/// The changed files of a directory in a commit and now. `None` if more has to be read, or the directory is small.
pub fn read(
    context: &LoadContext<'_>,
    source: &Source,
    against: &[Source],
) -> Result<Option<(History, Input)>> {
    let (new, snapshots) = in_git(context, source, against)?;
    let ([old], [against]) = (&snapshots[..], against) else {
        return Ok(None);
    };
    let Some(revision) = against.bare_revision() else {
        return Ok(None);
    };
    let all = new.all_files()?;
    let all: Vec<&str> = all.below(&new.path).filter(|path| is_proto(path)).collect();
    if all.len() < MANY_FILES
        || old
            .diff(new.snapshot.as_ref())?
            .iter()
            .any(ChangedPath::involves_link_or_submodule)
    {
        return Ok(None);
    }
    let changed = old.changed_in(new.snapshot.as_ref())?;
    // Files such as `a.protodevel` are only found through their imports.
    let is_like_proto = |path: &&String| {
        path.rsplit_once('.')
            .is_some_and(|(_, end)| end.starts_with("proto"))
    };
    let mut needed: BTreeSet<String> = changed.iter().filter(is_like_proto).cloned().collect();
    let (directory, mut searched) = (source.path().unwrap_or(&new.path), BTreeSet::new());
    while needed.len() < all.len() / 4
        && needed
            .iter()
            .all(|path| is_proto(path) && Path::new(path).starts_with(&new.path))
    {
        let name =
            |path: &str| with_slashes(Path::new(path).strip_prefix(&new.path).unwrap_or(&new.path));
        let old_names: Vec<String> = needed
            .iter()
            .filter(|it| old.exists(Path::new(it)).unwrap_or(true))
            .map(|it| name(it))
            .collect();
        let new_names: Vec<String> = all
            .iter()
            .filter(|it| needed.contains(**it))
            .map(|it| name(it))
            .collect();
        let mut history = Reader::new(context, Some(old))
            .only(&old_names)
            .schema(&new.path, true);
        let reader = Reader::new(context, new.snapshot.as_ref()).only(&new_names);
        let has_links = new_names
            .iter()
            .any(|name| reader.tree.is_link(&directory.join(name)).unwrap_or(true));
        let proposed = reader.schema(directory, true).into_only(&source.origin());
        let files = OldNew {
            old: &history.versions[0],
            new: &proposed,
        }
        .map(|it| Some(&**it.files()?));
        let Some(files) = files.both().filter(|_| !has_links) else {
            break;
        };
        history.repository = Some(new.repository.directory().to_owned());
        let memory = memory::recall(context, &history, &proposed)?.earlier;
        if !protobuf::only_adds(files, &memory) {
            break;
        }
        let names = protobuf::changed_for_importers(files)
            .into_iter()
            .filter_map(|name| name.rsplit('/').next());
        let names: Vec<&str> = names
            .filter(|name| searched.insert((*name).to_owned()))
            .collect();
        if searched.len() > MAX_NAMES {
            break;
        }
        let Some(importers) = mentioning(context, &new, &names)? else {
            break;
        };
        if importers.iter().all(|path| needed.contains(path)) {
            history
                .notices
                .extend(new.notice_if_compared_with_itself(revision, old)?);
            (history.memory, history.unread) = (Some(memory), all.len() - new_names.len());
            return Ok(Some((history, proposed)));
        }
        needed.extend(importers);
    }
    Ok(None)
}

/// The sources of the repository that contain one of the names, or that cannot be read. `None` if links give files other names.
fn mentioning(
    context: &LoadContext<'_>,
    new: &TrackedPath,
    names: &[&str],
) -> Result<Option<Vec<String>>> {
    if names.is_empty() {
        return Ok(Some(Vec::new()));
    }
    let index = new
        .snapshot
        .as_ref()
        .map_or_else(|| new.repository.sources(), Snapshot::sources)?;
    let top = if new.snapshot.is_some() {
        Path::new("")
    } else {
        new.repository.directory()
    };
    let resolver = ImportResolver::new(context, &FileTree(new.snapshot.clone()), top)?;
    let files = resolver
        .known_sources(&resolver.place_of(top)?)?
        .unwrap_or_default();
    resolver.prepare_to_read(&files)?;
    let sources = files.into_iter().filter(|file| is_proto(&file.name));
    let texts = sources
        .map(|file| Ok((file.name, resolver.source_text(&file.place)?)))
        .collect::<Result<Vec<_>>>()?;
    let finders: Vec<Finder<'_>> = names.iter().map(Finder::new).collect();
    let found = parallel::map(texts, 64, |(path, text)| {
        text.read()
            .map_or(true, |text| {
                finders.iter().any(|it| it.find(&text).is_some())
            })
            .then_some(path)
    });
    Ok((!index.has_links()).then(|| found.into_iter().flatten().collect()))
}
