//! How a subject's arguments become versions.
//!
//! 1. Defaults are filled in: the whole repository, the index for `--staged`, and the base commit.
//! 2. Each proposed source gets a job: its baseline, followed by itself. In the baseline, a
//!    revision is one version per commit, a history directory is one per entry, and anything else is
//!    one version. A revision without a path has the proposed path, or the one it was moved from.
//!    For a transitive strategy, loading adds the commits before a baseline that is one commit.
//! 3. Further jobs compare changed versions in history directories with their predecessors.
//!    A path that moved only in part can get one, too. A history that is an argument, and is
//!    excluded or is the configured baseline, only gets a job for its latest version.
//! 4. Each directory leaves out the versions inside it, or the subject fails.
//! 5. If the branch edits a saved baseline, its job gets a second one with the unedited baseline.
//!
//! The jobs of an audit have only a baseline. Afterwards, `status` holds the jobs against the inventory.

use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use super::audits::audit_jobs;
use super::defaults::{Operands, usage};
use super::directories::histories::HistoryPlanner;
use super::existing::BaselinePlanner;
use super::git::followed::FollowedPath;
use super::git::submodule;
use super::inventory::layout::ensure_patterns_match;
use super::inventory::{Inventory, uploads};
use super::job::{
    Against, ChangeScope, Job, Parts, PlannedVersion, SkipReason, VersionRole, VersionSource,
};
use super::json_schema_jobs;
use super::{
    hidden_directories, inner_versions, named_versions, saved_copies, separate_files,
    unedited_baseline, version_roots,
};
use crate::history::HistoryKind;
use crate::lang::avro::{AvroInJson, may_hold_avro};
use crate::lang::is_schema;
use crate::model::{
    Diagnostics, ErrorKind, Exclusions, FileViolation, InputError, Result, with_slashes,
};
use crate::shell::CommandLine;
use crate::source::arguments::{Extent, InputType, Inputs, LoadOptions, Source, place_of};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::vfs::{Revision, Snapshot, TreeDiff, TreePath, absolute_path, repository_top};

/// Everything that one run compares.
#[derive(Debug)]
pub struct Plan {
    pub subjects: Vec<SubjectPlan>,
    pub branch: BranchChanges,
}

/// What the branch changes, regardless of the subjects and their baselines.
#[derive(Debug, Default)]
pub struct BranchChanges {
    pub base: Option<Snapshot>,
    pub diff: Option<TreeDiff>,
    /// The absolute directory whose schemas should all belong to a subject, if there is one.
    pub project: Option<PathBuf>,
    /// Edits to the settings.
    pub violations: Vec<FileViolation>,
    pub diagnostics: Diagnostics,
}

/// The jobs of one subject.
#[derive(Debug, Default)]
pub struct SubjectPlan {
    pub inputs: Inputs,
    pub exclusions: Arc<Exclusions>,
    /// Can be empty without an error, as when a hook runs in a repository without schemas.
    pub jobs: Vec<Job>,
    /// The violations that belong to no job, such as an edit to an old version of a history.
    pub violations: Vec<FileViolation>,
    /// For each checked symlink that leads into a submodule, the changes in the repository that contains
    /// the symlink.
    pub outer_changes: Vec<ChangeScope>,
    pub diagnostics: Diagnostics,
    /// The baseline commit of the last comparison that was planned, if that compares a path with its git
    /// history.
    pub base: Option<Snapshot>,
    /// The changes that the jobs must account for, for each checked path.
    pub(super) inventories: Vec<Inventory>,
    /// The possible upload files of two compared directories. In a repository, their diff only lists schema sources.
    pub(super) uploads: Vec<ChangeScope>,
    /// The locations of files and directories that are left out on purpose.
    pub(super) skipped: Vec<(PathBuf, SkipReason)>,
}

impl SubjectPlan {
    /// Plans the check of each proposed source. An error in one does not affect the others.
    pub fn for_check(inputs: Inputs, options: LoadOptions<'_>) -> Self {
        Self::build(inputs, |context, plan| {
            let operands = Operands::new(context)?;
            let mut planner = Planner {
                context,
                options,
                plan,
            };
            for source in &operands.proposed {
                let first = planner.plan.jobs.len();
                if let Err(error) = planner.add_source(source, &operands) {
                    planner.plan.diagnostics.push(error);
                    planner.skip(source, SkipReason::InputError);
                }
                if named_versions::is_excluded_version(context, options, source) {
                    for job in &mut planner.plan.jobs[first..] {
                        named_versions::include(context, &mut job.versions);
                    }
                }
            }
            for source in &context.inputs.against {
                planner.skip(source, SkipReason::IsBaseline);
            }
            planner.ensure_registered_versions(&operands.proposed[0])?;
            planner.ensure_tracked(&operands.proposed[0])
        })
    }

