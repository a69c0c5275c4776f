//! Finds the saved releases that would stand in for the sources that a branch changes.
//!
//! If a branch deletes `proto/oven.proto`, then `history/v1/oven.proto` still declares its service, and the
//! deletion looks like the removal of a duplicate. But no program is built from a saved release, so the
//! comparison with git lets no type live on in such a [`SavedCopy`].
//!
//! The name of a directory is not enough evidence, because a live service can be called `history`. The file
//! must also share a type with a live file that the branch deletes or edits. An export can have any name, and is
//! recognized by what it mirrors, or because buf does not build it.
//!
//! Both guesses can be wrong. So a copy is still checked if the branch may affect it, and a [`Rival`] assumes that
//! the copies in ordinary directories are stale.

use std::iter::zip;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::directories::layout::{Intent, Series, is_named_like_version, is_within};
use super::git::moves::{TypeFlow, is_saved_from, movable_names, read_for_scan};
use super::git::renames::MAX_NAMESAKES;
use super::job::{ChangeScope, Job, PlannedVersion, Rival, VersionRole};
use crate::compiler::{FileHeader, import_root};
use crate::history::{Notes, Premise};
use crate::lang::{Language, is_schema};
use crate::model::{OldNew, Result, SavedCopy, file_name, is_test_or_third_party, with_slashes};
use crate::source::context::LoadContext;
use crate::vfs::buf::BufWorkspaces;
use crate::vfs::{FileChange, FileIndex, TreeDiff, TreePath, path_below, trailing_paths};
use crate::{parallel, wording};

/// Conventional names for directories of saved releases and exports.
const RELEASE_DIRECTORIES: [&str; 15] = [
    "archive",
    "backup",
    "baseline",
    "dist",
    "export",
    "exported",
    "gen",
    "generated",
    "history",
    "release",
    "released",
    "releases",
    "snapshot",
    "snapshots",
    "versions",
];

/// The number of changed files above which it is cheaper to find all histories than to scan those files.
const MANY_CHANGES: usize = 100;

/// The number of files per parallel scan task.
const FILES_PER_TASK: usize = 32;

/// Sets the saved copies of a `job` that compares a directory with its past in git, or with that of a part of it.
pub(super) fn set_aside(context: &LoadContext<'_>, job: &mut Job) -> Result<()> {
    let Some(directories) = job.directories() else {
        return Ok(());
    };
    let OldNew { old, new } = directories.as_ref().map(TreePath::location);
    let is_part = old != new && old.starts_with(new);
    if (job.provenance.base.is_some() || is_part)
        && let Some(scope) = ChangeScope::between(&directories)?
    {
        let mut ordinary = Vec::new();
        for (file, state) in find(context, &scope, &job.move_candidates)? {
            match state {
                // In `check . --against git:main:released`, excluding those files would empty the baseline.
                _ if is_part && Path::new(&file).starts_with(&directories.old.path) => {}
                Some(state) => _ = job.saved_copies.insert(file, state),
                None => ordinary.push(file),
            }
        }
        if !ordinary.is_empty() && may_rename_type(context, &scope)? {
            job.rivals.push(with_stale_copies(job, ordinary));
        }
        job.rivals.extend(edited_originals(context, &scope)?);
    }
    Ok(())
}

/// Adds the saved copies of the types that any commit of a `job` loses. They stay checked, because each may be live
/// in another commit.
pub(super) fn set_aside_in_each_step(context: &LoadContext<'_>, job: &mut Job) -> Result<()> {
    let directories = job
        .versions
        .iter()
        .map(|version| version.source.directory().cloned());
    let directories = directories
        .enumerate()
        .filter_map(|(index, place)| Some((index, place?)))
        .collect_vec();
    let mut steps = Vec::new();
    for ((_, old), (index, new)) in directories.iter().tuple_windows() {
        let changes_until = |new| ChangeScope::between(&OldNew { old, new }.map(Clone::clone));
        if old.location() != new.location() {
            continue;
        }
        let Some(step) = changes_until(new)? else {
            continue;
        };
        if !flow_in(context, &step)?.gone().is_empty() {
            // A release can be saved long after the next one has deleted a service.
            let rest = changes_until(&directories[directories.len() - 1].1)?;
            for scope in [&step].into_iter().chain(&rest) {
                let copies = find(context, scope, &[])?.into_iter();
                for (file, _) in copies.filter(|(_, state)| state.is_some()) {
                    job.saved_copies.entry(file).or_insert(SavedCopy::Checked);
                }
            }
        }
        steps.push((*index, step));
    }
    omit_superseded(&mut job.versions, &steps);
    Ok(())
}

