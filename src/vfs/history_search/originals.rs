//! Finds the file that a copy has replaced.
//!
//! A directory is often moved in two steps: one commit copies it, and a later one deletes the original. Git sees no move,
//! but the copy must not reuse a number that its original once had. An original that lives on is a separate schema, like
//! the previous step of a tutorial.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

use foldhash::HashMap;

use super::archive::{Archive, ArchivedText, ReadPurpose};
use crate::model::{OldNew, Result, file_name, shared_parts};
use crate::vfs::git::Listing;

/// The schemas of one language in one state of the repository, by their file names.
#[derive(Default)]
struct Files(BTreeMap<String, Vec<String>>);

impl Files {
    fn new(listing: Option<Listing>, is_schema: fn(&Path) -> bool) -> Self {
        let mut files = Self::default();
        let paths = listing.iter().flat_map(Listing::paths);
        for path in paths.filter(|path| is_schema(path.as_ref())) {
            let namesakes = files.0.entry(file_name(path).to_owned()).or_default();
            namesakes.push(path.to_owned());
        }
        files
    }

    fn named_like(&self, path: &str) -> &[String] {
        self.0.get(file_name(path)).map_or(&[], Vec::as_slice)
    }

    fn contains(&self, path: &str) -> bool {
        self.named_like(path).iter().any(|other| other == path)
    }
}

/// Searches for the originals of one language during one walk, which lists and scans everything only once.
pub struct Originals {
    is_schema: fn(&Path) -> bool,
    type_names: fn(&Path, &[u8]) -> Vec<String>,
    /// The baseline and the checked files.
    today: Option<Rc<OldNew<Files>>>,
    /// The commit that the walk is at.
    then: Option<(String, Rc<Files>)>,
    types_by_blob: HashMap<Arc<str>, Rc<BTreeSet<String>>>,
}

impl Originals {
    pub fn new(is_schema: fn(&Path) -> bool, type_names: fn(&Path, &[u8]) -> Vec<String>) -> Self {
        Self {
            is_schema,
            type_names,
            today: None,
            then: None,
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
            let (then, today) = (
                self.list_then(archive, commits.old)?,
                self.list_today(archive)?,
            );
            let mut originals = Vec::new();
            for namesake in then.named_like(copy) {
                if namesake != copy && is_replaced(archive, &today, namesake, copy) {
                    originals.push(namesake);
                }
            }
            // A file whose name remains may only have moved.
            let gone = then
                .0
                .iter()
                .filter(|(name, _)| !today.new.0.contains_key(*name));
            for other in gone.flat_map(|(_, paths)| paths) {
                let paths = OldNew::from([other.as_str(), copy]);
                if file_name(other) != file_name(copy)
                    && self.keeps_all_types(archive, commits, paths)?
                {
                    originals.push(other);
                }
            }
            originals.sort_by_key(|original| {
                let is_namesake = file_name(original) == file_name(copy);
                Reverse((is_namesake, shared_parts(original.as_ref(), copy.as_ref())))
            });

            let mut texts = Vec::new();
            for original in originals {
                texts.extend(archive.read_at(commits.old, original)?);
            }
            Ok(texts)
        })
    }

    /// Whether the new file has all types of the old one. If `dog.proto` only took `Request` from `cat.proto`, that was a
    /// template.
    fn keeps_all_types(
        &mut self,
        archive: &mut Archive,
        commits: OldNew<&str>,
        paths: OldNew<&str>,
    ) -> Result<bool> {
        let old = self.types_in(archive, commits.old, paths.old)?;
        let new = self.types_in(archive, commits.new, paths.new)?;
        Ok(!old.is_empty() && old.is_subset(&new))
    }

    fn types_in(
        &mut self,
        archive: &mut Archive,
        commit: &str,
        path: &str,
    ) -> Result<Rc<BTreeSet<String>>> {
        let Some(id) = archive.file_id(commit, path)? else {
            return Ok(Rc::default());
        };
        if !self.types_by_blob.contains_key(&id) {
            let text = archive.read(path, &id, ReadPurpose::Move)?;
            let names = text.map(|text| (self.type_names)(path.as_ref(), &text.bytes));
            let names = names.into_iter().flatten().collect();
            self.types_by_blob.insert(Arc::clone(&id), Rc::new(names));
        }
        Ok(Rc::clone(&self.types_by_blob[&id]))
    }

    fn list_then(&mut self, archive: &mut Archive, commit: &str) -> Result<Rc<Files>> {
        if let Some((known, files)) = &self.then
            && known == commit
        {
            return Ok(Rc::clone(files));
        }
        let files = Rc::new(Files::new(archive.list(commit)?, self.is_schema));
        self.then = Some((commit.to_owned(), Rc::clone(&files)));
        Ok(files)
    }

    fn list_today(&mut self, archive: &mut Archive) -> Result<Rc<OldNew<Files>>> {
        if let Some(files) = &self.today {
            return Ok(Rc::clone(files));
        }
        let listings = OldNew {
            old: archive.list(&Arc::clone(&archive.base))?,
            new: archive.list_checked()?,
        };
        let files = listings.map(|listing| Files::new(listing, self.is_schema));
        Ok(Rc::clone(self.today.insert(Rc::new(files))))
    }
}

/// Whether an `original` is gone, the branch deletes it without putting it elsewhere, or buf only builds its `copy`.
fn is_replaced(archive: &Archive, today: &OldNew<Files>, original: &str, copy: &str) -> bool {
    let OldNew { old, new } = today;
    let is_deleted =
        !new.contains(original) && new.named_like(original).len() < old.named_like(original).len();
    let is_built = archive.is_built_by_buf.as_ref();
    !old.contains(original)
        || is_deleted
        || is_built.is_some_and(|is_built| is_built(copy) && !is_built(original))
}
