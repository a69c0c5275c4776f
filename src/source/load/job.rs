//! Reads the versions that a [`Job`] plans, and returns them as a [`History`].
//!
//! When two directories are compared, only the files that the change can affect are parsed. A version that
//! cannot be read stays in the history with its errors, unless its [`VersionRole`] allows skipping it.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use itertools::Itertools;

use super::{found, json_files, last_valid, links, unread_files};
use crate::history::{Baseline, FormerState, History, LoadedVersion, NewSchema, ProposedSchema};
use crate::lang::{Language, LoadSelection, SearchScope, VersionRoot};
use crate::model::rules::file_skipped;
use crate::model::{Diagnostic, ErrorKind, InputError, OldNew, Origin, Result, Strategy, Version};
use crate::source::arguments::{Extent, Inputs, LoadOptions, Source};
use crate::source::context::LoadContext;
use crate::source::formats::Reader;
use crate::source::plan::{Job, PlannedVersion, VersionRole, VersionSource};
use crate::vfs::{Cache, TreePath, memoized};
use crate::{client, parallel};

/// The size above which the proposed and the existing versions are worth reading in parallel.
const LARGE_BYTES: u64 = 100_000;

/// Identifies a version, including where its imports are found.
type VersionKey = (Arc<Version>, VersionSource, Option<VersionRoot>);

/// Loads the jobs of one subject.
pub(super) struct JobLoader<'a> {
    context: &'a LoadContext<'a>,
    options: LoadOptions<'a>,
    /// The existing versions that were loaded in full, which other jobs can reuse.
    shared: Cache<VersionKey, History>,
}

impl<'a> JobLoader<'a> {
    pub(super) fn new(context: &'a LoadContext<'a>, options: LoadOptions<'a>) -> Self {
        Self {
            context,
            options,
            shared: Cache::default(),
        }
    }

    pub(super) fn load(&self, job: &Job) -> History {
        if job.saved_copies.is_empty() {
            return self.load_versions(job);
        }
        // The subject's other jobs compare the versions of histories, and must still read these files.
        let exclusions = self
            .context
            .exclusions()
            .with_saved_copies(job.saved_copies.clone());
        let context = self.context.excluding(Arc::new(exclusions));
        JobLoader::new(&context, self.options).load_versions(job)
    }

    fn load_versions(&self, job: &Job) -> History {
        let history = self.load_as_planned(job);
        // After an error, the broken files stay in the baseline, and leave the check undecided.
        match last_valid::replan(self.context, job, &history) {
            Ok(Some(job)) => self.load_as_planned(&job),
            Ok(None) | Err(_) => history,
        }
    }

    fn load_without_proposed(&self, job: &Job, selection: &LoadSelection) -> History {
        let mut history = self.load_existing(job, selection, None);
        if history.versions.is_empty() {
            history.versions.extend(why_empty(job, &history));
        }
        let notes = &mut history.notes;
        if let Err(error) = json_files::report_in_commits(self.context, self.options, job, notes) {
            notes.diagnostics.push(error);
        }
        history
    }

    fn load_as_planned(&self, job: &Job) -> History {
        let selection = self.select_files(job);
        let read_former = |planned: &PlannedVersion| {
            read(self.context, planned, &selection.old, RegistryQuery::ALL)
                .into_only(&planned.version.origin)
        };
        let former_state = job
            .former_state
            .as_ref()
            .map(|before| before.map(read_former));
        let Some(planned) = job.proposed() else {
            return History {
                former_state,
                ..self.load_without_proposed(job, &selection.old)
            };
        };

        let load_proposed = || {
            read(self.context, planned, &selection.new, RegistryQuery::ALL)
                .into_only(&planned.version.origin)
        };
        // The query to a live registry includes the proposed schema, which must then be loaded first.
        let (mut history, proposed) =
            if is_large(planned, &selection.new) && self.context.inputs.live().is_none() {
                parallel::join(
                    || self.load_existing(job, &selection.old, None),
                    load_proposed,
                )
            } else {
                let proposed = load_proposed();
                (
                    self.load_existing(job, &selection.old, Some(&proposed)),
                    proposed,
                )
            };

        history
            .notes
            .diagnostics
            .extend(selection.new.incomplete.clone());
        history
            .notes
            .log
            .push(format!("proposed: {}", proposed.version.origin));
        if let Err(error) = self.report_uncovered(job, planned, &proposed, &mut history) {
            history.notes.diagnostics.push(error);
        }
        history.versions.push(proposed);
        history.former_state = former_state;
        history.unread_files = unread_files::find(self.context, job, selection.as_ref(), &history);
        if let Baseline::New(why_new) = history.baseline() {
            history.notes.log.push(format!("no baseline: {why_new}"));
        }
        if job.finds_earlier_commits {
            self.add_found_versions(job, &mut history);
        }
        history
    }

