//! Finds the history of a transitive strategy in git, if the user names none.
//!
//! The versions are the first-parent commits before the baseline. They have almost everything in
//! common, and a branch only answers for the breaks that it adds. So one walk scans each changed file,
//! and a commit is only loaded if the types that the branch affects differ there, and only in part.
//!
//! | module | purpose |
//! |---|---|
//! | `index` | knows the types of one commit |
//! | `affected` | selects the types to follow |
//! | `trail` | recognizes a type in the parent of a commit |
//! | `watch` | tells whether the followed types differ from all later versions |
//! | `branch` | scans the baseline and the branch, where the walk starts |
//!
//! A property test verifies that the findings are the same as with every commit loaded in full.

mod index;
mod affected;
mod trail;
mod watch;
mod branch;

use std::collections::BTreeSet;
use std::path::PathBuf;
use std::sync::Arc;

use branch::BranchFiles;
use foldhash::HashSet;
use index::FileStates;
use itertools::Itertools;
use watch::Watch;

use crate::history::{History, HistoryGap, LoadedVersion};
use crate::lang::{FoundTypes, Language, LoadSelection, Schemas, SearchScope};
use crate::model::{ErrorKind, MissingData, Result, Version, with_slashes};
use crate::source::context::LoadContext;
use crate::source::formats::Reader;
use crate::source::plan::{ChangeScope, Job, VersionSource};
use crate::vfs::{BaseCommit, LoggedCommit, Snapshot, TreePath};
use crate::wording;

/// The maximum number of commits to load.
const MAX_VERSIONS: usize = 1_000;

/// How many times the size limit of an input a walk may scan. It keeps none of that text.
const SCANS_PER_INPUT: u64 = 4;

/// Returns the versions before the baseline of a `job`, oldest first, and what is missing from them.
pub fn find(context: &LoadContext<'_>, job: &Job, has_baseline: bool) -> History {
    let (Some(base), Some(changes)) = (&job.provenance.base, job.changes()) else {
        return History::default();
    };
    if !changes.has_changes_besides(&BTreeSet::new()) {
        return History::default();
    }

    let mut search = Search {
        context,
        base,
        found: Vec::new(),
        skipped: Vec::new(),
        oldest: Arc::clone(&base.name),
        loaded_count: 0,
        loaded_bytes: 0,
        scanned_bytes: 0,
    };
    let outcome = search.run(job, &changes, has_baseline);
    search.finish(outcome)
}

struct Search<'a> {
    context: &'a LoadContext<'a>,
    base: &'a Snapshot,
    /// Newest first.
    found: Vec<LoadedVersion>,
    /// The names of the commits in which a followed type does not load.
    skipped: Vec<Arc<str>>,
    /// The name of the oldest commit that has been dealt with.
    oldest: Arc<str>,
    loaded_count: usize,
    loaded_bytes: u64,
    scanned_bytes: u64,
}

/// How a search ends, unless reading fails.
enum Outcome {
    Complete,
    Stopped(HistoryGap),
}

