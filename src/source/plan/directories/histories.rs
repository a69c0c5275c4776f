//! Plans the checks within history directories: the latest versions in a directory that the user
//! named, and the versions that the branch adds or edits.

use std::collections::{BTreeMap, BTreeSet};
use std::path::{Path, PathBuf};

use foldhash::HashSet;
use itertools::Itertools;

use super::entries::{
    covered_histories, note_on_other_files, notes_on_unnumbered, plan_entry, unread_versions,
};
use super::layout::{DeclaredTypes, Intent, Series, VersionEntry, VersionName, declare_same_name};
use super::version_changes::{HistoryVersion, VersionChange, VersionChanges};
use super::{shared_types, successors};
use crate::history::{Evidence, FormerState, HistoryKind};
use crate::lang::{SharedTypes, is_schema};
use crate::model::rules::history_rewritten;
use crate::model::{Diagnostic, ErrorKind, FileViolation, OldNew, Result};
use crate::source::arguments::{Extent, LoadOptions, Source};
use crate::source::context::LoadContext;
use crate::source::plan::job::{ChangeScope, Job, PlannedVersion, Rival, SkipReason, VersionRole};
use crate::vfs::{FileChange, TreePath};

/// How many predecessors a non-transitive check searches for previously used numbers and names.
const MAX_SEARCHED_VERSIONS: usize = 100;

/// Plans the histories at or below one proposed source.
pub struct HistoryPlanner<'a> {
    context: &'a LoadContext<'a>,
    options: LoadOptions<'a>,
    /// The source, if it is a directory that the user gave without a baseline.
    directory: Option<TreePath>,
    intent: Intent,
    /// The location of the source, if `intent` is [`Intent::Named`]. Every break counts in a history that
    /// is directly in this directory, even one that predates the branch.
    named: Option<PathBuf>,
    planned: HistoryJobs,
}

/// The comparisons within history directories, and what they leave to the comparison with git.
#[derive(Default)]
pub struct HistoryJobs {
    pub jobs: Vec<Job>,
    pub rivals: Vec<Rival>,
    pub violations: Vec<FileViolation>,
    pub notes: Vec<Diagnostic>,
    /// The files that these jobs and violations account for, relative to the source.
    pub omitted: OldNew<BTreeSet<PathBuf>>,
    pub shared_types: SharedTypes,
    /// Set if the source cannot be compared as one schema.
    pub separate: Option<SeparateSchemas>,
}

impl HistoryJobs {
    /// Whether these jobs account for every change, so that the job for the `whole` source is not needed.
    pub fn cover_all_changes(&self, whole: &Job) -> bool {
        // Only a diff from git shows whether imported files changed.
        let Some(scope) = whole
            .proposed()
            .and_then(|proposed| proposed.changes.as_ref())
        else {
            return false;
        };
        // Without jobs of the histories, `whole` is the only result of the check. And with several
        // baseline commits, the diff starts at the latest one, so it misses earlier changes.
        if self.jobs.is_empty() || whole.versions.len() > 2 {
            return false;
        }

        // If the source has no baseline, and these jobs cover all of its files, `whole` has nothing to
        // compare, even if an imported file changed.
        let covered = &self.omitted.new;
        let is_new_history = whole.versions.len() == 1
            && scope
                .files_in(&scope.checked)
                .all(|file| covered.contains(&file));
        is_new_history || !scope.has_changes_besides(covered)
    }
}

/// The changed parts of a history directory that cannot be loaded as one schema.
#[derive(Default)]
pub struct SeparateSchemas {
    /// The paths to compare with the baseline.
    pub compared: Vec<PathBuf>,
    /// The locations of the other changed files.
    pub skipped: Vec<(PathBuf, SkipReason)>,
}

