//! Completes what the user left out: which schemas to check, and what to compare them with.

use std::path::{Path, PathBuf};

use foldhash::HashSet;

use super::argument::{GitPath, Revision, Source};
use super::avro_changes::AvroChanges;
use super::context::Context;
use super::git::{self, Base, Repositories, Snapshot, Tracked};
use super::paths::{is_avro, is_proto, repository_top};
use crate::model::{ErrorKind, InputError, Result};

/// The sources of a check.
#[derive(Default)]
pub(super) struct Plan {
    /// Each is one schema.
    pub(super) proposed: Vec<Source>,
    /// Empty if everything is new.
    pub(super) against: Vec<Source>,
    /// Which commit `against` is, if the user did not name it.
    pub(super) compared_with: Option<String>,
    pub(super) notices: Vec<String>,
}

impl Plan {
    /// `has_root` says whether only root messages are compared.
    pub(super) fn new(context: &Context<'_>, has_root: bool) -> Result<Self> {
        let inputs = context.inputs;
        let mut plan =
            Self { proposed: inputs.proposed.clone(), against: inputs.against.clone(), ..Self::default() };
        if plan.proposed.is_empty() {
            plan.proposed.push(whole_repository(context)?);
        }
        if inputs.staged {
            plan.stage(&context.repositories)?;
        }
        if plan.against.is_empty() {
            plan.choose_base(context)?;
        }
        if plan.against.iter().all(|source| source.bare_revision().is_some()) {
            for mut source in std::mem::take(&mut plan.proposed) {
                // `git:REF` without a path means all schemas in that revision.
                if let Source::Git { path: path @ None, .. } = &mut source {
                    *path = Some(GitPath::FromTop(PathBuf::new()));
                }
                plan.add_schemas(context, source, has_root)?;
            }
        }
        let mut seen = HashSet::default();
        plan.proposed.retain(|source| seen.insert(source.clone()));
        Ok(plan)
    }

    /// Reads paths from the index. Existing versions that git does not track, such as a registry's response, stay on disk.
    fn stage(&mut self, repositories: &Repositories) -> Result<()> {
        for source in &mut self.proposed {
            if source.path().is_none() {
                return Err(usage(source, format!("--staged requires paths on disk, not `{source}`")));
            }
            *source = source.at_revision(&Revision::Index);
        }
        for source in &mut self.against {
            if let Some((repository, path)) =
                source.path().map_or(Ok(None), |path| repositories.around(path))?
                && Snapshot::of_index(&repository)?.exists(&path)?
            {
                *source = source.at_revision(&Revision::Index);
            }
        }
        Ok(())
    }

    fn choose_base(&mut self, context: &Context<'_>) -> Result<()> {
        let Context { inputs, repositories, .. } = context;
        let named = self.proposed[0].commit();
        if let Some(other) = self.proposed.iter().find(|source| source.commit() != named) {
            let help = "put `--against` before the older one, or check one at a time";
            return Err(usage(other, "these schemas are from different revisions").help(help));
        }
        // The schemas may be in a submodule.
        let path = inputs.proposed.iter().find_map(Source::path).map(|path| Path::new(".").join(path));
        let around = path.iter().flat_map(|path| path.ancestors().take(2)).find(|path| path.is_dir());
        let repository = repositories.open(around.unwrap_or(&home(context)))?;
        // With pre-commit, a branch that is not checked out can be pushed.
        let pushed = inputs.environment.get("PRE_COMMIT_TO_REF");
        let base = Base::find(&repository, named.or(pushed), named.is_some())?;
        if let Some(pushed) = pushed.map(|name| Revision::Commit(name.to_owned())) {
            self.proposed = self.proposed.iter().map(|source| source.at_revision(&pushed)).collect();
        }
        if let Some(commit) = base.commit {
            if inputs.proposed.is_empty() {
                self.notices.extend(git::changed_links_and_submodules(&repository, &commit)?);
            }
            self.against.push(Source::Git { revision: Revision::Commit(commit), path: None, is_tree: false });
        }
        self.compared_with = Some(base.description);
        Ok(())
    }

    /// Adds the schemas of a source that is compared with git. All `.proto` files of a directory are one schema, and each Avro
    /// file in it that changed is another.
    fn add_schemas(&mut self, context: &Context<'_>, source: Source, has_root: bool) -> Result<()> {
        let Some(directory) = directory_with_avro(context, &source)? else {
            self.proposed.push(source);
            return Ok(());
        };
        let mut snapshots = Vec::new();
        for revision in self.against.iter().filter_map(Source::bare_revision) {
            snapshots.extend(directory.history(revision, &mut Vec::new())?);
        }
        for snapshot in [directory.snapshot.as_ref()].into_iter().chain(snapshots.iter().map(Some)) {
            if directory.repository.files(snapshot)?.below(&directory.path).any(is_proto) {
                self.proposed.push(source.clone());
                // The root message is in one of the sources.
                if has_root {
                    return Ok(());
                }
                break;
            }
        }
        let mut changes = AvroChanges::default();
        snapshots.iter().try_for_each(|old| changes.add(context, old, &directory))?;
        for file in changes.deleted.iter().map(|file| file.display()) {
            self.notices.push(format!("the Avro schema `{file}` was deleted, so it is not compared"));
        }
        self.proposed.extend(changes.changed.into_iter().map(|file| match &source {
            Source::Git { revision, .. } => {
                let path =
                    directory.repository.on_disk(&file).map_or(GitPath::FromTop(file), GitPath::OnDisk);
                Source::Git { revision: revision.clone(), path: Some(path), is_tree: false }
            }
            _ => Source::Path(directory.repository.shown(&file).unwrap_or(file)),
        }));
        Ok(())
    }
}

/// Finds a source in git, if it is a directory with Avro schemas.
fn directory_with_avro(context: &Context<'_>, source: &Source) -> Result<Option<Tracked>> {
    let may_be_directory = source.path().map_or(matches!(source, Source::Git { .. }), |path| !path.is_file());
    if !may_be_directory || context.inputs.input_type.is_some() {
        return Ok(None);
    }
    let found = match Tracked::find(source, &context.repositories) {
        Ok(found) => found,
        Err(error) if error.kind == ErrorKind::Git => return Err(error),
        // A mistake in one source is reported when it is read, and does not keep the others from being checked.
        Err(_) => return Ok(None),
    };
    let has_avro = !is_avro(&found.path) && found.all_files()?.below(&found.path).any(is_avro);
    Ok(has_avro.then_some(found))
}

/// The source for all schemas in the repository.
fn whole_repository(context: &Context<'_>) -> Result<Source> {
    if let Some(source) = context.inputs.against.iter().find(|source| source.bare_revision().is_none()) {
        let help = "put PROPOSED before `--against`, or compare everything with a revision: `git:REF`";
        return Err(usage(source, "no schema to check").help(help));
    }
    let home = home(context);
    let top = context.repositories.open(&home)?.shown(Path::new(""));
    top.map(Source::Path).ok_or_else(|| {
        usage(&Source::Path(home), "a bare repository has no working tree")
            .help("name the schemas to check: `protoward check git:REF:PATH --against git:REF`")
    })
}

/// A directory in the repository to check. Several repositories may share settings, so the working directory comes first.
fn home(context: &Context<'_>) -> PathBuf {
    let here = PathBuf::from(".");
    if repository_top(&here).is_some() { here } else { here.join(&context.inputs.base) }
}

fn usage(source: &Source, message: impl Into<String>) -> InputError {
    InputError::new(ErrorKind::Usage, &source.origin(), message)
}
