//! Compares a new file with the other declarations of its types, where no history does.
//!
//! A later version can lack a number, lie far from the first one, or only hold the files that changed. It can as well be a
//! client's copy, or another service's `Request`. Nothing in the files tells these apart, so a break is undecided.

use std::cell::LazyCell;
use std::collections::BTreeSet;
use std::ffi::OsStr;
use std::path::{Path, PathBuf};

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use crate::history::{Evidence, FormerState};
use crate::lang::avro::is_json_avro;
use crate::lang::{Language, is_schema};
use crate::model::rules::not_compared;
use crate::model::{Cause, FileViolation, FullName, Result, is_named_like_copy};
use crate::source::context::LoadContext;
use crate::source::plan::git::moves::{TypeFlow, is_saved_from, read_for_scan};
use crate::source::plan::inventory::layout::{
    DeclaredTypes, VersionName, declaration_of, is_named_like_version, unversioned,
};
use crate::source::plan::inventory::{
    Declarations, Entry, Inventory, Kind, Role, role_by_name, title_of,
};
use crate::source::plan::job::{ChangeScope, Parts, PlannedVersion, Rival};
use crate::vfs::{FileChange, TreePath, VersionOrder};

/// How many differing declarations one file is compared with. Each of a hundred services can have its own `Request`.
const MAX_COMPARED: usize = 16;

/// Adds a rival for each other declaration that a new file may succeed, unless the `planned` comparisons cover the file.
pub(super) fn add(
    context: &LoadContext<'_>,
    inventory: &Inventory,
    planned: &mut Parts,
) -> Result<()> {
    let scope = &inventory.scope;
    let declarations = Declarations::below(context, &scope.diff.roots.old);
    let predecessors = predecessors_by_version(planned);
    let moved = LazyCell::new(|| scope.diff.moved_files(is_schema));
    for entry in inventory
        .entries
        .iter()
        .filter(|entry| may_be_version(entry))
    {
        if role_by_name(context, scope, &entry.path).is_some()
            || (is_in_new_place(scope, &entry.path)? && moved.contains(&*entry.path))
        {
            continue;
        }
        let place = scope.diff.roots.new.join(&entry.path);
        let new = NewFile {
            context,
            scope,
            file: Declarer::scan(context, &place, entry.path.clone())?,
            place,
        };
        if new.file.types.names.is_empty() {
            continue;
        }
        if let Some(predecessor) = new.predecessor_among(&predecessors)? {
            planned
                .rivals
                .extend(new.beside_history(&declarations, predecessor)?);
            continue;
        }

        let mut rivals = new.rivals(new.other_declarations(&declarations)?)?;
        if rivals.len() > MAX_COMPARED {
            planned.violations.push(too_many(entry, rivals.len()));
            rivals.truncate(MAX_COMPARED);
        }
        planned.rivals.extend(rivals);
    }
    Ok(())
}

/// A new descriptor set without a version was built from sources, or is the first of its kind.
fn may_be_version(
    Entry {
        path, change, kind, ..
    }: &Entry,
) -> bool {
    *change == FileChange::Added
        && (matches!(kind, Kind::Source(_)) || is_schema(path) || is_named_like_version(path))
}

/// Whether `file` is in a new directory that is no version. If it only moved there, it has no new neighbors to succeed.
fn is_in_new_place(scope: &ChangeScope, file: &Path) -> Result<bool> {
    let mut outermost = None;
    for directory in file.ancestors().skip(1) {
        if scope.diff.roots.old.join(directory).exists()? {
            break;
        }
        outermost = Some(directory);
    }
    Ok(outermost.is_some_and(|directory| !is_named_like_version(directory)))
}

/// Maps the location of each version that is compared as a whole to the versions that directly precede it.
fn predecessors_by_version(planned: &Parts) -> HashMap<PathBuf, Vec<TreePath>> {
    let mut predecessors: HashMap<_, Vec<_>> = HashMap::default();
    let rivals = planned.rivals.iter().map(|rival| &rival.job);
    for job in planned.jobs.iter().chain(rivals) {
        if let [.., old, new] = &job.versions[..]
            && let (Some(old), Some(new)) = (old.source.place(), new.source.place())
        {
            predecessors
                .entry(new.location())
                .or_default()
                .push(old.clone());
        }
    }
    predecessors
}

fn too_many(entry: &Entry, count: usize) -> FileViolation {
    let file = &entry.origin;
    let message = format!(
        "`{file}` has types that {count} other files declare differently, and was only compared with {MAX_COMPARED}"
    );
    not_compared::unclear_layout(Cause::Limit, file.path(), message).in_file(file)
}