    /// Puts the commits before the baseline in front of a history that ends with the proposed version.
    fn add_found_versions(&self, job: &Job, history: &mut History) {
        // If a version failed to load, or there is no usable baseline, the breaks that the branch adds cannot
        // be told from old breaks.
        let baseline = match history.baseline() {
            _ if history
                .versions
                .iter()
                .any(|loaded| loaded.content.is_err()) =>
            {
                return;
            }
            Baseline::New(NewSchema::Skipped) | Baseline::Missing => return,
            Baseline::New(_) => None,
            Baseline::Versions(existing) => existing.last().map(|last| last.version.origin.clone()),
        };
        let Some(proposed) = history.versions.last() else {
            return;
        };
        let found = found::find(
            self.context,
            job,
            self.options.extent,
            baseline.as_ref(),
            proposed,
        );
        let names = found.versions.iter().map(|found| found.version.name());
        let lines = names.map(|name| format!("existing: {name}"));
        history.notes.log.splice(..0, lines);
        history.notes.append(found.notes);
        history.provenance.gap = found.provenance.gap;
        history.versions.splice(..0, found.versions);
        history.former_state = baseline.map(FormerState::Baseline);
    }

    /// Decides which files to load on each side: those that the change can affect, which yield the same
    /// findings as all files, and those that types may have moved to or from. Leaves out the files that
    /// another job or a violation accounts for.
    fn select_files(&self, job: &Job) -> OldNew<LoadSelection> {
        let mut omitted = job.omitted.clone();
        let mut candidates = OldNew::from([&job.move_candidates; 2]).map(Vec::clone);
        if let Some(changes) = job.changes() {
            let absent = changes.diff.files.absent_but_readable();
            for (mut absent, omitted, candidates) in [
                (absent.old, &mut omitted.old, &mut candidates.old),
                (absent.new, &mut omitted.new, &mut candidates.new),
            ] {
                // Only Protobuf opens its candidates by path. Avro takes its files from git's listing.
                absent.retain(|file| !Language::Avro.owns(file));
                candidates.retain(|file| !absent.contains(&**file));
                let checked = absent
                    .iter()
                    .flat_map(|file| file.strip_prefix(&changes.checked));
                omitted.extend(checked.map(Path::to_owned));
            }

            // An error can be ignored here, because `links::uncompared` reports it later.
            omitted.old.extend(
                links::files_moved_behind_links(self.context, &changes).unwrap_or_default(),
            );
        }

        // On error, fall back to reading every file, which attributes the error to the right version.
        let mut selection = self
            .affected_files(job, &omitted)
            .ok()
            .flatten()
            .unwrap_or_default();
        for side in [&mut selection.old, &mut selection.new] {
            side.scope = job.scope;
            side.avro_in_json.clone_from(&job.avro_in_json);
        }
        selection.old.move_candidates = candidates.old;
        selection.new.move_candidates = candidates.new;
        selection.old.omitted.clone_from(&omitted.old);
        selection.new.omitted.clone_from(&omitted.new);
        selection.new.shared_types.clone_from(&job.shared_types);
        selection
    }

    /// Returns `None` if all files must be loaded, as in any job that does not compare exactly two
    /// directories.
    fn affected_files(
        &self,
        job: &Job,
        omitted: &OldNew<BTreeSet<PathBuf>>,
    ) -> Result<Option<OldNew<LoadSelection>>> {
        let ([old, new], Some(directories), Extent::Files, None) = (
            &job.versions[..],
            job.directories(),
            self.options.extent,
            &job.former_state,
        ) else {
            return Ok(None);
        };
        // The scan resolves imports alike for both versions.
        if !old.preferred_imports.is_empty() || !new.preferred_imports.is_empty() {
            return Ok(None);
        }
        let roots = OldNew { old, new }.map(|version| version.root.as_ref());

        // Excluded files are counted by their paths in the new version.
        let loader = &self.context.for_version(new.exclusions.as_ref()).loader;
        let list = |TreePath { tree, path }: &TreePath, omitted: BTreeSet<PathBuf>| {
            loader.list(tree, path).map(|mut listing| {
                listing
                    .files
                    .retain(|file| !omitted.contains(Path::new(&file.name)));
                listing
            })
        };
        let listings = OldNew {
            old: list(
                &directories.old,
                &omitted.old | &old.files_of_other_versions,
            )?,
            new: list(
                &directories.new,
                &omitted.new | &new.files_of_other_versions,
            )?,
        };
        let diff = job.directory_diff.as_ref();
        LoadSelection::affected(loader, directories, roots, listings, diff)
    }

