//! Finds the history of a transitive strategy in git, if the user names none, or only one commit.
//!
//! The versions are the first-parent commits before the baseline. Loading each one would be slow, and
//! mostly useless: only the breaks that the branch adds count, and most commits do not touch the types
//! that it affects. So the search *walks* from the branch back through the commits, scans the files that
//! each one changed, and follows the affected types across moves and renames. It only loads a commit in
//! which those types differ from all later versions, and only the files that they need.
//!
//! For example, if the branch edits `Order`, and `Order` had three other forms in 5,000 commits, about
//! three commits are loaded. The walk stops at [`MAX_VERSIONS`] or at the size limit, and records that as
//! a [`HistoryGap`].
//!
//! | module | purpose |
//! |---|---|
//! | `declaration`, `commit`, `index` | hold the types of one commit, and the changes that it made to them |
//! | `affected` | selects the types to follow |
//! | `trail` | recognizes a type in the parent of a commit |
//! | `watch` | tells whether the followed types differ from all later versions |
//! | `scans` | shares the scanned files among subjects |
//! | `branch` | scans the baseline and the branch, where the walk starts |
//!
//! A property test compares the findings with those of loading every commit in full. They differ in a few
//! rare cases, which `docs/contributing/layout-contract.md` lists.

mod declaration;
mod commit;
mod index;
mod affected;
mod trail;
mod watch;
mod scans;
mod branch;

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use branch::BranchFiles;
use declaration::RepoPath;
use foldhash::HashSet;
use index::FileStates;
use itertools::Itertools;
use scans::Scans;
use watch::Watch;

use crate::history::{History, HistoryGap, LoadedVersion};
use crate::lang::{FoundTypes, Language, LoadSelection, Schemas, SearchScope};
use crate::model::{
    ErrorKind, InputError, MissingData, OldNew, Origin, Result, ScannedFile, Version, with_slashes,
};
use crate::source::arguments::Extent;
use crate::source::baseline::BaseCommit;
use crate::source::context::LoadContext;
use crate::source::formats::Reader;
use crate::source::plan::{ChangeScope, Job, VersionSource};
use crate::vfs::{LoggedCommit, Snapshot, TreePath};
use crate::wording;

/// The maximum number of commits to load.
const MAX_VERSIONS: usize = 1_000;

/// The total number of bytes that a walk may scan, as a multiple of the input size limit. It can exceed
/// that limit because the scanned text is not kept in memory.
const SCANS_PER_INPUT: u64 = 4;

/// Returns the versions before the baseline of a `job`, oldest first. If some are missing, the history's
/// provenance says why.
///
/// `baseline` is `None` for a schema that the branch adds. The search still runs, because the schema may
/// have existed earlier and been deleted.
pub fn find(
    context: &LoadContext<'_>,
    job: &Job,
    extent: Extent,
    baseline: Option<&Origin>,
    proposed: &LoadedVersion,
) -> History {
    let named = job.versions[0]
        .source
        .place()
        .filter(|_| baseline.is_some());
    let base = job.provenance.base.as_ref();
    let Some(base) = base.or_else(|| named?.tree.snapshot()) else {
        return History::default();
    };

    let mut search = Search {
        context,
        extent,
        base,
        scans: Scans::of(context, &context.workspace().snapshot(base).at("")),
        found: Vec::new(),
        skipped: Vec::new(),
        compared: HashSet::default(),
        failed: HashSet::default(),
        oldest: Arc::clone(&base.name),
        predates_types: false,
        loaded_count: 0,
        loaded_bytes: 0,
        scanned_bytes: 0,
    };
    let outcome = search.run(job, baseline, proposed);
    search.finish(outcome)
}