impl<'a> HistoryPlanner<'a> {
    pub fn new(
        context: &'a LoadContext<'a>,
        options: LoadOptions<'a>,
        source: &Source,
    ) -> Result<Self> {
        let is_argument_compared_with_git = !context.inputs.proposed.is_empty()
            && Source::are_bare_revisions(&context.inputs.against);
        // The job of the source reports a path that cannot be located.
        let directory = match context.locate_version_directory(source) {
            Err(error) if error.kind == ErrorKind::Git => return Err(error),
            Ok(directory) if is_argument_compared_with_git => directory,
            _ => None,
        };
        let named = match &directory {
            Some(place) if may_name_history(context, options, place)? => Some(place.location()),
            _ => None,
        };
        let intent = if named.is_some() {
            Intent::Named
        } else {
            Intent::Discovered
        };
        let has_named_baseline = !context.inputs.against.is_empty();
        Ok(Self {
            context,
            options,
            named,
            directory: if has_named_baseline { None } else { directory },
            intent,
            planned: HistoryJobs::default(),
        })
    }

    /// Plans the latest version of every history, for a directory that git has no earlier state of. Plans
    /// nothing unless the user named that directory and gave no `--against`.
    pub fn plan_all(mut self) -> Result<HistoryJobs> {
        let Some(directory) = self.directory.take() else {
            return Ok(self.planned);
        };
        let series = Series::below(self.context, &directory, self.intent)?;
        let histories = covered_histories(self.context, &directory, series, self.options.roots)?;
        self.add_latest(&directory, &histories)?;
        self.planned
            .notes
            .extend(note_on_other_files(&directory, &histories)?);
        Ok(self.planned)
    }

    /// Plans the versions that the branch changed, and the latest versions directly in a named directory.
    pub fn plan_changes(mut self, scope: &ChangeScope) -> Result<HistoryJobs> {
        let changes = VersionChanges::find(self.context, scope, self.intent)?;
        self.add_changes(scope, &changes.list()?)?;

        self.planned
            .rivals
            .extend(successors::find(self.context, scope)?);

        if let Some(directory) = self.directory.take()
            && self.intent == Intent::Named
        {
            // The latest version may have a break that predates the branch, which should not fail a check
            // of all subjects. Such a check therefore skips the latest versions, unless the directory
            // cannot be compared with git as one schema.
            let is_one_schema = self.loads_as_one_schema(&directory)?;
            if !self.context.inputs.invocation.covers_branch || !is_one_schema {
                let series = Series::in_directory(self.context, &directory, self.intent, |_| true)?;
                let histories =
                    covered_histories(self.context, &directory, series, self.options.roots)?;
                self.add_latest(&directory, &histories)?;
                if !is_one_schema && !histories.is_empty() {
                    self.planned.separate =
                        Some(self.separate_schemas(scope, &directory, &histories)?);
                }
            }
        }

        // A named directory can have made a job of the same comparison.
        let HistoryJobs { jobs, rivals, .. } = &mut self.planned;
        let compared = jobs.iter().filter(|job| {
            !matches!(job.former_state, Some(FormerState::Unedited(_))) && job.proposed().is_none()
        });
        let compared: HashSet<_> = compared.map(target).collect();
        rivals.retain(|rival| !compared.contains(&target(&rival.job)));
        Ok(self.planned)
    }

    /// Adds a job for the latest version of each history. It replaces any job that already compares that
    /// version with its predecessors. Also adds notes on the entries that remain unchecked.
    fn add_latest(&mut self, directory: &TreePath, histories: &[Series]) -> Result<()> {
        let latest = histories
            .iter()
            .map(|history| self.job(history, history.entries.len() - 1))
            .collect_vec();
        let targets: BTreeSet<_> = latest.iter().map(target).collect();
        self.planned
            .jobs
            .retain(|job| job.proposed().is_some() || !targets.contains(&target(job)));
        self.planned.jobs.extend(latest);

        let mut notes = notes_on_unnumbered(self.context, directory, histories, None)?;
        let pair_count: usize = histories
            .iter()
            .map(|history| history.entries.len() - 1)
            .sum();
        if pair_count > self.planned.jobs.len() && !self.options.is_transitive() {
            let command = self
                .context
                .inputs
                .suggest(&["audit", &directory.origin().operand()]);
            let note = format!("older versions were not checked: run `{command}`");
            notes.push(Diagnostic::suggestion(note));
        }
        self.planned.notes.extend(notes);
        Ok(())
    }

