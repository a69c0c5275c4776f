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
        let copies = parallel::map(candidates, FILES_PER_TASK, |(file, place)| {
            let path = Path::new(&file);
            let names = self
                .language
                .scan_movable_names(path, &read_for_scan(self.context, &top.join(path))?);
            let mut sources = names
                .iter()
                .filter_map(|name| originals.get(name))
                .flatten();
            let is_copy = sources.any(|source| place.holds_releases_of(source));
            let is_saved = is_copy && !(diff.files.contains(path) && diff.differs(path));
            Ok(is_saved.then_some(file))
        });
        copies.into_iter().flatten_ok().collect()
    }

    /// Returns the files in histories and release directories. A symlink such as `latest` is judged by its
    /// target.
    fn candidates(&self) -> Result<Vec<(String, Place)>> {
        let ChangeScope { diff, checked } = self.scope;
        let top = &diff.roots.new;
        let index = top.tree.index(&top.path)?.files;
        let mut files = index.below("");
        // Only Avro matches types with unchanged files outside the checked path.
        files.retain(|file| {
            self.language.owns(file.name)
                && (self.language == Language::Avro || Path::new(file.name).starts_with(checked))
        });
        files.retain(|file| {
            !self
                .context
                .exclusions()
                .excludes_file(file.name.as_ref(), checked)
        });

        // Finding every history means looking into each `v1/` of a large repository. If all types stay in
        // their files, no copy can stand in for one, so only files with the same name are worth that.
        let may_lose_types = self.may_lose_types()?;
        let names: HashSet<_> = self.changed.iter().map(|file| file_name(file)).collect();
        let paths = files.iter().map(|file| file.path);
        let searched = paths.filter(|path| may_lose_types || names.contains(file_name(path)));
        let versions = self.versions_around(&top.for_reading(files.len())?, searched)?;

        let places = files
            .iter()
            .map(|file| (file.name, Place::of(file.path, &versions)));
        let stored = places.filter(|(_, place)| *place != Place::default());
        Ok(stored
            .map(|(file, place)| (file.to_owned(), place))
            .collect())
    }

    fn may_lose_types(&self) -> Result<bool> {
        if self.changed.len() > MANY_CHANGES {
            return Ok(true);
        }
        for file in &self.changed {
            if !self.lost_names(file.as_ref())?.is_empty() {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Maps the names in the changed production files to the places of those files.
    ///
    /// A nested Avro type only counts if its file lost it. Otherwise, a header that all records contain would
    /// make them copies of each other.
    fn originals(&self) -> Result<HashMap<String, HashSet<Place>>> {
        let diff = &self.scope.diff;
        let mut changed = self.changed.iter().map(String::as_str).collect_vec();
        changed.retain(|file| diff.files.is_deleted(file.as_ref()) || diff.differs(file.as_ref()));
        let versions = self.versions_around(&diff.roots.old, changed.iter().copied())?;

        let mut originals: HashMap<_, HashSet<_>> = HashMap::default();
        for file in changed {
            let path = Path::new(file);
            let place = Place::of(file, &versions);
            let text = read_for_scan(self.context, &diff.roots.old.join(path))?;
            if place.is_in_history || !self.is_production(path, &text) {
                continue;
            }
            let top_level = self.language.scan_type_names(path, &text);
            for name in top_level.into_iter().chain(self.lost_names(path)?) {
                originals.entry(name).or_default().insert(place);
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
    fn versions_around<'f>(
        &self,
        top: &TreePath,
        files: impl Iterator<Item = &'f str>,
    ) -> Result<HashSet<PathBuf>> {
        let intent = |_: &Path| Some(Intent::Discovered);
        let histories = Series::around(self.context, top, files.map(Path::new), intent)?;
        Ok(histories
            .iter()
            .flat_map(|(directory, history)| history.paths_from(directory))
            .collect())
    }
}

/// The evidence in a file's path that it is part of a release.
#[derive(Clone, Copy, Default, PartialEq, Eq, Hash)]
struct Place {
    is_in_history: bool,
    /// How often the path has each of the [`RELEASE_DIRECTORIES`].
    counts: [usize; RELEASE_DIRECTORIES.len()],
}

impl Place {
    fn of(path: &str, versions: &HashSet<PathBuf>) -> Self {
        let mut counts = [0; RELEASE_DIRECTORIES.len()];
        for part in path.split('/') {
            if let Some(index) = RELEASE_DIRECTORIES.iter().position(|name| *name == part) {
                counts[index] += 1;
            }
        }
        Self {
            is_in_history: !versions.is_empty() && is_within(path.as_ref(), versions),
            counts,
        }
    }

    /// Whether a file here is saved, and one at `source` is live. Names in both paths cancel out, so
    /// `proto/history/a.proto` is live beside `released/history/a.proto` and `history/v1/history/a.proto`.
    fn holds_releases_of(&self, source: &Self) -> bool {
        let mut counts = source.counts.iter().zip(&self.counts);
        let is_source_live = counts.all(|(in_source, here)| in_source <= here);
        is_source_live && (self.is_in_history || self.counts != source.counts)
    }
}
