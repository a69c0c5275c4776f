//! Gives a saved version the imports that it had when it was saved.
//!
//! If `history/v1.proto` was saved without `units/heat.proto`, it would import today's file. Both versions would
//! then read the same text, and no comparison could find a break in it. Git still has the old text, so such a
//! version is loaded again, as an [overlay](crate::vfs::FileTree::with_overlay) on the commit that saved it.

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::BTreeSet;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::save_commits::{SaveCommits, Saved};
use crate::history::{History, LoadedVersion};
use crate::lang::{Choice, Import, Language, Resolution};
use crate::model::rules::not_compared;
use crate::model::{
    Cause, FileViolation, Result, is_downloaded, is_for_tests, is_test_or_third_party,
    shared_parts, with_slashes,
};
use crate::source::context::LoadContext;
use crate::source::plan::{
    Intent, Job, SavedVersion, Series, VersionSource, is_named_like_version,
};
use crate::vfs::{Snapshot, TrackedPath, TreePath, absolute_path, origin_of, relative_to_here};
use crate::wording;

/// Where a version from outside the repository goes in an overlay. Git has no such path.
const OUTSIDE: &str = ".git-outside";

/// A saved version that lacks some of its imports.
struct Borrower<'j> {
    saved: SavedVersion<'j>,
    /// The imports that lead out of the version, or nowhere, when it is loaded as it stands.
    borrowed: Vec<Resolution>,
    /// The commits to take them from, best first. The next one is tried if the version does not compile.
    commits: Vec<Snapshot>,
}

/// Replaces `history`, which is `job` as it stands, if one of its saved `versions` has read an import that changed
/// since. `load` loads a job with the given files preferred in guesses.
pub(super) fn restore(
    context: &LoadContext<'_>,
    save_commits: &SaveCommits<'_>,
    job: &Job,
    versions: Vec<SavedVersion<'_>>,
    history: &mut History,
    load: impl Fn(&Job, Vec<PathBuf>) -> History,
) -> Result<()> {
    let mut borrowers = Vec::new();
    let mut gaps = Vec::new();
    for saved in versions {
        let resolutions = loaded(&saved, history).map(LoadedVersion::resolutions);
        let mut borrower = Borrower {
            borrowed: leading_out_of(&saved.location, resolutions.unwrap_or_default()),
            saved,
            commits: Vec::new(),
        };
        if borrower.borrowed.is_empty() {
            continue;
        }
        gaps.extend(borrower.find_commits(context, save_commits, job, history)?);
        borrowers.push(borrower);
    }

    borrowers.retain(|borrower| !borrower.commits.is_empty());
    // An export's own copy of a sibling module comes before the file in the repository.
    let outside = borrowers
        .first()
        .map(|borrower| borrower.commits[0].repository.directory().join(OUTSIDE));
    let preferred = outside
        .into_iter()
        .chain(files_of_proposed(job, history, &borrowers))
        .collect_vec();
    while !borrowers.is_empty() {
        let mut restored = load(
            &with_overlays(context, job, &borrowers, &preferred)?,
            preferred.clone(),
        );
        let mut has_failed = false;
        for borrower in &mut borrowers {
            if borrower.compiles_worse(&restored, history) {
                borrower.commits.remove(0);
                has_failed = true;
            }
        }
        if !has_failed {
            for borrower in &borrowers {
                borrower.describe(&mut restored);
            }
            *history = restored;
            break;
        }
        borrowers.retain(|borrower| !borrower.commits.is_empty());
    }
    history.notes.violations.extend(gaps);
    Ok(())
}

/// Returns the `job` with other imports, if a version in `history` has read a file of another version of its series,
/// although the sources have that file too. For `history/v2/`, the copy in `history/v1/` is the nearest, but would hide
/// every break since `v1`.
pub(super) fn redirect_to_sources(
    context: &LoadContext<'_>,
    job: &Job,
    history: &History,
) -> Option<Job> {
    let mut redirected = None;
    for (index, planned) in job.versions.iter().enumerate() {
        let mut versions = history.versions.iter();
        if let Some(place) = planned.source.place()
            && place.path.ancestors().any(is_named_like_version)
            && let Some(loaded) = versions.find(|loaded| loaded.version == planned.version)
            && let sources @ [_, ..] = &sources_behind_versions(context, place, loaded)[..]
        {
            let job = redirected.get_or_insert_with(|| job.clone());
            job.versions[index].preferred_imports = sources.to_vec();
        }
    }
    redirected
}

