//! Compares a new file with the other declarations of its types, where no history does.
//!
//! A later version can lack a number, lie far from the first one, or only hold the files that changed. It can as well be a
//! client's copy, or another service's `Request`. Nothing in the files tells these apart, so a break is undecided.

use std::cell::LazyCell;
use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};
use std::ffi::OsStr;
use std::path::{Path, PathBuf};
use std::rc::Rc;

use foldhash::{HashMap, HashSet};
use itertools::{Itertools, chain};

use super::declarer::{Declarer, OldDeclarers};
use crate::history::{Evidence, FormerState};
use crate::lang::avro::is_json_avro;
use crate::lang::is_schema;
use crate::model::rules::not_compared;
use crate::model::{FileViolation, Result, is_archived, is_named_like_copy};
use crate::source::context::LoadContext;
use crate::source::plan::git::moves::is_saved_from;
use crate::source::plan::inventory::layout::{
    DeclaredTypes, VersionName, is_named_like_version, unversioned, unversioned_with_suffixes,
};
use crate::source::plan::inventory::{
    ChangedSchema, DeclarationIndex, Inventory, SchemaKind, SchemaRole, role_by_name,
};
use crate::source::plan::job::{ChangeScope, Parts, PlannedVersion, Rival};
use crate::vfs::{FileChange, TreePath};

/// How many differing declarations one file is compared with. Each of a hundred services can have its own `Request`.
const MAX_COMPARED: usize = 16;

type Declarers = Vec<Rc<Declarer>>;

/// A file that a new one may succeed, as a whole or in part.
type Candidate = (Rc<Declarer>, Evidence);

/// Adds a rival for each other declaration that a new file may succeed, unless the `planned` comparisons cover the file.
pub(super) fn add(
    context: &LoadContext<'_>,
    inventory: &Inventory,
    planned: &mut Parts,
) -> Result<()> {
    let scope = &inventory.scope;
    let declarations = DeclarationIndex::below(context, &scope.diff.roots.old);
    let mut baseline = OldDeclarers::new(context, scope);
    let predecessors = predecessors_by_version(planned);
    let relocated = LazyCell::new(|| relocated_files(scope));
    for entry in inventory
        .entries
        .iter()
        .filter(|entry| may_be_version(entry))
    {
        let role = role_by_name(context, scope, &entry.path);
        let is_declared = matches!(role, Some(SchemaRole::Version(_)));
        if (role.is_some() && !is_declared) || relocated.contains(&*entry.path) {
            continue;
        }
        let file = Declarer::scan(context, &scope.diff.roots.new, &entry.path)?;
        if file.types.names.is_empty() {
            continue;
        }

        let new = NewFile {
            context,
            scope,
            file,
        };
        let predecessor = new.predecessor_among(&predecessors)?;
        let others = match (predecessor, is_declared) {
            (Some(_), true) => continue,
            (None, false) => new.latest(baseline.at(new.other_declarations(&declarations)?)?),
            _ => new.unnumbered(baseline.at(new.siblings(&declarations)?)?, predecessor),
        };
        let compared = new.to_compare(others)?;
        if compared.len() > MAX_COMPARED {
            planned.violations.push(too_many(entry, compared.len()));
            continue;
        }
        for (old, evidence) in compared {
            // The new contents of the old file can be later than a version that saves the old ones.
            let versions = [&old.place, &new.file.place].map(PlannedVersion::at);
            let mut rival = Rival::of_layout(evidence, versions.into());
            rival.job.former_state = new.former_state(predecessor)?;
            planned.rivals.push(rival);
        }
    }
    Ok(())
}

/// A new descriptor set without a version was built from sources, or is the first of its kind.
fn may_be_version(entry: &ChangedSchema) -> bool {
    let is_source = matches!(entry.kind, SchemaKind::Source(_)) || is_schema(&entry.path);
    entry.change == FileChange::Added
        && !matches!(entry.kind, SchemaKind::JsonSchema)
        && (is_source || is_named_like_version(&entry.path))
}

