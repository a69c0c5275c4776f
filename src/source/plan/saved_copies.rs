//! Finds the saved releases that would stand in for the sources that a branch changes.
//!
//! If a branch deletes `proto/oven.proto`, then `history/v1/oven.proto` still declares its service, and the
//! deletion looks like the removal of a duplicate. But no program is built from a saved release, so the
//! comparison with git treats such a *saved copy* as excluded.
//!
//! The name of a directory is not enough evidence, because a live service can be called `history`. The file
//! must also be unchanged, and share a type with a live file that the branch deletes or edits.

use std::collections::BTreeSet;
use std::path::{Path, PathBuf};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::directories::layout::{Intent, Series, is_within};
use super::git::moves::{TypeFlow, read_for_scan};
use super::job::ChangeScope;
use crate::compiler::import_root;
use crate::lang::Language;
use crate::model::{Result, file_name, is_test_or_third_party, with_slashes};
use crate::parallel;
use crate::source::context::LoadContext;
use crate::vfs::{TreeDiff, TreePath, path_below};

/// Conventional names for directories of saved releases.
const RELEASE_DIRECTORIES: [&str; 7] = [
    "archive",
    "baseline",
    "history",
    "released",
    "releases",
    "snapshots",
    "versions",
];

/// The number of changed files above which it is cheaper to find all histories than to scan those files.
const MANY_CHANGES: usize = 100;

/// The number of files per parallel scan task.
const FILES_PER_TASK: usize = 32;