/// Leaves a module out of the commits in which buf builds a copy instead, and that copy out of the earlier ones. Each of the
/// `steps` leads to the version with its index.
fn omit_superseded(versions: &mut [PlannedVersion], steps: &[(usize, ChangeScope)]) {
    for (position, (index, ChangeScope { diff, checked })) in steps.iter().enumerate() {
        let switched = &diff.files.switched;
        // An original that is edited later is still in use. And a history of its own path has no copy to go on with.
        let is_edited = |file: &PathBuf| {
            let mut later = steps[position + 1..]
                .iter()
                .map(|(_, step)| &step.diff.files);
            later.any(|files| files.contains(file) && !files.is_deleted(file))
        };
        let is_copy = |(file, change)| change == FileChange::Added && is_schema(file);
        if switched.old.iter().any(is_edited) || !diff.files.below(checked).any(is_copy) {
            continue;
        }

        let (before, after) = versions.split_at_mut(*index);
        for (versions, files) in [(before, &switched.new), (after, &switched.old)] {
            for version in versions {
                let names = files.iter().flat_map(|file| file.strip_prefix(checked));
                version
                    .files_of_other_versions
                    .extend(names.map(Path::to_owned));
            }
        }
    }
}

fn flow_in(context: &LoadContext<'_>, scope: &ChangeScope) -> Result<TypeFlow> {
    let is_checked = |file: &Path| is_schema(file) && file.starts_with(&scope.checked);
    TypeFlow::total(context, &scope.diff, is_checked)
}

fn may_rename_type(context: &LoadContext<'_>, scope: &ChangeScope) -> Result<bool> {
    let TypeFlow { gained, lost } = flow_in(context, scope)?;
    Ok(!gained.is_subset(&lost) && !lost.is_subset(&gained))
}

/// If `sdk/python/pot.proto` keeps `Pot` alive, renaming it to `Vase` in `proto/` looks like adding a new message.
fn with_stale_copies(job: &Job, mut stale: Vec<String>) -> Rival {
    let mut job = Job {
        rivals: Vec::new(),
        notes: Notes::default(),
        ..job.clone()
    };
    stale.sort();
    job.notes.diagnostics.note(format!(
        "a type looks renamed, although a copy with its old name remains in {}",
        wording::list(&stale)
    ));
    job.saved_copies
        .extend(stale.into_iter().map(|file| (file, SavedCopy::Checked)));
    Rival::new(Premise::StaleCopies, job)
}

/// Compares each edited file that buf replaces with a copy with its own past, which the job only compares with the copy. A file
/// that equals its copy has the same breaks, and one that gives up all of its types is no longer built.
fn edited_originals(context: &LoadContext<'_>, scope: &ChangeScope) -> Result<Vec<Rival>> {
    let ChangeScope { diff, checked } = scope;
    let originals = diff.files.switched.old.iter();
    let mut rivals = Vec::new();
    for file in originals.filter(|file| file.starts_with(checked)) {
        let OldNew { old, new } = diff.roots.as_ref().map(|root| root.join(file));
        let mut namesakes = diff.files.all().filter(|&(copy, change)| {
            change == FileChange::Added && copy.file_name() == file.file_name()
        });
        if old.differs_from(&new)
            && namesakes.all(|(copy, _)| new.differs_from(&diff.roots.new.join(copy)))
            && !movable_names(context, &old)?.is_disjoint(&*movable_names(context, &new)?)
        {
            let proposed = PlannedVersion::at(&new).with_role(VersionRole::Proposed);
            let job = Job::of(vec![PlannedVersion::at(&old), proposed]);
            rivals.push(Rival::new(Premise::LiveOriginal, job));
        }
    }
    Ok(rivals)
}

