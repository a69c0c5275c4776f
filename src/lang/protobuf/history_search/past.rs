//! Follows types back from the compared commit, along its first parents.
//!
//! One `git log` serves many files. As long as the version before a commit has a type in the same
//! file and under the same name, nothing else is read. Where it does not, `moves` looks at the
//! rest of that commit, and another `git log` continues with the file that the type came from.
//!
//! Most commits edit other types of a file. A version is only parsed if its [`Excerpt`] differs.

use std::collections::BTreeMap;
use std::mem;
use std::sync::Arc;

use foldhash::HashSet;

use super::moves::{self, SearchedCommit};
use super::texts::{TrackedType, link_texts};
use crate::lang::protobuf::schema::{Pool, Target};
use crate::lang::protobuf::syntax::Excerpt;
use crate::lang::protobuf::{Earlier, Occasion, TypeAddress};
use crate::model::{OldNew, Result};
use crate::vfs::{Archive, ArchivedText, ChangedFile, LoggedCommit, ReadPurpose};

/// Returns what some types of the commit `base` were before it, the newest version of each first.
pub(super) fn search(
    archive: &mut Archive,
    base: &str,
    tracked_types: Vec<TrackedType>,
) -> Result<Vec<Earlier>> {
    let mut walk = PastWalk {
        archive,
        pending: Vec::new(),
        earlier: Vec::new(),
    };
    for tracked_type in tracked_types {
        let followed = FollowedType {
            tracked_type,
            is_present: true,
            versions_read: 0,
        };
        walk.queue(base, followed);
    }

    while let Some(query) = walk.pending.pop() {
        walk.run(query)?;
    }
    Ok(walk.earlier)
}

/// A type on its way back through the commits.
struct FollowedType {
    tracked_type: TrackedType,
    /// Whether the commit that the walk has reached has it. If not, older ones still may, because
    /// a type can be removed and restored.
    is_present: bool,
    versions_read: usize,
}

/// What one run of `git log` looks for.
struct LogQuery {
    /// The commit to go back from.
    start: String,
    /// The types that are followed, by the paths of their files.
    files: BTreeMap<Arc<str>, FollowedFile>,
}

/// The followed types of one file.
#[derive(Default)]
struct FollowedFile {
    types: Vec<FollowedType>,
    /// The excerpt of the last version in which all of `types` were looked up.
    searched: Option<Excerpt>,
}

impl FollowedFile {
    fn push(&mut self, followed: FollowedType) {
        self.types.push(followed);
        self.searched = None;
    }

    /// Parses a version, unless it has syntax errors or declares the types like the last one.
    fn parse_if_changed(&mut self, text: ArchivedText) -> Option<Arc<Pool>> {
        // One part of a full name is the name of the enclosing top-level declaration.
        let mut names = HashSet::default();
        for followed in &self.types {
            names.extend(
                followed
                    .tracked_type
                    .place
                    .name
                    .split('.')
                    .map(str::as_bytes),
            );
        }
        let excerpt = Excerpt::scan(&text.bytes, &names);
        if self.searched.as_ref() == Some(&excerpt) {
            return None;
        }

        let pool = Arc::clone(link_texts(vec![text]).pool());
        // A link error outside of the excerpt can leave the types incomplete.
        let is_broken = pool.files.first()?.is_broken;
        self.searched = (!is_broken).then_some(excerpt);
        Some(pool)
    }
}

/// The state of [`search`].
struct PastWalk<'a> {
    archive: &'a mut Archive,
    /// The queries that have not run yet.
    pending: Vec<LogQuery>,
    earlier: Vec<Earlier>,
}