/// A file with types.
struct Declarer {
    /// Relative to the roots of the diff.
    path: PathBuf,
    types: DeclaredTypes,
    /// The versions in the path, outermost first.
    versions: Vec<VersionOrder>,
    /// Equal for the files that only differ in those versions.
    history: HistoryKey,
}

#[derive(Clone, PartialEq, Eq, Hash)]
struct HistoryKey {
    /// The words of the path, or the history of a declared version.
    words: String,
    /// Where the path has versions, and which are dates. The year of `2024/order.avsc` is neither earlier nor later than the
    /// `v2` of `order_v2.avsc`.
    places: Vec<(usize, bool)>,
}

impl Declarer {
    fn scan(context: &LoadContext<'_>, place: &TreePath, path: PathBuf) -> Result<Self> {
        let types = DeclaredTypes::scan(context, place)?;
        // The `v1/` of the package `shop.v1` is in every copy.
        let is_package = |name: &OsStr| {
            types
                .namespaces()
                .any(|package| package.split('.').any(|part| name == part))
        };
        let names = path
            .iter()
            .enumerate()
            .filter(|(_, name)| !is_package(name));
        let names =
            names.filter_map(|(depth, name)| Some((depth, VersionName::of_path(name.as_ref())?)));
        let (mut versions, places) = names
            .map(|(depth, name)| (name.order(), (depth, name.is_dated())))
            .unzip();
        let mut history = HistoryKey {
            words: unversioned(&path),
            places,
        };
        if let Some((_, declared)) = declaration_of(context, place) {
            versions = vec![declared.order()];
            history = HistoryKey {
                words: format!("{}/{}", declared.directory.display(), declared.history),
                places: Vec::new(),
            };
        }
        Ok(Self {
            path,
            types,
            versions,
            history,
        })
    }
}

struct NewFile<'a> {
    context: &'a LoadContext<'a>,
    scope: &'a ChangeScope,
    place: TreePath,
    file: Declarer,
}

