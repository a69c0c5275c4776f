//! Reads commit history, and the changes of each commit.
//!
//! A check can visit hundreds of commits, so only the log itself spawns a process. Everything else
//! is read from git objects.

use std::collections::BTreeSet;
use std::path::Path;
use std::sync::Arc;

use chrono::DateTime;
use foldhash::HashSet;
use itertools::Itertools;

use super::changes::ChangedPath;
use super::logged::{ChangedFile, LoggedCommit, SharedLog};
use super::objects::{Directory, EntryKind, TreeEntry, short_id};
use super::repository::Repository;
use super::snapshot::Snapshot;
use crate::model::{OldNew, Result, with_slashes};
use crate::vfs::max_size::MaxSize;

/// The maximum total length of the paths visited when comparing two commits. A malicious tree can
/// contain billions of files.
const MAX_PATH_BYTES: usize = 16 << 20;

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
    /// Like [`Self::log_of_files`], but filters a shared log once a `range` is asked for often. None of the `files` may
    /// be a directory.
    pub fn shared_log_of_files(&self, range: &str, files: &[&str]) -> Result<Vec<LoggedCommit>> {
        let is_schema = |file: &&str| self.file_types.is_schema(file.as_ref());
        if !files.is_empty()
            && files.iter().all(is_schema)
            && let Some(log) = self.shared_log_of_schemas(range)
        {
            return Ok(log.select(files, |file, wanted| file == wanted));
        }
        self.log_of_files(range, files)
    }

    fn shared_log_of_schemas(&self, range: &str) -> Option<Arc<SharedLog>> {
        let log_all = || {
            self.log_of_suffixes(range, self.file_types.schema_suffixes)
                .ok()
        };
        self.shared_logs.get(range, log_all)
    }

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
            Some(log) => Ok(log.select(paths, |file, path| file.starts_with(path))),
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
        // Treat a merge as a single change to its first parent.
        self.log(&["--first-parent"], start, paths)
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
        self.log_of_patterns(start, &patterns.collect_vec())
    }

    /// Like [`Self::shared_log_of_files`], for the files with a `suffix` that are directly in one of `directories`.
    pub fn log_of_directories(
        &self,
        start: &str,
        directories: &[String],
        suffix: &str,
    ) -> Result<Vec<LoggedCommit>> {
        if !directories.is_empty()
            && self.file_types.schema_suffixes.contains(&suffix)
            && let Some(log) = self.shared_log_of_schemas(start)
        {
            return Ok(log.select(directories, |file, directory| {
                file.parent() == Some(directory) && file.to_string_lossy().ends_with(suffix)
            }));
        }

        let patterns = directories.iter().map(|directory| {
            let files = Path::new(&globset::escape(directory)).join(format!("*{suffix}"));
            format!(":(glob){}", with_slashes(&files))
        });
        self.log_of_patterns(start, &patterns.collect_vec())
    }

    fn log_of_patterns(&self, start: &str, patterns: &[String]) -> Result<Vec<LoggedCommit>> {
        let patterns = patterns.iter().map(String::as_str).collect_vec();
        let mut args = vec!["--no-literal-pathspecs"];
        args.extend(log_args(&["--first-parent"], start, &patterns));
        Ok(parse_log(&self.output(&args)?))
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

    /// Returns the regular files that differ between two commit IDs. Symlinks and submodules count as
    /// absent.
    ///
    /// The result is silently truncated once the visited paths exceed [`MAX_PATH_BYTES`].
    pub fn files_changed_between(&self, commits: OldNew<&str>) -> Result<Vec<ChangedFile>> {
        let top = OldNew {
            old: Some(self.tree_of(commits.old)?),
            new: Some(self.tree_of(commits.new)?),
        };
        let mut pending = vec![(String::new(), top)];
        let mut changed = Vec::new();
        let mut path_bytes = 0;

        while let Some((prefix, trees)) = pending.pop() {
            let old = self.directory_or_empty(trees.old.as_ref())?;
            let new = self.directory_or_empty(trees.new.as_ref())?;

            for name in old.keys().chain(new.keys()).collect::<BTreeSet<_>>() {
                path_bytes += prefix.len() + name.len() + 1;
                if path_bytes > MAX_PATH_BYTES {
                    return Ok(changed);
                }

                let entries = OldNew {
                    old: old.get(name),
                    new: new.get(name),
                };
                if let Some(trees) = differing_ids(entries, EntryKind::Directory) {
                    pending.push((format!("{prefix}{name}/"), trees));
                }
                if let Some(ids) = differing_ids(entries, EntryKind::File) {
                    let path = format!("{prefix}{name}");
                    changed.push(ChangedFile { path, ids });
                }
            }
        }
        Ok(changed)
    }

    /// Returns the blob ID at `path` in `commit`, following symlinks. Returns `None` for directories,
    /// submodules and missing paths.
    pub fn file_id(self: &Arc<Self>, commit: &str, path: &str) -> Result<Option<Arc<str>>> {
        let snapshot = Snapshot::of_commit(self, commit, commit, &self.tree_of(commit)?);
        let path = Path::new(path);
        if snapshot.is_dir(path)? || snapshot.enclosing_submodule(path)?.is_some() {
            return Ok(None);
        }
        snapshot.object_id(path)
    }

    /// Reads an object by ID.
    pub fn content(&self, id: &str) -> Result<Vec<u8>> {
        self.content_within(id, MaxSize::default())
    }

    pub fn content_within(&self, id: &str, max_size: MaxSize) -> Result<Vec<u8>> {
        self.read_object(id, || self.origin(), max_size)
    }

    /// Whether `commit` is a true root commit, as opposed to the boundary of a shallow clone.
    pub fn is_root_commit(&self, commit: &str) -> Result<bool> {
        Ok(self.first_parent(commit)?.is_none())
    }

    /// Returns the ID of the first parent, even if a shallow clone lacks that commit.
    pub fn first_parent(&self, commit: &str) -> Result<Option<String>> {
        self.commit_header(commit, "parent ")
    }

    /// Describes the time before `commit`: `until commit 71aa48a (March 2024)`. The month tells a team whether data from then
    /// can still be around. It is that of the committer, in UTC, and is left out if the commit has none.
    pub fn until(&self, commit: &str) -> String {
        // The header ends with the time: `committer NAME <EMAIL> 1709251200 +0100`.
        let header = self.commit_header(commit, "committer ").ok().flatten();
        let seconds = header.and_then(|header| header.rsplit(' ').nth(1)?.parse().ok());
        match seconds.and_then(|seconds| DateTime::from_timestamp(seconds, 0)) {
            Some(time) => format!("until commit {commit:.7} ({})", time.format("%B %Y")),
            None => format!("until commit {commit:.7}"),
        }
    }

    /// Whether the object with this ID is a commit. A tag can also point to a tree or a blob.
    pub fn is_commit(&self, id: &str) -> Result<bool> {
        Ok(self.commit_header(id, "tree ")?.is_some())
    }

    /// Returns the root tree ID of `commit`.
    pub(super) fn tree_of(&self, commit: &str) -> Result<Arc<str>> {
        match self.commit_header(commit, "tree ")? {
            Some(tree) => Ok(tree.into()),
            None => Err(self.revision_error(format!("the commit {commit} is corrupt"))),
        }
    }

    /// Returns the value of the first commit header starting with `prefix`.
    fn commit_header(&self, commit: &str, prefix: &str) -> Result<Option<String>> {
        // The object itself names its parents even in a shallow clone. Its headers end at the first
        // empty line:
        //
        //     tree 4b825dc…
        //     parent 3c1f9d2…
        //     author …
        let object = self.content(commit)?;
        let object = String::from_utf8_lossy(&object);
        let mut headers = object.lines().take_while(|line| !line.is_empty());
        let value = headers.find_map(|header| header.strip_prefix(prefix));
        Ok(value.map(str::to_owned))
    }

    fn directory_or_empty(&self, tree: Option<&Arc<str>>) -> Result<Arc<Directory>> {
        match tree {
            Some(id) => self.read_tree(id, || self.origin()),
            None => Ok(Arc::default()),
        }
    }
}

