//! Reads commit history, and the changes of each commit.
//!
//! A check can visit hundreds of commits, so only the log itself spawns a process. Everything else
//! is read from git objects.

use std::path::Path;
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::changes::ChangedPath;
use super::first_parents::{CommitRange, NamePattern, WantedSchemas};
use super::logged::{ChangedFile, LOG, LoggedCommit};
use super::objects::{EntryKind, short_id};
use super::repository::Repository;
use super::snapshot::Snapshot;
use crate::model::{OldNew, Result, with_slashes};
use crate::vfs::max_size::MaxSize;

impl LoggedCommit {
    pub fn snapshot(&self, repository: &Arc<Repository>) -> Snapshot {
        Snapshot::of_commit(repository, &short_id(&self.id), &self.id, &self.tree)
    }
}

impl From<ChangedPath> for ChangedFile {
    fn from(changed: ChangedPath) -> Self {
        let sides = changed.kinds.zip(changed.ids);
        let ids = sides.map(|(kind, id)| match kind {
            Some(EntryKind::File) => Some(id.into()),
            _ => None,
        });
        Self {
            path: changed.path,
            ids,
        }
    }
}

impl Repository {
    /// Like [`Self::log`] for the range between two commit IDs, but filters a shared log once that range is asked for
    /// often. `options` must turn off git's simplification of the history, which depends on the paths.
    pub fn shared_log_between(
        &self,
        options: &[&str],
        commits: OldNew<&str>,
        paths: &[&str],
    ) -> Result<Vec<LoggedCommit>> {
        let range = format!("{}..{}", commits.old, commits.new);
        let log_all = || match self.merges_earlier_commit(&range, commits.old) {
            Ok(false) => self.log(options, &range, &[]).ok(),
            Ok(true) | Err(_) => None,
        };
        let key = format!("{} {range}", options.join(" "));
        match self.shared_logs.get(&key, log_all) {
            Some(log) => Ok(log.select(paths)),
            None => self.log(options, &range, paths),
        }
    }

    /// Whether a merge in `range` has a parent from before its `start`. A log of some paths omits such a merge if only
    /// that parent differs in them. A shared log cannot, because it does not tell which parent a change belongs to.
    fn merges_earlier_commit(&self, range: &str, start: &str) -> Result<bool> {
        // Each line has a commit, followed by its parents.
        let output = self.output(&["rev-list", "--parents", range, "--"])?;
        let lines = output.lines().map(|line| line.split(' ').collect_vec());
        let known: HashSet<_> = lines.clone().map(|ids| ids[0]).chain([start]).collect();
        let mut merges = lines.filter(|ids| ids.len() > 2);
        Ok(merges.any(|ids| ids.iter().any(|id| !known.contains(id))))
    }

    /// Lists the first-parent commits that changed `paths`, from `start` backwards.
    pub fn log_of_files(&self, start: &str, paths: &[&str]) -> Result<Vec<LoggedCommit>> {
        self.log_in_range(CommitRange::up_to(start), paths)
    }

    /// Lists the first-parent commits that changed `paths`, newest first. A merge is a single change to its first parent.
    pub fn log_in_range(
        &self,
        range: CommitRange<'_>,
        paths: &[&str],
    ) -> Result<Vec<LoggedCommit>> {
        let wanted = paths.iter().map(|path| self.as_schema(path));
        match wanted.collect::<Option<Vec<_>>>() {
            Some(wanted) if !wanted.is_empty() && !self.changes_directory(range, &wanted)? => {
                self.log_of_schemas(range, &wanted)
            }
            // The shared history only keeps sources, because the other files can be many.
            _ => self.log(&["--first-parent"], &range.argument(), paths),
        }
    }