impl NewFile<'_> {
    /// Returns the version with one of its types that this file, or a directory around it, is already compared with.
    fn predecessor_among<'p>(
        &self,
        predecessors: &'p HashMap<PathBuf, Vec<TreePath>>,
    ) -> Result<Option<&'p TreePath>> {
        let location = self.place.location();
        for old in location
            .ancestors()
            .filter_map(|path| predecessors.get(path))
            .flatten()
        {
            if DeclaredTypes::scan(self.context, old)?.overlaps(&self.file.types) {
                return Ok(Some(old));
            }
        }
        Ok(None)
    }

    /// Compares the next version of a history with an `order.avsc` beside it. That can be later than the `predecessor`, or the
    /// first version, so only new breaks count. If the branch edits it, the new file is more likely its saved copy.
    fn beside_history(
        &self,
        declarations: &Declarations<'_>,
        predecessor: &TreePath,
    ) -> Result<Vec<Rival>> {
        let is_beside = |old: &Path| {
            is_schema(old) == is_schema(&self.file.path)
                && self.is_beside(old)
                && !self.has_changed(old)
        };
        let mut before = predecessor.clone();
        if before.is_dir()? {
            let version = self.file.path.ancestors().position(is_named_like_version);
            let inner = self.file.path.iter().tail(version.unwrap_or(0));
            before = before.join(inner.collect::<PathBuf>());
        }

        let mut paths = declarations.titled_like(&self.file.path)?;
        paths.retain(|old| is_beside(old));
        let mut siblings = self.scan_all(paths)?;
        siblings.retain(|old| {
            old.versions.len() < self.file.versions.len() && old.types.overlaps(&self.file.types)
        });
        let mut rivals = self.rivals(siblings)?;
        for rival in &mut rivals {
            rival.job.former_state = before
                .exists()?
                .then(|| FormerState::Unedited(PlannedVersion::at(&before)));
        }
        Ok(rivals)
    }

    /// Returns the live declarations of this file's types, and the latest one in each history, nearest first.
    fn other_declarations(&self, declarations: &Declarations<'_>) -> Result<Vec<Declarer>> {
        let Declarer {
            path,
            types,
            versions,
            history,
        } = &self.file;
        // A set also has the imports of a source file, which would all seem removed.
        let is_same_form = |old: &Path| {
            old.extension() == path.extension()
                || is_json_avro(&self.old(old), self.context.inputs.max_size)
        };
        let may_rename_package =
            |old: &Path| !versions.is_empty() && unversioned(old) == history.words;
        let is_wanted = |old: &Path| {
            if is_schema(old) {
                may_rename_package(old)
            } else {
                is_same_form(old)
            }
        };
        let mut paths = declarations.sources_of(types)?;
        paths.extend(
            declarations
                .titled_like(path)?
                .into_iter()
                .filter(|old| is_wanted(old)),
        );

        let mut others = self.scan_all(paths.into_iter().unique().collect())?;
        others.retain(|old| {
            let is_later = old.history == *history && old.versions > *versions;
            !is_later && (old.types.overlaps(types) || self.renames_package_of(old))
        });
        let by_history = others
            .into_iter()
            .into_group_map_by(|old| old.history.clone());
        let latest = by_history.into_values().flat_map(|history| {
            history
                .into_iter()
                .max_set_by(|one, other| one.versions.cmp(&other.versions))
        });
        let mut latest = latest.collect_vec();
        latest.sort_by_key(|old| {
            (
                std::cmp::Reverse(self.shared_depth(&old.path)),
                old.path.clone(),
            )
        });
        Ok(latest)
    }

    /// Whether this is `v2/order.avsc` after `order.avsc`, with another package that does not make it a separate API. Only the
    /// same path suggests that, because any two packages can have a `types.proto` with an `Error`.
    fn renames_package_of(&self, old: &Declarer) -> bool {
        self.has_same_words(old)
            && old.versions.len() < self.file.versions.len()
            && old.types.shares_simple_name(&self.file.types)
            && !self.is_other_api(old)
    }

    /// Whether a package that the `old` file lacks has a version of this file's path, as `shop.v2` does in `v2/`.
    fn is_other_api(&self, old: &Declarer) -> bool {
        let mut names = self
            .file
            .path
            .iter()
            .filter_map(|name| VersionName::of_path(name.as_ref()));
        names.any(|name| self.file.types.adds_package_of(&name, &old.types))
    }

    /// Compares this file with those of the `others` that may precede it.
    fn rivals(&self, others: Vec<Declarer>) -> Result<Vec<Rival>> {
        let title = title_of(&self.file.path);
        let (titled, mut others): (Vec<_>, Vec<_>) = others
            .into_iter()
            .partition(|old| title_of(&old.path) == title && !self.is_other_api(old));
        let (copies, mut earlier): (Vec<_>, Vec<_>) = titled
            .into_iter()
            .partition(|old| old.versions == self.file.versions && !self.has_same_words(old));

        // With the same title and another version, the new file succeeds the whole of the old one, even a service that it
        // lacks. A stale copy further away does not explain that.
        let nearness = |old: &Declarer| (self.shared_depth(&old.path), self.has_same_words(old));
        let nearest = earlier.iter().map(nearness).max();
        others.extend(earlier.extract_if(.., |old| Some(nearness(old)) < nearest));
        for old in &earlier {
            if self.repeats(old)? || self.is_release_of(old)? {
                return Ok(Vec::new());
            }
        }
        for old in &copies {
            if self.repeats(old)? {
                earlier.retain(|earlier| {
                    self.is_beside(&earlier.path) && !self.has_changed(&old.path)
                });
            }
        }
        // A first release, a backup or an export is named like its source, and succeeds nothing.
        let is_source = |old: &Declarer| is_named_like_copy(&self.file.path, &old.path);
        if self.is_first_version() && copies.iter().chain(&earlier).any(is_source) {
            return Ok(Vec::new());
        }
        others.extend(copies);

        let whole = earlier.iter().map(|old| (old, Evidence::Weak));
        let partial = self
            .unexplained(&others)?
            .into_iter()
            .map(|old| (old, Evidence::Partial));
        let mut seen = HashSet::default();
        let mut rivals = Vec::new();
        for (old, evidence) in whole.chain(partial) {
            // The new contents of the old file can be later than a version that saves the old ones.
            let before = self.old(&old.path);
            if seen.insert(self.fingerprint(&before)?) {
                let versions = vec![PlannedVersion::at(&before), PlannedVersion::at(&self.place)];
                rivals.push(Rival::of_layout(evidence, versions));
            }
        }
        Ok(rivals)
    }

    /// Returns the `others` with a type that neither moved here, nor equals one of its declarations.
    fn unexplained<'d>(&self, others: &'d [Declarer]) -> Result<Vec<&'d Declarer>> {
        let ours = self.digests(&self.place)?;
        let mut open = BTreeSet::clone(&self.file.types.names);
        for old in others {
            let mut is_explained = self.repeats(old)?;
            for root in [&self.scope.diff.roots.old, &self.scope.diff.roots.new] {
                let theirs = self.digests(&root.join(&old.path))?;
                let mut shared = ours
                    .iter()
                    .filter_map(|(name, ours)| Some(theirs.get(name)? == ours));
                is_explained |= shared.next().unwrap_or(false) && shared.all(|is_equal| is_equal);
            }
            if is_explained {
                open.retain(|name| !old.types.names.contains(name));
            }
        }
        Ok(others
            .iter()
            .filter(|old| !old.types.names.is_disjoint(&open))
            .collect())
    }

    /// Whether the types moved here from the `old` file, or this is an exact copy, whose edits are checked there.
    fn repeats(&self, old: &Declarer) -> Result<bool> {
        let ChangeScope { diff, checked } = self.scope;
        let is_equal = |root: &TreePath| {
            Ok(self.fingerprint(&root.join(&old.path))? == self.fingerprint(&self.place)?)
        };
        if !self.has_changed(&old.path) {
            return is_equal(&diff.roots.old);
        }
        let lost = TypeFlow::scan(self.context, diff, &old.path)?.lost;
        let mut shared = old
            .types
            .names
            .intersection(&self.file.types.names)
            .peekable();
        Ok(diff.files.is_deleted(&old.path)
            || (shared.peek().is_some() && shared.all(|name| lost.contains(name.full())))
            || (old.path.starts_with(checked) && is_equal(&diff.roots.new)?))
    }

    /// Whether this is a release of the `old` file that is saved late, and so lacks its recent additions. Beside that file,
    /// a version from 1.1 on can also be a rollback.
    fn is_release_of(&self, old: &Declarer) -> Result<bool> {
        Ok(old.versions.len() < self.file.versions.len()
            && (self.is_first_version() || !self.is_beside(&old.path))
            && is_saved_from(self.context, &self.place, &self.old(&old.path))?)
    }

    /// Whether no version in the path is 1.1 or later.
    fn is_first_version(&self) -> bool {
        let mut versions = self.file.versions.iter();
        !versions.any(|version| matches!(version.numbers(), [(2..), ..] | [1, (1..), ..]))
    }

    /// Whether the `old` file, or a version in this file's path, is directly in the directory that has both.
    fn is_beside(&self, old: &Path) -> bool {
        let depth = self.shared_depth(old);
        let ours = self.file.path.iter().nth(depth).map(Path::new);
        old.iter().count() == depth + 1 || ours.is_some_and(is_named_like_version)
    }

    /// Whether the two paths only differ in versions, or in a word like `latest`.
    fn has_same_words(&self, old: &Declarer) -> bool {
        old.history.words == self.file.history.words
    }

    fn shared_depth(&self, old: &Path) -> usize {
        let names = old.iter().zip(&self.file.path);
        names.take_while(|(old, new)| old == new).count()
    }

    /// Scans the files of the baseline at `paths`, except for tests, libraries and excluded ones.
    fn scan_all(&self, mut paths: Vec<PathBuf>) -> Result<Vec<Declarer>> {
        paths.retain(|path| {
            matches!(
                role_by_name(self.context, self.scope, path),
                None | Some(Role::Version(_))
            )
        });
        let scan = |path: PathBuf| Declarer::scan(self.context, &self.old(&path), path);
        paths.into_iter().map(scan).collect()
    }

    fn digests(&self, file: &TreePath) -> Result<HashMap<FullName, u64>> {
        let text = read_for_scan(self.context, file)?;
        let scanned =
            Language::of(&file.path).map(|language| language.scan_file(&file.path, &text));
        let types = scanned.unwrap_or_default().types.into_iter();
        Ok(types
            .map(|declared| (declared.name.clone(), declared.digest))
            .collect())
    }

    fn fingerprint(&self, file: &TreePath) -> Result<Vec<u8>> {
        let text = read_for_scan(self.context, file)?;
        Ok(match Language::of(&file.path) {
            Some(language) => language.scan_fingerprint(&file.path, &text),
            None => text,
        })
    }

    /// A file with a new timestamp is listed as changed, too.
    fn has_changed(&self, path: &Path) -> bool {
        let diff = &self.scope.diff;
        diff.files.is_deleted(path) || (diff.files.contains(path) && diff.differs(path))
    }

    fn old(&self, path: &Path) -> TreePath {
        self.scope.diff.roots.old.join(path)
    }
}