/// A file with a type of a changed one. It has no state if nothing suggests that it was saved.
type FoundCopy = (String, Option<SavedCopy>);

/// Returns the copies of the files in the checked path, in the `-I` directories and among the
/// `move_candidates`. All paths are relative to the repository.
///
/// A change elsewhere must not exclude a checked file: `check services/history` would miss a break in an
/// import of that service, just because the branch also edits a client's copy.
fn find(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
    move_candidates: &[PathBuf],
) -> Result<Vec<FoundCopy>> {
    let TreeDiff { roots, files } = &scope.diff;
    let in_repository = |path: &PathBuf| path_below(&roots.new.location(), path);
    let imported = context.inputs.proto_paths.iter().filter_map(in_repository);
    let mut paths = move_candidates.to_vec();
    paths.extend(imported.chain([scope.checked.clone()]));

    // The baseline's regular files include neither added files nor symlinks.
    let index = roots.old.tree.index(&roots.old.path)?.files;
    let changed = paths.iter().flat_map(|path| files.below(path));
    let changed = changed.map(|(file, _)| with_slashes(file)).unique();
    let regular = changed.filter(|file| index.files().binary_search(file).is_ok());

    let releases = context.inputs.saved_releases.iter();
    let releases: HashSet<_> = releases.filter_map(in_repository).collect();
    let workspaces = roots.clone().map(BufWorkspaces::below);

    let mut copies = Vec::new();
    for (language, changed) in regular.into_group_map_by(|file| Language::of(file.as_ref())) {
        if let Some(language) = language {
            let search = CopySearch {
                context,
                scope,
                language,
                changed,
                move_candidates,
                releases: &releases,
                workspaces: &workspaces,
            };
            copies.extend(search.run()?);
            copies.extend(search.deleted_copies(&index)?);
        }
    }
    Ok(copies)
}

struct CopySearch<'a> {
    context: &'a LoadContext<'a>,
    scope: &'a ChangeScope,
    language: Language,
    /// The files that the branch deletes or edits. Some may only have a new timestamp.
    changed: Vec<String>,
    move_candidates: &'a [PathBuf],
    /// The paths that the settings name as baselines.
    releases: &'a HashSet<PathBuf>,
    workspaces: &'a OldNew<BufWorkspaces>,
}

