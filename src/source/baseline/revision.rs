//! Resolves the `REF` in `git:REF` to commits.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::branches::Branches;
use super::reused_clone::{outdated_tags, reject_if_outdated};
use super::tags::{self, Releases};
use crate::model::{
    ErrorKind, Exclusions, Incomplete, IncompleteCause, InputError, MissingData, OldNew, Result,
    with_slashes,
};
use crate::shell::CommandLine;
use crate::vfs::{
    ChangedFile, FetchDepth, LoggedCommit, RemoteRefs, Repository, Revision, Snapshot,
    fetch_branch_command, is_lock, short_id,
};

/// The maximum number of commits that one revision can resolve to.
const MAX_VERSIONS: usize = 10_000;

/// The schemas being checked. In a range such as `A..B`, only the commits that change them become
/// versions.
#[derive(Clone, Copy)]
pub struct CheckedPath<'a> {
    /// A file or directory, relative to the repository.
    pub path: &'a Path,
    pub exclusions: &'a Exclusions,
    /// Other files that the schemas use, relative to the repository.
    pub imports: &'a [String],
    /// Whether to follow only first parents, so that a merged branch counts as one version and each
    /// version descends from the preceding one. Audits need this, because they compare neighboring
    /// versions.
    pub first_parent_only: bool,
}

impl<'a> CheckedPath<'a> {
    pub fn new(path: &'a Path, exclusions: &'a Exclusions) -> Self {
        Self {
            path,
            exclusions,
            imports: &[],
            first_parent_only: false,
        }
    }

    /// Returns a predicate that tells whether a changed file can affect these schemas.
    ///
    /// `snapshot` and `log` are only used to find out whether there are schema sources, such as
    /// `.proto` files.
    pub fn file_filter(
        self,
        snapshot: &Snapshot,
        log: &[LoggedCommit],
    ) -> Result<impl Fn(&ChangedFile) -> bool + use<'a>> {
        // A `.json` file can hold a schema. But if there are schema sources, ignore such files, or each
        // edit of `package.json` would become a version.
        let types = snapshot.repository.file_types;
        let is_source = |file: &str| types.is_schema(file.as_ref());
        let mut changed = log.iter().flat_map(|commit| &commit.files);
        let has_sources = changed.any(|file| is_source(&file.path))
            || (snapshot.is_dir(self.path)?
                && snapshot.all_files()?.below(self.path).any(is_source));

        Ok(move |file: &ChangedFile| {
            let path = Path::new(&file.path);
            // A symlink or a submodule can lead to schemas, whatever its name is.
            let is_input =
                file.is_link() || types.is_schema(path) || (!has_sources && (types.is_input)(path));
            path == self.path
                || self.imports.contains(&file.path)
                || is_lock(path)
                || (is_input
                    && path.starts_with(self.path)
                    && self.exclusions.may_affect_check(path, self.path))
        })
    }
}

/// The commits that a revision resolves to.
#[derive(Default)]
pub struct NamedCommits {
    /// The snapshot of each commit, oldest first. Empty if the repository has no commits or
    /// releases yet.
    pub snapshots: Vec<Snapshot>,
    /// Explains why `snapshots` is empty, or lacks some matching releases.
    pub note: Option<String>,
    /// Set if the clone may be missing matching commits.
    pub incomplete: Option<Incomplete>,
}

