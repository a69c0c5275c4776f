//! Turns what the user wrote after `git:` into the commits that it names.

use std::path::Path;
use std::rc::Rc;

use itertools::Itertools;

use super::tags::{self, Releases};
use crate::model::{ErrorKind, Incomplete, InputError, MissingData, Result, with_slashes};
use crate::vfs::git::fetch::FetchDepth;
use crate::vfs::git::objects::short_id;
use crate::vfs::git::repository::Repository;
use crate::vfs::git::snapshot::Snapshot;
use crate::vfs::revision::Revision;

/// The maximum number of commits that a revision can name.
const MAX_VERSIONS: usize = 10_000;

/// The commits that a revision names.
#[derive(Default)]
pub struct NamedCommits {
    /// Oldest first. There are none if the repository has no commit or release yet.
    pub snapshots: Vec<Snapshot>,
    /// Why there are none, if that is so.
    pub note: Option<String>,
    /// Why there may be more.
    pub incomplete: Option<Incomplete>,
}

impl NamedCommits {
    /// Returns the commits that a revision names. Of a range, only those that changed `path` are
    /// included.
    ///
    /// `checked_commit` is the commit that they will be compared with, if any. It only matters for
    /// a pattern such as `v*`: if that commit is a release, only earlier releases are returned.
    pub fn find(
        repository: &Rc<Repository>,
        revision: &Revision,
        path: &Path,
        checked_commit: Option<&str>,
    ) -> Result<Self> {
        let commits = match revision {
            Revision::Index => Self::only(Snapshot::of_index(repository)?),
            Revision::Commit(name) if name == "HEAD" && repository.is_unborn()? => {
                Self::none("the repository has no commit yet".to_owned())
            }
            Revision::Commit(name) => Self::only(repository.snapshot(name)?),
            Revision::MergeBase(one, other) => {
                let commit = merge_base(repository, name_or_head(one), name_or_head(other))?;
                let name = repository.abbreviate(&commit)?;
                Self::only(repository.snapshot_named(&name, &commit)?)
            }
            Revision::Range(from, to) => Self {
                snapshots: snapshots_in_range(
                    repository,
                    name_or_head(from),
                    name_or_head(to),
                    path,
                )?,
                note: None,
                incomplete: repository
                    .incomplete_if_shallow(MissingData::Commits(revision.to_string()))?,
            },
            Revision::Tags { first, pattern } => {
                match tags::releases(repository, first.as_deref(), pattern, checked_commit)? {
                    Releases::Found(snapshots) => Self {
                        snapshots,
                        note: None,
                        // Nothing tells whether a shallow clone has fetched all tags.
                        incomplete: repository.incomplete_if_shallow(MissingData::Tags)?,
                    },
                    Releases::NoneYet(reason) => {
                        Self::none(format!("there is nothing to compare: {reason}"))
                    }
                }
            }
        };

        if commits.snapshots.len() > MAX_VERSIONS {
            // The error is about the revision as a whole, so it names no file.
            let no_path = String::new();
            let origin = revision.origin(no_path);
            let message = format!("matches more than {MAX_VERSIONS} versions");
            return Err(InputError::new(ErrorKind::TooLarge, &origin, message));
        }
        Ok(commits)
    }

    fn only(snapshot: Snapshot) -> Self {
        Self {
            snapshots: vec![snapshot],
            ..Self::default()
        }
    }

    /// Returns no commits, for a reason that users are told.
    fn none(note: String) -> Self {
        Self {
            note: Some(note),
            ..Self::default()
        }
    }
}

/// Fills in a name that was left out before or after the dots, as in `main...`.
pub fn name_or_head(name: &str) -> &str {
    if name.is_empty() { "HEAD" } else { name }
}

/// Returns the id of the commit where two branches separated. Fails if there is none.
fn merge_base(repository: &Repository, one: &str, other: &str) -> Result<String> {
    match repository.query(&["merge-base", "--end-of-options", one, other]) {
        Ok(Some(commit)) => Ok(commit),
        Ok(None) => {
            let message = format!("`{one}` and `{other}` have no common ancestor");
            Err(repository.missing_history_error(message)?)
        }
        Err(error) => {
            // If a name is unknown, prefer the error that says how to fetch it.
            repository.require_commit(one, FetchDepth::WholeHistory)?;
            repository.require_commit(other, FetchDepth::WholeHistory)?;
            Err(error)
        }
    }
}

/// Returns the commit where the range `from..to` starts, followed by the commits in the range that
/// changed `path`, on any branch.
///
/// A merge is included if it had to choose between versions of `path`. Therefore the last snapshot
/// always has the final state of `path`.
fn snapshots_in_range(
    repository: &Rc<Repository>,
    from: &str,
    to: &str,
    path: &Path,
) -> Result<Vec<Snapshot>> {
    let start = merge_base(repository, from, to)?;
    let mut snapshots = vec![repository.snapshot_named(&short_id(&start), &start)?];

    let from_id = repository.require_commit(from, FetchDepth::WholeHistory)?;
    let to_id = repository.require_commit(to, FetchDepth::WholeHistory)?;
    let path = with_slashes(path);
    let output = repository.output(&[
        "rev-list",
        // Keep the commits of merged branches, and the merges that dropped their changes.
        "--full-history",
        // Parents come before their children, whatever their dates are.
        "--topo-order",
        "--reverse",
        // Print the id of each commit's tree, so that git does not have to run again for it.
        "--format=%T",
        // One more than the limit is enough for the caller to see that there are too many.
        &format!("--max-count={}", MAX_VERSIONS + 1),
        "--end-of-options",
        &format!("{from_id}..{to_id}"),
        "--",
        // Git rejects an empty path.
        if path.is_empty() { "." } else { &path },
    ])?;

    // Git prints two lines for each commit: `commit 71aa48a…`, and then the id of its tree.
    for (header, tree) in output.lines().tuples() {
        let commit = header.trim_start_matches("commit ");
        snapshots.push(Snapshot::of_tree(repository, &short_id(commit), tree));
    }
    Ok(snapshots)
}