/// Returns the files that only moved to a new directory, with their names and versions. They have no new neighbors to succeed,
/// whereas a draft that moves to `v2/` does.
fn relocated_files(ChangeScope { diff, .. }: &ChangeScope) -> HashSet<&Path> {
    fn identity(file: &Path) -> (Option<&OsStr>, Vec<&OsStr>) {
        let versions = file
            .iter()
            .filter(|name| is_named_like_version(name.as_ref()));
        (file.file_name(), versions.collect())
    }

    let mut moved = diff.moved_files(is_schema);
    let origins = moved
        .iter()
        .copied()
        .filter(|file| diff.files.is_deleted(file));
    let origins: HashSet<_> = origins.map(identity).collect();
    // After an error, the file is searched like any other.
    let is_new = |directory| {
        diff.roots
            .old
            .join(directory)
            .exists()
            .is_ok_and(|exists| !exists)
    };
    moved.retain(|file| origins.contains(&identity(file)) && file.parent().is_some_and(is_new));
    moved
}

/// Maps the location of each version that is compared as a whole to the versions that directly precede it.
fn predecessors_by_version(planned: &Parts) -> HashMap<PathBuf, Vec<TreePath>> {
    let mut predecessors: HashMap<_, Vec<_>> = HashMap::default();
    let rivals = planned.rivals.iter().map(|rival| &rival.job);
    for job in planned.jobs.iter().chain(rivals) {
        if let [.., old, new] = &job.versions[..]
            && let (Some(old), Some(new)) = (old.source.place(), new.source.place())
        {
            let known = predecessors.entry(new.location()).or_default();
            known.push(old.clone());
        }
    }
    predecessors
}

fn too_many(entry: &ChangedSchema, count: usize) -> FileViolation {
    let file = &entry.origin;
    let message = format!(
        "`{file}` may be a later version of any of {count} files with its types, which are too many to compare"
    );
    not_compared::unclear_layout(file.path(), message).in_file(file)
}

struct NewFile<'a> {
    context: &'a LoadContext<'a>,
    scope: &'a ChangeScope,
    file: Declarer,
}

/// Finding the files that this one may succeed.
impl NewFile<'_> {
    /// Returns the version with one of its types that this file, or a directory around it, is already compared with.
    fn predecessor_among<'p>(
        &self,
        predecessors: &'p HashMap<PathBuf, Vec<TreePath>>,
    ) -> Result<Option<&'p TreePath>> {
        let location = self.file.place.location();
        let versions = location.ancestors();
        for old in versions.filter_map(|path| predecessors.get(path)).flatten() {
            if DeclaredTypes::scan(self.context, old)?.overlaps(&self.file.types) {
                return Ok(Some(old));
            }
        }
        Ok(None)
    }

    /// Returns the files in the same form beside a version, with its title.
    fn siblings(&self, declarations: &DeclarationIndex<'_>) -> Result<Vec<PathBuf>> {
        let mut paths = declarations.titled_like(&self.file.path)?;
        paths.retain(|old| is_schema(old) == is_schema(&self.file.path) && self.is_beside(old));
        Ok(paths)
    }

    /// Selects the `order.avsc` among the `siblings` of `order_v2.avsc`.
    ///
    /// Without a `predecessor`, a declared history may start from that file, which no pattern can match. With one, that file
    /// can be later, or the first version. If the branch edits it, the new file is more likely its saved copy.
    fn unnumbered(&self, mut siblings: Declarers, predecessor: Option<&TreePath>) -> Declarers {
        siblings.retain(|old| {
            let may_precede = match predecessor {
                Some(_) => old.edit.is_none(),
                None => old.words == self.file.words,
            };
            may_precede
                && old.versions.len() < self.file.versions.len()
                && old.types.overlaps(&self.file.types)
        });
        siblings
    }

    /// Returns this file's counterpart in its `predecessor`, whose breaks with the siblings are old.
    fn former_state(
        &self,
        predecessor: Option<&TreePath>,
    ) -> Result<Option<FormerState<PlannedVersion>>> {
        let Some(mut before) = predecessor.cloned() else {
            return Ok(None);
        };
        if before.is_dir()? {
            let depth = self.file.path.ancestors().position(is_named_like_version);
            let inner = self.file.path.iter().tail(depth.unwrap_or(0));
            before = before.join(inner.collect::<PathBuf>());
        }
        let state = || FormerState::Unedited(PlannedVersion::at(&before));
        Ok(before.exists()?.then(state))
    }

    /// Returns the files that have one of this file's types, or may have it in another package.
    fn other_declarations(&self, declarations: &DeclarationIndex<'_>) -> Result<Vec<PathBuf>> {
        let Declarer { path, types, .. } = &self.file;
        let mut titled = declarations.titled_like(path)?;
        titled.retain(|old| {
            if is_schema(old) {
                return self.has_words(&unversioned(old));
            }
            // A set also has the imports of a source file, which would all seem removed.
            let file = self.scope.diff.roots.old.join(old);
            old.extension() == path.extension() || is_json_avro(&file, self.context.inputs.max_size)
        });
        Ok(chain(declarations.sources_of(types)?, titled)
            .unique()
            .collect())
    }

    /// Selects the live declarations among the `others`, and the latest one in each history, nearest first.
    fn latest(&self, mut others: Declarers) -> Declarers {
        others.retain(|old| {
            let is_later = old.history == self.file.history && old.versions > self.file.versions;
            !is_later && (old.types.overlaps(&self.file.types) || self.renames_package_of(old))
        });
        let mut latest = Vec::new();
        for history in others
            .iter()
            .into_group_map_by(|old| &old.history)
            .into_values()
        {
            latest.extend(history.into_iter().max_set_by_key(|old| &old.versions));
        }
        latest.sort_by_cached_key(|old| (Reverse(self.shared_depth(&old.path)), &old.path));
        latest.into_iter().cloned().collect()
    }

    /// Whether this is `v2/order.avsc` after `order.avsc`, with another package that does not make it a separate API. Only the
    /// same path suggests that, because any two packages can have a `types.proto` with an `Error`.
    fn renames_package_of(&self, old: &Declarer) -> bool {
        self.has_words(&old.words)
            && old.versions.len() < self.file.versions.len()
            && old.types.shares_simple_name(&self.file.types)
            && !self.is_other_api(old)
    }

    /// Whether this file's path has these `words`, apart from its versions.
    fn has_words(&self, words: &str) -> bool {
        words == self.file.words || words == unversioned_with_suffixes(&self.file.path)
    }

    /// Whether a package that the `old` file lacks has a version of this file's path, as `shop.v2` does in `v2/`.
    fn is_other_api(&self, old: &Declarer) -> bool {
        let names = self.file.path.iter().map(Path::new);
        let mut versions = names.filter_map(VersionName::of_path);
        versions.any(|name| self.file.types.adds_package_of(&name, &old.types))
    }
}