    /// Loads the existing versions. Also reports the submodules and symlinks that changed between them, and
    /// version numbers that are out of order.
    fn load_existing(
        &self,
        job: &Job,
        selection: &LoadSelection,
        proposed: Option<&LoadedVersion>,
    ) -> History {
        let mut history = History {
            provenance: job.provenance.clone(),
            notes: job.notes.clone(),
            exclusions: Arc::clone(self.context.exclusions()),
            ..History::default()
        };
        let query = RegistryQuery {
            strategy: self.options.strategy,
            proposed: proposed.map(|input| ProposedSchema {
                input,
                roots: self.options.roots,
                is_changelog: self.options.is_changelog,
            }),
        };

        for (planned, read) in self.read_within_limit(job, selection, query) {
            if let (Some(changes), Some(last)) = (&planned.changes, history.versions.last()) {
                match links::uncompared(self.context, changes, None, last) {
                    Ok(links) => history.notes.violations.extend(
                        links
                            .into_iter()
                            .map(|violation| violation.against(Some(Arc::clone(&last.version)))),
                    ),
                    Err(error) => history.notes.diagnostics.push(error),
                }
            }
            append(&mut history, read, planned.role);
        }

        // The version numbers inside registry responses can contradict their order.
        match (out_of_order(&history.versions), &job.ordered_by) {
            (Some(message), Some(directory)) if self.context.inputs.against.len() == 1 => history
                .notes
                .diagnostics
                .push(InputError::new(ErrorKind::InvalidInput, directory, message)),
            (Some(message), _) if !Source::are_bare_revisions(&self.context.inputs.against) => {
                history
                    .notes
                    .diagnostics
                    .push(note_on_order(self.context.inputs, message));
            }
            _ => {}
        }
        for loaded in history
            .versions
            .iter()
            .filter(|loaded| loaded.content.is_ok())
        {
            history
                .notes
                .log
                .push(format!("existing: {}", loaded.version.name()));
        }
        history
    }

    /// Reads the existing versions, and returns them oldest first.
    ///
    /// Each version holds its own copy of the files that it imports, so many tiny versions that import one
    /// large file could exhaust the memory. Reading therefore starts with the newest, and stops with an
    /// error once the total exceeds the size limit. The two newest versions are always read.
    fn read_within_limit<'j>(
        &self,
        job: &'j Job,
        selection: &LoadSelection,
        query: RegistryQuery<'_>,
    ) -> Vec<(&'j PlannedVersion, History)> {
        let max_size = self.context.inputs.max_size;
        let mut versions = Vec::new();
        let mut size = 0;
        for planned in job
            .versions
            .iter()
            .rev()
            .filter(|planned| planned.role != VersionRole::Proposed)
        {
            let origin = &planned.version.origin;
            if versions.len() > 1 && max_size.check(size, origin).is_err() {
                let message = format!(
                    "the history needs more than {max_size}, so this version and older ones were not read"
                );
                let error = InputError::new(ErrorKind::TooLarge, origin, message)
                    .help("pass fewer versions, or raise `--max-input-size`");
                versions.push((
                    planned,
                    LoadedVersion::unreadable(origin.clone(), error).into(),
                ));
                break;
            }

            let history = self.read_shared(planned, selection, query);
            // Earlier commits of the checked path are exempt, because a pull request cannot add any.
            if planned.commit.is_none() {
                size += history
                    .versions
                    .iter()
                    .map(LoadedVersion::estimated_bytes)
                    .sum::<u64>();
            }
            versions.push((planned, history));
        }
        versions.reverse();
        versions
    }

    /// Reads an existing version, using a cache if the result is the same for every job.
    fn read_shared(
        &self,
        planned: &PlannedVersion,
        selection: &LoadSelection,
        query: RegistryQuery<'_>,
    ) -> History {
        // The cache key lacks the selection, the commit that `read` records, the exclusions and the query.
        let depends_on_job = selection.affected.is_some()
            || !selection.omitted.is_empty()
            || !selection.avro_in_json.is_empty()
            || !planned.files_of_other_versions.is_empty()
            || !planned.preferred_imports.is_empty()
            || planned.commit.is_some()
            || planned.exclusions.is_some()
            || matches!(planned.source, VersionSource::Registry(_));
        if depends_on_job {
            return read(self.context, planned, selection, query);
        }

        let version = Arc::clone(&planned.version);
        let key = (version, planned.source.clone(), planned.root.clone());
        memoized(&self.shared, key, || {
            read(self.context, planned, selection, query)
        })
    }

    /// Reports the changes that may concern schemas, but that `proposed` does not include: submodules,
    /// symlinks and `.json` files. Links are not examined for Pulsar data.
    fn report_uncovered(
        &self,
        job: &Job,
        planned: &PlannedVersion,
        proposed: &LoadedVersion,
        history: &mut History,
    ) -> Result<()> {
        if let Some(changes) = &planned.changes
            && proposed.stored().is_none()
        {
            let links =
                links::uncompared(self.context, changes, history.versions.last(), proposed)?;
            history.notes.violations.extend(links);
        }
        if let Some(directories) = job.directories()
            && self.options.extent == Extent::Files
        {
            let (profile, changes) = (self.options.profile, planned.changes.as_ref());
            json_files::report_skipped(
                self.context,
                profile,
                &directories,
                changes,
                &mut history.notes,
            )?;
        }
        Ok(())
    }
}