impl NamedCommits {
    /// Resolves `revision`. A range only includes commits that changed a schema in `path`.
    ///
    /// `checked_commit` only affects patterns such as `v*`, where it excludes the releases that are
    /// newer. If it is a release itself, it is excluded too.
    ///
    /// Fails if `revision` names a target branch that a reused CI clone has not updated.
    pub fn find(
        repository: &Arc<Repository>,
        revision: &Revision,
        path: CheckedPath<'_>,
        checked_commit: Option<&str>,
    ) -> Result<Self> {
        if let Revision::Commit(name) | Revision::MergeBase(name, _) = revision {
            reject_if_outdated(repository, name)?;
        }

        let commits = match revision {
            Revision::Index => Self::only(Snapshot::of_index(repository)?),
            Revision::Commit(name) if name == "HEAD" && repository.is_unborn()? => {
                Self::none("the repository has no commits yet".to_owned())
            }
            Revision::Commit(name) => Self::only(repository.snapshot(name)?),
            Revision::MergeBase(one, other) => {
                let commit = merge_base(repository, name_or_head(one), name_or_head(other))?;
                Self::only(repository.snapshot_of_id(name_or_head(one), &commit)?)
            }
            Revision::Range(from, to) => Self {
                snapshots: snapshots_in_range(
                    repository,
                    name_or_head(from),
                    name_or_head(to),
                    path,
                )?,
                note: None,
                incomplete: incomplete_range(repository, name_or_head(from), name_or_head(to))?,
            },
            Revision::Tags { first, pattern } => {
                match tags::releases(repository, first.as_deref(), pattern, checked_commit)? {
                    Releases::Found { snapshots, note } => Self {
                        snapshots,
                        note,
                        incomplete: incomplete_tags(repository)?,
                    },
                    Releases::NoneYet(reason) => {
                        Self::none(format!("there is nothing to compare: {reason}"))
                    }
                }
            }
        };

        if commits.snapshots.len() > MAX_VERSIONS {
            // The error applies to the whole revision rather than a file.
            let no_path = String::new();
            let origin = revision.origin(no_path);
            let message = format!("matches more than {MAX_VERSIONS} versions");
            return Err(InputError::new(ErrorKind::TooLarge, &origin, message));
        }
        Ok(commits)
    }

    /// Returns the first-parent commits of `HEAD` that changed one of `paths`, up to the latest
    /// [`MAX_VERSIONS`].
    ///
    /// Renames are only followed if there is exactly one path, which is a limit of `git log --follow`.
    pub fn changing(repository: &Arc<Repository>, paths: &[PathBuf]) -> Result<Self> {
        if repository.is_unborn()? {
            return Ok(Self::default());
        }
        let max_count = format!("--max-count={MAX_VERSIONS}");
        let paths: Vec<_> = paths.iter().map(|path| with_slashes(path)).collect();
        let mut args = vec![
            "log",
            "--first-parent",
            "--no-patch",
            "--no-show-signature",
            "--format=%H %T",
            &max_count,
        ];
        if paths.len() == 1 {
            args.push("--follow");
        }
        args.extend(["HEAD", "--"]);
        args.extend(paths.iter().map(String::as_str));

        let output = repository.output(&args).map_err(|error| match &paths[..] {
            [followed] => with_rename_fetch_help(repository, followed, error),
            _ => error,
        })?;
        let commits = output.lines().rev().filter_map(|line| line.split_once(' '));
        Ok(Self {
            snapshots: commits
                .map(|(commit, tree)| {
                    Snapshot::of_commit(repository, &short_id(commit), commit, tree)
                })
                .collect(),
            note: None,
            incomplete: repository
                .incomplete_if_shallow(MissingData::Commits("HEAD".to_owned()))?,
        })
    }

    fn only(snapshot: Snapshot) -> Self {
        Self {
            snapshots: vec![snapshot],
            ..Self::default()
        }
    }

    fn none(note: String) -> Self {
        Self {
            note: Some(note),
            ..Self::default()
        }
    }
}

/// Replaces the help for a failure of `git log --follow` in a partial clone.
///
/// Fetching the schemas is not enough: to see whether `path` was renamed, git reads every file of the commit
/// before the one that added it. If the user runs the same log, git fetches those files.
fn with_rename_fetch_help(repository: &Repository, path: &str, error: InputError) -> InputError {
    let Ok(Some(fetch)) = repository.fetch_schemas_command(Some(path)) else {
        return error;
    };
    let log = CommandLine::git([
        "log",
        "--first-parent",
        "--follow",
        "--stat",
        "--",
        &format!(":/{path}"),
    ]);
    error.help(format!(
        "this is a partial clone: fetch the file's history with \
         `{fetch} && {log} > /dev/null`"
    ))
}

/// Defaults an omitted endpoint, as in `main...`, to `HEAD`.
pub fn name_or_head(name: &str) -> &str {
    if name.is_empty() { "HEAD" } else { name }
}

/// Returns a diagnostic if a shallow clone cuts off a part of `from..to`, such as a merged branch. Git shows the
/// commit at the cut without parents.
fn incomplete_range(repository: &Repository, from: &str, to: &str) -> Result<Option<Incomplete>> {
    let range = format!("{from}..{to}");
    let args = [
        "rev-list",
        "--max-parents=0",
        "--end-of-options",
        &range,
        "--",
    ];
    if !repository.is_shallow()? || repository.output(&args)?.is_empty() {
        return Ok(None);
    }
    repository.incomplete_if_shallow(MissingData::Commits(range))
}

