//! The versions of one comparison, before any of them is read.

use std::borrow::Cow;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::HashMap;

use crate::history::{Evidence, FormerState, Notes, Premise, Provenance, no_sources};
use crate::lang::avro::{AvroInJson, is_json_avro, may_hold_avro};
use crate::lang::protobuf::{FileSet, is_image};
use crate::lang::{Language, SearchScope, SharedTypes, VersionRoot, is_schema};
use crate::model::{
    Diagnostic, ErrorKind, Exclusions, FileViolation, InputError, OldNew, Origin, Result,
    SavedCopy, Version,
};
use crate::registry::Locator;
use crate::shell::CommandLine;
use crate::source::arguments::{InputType, Source, is_input_name};
use crate::source::baseline::BaseCommit;
use crate::source::context::LoadContext;
use crate::source::json_schemas;
use crate::vfs::{
    DirectoryFile, GitPath, MaxSize, Snapshot, TreeDiff, TreePath, disk, is_file_of_type, is_lock,
};
use crate::wording;

/// The versions of one schema. Loading turns a job into a [`History`](crate::history::History).
#[derive(Clone, Debug, Default)]
#[expect(clippy::struct_excessive_bools, reason = "the facts are independent")]
pub struct Job {
    /// Oldest first. A check compares the last version with the others.
    pub versions: Vec<PlannedVersion>,
    /// What the history looked like before the branch. If set, breaks that already existed then are not
    /// reported.
    pub former_state: Option<FormerState<PlannedVersion>>,
    /// The other plausible readings of the inputs, which must have no break either.
    pub rivals: Vec<Rival>,
    /// Whether loading must add the commits before the baseline as versions. The plan cannot list those
    /// commits, because which ones matter depends on the types that the branch changes.
    pub finds_earlier_commits: bool,
    /// Whether untracked schemas are compared with their path in git, either in CI or as a descriptor set.
    /// A build must have created them, so they will never have a baseline.
    pub is_always_new: bool,
    /// The files that this job leaves out on each side, relative to the compared directory. They are
    /// versions in a history directory, so another job or a violation accounts for them.
    pub omitted: OldNew<BTreeSet<PathBuf>>,
    pub shared_types: SharedTypes,
    /// The [saved copies](super::saved_copies) that this job sets aside, relative to the repository.
    pub saved_copies: HashMap<String, SavedCopy>,
    /// The files whose contents may differ, if the job compares two directories and git provides no diff,
    /// as in `check new --against old`.
    pub directory_diff: Option<TreeDiff>,
    /// How far a type may have moved between the versions.
    pub scope: SearchScope,
    /// The changed files outside the checked path that types may have moved to or from, or that compete
    /// for an import, as `lib/money.proto` and a new `other/money.proto` do for `import "money.proto"`.
    /// Relative to the repository.
    pub move_candidates: Vec<PathBuf>,
    /// Whether the branch adds or deletes a source file in the checked path. A version that only has `.json`
    /// files then counts as empty.
    pub adds_or_deletes_sources: bool,
    /// The Avro schemas that only their contents identify.
    pub avro_in_json: AvroInJson,
    /// Whether the checked directory has JSON Schemas that count, in the proposed or the latest existing version.
    pub has_json_schemas: bool,
    /// The paths from which only some schemas moved to the checked path. Each needs a job of its own, or
    /// its remaining changes would go unchecked.
    pub former_paths: BTreeSet<PathBuf>,
    /// The history directory whose file names determined the order of `versions`. Saved registry responses
    /// contain version numbers, and loading reports those that contradict this order.
    pub ordered_by: Option<Origin>,
    pub provenance: Provenance,
    pub notes: Notes,
}

/// A comparison that is only needed if its premise holds.
#[derive(Clone, Debug)]
pub struct Rival {
    pub premise: Premise,
    pub job: Job,
}

impl Rival {
    pub fn new(premise: Premise, job: Job) -> Self {
        Self { premise, job }
    }

    /// Compares two `versions` that the planner's guess about a layout keeps apart.
    pub fn of_layout(evidence: Evidence, versions: Vec<PlannedVersion>) -> Self {
        Self::new(Premise::Layout(evidence), Job::of(versions))
    }
}