/// Returns an unreadable version for a `history` that has lost all of its own, as responses without their references do. A
/// violation alone cannot be reported without a version. The topic of a live registry can really be empty.
fn why_empty(job: &Job, history: &History) -> Option<LoadedVersion> {
    let first = job.versions.first()?;
    if matches!(first.source, VersionSource::Registry(_)) {
        return None;
    }
    let description = &history.notes.violations.first()?.node.description;
    let origin = &first.version.origin;
    let error = InputError::new(ErrorKind::NothingToCompare, origin, &description.message);
    Some(LoadedVersion::unreadable(
        origin.clone(),
        error.help(description.help.first()),
    ))
}

/// Loads a single schema, or every version in a registry response. The result is never empty.
pub fn load_all(source: &Source, inputs: &Inputs) -> Vec<LoadedVersion> {
    let context = LoadContext::with_exclusions(inputs, Arc::default());
    let planned = PlannedVersion::of_source(&context, source);
    let history = read(
        &context,
        &planned,
        &LoadSelection::default(),
        RegistryQuery::ALL,
    );
    if history.versions.is_empty() {
        return vec![history.into_only(&source.origin())];
    }
    history.versions
}

/// What to ask a live registry. See [`client::fetch`].
#[derive(Clone, Copy)]
struct RegistryQuery<'a> {
    strategy: Option<Strategy>,
    proposed: Option<ProposedSchema<'a>>,
}

impl RegistryQuery<'_> {
    /// Fetches every version.
    const ALL: Self = Self {
        strategy: Some(Strategy::FullTransitive),
        proposed: None,
    };
}

/// Reads a version. Errors are returned as an unreadable version.
fn read(
    context: &LoadContext<'_>,
    planned: &PlannedVersion,
    selection: &LoadSelection,
    query: RegistryQuery<'_>,
) -> History {
    let mut context = context.for_version(planned.exclusions.as_ref());
    if !planned.preferred_imports.is_empty() {
        let shared = &context.loader.options.hints.preferred;
        context = context.preferring([&shared[..], &planned.preferred_imports].concat());
    }
    let context = &context;
    let mut selection = Cow::Borrowed(selection);
    if !planned.files_of_other_versions.is_empty() {
        selection.to_mut().omitted = &selection.omitted | &planned.files_of_other_versions;
    }

    let version = &planned.version;
    let tree = planned.source.place().map(|place| place.tree.clone());
    let files = tree.clone().unwrap_or_else(|| context.workspace().disk());
    let reader = Reader::new(context, files, Some(&selection), planned.root.as_ref());
    let read = match &planned.source {
        VersionSource::File(file) => reader.file(&file.path, version),
        VersionSource::Directory(directory) => reader.directory(&directory.path, version),
        VersionSource::Emptied(_) => Ok(LoadedVersion::empty(version.origin.clone()).into()),
        VersionSource::Stdin => reader.stdin(version),
        VersionSource::Registry(locator) => client::fetch(
            context.inputs.connection(),
            &context.loader,
            locator,
            query.strategy,
            query.proposed,
        )
        .map_err(Vec::from),
        VersionSource::Unavailable(error) => Err(vec![(**error).clone()]),
    };

    let read = read.and_then(|history| ensure_exact(history, &version.origin));
    let mut history =
        read.unwrap_or_else(|errors| LoadedVersion::new(Arc::clone(version), Err(errors)).into());
    for loaded in &mut history.versions {
        loaded.commit.clone_from(&planned.commit);
        loaded.tree.clone_from(&tree);
        loaded.root.clone_from(&planned.root);
    }
    history
}