/// Returns the old and new object IDs of a tree entry if they differ. An entry that is not of
/// `kind` is treated as absent.
fn differing_ids(
    entries: OldNew<Option<&TreeEntry>>,
    kind: EntryKind,
) -> Option<OldNew<Option<Arc<str>>>> {
    let ids = entries.map(|entry| match entry {
        Some(entry) if entry.kind == kind => Some(Arc::clone(&entry.id)),
        _ => None,
    });
    if ids.old == ids.new {
        return None;
    }
    Some(ids)
}

/// Returns the arguments for a log that [`parse_log`] understands.
fn log_args<'a>(options: &[&'a str], range: &'a str, paths: &[&'a str]) -> Vec<&'a str> {
    let mut args = vec![
        "log",
        // Print the changes of merges.
        "-m",
        // Print the modes and full IDs of the changed files.
        "--raw",
        "--no-abbrev",
        // Override user configuration that would change the output.
        "--root",
        "--no-renames",
        "--no-follow",
        "--no-show-signature",
        "-z",
        // Print the commit, tree and parent IDs.
        "--format=%H %T %P",
    ];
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

        let mut ids = field.split_whitespace().map(str::to_owned);
        if let (Some(id), Some(tree)) = (ids.next(), ids.next()) {
            commits.push(LoggedCommit {
                id,
                tree,
                parent: ids.next(),
                is_merge: ids.next().is_some(),
                files: Vec::new(),
            });
        }
    }
    commits
}
