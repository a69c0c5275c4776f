//! Finds types that were moved or renamed between two commits.
//!
//! The files that differ between the commits go through the normal matcher, so
//! the history search uses the same definition of a move as any other comparison.

use std::cmp::Reverse;
use std::path::Path;
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;
use memchr::memmem;

use super::texts::{TrackedType, link_texts, may_declare};
use crate::compiler::schema::{Pool, Target};
use crate::lang::found::TypeAddress;
use crate::lang::protobuf::compare::matching::{Member, Members};
use crate::lang::protobuf::load::is_proto;
use crate::lang::protobuf::{FileSet, Matching, PackageHistory};
use crate::model::{OldNew, Result, file_name, shared_parts};
use crate::vfs::{Archive, ArchivedText, ChangedFile, ReadPurpose};
use crate::wording::simple_name;

/// The maximum number of files parsed per commit, applied separately to added files and to modified
/// or deleted files. Each file with a missing type raises the limit by one.
const MAX_FILES: usize = 1_000;

/// The maximum number of known paths that each changed file is compared with, to rank it by similarity.
const MAX_COMPARED_PATHS: usize = 8;

/// The commit to search. The type is known to exist in the other commit.
#[derive(Clone, Copy)]
pub(super) enum SearchedCommit {
    Old,
    New,
}

#[derive(Default)]
pub(super) struct MovedTypes {
    /// The declarations read from the searched commit.
    pub(super) pool: Arc<Pool>,
    /// Maps the known address of each type to its counterpart in `pool`.
    pub(super) counterparts: HashMap<TypeAddress, Target>,
}

/// Searches for the `missing` types, which are not at the same address in both commits.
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
    let FilesToRead { mut files, others } = choose_files(changed, missing);
    let moved = match_types(archive, &files, searched)?;

    let mut lost = missing.to_vec();
    lost.retain(|wanted| !moved.counterparts.contains_key(&wanted.place));
    if lost.is_empty() || others.is_empty() {
        return Ok(moved);
    }
    let Candidates {
        mut namesakes,
        lookalikes,
    } = candidates(archive, commits, others, searched, &lost)?;
    if namesakes.len() > MAX_FILES {
        archive.note_limit();
        return Ok(moved);
    }
    // Any number of files can have an `id` and a `name`, which must not leave a check undecided.
    namesakes.extend(lookalikes.into_iter().take(MAX_FILES));
    if namesakes.is_empty() {
        return Ok(moved);
    }
    files.extend(namesakes);
    match_types(archive, &files, searched)
}

/// Searches the possible `originals` of a file for the type that `commit` copied to make `copy`.
///
/// Unrelated examples share names too, so the copy must have all members of the original.
pub(super) fn find_original(
    archive: &mut Archive,
    commit: &str,
    copy: &TrackedType,
    originals: &[ArchivedText],
) -> Result<MovedTypes> {
    let TypeAddress { file, name } = &copy.place;
    let may_have_type = |text: &&ArchivedText| may_declare(&text.bytes, simple_name(name));
    let namesakes = originals
        .iter()
        .filter(may_have_type)
        .cloned()
        .collect_vec();
    if namesakes.is_empty() {
        return Ok(MovedTypes::default());
    }
    let copied = link_texts(Vec::from_iter(archive.read_at(commit, file)?));
    let declared = copied.pool().types_by_address();
    let Some(copied) = declared
        .get(&copy.place)
        .and_then(|&target| Members::of(copied.pool(), target))
    else {
        return Ok(MovedTypes::default());
    };

    let is_copied = |member: Member<'_>| {
        copied
            .named(member.name)
            .is_some_and(|kept| kept.number == member.number)
    };
    for text in namesakes {
        let address = TypeAddress {
            file: Arc::clone(&text.path),
            name: name.clone(),
        };
        let pool = Arc::clone(link_texts(vec![text]).pool());
        if let Some(&original) = pool.types_by_address().get(&address)
            && Members::of(&pool, original)
                .is_some_and(|members| members.len() > 0 && members.iter().all(is_copied))
        {
            let counterparts = HashMap::from_iter([(copy.place.clone(), original)]);
            return Ok(MovedTypes { pool, counterparts });
        }
    }
    Ok(MovedTypes::default())
}

/// Matches the types in both versions of the changed `files`.
fn match_types(
    archive: &mut Archive,
    files: &[ChangedFile],
    searched: SearchedCommit,
) -> Result<MovedTypes> {
    let Some(files) = read_changed_files(archive, files)? else {
        return Ok(MovedTypes::default());
    };
    let matching = Matching::of_files(files.as_ref(), &PackageHistory::default());

    let (known_files, searched_files) = searched.known_and_searched(files.as_ref());
    let mut counterparts = HashMap::default();
    for &types in matching.declared_types() {
        let (known, counterpart) = searched.known_and_searched(types);
        if let Some(address) = TypeAddress::of(known_files.pool(), known) {
            counterparts.insert(address, counterpart);
        }
    }
    let pool = Arc::clone(searched_files.pool());
    Ok(MovedTypes { pool, counterparts })
}

