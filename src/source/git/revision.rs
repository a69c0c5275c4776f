//! Finds the commits that a revision names.

use std::iter;
use std::path::Path;
use std::rc::Rc;

use itertools::Itertools;

use super::repository::Repository;
use super::snapshot::Snapshot;
use super::tags;
use crate::model::{ErrorKind, InputError, Result};
use crate::source::argument::Revision;

/// The maximum number of commits that a revision can name.
const MAX_VERSIONS: usize = 10_000;

/// The snapshots that a revision names, oldest first. There is none before the first commit or release. A range only has the commits
/// that changed `path`.
///
/// If they are the history of a proposed schema, `checked` is its commit, or `HEAD` for the work tree.
pub(super) fn find(
    repository: &Rc<Repository>,
    revision: &Revision,
    path: &Path,
    checked: Option<&str>,
    notices: &mut Vec<String>,
) -> Result<Vec<Snapshot>> {
    let found = match revision {
        Revision::Index => vec![Snapshot::of_index(repository)?],
        Revision::Commit(name) if name == "HEAD" && repository.is_unborn()? => {
            notices.push("the repository has no commit yet".to_owned());
            Vec::new()
        }
        Revision::Commit(name) => vec![repository.snapshot(name, name)?],
        Revision::MergeBase(one, other) => {
            let base = merge_base(repository, [or_head(one), or_head(other)])?;
            vec![repository.snapshot(&repository.short(&base)?, &base)?]
        }
        Revision::Range(from, to) => {
            let notice = format!("this is a shallow clone, so `git:{revision}` may lack commits");
            notices.extend(repository.is_shallow()?.then_some(notice));
            range(repository, [or_head(from), or_head(to)], path)?
        }
        Revision::Tags { first, pattern } => {
            tags::releases(repository, first.as_deref(), pattern, checked, notices)?
        }
    };
    if found.len() > MAX_VERSIONS {
        let message = format!("matches more than {MAX_VERSIONS} versions");
        return Err(InputError::new(
            ErrorKind::TooLarge,
            &revision.origin(String::new()),
            message,
        ));
    }
    Ok(found)
}

pub(super) fn or_head(name: &str) -> &str {
    if name.is_empty() { "HEAD" } else { name }
}

/// The commit where two branches separated.
fn merge_base(repository: &Repository, [one, other]: [&str; 2]) -> Result<String> {
    match repository.query(&["merge-base", "--end-of-options", one, other]) {
        Ok(Some(base)) => Ok(base),
        Ok(None) => {
            Err(repository.no_history(format!("`{one}` and `{other}` have no common ancestor"))?)
        }
        Err(error) => {
            repository.require_commit(one, true)?;
            repository.require_commit(other, true)?;
            Err(error)
        }
    }
}

/// The commit where a range starts, and those in it that changed a path, on any branch. Merges that chose between such changes
/// count, too. Therefore the last version always has the final state.
fn range(repository: &Rc<Repository>, [from, to]: [&str; 2], path: &Path) -> Result<Vec<Snapshot>> {
    let start = merge_base(repository, [from, to])?;
    let start = repository.snapshot(&format!("{start:.12}"), &start)?;
    let range = format!(
        "{}..{}",
        repository.require_commit(from, true)?,
        repository.require_commit(to, true)?
    );
    let limit = format!("--max-count={}", MAX_VERSIONS + 1);
    let pathspec = if path.as_os_str().is_empty() {
        ".".into()
    } else {
        path.to_string_lossy()
    };
    let command = [
        "rev-list",
        "--full-history",
        "--topo-order",
        "--reverse",
        "--format=%T",
        &limit,
    ];
    let commits = repository
        .output(&[&command[..], &["--end-of-options", &range, "--", &pathspec]].concat())?;
    // Git prints two lines for each commit: `commit ID`, and the id of its tree.
    let snapshots = commits.lines().tuples().map(|(commit, tree)| {
        Snapshot::of_tree(
            repository,
            &format!("{:.12}", commit.trim_start_matches("commit ")),
            tree,
        )
    });
    Ok(iter::once(start).chain(snapshots).collect())
}
