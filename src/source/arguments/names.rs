//! Resolves names without a prefix, such as `main` or `old`, to revisions or paths.
//!
//! A name that could be both is an error. Otherwise, a pull request could supply its own baseline
//! by adding a directory named `main`.

use std::path::{Component, Path};
use std::sync::Arc;

use super::input_type::is_input_name;
use super::inputs::Inputs;
use super::source::Source;
use crate::model::{ErrorKind, InputError, Result, with_slashes};
use crate::shell::CommandLine;
use crate::source::baseline::name_or_head;
use crate::vfs::{Repository, Revision, Snapshot, Workspace};

/// Looks up names on disk and in the repository of the proposed schemas.
pub struct NameResolver<'a> {
    workspace: Workspace,
    staged: bool,
    /// The directory that relative paths start from.
    directory: &'a Path,
    proposed: &'a [Source],
}

impl<'a> NameResolver<'a> {
    pub fn new(inputs: &Inputs, proposed: &'a [Source]) -> Self {
        Self {
            workspace: inputs.workspace(),
            staged: inputs.staged,
            directory: Path::new("."),
            proposed,
        }
    }

    /// Looks up names in `directory` instead of the working directory.
    pub fn relative_to(self, directory: &'a Path) -> Self {
        Self { directory, ..self }
    }

    /// Calls [`Self::resolve`] on each source.
    pub fn resolve_all(&self, sources: &[Source]) -> Result<Vec<Source>> {
        sources.iter().map(|source| self.resolve(source)).collect()
    }

    /// Converts a path to a git source if it names a revision. Unknown names remain paths.
    ///
    /// Fails if the name is ambiguous or git fails.
    pub fn resolve(&self, source: &Source) -> Result<Source> {
        let Source::Path(path) = source else {
            return Ok(source.clone());
        };
        let Some(ref in_git @ Source::Git { ref revision, .. }) = parse_revision(path) else {
            return Ok(source.clone());
        };
        let Some(repository) = self.repository()? else {
            return Ok(source.clone());
        };

        if self.exists(path, &repository)? {
            if is_plausible(revision, &repository)? {
                return Err(ambiguous_name(path));
            }
            return Ok(source.clone());
        }
        match revision {
            Revision::Commit(name) if repository.commit_id(name)?.is_none() => Ok(source.clone()),
            _ => Ok(in_git.clone()),
        }
    }

    /// Fails if a resolved source looks like a revision but matches no file or revision.
    pub fn ensure_known(&self, source: &Source) -> Result<()> {
        if let Source::Path(path) = source
            && let Some(in_git) = parse_revision(path)
            && let Some(name) = in_git.commit()
            && let Some(repository) = self.repository()?
            && !self.exists(path, &repository)?
            && let Err(unknown) = repository.snapshot(name)
        {
            let message = format!("no such file or revision: `{source}`");
            return Err(InputError {
                help: unknown.help,
                ..InputError::new(ErrorKind::NotFound, &source.origin(), message)
            });
        }
        Ok(())
    }

    /// Returns the repository of the first proposed path, or else that of the working directory.
    pub fn repository(&self) -> Result<Option<Arc<Repository>>> {
        if let Some(path) = self.proposed.iter().find_map(Source::path)
            && let Some(tracked) = self.workspace.try_track(&self.directory.join(path))?
        {
            return Ok(Some(tracked.repository));
        }
        match self.workspace.repositories().open(Path::new(".")) {
            Err(error) if error.kind == ErrorKind::NoRepository => Ok(None),
            result => result.map(Some),
        }
    }

    fn exists(&self, path: &Path, repository: &Arc<Repository>) -> Result<bool> {
        let path = self.directory.join(path);
        // Ignore lookup errors, because Windows reports a name such as `v*` as invalid rather than
        // missing. Also ignore the `HEAD` file that every bare repository contains.
        if path.symlink_metadata().is_ok() {
            return Ok(repository.top.is_some() || !path.ends_with("HEAD"));
        }
        match repository.path_from_top(&path) {
            Some(from_top) if self.staged => Snapshot::of_index(repository)?.exists(&from_top),
            _ => Ok(false),
        }
    }
}

/// Parses a path as `REF` or `REF:PATH`. Returns `None` if it can only be a path: `./main`, `main/`
/// or `old.proto`.
fn parse_revision(path: &Path) -> Option<Source> {
    let text = with_slashes(path);
    let name = text.split(':').next()?;
    let is_path = !matches!(path.components().next()?, Component::Normal(_))
        || name.split('/').any(|part| matches!(part, "" | "." | ".."))
        || is_input_name(Path::new(name));
    if is_path {
        return None;
    }
    format!("git:{text}").parse().ok()
}

/// Whether a revision exists, or is likely to exist in a complete clone.
fn is_plausible(revision: &Revision, repository: &Repository) -> Result<bool> {
    match revision {
        Revision::Index => Ok(false),
        Revision::Commit(name) => repository.is_plausible_revision(name),
        Revision::MergeBase(from, _) | Revision::Range(from, _) => {
            repository.is_plausible_revision(name_or_head(from))
        }
        Revision::Tags { pattern, .. } => {
            Ok(pattern.contains('*') || repository.has_tag_matching(pattern)?)
        }
    }
}

fn ambiguous_name(path: &Path) -> InputError {
    let name = with_slashes(path);
    let message = format!("`{name}` is both a path and a revision");
    let on_disk = CommandLine::argument(format!("./{name}"));
    let in_git = CommandLine::argument(format!("git:{name}"));
    InputError::new(ErrorKind::Usage, &path.into(), message)
        .help(format!("write `{on_disk}` or `{in_git}`"))
}
