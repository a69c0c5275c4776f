//! Completes what the user left out: which schemas to check, and what to compare them with.

#![expect(
    clippy::disallowed_names,
    clippy::fn_params_excessive_bools,
    reason = "old style, to be replaced"
)]

use std::path::{Path, PathBuf};

use itertools::Itertools;

use super::avro_changes::AvroChanges;
use crate::model::{ErrorKind, InputError, Result, StatedClaim};
use crate::source::imports::LoadContext;
use crate::source::request::{GitPath, Revision, Source};
use crate::source::system::{is_avro, is_proto, repository_top};
use crate::source::tree::{
    ChangedPath, CheckedRevision, ComparisonBase, LocatedPath, Repositories, Snapshot, TrackedPath,
};

/// A source in git, and the commits that it is compared with.
type InGit = (TrackedPath, Vec<Snapshot>);

/// The sources of a check.
#[derive(Default)]
pub struct Plan {
    /// Each is one schema.
    pub proposed: Vec<Source>,
    /// Empty if everything is new.
    pub against: Vec<Source>,
    /// Which commit `against` is, if the user did not name it.
    pub compared_with: Option<String>,
    /// Whether `against` has only revisions without a path, so that each proposed schema is compared with itself.
    pub follows: bool,
    /// The changes in a directory that belong to no proposed schema.
    pub changes: Vec<(Source, Vec<StatedClaim>)>,
}

impl Plan {
    /// `has_root` says whether only root messages are compared.
    pub fn new(context: &LoadContext<'_>, has_root: bool) -> Result<Self> {
        let inputs = context.inputs;
        let mut plan = Self {
            proposed: inputs.proposed.clone(),
            against: inputs.against.clone(),
            ..Self::default()
        };
        if plan.proposed.is_empty() {
            plan.proposed.push(whole_repository(context)?);
        }
        if inputs.staged {
            plan.stage(&context.repositories)?;
        }
        if plan.against.is_empty() {
            plan.choose_base(context)?;
        }
        plan.follows = plan
            .against
            .iter()
            .all(|source| source.bare_revision().is_some());
        if plan.follows {
            for mut source in std::mem::take(&mut plan.proposed) {
                // `git:REF` without a path means all schemas in that revision.
                if let Source::Git {
                    path: path @ None, ..
                } = &mut source
                {
                    *path = Some(GitPath::FromTop(PathBuf::new()));
                }
                plan.add_schemas(context, source, has_root)?;
            }
        }
        plan.proposed = plan.proposed.into_iter().unique().collect();
        Ok(plan)
    }

    /// Reads paths from the index. Existing versions that git does not track, such as a registry's response, stay on disk.
    fn stage(&mut self, repositories: &Repositories) -> Result<()> {
        for source in &mut self.proposed {
            if source.path().is_none() {
                return Err(usage(
                    source,
                    format!("--staged requires paths on disk, not `{source}`"),
                ));
            }
            *source = source.at_revision(&Revision::Index);
        }
        for source in &mut self.against {
            if let Some(LocatedPath { repository, path }) = source
                .path()
                .map_or(Ok(None), |path| repositories.try_locate(path))?
                && Snapshot::of_index(&repository)?.exists(&path)?
            {
                *source = source.at_revision(&Revision::Index);
            }
        }
        Ok(())
    }

    fn choose_base(&mut self, context: &LoadContext<'_>) -> Result<()> {
        let LoadContext {
            inputs,
            repositories,
            ..
        } = context;
        let named = self.proposed[0].commit();
        if let Some(other) = self.proposed.iter().find(|source| source.commit() != named) {
            let help = "put `--against` before the older one, or check one at a time";
            return Err(usage(other, "these schemas are from different revisions").help(help));
        }
        // The schemas may be in a submodule.
        let path = inputs
            .proposed
            .iter()
            .find_map(Source::path)
            .map(|path| Path::new(".").join(path));
        let around = path
            .iter()
            .flat_map(|path| path.ancestors().take(2))
            .find(|path| path.is_dir());
        let repository = repositories.open(around.unwrap_or(&home(context)))?;
        // With pre-commit, a branch that is not checked out can be pushed.
        let pushed = inputs.environment.get("PRE_COMMIT_TO_REF");
        let checked = match (named, pushed) {
            (Some(name), _) => CheckedRevision::Named(name),
            (None, Some(name)) => CheckedRevision::Pushed(name),
            (None, None) => CheckedRevision::WorkTree,
        };
        let base = ComparisonBase::find(&repository, checked)?;
        if let Some(pushed) = pushed.map(|name| Revision::Commit(name.to_owned())) {
            self.proposed = self
                .proposed
                .iter()
                .map(|source| source.at_revision(&pushed))
                .collect();
        }
        if let Some(commit) = base.commit {
            self.against.push(Source::Git {
                revision: Revision::Commit(commit),
                path: None,
                is_tree: false,
            });
        }
        self.compared_with = Some(base.description);
        Ok(())
    }

