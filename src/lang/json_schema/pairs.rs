//! Pairs the files of two directories, and leaves out those that cannot have changed.

use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::load::{Recognition, SchemaFiles, is_json_or_yaml};
use super::read::Document;
use crate::model::{ErrorKind, InputError, OldNew, Result, file_name, with_slashes};
use crate::vfs::FileTree;

/// A schema that may differ between two versions.
pub struct FilePair {
    /// The path in the new directory, or else in the old one. `None` for two single files.
    pub name: Option<Arc<str>>,
    pub documents: Documents,
}

/// Pairs files by path, then by git's renames, and then a JSON file with the YAML file of the same name.
pub fn of_directories(directories: OldNew<Option<&SchemaFiles>>) -> Result<Vec<FilePair>> {
    let both = [directories.old, directories.new].into_iter().flatten();
    let names: BTreeSet<&str> = both
        .flat_map(|files| files.counted.keys())
        .map(String::as_str)
        .collect();

    let mut pairs = BTreeMap::new();
    for name in names {
        let counted = directories.map(|files| files?.counted.get(name));
        if let Some(OldNew {
            old: Some(old),
            new: Some(new),
        }) = counted.both()
            && old.top == new.top
            && !new.may_refer_to_others()
        {
            continue;
        }
        let mut documents = directories.map(|files| files?.document(name));
        // An example that becomes a schema has no earlier version.
        let was_schema = |old: &Result<Arc<Document>>| {
            old.as_ref()
                .is_ok_and(|old| Recognition::of(old.file()) > Recognition::No)
        };
        documents
            .old
            .take_if(|old| counted.old.is_none() && !was_schema(old));
        if !are_same(name, directories, &documents) {
            pairs.insert(name.to_owned(), documents);
        }
    }

    if let Some(directories) = directories.both() {
        for OldNew { old, new } in moves(directories, &pairs)? {
            if pairs.get(&new).is_some_and(|added| added.old.is_none())
                && let Some(deleted) = pairs.remove(&old)
            {
                pairs.entry(new).and_modify(|added| added.old = deleted.old);
            }
        }
    }
    let pairs = pairs.into_iter();
    Ok(pairs
        .map(|(name, documents)| FilePair {
            name: Some(name.into()),
            documents,
        })
        .collect())
}

/// `None` in a version that lacks the schema.
type Documents = OldNew<Option<Result<Arc<Document>>>>;

/// Returns the version of a `single` file in a directory: its only schema, or the only one with that file's name.
pub fn namesake_in(directory: &SchemaFiles, single: &Document) -> Result<Result<Arc<Document>>> {
    let wanted = file_name(single.file().origin.path());
    let names = directory.counted.keys();
    let only = names
        .filter(|name| directory.counted.len() == 1 || file_name(name) == wanted)
        .exactly_one();
    only.ok()
        .and_then(|name| directory.document(name))
        .ok_or_else(|| {
            let message = format!("none of its JSON Schemas is clearly a version of `{wanted}`");
            InputError::new(
                ErrorKind::NothingToCompare,
                &directory.place.origin(),
                message,
            )
            .help("pass two files, or two directories")
        })
}

/// An invalid file that nobody touched must not stop a check.
fn are_same(name: &str, directories: OldNew<Option<&SchemaFiles>>, documents: &Documents) -> bool {
    match (&documents.old, &documents.new, directories.both()) {
        (Some(Ok(old)), Some(Ok(new)), _) => old.is_same(new),
        (Some(Err(old)), Some(Err(new)), Some(directories)) => {
            let texts = directories.map(|files| files.text(name));
            old.message == new.message && texts.old.is_some() && texts.old == texts.new
        }
        _ => false,
    }
}

/// Returns the paths of each deleted file that may have become an added one.
fn moves(
    directories: OldNew<&SchemaFiles>,
    pairs: &BTreeMap<String, Documents>,
) -> Result<Vec<OldNew<String>>> {
    let lone = |is_lone: fn(&Documents) -> bool| -> BTreeSet<&Path> {
        let pairs = pairs.iter().filter(|(_, documents)| is_lone(documents));
        pairs.map(|(name, _)| Path::new(name)).collect()
    };
    let (deleted, added) = (
        lone(|documents| documents.new.is_none()),
        lone(|documents| documents.old.is_none()),
    );
    if deleted.is_empty() || added.is_empty() {
        return Ok(Vec::new());
    }

    let mut moves = Vec::new();
    let places = directories.map(|files| &files.place);
    let in_git = OldNew {
        old: places.old.tree.track(&places.old.path)?,
        new: places.new.tree.track(&places.new.path)?,
    };
    if let Some(in_git) = in_git.both() {
        let suffixes = deleted
            .iter()
            .chain(&added)
            .map(|file| file.extension().unwrap_or_default());
        let suffixes = suffixes
            .map(|suffix| suffix.to_string_lossy().into_owned())
            .collect();
        for file in FileTree::renames(places.map(|place| &place.tree), &suffixes)? {
            if let (Ok(old), Ok(new)) = (
                file.from.strip_prefix(&in_git.old.path),
                file.to.strip_prefix(&in_git.new.path),
            ) && deleted.contains(old)
            {
                moves.push(OldNew { old, new }.map(with_slashes));
            }
        }
    }
    let by_stem: HashMap<_, _> = added
        .iter()
        .filter(|file| is_json_or_yaml(file))
        .map(|&file| (file.with_extension(""), file))
        .collect();
    for old in deleted {
        if let Some(&new) = by_stem.get(&old.with_extension("")) {
            moves.push(OldNew { old, new }.map(with_slashes));
        }
    }
    Ok(moves)
}
