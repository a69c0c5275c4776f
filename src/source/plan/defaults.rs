//! Fills in defaults for the proposed sources and the baseline.

use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::inventory::layout::in_version_order;
use super::job::Against;
use crate::lang::is_schema;
use crate::model::{ErrorKind, InputError, Result};
use crate::shell::CommandLine;
use crate::source::arguments::{NameResolver, Source};
use crate::source::baseline::BaseCommit;
use crate::source::context::LoadContext;
use crate::vfs::{
    CheckedRevision, GitPath, LocatedPath, Revision, Snapshot, Workspace, absolute_path,
    repository_top,
};

/// The sources of a check, with all defaults filled in.
pub struct Operands {
    /// The sources to check. Deduplicated and never empty.
    pub proposed: Vec<Source>,
    /// The sources of the existing versions that the user names, oldest first.
    against: Vec<Source>,
    /// Whether only the versions before a proposed one count. In `check h/v2.proto --against h/*.proto`, the
    /// glob also matches `v2.proto` and later versions. A deployment keeps those, because a registry can
    /// already have them.
    ends_at_proposed: bool,
}

impl Operands {
    /// Fails if the sources conflict.
    pub fn new(context: &LoadContext<'_>) -> Result<Self> {
        let inputs = context.inputs;
        // Only paths on disk can be sorted, so this precedes the switch to the index.
        let series = in_version_order(&inputs.against);
        let mut operands = Self {
            proposed: inputs.proposed.clone(),
            ends_at_proposed: series.is_some() && !inputs.is_deployment,
            against: series.unwrap_or_else(|| inputs.against.clone()),
        };
        if operands.proposed.is_empty() {
            operands.proposed.push(whole_repository(context)?);
        }
        let reads_checkout = operands
            .proposed
            .iter()
            .any(|source| source.path().is_some());
        // A user who names paths, or checks only commits, expects no verdict on the working directory.
        if inputs.proposed.is_empty() || (inputs.invocation.covers_branch && reads_checkout) {
            ensure_working_directory_is_not_ignored(context)?;
        }
        if inputs.staged {
            operands.read_from_index(context)?;
        }

        if Source::are_bare_revisions(&inputs.against) {
            // Under pre-commit, the branch being pushed may not be checked out.
            let pushed = inputs
                .environment
                .end_of_range()
                .map(|name| Revision::Commit(name.to_owned()));
            for source in &mut operands.proposed {
                if let Source::Git { path, .. } = source {
                    path.get_or_insert(GitPath::FromTop(PathBuf::new()));
                } else if let Some(pushed) = &pushed {
                    *source = source.at_revision(pushed);
                }
            }
        }
        operands.proposed = operands.proposed.into_iter().unique().collect();

        let first_commit = operands.proposed[0].commit();
        if inputs.against.is_empty()
            && let Some(other) = operands
                .proposed
                .iter()
                .find(|source| source.commit() != first_commit)
        {
            let help = "put `--against` before the older one, or check one at a time";
            return Err(usage(other, "these schemas are from different revisions").help(help));
        }
        Ok(operands)
    }

    /// Switches the sources from the working tree to the git index. Untracked baselines, such as a
    /// saved registry response, are still read from disk, as are generated inputs in a commit hook.
    fn read_from_index(&mut self, context: &LoadContext<'_>) -> Result<()> {
        let workspace = context.workspace();
        let is_hook = context.inputs.environment.is_commit_hook();
        let compares_commits = Source::are_bare_revisions(&self.against);
        for source in &mut self.proposed {
            match source.path() {
                Some(path) if is_hook && is_never_staged(path, workspace)? => {}
                // The index records a submodule's commit, but not its files. That can only be compared
                // with another commit, so for other baselines the files are read from disk.
                Some(path) if !compares_commits && is_in_submodule(path, workspace)? => {}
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
                && !is_in_submodule(path, workspace)?
                && let Some(LocatedPath { repository, path }) =
                    workspace.repositories().try_locate(path)?
                && Snapshot::of_index(&repository)?.exists(&path)?
            {
                *source = source.at_revision(&Revision::Index);
            }
        }
        Ok(())
    }

    /// Returns the baselines of a proposed source. There are several only if the default is ambiguous, as
    /// when neither the merge base nor the latest release contains the other.
    pub fn baselines(
        &self,
        context: &LoadContext<'_>,
        source: &Source,
    ) -> Result<Vec<Against<'_>>> {
        if self.ends_at_proposed
            && let Some(index) = self.against.iter().position(|version| version == source)
        {
            return Ok(vec![Against::Named(self.against[..index].into())]);
        }
        // In-memory files have no git history, so they are new unless existing versions are given.
        if !self.against.is_empty() || matches!(source, Source::Memory { .. }) {
            return Ok(vec![Against::Named(self.against[..].into())]);
        }
        let bases = default_bases(context, source)?;
        Ok(bases.into_iter().map(Against::Base).collect())
    }
}

pub(super) fn default_bases(context: &LoadContext<'_>, source: &Source) -> Result<Vec<BaseCommit>> {
    let checked = match source.commit() {
        Some(name) if context.inputs.environment.end_of_range() == Some(name) => {
            CheckedRevision::PreCommitRangeEnd(name)
        }
        Some(name) => CheckedRevision::Named(name),
        None => CheckedRevision::WorkTree,
    };
    let help = match source {
        Source::Stdin => "pass `--against OLD`".to_owned(),
        Source::Registry(_) => format!(
            "to check a schema, pass `{}`",
            CommandLine::arguments(["SCHEMA", "--against"]).with([source])
        ),
        _ => {
            let is_bare = |path| is_in_bare_repository(context, path);
            return match context.track(source) {
                Err(_) if source.path().is_some_and(is_bare) => Err(bare_repository_error(source)),
                tracked => tracked?.bases(checked),
            };
        }
    };
    Err(usage(source, "nothing to compare with").help(help))
}