/// Fails if a saved response may differ from what the broker has, and so would get the wrong verdict.
fn ensure_exact(history: History, origin: &Origin) -> Result<History, Vec<InputError>> {
    if !history.may_lack_null_defaults {
        return Ok(history);
    }
    let message = "`pulsar-admin schemas get` may have dropped null defaults from this schema";
    let help = "save the output of `pulsar-admin schemas get --all-version TOPIC` instead";
    let error = InputError::new(ErrorKind::InvalidInput, origin, message);
    Err(error.help(help).into())
}

/// Appends what was `read` for one version, unless it is invalid and its role allows skipping it.
fn append(history: &mut History, read: History, role: VersionRole) {
    if role == VersionRole::Searched && read.versions.iter().any(|loaded| loaded.content.is_err()) {
        return;
    }
    if let (VersionRole::LatestCommit | VersionRole::EarlierCommit, [only]) =
        (role, &read.versions[..])
        && let Some(error) = only.error_of_kind(ErrorKind::InvalidSchema)
    {
        let file = error
            .location
            .as_ref()
            .map_or(&only.version.origin, |location| &location.file);
        let violation = if role == VersionRole::LatestCommit {
            history.provenance.why_new = Some(NewSchema::Skipped);
            file_skipped::baseline_had_errors(file.path(), only.errors())
        } else {
            file_skipped::had_errors(file.path(), error).against(Some(Arc::clone(&only.version)))
        };
        history.notes.violations.push(violation);
        return;
    }
    history.append(read);
}

fn is_large(proposed: &PlannedVersion, selection: &LoadSelection) -> bool {
    match (&selection.affected, &proposed.source) {
        (Some(affected), _) => affected.size > LARGE_BYTES,
        // In a repository-wide search, the second version reuses the files of the first.
        (None, VersionSource::Directory(_)) => selection.scope == SearchScope::Directory,
        (None, VersionSource::File(file)) => file.tree.size_hint(&file.path) > Some(LARGE_BYTES),
        (None, _) => false,
    }
}

/// Extends `message` with a command if the arguments look like `audit topics/*`, which chains the histories.
fn note_on_order(inputs: &Inputs, message: String) -> Diagnostic {
    let mut parents = inputs
        .against
        .iter()
        .map(|source| source.path().filter(|path| path.is_dir())?.parent());
    let (None, Ok(Some(parent))) = (inputs.proposed.first(), parents.all_equal_value()) else {
        return Diagnostic::note(message);
    };
    let parent = Origin::from(parent).operand();
    let command = inputs.suggest(&["audit", if parent.is_empty() { "." } else { &parent }]);
    Diagnostic::suggestion(format!(
        "{message}; to audit each history alone, run `{command}`"
    ))
}

/// Describes the first pair of adjacent versions whose numbers don't increase, if any.
fn out_of_order(versions: &[LoadedVersion]) -> Option<String> {
    let mut previous: Option<(u64, &Origin)> = None;
    for loaded in versions.iter().filter(|loaded| loaded.content.is_ok()) {
        let Some(number) = loaded.version.number else {
            continue;
        };
        let origin = &loaded.version.origin;

        if let Some((previous_number, previous_origin)) = previous
            && previous_number >= number
        {
            return Some(format!(
                "version {number} in `{origin}` comes after version {previous_number} in \
                 `{previous_origin}`: list each version once, oldest first"
            ));
        }
        previous = Some((number, origin));
    }
    None
}
