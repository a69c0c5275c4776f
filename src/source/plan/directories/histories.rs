//! Plans the checks within history directories: the latest versions in a directory that the user
//! named, and the versions that the branch adds or edits.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::HashSet;
use itertools::Itertools;

use super::entries::{
    by_version, compared_later, covered_histories, note_on_other_files, notes_on_unnumbered,
    plan_entry, unread_versions,
};
use super::version_changes::{HistoryVersion, VersionChange, VersionChanges};
use super::{second_declarations, shared_types, successors};
use crate::history::{Evidence, FormerState, HistoryKind, NewSchema, Premise};
use crate::lang::is_schema;
use crate::model::rules::history_rewritten;
use crate::model::{Diagnostic, ErrorKind, Result};
use crate::source::arguments::{Extent, LoadOptions, Source};
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::source::plan::inventory::Inventory;
use crate::source::plan::inventory::layout::{
    DeclaredTypes, Intent, Series, VersionEntry, declare_same_name, entries_of, forms_of,
    is_named_like_version, schemas_below,
};
use crate::source::plan::job::{
    ChangeScope, Job, Parts, PlannedVersion, Rival, SkipReason, VersionRole,
};
use crate::vfs::{FileChange, TreePath};

/// How many predecessors a non-transitive check searches for previously used numbers and names. The latest version has no
/// limit. The others need one, or a branch that adds a thousand versions would take quadratic time.
const MAX_SEARCHED_VERSIONS: usize = 100;

