//! Tells which first-parent commits changed a schema, for all subjects and languages.
//!
//! Each `git log -- PATH` visits every commit and its root tree, and a search needs another log for each former name of a
//! file, each subject and each branch. So git only lists the commits, once. The root trees then show which commits changed
//! `proto/`, the trees of `proto/` show which changed `proto/shop/`, and so on. Each directory is compared once, for all
//! later searches.

use std::collections::BTreeMap;
use std::sync::Arc;

use itertools::Itertools;

use super::logged::{ChangedFile, LOG, LoggedCommit};
use super::missing_revisions::FetchDepth;
use super::objects::{EntryKind, RawEntry, TreeEntry, differing_entries};
use super::processes::MAX_OUTPUT;
use super::refs::{FULL_ID_LENGTH, is_commit_id};
use super::repository::Repository;
use super::segments::{DirectoryLog, EntryChange, FirstParents, Segment};
use crate::model::{InputError, OldNew, Result};
use crate::parallel::lock;

/// The memory that one [`EntryChange`] takes, roughly.
const CHANGE_BYTES: u64 = 200;

/// A stretch of first-parent history.
#[derive(Clone, Copy)]
pub struct CommitRange<'a> {
    /// The newest commit.
    pub last: &'a str,
    /// The commit whose own history is left out, if any.
    pub excluded: Option<&'a str>,
}

impl<'a> CommitRange<'a> {
    /// The whole history of `last`.
    pub fn up_to(last: &'a str) -> Self {
        Self {
            last,
            excluded: None,
        }
    }

    /// The commits that `last` has and `excluded` lacks.
    pub fn between(excluded: &'a str, last: &'a str) -> Self {
        Self {
            last,
            excluded: Some(excluded),
        }
    }

    /// Returns the argument for `git log`.
    pub(super) fn argument(self) -> String {
        match self.excluded {
            Some(excluded) => format!("{excluded}..{}", self.last),
            None => self.last.to_owned(),
        }
    }
}

/// Some of the schemas that are directly in a directory.
pub(super) struct WantedSchemas<'a> {
    /// Empty for the root.
    pub(super) directory: &'a str,
    pub(super) name: NamePattern<'a>,
}

pub(super) enum NamePattern<'a> {
    Exactly(&'a str),
    EndingWith(&'a str),
}

impl NamePattern<'_> {
    fn select<'l>(&self, log: &'l DirectoryLog) -> Vec<(&'l String, &'l Vec<EntryChange>)> {
        match *self {
            Self::Exactly(name) => Vec::from_iter(log.get_key_value(name)),
            Self::EndingWith(suffix) => log
                .iter()
                .filter(|(name, _)| name.ends_with(suffix))
                .collect(),
        }
    }
}

/// A commit that changed a directory, and the directory's trees.
type TreeChange = (usize, OldNew<Option<Arc<str>>>);