/// The comparisons for the parts of a checked path that the job for the whole path cannot read as sources: the
/// versions in history directories, uploads and descriptor sets.
#[derive(Default)]
pub struct Parts {
    pub jobs: Vec<Job>,
    /// The paths to compare with their own past.
    pub paths: Vec<PathBuf>,
    pub rivals: Vec<Rival>,
    pub violations: Vec<FileViolation>,
    pub notes: Vec<Diagnostic>,
    /// The locations of the changed files that nothing can compare.
    pub skipped: Vec<(PathBuf, SkipReason)>,
    /// The sources that the whole job must leave out, relative to the checked path.
    pub omitted: OldNew<BTreeSet<PathBuf>>,
    /// The other files that these parts account for, which the whole job does not read anyway.
    pub covered: BTreeSet<PathBuf>,
    pub shared_types: SharedTypes,
    /// Whether the checked path cannot be loaded as one schema.
    pub replaces_whole: bool,
}

impl Parts {
    /// Whether these parts account for every change, so that the job for the `whole` path is not needed.
    pub fn cover_all_changes(&self, whole: &Job) -> bool {
        // Only a diff from git shows whether imported files changed.
        let Some(scope) = whole.proposed().and_then(|new| new.changes.as_ref()) else {
            return false;
        };
        // Without other jobs, `whole` is the only result of the check. And with several baseline commits, the diff
        // starts at the latest one, so it misses earlier changes.
        if (self.jobs.is_empty() && self.paths.is_empty()) || whole.versions.len() > 2 {
            return false;
        }

        // If the path has no baseline, and these parts cover all of its files, `whole` has nothing to
        // compare, even if an imported file changed.
        let covered = &self.omitted.new | &self.covered;
        let mut files = scope.files_in(&scope.checked);
        let is_all_new = whole.versions.len() == 1 && files.all(|file| covered.contains(&file));
        is_all_new || !scope.has_changes_besides(&covered)
    }
}

/// What one proposed source is compared with.
pub enum Against<'a> {
    /// The arguments of `--against` that precede the source, oldest first. Empty if there is nothing to
    /// compare with.
    Named(Cow<'a, [Source]>),
    /// The default baseline.
    Base(BaseCommit),
}

/// One version of a job. A registry or a saved response stands for all of its versions.
#[derive(Clone, Debug)]
pub struct PlannedVersion {
    pub version: Arc<Version>,
    pub source: VersionSource,
    pub role: VersionRole,
    /// The commit, if this is an earlier state of the checked path.
    pub commit: Option<Snapshot>,
    /// The changes to the repository since the preceding version. Set for a proposed path that is compared
    /// with its own git history, and for a commit in which a submodule or symlink may have changed.
    pub changes: Option<ChangeScope>,
    /// Whether this is a subdirectory of a history, such as `v2/`. It is then its own `root`.
    pub is_history_directory: bool,
    /// Set if the job has Protobuf versions at several paths.
    pub root: Option<VersionRoot>,
    /// Replaces the subject's exclusions, if those would empty a [named version](super::named_versions), or the
    /// path has moved since.
    pub exclusions: Option<Arc<Exclusions>>,
    /// The files that this directory leaves out because of [inner versions](super::inner_versions) or a copy
    /// that buf builds instead, relative to it. They are excluded, so unlike [`Job::omitted`], nothing else needs to account for them.
    pub files_of_other_versions: BTreeSet<PathBuf>,
    /// The locations of the files that win a guess about an import of this version, best first.
    pub preferred_imports: Vec<PathBuf>,
}

/// Where a version is read from.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum VersionSource {
    File(TreePath),
    /// All sources at or below a path.
    Directory(TreePath),
    /// A path whose schemas were deleted.
    Emptied(TreePath),
    Stdin,
    Registry(Locator),
    /// A version that cannot be read. It stays in the job, so that an older version is never mistaken for
    /// the latest.
    Unavailable(Box<InputError>),
}

/// Why a job has a version, which determines what happens if it is invalid.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum VersionRole {
    /// The schema that is compared with a baseline.
    Proposed,
    /// The user asked for this version, so it must be valid.
    Required,
    /// The latest commit of a baseline without `:PATH`. If it is invalid, it is skipped with a warning, so
    /// that the fix can be merged.
    LatestCommit,
    /// Like `LatestCommit`, but the warning only concerns audits and transitive strategies.
    EarlierCommit,
    /// Only searched for reused numbers and names, and ignored if it is invalid.
    Searched,
}

