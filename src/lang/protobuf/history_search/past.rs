//! Traces types back through the first-parent history of the baseline commit.
//!
//! A single `git log` covers many files. Nothing else is read as long as a type keeps its file and
//! name. When a type disappears, `moves` searches the rest of the commit, and a new `git log`
//! continues from the type's previous file.
//!
//! Most commits only touch other types in a file, so a version is parsed only if its [`Excerpt`]
//! differs.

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

/// Returns the versions of `tracked_types` before commit `base`, newest first for each type.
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

/// A type being traced back through git history.
struct FollowedType {
    tracked_type: TrackedType,
    /// Whether the type exists in the current commit. If not, older commits can still contain it,
    /// because types can be removed and restored.
    is_present: bool,
    versions_read: usize,
}

/// The parameters of one `git log` invocation.
struct LogQuery {
    /// The commit to start from.
    start: String,
    /// The followed types, keyed by file path.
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

    /// Parses a version of the file. Returns `None` if it has syntax errors or the followed types
    /// are unchanged.
    fn parse_if_changed(&mut self, text: ArchivedText) -> Option<Arc<Pool>> {
        // The excerpt selects top-level declarations by simple name. Collect every component of
        // each type's full name, since one of them names its top-level declaration.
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
    pending: Vec<LogQuery>,
    earlier: Vec<Earlier>,
}

impl PastWalk<'_> {
    /// Queues a type to be followed from commit `start`. Types that moved together share a query,
    /// up to the path limit.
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

    /// Runs `git log` and traces the query's types back through each commit.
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

    /// Looks up the followed types in the file as it was before `commit`. Removes and returns the
    /// types that the commit added, since they may have been moved from elsewhere.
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
            // This version of the file is unavailable, and so are all older versions, so stop
            // following its types.
            file.types.clear();
            return Ok(Vec::new());
        };
        let Some(pool) = file.parse_if_changed(text) else {
            return Ok(Vec::new());
        };
        Ok(self.search_version(&mut file.types, &pool, commit))
    }

    /// Increments each type's version count, dropping types that have reached a limit.
    fn count_version(&mut self, types: &mut Vec<FollowedType>) {
        let is_exhausted = self.archive.is_exhausted(ReadPurpose::Version);
        for mut followed in mem::take(types) {
            if !is_exhausted && followed.versions_read < Archive::MAX_VERSIONS {
                followed.versions_read += 1;
                types.push(followed);
            } else if followed.is_present {
                // Hitting the limit makes the search incomplete only if it has not yet reached the
                // commit that added the type. Shallow clones are treated the same way.
                self.archive.note_limit();
            }
        }
    }

    /// Records the `types` declared in `pool`. Removes and returns the types added by `commit`.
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
                // The type is absent on both sides of this commit, but may exist further back.
                types.push(followed);
            }
        }
        self.remember(pool, found, commit);
        missing
    }

    /// Finds where the `missing` types were before `commit`, and continues following them from
    /// there.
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

            // If the current query does not cover the file, queue another `git log`.
            match query.files.get_mut(&followed.tracked_type.place.file) {
                Some(file) => file.push(followed),
                None => self.queue(parent, followed),
            }
        }
        self.remember(&moved.pool, found, commit);
        Ok(())
    }

    /// Records `types` as they were just before `commit`.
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

    /// Marks the search as incomplete if a type predates the oldest commit in the clone.
    fn note_end_of_clone(&mut self, oldest: &LoggedCommit, query: &LogQuery) -> Result<()> {
        let mut followed = query.files.values().flat_map(|file| &file.types);
        if followed.any(|followed| followed.is_present) {
            self.archive.note_end_of_log(oldest)?;
        }
        Ok(())
    }
}