/// Plans the histories at or below one proposed source.
pub struct HistoryPlanner<'a> {
    context: &'a LoadContext<'a>,
    options: LoadOptions<'a>,
    /// The source, if it is a directory that the user gave without a baseline.
    directory: Option<TreePath>,
    /// The location of the source, if the user may mean a history by it. Every break counts in a history that
    /// is directly in this directory, even one that predates the branch.
    named: Option<PathBuf>,
    planned: Parts,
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
        let has_named_baseline = !context.inputs.against.is_empty();
        Ok(Self {
            context,
            options,
            named,
            directory: if has_named_baseline { None } else { directory },
            planned: Parts::default(),
        })
    }

    pub fn intent(&self) -> Intent {
        match self.named {
            Some(_) => Intent::Named,
            None => Intent::Discovered,
        }
    }

    /// Plans the latest version of every history, for a directory that git has no earlier state of. Plans
    /// nothing unless the user named that directory and gave no `--against`.
    pub fn plan_all(mut self) -> Result<Parts> {
        let Some(directory) = self.directory.take() else {
            return Ok(self.planned);
        };
        let series = Series::below(self.context, &directory, self.intent())?;
        let histories = covered_histories(self.context, &directory, series, self.options.roots)?;
        self.add_latest(&directory, &histories)?;
        let note = note_on_other_files(&directory, &histories)?;
        self.planned.notes.extend(note);
        Ok(self.planned)
    }

    /// Plans the versions that the branch changed, and the latest versions directly in a named directory.
    pub fn plan_changes(mut self, inventory: &Inventory) -> Result<Parts> {
        let scope = &inventory.scope;
        let is_guessing = !self.context.inputs.only_declared_histories;
        let changes = VersionChanges::new(self.context, inventory);
        self.add_changes(scope, &changes.list()?)?;
        for new in changes.added_to_exempt_histories()? {
            let previous = new.history.before(new.index).last();
            self.planned
                .rivals
                .extend(previous.map(|old| only_shown(old, new.entry())));
        }
        if is_guessing {
            let successors = successors::find(self.context, scope, &changes.continued_versions())?;
            self.planned.rivals.extend(successors);
        }

        if let Some(directory) = self.directory.take()
            && self.named.is_some()
        {
            // The latest version may have a break that predates the branch, which should not fail a check
            // of all subjects. Such a check therefore skips the latest versions, unless the directory
            // cannot be compared with git as one schema.
            let is_one_schema = self.loads_as_one_schema(&directory)?;
            if !self.context.inputs.invocation.covers_branch || !is_one_schema {
                let series =
                    Series::in_directory(self.context, &directory, self.intent(), |_| true)?;
                let mut histories =
                    covered_histories(self.context, &directory, series, self.options.roots)?;
                histories.retain(|history| !self.is_doubtful(history));
                self.add_latest(&directory, &histories)?;
                if !is_one_schema && !histories.is_empty() {
                    self.add_separate_schemas(scope, &directory, &histories)?;
                }
            }
        }

        // A named directory can have made a job of the same comparison.
        let Parts { jobs, rivals, .. } = &mut self.planned;
        let compared = jobs.iter().filter(|job| {
            !matches!(job.former_state, Some(FormerState::Unedited(_))) && job.proposed().is_none()
        });
        let compared: HashSet<_> = compared.flat_map(comparisons).collect();
        rivals.retain(|rival| !comparisons(&rival.job).all(|pair| compared.contains(&pair)));

        if is_guessing {
            second_declarations::add(self.context, inventory, &mut self.planned)?;
        }
        Ok(self.planned)
    }

    /// Adds a job for the latest version of each history. It replaces any job that already compares that
    /// version with its predecessors. Also adds notes on the entries that remain unchecked.
    fn add_latest(&mut self, directory: &TreePath, histories: &[Series]) -> Result<()> {
        let plan = |history: &Series| self.job(history, history.entries.len() - 1);
        let with_past = histories.iter().filter(|history| history.entries.len() > 1);
        let latest = with_past.map(plan).collect_vec();
        let targets: BTreeSet<_> = latest.iter().map(target).collect();
        let is_kept = |job: &Job| job.proposed().is_some() || !targets.contains(&target(job));
        self.planned.jobs.retain(is_kept);
        self.planned.jobs.extend(latest);

        let mut notes = notes_on_unnumbered(self.context, directory, histories, None)?;
        let pair_count = entries_of(histories).count() - histories.len();
        if pair_count > self.planned.jobs.len() && !self.options.is_transitive() {
            let operand = directory.origin().operand();
            let command = self.context.inputs.suggest(&["audit", &operand]);
            let note = format!("older versions were not checked: run `{command}`");
            notes.push(Diagnostic::suggestion(note));
        }
        self.planned.notes.extend(notes);
        Ok(())
    }

    fn add_changes(&mut self, scope: &ChangeScope, versions: &[HistoryVersion<'_>]) -> Result<()> {
        let with = |change| {
            versions
                .iter()
                .filter(move |version| version.change == change)
        };
        let new_paths: HashSet<_> = with(VersionChange::Added)
            .map(|new| &new.entry().place.path)
            .collect();
        let lost_latest = with(VersionChange::Deleted).filter(|old| !old.is_superseded());
        let lost_latest = lost_latest.into_group_map_by(|old| old.directory());

        let roots = self.options.roots;
        let mut added = Vec::new();
        for new in with(VersionChange::Added).filter(|new| new.history.matches_roots(roots)) {
            self.add_version(new, |entry| new_paths.contains(&entry.place.path));

            // An added version is normally left out of the comparison with git. But if the branch deletes the
            // latest version `v2.proto` and adds `v3.proto` with the same types, `v3.proto` stays in, so that
            // it is compared with `v2.proto` like a moved file.
            let mut lost = lost_latest.get(&new.directory()).into_iter().flatten();
            if new.history.pattern().is_some() {
                let lost = lost.find(|old| old.entry().name.prefix == new.entry().name.prefix);
                self.add_declared(scope, new, lost.copied());
            } else if !new.has_predecessor()
                || self.is_doubtful(new.history)
                || lost.any(|old| new.history.overlaps(&old.entry().types))
            {
                continue;
            }
            self.planned.omitted.new.extend(scope.files_in(&new.path));
            added.push(new);
        }
        for version in versions {
            let HistoryVersion { history, path, .. } = version;
            match &version.change {
                VersionChange::Edited(old) if history.matches_roots(roots) => {
                    self.add_edit(scope, old, version);
                }
                // If the checked path is itself the deleted version, it is left to the comparison with git.
                VersionChange::Deleted
                    if version.is_superseded()
                        && *path != scope.checked
                        && !self.is_doubtful(history) =>
                {
                    let place = scope.diff.roots.new.join(path);
                    let violation =
                        history_rewritten::deleted(path, &place.tree.editable(&place.path));
                    let origin = version.entry().place.origin();
                    self.planned.violations.push(violation.in_file(&origin));
                    self.planned.omitted.old.extend(scope.files_in(path));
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

    /// Compares a version that the branch adds with those before it, and with those that already follow it.
    fn add_version(&mut self, new: &HistoryVersion<'_>, is_new: impl Fn(&VersionEntry) -> bool) {
        let (earlier, later) = (new.history.before(new.index), new.history.after(new.index));
        if self.is_doubtful(new.history) {
            let next = later.first().filter(|next| !is_new(next));
            let neighbors = earlier.last().into_iter().chain([new.entry()]).chain(next);
            for (old, new) in neighbors.tuple_windows() {
                let versions = vec![plan_entry(old), plan_entry(new)];
                self.planned
                    .rivals
                    .push(Rival::of_layout(Evidence::Weak, versions));
            }
            return;
        }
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
        for following in compared_later(self.options, later)
            .iter()
            .filter(|entry| !is_new(entry))
        {
            self.planned.jobs.push(Job {
                versions: vec![plan_entry(new.entry()), plan_entry(following)],
                former_state: predecessor.map(plan_entry).map(FormerState::Predecessor),
                ..Job::default()
            });
        }
    }

    /// Keeps a declared version that the branch adds out of the comparison with git, where the versions of other histories
    /// would be its copies. So it needs a job even without a predecessor, and one with the `lost` latest version.
    fn add_declared(
        &mut self,
        scope: &ChangeScope,
        new: &HistoryVersion<'_>,
        lost: Option<&HistoryVersion<'_>>,
    ) {
        if let Some(old) = lost {
            self.planned.omitted.old.extend(scope.files_in(&old.path));
            let proposed = plan_entry(new.entry()).with_role(VersionRole::Proposed);
            self.planned
                .jobs
                .push(Job::of(vec![plan_entry(old.entry()), proposed]));
        } else if !new.has_predecessor() {
            let mut job = Job::of(vec![
                plan_entry(new.entry()).with_role(VersionRole::Proposed),
            ]);
            job.provenance.why_new = Some(NewSchema::NotInGit);
            self.planned.jobs.push(job);
        }
    }

    fn add_edit(&mut self, scope: &ChangeScope, old: &Path, new: &HistoryVersion<'_>) {
        let place = scope.diff.roots.old.join(old);
        let before = PlannedVersion {
            is_history_directory: new.entry().is_dir,
            ..PlannedVersion::at(&place).or_json_schemas(self.context, &place)
        };
        if old != new.path {
            // The version both moved and changed. All versions declare the same types, so only the version
            // number tells which old file to compare it with.
            let after = plan_entry(new.entry()).with_role(VersionRole::Proposed);
            self.planned.jobs.push(Job::of(vec![before.clone(), after]));
        }

        // The comparison with git covers the edit, and the doubt is not new.
        if self.is_doubtful(new.history) {
            return;
        }
        if new.is_superseded() {
            let TreePath { tree, path } = &new.entry().place;
            self.planned
                .violations
                .push(history_rewritten::edited(&new.path, &tree.editable(path)));
        }
        // The edit can also break the next version, if both are in use.
        for next in by_version(new.history.after(new.index)).take(1).flatten() {
            let mut rival = as_predecessor(new.entry(), next);
            rival.job.former_state = Some(FormerState::Predecessor(before.clone()));
            self.planned.rivals.push(rival);
        }
        if new.has_predecessor() {
            let mut job = self.job(new.history, new.index);
            job.former_state = Some(FormerState::Unedited(before));
            for rival in &mut job.rivals {
                rival.job.former_state.clone_from(&job.former_state);
            }
            self.planned.jobs.push(job);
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
        } else if history.pattern().is_none() {
            job.notes.hint = Some(format!(
                "`{}` was taken for a history; if that is wrong, declare the right ones with `histories` in protoward.toml, and set `guess-histories = false`",
                history.title()
            ));
        }
        // A version may only hold what changed. Compared with `v2/user.avsc`, `v3/order.avsc` would rename the record.
        let (earlier, latest) = (history.before(index), &history.entries[index]);
        let namesake = earlier
            .iter()
            .rposition(|old| old.types.shares_simple_name(&latest.types));
        let has_all_later = |&position: &usize| {
            earlier[position..]
                .iter()
                .all(|later| later.types.overlaps(&earlier[position].types))
        };
        let end = namesake
            .filter(|position| history.pattern().is_none() && has_all_later(position))
            .map_or(earlier.len(), |position| position + 1);
        for (age, entry) in earlier[..end].iter().chain([latest]).rev().enumerate() {
            let role = match age {
                _ if needs_all || age < 2 => VersionRole::Required,
                2..=MAX_SEARCHED_VERSIONS => VersionRole::Searched,
                _ if index + 1 == history.entries.len() => VersionRole::Searched,
                _ => break,
            };
            job.versions.push(plan_entry(entry).with_role(role));
        }
        job.versions.reverse();
        if let Some([others @ .., _]) = by_version(&earlier[..end]).next_back() {
            job.rivals
                .extend(others.iter().map(|other| as_predecessor(other, latest)));
        }
        job.notes.violations = unread_versions(self.context, history, index);
        job
    }

    /// Whether the files may as well be separate JSON Schemas, like `ipv4.json` and `ipv6.json`. They declare no type, so a
    /// plain number after a word only makes them versions if their contents agree. A break between them is undecided.
    fn is_doubtful(&self, history: &Series) -> bool {
        let [.., previous, latest] = &history.entries[..] else {
            return false;
        };
        history.pattern().is_none()
            && latest.name.is_ordinal
            && latest.types.has_json_schemas()
            && json_schemas::counts(self.context, &latest.place)
            && !json_schemas::name_same_schema(self.context, [&previous.place, &latest.place])
    }

    /// Whether a history directory can be loaded as a single schema. False for descriptor sets, and
    /// when comparing roots, since each version would redeclare the root.
    fn loads_as_one_schema(&self, directory: &TreePath) -> Result<bool> {
        Ok(self.options.extent == Extent::Files
            && (!schemas_below(directory)?.is_empty()
                || json_schemas::is_directory_with_any(self.context, directory)))
    }

    /// Splits the named history directory into its entries, and selects those that the branch affects.
    /// Each is then compared with git on its own.
    fn add_separate_schemas(
        &mut self,
        scope: &ChangeScope,
        named: &TreePath,
        histories: &[Series],
    ) -> Result<()> {
        let ChangeScope { diff, checked } = scope;
        let is_in_version = |file: &Path| {
            let mut inner_paths = file.ancestors().take_while(|path| path != checked);
            inner_paths.any(is_named_like_version)
        };
        let mut has_changed_import = false;
        for (file, change) in diff.differing_below(checked) {
            let reason = match change {
                _ if !is_schema(file) => continue,
                FileChange::Added => SkipReason::NoEarlierVersion,
                _ if !self.matches_roots(&diff.roots.old.join(file))? => SkipReason::OnlyImported,
                FileChange::Deleted if is_in_version(file) => SkipReason::DeletedVersion,
                FileChange::Deleted | FileChange::Edited => continue,
            };
            has_changed_import |= reason == SkipReason::OnlyImported;
            let location = diff.roots.new.join(file).location();
            self.planned.skipped.push((location, reason));
        }

        for entry in top_level_entries(named, histories)? {
            let path = checked.join(entry.strip_prefix(&named.path).unwrap_or(&entry));
            let old = diff.roots.old.join(&path);
            let is_affected = has_changed_import || diff.differing_below(&path).next().is_some();
            if is_affected && old.exists()? && self.matches_roots(&old)? {
                self.planned.paths.push(entry);
            }
        }
        self.planned.replaces_whole = true;
        Ok(())
    }

    /// Whether the check has no roots, or `place` declares one of them.
    fn matches_roots(&self, place: &TreePath) -> Result<bool> {
        Ok(DeclaredTypes::scan(self.context, place)?.matches_roots(self.options.roots))
    }
}

fn as_predecessor(old: &VersionEntry, new: &VersionEntry) -> Rival {
    Rival::of_layout(Evidence::Strong, vec![plan_entry(old), plan_entry(new)])
}

/// Shows the breaks of a version in a test or vendor directory. A topic can be called `vendor`, too.
fn only_shown(old: &VersionEntry, new: &VersionEntry) -> Rival {
    let mut job = Job::of(vec![plan_entry(old), plan_entry(new)]);
    job.provenance.is_exempt = true;
    Rival::new(Premise::Exempt, job)
}

/// Returns the location of the version that `job` checks.
fn target(job: &Job) -> Option<PathBuf> {
    Some(job.versions.last()?.source.place()?.location())
}

/// Pairs the location of each version in `job` with that of its [`target`].
fn comparisons(job: &Job) -> impl Iterator<Item = (PathBuf, Option<PathBuf>)> {
    let places = job
        .versions
        .iter()
        .filter_map(|version| version.source.place());
    places.map(|place| (place.location(), target(job)))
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
        && only.entries.len() > 1
        && declare_same_name(&only.entries[only.entries.len() - 2..])
        && note_on_other_files(directory, &series)?.is_none())
}

/// Returns the paths of the versions in a directory, and of its other schemas and subdirectories.
fn top_level_entries(directory: &TreePath, histories: &[Series]) -> Result<Vec<PathBuf>> {
    let forms = forms_of(histories);
    let mut entries = forms.map(|form| form.place.path.clone()).collect_vec();
    for child in directory.tree.list(&directory.path)? {
        let holds_version = entries.iter().any(|entry| entry.starts_with(&child.path));
        if (child.is_dir || is_schema(&child.path)) && !holds_version {
            entries.push(child.path);
        }
    }
    Ok(entries)
}