    /// Plans the audit of [`Inputs::against`], where `git:REF` means the whole repository.
    pub fn for_audit(inputs: Inputs, options: LoadOptions<'_>) -> Self {
        Self::build(inputs, |context, plan| {
            plan.jobs = audit_jobs(context, options, &mut plan.diagnostics)?;
            Ok(())
        })
    }

    pub(super) fn context(&self) -> LoadContext<'_> {
        LoadContext::with_exclusions(&self.inputs, Arc::clone(&self.exclusions))
    }

    /// Whether each version is a file whose format can specify its own root, like an `.avsc` file or a saved
    /// response. A pipe does not count, because it cannot be read twice.
    pub fn has_only_rooted_files(&self) -> bool {
        let mut versions = self.jobs.iter().flat_map(|job| &job.versions);
        versions.all(|version| match &version.source {
            VersionSource::File(TreePath { tree, path }) if !tree.is_pipe(path) => {
                matches!(
                    InputType::of_name(path),
                    Some(InputType::Avro | InputType::Native)
                )
            }
            _ => false,
        })
    }

    /// Creates a plan and lets `fill` add the jobs. A failure drops all jobs, so that `--fix` and `accept` write nothing
    /// for this subject. It also skips all proposed sources, so that their changed files are not reported as well.
    fn build(
        mut inputs: Inputs,
        fill: impl FnOnce(&LoadContext<'_>, &mut Self) -> Result<()>,
    ) -> Self {
        inputs.workspace = Some(inputs.workspace());
        let mut plan = Self::default();
        let result = LoadContext::new(&inputs).and_then(|context| {
            plan.exclusions = Arc::clone(context.exclusions());
            ensure_one_stdin(context.inputs)?;
            fill(&context, &mut plan)?;
            let projects = states_of_project(&context, &plan)?;
            ensure_patterns_match(&context, &projects, &mut plan.diagnostics)?;
            let versions = plan.jobs.iter().flat_map(|job| &job.versions);
            let compared = versions.filter_map(|version| version.source.directory().cloned());
            json_schemas::ensure_patterns_match(
                &context,
                &projects.into_iter().chain(compared).collect_vec(),
            )?;
            inner_versions::omit(&context, &mut plan.jobs)
        });
        if let Err(error) = result {
            plan.jobs.clear();
            plan.diagnostics.push(error);
            for place in inputs.proposed.iter().filter_map(place_of) {
                let skipped = absolute_path(&place).map(|path| (path, SkipReason::InputError));
                plan.skipped.extend(skipped);
            }
        }
        for job in &mut plan.jobs {
            version_roots::assign(job, &inputs, &plan.exclusions);
            for rival in &mut job.rivals {
                version_roots::assign(&mut rival.job, &inputs, &plan.exclusions);
            }
        }
        Self { inputs, ..plan }
    }
}

struct Planner<'a> {
    context: &'a LoadContext<'a>,
    options: LoadOptions<'a>,
    plan: &'a mut SubjectPlan,
}