impl Search<'_> {
    fn run(&mut self, job: &Job, changes: &ChangeScope, has_baseline: bool) -> Result<Outcome> {
        let repository = &self.base.repository;
        if repository.is_shallow()?
            && let Some(shallow) = BaseCommit::incomplete(repository, MissingData::EarlierVersions)?
        {
            return Ok(Outcome::Stopped(HistoryGap::NotFetched(shallow)));
        }
        if let [baseline, _] = &job.versions[..]
            && let VersionSource::File(file) = &baseline.source
            && Language::of(&file.path).is_none()
        {
            return self.walk_file(file);
        }

        let branch = BranchFiles::new(self.context, changes)?;
        let is_auxiliary = |declaration: &_| branch.is_auxiliary(declaration);
        let Some(mut watch) = branch.watch(&is_auxiliary)? else {
            return Ok(Outcome::Complete);
        };
        if !has_baseline {
            watch.keep_only_added();
        }
        if watch.is_empty() {
            return Ok(Outcome::Complete);
        }
        self.walk_types(watch, &branch.languages)
    }

    /// Loads each commit in which the watched types have a new state.
    fn walk_types(&mut self, mut watch: Watch<'_>, languages: &[Language]) -> Result<Outcome> {
        let suffixes = languages.iter().flat_map(|language| language.suffixes());
        let repository = &self.base.repository;
        let log = repository.log_of_suffixes(self.base_id(), &suffixes.copied().collect_vec())?;

        let states = watch.states();
        let mut compared: HashSet<u64> = states.iter().map(|state| state.digest).collect();
        for (later, commit) in log.iter().tuple_windows() {
            if self.is_at_limit() {
                return Ok(Outcome::Stopped(HistoryGap::TooLong));
            }
            watch.undo(self.files_before(later)?);
            let snapshot = commit.snapshot(repository);
            if later
                .files
                .iter()
                .any(|file| watch.is_hidden_in(&file.path))
            {
                self.skipped.push(Arc::clone(&snapshot.name));
            }

            let mut states = watch.states();
            states.retain(|state| !compared.contains(&state.digest));
            if !states.is_empty()
                && let Some(version) = self.load_types(&watch, &snapshot, later)?
            {
                // What does not load here may load in an older commit.
                let state_count = states.len();
                states.retain(|state| state.files.iter().all(|file| loads(&version, file)));
                if states.len() < state_count {
                    self.skipped.push(Arc::clone(&snapshot.name));
                }
                if !states.is_empty() {
                    compared.extend(states.iter().map(|state| state.digest));
                    self.keep(version);
                }
            }
            self.oldest = snapshot.name;
        }
        Ok(Outcome::Complete)
    }

    /// Scans the files that a commit changed, as they were before it.
    fn files_before(&mut self, commit: &LoggedCommit) -> Result<FileStates> {
        let mut files = FileStates::new();
        for file in &commit.files {
            let mut scanned = None;
            if let (Some(id), Some(language)) = (&file.ids.old, Language::of(file.path.as_ref())) {
                let text = self.base.repository.content(id)?;
                self.scanned_bytes += text.len() as u64;
                scanned = Some(language.scan_file(file.path.as_ref(), &text));
            }
            files.insert(file.path.as_str().into(), scanned);
        }
        Ok(files)
    }

    /// Loads the files of the watched types. Returns `None` if the `later` commit changed none that they
    /// need, so that they would fail as they did there.
    fn load_types(
        &mut self,
        watch: &Watch<'_>,
        snapshot: &Snapshot,
        later: &LoggedCommit,
    ) -> Result<Option<LoadedVersion>> {
        let files = watch.files();
        let needed = watch.types.with_dependencies(&files);
        if !later.files.iter().any(|file| needed.contains(&*file.path)) {
            return Ok(None);
        }

        let selection = LoadSelection {
            scope: SearchScope::Repository,
            omitted: needed
                .difference(&files)
                .map(|file| PathBuf::from(&**file))
                .collect(),
            ..LoadSelection::default()
        };
        let listed = needed.iter().map(ToString::to_string).collect();
        let top = self.context.workspace().part_of(snapshot, listed).at("");
        let types = FoundTypes::Followed(watch.followed());
        self.load(&top, snapshot, &selection, types).map(Some)
    }

    /// Loads each distinct state of a file that is no source.
    fn walk_file(&mut self, file: &TreePath) -> Result<Outcome> {
        let repository = &self.base.repository;
        let log = repository.log_of_files(self.base_id(), &[&with_slashes(&file.path)])?;
        let states = log
            .iter()
            .filter_map(|commit| Some((commit, commit.files.first()?.ids.new.as_ref()?)));
        for (commit, _) in states.unique_by(|(_, id)| *id).skip(1) {
            if self.is_at_limit() {
                return Ok(Outcome::Stopped(HistoryGap::TooLong));
            }
            let snapshot = commit.snapshot(repository);
            let place = self.context.workspace().snapshot(&snapshot).at(&file.path);
            let selection = LoadSelection::default();
            let version = self.load(&place, &snapshot, &selection, FoundTypes::WholeFile)?;
            if version.is_valid() {
                self.keep(version);
            } else {
                self.skipped.push(Arc::clone(&snapshot.name));
            }
            self.oldest = snapshot.name;
        }
        Ok(Outcome::Complete)
    }

    /// Fails if the version cannot be read. If it is invalid, the result has the errors.
    fn load(
        &mut self,
        place: &TreePath,
        snapshot: &Snapshot,
        selection: &LoadSelection,
        types: FoundTypes,
    ) -> Result<LoadedVersion> {
        let version = Arc::new(Version::new(place.origin(), None));
        let reader = Reader::new(self.context, place.tree.clone(), Some(selection));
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

    fn base_id(&self) -> &str {
        self.base.commit.as_deref().unwrap_or_default()
    }

    fn is_at_limit(&self) -> bool {
        let max_bytes = self.context.inputs.max_size.bytes();
        self.loaded_count >= MAX_VERSIONS
            || self.loaded_bytes > max_bytes
            || self.scanned_bytes > max_bytes.saturating_mul(SCANS_PER_INPUT)
    }

    fn finish(self, outcome: Result<Outcome>) -> History {
        let mut history = History::default();
        let diagnostics = &mut history.remarks.diagnostics;
        let repository = &self.base.repository;
        let mut gap = match outcome {
            Ok(Outcome::Complete) => None,
            Ok(Outcome::Stopped(gap)) => Some(gap),
            Err(error) if error.kind == ErrorKind::TooLarge => Some(HistoryGap::TooLong),
            Err(error) => match repository.incomplete_if_partial(MissingData::EarlierVersions) {
                Ok(Some(partial)) => Some(HistoryGap::NotFetched(partial)),
                Ok(None) | Err(_) => {
                    diagnostics.push(error);
                    None
                }
            },
        };

        if matches!(gap, Some(HistoryGap::TooLong)) {
            diagnostics.note(HistoryGap::note_on_limit(&self.oldest));
        }
        if !self.skipped.is_empty() {
            let names = wording::list(self.skipped.iter().dedup());
            diagnostics.note(format!(
                "skipped earlier versions that do not load: {names}"
            ));
            gap.get_or_insert(HistoryGap::LeftOut);
        }
        history.provenance.gap = gap;
        history.versions = self.found.into_iter().rev().collect();
        history
    }
}

fn loads(version: &LoadedVersion, file: &str) -> bool {
    let has_errors = |schemas: &Schemas| schemas.contents().any(|set| set.has_errors_in(file));
    version
        .schemas()
        .is_some_and(|schemas| !has_errors(schemas))
}
