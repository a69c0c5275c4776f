//! Turns what the user wrote after `git:` into the commits that it names.

use std::path::Path;
use std::rc::Rc;

use itertools::Itertools;

use super::fetch::FetchDepth;
use super::repository::Repository;
use super::snapshot::Snapshot;
use super::tags;
use crate::model::{ErrorKind, InputError, Result};
use crate::source::argument::Revision;

/// The maximum number of commits that a revision can name.
const MAX_VERSIONS: usize = 10_000;

/// Returns the snapshots that a revision names, oldest first. There are none before the first
/// commit or release. A range only has the commits that changed `path`.
///
/// If they are the history of a proposed schema, `checked` is its commit, or `HEAD` for the work
/// tree.
pub(super) fn snapshots(
    repository: &Rc<Repository>,
    revision: &Revision,
    path: &Path,
    checked: Option<&str>,
    notices: &mut Vec<String>,
) -> Result<Vec<Snapshot>> {
    let snapshots = match revision {
        Revision::Index => vec![Snapshot::of_index(repository)?],
        Revision::Commit(name) if name == "HEAD" && repository.is_unborn()? => {
            notices.push("the repository has no commit yet".to_owned());
            Vec::new()
        }
        Revision::Commit(name) => vec![repository.snapshot(name, name)?],
        Revision::MergeBase(one, other) => {
            let commit = merge_base(repository, name_or_head(one), name_or_head(other))?;
            let name = repository.abbreviate(&commit)?;
            vec![repository.snapshot(&name, &commit)?]
        }
        Revision::Range(from, to) => {
            if repository.is_shallow()? {
                notices.push(format!(
                    "this is a shallow clone, so `git:{revision}` may lack commits"
                ));
            }
            snapshots_in_range(repository, name_or_head(from), name_or_head(to), path)?
        }
        Revision::Tags { first, pattern } => {
            tags::releases(repository, first.as_deref(), pattern, checked, notices)?
        }
    };

    if snapshots.len() > MAX_VERSIONS {
        let origin = revision.origin(String::new());
        let message = format!("matches more than {MAX_VERSIONS} versions");
        return Err(InputError::new(ErrorKind::TooLarge, &origin, message));
    }
    Ok(snapshots)
}

/// Fills in a name that was left out before or after the dots, as in `main...`.
pub(super) fn name_or_head(name: &str) -> &str {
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

/// Returns the commit where the range `from..to` starts, followed by those in it that changed
/// `path`, on any branch.
///
/// Merges that chose between such changes count, too. Therefore the last snapshot always has the
/// final state.
fn snapshots_in_range(
    repository: &Rc<Repository>,
    from: &str,
    to: &str,
    path: &Path,
) -> Result<Vec<Snapshot>> {
    let start = merge_base(repository, from, to)?;
    let mut snapshots = vec![repository.snapshot(&format!("{start:.12}"), &start)?];

    let from_id = repository.require_commit(from, FetchDepth::WholeHistory)?;
    let to_id = repository.require_commit(to, FetchDepth::WholeHistory)?;
    let path = path.to_string_lossy();
    let output = repository.output(&[
        "rev-list",
        // Keep the commits of merged branches, and the merges that dropped their changes.
        "--full-history",
        // Parents come before their children, whatever their dates are.
        "--topo-order",
        "--reverse",
        // With the trees, git does not have to run again for each commit.
        "--format=%T",
        // That is enough for the caller to see that there are too many.
        &format!("--max-count={}", MAX_VERSIONS + 1),
        "--end-of-options",
        &format!("{from_id}..{to_id}"),
        "--",
        // Git refuses an empty path.
        if path.is_empty() { "." } else { &path },
    ])?;

    // Git prints two lines for each commit: `commit 71aa48a…`, and then the id of its tree.
    for (header, tree) in output.lines().tuples() {
        let commit = header.trim_start_matches("commit ");
        let name = format!("{commit:.12}");
        snapshots.push(Snapshot::of_tree(repository, &name, tree));
    }
    Ok(snapshots)
}