    /// Adds the schemas of a source that is compared with git. All `.proto` files of a directory are one schema, and each Avro
    /// file in it that changed is another.
    fn add_schemas(
        &mut self,
        context: &LoadContext<'_>,
        source: Source,
        has_root: bool,
    ) -> Result<()> {
        let Some((directory, snapshots)) = self.with_avro(context, &source)? else {
            self.proposed.push(source);
            return Ok(());
        };
        let has_sources = has_sources(&directory, &snapshots)?;
        // The root message is in one of the sources.
        let mut changes = AvroChanges::default();
        for old in snapshots.iter().filter(|_| !(has_sources && has_root)) {
            changes.add(context, old, &directory)?;
        }
        self.proposed.extend(has_sources.then(|| source.clone()));
        self.changes.push((source.clone(), changes.deleted));
        self.proposed
            .extend(changes.changed.into_iter().map(|file| match &source {
                Source::Git { revision, .. } => {
                    let path = directory
                        .repository
                        .path_on_disk(&file)
                        .map_or(GitPath::FromTop(file), GitPath::OnDisk);
                    Source::Git {
                        revision: revision.clone(),
                        path: Some(path),
                        is_tree: false,
                    }
                }
                _ => Source::Path(directory.repository.display_path(&file).unwrap_or(file)),
            }));
        Ok(())
    }

    /// Finds a source in git with its commits, if it is a directory that has Avro schemas, or had them.
    fn with_avro(&self, context: &LoadContext<'_>, source: &Source) -> Result<Option<InGit>> {
        let may_be_directory = source
            .path()
            .map_or(matches!(source, Source::Git { .. }), |path| !path.is_file());
        if !may_be_directory || context.inputs.input_type.is_some() {
            return Ok(None);
        }
        match in_git(context, source, &self.against) {
            Ok((directory, snapshots)) => {
                let mut has_avro = directory.all_files()?.below(&directory.path).any(is_avro);
                let is_inside = |it: &ChangedPath| {
                    is_avro(&it.path) && Path::new(&it.path).starts_with(&directory.path)
                };
                for old in &snapshots {
                    has_avro =
                        has_avro || old.diff(directory.snapshot.as_ref())?.iter().any(is_inside);
                }
                Ok((has_avro && !is_avro(&directory.path)).then_some((directory, snapshots)))
            }
            Err(error) if error.kind == ErrorKind::Git => Err(error),
            // A mistake in one source is reported when it is read, and does not keep the others from being checked.
            Err(_) => Ok(None),
        }
    }
}

/// Finds a source in git, with the commits of the revisions that follow it. For a directory on disk, git starts to list them.
pub fn in_git(context: &LoadContext<'_>, source: &Source, against: &[Source]) -> Result<InGit> {
    let (found, mut snapshots) = (
        TrackedPath::find(source, &context.repositories)?,
        Vec::new(),
    );
    for revision in against.iter().filter_map(Source::bare_revision) {
        snapshots.extend(found.history(revision)?.snapshots);
    }
    if let Some(latest) = snapshots
        .last()
        .filter(|_| source.path().is_some_and(Path::is_dir))
    {
        latest.prefetch();
    }
    Ok((found, snapshots))
}

/// Whether a directory has `.proto` files, or had them in any of the commits.
fn has_sources(directory: &TrackedPath, snapshots: &[Snapshot]) -> Result<bool> {
    for snapshot in [directory.snapshot.as_ref()]
        .into_iter()
        .chain(snapshots.iter().map(Some))
    {
        if directory
            .repository
            .files(snapshot)?
            .below(&directory.path)
            .any(is_proto)
        {
            return Ok(true);
        }
    }
    Ok(false)
}

/// The source for all schemas in the repository.
fn whole_repository(context: &LoadContext<'_>) -> Result<Source> {
    if let Some(source) = context
        .inputs
        .against
        .iter()
        .find(|source| source.bare_revision().is_none())
    {
        let help =
            "put PROPOSED before `--against`, or compare everything with a revision: `git:REF`";
        return Err(usage(source, "no schema to check").help(help));
    }
    let home = home(context);
    let top = context
        .repositories
        .open(&home)?
        .display_path(Path::new(""));
    top.map(Source::Path).ok_or_else(|| {
        usage(&Source::Path(home), "a bare repository has no working tree")
            .help("name the schemas to check: `protoward check git:REF:PATH --against git:REF`")
    })
}

/// A directory in the repository to check. Several repositories may share settings, so the working directory comes first.
fn home(context: &LoadContext<'_>) -> PathBuf {
    let here = PathBuf::from(".");
    if repository_top(&here).is_some() {
        here
    } else {
        here.join(&context.inputs.base)
    }
}

fn usage(source: &Source, message: impl Into<String>) -> InputError {
    InputError::new(ErrorKind::Usage, &source.origin(), message)
}