impl Repository {
    /// Lists the first-parent commits that changed the `wanted` schemas, newest first.
    pub(super) fn log_of_schemas(
        &self,
        range: CommitRange<'_>,
        wanted: &[WantedSchemas<'_>],
    ) -> Result<Vec<LoggedCommit>> {
        let mut log = Vec::new();
        self.visit_segments(range, |segment, start| {
            log.extend(segment.log(self, start, wanted)?);
            Ok(())
        })?;
        Ok(log)
    }

    /// Whether one of the `wanted` names changed as a directory. `Shop.Proto/` is a usual name for a project.
    pub(super) fn changes_directory(
        &self,
        range: CommitRange<'_>,
        wanted: &[WantedSchemas<'_>],
    ) -> Result<bool> {
        let mut is_found = false;
        self.visit_segments(range, |segment, _| {
            for WantedSchemas { directory, name } in wanted {
                let named = name.select(segment.directory(self, directory)?);
                let mut changes = named.into_iter().flat_map(|(_, changes)| changes);
                is_found |= changes.any(|change| change.trees().is_some());
            }
            Ok(())
        })?;
        Ok(is_found)
    }

    /// Returns the IDs of the first-parent commits in a `range`, newest first.
    pub fn first_parent_ids(&self, range: CommitRange<'_>) -> Result<Vec<String>> {
        let mut ids = Vec::new();
        self.visit_segments(range, |segment, start| {
            let commits = &segment.commits[start..];
            ids.extend(commits.iter().map(|commit| commit.id.clone()));
            Ok(())
        })?;
        Ok(ids)
    }

    /// Passes each segment of a `range` to `visit`, newest first, with the index at which the range enters it.
    fn visit_segments(
        &self,
        range: CommitRange<'_>,
        mut visit: impl FnMut(&mut Segment, usize) -> Result<()>,
    ) -> Result<()> {
        let last = match range.last {
            id if is_commit_id(id) && id.len() >= FULL_ID_LENGTH => id.to_owned(),
            name => self.require_commit(name, FetchDepth::OneCommit)?,
        };
        // Other subjects wait here, because they would only repeat the same work.
        let mut all = lock(&self.first_parents);
        let known = all.entry(range.excluded.map(str::to_owned)).or_default();
        if !known.places.contains_key(&last) {
            let last = &last;
            known.add(known.unknown_commits(self, CommitRange { last, ..range })?);
        }

        let mut next = known.places.get(&last).copied();
        // Replacement objects can make a commit its own ancestor, but a segment only leads to older ones.
        let mut limit = usize::MAX;
        while let Some(place) = next.filter(|place| place.segment < limit) {
            let segment = &mut known.segments[place.segment];
            visit(segment, place.commit)?;
            let parent = segment.commits.last().and_then(|last| last.parent.as_ref());
            next = parent.and_then(|parent| known.places.get(parent)).copied();
            limit = place.segment;
        }
        Ok(())
    }
}

impl FirstParents {
    /// Returns the commits of a `range`, up to the first known one.
    fn unknown_commits(
        &self,
        repository: &Repository,
        range: CommitRange<'_>,
    ) -> Result<Vec<LoggedCommit>> {
        // A branch is usually a few commits away from its baseline. A descendant of a commit in the range, or of the
        // excluded one, is in the range too.
        if range.excluded.is_some() || !self.places.is_empty() {
            let mut near = Vec::new();
            for commit in repository.near_commits(range.last) {
                if range.excluded == Some(&commit.id) || self.places.contains_key(&*commit.id) {
                    return Ok(near);
                }
                near.push(LoggedCommit::from(&*commit));
            }
        }

        let range = range.argument();
        let args = [LOG, &["--first-parent", "--end-of-options", &range, "--"]].concat();
        let output = repository.output(&args)?;
        let commits = output.split('\0').filter_map(LoggedCommit::parse_header);
        let unknown = commits.take_while(|commit| !self.places.contains_key(&commit.id));
        Ok(unknown.collect())
    }
}

impl Segment {
    /// Lists the commits from index `start` on that changed the `wanted` schemas.
    fn log(
        &mut self,
        repository: &Repository,
        start: usize,
        wanted: &[WantedSchemas<'_>],
    ) -> Result<Vec<LoggedCommit>> {
        // Git lists the files of a commit in the order of their paths.
        let mut files: BTreeMap<usize, BTreeMap<String, ChangedFile>> = BTreeMap::new();
        for WantedSchemas { directory, name } in wanted {
            for (name, changes) in name.select(self.directory(repository, directory)?) {
                let path = [directory, &**name].into_iter();
                let path = path.filter(|part| !part.is_empty()).join("/");
                for change in changes {
                    if change.commit >= start && change.trees().is_none() {
                        let ids = change.ids_of(EntryKind::File);
                        let file = ChangedFile {
                            path: path.clone(),
                            ids,
                        };
                        let in_commit = files.entry(change.commit).or_default();
                        in_commit.insert(path.clone(), file);
                    }
                }
            }
        }

        let commits = files.into_iter().map(|(index, files)| LoggedCommit {
            files: files.into_values().collect(),
            ..self.commits[index].clone()
        });
        Ok(commits.collect())
    }

    /// Returns the log of the directory at `path`, after computing those of its ancestors.
    fn directory(&mut self, repository: &Repository, path: &str) -> Result<&DirectoryLog> {
        let below_root = path.match_indices('/').map(|(slash, _)| &path[..slash]);
        for ancestor in [""].into_iter().chain(below_root).chain([path]) {
            if !self.directories.contains_key(ancestor) {
                let steps = self.tree_changes(repository, ancestor)?;
                let log = self.compare_versions(repository, &steps);
                self.directories.insert(ancestor.to_owned(), log);
            }
        }
        self.known_directory(path)
    }

    fn known_directory(&self, path: &str) -> Result<&DirectoryLog> {
        self.directories[path].as_ref().map_err(InputError::clone)
    }

    /// Returns the commits that changed the directory at `path`. The log of its parent must be known.
    fn tree_changes(&self, repository: &Repository, path: &str) -> Result<Vec<TreeChange>> {
        if !path.is_empty() {
            let (parent, name) = path.rsplit_once('/').unwrap_or(("", path));
            let changes = self
                .known_directory(parent)?
                .get(name)
                .into_iter()
                .flatten();
            let steps = changes.filter_map(|change| Some((change.commit, change.trees()?)));
            return Ok(steps.collect());
        }

        let before = self.commits.last().and_then(|last| last.parent.as_deref());
        let before = before.map(|id| repository.tree_of(id)).transpose()?;
        let trees = self.commits.iter().map(|commit| Some(&commit.tree));
        let pairs = trees.chain([before.as_ref()]).tuple_windows();
        let steps = pairs.map(|(new, old)| OldNew { old, new }.map(Option::<&_>::cloned));
        Ok(steps.enumerate().collect())
    }

    /// Compares the trees of each step. The old tree of one is the new tree of the next, so each is read once.
    fn compare_versions(
        &mut self,
        repository: &Repository,
        steps: &[TreeChange],
    ) -> Result<DirectoryLog> {
        let mut log = DirectoryLog::default();
        let Some((_, newest)) = steps.first() else {
            return Ok(log);
        };
        let older = steps.iter().map(|(_, trees)| &trees.old);
        let ids = [&newest.new].into_iter().chain(older).flatten();
        let ids = ids.cloned().collect_vec();
        let mut trees = repository.read_objects(&ids);
        let mut read = |id: &Option<Arc<str>>| match id {
            Some(id) => trees.next().ok_or_else(|| repository.corrupt_tree(id))?,
            None => Ok(Vec::new()),
        };

        // Generated files can change in every commit, and nobody asks for them.
        let is_kept = |entry: &RawEntry<'_>| {
            entry.kind() == EntryKind::Directory
                || repository.file_types.is_schema((*entry.name()).as_ref())
        };
        let mut new = read(&newest.new)?;
        for (commit, ids) in steps {
            let old = read(&ids.old)?;
            let any_id = ids
                .new
                .as_deref()
                .or(ids.old.as_deref())
                .unwrap_or_default();
            let differing = differing_entries([&old[..], &new[..]].into(), any_id);
            for entries in differing.ok_or_else(|| repository.corrupt_tree(any_id))? {
                if let Some(entry) = entries.new.or(entries.old).filter(is_kept) {
                    self.change_count += 1;
                    let changes = log.entry(entry.name().into_owned()).or_default();
                    changes.push(EntryChange {
                        commit: *commit,
                        entries: entries.map(|entry| entry.map(TreeEntry::from)),
                    });
                }
            }
            if self.change_count * CHANGE_BYTES > MAX_OUTPUT {
                return Err(repository.too_large("the history of the schemas' directories"));
            }
            new = old;
        }
        Ok(log)
    }
}
