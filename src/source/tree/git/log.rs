//! Reads the earlier texts of files, which show whether a number or a name was used before.
//!
//! The search goes back along the first parents of a commit. One `git log` serves many files. If
//! one of them turns out to have been renamed, another `git log` continues with its old path.

use std::collections::BTreeMap;
use std::path::Path;
use std::rc::Rc;
use std::sync::Arc;

use itertools::Itertools;

use super::changes::ChangedPath;
use super::objects::EntryKind;
use super::repository::Repository;
use crate::model::{ErrorKind, Result};
use crate::source::system::MaxSize;

/// How many earlier versions of one file are read.
const MAX_VERSIONS_PER_FILE: usize = 200;

/// How many bytes of earlier versions are read for all files together.
const MAX_BYTES: usize = 64 << 20;

/// How many paths one git command gets.
const MAX_PATHS: usize = 200;

/// The text of a file before a commit changed it.
pub struct EarlierText {
    /// The path that the file has today.
    pub file: Rc<str>,
    /// The start of the id of the commit that replaced this text.
    pub commit: String,
    pub text: Vec<u8>,
}

impl Repository {
    /// Reads the versions that some files had before a commit, the newest of each file first. Files
    /// are followed to their old paths. A shallow or partial clone has fewer versions.
    pub fn earlier_versions(
        self: &Rc<Self>,
        commit: &str,
        paths: &[&str],
    ) -> Result<Vec<EarlierText>> {
        let queries = paths
            .chunks(MAX_PATHS)
            .map(|paths| LogQuery::new(commit, paths));
        let mut search = LogSearch {
            repository: self,
            pending: queries.collect(),
            texts: Vec::new(),
            bytes_read: 0,
        };

        while let Some(query) = search.pending.pop() {
            if let Err(error) = search.run(query) {
                // Older versions may be too large to read, or missing from a partial clone. That
                // is no error: the versions that were read so far are all that is known.
                let is_end_of_history = error.kind == ErrorKind::TooLarge || self.is_partial()?;
                if !is_end_of_history {
                    return Err(error);
                }
            }
        }
        Ok(search.texts)
    }
}

/// What one run of `git log` looks for.
struct LogQuery {
    /// The commit to go back from.
    start: String,
    /// The files that are still followed, by their paths in that commit.
    files: BTreeMap<String, FollowedFile>,
}

/// A file whose earlier versions are wanted.
struct FollowedFile {
    path_today: Rc<str>,
    versions_read: usize,
}

impl LogQuery {
    /// Creates the query for files of which no version was read yet.
    fn new(start: &str, paths: &[&str]) -> Self {
        let mut files = BTreeMap::new();
        for &path in paths {
            let file = FollowedFile {
                path_today: path.into(),
                versions_read: 0,
            };
            files.insert(path.to_owned(), file);
        }
        Self {
            start: start.to_owned(),
            files,
        }
    }

    /// Asks git for the commits that changed these files, newest first.
    fn git_log(&self, repository: &Repository) -> Result<Arc<str>> {
        let mut args = vec![
            "log",
            // A merge counts as one change to its first parent. Without `-m`, older versions of git
            // print no changes for it.
            "--first-parent",
            "-m",
            // Print the modes and whole ids of the changed files.
            "--raw",
            "--no-abbrev",
            // The user's settings may turn these on, which would change the output.
            "--no-renames",
            "--no-follow",
            "--no-show-signature",
            "-z",
            // Print the ids of each commit and of its parents.
            "--format=%H %P",
            "--end-of-options",
            &self.start,
            "--",
        ];
        args.extend(self.files.keys().map(String::as_str));
        repository.output(&args)
    }
}

/// A commit that `git log` has listed.
#[derive(Clone, Copy)]
struct LoggedCommit<'o> {
    id: &'o str,
    /// The id of its first parent.
    parent: &'o str,
}

impl<'o> LoggedCommit<'o> {
    /// Decodes `COMMIT PARENT…`. Returns `None` for a commit without a parent.
    fn parse(header: &'o str) -> Option<Self> {
        let [id, parent] = header.split_whitespace().next_array()?;
        Some(Self { id, parent })
    }
}

/// The state of a search for earlier versions.
struct LogSearch<'r> {
    repository: &'r Rc<Repository>,
    /// The queries that have not run yet.
    pending: Vec<LogQuery>,
    texts: Vec<EarlierText>,
    /// The length of all `texts` together.
    bytes_read: usize,
}