/// A diff, and the part of it that a subject must account for.
#[derive(Clone, Debug)]
pub struct ChangeScope {
    pub diff: TreeDiff,
    /// The checked path, relative to the roots of `diff`.
    pub checked: PathBuf,
}

/// Checks everything in the compared directories.
impl From<TreeDiff> for ChangeScope {
    fn from(diff: TreeDiff) -> Self {
        let checked = PathBuf::new();
        Self { diff, checked }
    }
}

impl ChangeScope {
    /// Returns the changes to the whole repository, if the old path is in a commit of the new one's repository.
    pub fn between(paths: &OldNew<TreePath>) -> Result<Option<Self>> {
        let Some(diff) = TreeDiff::of_repository(paths)? else {
            return Ok(None);
        };
        let tracked = paths.new.tree.track(&paths.new.path)?;
        Ok(tracked.map(|new| Self {
            diff,
            checked: new.path,
        }))
    }

    /// Returns the changed files at or below `path`, relative to the checked path.
    pub fn files_in(&self, path: &Path) -> impl Iterator<Item = PathBuf> {
        self.diff
            .files
            .below(path)
            .filter_map(|(file, _)| Some(file.strip_prefix(&self.checked).ok()?.to_owned()))
    }

    /// Whether a submodule, a symlink or an input changed, other than `files`, which are relative to the
    /// checked path. Schemas outside the checked path count too, because they may be imported. If the
    /// checked path is a file, it is an input whatever its extension.
    pub fn has_changes_besides(&self, files: &BTreeSet<PathBuf>) -> bool {
        let counts = |file: &Path| match file.strip_prefix(&self.checked) {
            Ok(inside) => {
                (is_input_name(file) || may_hold_avro(file) || file == self.checked)
                    && !files.contains(inside)
            }
            Err(_) => is_schema(file),
        };
        let mut changed = self.diff.files.all();
        !self.diff.files.links.is_empty() || changed.any(|(file, _)| counts(file) || is_lock(file))
    }
}

/// Why no job checks a changed file.
#[derive(Clone, Copy, Debug, PartialEq, Eq, strum::Display)]
pub enum SkipReason {
    #[strum(to_string = "it belongs to no subject")]
    NoSubject,
    #[strum(to_string = "it is outside the checked paths")]
    NotSelected,
    #[strum(to_string = "it is the baseline of a subject")]
    IsBaseline,
    #[strum(to_string = "its subject has an error")]
    InputError,
    #[strum(to_string = "it has no earlier version")]
    NoEarlierVersion,
    #[strum(to_string = "it is only compared where the root uses it")]
    OnlyImported,
    #[strum(to_string = "it was deleted from a history")]
    DeletedVersion,
}

impl Job {
    pub fn of(versions: Vec<PlannedVersion>) -> Self {
        Self {
            versions,
            ..Self::default()
        }
    }

    pub fn proposed(&self) -> Option<&PlannedVersion> {
        self.versions
            .last()
            .filter(|last| last.role == VersionRole::Proposed)
    }

    /// Whether a version consists of source files in a commit or the index.
    pub fn has_sources_in_git(&self) -> bool {
        self.versions.iter().any(|planned| {
            let is_source =
                !matches!(&planned.source, VersionSource::File(file) if !is_schema(&file.path));
            is_source && planned.version.origin.is_in_git()
        })
    }

    /// Returns the changed files, if the job compares a path with its git history, or two directories.
    pub fn changes(&self) -> Option<ChangeScope> {
        match &self.directory_diff {
            Some(diff) => Some(diff.clone().into()),
            None => self.proposed()?.changes.clone(),
        }
    }

