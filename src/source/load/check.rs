//! Loads each proposed schema together with its existing versions.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use super::existing::ExistingReader;
use super::history_directories::{HistoryLoader, Remainder};
use super::loaded::Loaded;
use super::{accept_files, json_files};
use crate::lang::{DirectoryListing, LoadSelection};
use crate::model::{ErrorKind, GitBaseline, InputError, OldNew, Result};
use crate::parallel;
use crate::source::context::LoadContext;
use crate::source::history::{Baseline, History, Input, NewSchema, ProposedSchema};
use crate::source::plan::{ChangedFiles, FollowedPath, Plan, compared_directories};
use crate::source::read::{HistoryDirectory, proposed};
use crate::source::request::{Extent, Inputs, LoadOptions, Source, is_input_name};
use crate::source::tracked::TrackedPath;
use crate::vfs::{Revision, SnapshotId, TreePath};

/// The size above which a file and its existing versions are worth reading in parallel.
const LARGE_FILE_BYTES: u64 = 100_000;

/// Like `LARGE_FILE_BYTES`, but for directories. This threshold is higher because the second thread
/// must list the files again.
const LARGE_DIRECTORY_BYTES: u64 = 800_000;

/// Loads one history for each proposed source.
pub fn load(inputs: &Inputs, load_options: LoadOptions<'_>) -> Loaded {
    Loaded::with(inputs, |context, loaded| {
        let plan = Plan::new(context)?;
        loaded.diagnostics.extend(plan.diagnostics.clone());
        let mut loader = CheckLoader {
            context,
            plan: &plan,
            load_options,
            shared_existing: None,
            base: None,
            loaded,
        };
        for source in &plan.proposed {
            if let Err(error) = loader.add(source) {
                loader.loaded.diagnostics.push(error);
            }
        }
        accept_files::load(
            context,
            load_options.find_rule,
            loader.loaded,
            loader.base.as_ref(),
        )
    })
}

struct CheckLoader<'a> {
    context: &'a LoadContext<'a>,
    plan: &'a Plan,
    load_options: LoadOptions<'a>,
    /// Cached existing versions, if all proposed schemas share them.
    shared_existing: Option<History>,
    /// The latest commit that any proposed schema was compared with.
    base: Option<SnapshotId>,
    loaded: &'a mut Loaded,
}

struct BothSides {
    existing: History,
    proposed: Input,
}

struct ListedDirectories {
    paths: OldNew<TreePath>,
    listings: OldNew<DirectoryListing>,
}