fn is_in_bare_repository(context: &LoadContext<'_>, path: &Path) -> bool {
    let directory = if path.is_dir() { path } else { Path::new(".") };
    context
        .workspace()
        .repositories()
        .open(directory)
        .is_ok_and(|repository| repository.top.is_none())
}

fn is_in_submodule(path: &Path, workspace: &Workspace) -> Result<bool> {
    match workspace.try_track(path)? {
        Some(tracked) => Ok(tracked.enclosing_submodule()?.is_some()),
        None => Ok(false),
    }
}

/// Whether a path is outside any repository, or has ignored files and none in the index.
fn is_never_staged(path: &Path, workspace: &Workspace) -> Result<bool> {
    let Some(LocatedPath { repository, path }) = workspace.repositories().try_locate(path)? else {
        return Ok(true);
    };
    Ok(!Snapshot::of_index(&repository)?.exists(&path)?
        && repository.ignored_files(&path)?.paths().next().is_some())
}

/// Returns the help for a check that has a `baseline`, but no proposed schema. For `git:REF:PATH`,
/// suggests checking `PATH` if it exists.
/// An error only makes the help less specific.
fn help_for_proposed(context: &LoadContext<'_>, baseline: &Source) -> String {
    if let Source::Git {
        path: Some(path), ..
    } = baseline
        && let Ok(tracked) = context.workspace().track(path)
        && tracked.place().exists() == Ok(true)
    {
        let [proposed, baseline] = [tracked.place().origin().operand(), baseline.to_string()];
        let command = context
            .inputs
            .suggest(&["check", &proposed, "--against", &baseline]);
        return format!("run `{command}`");
    }
    // In `shop/`, `git:main:order.proto` may be meant as `git:main:shop/order.proto`.
    if let Source::Git {
        path: Some(GitPath::FromTop(path)),
        ..
    } = baseline
        && let Ok(tracked) = context.workspace().track(&GitPath::OnDisk(path.clone()))
        && tracked.place().exists() == Ok(true)
        && tracked.path != *path
    {
        return help_for_proposed(context, &baseline.with_git_path(tracked.path));
    }
    let example = CommandLine::protoward(["check", "PATH", "--against"]).with([baseline]);
    format!("name the file or directory to compare with this baseline, as in `{example}`")
}

/// Returns the source for all schemas in the repository.
fn whole_repository(context: &LoadContext<'_>) -> Result<Source> {
    for source in &context.inputs.against {
        if source.bare_revision().is_none() {
            NameResolver::new(context.inputs, &[]).ensure_known(source)?;
            return Err(
                usage(source, "no schema to check").help(help_for_proposed(context, source))
            );
        }
    }

    // The working directory is preferred, since several repositories can share settings.
    let mut directory = PathBuf::from(".");
    if repository_top(&directory).is_none() {
        directory.push(&context.inputs.project_directory);
    }
    let repository = context.workspace().repositories().open(&directory)?;
    let Some(top) = repository.display_path(Path::new("")) else {
        return Err(bare_repository_error(&Source::Path(directory)));
    };
    Ok(Source::Path(top))
}

/// Fails if the working directory is ignored by git and contains schemas, such as a scratch copy of a
/// project. The check would cover the enclosing repository, and the user would take its result for a
/// verdict on the ignored schemas.
fn ensure_working_directory_is_not_ignored(context: &LoadContext<'_>) -> Result<()> {
    let here = Path::new(".");
    if repository_top(here).is_none_or(|top| Some(top) == absolute_path(here)) {
        return Ok(());
    }
    let Some(start) = context.workspace().disk().track(here)? else {
        return Ok(());
    };
    let files = start.all_files()?;
    let is_unknown = |path: &&Path| path.parent().is_some() && files.below(path).next().is_none();
    let Some(directory) = start.path.ancestors().take_while(is_unknown).last() else {
        return Ok(());
    };

    let repository = &start.repository;
    let project = repository.path_from_top(&context.inputs.project_directory);
    // If the project itself is in the ignored directory, its subjects are checked, and not the repository.
    let has_own_subjects = !context.inputs.proposed.is_empty()
        && project.is_some_and(|path| path.starts_with(directory));
    let ignored = repository.ignored_files(directory)?;
    if has_own_subjects || !ignored.paths().map(Path::new).any(is_schema) {
        return Ok(());
    }
    let message = "git ignores the working directory, so its schemas have no baseline";
    let help = "run the check in a directory that git tracks, or pass `NEW --against OLD`";
    Err(InputError::new(ErrorKind::NothingToCompare, &here.into(), message).help(help))
}

fn bare_repository_error(source: &Source) -> InputError {
    let help = "specify the schemas to check: `protoward check git:REF:PATH --against git:REF`";
    usage(source, "a bare repository has no working tree").help(help)
}

pub(super) fn usage(source: &Source, message: impl Into<String>) -> InputError {
    InputError::new(ErrorKind::Usage, &source.origin(), message)
}