impl Planner<'_> {
    /// Plans the comparison of `source` with each of its baselines.
    fn add_source(&mut self, source: &Source, operands: &Operands) -> Result<()> {
        if self.add_only_histories(source, self.saved_histories(source)?) {
            return Ok(());
        }

        let mut baselines = match operands.baselines(self.context, source) {
            Ok(baselines) => baselines,
            Err(error) => return self.add_without_baseline(source, error),
        };
        let trial = || BaselinePlanner::new(self.context, self.options, Some(source));
        let defaults = trial().defaults_if_checked_commit(&mut self.plan.violations)?;
        // A path cannot differ from itself, whereas an input need not be built from the baseline's sources.
        if let ([Against::Base(_), ..], [_]) = (&defaults[..], &self.context.inputs.against[..]) {
            baselines.clear();
        }
        if defaults.is_empty() {
            baselines.extend(trial().defaults_beside_range()?);
        }
        baselines.extend(defaults);
        for against in &baselines {
            self.add_jobs(source, against)?;
        }
        let outer_changes = self.changes_around_link(source, operands)?;
        self.plan.outer_changes.extend(outer_changes);
        Ok(())
    }

    /// Plans the histories in a wholly excluded argument, as in `check history` with `exclude = ["history/"]`,
    /// or in one that is the configured baseline. Plans nothing for any other source, and if a baseline applies.
    ///
    /// The directory is not compared with git, so its other files stay excluded.
    fn saved_histories(&self, source: &Source) -> Result<Parts> {
        let inputs = self.context.inputs;
        let is_argument = !inputs.proposed.is_empty() && !inputs.invocation.is_proposed_by_settings;
        let is_saved = inputs.invocation.replaces_baseline
            || (is_argument
                && inputs.against.is_empty()
                && named_versions::is_wholly_excluded(self.context, source));
        if is_saved && let Ok(Some(directory)) = self.context.locate_version_directory(source) {
            let within = named_versions::context_within(self.context, &directory);
            let mut histories = HistoryPlanner::new(&within, self.options, source)?.plan_all()?;
            for job in &mut histories.jobs {
                named_versions::include(self.context, &mut job.versions);
            }
            return Ok(histories);
        }
        Ok(Parts::default())
    }

    /// Handles a `source` for which git has no baseline. History directories are still checked, because
    /// they contain their own earlier versions. If `source` has none, returns `error`.
    fn add_without_baseline(&mut self, source: &Source, error: InputError) -> Result<()> {
        match error.kind {
            ErrorKind::NoRepository => self.ensure_exists(source)?,
            // A CI job must fetch the revision, or edits to old versions would go unnoticed.
            ErrorKind::NoRevision if !self.context.inputs.environment.is_ci() => {}
            _ => return Err(error),
        }

        if !self.add_only_histories(source, self.own_histories(source)?) {
            // The usual help suggests `check .`, in case the directory is a history.
            let is_plain_directory = |path: &Path| path.is_dir() && repository_top(path).is_none();
            if self.context.inputs.against.is_empty()
                && source.path().is_some_and(is_plain_directory)
            {
                let help = "pass `--against OLD`, or keep at least two numbered versions of a schema, such as `v1.proto` and `v2.proto`";
                return Err(error.help(help));
            }
            return Err(error);
        }
        if error.kind == ErrorKind::NoRevision {
            let note = format!("not compared with git: {}", error.message);
            self.plan.diagnostics.note(note);
        }
        Ok(())
    }

    /// If `source` is a symlink into a submodule, returns the changes in the repository that contains the
    /// symlink. The submodule's own history cannot show that the symlink used to point elsewhere.
    fn changes_around_link(
        &self,
        source: &Source,
        operands: &Operands,
    ) -> Result<Vec<ChangeScope>> {
        let Some(link) = submodule::symlink_into_other_repository(self.context, source)? else {
            return Ok(Vec::new());
        };
        let mut directory = Source::Path(link.top().path);
        if let Source::Git { revision, .. } = source {
            directory = directory.at_revision(revision);
        }

        let mut scopes = Vec::new();
        for against in operands.baselines(self.context, &directory)? {
            let top = self.follow(&directory, &against)?;
            if let Some(scope) = top.and_then(|top| top.changes) {
                let checked = link.path.clone();
                scopes.push(ChangeScope { checked, ..scope });
            }
        }
        Ok(scopes)
    }

    /// Plans the histories in a `source` that git has no earlier state of.
    fn own_histories(&self, source: &Source) -> Result<Parts> {
        HistoryPlanner::new(self.context, self.options, source)?.plan_all()
    }

    /// Adds the `histories` in `source`, and skips its other files, which have no earlier version. Returns `false`, and
    /// does neither, if there are none.
    fn add_only_histories(&mut self, source: &Source, histories: Parts) -> bool {
        if histories.jobs.is_empty() {
            return false;
        }
        self.plan.jobs.extend(histories.jobs);
        self.plan.diagnostics.extend(histories.notes);
        self.skip(source, SkipReason::NoEarlierVersion);
        true
    }

    /// Plans the comparison with one baseline. Usually, that is one job for the whole of `source`.
    fn add_jobs(&mut self, source: &Source, against: &Against<'_>) -> Result<()> {
        let followed = self.follow(source, against)?;
        if let Some(followed) = &followed {
            self.plan
                .diagnostics
                .extend(submodule::stale_checkouts(followed)?);
        }
        if let Some(followed) = &followed
            && let Some(job) = submodule::job(self.context, self.options, followed, against)?
        {
            self.plan.base.clone_from(&job.provenance.base);
            let is_compared = job.directories().is_some();
            self.plan.jobs.push(job);
            // Like an ignored directory, a history in a submodule has its own earlier versions.
            if !self.context.inputs.invocation.covers_branch {
                let histories = self.own_histories(source)?;
                self.plan.jobs.extend(histories.jobs);
                if !is_compared {
                    self.plan.diagnostics.extend(histories.notes);
                }
            }
            return Ok(());
        }

        self.add_whole(source, against, followed.as_ref())
    }

    /// Plans a `source` that is in no submodule, and the parts of it that need jobs of their own.
    fn add_whole(
        &mut self,
        source: &Source,
        against: &Against<'_>,
        followed: Option<&FollowedPath>,
    ) -> Result<()> {
        let mut whole = self.job(source, against, followed)?;
        if let Some(followed) = followed {
            submodule::include_updated(self.context, self.options, &mut whole, followed)?;
        }
        self.plan.base.clone_from(&whole.provenance.base);
        let unedited =
            unedited_baseline::plan(self.context, self.options, source, against, &whole)?;
        whole.rivals.extend(unedited);
        let changes = whole.changes();
        if let Some(directories) = &whole.directory_diff {
            let diff = TreeDiff::of_matching(directories.roots.clone(), uploads::may_be_upload)?;
            self.plan.uploads.push(diff.into());
        }
        if is_unknown_to_git(&whole, changes.as_ref())
            && self.add_only_histories(source, self.own_histories(source)?)
        {
            return Ok(());
        }

        let mut parts = Parts::default();
        if let Some(scope) = changes {
            let inventory;
            (inventory, parts) = self.take_inventory(source, scope, &whole)?;
            separate_files::add(
                self.context,
                self.options.extent,
                &whole,
                &inventory,
                &mut parts,
            )?;
            self.follow_json_schemas(&whole, &mut parts)?;
            whole.provenance.has_separate_changes =
                inventory.has_changes_besides_sources() || !parts.omitted.new.is_empty();
            self.plan.inventories.push(inventory);
        }
        let needs_whole = !parts.replaces_whole
            && (!parts.cover_all_changes(&whole)
                || json_schema_jobs::need_whole(self.context, &whole, &parts));
        self.plan.jobs.extend(parts.jobs);
        self.plan.diagnostics.extend(parts.notes);
        self.plan.skipped.extend(parts.skipped);

        // If only some files moved here, their former path needs a job of its own.
        let paths = whole.former_paths.clone().into_iter().chain(parts.paths);
        if needs_whole {
            whole.omitted = parts.omitted;
            whole.shared_types = parts.shared_types;
            whole.notes.violations.extend(parts.violations);
            whole.rivals.append(&mut parts.rivals);
            self.push(source, whole, followed)?;
        } else {
            self.plan.violations.extend(parts.violations);
        }

        for part in paths.unique().map(|path| source.with_path(path)) {
            self.add_part(&part, against)?;
        }
        if let Some(job) = self.plan.jobs.last_mut() {
            job.rivals.extend(parts.rivals);
        }
        Ok(())
    }

    /// Plans a `part` of a checked path that is compared with its own past.
    fn add_part(&mut self, part: &Source, against: &Against<'_>) -> Result<()> {
        let followed = self.follow(part, against)?;
        if let Some(followed) = &followed
            && let Some(job) = submodule::job(self.context, self.options, followed, against)?
        {
            self.plan.jobs.push(job);
            return Ok(());
        }
        let job = self.job(part, against, followed.as_ref())?;
        self.push(part, job, followed.as_ref())
    }

    /// The search for earlier commits follows types, which a JSON Schema does not have.
    fn follow_json_schemas(&self, whole: &Job, parts: &mut Parts) -> Result<()> {
        if self.options.is_transitive()
            && self.options.extent == Extent::Files
            && self.names_no_history(whole)
        {
            json_schema_jobs::follow_separately(self.context, whole, parts)?;
        }
        Ok(())
    }

    /// Classifies the changed files of the `whole` job, and plans the versions among them. A new version in a history is
    /// compared with its predecessor, not with git. The prefix `tree:` turns off the detection of histories.
    fn take_inventory(
        &self,
        source: &Source,
        scope: ChangeScope,
        whole: &Job,
    ) -> Result<(Inventory, Parts)> {
        // `diff main history` reads an excluded history, so it must also recognize its versions.
        let context = if self.options.names_both_versions {
            let checked = scope.diff.roots.new.join(&scope.checked);
            &named_versions::context_within(self.context, &checked)
        } else {
            self.context
        };
        let inventory = Inventory::take(self.context, scope, &whole.avro_in_json);
        if source.is_tree() {
            return Ok((inventory, Parts::default()));
        }
        let planner = HistoryPlanner::new(context, self.options, source)?;
        let inventory = inventory.with_histories(context, planner.intent())?;
        let parts = planner.plan_changes(&inventory)?;
        Ok((inventory, parts))
    }

    /// Finds `source` in git. Returns `None` unless `source` is compared with its own git history.
    fn follow(&self, source: &Source, against: &Against<'_>) -> Result<Option<FollowedPath>> {
        match FollowedPath::find(self.context, source, against) {
            // Planning the job hits these errors again, and attaches them to the affected version.
            Err(error) if matches!(error.kind, ErrorKind::NoRevision | ErrorKind::Usage) => {
                Ok(None)
            }
            Err(error) if error.kind == ErrorKind::NoRepository => {
                self.ensure_exists(source)?;
                Ok(None)
            }
            followed => followed,
        }
    }

    /// Fails if `source` is a missing path. If it is in no repository either, the typo is the real problem.
    fn ensure_exists(&self, source: &Source) -> Result<()> {
        match self.context.locate(source)? {
            Some(place) if !place.exists()? => Err(place.tree.missing(&place.path)),
            _ => Ok(()),
        }
    }

    /// Plans the baseline, followed by `source`.
    fn job(
        &self,
        source: &Source,
        against: &Against<'_>,
        followed: Option<&FollowedPath>,
    ) -> Result<Job> {
        let (context, extent) = (self.context, self.options.extent);
        let mut planner = BaselinePlanner::new(context, self.options, Some(source));
        if let Some(followed) = followed {
            followed.prepare(context, &mut planner.job, extent)?;
        }
        let mut job = planner.plan(against)?;

        let proposed = match followed {
            Some(followed) => followed.proposed(context, source, &job, extent)?,
            None => self.proposed_without_git(source)?,
        };
        let mut proposed = proposed.with_role(VersionRole::Proposed);
        proposed.changes = followed.and_then(|followed| followed.changes.clone());
        for rival in &mut job.rivals {
            rival.job.versions.push(proposed.clone());
        }
        job.versions.push(proposed);

        if let (None, Some(directories)) = (followed, job.directories()) {
            let json = TreeDiff::of_matching(directories.clone(), may_hold_avro)?;
            let files = json.files.all().map(|(file, _)| file);
            job.avro_in_json = AvroInJson::among(files, &json, context.inputs.max_size);
            hidden_directories::report(context, &directories, &mut job.notes)?;

            // Without git, the changed files come from comparing the two directories. That diff would say
            // nothing about a third version, and a root selects its own files.
            if job.versions.len() == 2 && extent == Extent::Files {
                let diff = TreeDiff::of_directories(directories, context.inputs.max_size)?;
                job.directory_diff = Some(diff);
            }
        }
        Ok(job)
    }

    /// Plans `source` as the successor of a saved baseline. The directory of a subject that has lost all of its schemas
    /// is an empty version, so that its types count as removed. A path that git never had stays an error: it is a typo.
    fn proposed_without_git(&self, source: &Source) -> Result<PlannedVersion> {
        let planned = PlannedVersion::of_source(self.context, source);
        let workspace = self.context.workspace();
        if self.context.inputs.invocation.is_proposed_by_settings
            && let Some(path) = source.path()
            && planned.missing_error(self.context).is_some()
            && let Some(tracked) = workspace.try_track(path)?
            && tracked.commit_id()?.is_some()
        {
            let directory = format!("./{}", with_slashes(&tracked.path));
            let log = tracked.repository.log_of_files("HEAD", &[&directory])?;
            let mut files = log.iter().flat_map(|commit| &commit.files);
            let is_source_below = |file: &Path| file != tracked.path && is_schema(file);
            if files.any(|file| is_source_below(file.path.as_ref())) {
                return Ok(PlannedVersion::emptied(workspace.disk().at(path)));
            }
        }
        Ok(planned)
    }

    /// Completes the job of `source` and adds it to the plan, unless a hook finds no schemas to check.
    ///
    /// Fails if `source` only looks new because git ignores it or spells it in a different case. A new
    /// schema always passes, so either mistake would disable the check.
    fn push(
        &mut self,
        source: &Source,
        mut job: Job,
        followed: Option<&FollowedPath>,
    ) -> Result<()> {
        if let Some(followed) = followed
            && (job.versions.len() == 1 || followed.was_missing()?)
        {
            followed.ensure_exact_case()?;
        }
        if let (Some(followed), Extent::Files) = (followed, self.options.extent) {
            separate_files::empty_if_only_uploads(&mut job, followed)?;
        }

        if let ([only], Some(followed)) = (&mut job.versions[..], followed) {
            let inputs = self.context.inputs;
            let diff = only.changes.as_ref().map(|changes| &changes.diff);
            match only.missing_error(self.context).map(|error| error.kind) {
                None => followed.ensure_not_ignored(self.context)?,
                // The schemas may all be in a changed submodule, or behind a symlink that git cannot
                // follow. Loading reports such links, so the job must not fail before that.
                Some(ErrorKind::NoSchema) if diff.is_some_and(TreeDiff::changes_unknown_link) => {
                    only.source = VersionSource::Emptied(followed.new.place());
                }
                // A repository can have nothing but descriptor sets, which only get a job if they change.
                Some(ErrorKind::NoSchema)
                    if inputs.proposed.is_empty() && followed.has_sets()? =>
                {
                    only.source = VersionSource::Emptied(followed.new.place());
                }
                // The settings are today's, so a subject can be newer than the checked revision.
                Some(ErrorKind::NotFound)
                    if inputs.invocation.is_proposed_by_settings
                        && source.commit().is_some()
                        && place_of(source).is_some_and(|path| path.exists()) =>
                {
                    return Ok(());
                }
                // A hook must not block commits in a repository without schemas.
                Some(ErrorKind::NoSchema)
                    if inputs.proposed.is_empty() && inputs.is_for_commit() =>
                {
                    return Ok(());
                }
                Some(_) => {}
            }
        }

        if let Some(proposed) = job.proposed()
            && matches!(proposed.source, VersionSource::Unavailable(_))
        {
            self.skip(source, SkipReason::InputError);
        }
        // A root is found even in an excluded file. With saved copies, a deleted root would seem to exist.
        if self.options.extent == Extent::Files {
            saved_copies::set_aside(self.context, &mut job)?;
            if self.options.is_transitive() && job.versions.len() > 2 {
                saved_copies::set_aside_in_each_step(self.context, &mut job)?;
            }
        }
        // Outside CI, untracked sources are probably about to be added.
        if let (Some(followed), Some(proposed)) = (followed, job.proposed())
            && (self.context.inputs.environment.is_ci() || proposed.is_set(self.context))
        {
            job.is_always_new = followed.has_only_untracked_inputs()?
                && proposed.missing_error(self.context).is_none();
        }
        job.finds_earlier_commits = self.options.is_transitive() && self.names_no_history(&job);
        self.plan.jobs.push(job);
        Ok(())
    }

    /// Whether the baseline of `job` is the default or a single commit. A range or a pattern of tags names a history, even
    /// while it has one version.
    fn names_no_history(&self, job: &Job) -> bool {
        match (job.provenance.kind, &self.context.inputs.against[..]) {
            (HistoryKind::Found, _) => true,
            (HistoryKind::Commits, [Source::Git { revision, .. }]) => {
                !revision.is_list() && !self.options.is_changelog
            }
            _ => false,
        }
    }

    /// Fails if the subject needs a registry's verdict (it has a live registry, or an option such as `--as`), but its
    /// versions come from git.
    fn ensure_registered_versions(&self, source: &Source) -> Result<()> {
        let has_kind = |kind| self.plan.jobs.iter().any(|job| job.provenance.kind == kind);
        if self.context.inputs.live().is_some() && has_kind(HistoryKind::Commits) {
            let message = "cannot combine a live registry with commits or tags";
            return Err(usage(source, message).help("compare with them in a separate check"));
        }
        if let Some(options) = self.options.options_for_registry
            && !has_kind(HistoryKind::Explicit)
        {
            let message = format!(
                "a check with {options} needs the registered versions, which git does not know"
            );
            // With `--against 'git:v*'`, a deployed release would be compared with its own tag.
            let help = format!(
                "use `--against pulsar:TOPIC`, or else `--profile pulsar` without {options}, and \
                 without `--against`"
            );
            return Err(usage(source, message).help(help));
        }
        Ok(())
    }

    /// Fails if every job is [always new](Job::is_always_new), as in `check image.binpb --against main`. With a tracked
    /// path or a history directory, the check can fail.
    fn ensure_tracked(&self, source: &Source) -> Result<()> {
        let jobs = &self.plan.jobs;
        let can_fail =
            self.plan.diagnostics.has_errors() || jobs.iter().any(|job| !job.is_always_new);
        let is_requested = !self.context.inputs.invocation.is_outside_subjects;
        if can_fail || jobs.is_empty() || self.options.is_changelog || !is_requested {
            return Ok(());
        }
        Err(untracked_error(self.context, source)?)
    }

    /// Records why the changed files in `source` need no job.
    fn skip(&mut self, source: &Source, reason: SkipReason) {
        let workspace = self.context.workspace();
        let place = match source {
            Source::Git {
                path: Some(path), ..
            } => workspace.track(path).ok().map(|tracked| tracked.place()),
            _ => source.path().map(|path| workspace.disk().at(path)),
        };
        for location in place.iter().flat_map(TreePath::locations) {
            self.plan.skipped.push((location, reason));
        }
    }
}

