//! Reads the existing versions of a schema from files, history directories, commits and registries.

use std::path::{Path, PathBuf};
use std::rc::Rc;

use super::commits::{CommitReader, PathChoice};
use crate::lang::LoadSelection;
use crate::model::{Diagnostic, ErrorKind, InputError, Result, Strategy};
use crate::source::context::LoadContext;
use crate::source::history::{History, Input, ProposedSchema};
use crate::source::read::directory::{self, PathKind};
use crate::source::read::{Reader, proposed};
use crate::source::registry;
use crate::source::request::{NameResolver, Source};
use crate::source::tracked::TrackedPath;
use crate::vfs::{FileTree, GitPath, Revision, TreePath, disk};

/// Reads existing versions, which can depend on the proposed schema.
#[derive(Clone, Copy)]
pub(super) struct ExistingReader<'a> {
    pub(super) context: &'a LoadContext<'a>,
    /// The configured strategy. If `None`, it is fetched from the live registry.
    pub(super) strategy: Option<Strategy>,
    /// The source of the proposed schema. `None` in an audit.
    pub(super) proposed: Option<&'a Source>,
    /// The loaded proposed schema. Only needed to query a live registry.
    pub(super) proposed_schema: Option<ProposedSchema<'a>>,
    /// The files to read when there is a single existing version, or `None` for all files.
    pub(super) chosen: Option<&'a LoadSelection>,
}

impl<'a> ExistingReader<'a> {
    /// Creates a reader for an audit.
    pub(super) fn without_proposed(
        context: &'a LoadContext<'a>,
        strategy: Option<Strategy>,
    ) -> Self {
        Self {
            context,
            strategy,
            proposed: None,
            proposed_schema: None,
            chosen: None,
        }
    }

    /// Reads the versions of all sources, oldest first.
    pub(super) fn read(self, against: &[Source]) -> History {
        let mut history = History::default();
        for source in against {
            history.append(match self.read_source(source, history.versions.last()) {
                Ok(versions) => versions,
                Err(error) => Input::unreadable(source.origin(), error).into(),
            });
        }

        let disorder = directory::out_of_order(&history.versions);
        history.diagnostics.extend(disorder.map(Diagnostic::Note));
        for input in &history.versions {
            if input.content.is_ok() {
                let name = input.version.name();
                history.log.push(format!("existing: {name}"));
            }
        }
        history
    }

    fn read_source(self, source: &Source, previous: Option<&Input>) -> Result<History> {
        match source {
            Source::Path(path) => self.read_from_disk(path),
            Source::Git { revision, path, .. } => {
                self.read_from_git(source, revision, path.as_ref(), previous)
            }
            Source::Registry(locator) => {
                registry::fetch(self.context, locator, self.strategy, self.proposed_schema)
            }
            Source::Tree(path) => {
                let reader = self.reader(FileTree::Disk);
                Ok(reader.schema(path, PathKind::Directory))
            }
            Source::Stdin | Source::Memory { .. } => {
                Ok(proposed::read(self.context, source, self.chosen))
            }
        }
    }

    /// Reads a file, or a directory that may contain several versions.
    fn read_from_disk(self, path: &Path) -> Result<History> {
        let reader = self.reader(FileTree::Disk);
        if disk::is_dir(path)? {
            return reader.history(path, &self.proposed_names());
        }
        if disk::exists(path)? {
            return Ok(reader.schema(path, PathKind::Any));
        }

        let inputs = self.context.inputs;
        NameResolver::new(inputs, &inputs.proposed).ensure_known(&Source::Path(path.to_owned()))?;
        Err(InputError::new(
            ErrorKind::NotFound,
            &path.into(),
            "no such file",
        ))
    }

    fn read_from_git(
        self,
        source: &Source,
        revision: &Revision,
        path: Option<&GitPath>,
        previous: Option<&Input>,
    ) -> Result<History> {
        let tracked = self.find_in_git(path)?;
        let commits = tracked.history(revision)?;
        let mut history = History {
            diagnostics: commits
                .note
                .map(Diagnostic::Note)
                .into_iter()
                .chain(commits.incomplete.map(Diagnostic::from))
                .collect(),
            repository: Some(tracked.repository.directory().to_owned()),
            ..History::default()
        };

        let is_checked_path = path.is_none() || self.is_checked(&tracked);

        // A directory in a commit can contain several versions, just like a directory on disk.
        if let [only] = &commits.snapshots[..]
            && source.may_list_versions()
            && only.is_dir(&tracked.path)?
        {
            let reader = self.reader(FileTree::Git(only.clone()));
            history.append(reader.history(&tracked.path, &self.proposed_names())?);

            // A directory that turns out to be a single version is an earlier revision of the
            // checked path.
            if is_checked_path && let [input] = &mut history.versions[..] {
                input.commit = Some(only.id());
                history.base = Some(only.id());
            }
            return Ok(history);
        }

        let reader = CommitReader {
            context: self.context,
            revision,
            tracked: &tracked,
            choice: match path {
                Some(_) => PathChoice::Named,
                None => PathChoice::Followed,
            },
            is_checked_path,
            kind: PathKind::of(source),
            chosen: self.chosen,
            previous: previous.filter(|input| path.is_none() && input.commit.is_some()),
            history,
        };
        reader.read(&commits.snapshots)
    }

    /// Resolves the `PATH` in `git:REF:PATH`. Defaults to the proposed schema's path, then to the
    /// repository root.
    fn find_in_git(self, path: Option<&GitPath>) -> Result<TrackedPath> {
        let repositories = &self.context.repositories;
        match (path, self.proposed) {
            (Some(path), proposed) => TrackedPath::in_work_tree(path, proposed, repositories),
            (None, Some(proposed)) => TrackedPath::find(proposed, repositories),
            (None, None) => {
                let top = GitPath::FromTop(PathBuf::new());
                TrackedPath::in_work_tree(&top, None, repositories)
            }
        }
    }

    /// Whether `tracked` is the checked path. Always true in an audit.
    fn is_checked(self, tracked: &TrackedPath) -> bool {
        let Some(source) = self.proposed else {
            return true;
        };
        // A schema outside git has no history.
        let proposed = TrackedPath::find(source, &self.context.repositories);
        proposed.is_ok_and(|proposed| {
            Rc::ptr_eq(&proposed.repository, &tracked.repository) && proposed.path == tracked.path
        })
    }

    /// Returns the entry names in the proposed directory. Errors are reported when the directory is
    /// loaded.
    fn proposed_names(self) -> Vec<String> {
        let Some(source) = self.proposed else {
            return Vec::new();
        };
        let Ok(Some(TreePath { tree, path })) = proposed::locate(self.context, source) else {
            return Vec::new();
        };
        let children = tree.list(&path).unwrap_or_default();
        children.into_iter().map(|child| child.name).collect()
    }

    fn reader(self, tree: FileTree) -> Reader<'a> {
        Reader::new(self.context, tree, self.chosen)
    }
}
