//! Fills in defaults for the proposed sources and the baseline.

use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::followed::FollowedPath;
use crate::model::{Diagnostics, ErrorKind, GitBaseline, InputError, Result};
use crate::source::context::LoadContext;
use crate::source::read::HistoryDirectory;
use crate::source::request::{NameResolver, Source};
use crate::vfs::{
    CheckedRevision, GitPath, LocatedPath, Repositories, Revision, Snapshot, repository_top,
};

/// The sources of a check.
pub struct Plan {
    /// The sources to check. Deduplicated and never empty.
    pub proposed: Vec<Source>,
    /// The existing versions. Empty if everything is new.
    pub against: Vec<Source>,
    /// Whether to check a proposed directory of versions as a history. This only applies to
    /// directories that the user named, so that old breaks in a history don't fail every later
    /// branch.
    pub detects_histories: bool,
    pub diagnostics: Diagnostics,
    /// The baseline commit, if it was chosen automatically.
    pub compared_with: Option<GitBaseline>,
}

impl Plan {
    /// Fails if the sources conflict or no baseline commit can be found.
    pub fn new(context: &LoadContext<'_>) -> Result<Self> {
        let inputs = context.inputs;
        let mut plan = Self {
            proposed: inputs.proposed.clone(),
            against: inputs.against.clone(),
            detects_histories: inputs.against.is_empty() && !inputs.proposed.is_empty(),
            diagnostics: Diagnostics::default(),
            compared_with: None,
        };

        if plan.proposed.is_empty() {
            plan.proposed.push(whole_repository(context)?);
        }
        if inputs.staged {
            plan.read_from_index(context)?;
        }

        // In-memory files have no git history, so they are new unless existing versions are given.
        let is_in_memory = |source: &Source| matches!(source, Source::Memory { .. });
        if plan.against.is_empty()
            && !plan.proposed.iter().all(is_in_memory)
            && let Err(error) = plan.choose_base(context)
        {
            plan.continue_without_base(context, error)?;
        }
        if plan.follows_paths() {
            plan.complete_revisions();
        }
        plan.proposed = plan.proposed.into_iter().unique().collect();
        Ok(plan)
    }

    /// Whether each proposed schema is compared with its own earlier versions in git.
    pub fn follows_paths(&self) -> bool {
        Source::are_bare_revisions(&self.against)
    }

    /// Whether several proposed schemas share the same existing versions. False for a bare
    /// `git:REF` or a live registry, which are resolved per schema.
    pub fn shares_existing_versions(&self) -> bool {
        let depends_on_proposed =
            |source: &Source| source.bare_revision().is_some() || source.locator().is_some();
        self.proposed.len() > 1 && !self.against.iter().any(depends_on_proposed)
    }

    /// Locates a proposed source in git, if it is compared against its own history.
    ///
    /// An invalid source yields `None` so that the others can still be checked. The error is
    /// reported when the source is read.
    pub fn follow(
        &self,
        context: &LoadContext<'_>,
        source: &Source,
    ) -> Result<Option<FollowedPath>> {
        if !self.follows_paths() {
            return Ok(None);
        }
        match FollowedPath::find(context, source, &self.against) {
            Ok(followed) => Ok(Some(followed)),
            Err(error) if error.kind == ErrorKind::Git => Err(error),
            Err(_) => Ok(None),
        }
    }

    /// Switches the sources from the working tree to the git index. Untracked baselines, such as a
    /// saved registry response, are still read from disk, as are generated inputs in a commit hook.
    fn read_from_index(&mut self, context: &LoadContext<'_>) -> Result<()> {
        let is_hook = context.inputs.environment.is_commit_hook();
        for source in &mut self.proposed {
            match source.path() {
                Some(path) if is_hook && is_never_staged(path, &context.repositories)? => {}
                None if !is_hook => {
                    return Err(usage(
                        source,
                        format!("--staged requires paths on disk, not `{source}`"),
                    ));
                }
                _ => *source = source.at_revision(&Revision::Index),
            }
        }

        for source in &mut self.against {
            if let Some(path) = source.path()
                && let Some(LocatedPath { repository, path }) =
                    context.repositories.try_locate(path)?
                && Snapshot::of_index(&repository)?.exists(&path)?
            {
                *source = source.at_revision(&Revision::Index);
            }
        }
        Ok(())
    }

