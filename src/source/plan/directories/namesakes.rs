//! Finds the earlier version of a single file, if that is in no preceding entry.
//!
//! The first or the last version can lack a number, as `order.avsc` does beside `v2/order.avsc`. Old versions can be in
//! `archive/`. And a version may only hold the files that changed, so that `v3/order.avsc` succeeds `v1/order.avsc`.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};

use foldhash::HashMap;
use itertools::Itertools;

use super::layout::{
    DeclaredTypes, VersionEntry, VersionName, is_named_like_version, schemas_below, words_of,
};
use crate::history::{Evidence, FormerState};
use crate::lang::is_archived;
use crate::model::Result;
use crate::source::context::LoadContext;
use crate::source::plan::git::moves::is_saved_from;
use crate::source::plan::job::{ChangeScope, PlannedVersion, Rival};
use crate::vfs::TreePath;

/// The sources below a directory before the branch. All paths are relative to the roots of the diff.
pub(super) struct Namesakes<'a> {
    context: &'a LoadContext<'a>,
    scope: &'a ChangeScope,
    /// By the joined [words](words_of) of their names, so that `OrderPlaced` equals `order_placed`. The latest
    /// comes first, and among equals, the one that is nearest to the directory.
    files: HashMap<String, Vec<OldFile>>,
}

struct OldFile {
    path: PathBuf,
    /// The innermost version in its path below the directory.
    version: Option<VersionName>,
    /// Whether that path starts with a version, or has one in an archive, unlike `sdk/v1/order.avsc`.
    is_in_entry: bool,
    /// The words of the first name in that path.
    entry_words: Vec<String>,
}

/// The names do not tell which of `order_v1.avsc`, `2024/order.avsc` and `order.avsc` is the latest, so one of each
/// kind counts.
struct LatestNamesakes<'f> {
    numbered: Option<&'f Path>,
    dated: Option<&'f Path>,
    unnumbered: Option<&'f Path>,
}

impl<'a> Namesakes<'a> {
    pub(super) fn below(
        context: &'a LoadContext<'a>,
        scope: &'a ChangeScope,
        directory: &Path,
    ) -> Result<Self> {
        let mut files: HashMap<_, Vec<_>> = HashMap::default();
        for file in schemas_below(&scope.diff.roots.old.join(directory))? {
            let name = Path::new(&file.name);
            let entry = Path::new(name.iter().next().unwrap_or_default());
            let version = name.ancestors().find_map(VersionName::of_path);
            let old = OldFile {
                path: directory.join(name),
                is_in_entry: is_named_like_version(entry)
                    || (version.is_some() && is_archived(entry)),
                version,
                entry_words: words_of(entry),
            };
            if !context.is_exempt(&old.path, &scope.checked) {
                files.entry(words_of(name).concat()).or_default().push(old);
            }
        }
        for files in files.values_mut() {
            files.sort_by_cached_key(|file| {
                let order = file.version.as_ref().map(VersionName::order);
                (Reverse(order), file.path.iter().count())
            });
        }
        Ok(Self {
            context,
            scope,
            files,
        })
    }

    /// Compares a new `file` with the namesakes that declare one of its types. Its numbered `entry` is the file itself,
    /// or a directory around it.
    pub(super) fn rivals(
        &self,
        file: &Path,
        entry: Option<&VersionEntry>,
        predecessors: &[&VersionEntry],
    ) -> Result<Vec<Rival>> {
        let diff = &self.scope.diff;
        let version = entry.map(|entry| &entry.name);
        let earlier = self
            .of(file)
            .filter(|old| old.may_precede(version))
            .collect_vec();
        if earlier.is_empty() {
            return Ok(Vec::new());
        }
        let new = diff.roots.new.join(file);
        let types = DeclaredTypes::scan(self.context, &new)?;

        // The API `shop.v2` is free to change its copy of a dependency. But if the package with the number is that of
        // the file, as `com.b2b` can be, a namesake shows that this package is not new.
        let is_dependency = |entry: &VersionEntry| {
            entry.has_versioned_package(entry.types.namespaces())
                && !entry.has_versioned_package(types.namespaces())
        };
        if entry.is_some_and(is_dependency) {
            return Ok(Vec::new());
        }

        let LatestNamesakes {
            numbered,
            dated,
            mut unnumbered,
        } = self.latest(&earlier, entry, &types)?;
        // A team that starts a history saves an old release as its first version. A later one can also be a rollback.
        let is_first =
            version.is_some_and(|name| !matches!(name.version[..], [(2..), ..] | [1, (1..), ..]));
        if let (Some(old), true) = (unnumbered, is_first)
            && (is_archived(file) || is_saved_from(self.context, &new, &diff.roots.old.join(old))?)
        {
            unnumbered = None;
        }
        if !predecessors.iter().any(|old| old.types.overlaps(&types)) {
            let namesakes = [numbered, dated, unnumbered].into_iter().flatten();
            return Ok(namesakes.map(|old| self.rival(old, &new)).collect());
        }

        // The history has the comparison with `order_v1.avsc`. `order.avsc` can be later than that, or the first
        // version, so only new breaks count. If the branch edits it, the new file is more likely its saved copy.
        match (numbered.or(dated), unnumbered) {
            (Some(previous), Some(unnumbered)) if !diff.files.contains(unnumbered) => {
                let mut rival = self.rival(unnumbered, &new);
                rival.job.former_state = Some(FormerState::Unedited(self.before_branch(previous)));
                Ok(vec![rival])
            }
            _ => Ok(Vec::new()),
        }
    }

