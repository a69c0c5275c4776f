//! Finds the earlier version of a single file, if that is in no preceding entry.
//!
//! The first or the last version can lack a number, as `order.avsc` does beside `v2/order.avsc`. Old versions can be in
//! `archive/`. And a version may only hold the files that changed, so that `v3/order.avsc` succeeds `v1/order.avsc`.

use std::cmp::Reverse;
use std::path::{Path, PathBuf};

use foldhash::HashMap;

use super::layout::{DeclaredTypes, VersionName, schemas_below, words_of};
use crate::history::Evidence;
use crate::model::Result;
use crate::source::context::LoadContext;
use crate::source::plan::job::{ChangeScope, PlannedVersion, Rival};
use crate::vfs::TreePath;

/// The sources below a directory before the branch, by the [words](words_of) in their names.
pub(super) struct Namesakes(HashMap<Vec<String>, Vec<OldFile>>);

struct OldFile {
    /// As the branch found it. Its new contents can be later than a version that saves the old ones.
    place: TreePath,
    is_deleted: bool,
    /// The innermost version in its path below the directory.
    version: Option<VersionName>,
    /// Whether that path starts with a version, unlike `sdk/v1/order.avsc`.
    is_in_entry: bool,
}

impl Namesakes {
    /// Lists the `directory`, which is relative to the roots of the diff.
    pub(super) fn below(
        context: &LoadContext<'_>,
        scope: &ChangeScope,
        directory: &Path,
    ) -> Result<Self> {
        let before = scope.diff.roots.old.join(directory);
        let mut by_words: HashMap<_, Vec<_>> = HashMap::default();
        for file in schemas_below(&before)? {
            let name = PathBuf::from(file.name);
            let path = directory.join(&name);
            if !context.is_exempt(&path, &scope.checked) {
                by_words.entry(words_of(&name)).or_default().push(OldFile {
                    place: before.join(&name),
                    is_deleted: scope.diff.files.is_deleted(&path),
                    version: name.ancestors().find_map(VersionName::of_path),
                    is_in_entry: name
                        .iter()
                        .take(1)
                        .any(|entry| VersionName::of_path(entry.as_ref()).is_some()),
                });
            }
        }
        for files in by_words.values_mut() {
            files.sort_by_cached_key(|file| Reverse(file.version.as_ref().map(VersionName::order)));
        }
        Ok(Self(by_words))
    }

    /// Compares a new `file`, which has this `version` in its path, with the latest namesake that declares one of
    /// its types. A type for which `is_continued` holds needs none.
    pub(super) fn rival(
        &self,
        context: &LoadContext<'_>,
        file: &TreePath,
        version: Option<&VersionName>,
        is_continued: impl Fn(&DeclaredTypes) -> bool,
    ) -> Result<Option<Rival>> {
        let mut earlier = self
            .of(&file.path)
            .filter(|old| old.may_precede(version))
            .peekable();
        if earlier.peek().is_none() {
            return Ok(None);
        }
        let types = DeclaredTypes::scan(context, file)?;
        if is_continued(&types) {
            return Ok(None);
        }
        for old in earlier {
            if DeclaredTypes::scan(context, &old.place)?.overlaps(&types) {
                // Git compares a deleted file with whatever replaces it.
                let versions = [&old.place, file].map(|side| PlannedVersion::at(side));
                return Ok(
                    (!old.is_deleted).then(|| Rival::of_layout(Evidence::Weak, versions.into()))
                );
            }
        }
        Ok(None)
    }

    /// Returns the namesakes of `file`, latest first. `order/v2.avsc` is also named after its directory.
    fn of(&self, file: &Path) -> impl Iterator<Item = &OldFile> {
        let words = words_of(file);
        let directory = file.parent().filter(|_| words.is_empty()).map(words_of);
        let names = std::iter::once(words).chain(directory);
        names.filter_map(|words| self.0.get(&words)).flatten()
    }
}

impl OldFile {
    fn may_precede(&self, new: Option<&VersionName>) -> bool {
        match (&self.version, new) {
            (Some(old), Some(new)) => old.order() < new.order(),
            // A version 1 is more likely an old copy of this file.
            (None, Some(new)) => matches!(new.version[..], [(2..), ..] | [1, (1..), ..]),
            (_, None) => self.is_in_entry,
        }
    }
}