/// Returns the changes to the repository since the baseline of `job`, which is in `base`. For a baseline at another
/// path than the proposed version, these are the changes to that path in the working tree.
fn changes_since(
    context: &LoadContext<'_>,
    job: &Job,
    base: &Snapshot,
) -> Result<Option<ChangeScope>> {
    let (Some(proposed), false) = (job.proposed(), base.is_index()) else {
        return Ok(None);
    };
    let (None, Some(old)) = (&proposed.changes, job.versions[0].source.place().cloned()) else {
        return Ok(proposed.changes.clone());
    };
    let new = if job.provenance.base.is_some() {
        proposed.source.place().cloned()
    } else {
        let on_disk = base.repository.display_path(&old.path);
        on_disk.map(|path| context.workspace().disk().at(path))
    };
    new.map_or(Ok(None), |new| ChangeScope::between(&OldNew { old, new }))
}

/// The progress of one walk through the commits before `base`.
struct Search<'a> {
    context: &'a LoadContext<'a>,
    extent: Extent,
    base: &'a Snapshot,
    scans: Scans,
    /// Newest first.
    found: Vec<LoadedVersion>,
    /// The names of the commits in which a followed type does not load.
    skipped: Vec<Arc<str>>,
    /// The digests of the [states](watch::TypeState) that the baseline or a valid found version already
    /// covers.
    compared: HashSet<u64>,
    /// The digests of the states in the commits that did not load.
    failed: HashSet<u64>,
    /// The name of the oldest commit that the walk has reached.
    oldest: Arc<str>,
    /// Whether the walk was cut off in a commit that has none of the followed types.
    predates_types: bool,
    loaded_count: usize,
    loaded_bytes: u64,
    scanned_bytes: u64,
}

