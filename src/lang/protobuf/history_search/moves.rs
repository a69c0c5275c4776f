//! Finds the types that another commit has in another file, or under another name.
//!
//! Only the files that differ between the two commits can show that. They are matched like the two
//! sides of any comparison, so the memory has no idea of its own of what a move is.

use std::cmp::Reverse;
use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};

use super::texts::{TrackedType, file_name, link_texts};
use crate::lang::protobuf::load::is_proto;
use crate::lang::protobuf::schema::{Pool, Target};
use crate::lang::protobuf::{FileSet, Matching, PackageHistory, TypeAddress};
use crate::model::{OldNew, Result, shared_parts};
use crate::vfs::{Archive, ChangedFile, ReadPurpose};

/// How many of the files that a commit added are read, and how many of those that it changed or
/// deleted, besides one for each file that a type is missing from.
const MAX_FILES: usize = 1_000;

/// With how many of the files that types are missing from the path of another file is compared.
const MAX_COMPARED_PATHS: usize = 8;

/// Which of two commits a type is looked for in. The other one has it.
#[derive(Clone, Copy)]
pub(super) enum SearchedCommit {
    Old,
    New,
}

/// The outcome of a search.
#[derive(Default)]
pub(super) struct MovedTypes {
    /// The declarations of the files that were read from the searched commit.
    pub(super) pool: Arc<Pool>,
    /// For the place of each type that was found, what it is in `pool`.
    pub(super) found: HashMap<TypeAddress, Target>,
}

/// Looks for the types that one of two commits does not have in the same place as the other.
pub(super) fn find(
    archive: &mut Archive,
    commits: OldNew<&str>,
    searched: SearchedCommit,
    missing: &[&TrackedType],
) -> Result<MovedTypes> {
    if missing.is_empty() {
        return Ok(MovedTypes::default());
    }
    let Some(changed) = archive.changed_files(commits)? else {
        return Ok(MovedTypes::default());
    };
    let chosen = choose_files(changed, missing);
    let Some(files) = read_changed_files(archive, chosen.files)? else {
        return Ok(MovedTypes::default());
    };
    let matching = Matching::of_files(files.as_ref(), &PackageHistory::default());

    let (known_files, searched_files) = searched.known_and_searched(files.as_ref());
    let mut found = HashMap::default();
    for &types in matching.declared_types() {
        let (known, counterpart) = searched.known_and_searched(types);
        if let Some(place) = TypeAddress::of(known_files.pool(), known) {
            found.insert(place, counterpart);
        }
    }
    if chosen.is_truncated && missing.iter().any(|it| !found.contains_key(&it.place)) {
        archive.note_limit();
    }
    let pool = Arc::clone(searched_files.pool());
    Ok(MovedTypes { pool, found })
}

impl SearchedCommit {
    fn known_and_searched<T>(self, sides: OldNew<T>) -> (T, T) {
        match self {
            Self::Old => (sides.new, sides.old),
            Self::New => (sides.old, sides.new),
        }
    }
}

/// Reads both versions of the sources that differ between two commits. Returns `None` if they are
/// out of reach, or if nothing can have moved.
fn read_changed_files(
    archive: &mut Archive,
    chosen: Vec<ChangedFile>,
) -> Result<Option<OldNew<FileSet>>> {
    // A commit that only adds files moves nothing.
    if chosen.iter().all(|file| file.ids.old.is_none()) {
        return Ok(None);
    }

    let mut texts: OldNew<Vec<_>> = OldNew::default();
    for ChangedFile { path, ids } in chosen {
        for (side, id) in [(&mut texts.old, ids.old), (&mut texts.new, ids.new)] {
            let Some(id) = id else {
                continue;
            };
            let Some(text) = archive.read(&path, &id, ReadPurpose::Move)? else {
                return Ok(None);
            };
            side.push(text);
        }
    }
    Ok(Some(texts.map(link_texts)))
}

struct ChosenFiles {
    files: Vec<ChangedFile>,
    /// Whether [`MAX_FILES`] left some out.
    is_truncated: bool,
}

/// Returns the changed sources. Of too many, those count that are most like the files which the
/// types are missing from.
fn choose_files(changed: Vec<ChangedFile>, missing: &[&TrackedType]) -> ChosenFiles {
    let known = KnownFiles::new(missing);

    // Added files have a limit of their own. Otherwise, the neighbors of a moved file could crowd
    // out the place that it came from.
    let mut existing = Vec::new();
    let mut added = Vec::new();
    for file in changed {
        if !is_proto(&file.path) && !known.paths.contains(&*file.path) {
            continue;
        }
        if file.ids.old.is_some() {
            existing.push(file);
        } else {
            added.push(file);
        }
    }

    let source_count = existing.len() + added.len();
    let mut files = known.most_alike(existing);
    files.extend(known.most_alike(added));
    ChosenFiles {
        is_truncated: files.len() < source_count,
        files,
    }
}

/// The files in which some missing types were seen last.
struct KnownFiles<'t> {
    missing: &'t [&'t TrackedType],
    paths: HashSet<&'t str>,
    names: HashSet<&'t str>,
}

impl<'t> KnownFiles<'t> {
    fn new(missing: &'t [&'t TrackedType]) -> Self {
        let paths: HashSet<&str> = missing
            .iter()
            .map(|tracked_type| &*tracked_type.place.file)
            .collect();
        let names = paths.iter().map(|path| file_name(path)).collect();
        Self {
            missing,
            paths,
            names,
        }
    }

    /// Returns as many of some files as may be read, starting with the one that is most like these.
    fn most_alike(&self, mut files: Vec<ChangedFile>) -> Vec<ChangedFile> {
        files.sort_by_cached_key(|file| Reverse(self.likeness(&file.path)));
        files.truncate(MAX_FILES + self.paths.len());
        files
    }

    /// Returns a key that is greater the more a path is like one of these.
    fn likeness(&self, path: &str) -> impl Ord + use<> {
        let has_same_path = self.paths.contains(path);
        let has_same_name = self.names.contains(file_name(path));

        let compared = self.missing.iter().take(MAX_COMPARED_PATHS);
        let shared = compared
            .map(|tracked_type| shared_parts(Path::new(path), Path::new(&*tracked_type.place.file)))
            .max();
        (has_same_path, has_same_name, shared)
    }
}