/// Returns the matches outside the series, nearest first, for each import that the version at `place` took from another one.
fn sources_behind_versions(
    context: &LoadContext<'_>,
    place: &TreePath,
    loaded: &LoadedVersion,
) -> Vec<PathBuf> {
    let location = place.location();
    let versions = LazyCell::new(|| versions_around(context, place).unwrap_or_default());
    let version_of = |file: &Path| versions.iter().find(|version| file.starts_with(version));

    let mut sources = Vec::new();
    for Resolution { file, choice, .. } in leading_out_of(&location, loaded.resolutions()) {
        if let (Some(file), Choice::Guessed(matches)) = (file, choice)
            && may_be_in_other_version(&file, &location)
            && version_of(&file).is_some_and(|version| !location.starts_with(version))
        {
            sources.extend(
                matches
                    .iter()
                    .filter(|file| version_of(file).is_none())
                    .cloned(),
            );
        }
    }
    sources.retain(|file| !is_for_tests(relative_to_here(file)));
    sources.sort_by_key(|file| (Reverse(shared_parts(file, &location)), file.iter().count()));
    sources
}

/// Returns the locations of all versions in the series that `place` is in. One that cannot be listed is reported by the
/// planner, if the check needs it.
fn versions_around(context: &LoadContext<'_>, place: &TreePath) -> Option<Vec<PathBuf>> {
    let tracked = place.tree.track(&place.path).ok().flatten()?;
    let files = [&*tracked.path].into_iter();
    let around = Series::around(context, &tracked.top(), files, |_| Some(Intent::Discovered));
    let entries = around
        .into_iter()
        .flatten()
        .flat_map(|(_, series)| series.entries);
    Some(entries.map(|entry| entry.place.location()).collect())
}

/// Whether `file` is below a directory that has a version around `location`. Most imports lead elsewhere, which saves
/// reading the series for each of its versions.
fn may_be_in_other_version(file: &Path, location: &Path) -> bool {
    let versions = location
        .ancestors()
        .filter(|path| is_named_like_version(path));
    let mut directories = versions.filter_map(Path::parent);
    directories.any(|directory| file.starts_with(directory))
}

fn loaded<'h>(saved: &SavedVersion<'_>, history: &'h History) -> Option<&'h LoadedVersion> {
    let mut versions = history.versions.iter();
    versions.find(|loaded| loaded.version == saved.planned.version)
}

/// Returns those of the `resolutions` of the version at `location` that lead out of it, and those of the files that
/// they lead to.
fn leading_out_of(location: &Path, mut resolutions: Vec<Resolution>) -> Vec<Resolution> {
    let is_own = |file: &Path| file.starts_with(location);
    resolutions.retain(|resolution| !resolution.file.as_deref().is_some_and(is_own));

    // A comparison of directories also resolves the imports of files that only the other version uses.
    if !resolutions
        .iter()
        .any(|resolution| is_own(&resolution.importer))
    {
        resolutions.clear();
    }
    resolutions
}