impl PastWalk<'_> {
    /// Follows a type from the commit `start` on. Types that moved together share a query while it
    /// has room.
    fn queue(&mut self, start: &str, followed: FollowedType) {
        let path = Arc::clone(&followed.tracked_type.place.file);
        for query in self.pending.iter_mut().rev() {
            let has_room =
                query.files.len() < Archive::MAX_PATHS || query.files.contains_key(&path);
            if query.start == start && has_room {
                query.files.entry(path).or_default().push(followed);
                return;
            }
        }

        let mut file = FollowedFile::default();
        file.push(followed);
        self.pending.push(LogQuery {
            start: start.to_owned(),
            files: BTreeMap::from([(path, file)]),
        });
    }

    /// Runs `git log` for a query, and takes its types back through each commit.
    fn run(&mut self, mut query: LogQuery) -> Result<()> {
        let paths: Vec<&str> = query.files.keys().map(|path| &**path).collect();
        let Some(log) = self.archive.log(&query.start, &paths)? else {
            return Ok(());
        };

        for commit in &log {
            let Some(parent) = &commit.parent else {
                return self.note_end_of_clone(commit, &query);
            };

            let mut missing = Vec::new();
            for change in &commit.files {
                if let Some(file) = query.files.get_mut(&*change.path) {
                    missing.extend(self.undo_change(file, change, commit)?);
                }
            }
            self.follow_moves(missing, commit, parent, &mut query)?;
        }
        Ok(())
    }

    /// Looks for the types of a file in its version before a commit. Removes and returns those that
    /// the commit added to the file, because they may have been moved.
    fn undo_change(
        &mut self,
        file: &mut FollowedFile,
        change: &ChangedFile,
        commit: &LoggedCommit,
    ) -> Result<Vec<FollowedType>> {
        let Some(id) = &change.ids.old else {
            // The commit created the file.
            let added = file.types.extract_if(.., |followed| followed.is_present);
            return Ok(added.collect());
        };
        self.count_version(&mut file.types);
        if file.types.is_empty() {
            return Ok(Vec::new());
        }

        let Some(text) = self.archive.read(&change.path, id, ReadPurpose::Version)? else {
            // This version is out of reach, and so are all older ones.
            file.types.clear();
            return Ok(Vec::new());
        };
        let Some(pool) = file.parse_if_changed(text) else {
            return Ok(Vec::new());
        };
        Ok(self.search_version(&mut file.types, &pool, commit))
    }

    /// Counts one more version for each type, and drops those that have reached a limit.
    fn count_version(&mut self, types: &mut Vec<FollowedType>) {
        let is_exhausted = self.archive.is_exhausted(ReadPurpose::Version);
        for mut followed in mem::take(types) {
            if !is_exhausted && followed.versions_read < Archive::MAX_VERSIONS {
                followed.versions_read += 1;
                types.push(followed);
            } else if followed.is_present {
                // As in a shallow clone, a search is complete once it has seen the type being added.
                self.archive.note_limit();
            }
        }
    }

    /// Remembers the `types` that `pool` declares. Removes and returns those that `commit` added.
    fn search_version(
        &mut self,
        types: &mut Vec<FollowedType>,
        pool: &Arc<Pool>,
        commit: &LoggedCommit,
    ) -> Vec<FollowedType> {
        let declared = pool.types_by_address();
        let mut found = Vec::new();
        let mut missing = Vec::new();
        for mut followed in mem::take(types) {
            if let Some(&target) = declared.get(&followed.tracked_type.place) {
                found.push((followed.tracked_type.start.clone(), target));
                followed.is_present = true;
                types.push(followed);
            } else if followed.is_present {
                missing.push(followed);
            } else {
                // It is missing on both sides of the commit, but an older version may have it.
                types.push(followed);
            }
        }
        self.remember(pool, found, commit);
        missing
    }

    /// Looks for where some types were before a commit, and follows them on from there.
    fn follow_moves(
        &mut self,
        missing: Vec<FollowedType>,
        commit: &LoggedCommit,
        parent: &str,
        query: &mut LogQuery,
    ) -> Result<()> {
        let commits = OldNew {
            old: parent,
            new: &commit.id,
        };
        let tracked_types: Vec<&TrackedType> = missing
            .iter()
            .map(|followed| &followed.tracked_type)
            .collect();
        let moved = moves::find(self.archive, commits, SearchedCommit::Old, &tracked_types)?;

        let mut found = Vec::new();
        for mut followed in missing {
            if let Some(&target) = moved.found.get(&followed.tracked_type.place)
                && let Some(place) = TypeAddress::of(&moved.pool, target)
            {
                found.push((followed.tracked_type.start.clone(), target));
                followed.tracked_type.place = place;
            } else {
                followed.is_present = false;
            }

            // If the running query does not cover its file, another `git log` has to.
            match query.files.get_mut(&followed.tracked_type.place.file) {
                Some(file) => file.push(followed),
                None => self.queue(parent, followed),
            }
        }
        self.remember(&moved.pool, found, commit);
        Ok(())
    }

    /// Keeps the versions that some types had until a commit.
    fn remember(
        &mut self,
        pool: &Arc<Pool>,
        types: Vec<(TypeAddress, Target)>,
        commit: &LoggedCommit,
    ) {
        if types.is_empty() {
            return;
        }
        let when = format!("until commit {:.7}", commit.id);
        self.earlier.push(Earlier {
            pool: Arc::clone(pool),
            types,
            occasion: Occasion::Past(when.into()),
        });
    }

    /// Notes that there is more to know, if a type is older than the oldest commit of the clone.
    fn note_end_of_clone(&mut self, oldest: &LoggedCommit, query: &LogQuery) -> Result<()> {
        let mut followed = query.files.values().flat_map(|file| &file.types);
        if followed.any(|followed| followed.is_present) {
            self.archive.note_end_of_log(oldest)?;
        }
        Ok(())
    }
}