    fn rival(&self, old: &Path, new: &TreePath) -> Rival {
        let versions = vec![self.before_branch(old), PlannedVersion::at(new)];
        Rival::of_layout(Evidence::Weak, versions)
    }

    /// The new contents of a namesake can be later than a version that saves the old ones.
    fn before_branch(&self, namesake: &Path) -> PlannedVersion {
        PlannedVersion::at(&self.scope.diff.roots.old.join(namesake))
    }

    fn latest<'f>(
        &self,
        candidates: &[&'f OldFile],
        entry: Option<&VersionEntry>,
        types: &DeclaredTypes,
    ) -> Result<LatestNamesakes<'f>> {
        let (mut numbered, mut dated, mut unnumbered) = (Vec::new(), Vec::new(), Vec::new());
        for &old in candidates {
            match &old.version {
                Some(version) if version.is_dated() => dated.push(old),
                Some(_) => numbered.push(old),
                None => unnumbered.push(old),
            }
        }
        Ok(LatestNamesakes {
            numbered: self.first_with_types(&numbered, entry, types)?,
            dated: self.first_with_types(&dated, entry, types)?,
            unnumbered: self.first_with_types(&unnumbered, entry, types)?,
        })
    }

    /// Returns the first of the `candidates` that had one of the `types` of a new file in `entry`. If they have left
    /// that file, they moved, and the comparison with git follows them.
    fn first_with_types<'f>(
        &self,
        candidates: &[&'f OldFile],
        entry: Option<&VersionEntry>,
        types: &DeclaredTypes,
    ) -> Result<Option<&'f Path>> {
        let diff = &self.scope.diff;
        for old in candidates {
            let has_types = |root: &TreePath| -> Result<bool> {
                let declared = DeclaredTypes::scan(self.context, &root.join(&old.path))?;
                let is_renamed = |entry| old.is_renamed_by(entry, &declared);
                Ok(declared.overlaps(types)
                    || (declared.shares_simple_name(types) && entry.is_some_and(is_renamed)))
            };
            if has_types(&diff.roots.old)? {
                let remains = !diff.files.is_deleted(&old.path) && has_types(&diff.roots.new)?;
                return Ok(remains.then_some(&old.path));
            }
        }
        Ok(None)
    }

    /// Returns the namesakes of `file`. `order/v2.avsc` is also named after its directory, and `order_v2_add_note.avsc`
    /// after the text before its version.
    fn of(&self, file: &Path) -> impl Iterator<Item = &OldFile> {
        let words = words_of(file);
        let alias = match VersionName::of_path(file) {
            _ if words.is_empty() => file.parent().map(words_of),
            Some(name) if !name.prefix.is_empty() && !name.suffix.is_empty() => Some(name.family()),
            _ => None,
        };
        let names = std::iter::once(words).chain(alias);
        names
            .filter_map(|words| self.files.get(&words.concat()))
            .flatten()
    }
}

impl OldFile {
    /// Whether `new` may be this file, which has these `types`, in another package. That takes the same name in the
    /// same directory, as for `order.avsc` and `order_v2.avsc`: any two packages can have a `types.proto` with an `Error`.
    fn is_renamed_by(&self, new: &VersionEntry, types: &DeclaredTypes) -> bool {
        self.version.is_none()
            && self.entry_words == words_of(new.label.as_ref())
            && !new.adds_versioned_package(types)
    }

    fn may_precede(&self, new: Option<&VersionName>) -> bool {
        match (&self.version, new) {
            // The year of `archive/2024/` is no later than a `v2`.
            (Some(old), Some(new)) => {
                old.order() < new.order() || (old.is_dated() && !new.is_dated())
            }
            (None, Some(_)) => true,
            (_, None) => self.is_in_entry,
        }
    }
}