/// Returns the files that the proposed sources have for the borrowed imports. From `versions/v1.proto`, a backup can
/// be nearer than the file that the sources in `proto/` have always used.
///
/// If they have two files for one import, each importer keeps its own.
fn files_of_proposed(job: &Job, history: &History, borrowers: &[Borrower<'_>]) -> Vec<PathBuf> {
    let borrowed = borrowers.iter().flat_map(|borrower| &borrower.borrowed);
    let imports: HashSet<_> = borrowed.map(|resolution| &resolution.import).collect();
    let (Some(last), Some(_), false) =
        (history.versions.last(), job.proposed(), imports.is_empty())
    else {
        return Vec::new();
    };

    let resolutions = last.resolutions().into_iter();
    let shared = resolutions.filter(|resolution| imports.contains(&resolution.import));
    let by_import = shared
        .filter_map(|resolution| Some((resolution.import, resolution.file?)))
        .into_group_map();
    let files = by_import
        .into_values()
        .filter_map(|files| files.into_iter().all_equal_value().ok());
    files.sorted().dedup().collect()
}

fn with_overlays(
    context: &LoadContext<'_>,
    job: &Job,
    borrowers: &[Borrower<'_>],
    imported: &[PathBuf],
) -> Result<Job> {
    let mut job = job.clone();
    for Borrower { saved, commits, .. } in borrowers {
        let commit = &commits[0];
        let inside = commit.repository.path_from_top(&saved.location);
        let files = saved.files.clone();
        let top = inside.clone().unwrap_or_else(|| OUTSIDE.into());
        let in_overlay = |location: &Path| match location.strip_prefix(&saved.location) {
            Ok(rest) => Some(top.iter().chain(rest).collect()),
            Err(_) => commit.repository.path_from_top(location),
        };
        let tree = context.workspace().snapshot(commit);
        let tree = match inside {
            Some(_) => tree.with_overlay(top.clone(), files)?,
            None => {
                tree.with_partly_listed_overlay(top.clone(), files, &saved.counterparts(imported))?
            }
        };

        let planned = &mut job.versions[saved.index];
        if let VersionSource::File(place) | VersionSource::Directory(place) = &mut planned.source {
            let root = planned.root.take().and_then(|mut root| {
                root.path = in_overlay(&place.tree.location(&root.path))?;
                Some(root)
            });
            planned.root = root;
            *place = tree.at(in_overlay(&place.location()).unwrap_or_default());
        }
    }
    Ok(job)
}

impl Borrower<'_> {
    /// Sets the commits, unless today's imports are as good. Returns a violation if git cannot tell.
    fn find_commits(
        &mut self,
        context: &LoadContext<'_>,
        save_commits: &SaveCommits<'_>,
        job: &Job,
        history: &History,
    ) -> Result<Option<FileViolation>> {
        let last = job.versions.last().and_then(|last| last.source.place());
        let project = last
            .map(|place| place.tree.track(&place.path))
            .transpose()?;
        let Some(project) = project
            .flatten()
            .filter(|project| project.tree.is_disk_or_index())
        else {
            return self.without_repository(context, job, history);
        };

        // A library outside the repository, or one that git ignores, has no history and serves both sides.
        let files = project.index()?.files;
        let repository = &project.repository;
        let is_tracked = |file: &Path| {
            let path = repository.path_from_top(file);
            path.is_some_and(|path| files.contains(&with_slashes(&path)))
        };
        let inside = repository.path_from_top(&self.saved.location);
        self.borrowed
            .retain(|resolution| resolution.file.as_deref().is_none_or(is_tracked));
        if self.borrowed.is_empty() {
            return Ok(None);
        }

        let saved = match inside {
            Some(path) => save_commits.find(&TrackedPath {
                path,
                ..project.clone()
            })?,
            None => Saved::OnBranch,
        };
        match saved {
            Saved::In(commit) => self.commits.push(commit),
            // The version that is being added uses today's files.
            Saved::OnBranch if self.saved.index + 1 == job.versions.len() => return Ok(None),
            Saved::OnBranch => {}
            Saved::Unknown(incomplete) => {
                let cause = "this shallow clone cannot show how they were then";
                return Ok(self.gap(context, cause, incomplete.help(), |_| true));
            }
        }
        self.add_baseline_commit(context, &project)
    }

    /// Adds the commit whose imports an uncommitted version reads. Then drops all commits if today's imports are as good.
    fn add_baseline_commit(
        &mut self,
        context: &LoadContext<'_>,
        project: &TrackedPath,
    ) -> Result<Option<FileViolation>> {
        self.commits.extend(project.branch_start_if_known()?);
        self.commits.dedup();
        if self.commits.is_empty() {
            if context.inputs.environment.is_ci() {
                let cause = "this build has no baseline commit to show how they were then";
                let help = "fetch the default branch, or add these imports to that version as they were then";
                return Ok(self.gap(context, cause, help.to_owned(), |_| true));
            }
            self.commits
                .extend(project.repository.snapshot("HEAD").ok());
        }
        if let Some(commit) = self.commits.first()
            && !self.may_differ(&project.in_snapshot(commit), project)?
        {
            self.commits.clear();
        }
        Ok(None)
    }

    /// Whether the imports may lead to other texts in the `old` state of the repository than `today`.
    fn may_differ(&self, old: &TrackedPath, today: &TrackedPath) -> Result<bool> {
        for Resolution {
            import,
            file,
            choice,
            ..
        } in &self.borrowed
        {
            let path = file
                .as_ref()
                .and_then(|file| today.repository.path_from_top(file));
            let differs = match (path, import, choice) {
                (_, _, Choice::Guessed(matches)) if matches.len() > 1 => true,
                (Some(path), ..) => old.top().join(&path).differs_from(&today.top().join(&path)),
                (None, Import::Path(import), _) => old.index()?.files.find(import, "").is_some(),
                (None, Import::Type(_), _) => true,
            };
            if differs {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Gives each import that the version cannot find the file that the `proposed` one, at `place`, has for it.
    fn take_missing_from(
        &mut self,
        place: Option<&TreePath>,
        proposed: Option<&LoadedVersion>,
    ) -> Result<()> {
        let found = proposed.into_iter().flat_map(LoadedVersion::resolutions);
        let found: HashMap<_, _> = found
            .filter_map(|resolution| Some((resolution.import, resolution.file?)))
            .collect();
        // An import that stays among the version's own files has no resolution.
        let index = match place {
            Some(place) if place.is_dir()? => Some(place.tree.index(&place.path)?),
            _ => None,
        };
        for Resolution { import, file, .. } in &mut self.borrowed {
            let own_file = || {
                let index = index.as_ref()?;
                let path = index.files.matches(&import.to_string()).next()?;
                Some(index.top.join(path).location())
            };
            *file = file
                .take()
                .or_else(|| found.get(import).cloned())
                .or_else(own_file);
        }
        Ok(())
    }

    /// Gives each Avro type that no version defines the file in `directory` that does, unless that is in the `history`.
    /// Returns whether it has found one.
    fn find_missing_types(
        &mut self,
        context: &LoadContext<'_>,
        directory: &Path,
        history: &Path,
    ) -> Result<bool> {
        let mut missing: HashMap<&str, Vec<_>> = HashMap::default();
        for Resolution { import, file, .. } in &mut self.borrowed {
            if let (Import::Type(name), None) = (&*import, &file) {
                missing.entry(name).or_default().push(file);
            }
        }
        let count = missing.len();
        if count == 0 {
            return Ok(false);
        }

        let disk = context.workspace().disk();
        for listed in disk.files_below(directory)? {
            let path = directory.join(&listed.name);
            if is_downloaded(&listed.name)
                || path.starts_with(history)
                || !Language::Avro.owns(&path)
            {
                continue;
            }
            let text = disk
                .read(&path, context.inputs.max_size)
                .unwrap_or_default();
            for name in Language::Avro.scan_type_names(&path, &text) {
                for file in missing.remove(&*name).into_iter().flatten() {
                    *file = Some(path.clone());
                }
            }
        }
        Ok(missing.len() < count)
    }

    /// Reports a version in a history that shares one of the project's files with the proposed sources. Versions
    /// can share a file in their own directory on purpose, and two directories are compared as the user names them.
    fn without_repository(
        &mut self,
        context: &LoadContext<'_>,
        job: &Job,
        loaded: &History,
    ) -> Result<Option<FileViolation>> {
        let place = job.proposed().and_then(|proposed| proposed.source.place());
        let project = absolute_path(&context.inputs.project_directory);
        let history = self.saved.location.parent().map(Path::to_owned);
        let (Some(project), Some(history)) = (project, history) else {
            return Ok(None);
        };
        if !self.saved.is_in_history || job.proposed().is_none() {
            return Ok(None);
        }
        self.take_missing_from(place, loaded.versions.last())?;
        // In `check orders --against history`, a type of `common/` would pass as a library's.
        let proposed = place.map(TreePath::location).unwrap_or_default();
        let around = proposed
            .ancestors()
            .find(|outer| history.starts_with(outer));
        let has_unread_types = match around.filter(|around| around.starts_with(&project)) {
            Some(around) => self.find_missing_types(context, around, &history)?,
            None => false,
        };

        let is_live = |file: &Path| file.starts_with(&project) && !file.starts_with(&history);
        let cause = "there is no repository to show how they were then";
        let mut help = format!(
            "move each version in `{}` to a directory of its own, and add these imports there as they were then",
            origin_of(&history)
        );
        if has_unread_types {
            help += ", and pass today's directory with `-I DIR`";
        }
        Ok(self.gap(context, cause, help, is_live))
    }

    /// Reports the borrowed files that match `filter`, apart from those that the user would not have checked.
    fn gap(
        &self,
        context: &LoadContext<'_>,
        cause: &str,
        help: String,
        filter: impl Fn(&Path) -> bool,
    ) -> Option<FileViolation> {
        let is_checked = |file: &Path| {
            let path = relative_to_here(file);
            let text = context
                .workspace()
                .disk()
                .read(file, context.inputs.max_size)
                .unwrap_or_default();
            let language = Language::of_schema(file);
            let namespace = language.scan_namespace(file, &text);
            !language.scan_type_names(file, &text).is_empty()
                && !namespace.starts_with("google.")
                && !is_test_or_third_party(&with_slashes(&path), &namespace)
                && !context.exclusions().excludes_file(&path, Path::new(""))
                && !context.exclusions().excludes_namespace(&namespace)
        };
        let mut imports = BTreeSet::new();
        for Resolution { import, file, .. } in &self.borrowed {
            if file
                .as_deref()
                .is_some_and(|file| filter(file) && is_checked(file))
            {
                imports.insert(import.to_string());
            }
        }
        if imports.is_empty() {
            return None;
        }

        let version = &self.saved.planned.version;
        let message = format!(
            "`{}` was saved without {}, and {cause}",
            version.origin.path(),
            wording::list(&imports)
        );
        let violation =
            not_compared::change(Cause::UnsavedImport, version.origin.path(), message, help);
        Some(violation.against(Some(Arc::clone(version))))
    }

    /// Whether the version lacks an import or has errors in `restored`, but not with `today`'s files. It then needs
    /// something that was committed after it.
    fn compiles_worse(&self, restored: &History, today: &History) -> bool {
        let (Some(restored), Some(today)) =
            (loaded(&self.saved, restored), loaded(&self.saved, today))
        else {
            return true;
        };
        let missing = |version: &LoadedVersion| -> BTreeSet<String> {
            let resolutions = version.resolutions().into_iter();
            let missing = resolutions.filter(|resolution| resolution.file.is_none());
            missing
                .map(|resolution| resolution.import.to_string())
                .collect()
        };
        (today.is_valid() && !restored.is_valid()) || !missing(restored).is_subset(&missing(today))
    }

    /// Names the commit in `history`, and keeps the version from passing for that commit in a search of git.
    fn describe(&self, history: &mut History) {
        let version = &self.saved.planned.version;
        let versions = history.versions.iter_mut();
        for loaded in versions.filter(|loaded| loaded.version == *version) {
            loaded.tree = Some(self.saved.files.tree.clone());
        }

        let commit = &self.commits[0];
        let outside = commit.repository.directory().join(OUTSIDE);
        // The overlay of a version from outside the repository is not at the version's own location.
        let top = match commit.repository.path_from_top(&self.saved.location) {
            Some(_) => &self.saved.location,
            None => &outside,
        };
        let resolutions = loaded(&self.saved, history).map(LoadedVersion::resolutions);
        let imports: BTreeSet<_> = leading_out_of(top, resolutions.unwrap_or_default())
            .into_iter()
            .filter(|resolution| resolution.file.is_some())
            .map(|resolution| resolution.import.to_string())
            .collect();
        if !imports.is_empty() {
            history.notes.diagnostics.note(format!(
                "`{}` was saved without some imports, so these were read from {}: {}",
                version.origin.path(),
                commit.name,
                wording::list(&imports)
            ));
        }
    }
}