    fn as_schema<'p>(&self, path: &'p str) -> Option<WantedSchemas<'p>> {
        let is_normal = path.split('/').all(|part| !matches!(part, "" | "." | ".."));
        let (directory, name) = path.rsplit_once('/').unwrap_or(("", path));
        (is_normal && self.file_types.is_schema(path.as_ref())).then_some(WantedSchemas {
            directory,
            name: NamePattern::Exactly(name),
        })
    }

    /// Whether a tag has the commit that added `path`, or a remote branch that is not named like the current one.
    pub fn is_shared(&self, path: &Path) -> Result<bool> {
        let Some(head) = self.commit_id("HEAD")? else {
            return Ok(false);
        };
        let Some(first) = self.log_of_files(&head, &[&with_slashes(path)])?.pop() else {
            return Ok(false);
        };
        let branch = self.query(&["symbolic-ref", "--quiet", "--short", "HEAD"])?;
        let own_suffix = format!("/{}", branch.unwrap_or_default());
        let refs = self.output(&[
            "for-each-ref",
            "--format=%(refname)",
            "--contains",
            &first.id,
            "refs/tags",
            "refs/remotes",
        ])?;
        Ok(refs
            .lines()
            .any(|name| name.starts_with("refs/tags/") || !name.ends_with(&own_suffix)))
    }

    /// Like [`Self::log_of_files`], but follows merges into their branches. A commit comes before its parents.
    pub fn log_of_all_branches(&self, start: &str, paths: &[String]) -> Result<Vec<LoggedCommit>> {
        let paths = paths.iter().map(String::as_str).collect_vec();
        self.log(&["--topo-order"], start, &paths)
    }

    /// Like [`Self::log_of_files`], for all files whose names end with one of `suffixes`, in any case.
    pub fn log_of_suffixes(&self, start: &str, suffixes: &[&str]) -> Result<Vec<LoggedCommit>> {
        let patterns = suffixes
            .iter()
            .map(|suffix| format!(":(icase)*{}", globset::escape(suffix)));
        let patterns = patterns.collect_vec();
        let patterns = patterns.iter().map(String::as_str).collect_vec();
        let mut args = vec!["--no-literal-pathspecs"];
        args.extend(log_args(&["--first-parent"], start, &patterns));
        Ok(parse_log(&self.output(&args)?))
    }

    /// Like [`Self::log_in_range`], for the schemas with a `suffix` that are directly in one of `directories`.
    pub fn log_of_directories(
        &self,
        range: CommitRange<'_>,
        directories: &[String],
        suffix: &str,
    ) -> Result<Vec<LoggedCommit>> {
        let wanted = directories.iter().map(|directory| WantedSchemas {
            directory,
            name: NamePattern::EndingWith(suffix),
        });
        self.log_of_schemas(range, &wanted.collect_vec())
    }

    /// Lists each distinct content that a file has had, from `start` backwards. An entry has the newest
    /// commit that wrote this content, and the file's path in that commit.
    ///
    /// The search follows moves. If the commit that added `v2/api.binpb` also deleted a file with the
    /// same name or content, such as `v1/api.binpb`, the search continues with the deleted file.
    pub fn states_of_file(
        self: &Arc<Self>,
        start: &str,
        path: String,
    ) -> Result<Vec<(Snapshot, String)>> {
        let mut seen = HashSet::default();
        let mut states = Vec::new();
        let mut next = Some((start.to_owned(), path));
        while let Some((start, path)) = next.take() {
            for commit in self.log_of_files(&start, &[&path])? {
                let Some(file) = commit.files.first() else {
                    continue;
                };
                if let Some(id) = &file.ids.new
                    && seen.insert(Arc::clone(id))
                {
                    states.push((commit.snapshot(self), path.clone()));
                }
                if let (None, Some(parent)) = (&file.ids.old, &commit.parent) {
                    let changed = self.files_changed_between([&**parent, &commit.id].into())?;
                    if let Some(former) = file.moved_from(&changed) {
                        next = Some((parent.clone(), former.path.clone()));
                        break;
                    }
                }
            }
        }
        Ok(states)
    }

    /// Lists the commits in `range` that changed `paths`. Unless `options` include `--first-parent`, a
    /// merge is listed once for each parent that it differs from.
    pub fn log(&self, options: &[&str], range: &str, paths: &[&str]) -> Result<Vec<LoggedCommit>> {
        Ok(parse_log(&self.output(&log_args(options, range, paths))?))
    }

    /// Returns the blob ID at `path` in `commit`, following symlinks. Returns `None` for directories,
    /// submodules and missing paths.
    pub fn file_id(self: &Arc<Self>, commit: &str, path: &str) -> Result<Option<Arc<str>>> {
        let snapshot = Snapshot::of_commit(self, commit, commit, &self.tree_of(commit)?);
        snapshot.file_id(path.as_ref())
    }

    /// Reads an object by ID.
    pub fn content(&self, id: &str) -> Result<Vec<u8>> {
        self.content_within(id, MaxSize::default())
    }

    pub fn content_within(&self, id: &str, max_size: MaxSize) -> Result<Vec<u8>> {
        self.read_object(id, || self.origin(), max_size)
    }
}

/// Returns the arguments for a log that [`parse_log`] understands.
fn log_args<'a>(options: &[&'a str], range: &'a str, paths: &[&'a str]) -> Vec<&'a str> {
    let mut args = LOG.to_vec();
    args.extend([
        // Print the changes of merges.
        "-m",
        // Print the modes and full IDs of the changed files.
        "--raw",
        "--no-abbrev",
        // Override user configuration that would change the output.
        "--root",
        "--no-renames",
        "--no-follow",
    ]);
    args.extend(options);
    args.extend(["--end-of-options", range, "--"]);
    // Git rejects an empty path.
    args.extend(
        paths
            .iter()
            .map(|&path| if path.is_empty() { "." } else { path }),
    );
    args
}

/// Decodes a log. Each commit has a header with its id and those of its tree and parents, and then
/// two fields for each changed file:
///
/// ```text
/// 71aa48a… 4b825dc… 3c1f9d2…\0
/// :100644 100644 8ab686e… 5716ca5… M\0shop/order.proto\0
/// ```
fn parse_log(output: &str) -> Vec<LoggedCommit> {
    let mut commits: Vec<LoggedCommit> = Vec::new();
    let mut fields = output.split('\0');
    while let Some(field) = fields.next() {
        if field.trim_start().starts_with(':') {
            let path = fields.next().unwrap_or_default();
            if let Some(commit) = commits.last_mut()
                && let Some(changed) = ChangedPath::parse(field, path)
            {
                commit.files.push(changed.into());
            }
            continue;
        }

        commits.extend(LoggedCommit::parse_header(field));
    }
    commits
}