impl LogSearch<'_> {
    /// Runs `git log` for a query, and reads the text that each listed change has replaced.
    fn run(&mut self, mut query: LogQuery) -> Result<()> {
        let output = query.git_log(self.repository)?;

        // Each commit has a header with its id and those of its parents, and then two fields for
        // each changed file:
        //
        //     71aa48a… 3c1f9d2…\0
        //     :100644 100644 8ab686e… 5716ca5… M\0shop/order.proto\0
        let mut fields = output.split('\0');
        let mut current_commit = None;
        while let Some(field) = fields.next() {
            if query.files.is_empty() || self.bytes_read >= MAX_BYTES {
                break;
            }

            let is_header = !field.trim_start().starts_with(':');
            if is_header {
                current_commit = LoggedCommit::parse(field);
                continue;
            }

            let Some(path) = fields.next() else {
                break;
            };
            // There is no `current_commit` for the first commit, which has replaced nothing.
            if let Some(commit) = current_commit
                && let Some(change) = ChangedPath::parse(field, path)
            {
                self.follow_change(change, commit, &mut query)?;
            }
        }
        Ok(())
    }

    /// Reads the version that a file had before `commit` changed it. Removes the file from `query`
    /// if no older version is to be read from the same path.
    fn follow_change(
        &mut self,
        change: ChangedPath,
        commit: LoggedCommit<'_>,
        query: &mut LogQuery,
    ) -> Result<()> {
        // The file is put back below if the search goes on at this path.
        let Some(mut file) = query.files.remove(&change.path) else {
            return Ok(());
        };

        match change.kinds.old {
            Some(EntryKind::File) => {
                self.record_version(&mut file, &change.ids.old, commit.id)?;
                if file.versions_read < MAX_VERSIONS_PER_FILE {
                    query.files.insert(change.path, file);
                }
            }
            None => self.follow_added_file(change.path, file, commit, query)?,
            // The path was a symbolic link or a submodule, so the file's history ends here.
            Some(_) => {}
        }
        Ok(())
    }

    /// Continues the search for a file that `commit` has added at `path`.
    ///
    /// If the commit moved the file there, this reads the version at the old path, and queues a new
    /// query for that path. Otherwise, the file is put back into `query`.
    fn follow_added_file(
        &mut self,
        path: String,
        mut file: FollowedFile,
        commit: LoggedCommit<'_>,
        query: &mut LogQuery,
    ) -> Result<()> {
        let before = self.repository.snapshot(commit.parent)?;
        let after = self.repository.snapshot(commit.id)?;

        let renames = before.renames(Some(&after))?;
        let Some(rename) = renames.iter().find(|rename| rename.to == Path::new(&path)) else {
            // The file may have been deleted earlier, and restored here.
            query.files.insert(path, file);
            return Ok(());
        };
        let Some(object_id) = before.object_id(&rename.from)? else {
            return Ok(());
        };

        self.record_version(&mut file, &object_id, commit.id)?;
        if file.versions_read < MAX_VERSIONS_PER_FILE {
            let old_path = rename.from.to_string_lossy().into_owned();
            self.queue_file(commit.parent, old_path, file);
        }
        Ok(())
    }

    /// Reads an object, and adds it to the results as the version of `file` that `commit` has
    /// replaced. This counts toward the limits on bytes and on the versions of `file`.
    fn record_version(
        &mut self,
        file: &mut FollowedFile,
        object_id: &str,
        commit: &str,
    ) -> Result<()> {
        let repository = self.repository;
        let text = repository.read_object(object_id, || repository.origin(), MaxSize::default())?;

        self.bytes_read += text.len();
        file.versions_read += 1;
        self.texts.push(EarlierText {
            file: Rc::clone(&file.path_today),
            commit: format!("{commit:.7}"),
            text,
        });
        Ok(())
    }

    /// Adds a file to the pending queries, to be followed from the commit `start` on. Files that
    /// were moved together share a query while it has room.
    fn queue_file(&mut self, start: &str, path: String, file: FollowedFile) {
        if let Some(query) = self.pending.iter_mut().find(|query| query.start == start)
            && query.files.len() < MAX_PATHS
        {
            query.files.insert(path, file);
            return;
        }

        self.pending.push(LogQuery {
            start: start.to_owned(),
            files: BTreeMap::from([(path, file)]),
        });
    }
}