/// The files that may declare a lost type.
#[derive(Default)]
struct Candidates {
    /// Those with its simple name.
    namesakes: Vec<ChangedFile>,
    /// Those with the names of most of its members, in which it may have another name.
    lookalikes: Vec<ChangedFile>,
}

/// Searches the texts that the `files` have in the `searched` commit for the `lost` types.
///
/// A commit that updates thousands of vendored files can also add a type. Parsing them all would take seconds, and
/// skipping them would leave every later addition to that type undecided.
fn candidates(
    archive: &mut Archive,
    commits: OldNew<&str>,
    files: Vec<ChangedFile>,
    searched: SearchedCommit,
    lost: &[&TrackedType],
) -> Result<Candidates> {
    let names: HashSet<&str> = lost
        .iter()
        .map(|lost| simple_name(&lost.place.name))
        .collect();
    let (known_commit, _) = searched.known_and_searched(commits);
    let members = member_names(archive, known_commit, lost)?;

    let mut found = Candidates::default();
    for file in files {
        let (_, Some(id)) = searched.known_and_searched(file.ids.as_ref()) else {
            continue;
        };
        let Some(text) = archive.read(&file.path, id, ReadPurpose::Move)? else {
            continue;
        };
        let has_most = |members: &Vec<String>| {
            let is_in_text = |name: &&String| memmem::find(&text.bytes, name.as_bytes()).is_some();
            2 * members.iter().filter(is_in_text).count() > members.len()
        };
        if names.iter().any(|name| may_declare(&text.bytes, name)) {
            found.namesakes.push(file);
        } else if members.iter().any(has_most) {
            found.lookalikes.push(file);
        }
    }
    Ok(found)
}

/// Returns the names of the members that each of the `types` has in `commit`.
fn member_names(
    archive: &mut Archive,
    commit: &str,
    types: &[&TrackedType],
) -> Result<Vec<Vec<String>>> {
    let mut texts = Vec::new();
    for path in types.iter().map(|tracked| &tracked.place.file).unique() {
        texts.extend(archive.read_at(commit, path)?);
    }
    let files = link_texts(texts);
    let declared = files.pool().types_by_address();
    let members = types
        .iter()
        .filter_map(|tracked| Members::of(files.pool(), *declared.get(&tracked.place)?));
    let names = |members: Members<'_>| {
        members
            .iter()
            .map(|member| member.name.to_owned())
            .collect()
    };
    Ok(members.map(names).collect())
}

impl SearchedCommit {
    fn known_and_searched<T>(self, sides: OldNew<T>) -> (T, T) {
        match self {
            Self::Old => (sides.new, sides.old),
            Self::New => (sides.old, sides.new),
        }
    }
}

/// Reads both versions of the changed sources. Returns `None` if they are unavailable or nothing
/// can have moved.
fn read_changed_files(
    archive: &mut Archive,
    chosen: &[ChangedFile],
) -> Result<Option<OldNew<FileSet>>> {
    // A commit that only adds files cannot move anything.
    if chosen.iter().all(|file| file.ids.old.is_none()) {
        return Ok(None);
    }

    let mut texts: OldNew<Vec<_>> = OldNew::default();
    for ChangedFile { path, ids } in chosen {
        for (side, id) in [(&mut texts.old, &ids.old), (&mut texts.new, &ids.new)] {
            let Some(id) = id else {
                continue;
            };
            let Some(text) = archive.read(path, id, ReadPurpose::Move)? else {
                return Ok(None);
            };
            side.push(text);
        }
    }
    Ok(Some(texts.map(link_texts)))
}

struct FilesToRead {
    files: Vec<ChangedFile>,
    /// The sources beyond [`MAX_FILES`].
    others: Vec<ChangedFile>,
}

/// Selects the changed sources to read. If there are too many, prefers paths similar to the last
/// known files of the missing types.
fn choose_files(changed: Vec<ChangedFile>, missing: &[&TrackedType]) -> FilesToRead {
    let known = KnownFiles::new(missing);

    // Added files have a separate limit, so that the neighbors of a moved file cannot crowd out its
    // original location.
    let mut modified_or_deleted = Vec::new();
    let mut added = Vec::new();
    for file in changed {
        if !is_proto(&file.path) && !known.paths.contains(&*file.path) {
            continue;
        }
        if file.ids.old.is_some() {
            modified_or_deleted.push(file);
        } else {
            added.push(file);
        }
    }

    let mut others = known.split_off_least_alike(&mut modified_or_deleted);
    others.extend(known.split_off_least_alike(&mut added));
    FilesToRead {
        files: modified_or_deleted.into_iter().chain(added).collect(),
        others,
    }
}

/// The files where the missing types were last seen.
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

    /// Sorts `files` by decreasing similarity to the known files, and removes and returns those beyond the limit.
    fn split_off_least_alike(&self, files: &mut Vec<ChangedFile>) -> Vec<ChangedFile> {
        files.sort_by_cached_key(|file| Reverse(self.likeness(&file.path)));
        files.split_off(files.len().min(MAX_FILES + self.paths.len()))
    }

    /// Returns a sort key that increases with similarity to the known paths.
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