impl CopySearch<'_> {
    fn run(&self) -> Result<Vec<FoundCopy>> {
        let diff = &self.scope.diff;
        let candidates = self.candidates()?;
        // Without evidence in its path, a file can only be taken for the copy of a type that was lost.
        let is_unmarked = |(_, evidence): &(_, _)| *evidence == ReleaseEvidence::default();
        if candidates.is_empty() || (candidates.iter().all(is_unmarked) && !self.loses_type()?) {
            return Ok(Vec::new());
        }
        let originals = self.originals()?;
        if originals.is_empty() {
            return Ok(Vec::new());
        }

        let imports = ChangedImports::find(self.context, self.scope)?;
        let top = diff.roots.new.for_reading(candidates.len())?;
        let copies = parallel::map(candidates, FILES_PER_TASK, |(file, evidence)| {
            let path = Path::new(&file);
            let text = unless_unfetched(&top, read_for_scan(self.context, &top.join(path)))?;
            let names = self.language.scan_movable_names(path, &text);
            let is_changed = diff.files.contains(path) && diff.differs(path);

            let related = names.iter().filter_map(|name| originals.get(name));
            let mut may_be_stale = false;
            // The types of one file all get the same answer.
            for original in related
                .flatten()
                .unique_by(|original| (original.file, original.is_lost))
            {
                let is_saved = if is_changed {
                    self.is_saved_anew(original, &file, evidence, &names)?
                } else {
                    original.is_saved_as(&file, evidence)
                };
                if is_saved || self.is_export(original, &file)? {
                    let is_certain =
                        is_within(path, self.releases) || original.is_released_as(&file, evidence);
                    if !is_changed && (is_certain || !imports.may_affect(path, &text, original)) {
                        return Ok(Some((file, Some(SavedCopy::Excluded))));
                    }
                    return Ok(Some((file, Some(SavedCopy::Checked))));
                }
                may_be_stale |= original.is_lost && !is_changed;
            }
            Ok(may_be_stale.then_some((file, None)))
        });
        copies.into_iter().flatten_ok().collect()
    }

    /// Returns the deleted files that were saved from a source which remains. A stale `dist/oven.proto` can have a service
    /// that `proto/oven.proto` dropped long ago.
    fn deleted_copies(&self, old_files: &FileIndex) -> Result<Vec<FoundCopy>> {
        let ChangeScope { diff, checked } = self.scope;
        let is_deleted = |file: &str| diff.files.is_deleted(file.as_ref());
        let mut copies = Vec::new();
        for copy in self.changed.iter().filter(|file| is_deleted(file)) {
            let is_source = |source: &&str| {
                !is_deleted(source)
                    && is_named_like_copy(copy.as_ref(), source.as_ref())
                    && !self.context.is_exempt(source.as_ref(), checked)
            };
            let namesakes = old_files.matches(file_name(copy)).take(MAX_NAMESAKES);
            for source in namesakes.filter(is_source) {
                let [saved, source] = [copy, source].map(|file| diff.roots.old.join(file));
                let saved_names = movable_names(self.context, &saved)?;
                let names = movable_names(self.context, &source)?;
                // Without a type of its own, the file can be a live one in `services/history/`, and the other its copy.
                let is_stale = !saved_names.is_disjoint(&names) && !saved_names.is_subset(&names);
                if is_stale && is_saved_from(self.context, &saved, &source)? {
                    copies.push((copy.clone(), Some(SavedCopy::Excluded)));
                    break;
                }
            }
        }
        Ok(copies)
    }

    fn loses_type(&self) -> Result<bool> {
        for file in &self.changed {
            let flow = TypeFlow::scan(self.context, &self.scope.diff, file.as_ref())?;
            if !flow.lost.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Returns the files in histories and release directories, and those that may be exports. A symlink such as
    /// `latest` is judged by its target.
    fn candidates(&self) -> Result<Vec<(String, ReleaseEvidence)>> {
        let ChangeScope { diff, checked } = self.scope;
        let top = &diff.roots.new;
        let index = top.tree.index(&top.path)?.files;
        let exclusions = self.context.exclusions();
        let beside: HashSet<_> = self.move_candidates.iter().map(PathBuf::as_path).collect();
        let mut files = index.below("");
        files.retain(|file| {
            let path = Path::new(file.name);
            // Only Avro matches types with unchanged files outside the checked path.
            let is_matched = self.language == Language::Avro
                || path.starts_with(checked)
                || beside.contains(path);
            is_matched && self.language.owns(path) && !exclusions.excludes_file(path, checked)
        });

        let mut searched = files.iter().map(|file| file.path).collect_vec();
        let mut exported_names = HashSet::default();
        match self.endings_of_copies()? {
            Some(endings) => searched.retain(|path| endings.iter().any(|end| path.ends_with(end))),
            None => exported_names.extend(self.changed.iter().map(|file| file_name(file))),
        }
        let versions = self.versions_around(&top.for_reading(files.len())?, &searched)?;

        let mut candidates = Vec::new();
        for file in files {
            let evidence = ReleaseEvidence::of(file.path, &versions);
            if evidence != ReleaseEvidence::default()
                || exported_names.contains(file_name(file.name))
            {
                candidates.push((file.name.to_owned(), evidence));
            }
        }
        Ok(candidates)
    }

    /// Like [`Original::is_saved_as`], for an added or edited `file` that declares `names`. That takes more
    /// evidence, because the branch may really move the type there.
    fn is_saved_anew(
        &self,
        original: &Original<'_>,
        file: &str,
        mut copy: ReleaseEvidence,
        names: &[String],
    ) -> Result<bool> {
        if !original.is_lost || !original.may_be_source_of(file, copy) {
            return Ok(false);
        }
        let old = &self.scope.diff.roots.old;
        if let Some(depth) = copy.depth_in_version
            && !is_within(file.as_ref(), self.releases)
        {
            // A team can turn its sources into a new history, or add a type to its next `history/v3.proto`.
            let history = Path::new(file).ancestors().nth(depth + 1);
            let known = movable_names(self.context, &old.join(original.file))?;
            let is_copy = depth > 0 || names.iter().all(|name| known.contains(name));
            return Ok(is_copy && old.join(history.unwrap_or(Path::new(""))).exists()?);
        }

        // `export/api.proto` is the natural place of an `ExportService`, and of a file from `export-service/`.
        let names = names.join(" ").to_lowercase();
        let old_words = || original.file.split(|c: char| !c.is_alphabetic());
        for (index, directory) in RELEASE_DIRECTORIES.iter().enumerate() {
            let is_its_name =
                original.evidence.counts[index] == 0 && old_words().contains(directory);
            if names.contains(directory) || is_its_name {
                copy.counts[index] = original.evidence.counts[index];
            }
        }
        Ok(original.is_saved_as(file, copy))
    }

    /// Whether `copy` is an export of the file that lost `original`, whatever its directory is called.
    fn is_export(&self, original: &Original<'_>, copy: &str) -> Result<bool> {
        if !original.is_lost || file_name(original.file) != file_name(copy) {
            return Ok(false);
        }
        let TreeDiff { roots, files } = &self.scope.diff;
        let (source, copy) = (Path::new(original.file), Path::new(copy));
        let mut changes = files.below(copy);
        if !changes.any(|(_, change)| change == FileChange::Added) {
            let OldNew { old, new } = self.workspaces;
            let is_built = old.around(copy).or_else(|| new.around(copy)).is_some();
            return Ok(!is_built && old.around(source).is_some());
        }
        // That many files are a reorganization, in which searching each directory would take quadratic time.
        if self.changed.len() > MANY_CHANGES {
            return Ok(false);
        }

        // `out/oven.proto` may be the new place of `proto/oven.proto`. But it is not if the branch also adds all
        // other files of `proto/` to `out/`, although some of them stay where they are.
        let index = roots.old.tree.index(&roots.old.path)?.files;
        for (from, to) in source.ancestors().zip(copy.ancestors()).skip(1) {
            let mut sources = index.below(&with_slashes(from));
            sources.retain(|file| self.language.owns(file.name));
            let is_copied =
                |name| files.contains(&to.join(name)) && !files.is_deleted(&to.join(name));
            if from == to || !sources.iter().all(|file| is_copied(file.name)) {
                break;
            }
            // Two packages can each have a `service.proto`, so the copy must repeat a type that stays.
            sources.retain(|file| !files.is_deleted(&from.join(file.name)));
            for file in sources {
                let names =
                    |top: &Path| movable_names(self.context, &roots.new.join(top.join(file.name)));
                let [kept, copied] = [from, to].map(names);
                if !kept?.is_disjoint(&*copied?) {
                    return Ok(true);
                }
            }
        }
        Ok(false)
    }

    /// Returns the paths under which the changed files are probably imported, or `None` if a file may have
    /// lost a type.
    ///
    /// Finding every history means looking into each `v1/` of a large repository. If all types stay in their
    /// files, no copy can stand in for one, so it is enough to find the histories that have these files.
    fn endings_of_copies(&self) -> Result<Option<Vec<&str>>> {
        if self.changed.len() > MANY_CHANGES || self.loses_type()? {
            return Ok(None);
        }
        let mut endings = Vec::new();
        for file in &self.changed {
            let text = read_for_scan(self.context, &self.scope.diff.roots.old.join(file))?;
            let root = import_root(file, &self.language.scan_namespace(file.as_ref(), &text));
            endings.push(root.map_or(file_name(file), |root| &file[root.len()..]));
        }
        Ok(Some(endings))
    }

    /// Returns the definitions in the changed production files outside histories, by full name.
    ///
    /// A nested Avro type only counts if its file lost it. Otherwise, a header that all records contain would
    /// make them copies of each other.
    fn originals(&self) -> Result<HashMap<String, Vec<Original<'_>>>> {
        let TreeDiff { roots, files } = &self.scope.diff;
        let changed = self.changed.iter().map(String::as_str).collect_vec();
        let versions = self.versions_around(&roots.old, &changed)?;

        let mut originals: HashMap<_, Vec<_>> = HashMap::default();
        for file in changed {
            let path = Path::new(file);
            let evidence = ReleaseEvidence::of(file, &versions);
            let old = read_for_scan(self.context, &roots.old.join(path))?;
            let new = read_for_scan(self.context, &roots.new.join(path))?;
            let fingerprint = |text| self.language.scan_fingerprint(path, text);
            let is_changed = files.is_deleted(path) || fingerprint(&old) != fingerprint(&new);
            if evidence.depth_in_version.is_some() || !is_changed || !self.is_production(path, &old)
            {
                continue;
            }

            let lost = TypeFlow::scan(self.context, &self.scope.diff, path)?.lost;
            let top_level = self.language.scan_identity(path, &old);
            for name in top_level.iter().chain(&lost) {
                let original = Original {
                    file,
                    evidence,
                    is_lost: lost.contains(name),
                };
                originals.entry(name.clone()).or_default().push(original);
            }
        }
        Ok(originals)
    }

    fn is_production(&self, file: &Path, text: &[u8]) -> bool {
        let checked = &self.scope.checked;
        let exclusions = self.context.exclusions();
        let namespace = self.language.scan_namespace(file, text);
        let inside = with_slashes(file.strip_prefix(checked).unwrap_or(file));
        !is_test_or_third_party(&inside, &namespace)
            && !exclusions.excludes_file(file, checked)
            && !exclusions.excludes_namespace(&namespace)
    }

    /// Returns the paths of all versions in the histories that contain one of `files`, and the configured baselines.
    fn versions_around(&self, top: &TreePath, files: &[&str]) -> Result<HashSet<PathBuf>> {
        let intent = |_: &Path| Some(Intent::Discovered);
        let histories = Series::around(self.context, top, files.iter().map(Path::new), intent);
        let mut versions = self.releases.clone();
        let (histories, errors): (Vec<_>, Vec<_>) = histories.into_iter().partition_result();
        unless_unfetched(top, errors.into_iter().try_for_each(Err))?;
        for (directory, history) in histories {
            versions.extend(history.paths_from(&directory));
        }
        Ok(versions)
    }
}