/// Returns a diagnostic if the clone is shallow, and so may lack some tags. Fails if it has tags from an earlier build,
/// because a break of the newest release would pass.
fn incomplete_tags(repository: &Repository) -> Result<Option<Incomplete>> {
    let what = MissingData::Tags;
    if repository.is_shallow()? {
        // Only the default branch shows which of the fetched releases are newer than the checked one.
        let Some(branch) = Branches::known_default_name(repository)? else {
            return repository.incomplete_if_shallow(what);
        };
        let remote = repository.suggested_remote()?;
        let why = IncompleteCause::ShallowClone(fetch_branch_command(&remote, &branch).to_string());
        return Ok(Some(Incomplete { what, why }));
    }
    let Some(cause) = outdated_tags(repository)? else {
        return Ok(None);
    };
    if let Some(head) = repository.commit_id("HEAD")?
        && repository.arrived_with(&head, RemoteRefs::Tags)?
    {
        return Ok(None);
    }
    let message = "the tags may be outdated: the last fetch did not include them".to_owned();
    Err(repository.revision_error(message).help(cause.help()))
}

/// Fails if the revisions have no common ancestor.
fn merge_base(repository: &Repository, one: &str, other: &str) -> Result<String> {
    let one_id = repository.require_commit(one, FetchDepth::WholeHistory)?;
    let other_id = repository.require_commit(other, FetchDepth::WholeHistory)?;
    if let Some(commit) = repository.query(&["merge-base", &one_id, &other_id])? {
        return Ok(commit);
    }
    let message = format!("`{one}` and `{other}` have no common ancestor");
    let error = repository.missing_history_error(message)?;
    if error.help.is_some() {
        return Err(error);
    }
    let help =
        format!("their histories are unrelated: replace `{one}` with an ancestor of `{other}`");
    Err(error.help(help))
}

/// Returns the commit where the range `from..to` starts, followed by the commits in the range that
/// changed one of the `checked` schemas.
///
/// A merge is included if it differs from the preceding version. Therefore the last snapshot always
/// has the final state of the schemas.
fn snapshots_in_range(
    repository: &Arc<Repository>,
    from: &str,
    to: &str,
    checked: CheckedPath<'_>,
) -> Result<Vec<Snapshot>> {
    let mut previous = merge_base(repository, from, to)?;
    let start = repository.snapshot_named(&short_id(&previous), &previous)?;

    let from_id = repository.require_commit(from, FetchDepth::WholeHistory)?;
    let to_id = repository.require_commit(to, FetchDepth::WholeHistory)?;
    let traversal = if checked.first_parent_only {
        "--first-parent"
    } else {
        // Keep the commits of merged branches, and the merges that dropped their changes.
        "--full-history"
    };
    // List parents before children, regardless of commit dates.
    let options = [traversal, "--topo-order", "--reverse"];
    let ends = [&*from_id, &*to_id].into();
    let path = with_slashes(checked.path);
    let paths: Vec<&str> = checked
        .imports
        .iter()
        .chain([&path])
        .map(String::as_str)
        .collect();
    let log = repository.shared_log_between(&options, ends, &paths)?;
    let affects_schemas = checked.file_filter(&start, &log)?;

    let mut snapshots = vec![start];
    for commit in &log {
        let mut changed = commit
            .files
            .iter()
            .filter(|file| affects_schemas(file))
            .peekable();
        // The log can list a merge several times in a row, once for each parent.
        if changed.peek().is_none() || commit.id == previous {
            continue;
        }
        // A merge often has the same schemas as the last commit of the merged branch, and is then
        // skipped. `files_changed_between` does not see symlinks and submodules, so a merge that
        // changes one is kept.
        if commit.is_merge && !changed.any(ChangedFile::is_link) {
            let ids = OldNew {
                old: &*previous,
                new: &*commit.id,
            };
            if !repository
                .files_changed_between(ids)?
                .iter()
                .any(&affects_schemas)
            {
                continue;
            }
        }
        snapshots.push(commit.snapshot(repository));
        previous.clone_from(&commit.id);
    }
    Ok(snapshots)
}