    /// Plans a version of the checked path.
    ///
    /// If there are move candidates, the path counts as a directory even if it has no schemas in this
    /// version, because its types may be in one of the candidates. A directory with
    /// [`Self::avro_in_json`] has schemas, although its listing does not show them.
    pub fn version_at(
        &self,
        context: &LoadContext<'_>,
        source: &Source,
        place: &TreePath,
    ) -> PlannedVersion {
        if self.has_json_schemas && place.is_dir() == Ok(true) {
            return PlannedVersion::directory(place);
        }
        let mut version = PlannedVersion::named_by(source, place).or_json_schemas(context, place);
        if self.adds_or_deletes_sources
            && has_only_json(place)
            && !json_schemas::is_directory_with_any(context, place)
        {
            version.source = VersionSource::Unavailable(Box::new(no_sources(&place.origin())));
        }
        // A `.proto` file stays a file. An Avro file would load as one schema, whose types cannot be
        // matched separately, so it is planned as a directory.
        let is_proto_file = matches!(version.source, VersionSource::File(_))
            && Language::Protobuf.owns(&place.path);
        let json = match &version.source {
            VersionSource::Unavailable(error) if error.kind == ErrorKind::NoSchema => {
                self.avro_in_json.existing_below(place).next()
            }
            _ => self.avro_in_json.below(place).next(),
        };
        // `version` already has any error of this lookup.
        let has_json = json.is_some() && place.is_dir() == Ok(true);
        if (self.move_candidates.is_empty() && !has_json) || is_proto_file {
            return version;
        }
        PlannedVersion::directory(place)
    }

    /// Returns the latest existing and the proposed version, if both are directories.
    pub fn directories(&self) -> Option<OldNew<TreePath>> {
        let [.., old, _] = &self.versions[..] else {
            return None;
        };
        let new = self.proposed()?;
        OldNew { old, new }
            .map(|version| version.source.directory().cloned())
            .both()
    }
}

impl PlannedVersion {
    pub fn new(origin: Origin, source: VersionSource) -> Self {
        Self {
            version: Arc::new(Version::new(origin, None)),
            source,
            role: VersionRole::Required,
            commit: None,
            changes: None,
            is_history_directory: false,
            root: None,
            exclusions: None,
            files_of_other_versions: BTreeSet::new(),
            preferred_imports: Vec::new(),
        }
    }

    pub fn with_role(self, role: VersionRole) -> Self {
        Self { role, ..self }
    }

    pub fn directory(place: &TreePath) -> Self {
        Self::new(place.origin(), VersionSource::Directory(place.clone()))
    }

    /// Plans `place` as a directory if it has JSON Schemas, which the names of its files do not show.
    pub fn or_json_schemas(self, context: &LoadContext<'_>, place: &TreePath) -> Self {
        match self.source {
            VersionSource::Directory(_) => self,
            _ if json_schemas::is_directory_with_any(context, place) => Self::directory(place),
            _ => self,
        }
    }

    pub fn emptied(place: TreePath) -> Self {
        Self::new(place.origin(), VersionSource::Emptied(place))
    }

    pub fn unavailable(origin: Origin, error: InputError) -> Self {
        Self::new(origin, VersionSource::Unavailable(Box::new(error)))
    }

    /// Plans a source as a single version, even if it is a directory of numbered files.
    pub fn of_source(context: &LoadContext<'_>, source: &Source) -> Self {
        match (source.locator(), context.locate(source)) {
            (Some(locator), _) => {
                Self::new(source.origin(), VersionSource::Registry(locator.clone()))
            }
            (None, Ok(Some(place))) => {
                Self::named_by(source, &place).or_json_schemas(context, &place)
            }
            (None, Ok(None)) => Self::new(Origin::Stdin, VersionSource::Stdin),
            (None, Err(error)) => Self::unavailable(source.origin(), error),
        }
    }

    /// Like [`Self::at`], but requires a directory if `source` starts with `tree:`.
    /// Any other error of a lookup comes back from [`Self::at`].
    pub fn named_by(source: &Source, place: &TreePath) -> Self {
        if source.is_tree()
            && place.tree.contains(&place.path).is_ok()
            && place.is_dir() == Ok(false)
        {
            let error = InputError::new(ErrorKind::Usage, &place.origin(), "no such directory");
            return Self::unavailable(place.origin(), error);
        }
        if place.tree.contains(&place.path) == Ok(false) {
            return Self::unavailable(place.origin(), missing_path_error(source, place));
        }
        Self::at(place)
    }

    /// Plans a file or directory.
    pub fn at(place: &TreePath) -> Self {
        match VersionSource::find(place) {
            Ok(source) => Self::new(source.place().unwrap_or(place).origin(), source),
            Err(error) => Self::unavailable(place.origin(), error),
        }
    }

    /// Whether this version is a descriptor set, whatever its name.
    pub fn is_set(&self, context: &LoadContext<'_>) -> bool {
        self.read_file(context)
            .is_some_and(|bytes| is_image(&bytes))
    }