impl Search<'_> {
    /// Returns the reason for stopping early, if there is one.
    fn run(
        &mut self,
        job: &Job,
        baseline: Option<&Origin>,
        proposed: &LoadedVersion,
    ) -> Result<Option<HistoryGap>> {
        let Some(changes) = &changes_since(self.context, job, self.base)? else {
            return Ok(Some(HistoryGap::Untraceable));
        };
        let is_own_path = job.provenance.base.is_some();
        // A JSON Schema can refer to a file of any name.
        let has_changes =
            changes.has_changes_besides(&BTreeSet::new()) || proposed.json_schema().is_some();
        if is_own_path && !has_changes {
            return Ok(None);
        }

        let repository = &self.base.repository;
        if repository.is_shallow()?
            && let Some(shallow) = BaseCommit::incomplete(repository, MissingData::EarlierVersions)?
        {
            return Ok(Some(HistoryGap::NotFetched(shallow)));
        }
        // A file such as a descriptor set cannot be scanned for types, so its versions are loaded whole.
        if let VersionSource::File(file) = &job.versions[0].source
            && Language::of(&file.path).is_none()
        {
            let path = baseline.map_or(&changes.checked, |_| &file.path);
            let states = repository.states_of_file(self.base_id(), with_slashes(path))?;
            // The newest state is the baseline, if there is one.
            let earlier = states.iter().skip(usize::from(baseline.is_some()));
            let gap = self.walk_file(earlier.cloned())?;
            if proposed.json_schema().is_some() {
                let paths = states.iter().map(|(_, path)| &**path).dedup();
                self.walk_references(&paths.collect_vec())?;
            }
            return Ok(gap);
        }

        // The changes to its sources stand for those of a descriptor set. They say nothing about other sources, or about a
        // set that differs although they do not.
        if !is_own_path && (proposed.has_source_files() || !has_changes) {
            return Ok(Some(HistoryGap::Untraceable));
        }

        let branch = BranchFiles::new(self.context, changes, &job.avro_in_json)?;
        let is_excluded = |declaration: &_| branch.is_excluded(declaration);
        let Some(mut watch) = branch.watch(&is_excluded)? else {
            return Ok(None);
        };
        // For a new schema, watch only the types that the branch adds. If it uses an existing `Money`, no
        // baseline shows that the breaks of `Money` are old, so the branch would be blamed for them.
        if baseline.is_none() {
            watch.keep_only_added();
        }
        if watch.is_empty() {
            return Ok(None);
        }
        let json = job
            .avro_in_json
            .below(&changes.diff.roots.new)
            .filter_map(Path::to_str);
        let suffixes = branch
            .languages
            .iter()
            .flat_map(|language| language.suffixes());
        self.walk_types(watch, &suffixes.copied().chain(json).collect_vec())
    }

    /// Loads each commit in which the watched types have a new state.
    fn walk_types(
        &mut self,
        mut watch: Watch<'_>,
        suffixes: &[&str],
    ) -> Result<Option<HistoryGap>> {
        let repository = &self.base.repository;
        let read_log = || repository.log_of_suffixes(self.base_id(), suffixes);
        let log = self.scans.log(self.base_id(), suffixes, read_log)?;

        let states = watch.states(self.extent);
        self.compared
            .extend(states.iter().map(|state| state.digest));
        for (later, commit) in log.iter().tuple_windows() {
            let files = self.files_before(later);
            // The walk has seen the types appear, and only goes on in case they were deleted before that.
            self.predates_types = files.is_err() && watch.states(self.extent).is_empty();
            watch.undo(files?);
            let snapshot = commit.snapshot(repository);
            let mut changed_files = later.files.iter();
            if changed_files.any(|file| watch.is_hidden_in(&file.path)) {
                self.note_load_failure(&snapshot);
            }

            self.keep_if_new(&watch, &snapshot, later)?;
            self.oldest = snapshot.name;
        }
        Ok(None)
    }

    /// Loads `snapshot` if it has a state that no later version covers, and keeps it if such a state loads.
    /// `later` is the commit that the walk has just undone.
    fn keep_if_new(
        &mut self,
        watch: &Watch<'_>,
        snapshot: &Snapshot,
        later: &LoggedCommit,
    ) -> Result<()> {
        let states = watch.states(self.extent);
        let mut new = states.iter().collect_vec();
        new.retain(|state| !self.compared.contains(&state.digest));
        if new.is_empty() {
            return Ok(());
        }
        if watch.lacks_former_type() {
            self.note_load_failure(snapshot);
            return Ok(());
        }

        // These states already failed to load in a later commit. They would fail again, unless one of the
        // files that they need differs here.
        let needed = watch.types.with_dependencies(&watch.files());
        if new.iter().all(|state| self.failed.contains(&state.digest))
            && !later.files.iter().any(|file| needed.contains(&*file.path))
        {
            return Ok(());
        }

        // An invalid file can hide the types of another file. So unless all files load, none of the new
        // states counts as compared, and an older commit can supply them again.
        let version = self.load_types(watch, &needed, snapshot)?;
        let digests = new.iter().map(|state| state.digest);
        if states.iter().all(|state| loads(&version, &state.file)) {
            self.compared.extend(digests);
        } else {
            self.failed.extend(digests);
            self.note_load_failure(snapshot);
        }
        if new.iter().any(|state| loads(&version, &state.file)) {
            self.keep(version);
        }
        Ok(())
    }

    /// Scans the files that a commit changed, as they were before it.
    fn files_before(&mut self, commit: &LoggedCommit) -> Result<FileStates> {
        let mut files = FileStates::new();
        for file in &commit.files {
            let scanned = file.ids.old.as_ref().map(|id| self.scan(&file.path, id));
            files.insert(file.path.as_str().into(), scanned.transpose()?);
        }
        Ok(files)
    }

    /// Scans a blob. A blob over the size limit counts as an invalid file, so it only matters if a watched
    /// type is in it. Fails once the walk has scanned too much in total.
    fn scan(&mut self, path: &str, id: &str) -> Result<ScannedFile> {
        let max_size = self.context.inputs.max_size;
        let read = || self.base.repository.content_within(id, max_size);
        let scan = match self.scans.get(path, Some(id), read) {
            Err(error) if error.kind == ErrorKind::TooLarge => return Ok(ScannedFile::invalid()),
            scan => scan?,
        };
        self.scanned_bytes += scan.bytes;
        if self.scanned_bytes / SCANS_PER_INPUT > max_size.bytes() {
            return Err(max_size.exceeded(&self.base.origin(path.as_ref())));
        }
        Ok(scan.file)
    }

    /// Loads the files of the watched types. `needed` lists those files and their dependencies.
    fn load_types(
        &mut self,
        watch: &Watch<'_>,
        needed: &BTreeSet<RepoPath>,
        snapshot: &Snapshot,
    ) -> Result<LoadedVersion> {
        // Protobuf dependencies are only imported. An Avro schema contains the types that it uses, so their
        // files take part in the comparison.
        let files = watch.files();
        let imported = needed.difference(&files).map(|file| PathBuf::from(&**file));
        let selection = LoadSelection {
            scope: SearchScope::Repository,
            is_found: true,
            omitted: imported
                .filter(|file| Language::Protobuf.owns(file))
                .collect(),
            ..LoadSelection::default()
        };
        let listed = needed.iter().map(ToString::to_string).collect();
        let top = self.context.workspace().part_of(snapshot, listed).at("");
        let types = FoundTypes::Followed(watch.followed());
        self.load(&top, snapshot, &selection, types)
    }

    /// Loads each distinct state of a file that cannot be scanned, such as a descriptor set.
    fn walk_file(
        &mut self,
        states: impl Iterator<Item = (Snapshot, String)>,
    ) -> Result<Option<HistoryGap>> {
        for (snapshot, path) in states {
            let place = self.context.workspace().snapshot(&snapshot).at(path);
            let selection = LoadSelection::default();
            let version = self.load(&place, &snapshot, &selection, FoundTypes::WholeFile)?;
            if version.is_valid() {
                self.keep(version);
            } else {
                self.note_load_failure(&snapshot);
            }
            self.oldest = snapshot.name;
        }
        Ok(None)
    }

    /// Adds the commits that only changed a file that a JSON Schema refers to. The schema has had these `paths`.
    fn walk_references(&mut self, paths: &[&str]) -> Result<()> {
        let repository = &self.base.repository;
        let mut watched: BTreeSet<String> = paths.iter().map(|&path| path.to_owned()).collect();
        let mut versions = Vec::from_iter(self.load_schema(self.base, paths)?);
        let has_baseline = !versions.is_empty();
        versions.extend(self.found.iter().cloned());

        // An older version can refer to other files, whose commits then count too.
        loop {
            let documents = versions.iter().filter_map(LoadedVersion::json_schema);
            let origins = documents
                .flat_map(|document| &document.files)
                .map(|file| &file.origin);
            let count = watched.len();
            watched.extend(
                origins
                    .filter(|origin| origin.is_in_git())
                    .map(|origin| origin.path().to_owned()),
            );
            if watched.len() == count {
                return Ok(());
            }

            versions.clear();
            let files = watched.iter().map(String::as_str).collect_vec();
            for commit in repository.log_of_files(self.base_id(), &files)? {
                let version = self.load_schema(&commit.snapshot(repository), paths)?;
                versions.extend(
                    version.filter(|version| {
                        !versions.iter().any(|later| later.is_same_schema(version))
                    }),
                );
            }
            self.found = versions
                .iter()
                .skip(usize::from(has_baseline))
                .cloned()
                .collect();
        }
    }

    /// Loads the first of the `paths` that a commit has, unless it is invalid.
    fn load_schema(
        &mut self,
        snapshot: &Snapshot,
        paths: &[&str],
    ) -> Result<Option<LoadedVersion>> {
        for path in paths {
            let place = self.context.workspace().snapshot(snapshot).at(path);
            if place.exists()? {
                let version = self.load(
                    &place,
                    snapshot,
                    &LoadSelection::default(),
                    FoundTypes::WholeFile,
                )?;
                if !version.is_valid() {
                    self.note_load_failure(snapshot);
                }
                return Ok(version.is_valid().then_some(version));
            }
        }
        Ok(None)
    }

    /// Loads one version. Only git errors and the limits are failures. Any other error is returned
    /// inside the version.
    fn load(
        &mut self,
        place: &TreePath,
        snapshot: &Snapshot,
        selection: &LoadSelection,
        types: FoundTypes,
    ) -> Result<LoadedVersion> {
        if self.is_at_limit() {
            let message = "the history is too long";
            return Err(InputError::new(
                ErrorKind::TooLarge,
                &place.origin(),
                message,
            ));
        }
        let version = Arc::new(Version::new(place.origin(), None));
        let reader = Reader::new(self.context, place.tree.clone(), Some(selection), None);
        let read = match types {
            FoundTypes::Followed(_) => reader.directory(&place.path, &version),
            FoundTypes::WholeFile => reader.file(&place.path, &version),
        };
        let loaded = match read {
            Ok(history) => history.into_only(&version.origin),
            Err(errors) => LoadedVersion::new(version, Err(errors)),
        };
        let mut errors = loaded.errors().iter();
        if let Some(error) =
            errors.find(|error| matches!(error.kind, ErrorKind::Git | ErrorKind::TooLarge))
        {
            return Err(error.clone());
        }

        self.loaded_count += 1;
        Ok(LoadedVersion {
            commit: Some(snapshot.clone()),
            tree: Some(place.tree.clone()),
            found: Some(types),
            ..loaded
        })
    }

    fn keep(&mut self, version: LoadedVersion) {
        self.loaded_bytes += version.estimated_bytes();
        self.found.push(version);
    }

    /// Lists a commit in the note on skipped versions. The types that do load in it can still be compared.
    fn note_load_failure(&mut self, snapshot: &Snapshot) {
        self.skipped.push(Arc::clone(&snapshot.name));
    }

    fn base_id(&self) -> &str {
        self.base.commit.as_deref().unwrap_or_default()
    }

    fn is_at_limit(&self) -> bool {
        self.loaded_count >= MAX_VERSIONS
            || self.loaded_bytes > self.context.inputs.max_size.bytes()
    }

    /// Builds the history, with notes on the versions that it lacks. `outcome` is the result of
    /// [`Self::run`].
    fn finish(self, outcome: Result<Option<HistoryGap>>) -> History {
        let mut history = History::default();
        let diagnostics = &mut history.notes.diagnostics;
        let repository = &self.base.repository;
        let mut gap = match outcome {
            Ok(gap) => gap,
            Err(error) if error.kind == ErrorKind::TooLarge && self.predates_types => {
                diagnostics.note(format!(
                    "the history is too long, so the commits before {} were not searched for deleted \
                     types of the same names",
                    self.oldest
                ));
                Some(HistoryGap::Tolerated)
            }
            Err(error) if error.kind == ErrorKind::TooLarge => Some(HistoryGap::TooLong {
                oldest: self.oldest,
            }),
            Err(error) => {
                let file = error.input.path_in_git();
                let partial = repository.incomplete_if_partial(MissingData::EarlierVersions, file);
                let gap = partial.ok().flatten().map(HistoryGap::NotFetched);
                if gap.is_none() {
                    diagnostics.push(error);
                }
                gap
            }
        };

        if !self.skipped.is_empty() {
            let names = wording::list(self.skipped.iter().dedup());
            diagnostics.note(format!(
                "skipped earlier versions that do not load: {names}"
            ));
            gap.get_or_insert(HistoryGap::Tolerated);
        }
        history.provenance.gap = gap;
        history.versions = self.found.into_iter().rev().collect();
        history
    }
}

/// Whether `file` was loaded without errors in `version`.
fn loads(version: &LoadedVersion, file: &str) -> bool {
    let has_errors = |schemas: &Schemas| schemas.contents().any(|set| set.has_errors_in(file));
    version
        .schemas()
        .is_some_and(|schemas| !has_errors(schemas))
}
