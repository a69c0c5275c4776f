//! Finds the saved releases that would stand in for the sources that a branch changes.
//!
//! If a branch deletes `proto/oven.proto`, then `history/v1/oven.proto` still declares its service, and the
//! deletion looks like the removal of a duplicate. But no program is built from a saved release, so the
//! comparison with git lets no type live on in such a [`SavedCopy`].
//!
//! The [inventory](super::inventory) says which files are such copies. That can be wrong, because a live service can be
//! called `history`. So a copy is still checked if the branch may affect it, and a [`Rival`] assumes that the copies in
//! ordinary directories are stale.

use std::cell::LazyCell;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::git::moves::{TypeFlow, is_saved_from, movable_names, read_for_scan, unless_unfetched};
use super::git::renames::MAX_NAMESAKES;
use super::inventory::layout::is_named_like_version;
use super::inventory::{SavedAs, SavedCopies, role_by_name};
use super::job::{ChangeScope, Job, PlannedVersion, Rival, VersionRole};
use crate::compiler::{FileHeader, import_root};
use crate::history::{Notes, Premise};
use crate::lang::{Language, is_schema};
use crate::model::{
    OldNew, Result, SavedCopy, file_name, further_copy_directories, is_in_release,
    is_named_like_copy, with_slashes,
};
use crate::source::context::LoadContext;
use crate::vfs::{Child, FileChange, FileIndex, TreeDiff, TreePath, path_below, trailing_paths};
use crate::{parallel, wording};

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
    let (regular, others): (Vec<_>, Vec<_>) =
        changed.partition(|file| index.files().binary_search(file).is_ok());

    // A symlink such as `latest` only repeated its target, so deleting it removes nothing, unless it was replaced.
    let mut copies = Vec::new();
    if !files
        .all()
        .any(|(file, change)| change == FileChange::Added && is_schema(file))
    {
        let is_deleted_link = |file: &Path| files.is_deleted(file) && !files.is_mirrored(file);
        let links = others
            .into_iter()
            .filter(|file| is_deleted_link(file.as_ref()));
        copies.extend(links.map(|file| (file, Some(SavedCopy::Checked))));
    }
    let regular = regular.into_iter();
    for (language, changed) in regular.into_group_map_by(|file| Language::of(file.as_ref())) {
        if let Some(language) = language {
            let search = CopySearch {
                context,
                scope,
                language,
                changed,
                move_candidates,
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
}

impl CopySearch<'_> {
    fn run(&self) -> Result<Vec<FoundCopy>> {
        let diff = &self.scope.diff;
        let mut places = SavedCopies::new(self.context, &diff.roots);
        let candidates = self.candidates(&mut places)?;
        // Without evidence in its path, a file can only be taken for the copy of a type that was lost.
        let is_marked = |file: &String| places.is_marked(file.as_ref());
        if candidates.is_empty() || !(candidates.iter().any(is_marked) || self.loses_type()?) {
            return Ok(Vec::new());
        }
        let sources = self.sources()?;
        if sources.is_empty() {
            return Ok(Vec::new());
        }

        let imports = ChangedImports::find(self.context, self.scope)?;
        let top = diff.roots.new.for_reading(candidates.len())?;
        let copies = parallel::map(candidates, FILES_PER_TASK, |file| {
            let path = Path::new(&file);
            let text = unless_unfetched(&top, read_for_scan(self.context, &top.join(path)))?;
            let names = self.language.scan_movable_names(path, &text);
            let is_changed = diff.files.contains(path) && diff.differs(path);

            let related = names.iter().filter_map(|name| sources.get(name));
            let mut may_be_stale = false;
            // The types of one file all get the same answer.
            for source in related
                .flatten()
                .unique_by(|source| (source.file, source.is_lost))
            {
                let is_copy = match places.why_saved(path, source.file) {
                    Some(saved) if is_changed => {
                        self.is_saved_anew(source, path, &saved, &names)?
                    }
                    Some(saved) => source.is_lost || source.is_named_like(path, &saved),
                    None => false,
                };
                if is_copy || self.is_export(source, path)? {
                    let is_certain = source.is_released_as(path, &places);
                    if !is_changed && (is_certain || !imports.may_affect(path, &text, source)) {
                        return Ok(Some((file, Some(SavedCopy::Excluded))));
                    }
                    return Ok(Some((file, Some(SavedCopy::Checked))));
                }
                may_be_stale |= source.is_lost && !is_changed;
            }
            Ok(may_be_stale.then_some((file, None)))
        });
        copies.into_iter().flatten_ok().collect()
    }

    /// Returns the deleted files that were saved from a source which remains. Deleting those removes nothing, although a stale
    /// `dist/oven.proto` can have a service that `proto/oven.proto` dropped long ago.
    fn deleted_copies(&self, old_files: &FileIndex) -> Result<Vec<FoundCopy>> {
        let diff = &self.scope.diff;
        let places = SavedCopies::new(self.context, &diff.roots);
        let gained = LazyCell::new(|| flow_in(self.context, self.scope).map(|flow| flow.gained));
        let mut copies = Vec::new();
        for copy in self
            .changed
            .iter()
            .map(Path::new)
            .filter(|file| diff.files.is_deleted(file))
        {
            let name = Child::name_of(copy);
            for source in old_files.matches(&name).take(MAX_NAMESAKES).map(Path::new) {
                if diff.files.is_deleted(source)
                    || places.why_saved(copy, source).is_none()
                    || role_by_name(self.context, self.scope, source).is_some()
                {
                    continue;
                }
                let is_named_so = is_named_like_copy(copy, source);
                let [saved, source] = [copy, source].map(|file| diff.roots.old.join(file));
                let saved_names = movable_names(self.context, &saved)?;
                let names = movable_names(self.context, &source)?;
                let state = if saved_names.is_subset(&names) {
                    // It can be a live file in `services/history/` that moves, so its types must not appear elsewhere.
                    let has_moved =
                        !saved_names.is_disjoint(gained.as_ref().map_err(Clone::clone)?);
                    (!has_moved).then_some(SavedCopy::Checked)
                } else {
                    let is_stale = is_named_so
                        && !saved_names.is_disjoint(&names)
                        && is_saved_from(self.context, &saved, &source)?;
                    is_stale.then_some(SavedCopy::Excluded)
                };
                if state.is_some() {
                    copies.push((with_slashes(copy), state));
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
    fn candidates(&self, places: &mut SavedCopies) -> Result<Vec<String>> {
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
        let searched = searched.into_iter().map(Path::new);
        places.find_histories(self.context, &top.for_reading(files.len())?, searched)?;

        files.retain(|file| {
            places.is_marked(file.path.as_ref()) || exported_names.contains(file_name(file.name))
        });
        Ok(files.iter().map(|file| file.name.to_owned()).collect())
    }

    /// Whether an added or edited `file` that declares `names` is the copy that it looks like. That takes more evidence,
    /// because the branch may really move the type there.
    fn is_saved_anew(
        &self,
        source: &SourceType<'_>,
        file: &Path,
        saved: &SavedAs,
        names: &[String],
    ) -> Result<bool> {
        let is_named_alike = *saved == SavedAs::Unbuilt || source.is_named_like(file, saved);
        if !source.is_lost || !is_named_alike {
            return Ok(false);
        }
        let old = &self.scope.diff.roots.old;
        match saved {
            SavedAs::Baseline { .. } | SavedAs::Unbuilt => Ok(true),
            // A team can turn its sources into a new history, or add a type to its next `history/v3.proto`.
            SavedAs::Version { depth } => {
                let history = file.ancestors().nth(depth + 1);
                let known = movable_names(self.context, &old.join(source.file))?;
                let is_copy = *depth > 0 || names.iter().all(|name| known.contains(name));
                Ok(is_copy && old.join(history.unwrap_or(Path::new(""))).exists()?)
            }
            // `export/api.proto` is the natural place of an `ExportService`, and of a file from `export-service/`.
            SavedAs::Directory(_) => {
                let names = names.join(" ").to_lowercase();
                let path = with_slashes(source.file);
                let is_own_name = |directory: &&str| {
                    let mut words = path.split(|c: char| !c.is_alphabetic());
                    names.contains(directory)
                        || (words.contains(directory) && !path.split('/').contains(directory))
                };
                let directories = further_copy_directories(file, source.file).unwrap_or_default();
                Ok(!directories.iter().all(is_own_name))
            }
        }
    }

    /// Whether the branch adds `copy` as an export of the file that lost the type, whatever its directory is called.
    fn is_export(&self, lost: &SourceType<'_>, copy: &Path) -> Result<bool> {
        let TreeDiff { roots, files } = &self.scope.diff;
        let source = lost.file;
        if !lost.is_lost || source.file_name() != copy.file_name() || !files.is_added(copy) {
            return Ok(false);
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
    fn sources(&self) -> Result<HashMap<String, Vec<SourceType<'_>>>> {
        let TreeDiff { roots, files } = &self.scope.diff;
        let changed = || self.changed.iter().map(Path::new);
        let mut places = SavedCopies::new(self.context, roots);
        places.find_histories(self.context, &roots.old, changed())?;

        let mut sources: HashMap<_, Vec<_>> = HashMap::default();
        for file in changed() {
            let old = read_for_scan(self.context, &roots.old.join(file))?;
            let new = read_for_scan(self.context, &roots.new.join(file))?;
            let fingerprint = |text| self.language.scan_fingerprint(file, text);
            let is_changed = files.is_deleted(file) || fingerprint(&old) != fingerprint(&new);
            if places.depth_in_version(file).is_some()
                || !is_changed
                || role_by_name(self.context, self.scope, file).is_some()
            {
                continue;
            }

            let lost = TypeFlow::scan(self.context, &self.scope.diff, file)?.lost;
            let top_level = self.language.scan_identity(file, &old);
            for name in top_level.iter().chain(&lost) {
                let is_lost = lost.contains(name);
                let source = SourceType { file, is_lost };
                sources.entry(name.clone()).or_default().push(source);
            }
        }
        Ok(sources)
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
    fn may_affect(&self, copy: &Path, text: &[u8], source: &SourceType<'_>) -> bool {
        let is_in_copy = |outer: &&Path| !source.file.starts_with(outer);
        let is_affected = |import: &str| {
            let roots = copy.ancestors().take_while(is_in_copy);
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

/// The old definition of a type, in a live file that the branch deletes or edits.
struct SourceType<'a> {
    file: &'a Path,
    /// Whether the file no longer has the type.
    is_lost: bool,
}

impl SourceType<'_> {
    /// Whether `copy` has the name of this file, or is named after its version. An edit to `cart/cart.proto` must not exclude
    /// `api/v2/oven.proto` because both have an `Empty`. A file that buf does not build may be built by something else.
    fn is_named_like(&self, copy: &Path, saved: &SavedAs) -> bool {
        match saved {
            SavedAs::Unbuilt => false,
            SavedAs::Version { depth: 0 } | SavedAs::Baseline { depth: 0 } => true,
            _ => self.file.file_name() == copy.file_name(),
        }
    }

    /// Whether all signs agree that `copy` is a release: a version, the name of a directory, and its own name, as
    /// with `releases/v2/oven.proto` for `oven.proto`.
    fn is_released_as(&self, copy: &Path, places: &SavedCopies) -> bool {
        let Some(saved) = places.why_saved(copy, self.file) else {
            return false;
        };
        let has_version =
            matches!(saved, SavedAs::Version { .. }) || is_in_release(copy, is_named_like_version);
        matches!(saved, SavedAs::Baseline { .. })
            || (has_version
                && is_named_like_copy(copy, self.file)
                && self.is_named_like(copy, &saved))
    }
}