    fn add_changes(&mut self, scope: &ChangeScope, changes: &[VersionChange<'_>]) -> Result<()> {
        self.add_versions(changes);

        // An added version is normally left out of the comparison with git. But if the branch deletes the
        // latest version `v2.proto` and adds `v3.proto` with the same types, `v3.proto` stays in, so that
        // it is compared with `v2.proto` like a moved file.
        let lost_latest = deleted_latest_versions(changes);
        let mut added = Vec::new();
        for change in changes {
            match change {
                VersionChange::Added(new)
                    if new.index > 0 && new.history.matches_roots(self.options.roots) =>
                {
                    let mut lost = lost_latest.get(&new.path.parent()).into_iter().flatten();
                    if !lost.any(|old| new.history.overlaps(&old.types)) {
                        self.planned.omitted.new.extend(scope.files_in(&new.path));
                        added.push(new);
                    }
                }
                VersionChange::Edited { old, new }
                    if new.history.matches_roots(self.options.roots) =>
                {
                    self.add_edit(scope, old, new);
                }
                // If the checked path is itself the deleted version, it is left to the comparison with git.
                VersionChange::Deleted(old) if old.is_superseded() && old.path != scope.checked => {
                    let TreePath { tree, path } = scope.diff.roots.new.join(&old.path);
                    self.planned.violations.push(
                        history_rewritten::deleted(&old.path, &tree.editable(&path))
                            .in_file(&old.entry().place.origin()),
                    );
                    self.planned.omitted.old.extend(scope.files_in(&old.path));
                }
                _ => {}
            }
        }

        let omitted = &mut self.planned.omitted;
        let shared = shared_types::find(self.context, scope, &added, omitted)?;
        omitted.new.retain(|file| !shared.is_in_version(file));
        self.planned.shared_types = shared;
        Ok(())
    }

    fn add_versions(&mut self, changes: &[VersionChange<'_>]) {
        let mut added = Vec::new();
        for change in changes {
            if let VersionChange::Added(new) = change {
                added.push(new);
            }
        }

        let paths: HashSet<_> = added.iter().map(|new| &new.entry().place.path).collect();
        for new in added {
            if new.history.matches_roots(self.options.roots) {
                self.add_version(new, |entry| paths.contains(&entry.place.path));
            }
        }
    }

    /// Compares a version that the branch adds with those before it, and with those that already follow it.
    fn add_version(&mut self, new: &HistoryVersion<'_>, is_new: impl Fn(&VersionEntry) -> bool) {
        let (earlier, later) = new.history.entries.split_at(new.index);
        let predecessor = earlier.iter().rfind(|entry| !is_new(entry));
        if !earlier.is_empty() {
            let mut job = self.job(new.history, new.index);
            if job.provenance.kind == HistoryKind::Found {
                let origin = predecessor.map(|entry| plan_entry(entry).version.origin.clone());
                job.former_state = origin.map(FormerState::Baseline);
            }
            self.planned.jobs.push(job);
        }

        // If the branch inserts `v3` between `v2` and `v4`, also compare `v3` with `v4`. The breaks that
        // `v4` already had against `v2` are old.
        let count = if self.options.is_transitive() {
            later.len()
        } else {
            1
        };
        for following in later[1..].iter().take(count).filter(|entry| !is_new(entry)) {
            self.planned.jobs.push(Job {
                versions: vec![plan_entry(new.entry()), plan_entry(following)],
                former_state: predecessor.map(plan_entry).map(FormerState::Predecessor),
                ..Job::default()
            });
        }
    }

    fn add_edit(&mut self, scope: &ChangeScope, old: &Path, new: &HistoryVersion<'_>) {
        let before = PlannedVersion {
            is_history_directory: new.entry().is_dir,
            ..PlannedVersion::at(&scope.diff.roots.old.join(old), None)
        };
        if old != new.path {
            // The version both moved and changed. All versions declare the same types, so only the version
            // number tells which old file to compare it with.
            let after = PlannedVersion {
                role: VersionRole::Proposed,
                ..plan_entry(new.entry())
            };
            self.planned.jobs.push(Job {
                versions: vec![before.clone(), after],
                ..Job::default()
            });
        }

        if new.is_superseded() {
            let TreePath { tree, path } = &new.entry().place;
            self.planned
                .violations
                .push(history_rewritten::edited(&new.path, &tree.editable(path)));

            // The edit can also break the next version, if both are in use.
            let pair = &new.history.entries[new.index..][..2];
            let mut rival =
                Rival::of_layout(Evidence::Strong, pair.iter().map(plan_entry).collect());
            rival.job.former_state = Some(FormerState::Predecessor(before.clone()));
            self.planned.rivals.push(rival);
        }
        if new.index > 0 {
            self.planned.jobs.push(Job {
                former_state: Some(FormerState::Unedited(before)),
                ..self.job(new.history, new.index)
            });
        }
    }

    /// Plans the version at `index`, preceded by the earlier ones that the check may need.
    fn job(&self, history: &Series, index: usize) -> Job {
        // When comparing roots, load every earlier version, since a registry can reuse any of them
        // regardless of the strategy.
        let needs_all = self.options.extent == Extent::Roots || self.options.is_transitive();
        let mut job = Job::default();
        if self.named == Some(history.directory.location()) {
            job.provenance.kind = HistoryKind::Explicit;
        }
        for (age, entry) in history.entries[..=index].iter().rev().enumerate() {
            let role = match age {
                _ if needs_all => VersionRole::Required,
                0 | 1 => VersionRole::Required,
                2..=MAX_SEARCHED_VERSIONS => VersionRole::Searched,
                _ => break,
            };
            job.versions.push(PlannedVersion {
                role,
                ..plan_entry(entry)
            });
        }
        job.versions.reverse();
        job.notes.violations = unread_versions(self.context, history, index);
        job
    }

    /// Whether a history directory can be loaded as a single schema. False for descriptor sets, and
    /// when comparing roots, since each version would redeclare the root.
    fn loads_as_one_schema(&self, directory: &TreePath) -> Result<bool> {
        let files = directory.tree.files_below(&directory.path)?;
        Ok(self.options.extent == Extent::Files
            && files.iter().any(|file| is_schema(file.name.as_ref())))
    }

    /// Splits the named history directory into its entries, and selects those that the branch affects.
    /// Each is then compared with git on its own.
    fn separate_schemas(
        &self,
        scope: &ChangeScope,
        named: &TreePath,
        histories: &[Series],
    ) -> Result<SeparateSchemas> {
        let ChangeScope { diff, checked } = scope;
        let skipped = self.skipped_files(scope)?;
        let has_changed_import = skipped
            .iter()
            .any(|(_, reason)| *reason == SkipReason::OnlyImported);

        let mut compared = Vec::new();
        for entry in top_level_entries(named, histories)? {
            let path = checked.join(entry.strip_prefix(&named.path).unwrap_or(&entry));
            let old = diff.roots.old.join(&path);
            let is_affected = has_changed_import || diff.differing_below(&path).next().is_some();
            if is_affected && old.exists()? && self.matches_roots(&old)? {
                compared.push(entry);
            }
        }
        Ok(SeparateSchemas { compared, skipped })
    }

    /// Returns the locations of the changed files that cannot be compared as separate schemas.
    fn skipped_files(&self, scope: &ChangeScope) -> Result<Vec<(PathBuf, SkipReason)>> {
        let ChangeScope { diff, checked } = scope;
        let is_in_version = |file: &Path| {
            let mut inner_paths = file.ancestors().take_while(|path| path != checked);
            inner_paths.any(|path| VersionName::of_path(path).is_some())
        };

        let mut skipped = Vec::new();
        for (file, change) in diff.differing_below(checked) {
            let reason = match change {
                _ if !is_schema(file) => continue,
                FileChange::Added => SkipReason::NoEarlierVersion,
                _ if !self.matches_roots(&diff.roots.old.join(file))? => SkipReason::OnlyImported,
                FileChange::Deleted if is_in_version(file) => SkipReason::DeletedVersion,
                FileChange::Deleted | FileChange::Edited => continue,
            };
            skipped.push((diff.roots.new.join(file).location(), reason));
        }
        Ok(skipped)
    }

    /// Whether the check has no roots, or `place` declares one of them.
    fn matches_roots(&self, place: &TreePath) -> Result<bool> {
        let roots = self.options.roots;
        let types = DeclaredTypes::scan(self.context, place)?;
        Ok(roots.is_empty() || roots.iter().any(|root| types.contains(root)))
    }
}

/// Returns the location of the version that `job` checks.
fn target(job: &Job) -> Option<PathBuf> {
    Some(job.versions.last()?.source.place()?.location())
}

/// Whether the user may mean a history by naming `directory`.
///
/// At the top of a repository, `check .` usually asks about the branch, and an old break between `1.0/` and
/// `2.0/` must not fail every pull request. The exception is a repository that holds nothing but versions. But
/// `v1/` and `v2/` can also be live modules, so in CI and hooks, the exception needs `--as`.
fn may_name_history(
    context: &LoadContext<'_>,
    options: LoadOptions<'_>,
    directory: &TreePath,
) -> Result<bool> {
    let TreePath { tree, path } = directory;
    if context.inputs.invocation.is_outside_subjects {
        return Ok(false);
    }
    if tree.root_around(path) != Some(tree.absolute(path)) {
        return Ok(true);
    }
    // A check without a path is about the branch, even if a subject names the top. So is `diff .`.
    let inputs = context.inputs;
    if inputs.invocation.covers_branch || options.is_changelog {
        return Ok(false);
    }
    let is_in_hook = inputs.is_for_commit() || inputs.environment.is_commit_hook();
    if (inputs.environment.is_ci() || is_in_hook) && !inputs.is_deployment {
        return Ok(false);
    }

    let mut series = Series::in_directory(context, directory, Intent::Discovered, |_| true)?;
    series.retain(Series::is_related);
    let [only] = &series[..] else {
        return Ok(false);
    };
    Ok(only.is_history()
        && declare_same_name(&only.entries[only.entries.len() - 2..])
        && note_on_other_files(directory, &series)?.is_none())
}

/// Returns the paths of the versions in a directory, and of its other schemas and subdirectories.
fn top_level_entries(directory: &TreePath, histories: &[Series]) -> Result<Vec<PathBuf>> {
    let versions = histories.iter().flat_map(|history| &history.entries);
    let forms = versions.flat_map(VersionEntry::forms);
    let mut entries = forms.map(|form| form.place.path.clone()).collect_vec();
    for child in directory.tree.list(&directory.path)? {
        let holds_version = entries.iter().any(|entry| entry.starts_with(&child.path));
        if (child.is_dir || is_schema(&child.path)) && !holds_version {
            entries.push(child.path);
        }
    }
    Ok(entries)
}

/// Groups the deleted versions that were the latest of their history by directory.
fn deleted_latest_versions<'c>(
    changes: &'c [VersionChange<'_>],
) -> BTreeMap<Option<&'c Path>, Vec<&'c VersionEntry>> {
    let mut by_directory: BTreeMap<_, Vec<_>> = BTreeMap::new();
    for change in changes {
        if let VersionChange::Deleted(old) = change
            && !old.is_superseded()
        {
            let versions = by_directory.entry(old.path.parent()).or_default();
            versions.push(old.entry());
        }
    }
    by_directory
}
