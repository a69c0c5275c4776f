//! Finds the file that a copy has replaced.
//!
//! A directory is often moved in two steps: one commit copies it, and a later one deletes the original. Git sees no move,
//! but the copy must not reuse a number that its original once had. An original that lives on is a separate schema, like
//! the previous step of a tutorial.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::rc::Rc;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::archive::{Archive, ArchivedText, ReadPurpose};
use crate::model::{OldNew, Result, file_name, shared_parts};
use crate::vfs::file_names::Scan;
use crate::vfs::git::Listing;

type TypeNames = Rc<BTreeSet<String>>;

/// The IDs of the files with one extension, by their paths.
type Files<'l> = BTreeMap<&'l str, Option<&'l str>>;

fn files_like<'l>(listing: Option<&'l Listing>, path: &str) -> Files<'l> {
    let files = listing.into_iter().flat_map(Listing::blobs);
    files
        .filter(|(other, _)| extension(other) == extension(path))
        .collect()
}

/// The files of the baseline that the branch keeps, in their place or elsewhere.
struct Remaining {
    paths: HashSet<String>,
    names: HashSet<String>,
}

impl Remaining {
    fn new(OldNew { old, new }: &OldNew<Files<'_>>) -> Self {
        let added = || new.iter().filter(|(path, _)| !old.contains_key(*path));
        let added_names: HashSet<_> = added().map(|(path, _)| file_name(path)).collect();
        let added_ids: HashSet<_> = added().map(|(_, id)| id).collect();
        let kept = old.iter().filter(|(path, id)| {
            new.contains_key(*path)
                || added_names.contains(file_name(path))
                || added_ids.contains(id)
        });
        let paths: HashSet<_> = kept.map(|(&path, _)| path.to_owned()).collect();
        let names = paths
            .iter()
            .map(|path| file_name(path).to_owned())
            .collect();
        Self { paths, names }
    }
}

/// What the commit before a copy offers as its original.
struct Candidates {
    commit: String,
    extension: String,
    /// All paths, by their file names.
    by_name: HashMap<String, Vec<String>>,
    /// The files whose name is gone, with their types. A file whose name remains may only have moved.
    gone: Vec<(String, TypeNames)>,
}

/// Searches for the originals of one language during one walk, which reads each candidate only once.
pub struct Originals {
    type_names: Scan<Vec<String>>,
    /// By extension.
    remaining: HashMap<String, Rc<Remaining>>,
    /// Those of the commit that the walk is at.
    candidates: Option<Rc<Candidates>>,
    types_by_blob: HashMap<Arc<str>, TypeNames>,
}

impl Originals {
    pub fn new(type_names: Scan<Vec<String>>) -> Self {
        Self {
            type_names,
            remaining: HashMap::default(),
            candidates: None,
            types_by_blob: HashMap::default(),
        }
    }

    /// Reads the files that the newer of two `commits` may have copied to `copy`: first those with its name, and then the
    /// nearest. Few files have an original, so the search is not incomplete if a partial clone lacks one.
    pub fn read(
        &mut self,
        archive: &mut Archive,
        commits: OldNew<&str>,
        copy: &str,
    ) -> Result<Vec<ArchivedText>> {
        archive.ignoring_missing(|archive| {
            let mut originals = self.find(archive, commits, copy)?;
            originals.sort_by_key(|original| {
                let is_namesake = file_name(original) == file_name(copy);
                Reverse((is_namesake, shared_parts(original.as_ref(), copy.as_ref())))
            });

            let mut texts = Vec::new();
            for original in originals {
                // Each missing file costs a git process, and the clone probably lacks the others too.
                let Some(text) = archive.read_at(commits.old, &original)? else {
                    break;
                };
                texts.push(text);
            }
            Ok(texts)
        })
    }