/// The help keeps the user's revision, unless that is `HEAD`, whose sources already have the break. A branch
/// only suits pull requests, because it also has the break after the merge.
fn untracked_error(context: &LoadContext<'_>, source: &Source) -> Result<InputError> {
    let repository = context.track(source)?.repository;
    let revision = match context.inputs.against.last().and_then(Source::revision) {
        Some(named) if *named != Revision::parse("HEAD") => named.clone(),
        _ => repository.suggested_baseline()?,
    };
    let is_branch = matches!(revision, Revision::MergeBase(..))
        || repository.is_branch(&revision.to_string())?;
    let scope = if is_branch {
        " for a pull request, `--against 'git:v*:SOURCES'` for a release"
    } else {
        ""
    };

    let message = format!(
        "git does not track the schemas in `{source}`, so they would be new in every build"
    );
    let help = format!(
        "compare them with their sources (`{}`{scope}) or a saved version (`--against OLD`), or \
         `git add` and commit them",
        CommandLine::option("--against", format!("git:{revision}:SOURCES"))
    );
    Ok(InputError::new(ErrorKind::NothingToCompare, &source.origin(), message).help(help))
}

/// Whether git has neither an earlier version of the job's path nor any new files in it. This is the case
/// for an ignored directory, for example.
fn is_unknown_to_git(job: &Job, changes: Option<&ChangeScope>) -> bool {
    job.versions.len() == 1
        && changes.is_none_or(|scope| scope.files_in(&scope.checked).next().is_none())
}

