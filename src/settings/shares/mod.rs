//! Gives each file of an input the settings of the subjects that own it.
//!
//! An image of a workspace or an audit of a repository has the files of several subjects. Each of them checks the
//! input on its own, and sees only its [`Share`], just as it sees only its directory in a plain `check`. So a type
//! also gets the settings of each subject that uses it, and the strictest result is that of the run.

mod former;
mod histories;
mod roots;
mod sources;

use std::collections::BTreeSet;
use std::iter::zip;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use histories::AuditedHistory;
use itertools::Itertools;
use sources::{SourceFinder, Sources, import_root};

use super::layer::Settings;
use super::selection::Selection;
use crate::check::{self, Subject};
use crate::lang::{Mode, is_schema};
use crate::model::{ErrorKind, InputError, Result, Share, SourcePath, Strategy};
use crate::source::{BranchChanges, Contents, Source, SubjectPlan, place_of};
use crate::vfs::{absolute_path, repository_top};

/// A `[[subject]]` that owns the files below some absolute paths.
struct Owner<'a> {
    settings: &'a Settings,
    paths: Vec<PathBuf>,
}

/// The versions that one selected subject compares.
struct Input<'a> {
    whole: &'a Subject,
    /// The table of `whole`, if it has one.
    holder: Option<&'a Owner<'a>>,
    versions: &'a [Contents],
    sources: Sources,
    /// The directories that are checked, if those are sources in the project.
    places: Option<Vec<&'a Path>>,
}

#[derive(Default)]
struct Division {
    subjects: Vec<Subject>,
    /// The sources of the files that no subject owns.
    orphans: BTreeSet<PathBuf>,
}

/// Divides the inputs of one run.
struct Divider<'a> {
    selection: &'a Selection,
    /// The subjects that the arguments select.
    selected: &'a [Subject],
    owners: &'a [Owner<'a>],
    finder: SourceFinder<'a>,
    /// The absolute directory of the settings.
    project: &'a Path,
    /// The repository around `project`, or else that directory.
    top: &'a Path,
}

impl Selection {
    /// Gives each of the `selected` subjects its share of its inputs, and adds the subjects that own the rest.
    ///
    /// # Errors
    ///
    /// Fails if the project's files cannot be listed, or the settings of an owner conflict.
    pub fn divide(&self, selected: &[Subject], mode: Mode) -> Result<Vec<Subject>> {
        let mut selected = match mode {
            Mode::Check => self.with_own_roots(selected)?,
            Mode::Audit => selected.to_vec(),
        };
        let Division { subjects, orphans } = self.divide_among_tables(&selected, mode)?;
        let former = self.former_modules(&orphans)?;
        if former.is_empty() {
            return Ok(subjects);
        }

        let mut selection = self.clone();
        selection.top_level.subject.extend(former);
        if mode == Mode::Check && Source::are_bare_revisions(&self.command_line.proposed) {
            selected = self.with_own_roots(&selection.to_check().map_err(usage_error)?)?;
        }
        Ok(selection.divide_among_tables(&selected, mode)?.subjects)
    }

    fn divide_among_tables(&self, selected: &[Subject], mode: Mode) -> Result<Division> {
        let mut division = Division::default();
        let Some(project) =
            absolute_path(&Path::new(".").join(&self.template.inputs.project_directory))
        else {
            division.subjects = selected.to_vec();
            return Ok(division);
        };
        let top = repository_top(&project).unwrap_or_else(|| project.clone());
        let tables = self.top_level.subjects();
        let tables = tables.filter(|table| !table.describes_topic());
        let owners = tables.map(|table| Owner::new(table, &top)).collect_vec();
        let owned = owners.iter().flat_map(|owner| &owner.paths);
        let divider = Divider {
            selection: self,
            selected,
            owners: &owners,
            finder: SourceFinder::new(
                &self.template.inputs,
                &top,
                owned.map(PathBuf::as_path).collect(),
            ),
            project: &project,
            top: &top,
        };

        for subject in selected {
            let subjects = divider.divide(subject, mode, &mut division.orphans)?;
            division.subjects.extend(subjects);
        }
        Ok(division)
    }
}

fn usage_error(message: String) -> InputError {
    InputError::new(ErrorKind::Usage, &Path::new(".").into(), message)
}

impl<'a> Owner<'a> {
    fn new(settings: &'a Settings, top: &Path) -> Self {
        let proposed = settings.proposed.iter().filter_map(Source::path);
        let mut paths = proposed.filter_map(absolute_path).collect_vec();
        if settings.proposed.is_empty() {
            paths.push(top.to_owned());
        }
        Self { settings, paths }
    }