    fn find(
        &mut self,
        archive: &mut Archive,
        commits: OldNew<&str>,
        copy: &str,
    ) -> Result<Vec<String>> {
        let remaining = self.remaining(archive, copy)?;
        let candidates = self.candidates(archive, commits.old, copy, &remaining)?;

        let is_built = archive.is_built_by_buf.as_ref();
        let is_replaced = |path: &String| {
            !remaining.paths.contains(path)
                || is_built.is_some_and(|is_built| is_built(copy) && !is_built(path))
        };
        let namesakes = candidates
            .by_name
            .get(file_name(copy))
            .into_iter()
            .flatten();
        let mut originals: Vec<_> = namesakes
            .filter(|path| *path != copy && is_replaced(path))
            .cloned()
            .collect();

        // If `dog.proto` only took `Request` from `cat.proto`, that was a template.
        if !candidates.gone.is_empty()
            && let Some(id) = archive.file_id(commits.new, copy)?
            && let Some(copied) = self.types_in(archive, copy, &id)?
        {
            for (path, types) in &candidates.gone {
                if file_name(path) != file_name(copy) && types.is_subset(&copied) {
                    originals.push(path.clone());
                }
            }
        }
        Ok(originals)
    }

    fn remaining(&mut self, archive: &mut Archive, copy: &str) -> Result<Rc<Remaining>> {
        if let Some(remaining) = self.remaining.get(extension(copy)) {
            return Ok(Rc::clone(remaining));
        }
        let listings = OldNew {
            old: archive.list_like(&Arc::clone(&archive.base), copy)?,
            new: archive.list_checked_like(copy)?,
        };
        let files = listings
            .as_ref()
            .map(|listing| files_like(listing.as_ref(), copy));
        let remaining = Rc::new(Remaining::new(&files));
        self.remaining
            .insert(extension(copy).to_owned(), Rc::clone(&remaining));
        Ok(remaining)
    }

    fn candidates(
        &mut self,
        archive: &mut Archive,
        commit: &str,
        copy: &str,
        remaining: &Remaining,
    ) -> Result<Rc<Candidates>> {
        if let Some(candidates) = &self.candidates
            && candidates.commit == commit
            && candidates.extension == extension(copy)
        {
            return Ok(Rc::clone(candidates));
        }

        let listing = archive.list_like(commit, copy)?;
        let files = files_like(listing.as_ref(), copy);
        let mut gone = Vec::new();
        for (&path, id) in &files {
            if let Some(id) = id
                && !remaining.names.contains(file_name(path))
            {
                // As in `read`, one missing file ends the search.
                let Some(types) = self.types_in(archive, path, id)? else {
                    break;
                };
                if !types.is_empty() {
                    gone.push((path.to_owned(), types));
                }
            }
        }
        let mut by_name: HashMap<_, Vec<_>> = HashMap::default();
        for path in files.into_keys() {
            by_name
                .entry(file_name(path).to_owned())
                .or_default()
                .push(path.to_owned());
        }

        Ok(Rc::clone(self.candidates.insert(Rc::new(Candidates {
            commit: commit.to_owned(),
            extension: extension(copy).to_owned(),
            by_name,
            gone,
        }))))
    }

    /// Returns `None` if the blob is unavailable.
    fn types_in(
        &mut self,
        archive: &mut Archive,
        path: &str,
        id: &str,
    ) -> Result<Option<TypeNames>> {
        if let Some(types) = self.types_by_blob.get(id) {
            return Ok(Some(Rc::clone(types)));
        }
        let Some(text) = archive.read(path, id, ReadPurpose::Move)? else {
            return Ok(None);
        };
        let types = Rc::new(BTreeSet::from_iter((self.type_names)(
            path.as_ref(),
            &text.bytes,
        )));
        self.types_by_blob.insert(id.into(), Rc::clone(&types));
        Ok(Some(types))
    }
}

fn extension(path: &str) -> &str {
    path.rsplit('.').next().unwrap_or_default()
}