/// What a new file is to the earlier files with its title.
#[derive(Default)]
struct Predecessors {
    /// Those that it may succeed as a whole.
    succeeded: Declarers,
    /// Those with which it can only share some types.
    rest: Declarers,
    /// Whether it repeats one of them, or is a release of one.
    is_explained: bool,
    is_release: bool,
}

/// Deciding which of them need a comparison.
impl NewFile<'_> {
    fn to_compare(&self, others: Declarers) -> Result<Vec<Candidate>> {
        let new = &self.file;
        let has_title = |old: &Rc<Declarer>| {
            (old.title == new.title && !self.is_other_api(old)) || self.renames_package_of(old)
        };
        let is_copy = |old: &Rc<Declarer>| old.versions == new.versions && old.words != new.words;
        let (titled, mut others): (Vec<_>, Vec<_>) = others.into_iter().partition(has_title);
        let (copies, earlier): (Vec<_>, Vec<_>) = titled.into_iter().partition(is_copy);

        let Predecessors {
            mut succeeded,
            rest,
            is_explained,
            is_release,
        } = self.predecessors(earlier)?;
        others.extend(rest);
        let is_saved = is_release
            || copies
                .iter()
                .any(|old| is_named_like_copy(&new.path, &old.path));

        // What is moved or copied had its breaks before, but not those with its new neighbors.
        let repeated = copies.iter().filter(|old| self.repeats(old)).collect_vec();
        if repeated.iter().any(|old| old.edit.is_some() || is_saved) {
            succeeded.clear();
        } else if is_explained || !repeated.is_empty() {
            succeeded.retain(|old| self.is_beside(&old.path));
        }
        others.extend(copies);
        if is_saved {
            others.clear();
        }

        // With the same title and another version, the new file succeeds the whole of the old one, even a service that it lacks.
        let whole = succeeded.iter().map(|old| (old, Evidence::Weak));
        let partial = self
            .unexplained(&others)
            .map(|old| (old, Evidence::Partial));
        let distinct = whole
            .chain(partial)
            .unique_by(|(old, _)| &old.contents.fingerprint);
        Ok(distinct
            .map(|(old, evidence)| (Rc::clone(old), evidence))
            .collect())
    }

    /// Picks the nearest of the `earlier` files for each way of numbering, because the names do not tell which of
    /// `order.avsc`, `order_v1.avsc` and `2024/order.avsc` is the latest.
    fn predecessors(&self, earlier: Declarers) -> Result<Predecessors> {
        let mut found = Predecessors::default();
        let by_numbering = earlier.into_iter().into_group_map_by(|old| old.numbering());
        for mut group in BTreeMap::from_iter(by_numbering).into_values() {
            // A stale copy further away does not explain the new file.
            let nearest = group.iter().map(|old| self.nearness(old)).max();
            let distant = group.extract_if(.., |old| Some(self.nearness(old)) < nearest);
            found.rest.extend(distant);

            let is_release = self.is_release_of_any(&group)?;
            found.is_release |= is_release;
            if is_release || group.iter().any(|old| self.repeats(old)) {
                found.is_explained = true;
                found.rest.extend(group);
            } else {
                found.succeeded.extend(group);
            }
        }
        Ok(found)
    }

    /// Returns the `others` with a type that neither moved here, nor equals one of its declarations.
    fn unexplained<'d>(
        &self,
        others: &'d [Rc<Declarer>],
    ) -> impl Iterator<Item = &'d Rc<Declarer>> {
        let mut open = BTreeSet::clone(&self.file.types.names);
        for old in others {
            let mut states = chain([&old.contents], old.edit.iter().map(|edit| &edit.contents));
            if self.repeats(old) || states.any(|state| state.agree_with(&self.file.contents)) {
                open.retain(|name| !old.types.names.contains(name));
            }
        }
        others
            .iter()
            .filter(move |old| !old.types.names.is_disjoint(&open))
    }

    /// Whether the types moved here from the `old` file, or this is an exact copy, whose edits are checked there.
    fn repeats(&self, old: &Declarer) -> bool {
        let ours = &self.file.contents.fingerprint;
        let Some(edit) = &old.edit else {
            return old.contents.fingerprint == *ours;
        };
        let mut shared = old
            .types
            .names
            .intersection(&self.file.types.names)
            .peekable();
        self.scope.diff.files.is_deleted(&old.path)
            || (shared.peek().is_some() && shared.all(|name| edit.lost.contains(name.full())))
            || (old.path.starts_with(&self.scope.checked) && edit.contents.fingerprint == *ours)
    }

    /// Whether this is a release of one of the `sources` that is saved late, and so lacks its recent additions. Beside that file,
    /// a version from 1.1 on can also be a rollback. A first version in an archive, or in a distant place for copies, needs no
    /// proof from git.
    fn is_release_of_any(&self, sources: &[Rc<Declarer>]) -> Result<bool> {
        let Declarer {
            path,
            place,
            versions,
            ..
        } = &self.file;
        let is_first = !versions
            .iter()
            .any(|version| matches!(version.numbers(), [(2..), ..] | [1, (1..), ..]));
        for source in sources
            .iter()
            .filter(|old| old.versions.len() < versions.len())
            .take(MAX_COMPARED)
        {
            let is_distant = !self.is_beside(&source.path);
            let is_put_away =
                is_named_like_copy(path, &source.path) && (is_distant || is_archived(path));
            if (is_first && is_put_away)
                || ((is_first || is_distant) && is_saved_from(self.context, place, &source.place)?)
            {
                return Ok(true);
            }
        }
        Ok(false)
    }

    /// Whether the `old` file, or a version in this file's path, is directly in the directory that has both.
    fn is_beside(&self, old: &Path) -> bool {
        let ours = self.file.path.iter().nth(self.shared_depth(old));
        self.is_in_shared_directory(old)
            || ours.is_some_and(|name| is_named_like_version(name.as_ref()))
    }

    /// A greater value makes the `old` file the likelier predecessor.
    fn nearness(&self, old: &Declarer) -> (usize, bool, bool) {
        let has_same_words = old.words == self.file.words;
        (
            self.shared_depth(&old.path),
            has_same_words,
            self.is_in_shared_directory(&old.path),
        )
    }

    fn is_in_shared_directory(&self, old: &Path) -> bool {
        old.iter().count() == self.shared_depth(old) + 1
    }

    fn shared_depth(&self, old: &Path) -> usize {
        let names = old.iter().zip(&self.file.path);
        names.take_while(|(old, new)| old == new).count()
    }
}