impl CheckLoader<'_> {
    fn add(&mut self, source: &Source) -> Result<()> {
        let followed = self.plan.follow(self.context, source)?;
        let directories = self.list_directories(source);
        let changes = match (&followed, &directories) {
            (Some(followed), _) => ChangedFiles::in_git(followed)?,
            (None, Some(listed)) => Some(ChangedFiles::between_directories(
                listed.paths.clone(),
                &listed.listings,
            )),
            (None, None) => None,
        };
        let named = if self.plan.detects_histories {
            HistoryDirectory::detect(self.context, source)?
        } else {
            None
        };

        let loader = HistoryLoader {
            context: self.context,
            options: self.load_options,
            named,
            changes,
        };
        let (histories, remainder) = loader.load()?;
        for history in histories {
            self.loaded.record_files(&history.versions);
            self.loaded.histories.push(history);
        }

        match remainder {
            Remainder::AllExcept(omitted) => {
                let selection = self.select_files(followed.as_ref(), directories, omitted)?;
                self.add_with_baseline(source, followed.as_ref(), selection)
            }
            Remainder::Entries(paths) => paths
                .into_iter()
                .try_for_each(|path| self.add_entry(&source.with_path(path))),
            Remainder::Nothing => Ok(()),
        }
    }

    fn add_entry(&mut self, source: &Source) -> Result<()> {
        let followed = self.plan.follow(self.context, source)?;
        self.add_with_baseline(source, followed.as_ref(), OldNew::default())
    }

    /// Adds a history consisting of the baseline followed by `source`.
    fn add_with_baseline(
        &mut self,
        source: &Source,
        followed: Option<&FollowedPath>,
        selection: OldNew<LoadSelection>,
    ) -> Result<()> {
        let BothSides {
            existing: mut history,
            proposed,
        } = self.read_both_sides(source, selection);
        self.loaded.files.extend(proposed.paths());
        self.base.clone_from(&history.base);

        if let Some(followed) = followed {
            self.validate_path(followed, &proposed, &mut history)?;
        }

        // A hook must not block commits in a repository without schemas, but changed submodules are
        // still reported.
        let inputs = self.context.inputs;
        let never_had_schemas =
            history.versions.is_empty() && proposed.error_of_kind(ErrorKind::NoSchema).is_some();
        let proposed = if never_had_schemas && !history.violations.is_empty() {
            proposed.emptied()
        } else if never_had_schemas && inputs.proposed.is_empty() && inputs.is_for_commit() {
            return Ok(());
        } else {
            self.interpret_if_gone(source, proposed, &history)?
        };
        self.loaded
            .log
            .push(format!("proposed: {}", proposed.version.origin));

        if self.plan.against.is_empty() {
            history.evidence_of_new = Some(NewSchema::NoCommit);
        }
        history.compared_with = self.describe_baseline(&history.versions);
        history.versions.push(proposed);
        if let Baseline::New(evidence) = history.baseline() {
            self.loaded.log.push(format!("no baseline: {evidence}"));
        }
        if self.load_options.extent == Extent::Files {
            history.violations.extend(json_files::skipped(
                self.context,
                self.load_options.profile,
                &history,
                followed,
            )?);
        }

        self.loaded.histories.push(history);
        Ok(())
    }

    /// Rejects a path that git cannot have a baseline for, and reports changed submodules and symlinks.
    fn validate_path(
        &self,
        followed: &FollowedPath,
        proposed: &Input,
        history: &mut History,
    ) -> Result<()> {
        if history.versions.is_empty() {
            followed.new.ensure_exact_case()?;
            if proposed.content.is_ok() {
                followed.new.ensure_not_ignored()?;
            }
        }
        if !proposed.names_root()
            && let Some(old) = followed.snapshots.last()
        {
            history
                .violations
                .extend(followed.new.changed_submodules_and_symlinks(
                    old,
                    proposed.schemas(),
                    self.context,
                )?);
        }
        Ok(())
    }

    /// Handles a path where every file of one language has disappeared since the baseline. This is
    /// usually a deletion. A move is an error, because changes to the moved files would be missed.
    fn interpret_if_gone(
        &self,
        source: &Source,
        proposed: Input,
        existing: &History,
    ) -> Result<Input> {
        let Some(revision) = self.plan.against.last().and_then(Source::bare_revision) else {
            return Ok(proposed);
        };
        let Some(old) = existing
            .versions
            .last()
            .filter(|old| !old.names_root())
            .and_then(Input::schemas)
        else {
            return Ok(proposed);
        };
        let missing = proposed
            .error_of_kind(ErrorKind::NotFound)
            .or(proposed.error_of_kind(ErrorKind::NoSchema));
        if missing.is_none() && proposed.schemas().is_none() {
            return Ok(proposed);
        }

        let tracked = TrackedPath::find(source, &self.context.repositories)?;
        for language in old.languages() {
            if proposed
                .schemas()
                .and_then(|new| new.get(language))
                .is_none()
                && let Some(help) = tracked.help_if_moved_away(revision, language)?
            {
                let message = format!("contains no {language} files");
                let error = missing.cloned().unwrap_or_else(|| {
                    InputError::new(ErrorKind::NoSchema, &proposed.version.origin, message)
                });
                return Ok(Input::new(proposed.version, Err(error.help(help).into())));
            }
        }

        if missing.is_some() && self.load_options.extent == Extent::Files {
            return Ok(proposed.emptied());
        }
        Ok(proposed)
    }

    /// Describes the baseline commit, unless the user specified it.
    fn describe_baseline(&self, existing: &[Input]) -> Option<GitBaseline> {
        // Describe the baseline for `git:main...` as well, since that argument doesn't show which
        // commit it resolves to.
        if let [only] = existing
            && only.content.is_ok()
            && let [against] = &self.plan.against[..]
            && let Some(Revision::MergeBase(branch, other)) = against.bare_revision()
            && other.is_empty()
        {
            return Some(GitBaseline::fork_point(only.version.name(), branch));
        }
        self.plan.compared_with.clone()
    }

    /// Reads a proposed schema and its existing versions. Versions shared by all proposed schemas
    /// are read only once.
    fn read_both_sides(&mut self, source: &Source, selection: OldNew<LoadSelection>) -> BothSides {
        if let Some(existing) = self.shared_existing.clone() {
            let proposed = proposed::read_one(self.context, source, None);
            return BothSides { existing, proposed };
        }

        // A second thread needs its own context, which could not be shared between schemas. Live
        // registry queries also need the proposed schema to be read first.
        let is_alone = self.plan.proposed.len() == 1 && self.context.inputs.live().is_none();
        let mut sides = if is_alone && is_large(source, &selection.new) {
            self.read_in_parallel(source, &selection)
        } else {
            self.read_sequentially(source, &selection)
        };

        let existing = &mut sides.existing;
        existing.diagnostics.extend(selection.new.incomplete);
        self.loaded.log.append(&mut existing.log);
        self.loaded.record_files(&existing.versions);
        if self.plan.shares_existing_versions() {
            self.shared_existing = Some(existing.clone());
        }
        sides
    }

    /// Selects the files the change can affect, excluding `omitted`.
    fn select_files(
        &self,
        followed: Option<&FollowedPath>,
        directories: Option<ListedDirectories>,
        omitted: BTreeSet<PathBuf>,
    ) -> Result<OldNew<LoadSelection>> {
        let mut selection = OldNew::<LoadSelection>::default();
        if self.load_options.extent == Extent::Roots || self.plan.shares_existing_versions() {
            return Ok(selection);
        }

        if let Some(ListedDirectories {
            paths,
            mut listings,
        }) = directories
        {
            listings
                .new
                .files
                .retain(|file| !omitted.contains(Path::new(&file.name)));
            // On error, fall back to reading every file, which attributes the error to the right
            // version.
            if let Ok(Some(affected)) =
                LoadSelection::affected(&self.context.loader, paths, listings)
            {
                selection = affected;
            }
        }
        if let Some(followed) = followed {
            selection.new.repository_wide = followed.languages_to_search()?;
            selection
                .old
                .repository_wide
                .clone_from(&selection.new.repository_wide);
        }
        selection.new.omitted = omitted;
        Ok(selection)
    }

    /// Lists the files of the existing and proposed versions, provided each is a single readable
    /// directory.
    fn list_directories(&self, source: &Source) -> Option<ListedDirectories> {
        if self.load_options.extent == Extent::Roots {
            return None;
        }
        let [existing] = &self.plan.against[..] else {
            return None;
        };
        let directories = compared_directories(self.context, source, existing).ok()??;
        let loader = &self.context.loader;
        let list = |directory: &TreePath| {
            loader
                .list(&directory.tree, &directory.path, is_input_name)
                .ok()
        };
        let listings = OldNew {
            new: list(&directories.new)?,
            old: list(&directories.old)?,
        };
        Some(ListedDirectories {
            paths: directories,
            listings,
        })
    }

    fn read_sequentially(&self, source: &Source, selection: &OldNew<LoadSelection>) -> BothSides {
        let proposed = proposed::read_one(self.context, source, Some(&selection.new));
        let reader = ExistingReader {
            context: self.context,
            strategy: self.load_options.strategy,
            proposed: Some(source),
            proposed_schema: Some(ProposedSchema {
                input: &proposed,
                roots: self.load_options.roots,
            }),
            chosen: Some(&selection.old),
        };
        let existing = reader.read(&self.plan.against);
        BothSides { existing, proposed }
    }

    fn read_in_parallel(&self, source: &Source, selection: &OldNew<LoadSelection>) -> BothSides {
        let inputs = self.context.inputs;
        let exclusions = Arc::clone(self.context.exclusions());
        let strategy = self.load_options.strategy;
        let against = &self.plan.against;

        let read_existing = || {
            let reader = ExistingReader {
                context: &LoadContext::with_exclusions(inputs, exclusions),
                strategy,
                proposed: Some(source),
                proposed_schema: None,
                chosen: Some(&selection.old),
            };
            reader.read(against)
        };
        let read_proposed = || proposed::read_one(self.context, source, Some(&selection.new));
        let (existing, proposed) = parallel::join(read_existing, read_proposed);
        BothSides { existing, proposed }
    }
}

/// Whether a proposed schema and its existing versions are worth reading in parallel.
fn is_large(source: &Source, selection: &LoadSelection) -> bool {
    if let Some(affected) = &selection.affected {
        return affected.size > LARGE_DIRECTORY_BYTES;
    }
    // A repository-wide search stays on one thread, so that the old and new versions can share
    // unchanged files.
    if !selection.repository_wide.is_empty() {
        return false;
    }
    let metadata = source.path().and_then(|path| path.metadata().ok());
    metadata.is_some_and(|metadata| metadata.is_dir() || metadata.len() > LARGE_FILE_BYTES)
}