/// The changes that can reach an unchanged file through its imports.
struct ChangedImports<'a> {
    diff: &'a TreeDiff,
    index: Arc<FileIndex>,
    /// The paths under which the changed files can be imported.
    paths: HashSet<String>,
    /// A file outside the checked path is only compared through its importers, however indirect.
    has_unchecked_file: bool,
}

impl<'a> ChangedImports<'a> {
    fn find(context: &LoadContext<'_>, scope: &'a ChangeScope) -> Result<Self> {
        let ChangeScope { diff, checked } = scope;
        let files = diff.files.all().map(|(file, _)| file);
        let changed = files
            .filter(|file| Language::Protobuf.owns(file))
            .collect_vec();
        let mut paths = HashSet::default();
        // Moving a type breaks nobody, although a release without its imports then stops compiling.
        let flow = flow_in(context, scope)?;
        if flow.lost.is_empty() || !flow.gone().is_empty() {
            for file in &changed {
                paths.extend(trailing_paths(&with_slashes(file)).map(str::to_owned));
            }
        }
        Ok(Self {
            diff,
            index: diff.roots.new.tree.index(&diff.roots.new.path)?.files,
            paths,
            has_unchecked_file: changed.iter().any(|file| !file.starts_with(checked)),
        })
    }

    /// Whether a `copy` must stay checked. If `archive/` is a live service, excluding it would hide that the branch
    /// deletes a message that it imports. A complete Protobuf release must be excluded, because `-I` would give it
    /// today's imports in place of its own.
    fn may_affect(&self, copy: &Path, text: &[u8], original: &Original<'_>) -> bool {
        let is_in_release = |outer: &&Path| !Path::new(original.file).starts_with(outer);
        let is_affected = |import: &str| {
            let roots = copy.ancestors().take_while(is_in_release);
            let mut saved = roots.map(|root| root.join(import));
            match saved.find(|file| self.index.contains(&with_slashes(file))) {
                Some(file) => self.diff.files.contains(&file) && self.diff.differs(&file),
                None if self.paths.contains(import) => true,
                None => self.has_unchecked_file && self.index.matches(import).next().is_some(),
            }
        };
        let imports = || FileHeader::scan(text).imports.into_iter();
        !Language::Protobuf.owns(copy) || imports().any(|import| is_affected(&import.path))
    }
}