/// Returns the saved copies of the files in the checked path, in the `-I` directories and among the
/// `move_candidates`. All paths are relative to the repository.
///
/// A change elsewhere must not exclude a checked file: `check services/history` would miss a break in an
/// import of that service, just because the branch also edits a client's copy.
pub(super) fn find(
    context: &LoadContext<'_>,
    scope: &ChangeScope,
    move_candidates: &[PathBuf],
) -> Result<HashSet<String>> {
    let TreeDiff { roots, files } = &scope.diff;
    let import_paths = context.inputs.proto_paths.iter();
    let imported = import_paths.filter_map(|path| path_below(&roots.new.location(), path));
    let mut paths = move_candidates.to_vec();
    paths.extend(imported.chain([scope.checked.clone()]));

    // The baseline's regular files include neither added files nor symlinks.
    let index = roots.old.tree.index(&roots.old.path)?.files;
    let changed = paths.iter().flat_map(|path| files.below(path));
    let changed = changed.map(|(file, _)| with_slashes(file)).unique();
    let regular = changed.filter(|file| index.files().binary_search(file).is_ok());

    let mut copies = HashSet::default();
    for (language, changed) in regular.into_group_map_by(|file| Language::of(file.as_ref())) {
        if let Some(language) = language {
            let search = CopySearch {
                context,
                scope,
                language,
                changed,
            };
            copies.extend(search.run()?);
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
}

impl CopySearch<'_> {
    fn run(&self) -> Result<Vec<String>> {
        let diff = &self.scope.diff;
        let candidates = self.candidates()?;
        if candidates.is_empty() {
            return Ok(Vec::new());
        }
        let originals = self.originals()?;
        if originals.is_empty() {
            return Ok(Vec::new());
        }

        let top = diff.roots.new.for_reading(candidates.len())?;
        let copies = parallel::map(candidates, FILES_PER_TASK, |(file, evidence)| {
            let path = Path::new(&file);
            let text = unless_unfetched(&top, read_for_scan(self.context, &top.join(path)))?;
            let names = self.language.scan_movable_names(path, &text);
            let mut related = names
                .iter()
                .filter_map(|name| originals.get(name))
                .flatten();
            let is_copy = related.any(|original| original.is_saved_as(&file, evidence));
            let is_saved = is_copy && !(diff.files.contains(path) && diff.differs(path));
            Ok(is_saved.then_some(file))
        });
        copies.into_iter().flatten_ok().collect()
    }

    /// Returns the files in histories and release directories. A symlink such as `latest` is judged by its
    /// target.
    fn candidates(&self) -> Result<Vec<(String, ReleaseEvidence)>> {
        let ChangeScope { diff, checked } = self.scope;
        let top = &diff.roots.new;
        let index = top.tree.index(&top.path)?.files;
        let exclusions = self.context.exclusions();
        let mut files = index.below("");
        files.retain(|file| {
            let path = Path::new(file.name);
            // Only Avro matches types with unchanged files outside the checked path.
            let is_matched = self.language == Language::Avro || path.starts_with(checked);
            is_matched && self.language.owns(path) && !exclusions.excludes_file(path, checked)
        });

        let mut searched = files.iter().map(|file| file.path).collect_vec();
        if let Some(endings) = self.endings_of_copies()? {
            searched.retain(|path| endings.iter().any(|ending| path.ends_with(ending)));
        }
        let versions = self.versions_around(&top.for_reading(files.len())?, &searched)?;

        let mut candidates = Vec::new();
        for file in files {
            let evidence = ReleaseEvidence::of(file.path, &versions);
            if evidence.is_in_history || evidence.counts.iter().any(|&count| count > 0) {
                candidates.push((file.name.to_owned(), evidence));
            }
        }
        Ok(candidates)
    }

    /// Returns the paths under which the changed files are probably imported, or `None` if a file may have
    /// lost a type.
    ///
    /// Finding every history means looking into each `v1/` of a large repository. If all types stay in their
    /// files, no copy can stand in for one, so it is enough to find the histories that have these files.
    fn endings_of_copies(&self) -> Result<Option<Vec<&str>>> {
        if self.changed.len() > MANY_CHANGES {
            return Ok(None);
        }
        let mut endings = Vec::new();
        for file in &self.changed {
            if !self.lost_names(file.as_ref())?.is_empty() {
                return Ok(None);
            }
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
    fn originals(&self) -> Result<HashMap<String, HashSet<Original<'_>>>> {
        let TreeDiff { roots, files } = &self.scope.diff;
        let changed = self.changed.iter().map(String::as_str).collect_vec();
        let versions = self.versions_around(&roots.old, &changed)?;

        let mut originals: HashMap<_, HashSet<_>> = HashMap::default();
        for file in changed {
            let path = Path::new(file);
            let evidence = ReleaseEvidence::of(file, &versions);
            let old = read_for_scan(self.context, &roots.old.join(path))?;
            let new = read_for_scan(self.context, &roots.new.join(path))?;
            let fingerprint = |text| self.language.scan_fingerprint(path, text);
            let is_changed = files.is_deleted(path) || fingerprint(&old) != fingerprint(&new);
            if evidence.is_in_history || !is_changed || !self.is_production(path, &old) {
                continue;
            }

            let lost = self.lost_names(path)?;
            let top_level = self.language.scan_type_names(path, &old);
            for name in top_level.iter().chain(&lost) {
                let kept_in = (!lost.contains(name)).then(|| file_name(file));
                let original = Original { evidence, kept_in };
                originals.entry(name.clone()).or_default().insert(original);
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

    fn lost_names(&self, file: &Path) -> Result<BTreeSet<String>> {
        Ok(TypeFlow::scan(self.context, &self.scope.diff, file, self.language)?.lost)
    }

    /// Returns the paths of all versions in the histories that contain one of `files`.
    fn versions_around(&self, top: &TreePath, files: &[&str]) -> Result<HashSet<PathBuf>> {
        let intent = |_: &Path| Some(Intent::Discovered);
        let histories = Series::around(self.context, top, files.iter().map(Path::new), intent);
        let mut versions = HashSet::default();
        for (directory, history) in unless_unfetched(top, histories)? {
            versions.extend(history.paths_from(&directory));
        }
        Ok(versions)
    }
}

/// Ignores an error in a partial clone, which is expected to lack the files outside its sparse checkout.
/// Such a file stands in for nothing, and loading adds a note about it. If the error ends the search for
/// histories, only the [`RELEASE_DIRECTORIES`] are recognized.
fn unless_unfetched<T: Default>(top: &TreePath, result: Result<T>) -> Result<T> {
    if result.is_err() && top.tree.explain_unfetched(&top.path, 1)?.is_some() {
        return Ok(T::default());
    }
    result
}

/// The evidence in a file's path that it is part of a release.
#[derive(Clone, Copy, PartialEq, Eq, Hash)]
struct ReleaseEvidence {
    is_in_history: bool,
    /// How often the path has each of the [`RELEASE_DIRECTORIES`].
    counts: [usize; RELEASE_DIRECTORIES.len()],
}

impl ReleaseEvidence {
    fn of(path: &str, versions: &HashSet<PathBuf>) -> Self {
        let parts = path.split('/').collect_vec();
        let count = |name| parts.iter().filter(|part| **part == name).count();
        Self {
            is_in_history: !versions.is_empty() && is_within(path.as_ref(), versions),
            counts: RELEASE_DIRECTORIES.map(count),
        }
    }
}

/// The old definition of a type, in a file that the branch deletes or edits.
#[derive(PartialEq, Eq, Hash)]
struct Original<'a> {
    evidence: ReleaseEvidence,
    /// The name of the file, if it still has the type.
    kept_in: Option<&'a str>,
}

impl Original<'_> {
    /// Whether this definition is live, and the one in `file` is part of a release.
    fn is_saved_as(&self, file: &str, copy: ReleaseEvidence) -> bool {
        // Names in both paths cancel out, so `proto/history/a.proto` is live beside
        // `released/history/a.proto` and `history/v1/history/a.proto`.
        let mut counts = self.evidence.counts.iter().zip(&copy.counts);
        let is_live = counts.all(|(in_original, in_copy)| in_original <= in_copy);
        let is_in_release_directory = copy.counts != self.evidence.counts;

        // An edit to `cart/cart.proto` must not exclude `history/log.proto` because both have an `Empty`.
        let is_plausible = self.kept_in.is_none_or(|name| name == file_name(file));
        is_live && (copy.is_in_history || (is_in_release_directory && is_plausible))
    }
}