    /// Sets [`Self::against`] to the base commit of the checked revision, if any. Fails unless all
    /// proposed schemas come from the same revision.
    fn choose_base(&mut self, context: &LoadContext<'_>) -> Result<()> {
        let named = self.proposed[0].commit();
        if let Some(other) = self.proposed.iter().find(|source| source.commit() != named) {
            let help = "put `--against` before the older one, or check one at a time";
            return Err(usage(other, "these schemas are from different revisions").help(help));
        }

        // Under pre-commit, the branch being pushed may not be checked out.
        let pushed = context.inputs.environment.get("PRE_COMMIT_TO_REF");
        let checked = match (named, pushed) {
            (Some(name), _) => CheckedRevision::Named(name),
            (None, Some(name)) => CheckedRevision::Pushed(name),
            (None, None) => CheckedRevision::WorkTree,
        };
        let repository = context.repositories.open(&directory_of_schemas(context))?;
        if repository.top.is_none()
            && let Some(on_disk) = self.proposed.iter().find(|source| source.path().is_some())
        {
            return Err(bare_repository_error(on_disk));
        }
        let base = GitBaseline::find(&repository, checked)?;

        // Resolve paths in the pushed commit rather than on disk.
        if let Some(name) = pushed {
            let revision = Revision::Commit(name.to_owned());
            for source in &mut self.proposed {
                *source = source.at_revision(&revision);
            }
        }
        if let Some(commit) = base.id.clone().or(base.commit.clone()) {
            self.against.push(Source::Git {
                revision: Revision::Commit(commit),
                path: None,
                is_tree: false,
            });
        }
        self.compared_with = Some(base);
        Ok(())
    }

    /// Handles a failure to find the base commit. The check can only continue if every proposed
    /// source is a history directory, which provides its own baseline.
    fn continue_without_base(
        &mut self,
        context: &LoadContext<'_>,
        error: InputError,
    ) -> Result<()> {
        for source in &self.proposed {
            if !self.detects_histories || HistoryDirectory::detect(context, source)?.is_none() {
                return Err(error);
            }
        }
        match error.kind {
            ErrorKind::NoRepository => {}
            ErrorKind::NoRevision if !context.inputs.environment.is_ci() => self
                .diagnostics
                .note(format!("not compared with git: {}", error.message)),
            _ => return Err(error),
        }
        Ok(())
    }

    /// Expands a proposed bare `git:REF` to all schemas in that revision.
    fn complete_revisions(&mut self) {
        for source in &mut self.proposed {
            if let Source::Git { path, .. } = source {
                path.get_or_insert(GitPath::FromTop(PathBuf::new()));
            }
        }
    }
}

/// Whether a path is ignored, or outside any repository.
fn is_never_staged(path: &Path, repositories: &Repositories) -> Result<bool> {
    let Some(LocatedPath { repository, path }) = repositories.try_locate(path)? else {
        return Ok(true);
    };
    Ok(!Snapshot::of_index(&repository)?.exists(&path)?
        && repository.ignored_files(&path)?.paths().next().is_some())
}

/// Returns the source for all schemas in the repository.
fn whole_repository(context: &LoadContext<'_>) -> Result<Source> {
    for source in &context.inputs.against {
        if source.bare_revision().is_none() {
            NameResolver::new(context.inputs, &[]).ensure_known(source)?;
            let help =
                "put PROPOSED before `--against`, or compare everything with a revision: `git:REF`";
            return Err(usage(source, "no schema to check").help(help));
        }
    }

    let home = home(context);
    let repository = context.repositories.open(&home)?;
    let Some(top) = repository.display_path(Path::new("")) else {
        return Err(bare_repository_error(&Source::Path(home)));
    };
    Ok(Source::Path(top))
}

/// Returns a directory in the repository or submodule containing the proposed schemas.
fn directory_of_schemas(context: &LoadContext<'_>) -> PathBuf {
    if let Some(path) = context.inputs.proposed.iter().find_map(Source::path) {
        let path = Path::new(".").join(path);
        let mut itself_and_parent = path.ancestors().take(2);
        if let Some(directory) = itself_and_parent.find(|path| path.is_dir()) {
            return directory.to_owned();
        }
    }
    home(context)
}

/// Returns a directory in the repository to check. Prefers the working directory, since several
/// repositories can share settings.
fn home(context: &LoadContext<'_>) -> PathBuf {
    let here = PathBuf::from(".");
    if repository_top(&here).is_some() {
        here
    } else {
        here.join(&context.inputs.base)
    }
}

fn bare_repository_error(source: &Source) -> InputError {
    let help = "specify the schemas to check: `protoward check git:REF:PATH --against git:REF`";
    usage(source, "a bare repository has no working tree").help(help)
}

fn usage(source: &Source, message: impl Into<String>) -> InputError {
    InputError::new(ErrorKind::Usage, &source.origin(), message)
}