/// Whether the names of their directories suggest that `copy` was saved or generated from `source`.
pub fn is_named_like_copy(copy: &Path, source: &Path) -> bool {
    let evidence = |file| ReleaseEvidence::of(&with_slashes(file), &HashSet::default());
    evidence(copy).outweighs(evidence(source))
}

/// Ignores an error in a partial clone, which is expected to lack the files outside its sparse checkout.
/// Such a file stands in for nothing, and loading adds a note about it.
pub fn unless_unfetched<T: Default>(top: &TreePath, result: Result<T>) -> Result<T> {
    if result.is_err() && top.tree.explain_unfetched(&top.path, 1)?.is_some() {
        return Ok(T::default());
    }
    result
}

/// The evidence in a file's path that it is part of a release.
#[derive(Clone, Copy, Default, PartialEq, Eq)]
struct ReleaseEvidence {
    /// How far the file is below a version of a history, or a configured baseline: 1 for `history/v1/oven.proto`,
    /// and 0 for `history/v1.proto`, whose name says nothing about its source.
    depth_in_version: Option<usize>,
    /// How often the path has each of the [`RELEASE_DIRECTORIES`].
    counts: [usize; RELEASE_DIRECTORIES.len()],
}

impl ReleaseEvidence {
    fn of(path: &str, versions: &HashSet<PathBuf>) -> Self {
        let parts = path.split('/').collect_vec();
        let count = |name| parts.iter().filter(|part| **part == name).count();
        Self {
            depth_in_version: Path::new(path)
                .ancestors()
                .position(|outer| versions.contains(outer)),
            counts: RELEASE_DIRECTORIES.map(count),
        }
    }

