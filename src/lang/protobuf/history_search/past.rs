//! Follows types back from the compared commit, along its first parents.
//!
//! One `git log` serves many files. As long as the version before a commit has a type in the same
//! file and under the same name, nothing else is read. Where it does not, `moves` looks at the
//! rest of that commit, and another `git log` continues with the file that the type came from.

use std::collections::BTreeMap;
use std::mem;
use std::rc::Rc;
use std::sync::Arc;

use foldhash::HashMap;

use super::archive::{Archive, MANY_TEXTS, ReadPurpose, TrackedType, link_texts};
use super::moves::{self, SearchedCommit};
use crate::lang::protobuf::schema::{Pool, Target};
use crate::lang::protobuf::{Earlier, Occasion, TypeAddress};
use crate::model::{MissingData, OldNew, Result};
use crate::parallel;
use crate::vfs::{ChangedFile, LoggedCommit};

/// How many earlier versions of the file that declares a type are read.
const MAX_VERSIONS: usize = 1_000;

/// How many paths one `git log` gets.
const MAX_PATHS: usize = 200;

/// How often `git log` runs.
const MAX_LOGS: usize = 500;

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

    for _ in 0..MAX_LOGS {
        let Some(query) = walk.pending.pop() else {
            break;
        };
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
    files: BTreeMap<Arc<str>, Vec<FollowedType>>,
}

/// The versions that the commits of a log have replaced, by their paths and the ids of their
/// contents. Those that are out of reach are missing.
type ReplacedFiles<'l> = HashMap<&'l str, HashMap<Rc<str>, Arc<Pool>>>;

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
            let has_room = query.files.len() < MAX_PATHS || query.files.contains_key(&path);
            if query.start == start && has_room {
                query.files.entry(path).or_default().push(followed);
                return;
            }
        }

        self.pending.push(LogQuery {
            start: start.to_owned(),
            files: BTreeMap::from([(path, vec![followed])]),
        });
    }

    /// Runs `git log` for a query, and takes its types back through each commit.
    fn run(&mut self, mut query: LogQuery) -> Result<()> {
        if self.archive.is_exhausted(ReadPurpose::Version) {
            return Ok(());
        }
        let paths: Vec<&str> = query.files.keys().map(|path| &**path).collect();
        let log = self.archive.repository.log_of_files(&query.start, &paths);
        let log = self.archive.within_reach(log)?.unwrap_or_default();
        let replaced = self.read_replaced_files(&log)?;

        for commit in &log {
            let Some(parent) = &commit.parent else {
                return self.note_end_of_clone(commit, &query);
            };

            let mut missing = Vec::new();
            for file in &commit.files {
                if let Some(types) = query.files.get_mut(&*file.path) {
                    missing.extend(self.undo_change(types, file, commit, &replaced));
                }
            }
            self.follow_moves(missing, commit, parent, &mut query)?;
        }
        Ok(())
    }

    /// Reads and parses the versions that the commits of a log have replaced.
    fn read_replaced_files<'l>(&mut self, log: &'l [LoggedCommit]) -> Result<ReplacedFiles<'l>> {
        let mut versions_left: HashMap<&str, usize> = HashMap::default();
        let mut keys = Vec::new();
        let mut texts = Vec::new();
        for file in log.iter().flat_map(|commit| &commit.files) {
            let left = versions_left.entry(&file.path).or_insert(MAX_VERSIONS);
            let Some(id) = &file.ids.old else {
                continue;
            };
            if *left == 0 {
                continue;
            }

            if let Some(text) = self.archive.read(&file.path, id, ReadPurpose::Version)? {
                *left -= 1;
                keys.push((&*file.path, id));
                texts.push(text);
            } else {
                // The search ends at a version that is out of reach, so older ones are of no use.
                *left = 0;
            }
        }

        let pools = parallel::map(texts, MANY_TEXTS, |text| {
            Arc::clone(link_texts(vec![text]).pool())
        });
        let mut replaced = ReplacedFiles::default();
        for ((path, id), pool) in keys.into_iter().zip(pools) {
            replaced
                .entry(path)
                .or_default()
                .insert(Rc::clone(id), pool);
        }
        Ok(replaced)
    }

    /// Looks for some `types` in the version that their `file` had before a commit, and remembers
    /// those that it has.
    ///
    /// The types that only came into the file with this commit may have been moved. They are taken
    /// out of `types`, and returned.
    fn undo_change(
        &mut self,
        types: &mut Vec<FollowedType>,
        file: &ChangedFile,
        commit: &LoggedCommit,
        replaced: &ReplacedFiles<'_>,
    ) -> Vec<FollowedType> {
        types.retain(|followed| followed.versions_read < MAX_VERSIONS);
        if types.is_empty() {
            return Vec::new();
        }
        let Some(id) = &file.ids.old else {
            // The commit created the file.
            return types
                .extract_if(.., |followed| followed.is_present)
                .collect();
        };
        let Some(pool) = replaced.get(&*file.path).and_then(|pools| pools.get(id)) else {
            // This version is out of reach, and so are all older ones.
            types.clear();
            return Vec::new();
        };
        // Nobody can have used a version that cannot be parsed, so it is as if it had never been.
        if pool.files.is_empty() {
            return Vec::new();
        }

        let declared = pool.types_by_address();
        let mut found = Vec::new();
        let mut missing = Vec::new();
        for mut followed in mem::take(types) {
            followed.versions_read += 1;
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
                Some(types) => types.push(followed),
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
        let mut followed = query.files.values().flatten();
        let repository = &self.archive.repository;
        if !followed.any(|followed| followed.is_present) || repository.is_root_commit(&oldest.id)? {
            return Ok(());
        }

        // This outweighs that the clone is also partial: no content helps without its commit.
        if let Some(incomplete) = repository.incomplete_if_shallow(MissingData::EarlierVersions)? {
            self.archive.incomplete = Some(incomplete);
        }
        Ok(())
    }
}