    /// Decodes this version if it is a valid descriptor set. Loading reports any errors.
    pub fn read_set(&self, context: &LoadContext<'_>) -> Option<FileSet> {
        let bytes = self.read_file(context).filter(|bytes| is_image(bytes))?;
        context.read_set(bytes, &self.version.origin).ok()
    }

    fn read_file(&self, context: &LoadContext<'_>) -> Option<Vec<u8>> {
        match &self.source {
            VersionSource::File(file) => file.read(context.inputs.max_size).ok(),
            VersionSource::Stdin => disk::read_stdin(context.inputs.max_size).ok(),
            _ => None,
        }
    }

    /// Returns the error that loading would report if the path is missing or has no schema.
    pub fn missing_error(&self, context: &LoadContext<'_>) -> Option<InputError> {
        let error = match &self.source {
            VersionSource::Unavailable(error) => (**error).clone(),
            // The only input in a directory can be an unrelated JSON file, such as `package.json`.
            VersionSource::File(file)
                if InputType::of_name(&file.path) == Some(InputType::Native)
                    && context.inputs.input_type.is_none() =>
            {
                InputType::detect(&file.read(context.inputs.max_size).ok()?, &file.origin())
                    .err()?
            }
            _ => return None,
        };
        matches!(error.kind, ErrorKind::NotFound | ErrorKind::NoSchema).then_some(error)
    }
}

/// Builds the error for a `place` that does not exist. In `shop/`, a user who writes `git:main:order.proto`
/// may mean `git:main:shop/order.proto`, so the help offers that if the commit has it.
/// Another error only costs that help.
pub fn missing_path_error(source: &Source, place: &TreePath) -> InputError {
    let error = place.tree.missing(&place.path);
    if let Source::Git {
        path: Some(GitPath::FromTop(path)),
        ..
    } = source
        && let Ok(Some(tracked)) = place.tree.track(path)
        && let Some(from_top) = tracked.repository.path_from_top(path)
        && place.tree.contains(&from_top) == Ok(true)
    {
        let argument = CommandLine::argument(source.with_git_path(from_top).to_string());
        return error.help(format!(
            "the path starts at the top of the repository: write `{argument}`"
        ));
    }
    error
}

impl VersionSource {
    /// Determines how to read `place`. A directory must contain either source files or exactly one other
    /// input, such as a descriptor set.
    fn find(place: &TreePath) -> Result<Self> {
        let TreePath { tree, path } = place;
        if !tree.contains(path)? {
            return Err(tree.missing(path));
        }
        if !place.is_dir()? {
            return Ok(Self::File(place.clone()));
        }

        let is_avro =
            |file: &DirectoryFile| is_json_avro(&place.join(&file.name), MaxSize::default());
        match &tree.files_below(path)?[..] {
            files if files.iter().any(|file| is_schema(file.name.as_ref())) => {
                Ok(Self::Directory(place.clone()))
            }
            [] => Err(no_sources(&place.origin())),
            [only] => Ok(Self::File(tree.at(path.join(&only.name)))),
            files if files.iter().all(is_avro) => Ok(Self::Directory(place.clone())),
            files => {
                let names = wording::list(files.iter().map(|file| &file.name));
                let message = format!("specify one of its schemas: {names}");
                Err(invalid(place, message))
            }
        }
    }

    pub fn directory(&self) -> Option<&TreePath> {
        match self {
            Self::Directory(directory) => Some(directory),
            _ => None,
        }
    }

    pub fn place(&self) -> Option<&TreePath> {
        match self {
            Self::File(place) | Self::Directory(place) | Self::Emptied(place) => Some(place),
            Self::Stdin | Self::Registry(_) | Self::Unavailable(_) => None,
        }
    }
}

/// Returns the error for a `directory` that cannot be read as a version or a history.
pub fn invalid(directory: &TreePath, message: impl Into<String>) -> InputError {
    InputError::new(ErrorKind::InvalidInput, &directory.origin(), message)
}

/// Planning the version reports an error of these lookups.
fn has_only_json(directory: &TreePath) -> bool {
    let is_json = |file: &str| is_file_of_type(file.as_ref(), ".json");
    let files = || directory.tree.files_below(&directory.path);
    directory.is_dir() == Ok(true)
        && files().is_ok_and(|files| files.iter().all(|file| is_json(&file.name)))
}