    /// Returns the innermost of its paths that contains `source`.
    fn path_around(&self, source: &Path) -> Option<&Path> {
        let around = self.paths.iter().filter(|path| source.starts_with(path));
        around.max().map(PathBuf::as_path)
    }

    fn owns(&self, source: &Path) -> bool {
        self.path_around(source).is_some()
    }

    fn is(&self, subject: &Subject) -> bool {
        self.settings.subject_name() == subject.name.as_deref()
    }
}

impl Input<'_> {
    /// In `check api --against release.binpb`, only the sources in `api` are checked, whatever else the baseline has.
    fn is_checked(&self, source: &Path) -> bool {
        let mut directories = self.places.iter().flatten();
        self.places.is_none() || directories.any(|place| source.starts_with(place))
    }

    /// Whether `source` is in a baseline that is apart from the checked files.
    fn is_in_baseline(&self, source: &Path) -> bool {
        let baselines = self.whole.inputs.against.iter().filter_map(place_of);
        baselines
            .filter_map(|path| absolute_path(&path))
            .any(|baseline| {
                let mut directories = self.places.iter().flatten();
                source.starts_with(&baseline)
                    && !directories.any(|place| place.starts_with(&baseline))
            })
    }
}

impl Divider<'_> {
    /// Returns the subjects that check the inputs of `whole`. The files of no other subject stay with `whole`, and
    /// their sources are added to `orphans`.
    fn divide(
        &self,
        whole: &Subject,
        mode: Mode,
        orphans: &mut BTreeSet<PathBuf>,
    ) -> Result<Vec<Subject>> {
        let holder = self.owners.iter().find(|owner| owner.is(whole));
        if !self.needs_sources(whole, holder, mode) {
            return Ok(vec![whole.clone()]);
        }
        let plan = check::plan(&mut [whole.clone()], BranchChanges::default(), mode);
        if mode == Mode::Check {
            self.ensure_one_history(whole, &plan.subjects[0])?;
        }
        let versions = plan.subjects[0].contents(&whole.roots);
        if let Some(entries) = plan.subjects[0].audited_histories()
            && holder.is_none()
            && !self.owners.is_empty()
        {
            let contents = versions.chunk_by(|_, next| !next.is_last);
            let histories = zip(entries, contents)
                .map(|(entries, contents)| AuditedHistory { entries, contents });
            return self.divide_histories(whole, histories, orphans);
        }
        self.divide_versions(whole, &versions, mode, orphans)
    }

    /// Like [`Self::divide`], by the sources of the files in `versions`.
    fn divide_versions(
        &self,
        whole: &Subject,
        versions: &[Contents],
        mode: Mode,
        orphans: &mut BTreeSet<PathBuf>,
    ) -> Result<Vec<Subject>> {
        let holder = self.owners.iter().find(|owner| owner.is(whole));
        let last = versions.iter().filter(|version| version.is_last);
        let sources = match self.finder.find(versions) {
            // Two sets need no git. Without subjects, their sources could only have excluded something.
            Err(_) if self.owners.is_empty() => return Ok(vec![whole.clone()]),
            sources => sources?,
        };
        let unowned = sources
            .values()
            .filter(|paths| self.owners_of(paths).is_empty());
        orphans.extend(unowned.flatten().cloned());
        let input = Input {
            whole,
            holder,
            sources,
            places: last.map(|version| self.finder.location(version)).collect(),
            versions,
        };

        self.subjects_of(&input, mode)
    }

    /// Returns a subject for each other owner of a file in `input`, and one for the files that they leave.
    fn subjects_of(&self, input: &Input<'_>, mode: Mode) -> Result<Vec<Subject>> {
        let whole = input.whole;
        let mut subjects = Vec::new();
        let others = self.other_owners(input);
        for &owner in &others {
            if self.is_selected(owner, input) {
                continue;
            }
            let is_own = |path: &PathBuf| owner.owns(path) && input.is_checked(path);
            let share = self.share(Some(owner), input, |_, paths| Ok(paths.iter().any(is_own)))?;
            subjects.push(self.subject_for(owner, whole, share)?);
        }

        let share = self.remaining_share(input, &others)?;
        // A checked directory can also have changed links, which are no files of any subject. A root does not ask about them.
        let is_needed = mode == Mode::Check && input.places.is_some() && whole.roots.is_empty();
        if others.is_empty() || is_needed || !share.sources.is_empty() {
            let mut rest = whole.clone();
            rest.inputs.share = Arc::new(share);
            subjects.push(rest);
        }
        Ok(subjects)
    }

    /// Fails for `--against api.binpb jobs.binpb`, if each is the image of another subject. As a history, only the last
    /// would count, and all of `api` would pass as new.
    fn ensure_one_history(&self, subject: &Subject, plan: &SubjectPlan) -> Result<()> {
        let [.., earlier, _] = &subject.inputs.against[..] else {
            return Ok(());
        };
        if self.owners.len() < 2 || subject.strategy.is_some_and(Strategy::is_transitive) {
            return Ok(());
        }
        let versions = plan.contents(&[]);
        let sets = versions
            .iter()
            .filter(|version| !version.is_last && !version.packages.is_empty());
        let sources = self.finder.find(&versions)?;
        let owners_of_set = |set: &Contents| {
            let paths = set.names.iter().filter_map(|name| sources.get(name));
            self.owners_of(&paths.flatten().cloned().collect_vec())
        };
        let Some((some, others)) = sets.map(owners_of_set).next_tuple() else {
            return Ok(());
        };
        if some.is_empty() || others.is_empty() || some.iter().any(|owner| others.contains(owner)) {
            return Ok(());
        }

        let message = "the last two baselines have the files of different subjects, so they are no versions of one schema";
        let help = "pass one image of the whole workspace, or name one subject and its image in each check";
        Err(InputError::new(ErrorKind::Usage, &earlier.origin(), message).help(help))
    }

    /// Returns the other subjects that have a checked file in `input`. What the settings propose is not divided.
    fn other_owners(&self, input: &Input<'_>) -> Vec<&Owner<'_>> {
        let inputs = &input.whole.inputs;
        let is_own_set = |holder: &Owner<'_>| {
            input.places.is_none() && holder.settings.proposed == inputs.proposed
        };
        if inputs.invocation.is_proposed_by_settings || input.holder.is_some_and(is_own_set) {
            return Vec::new();
        }
        let checked = || {
            input
                .sources
                .values()
                .flatten()
                .filter(|path| input.is_checked(path))
        };
        let others = self.owners.iter().filter(|owner| !owner.is(input.whole));
        others
            .filter(|owner| checked().any(|path| owner.owns(path)))
            .collect()
    }

    /// Returns what the `others` leave of `input`, without the parts of a shared baseline that are not checked.
    fn remaining_share(&self, input: &Input<'_>, others: &[&Owner<'_>]) -> Result<Share> {
        let is_own = |path: &Path| input.holder.is_some_and(|holder| holder.owns(path));
        let is_owned = |path: &Path| self.owners.iter().any(|owner| owner.owns(path));
        let shares_baseline = self.shares_baseline(input);
        let owned_files = input
            .sources
            .iter()
            .filter(|(_, paths)| paths.iter().any(|path| is_owned(path)));
        let owned_names = owned_files.map(|(name, _)| name.as_str()).collect_vec();

        self.share(input.holder, input, |name, paths| {
            // A file that the branch moves to another subject must not look deleted.
            if shares_baseline && self.lives_only_elsewhere(input, paths) {
                return Ok(false);
            }
            // The sources that are compared with a release cannot show that a file of no subject is gone, so each
            // subject looks for it.
            let is_gone = |path: &PathBuf| !is_owned(path) && !path.exists();
            if input.whole.inputs.invocation.covers_branch && paths.iter().all(is_gone) {
                return Ok(true);
            }
            for path in paths {
                let is_foreign = if input.is_checked(path) {
                    others.iter().any(|owner| owner.owns(path))
                } else if shares_baseline && !is_owned(path) {
                    // The last trace of a deleted file can be its copy in a release.
                    !input.is_in_baseline(path)
                        && !self.finder.is_in_copy(path, name, &owned_names)?
                } else {
                    shares_baseline
                };
                if !is_foreign || is_own(path) {
                    return Ok(true);
                }
            }
            Ok(paths.is_empty())
        })
    }

    /// Whether one of a file's `paths` exists in a subject, and none of those belongs to `input`.
    fn lives_only_elsewhere(&self, input: &Input<'_>, paths: &[PathBuf]) -> bool {
        let mut is_elsewhere = false;
        for path in paths {
            if !self.owners.iter().any(|owner| owner.owns(path)) || !path.exists() {
                continue;
            }
            if input.is_checked(path) || input.holder.is_some_and(|holder| holder.owns(path)) {
                return false;
            }
            is_elsewhere = true;
        }
        is_elsewhere
    }

    /// Whether it can matter to `subject` where its files come from. Most checks compare sources with their own past.
    fn needs_sources(&self, subject: &Subject, holder: Option<&Owner<'_>>, mode: Mode) -> bool {
        let inputs = &subject.inputs;
        let is_topic = subject.name.is_some() && holder.is_none();
        if is_topic
            || subject.broker.is_some()
            || inputs.sources().any(|source| source.locator().is_some())
        {
            return false;
        }
        if subject.name.is_none() && !self.owners.is_empty() {
            return true;
        }
        let may_be_set = |source: &Source| {
            source.bare_revision().is_none()
                && source
                    .path()
                    .is_none_or(|path| !is_schema(path) && path.exists() && !path.is_dir())
        };
        let has_paths = inputs.exclude.iter().any(|pattern| pattern.contains('/'))
            || subject
                .allow_entries
                .iter()
                .any(|entry| !entry.paths.is_empty());
        let has_copies =
            !Source::are_bare_revisions(&inputs.against) || inputs.proposed.iter().any(may_be_set);
        (has_copies || mode == Mode::Audit) && (has_paths || holder.is_some())
    }

    /// Whether `owner` already checks its part of `input`, as it does in `check .`.
    fn is_selected(&self, owner: &Owner<'_>, input: &Input<'_>) -> bool {
        let inputs = &input.whole.inputs;
        let is_enclosed = input.places.is_some() && Source::are_bare_revisions(&inputs.against);
        let mut selected = self.selected.iter().filter(|subject| owner.is(subject));
        selected.any(|subject| is_enclosed || subject.inputs.proposed == inputs.proposed)
    }

    /// Whether a subject's baseline is meant for others too. The baseline of `api/v2` can also be `api/v1`, whose
    /// files belong to another subject, but must all be compared.
    fn shares_baseline(&self, input: &Input<'_>) -> bool {
        let Some(holder) = input.holder else {
            return false;
        };
        let is_for_all = !self.selection.command_line.against.is_empty()
            || holder.settings.against == self.selection.top_level.against;
        if is_for_all && input.whole.inputs.invocation.covers_branch {
            return true;
        }
        // The checked files alone would not show what the baseline is made of.
        let baselines = input.versions.iter().filter(|version| !version.is_last);
        let known = baselines
            .flat_map(|version| &version.names)
            .filter_map(|name| input.sources.get(name));
        let groups = known
            .filter(|paths| !paths.is_empty())
            .map(|paths| self.owners_of(paths));
        let groups = groups.unique().collect_vec();
        let mut pairs = groups.iter().array_combinations();
        pairs.any(|[some, others]| some.iter().all(|owner| !others.contains(owner)))
    }

    /// Returns the indices of the subjects that own one of `paths`.
    fn owners_of(&self, paths: &[PathBuf]) -> Vec<usize> {
        let owners = self.owners.iter();
        owners
            .positions(|owner| paths.iter().any(|path| owner.owns(path)))
            .collect()
    }

    /// Builds the share of `owner`, which has the files that `is_included` selects by their names and sources.
    fn share(
        &self,
        owner: Option<&Owner<'_>>,
        input: &Input<'_>,
        is_included: impl Fn(&str, &[PathBuf]) -> Result<bool>,
    ) -> Result<Share> {
        let mut share = Share::default();
        for (name, paths) in &input.sources {
            if !is_included(name, paths)? {
                share.foreign.insert(name.clone());
                continue;
            }
            let is_own = |path: &PathBuf| owner.is_some_and(|owner| owner.owns(path));
            let has_own = paths.iter().any(is_own);
            let paths = paths.iter().filter(|path| is_own(path) == has_own);
            let paths = paths.map(|path| self.source_path(owner, path, name));
            share.sources.insert(name.clone(), paths.collect());
        }
        // The image of one module marks the files of the others as imports, but they are no libraries.
        for name in input
            .versions
            .iter()
            .flat_map(|version| &version.imports)
            .unique()
        {
            if !input.sources.contains_key(name) && !self.finder.in_subjects(name)?.is_empty() {
                share.foreign.insert(name.clone());
            }
        }
        Ok(share)
    }

    fn source_path(&self, owner: Option<&Owner<'_>>, path: &Path, name: &str) -> SourcePath {
        let from_top = |path: &Path| path.strip_prefix(self.top).unwrap_or(path).to_owned();
        let checked = owner.and_then(|owner| owner.path_around(path));
        SourcePath {
            path: from_top(path),
            in_project: from_top(path.strip_prefix(self.project).unwrap_or(path)),
            checked: from_top(checked.unwrap_or_else(|| import_root(path, name))),
        }
    }

    /// Returns a subject with the settings of `owner`, and the inputs of `whole`.
    fn subject_for(&self, owner: &Owner<'_>, whole: &Subject, share: Share) -> Result<Subject> {
        let built = self
            .selection
            .build_subject(owner.settings, None, &whole.inputs.against);
        let mut subject = built.map_err(usage_error)?;
        let inputs = &mut subject.inputs;
        inputs.proposed.clone_from(&whole.inputs.proposed);
        inputs.against.clone_from(&whole.inputs.against);
        inputs.saved_releases = Arc::clone(&whole.inputs.saved_releases);
        inputs.invocation = whole.inputs.invocation;
        inputs.share = Arc::new(share);
        Ok(subject)
    }
}