    /// Whether this file is part of a release, and `source` is live. Names in both paths cancel out, so
    /// `proto/history/a.proto` is live beside `released/history/a.proto` and `history/v1/history/a.proto`.
    fn outweighs(self, source: Self) -> bool {
        let is_live = zip(source.counts, self.counts).all(|(theirs, ours)| theirs <= ours);
        is_live && (self.depth_in_version.is_some() || self.counts != source.counts)
    }
}

/// The old definition of a type, in a file that the branch deletes or edits.
struct Original<'a> {
    file: &'a str,
    evidence: ReleaseEvidence,
    /// Whether the file no longer has the type.
    is_lost: bool,
}

impl Original<'_> {
    /// Whether this definition is live, and the one in the unchanged `file` is part of a release.
    fn is_saved_as(&self, file: &str, copy: ReleaseEvidence) -> bool {
        // An edit to `cart/cart.proto` must not exclude `api/v2/oven.proto` because both have an `Empty`.
        copy.outweighs(self.evidence) && (self.is_lost || self.may_be_source_of(file, copy))
    }

    /// Whether all signs agree that `file` is a release: a version, the name of a directory, and its own name, as
    /// with `releases/v2/oven.proto` for `oven.proto`. No live service is called `released`, so that needs no version.
    fn is_released_as(&self, file: &str, copy: ReleaseEvidence) -> bool {
        let is_release = |(directory, next): (&str, &str)| {
            matches!(directory, "backup" | "baseline" | "released")
                || (RELEASE_DIRECTORIES.contains(&directory)
                    && is_named_like_version(next.as_ref()))
        };
        let is_version =
            copy.depth_in_version.is_some() || file.split('/').tuple_windows().any(is_release);
        is_version && copy.counts != self.evidence.counts && self.may_be_source_of(file, copy)
    }

    fn may_be_source_of(&self, file: &str, copy: ReleaseEvidence) -> bool {
        copy.depth_in_version == Some(0) || file_name(self.file) == file_name(file)
    }
}