/// Returns the directory of the settings on disk, and in each tree that the `plan` reads.
fn states_of_project(context: &LoadContext<'_>, plan: &SubjectPlan) -> Result<Vec<TreePath>> {
    let mut states = vec![context.project()];
    if context.inputs.histories.is_empty() && context.inputs.json_schemas.is_none() {
        return Ok(states);
    }
    let tracked = context.workspace().try_track(&states[0].path)?;
    let versions = plan
        .jobs
        .iter()
        .flat_map(|job| job.versions.iter().rev().take(2));
    let places = versions.filter_map(|version| version.source.place());
    let roots = plan.inventories.iter().flat_map(|inventory| {
        let roots = &inventory.scope.diff.roots;
        [&roots.old, &roots.new]
    });
    for place in places.chain(roots) {
        match (place.tree.snapshot(), &tracked) {
            (Some(_), Some(tracked)) => states.push(place.tree.at(&tracked.path)),
            (None, _) if place.location().is_relative() => states.push(place.tree.at("")),
            _ => {}
        }
    }
    Ok(states.into_iter().unique().collect())
}

fn ensure_one_stdin(inputs: &Inputs) -> Result<()> {
    let sources = inputs.proposed.iter().chain(&inputs.against);
    if sources.filter(|source| **source == Source::Stdin).count() > 1 {
        let message = "`-` can be used for one input only";
        return Err(usage(&Source::Stdin, message));
    }
    Ok(())
}
