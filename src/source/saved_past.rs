//! Finds the saved versions of a source file, for the search for reused numbers and names.
//!
//! A team that imports its registered versions in one commit has a past that git never saw. Exclusions do not apply,
//! because a history is often excluded just to keep it from being checked as sources.

use std::cmp::Reverse;
use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::arguments::Inputs;
use super::context::LoadContext;
use super::plan::{
    SavedAs, SavedCopies, VersionName, is_named_like_version, movable_names, unless_unfetched,
};
use crate::lang::{Language, SavedPast};
use crate::model::{
    OldNew, Result, file_name, is_in_copy_directory, is_test_or_third_party, shared_parts,
};
use crate::vfs::{Cache, TreePath, cached};

/// Keyed by the sources. Each subject that imports a changed file asks for the same ones.
#[derive(Default)]
struct KnownPasts(Cache<Vec<String>, SavedPast>);

/// Returns the saved versions that the commit at `top` has of its `sources`.
pub fn saved_past(top: &TreePath, sources: &[&str]) -> Result<SavedPast> {
    let inputs = Inputs {
        workspace: Some(top.tree.workspace().clone()),
        ..Inputs::default()
    };
    let context = LoadContext::with_exclusions(&inputs, Arc::default());
    let key = sources.iter().map(ToString::to_string).collect_vec();
    cached(&top.fact(KnownPasts::default).0, &key, || {
        unless_unfetched(top, search(&context, top, sources))
    })
}

fn search(context: &LoadContext<'_>, top: &TreePath, sources: &[&str]) -> Result<SavedPast> {
    // Reading all schemas would take longer than the check. A saved file has the name of its source, or of its version.
    let names: HashSet<_> = sources.iter().map(|source| file_name(source)).collect();
    let languages: Vec<_> = sources.iter().map(Language::of_schema).dedup().collect();
    let index = top.tree.index(&top.path)?.files;
    let mut files = index.files().iter().map(String::as_str).collect_vec();
    files.retain(|file| {
        languages.contains(&Language::of_schema(file))
            && (names.contains(file_name(file)) || is_named_like_version(file.as_ref()))
            && !is_test_or_third_party(file, "")
    });

    // Thousands of services can each have a `v1/service.proto`. Those are only read to tell whose past a saved file is.
    let mut past = SavedPast::default();
    if copies_among(context, top, sources, &possibly_saved(&files, sources))?.is_empty() {
        return Ok(past);
    }
    for (source, copies) in copies_among(context, top, sources, &files)? {
        past.insert(
            source.to_owned(),
            versions_among(context, top, source, copies)?,
        );
    }
    Ok(past)
}

/// Returns the `files` whose paths could make them saved versions: a file or a directory above it is one of several
/// versions, or a lone version is in a place for copies. Numbered directories beside that of the `sources`, such as
/// `shard1/` and `shard2/`, are either their peers or their predecessors, which are compared anyway.
fn possibly_saved<'f>(files: &[&'f str], sources: &[&'f str]) -> Vec<&'f str> {
    let versions_of = |file: &'f str| {
        let paths = Path::new(file).ancestors();
        paths.filter(|path| is_named_like_version(path))
    };
    let versions = files.iter().copied().flat_map(versions_of).unique();
    let mut series = versions
        .map(Path::parent)
        .duplicates()
        .collect::<HashSet<_>>();
    series.retain(|parent| {
        let is_inside =
            |source: &&'f str| versions_of(source).any(|version| version.parent() == *parent);
        !sources.iter().all(is_inside)
    });

    let mut saved = files.to_vec();
    saved.retain(|file| {
        let is_copy = || is_in_copy_directory(file);
        versions_of(file).any(|version| series.contains(&version.parent()) || is_copy())
    });
    saved
}

/// Returns each of the `sources` whose types are also in other `files`, with all files that have one of them.
fn copies_among<'s, 'f>(
    context: &LoadContext<'_>,
    top: &TreePath,
    sources: &[&'s str],
    files: &[&'f str],
) -> Result<HashMap<&'s str, Vec<&'f str>>> {
    let mut by_type: HashMap<String, Vec<&str>> = HashMap::default();
    for &file in files {
        for name in &*movable_names(context, &top.join(file))? {
            by_type.entry(name.clone()).or_default().push(file);
        }
    }

    let mut found = HashMap::default();
    for &source in sources {
        let types = movable_names(context, &top.join(source))?;
        let copies = types.iter().filter_map(|name| by_type.get(name)).flatten();
        let copies = copies.copied().unique().collect_vec();
        if copies.iter().any(|copy| *copy != source) {
            found.insert(source, copies);
        }
    }
    Ok(found)
}

/// Returns those `copies` of `source` that are its versions, newest first.
fn versions_among(
    context: &LoadContext<'_>,
    top: &TreePath,
    source: &str,
    copies: Vec<&str>,
) -> Result<Vec<String>> {
    let mut places = SavedCopies::new(context, &OldNew::from([top, top]).map(Clone::clone));
    places.find_histories(context, top, copies.iter().map(Path::new))?;
    // A version has successors too, and is already compared with its predecessors.
    if places.is_in_history(source.as_ref()) {
        return Ok(Vec::new());
    }

    let (mut saved, live): (Vec<_>, Vec<_>) = copies.into_iter().partition(|copy| {
        let copy = Path::new(copy);
        places.is_in_history(copy)
            || (matches!(
                places.why_saved(copy, source.as_ref()),
                Some(SavedAs::Directory(_))
            ) && copy.ancestors().any(is_named_like_version))
    });
    // If `us/` and `eu/` each have the type, `us/history/` is not the past of the one in `eu/`.
    saved.retain(|version| {
        let nearness = |file: &str| shared_parts(file.as_ref(), version.as_ref());
        live.iter().all(|other| nearness(other) <= nearness(source))
    });
    saved.sort_by_cached_key(|version| {
        let parts = Path::new(version)
            .iter()
            .filter_map(|part| VersionName::of_path(part.as_ref()));
        Reverse(parts.map(|name| name.order()).collect_vec())
    });
    Ok(saved.into_iter().map(str::to_owned).collect())
}
