//! Tells from two paths, and the types in them, whether an old file may be an earlier version of a new one.
//!
//! Only the names after the *fork* count, where the paths part. A full type name alone shows little, because generators
//! call every record `KsqlDataSourceSchema`, and each service can have its own `Request`. So the file names must agree too.

use std::path::Path;

use super::layout::{DeclaredTypes, words_of};
use super::type_index::{PathVersion, VersionedFile};
use crate::lang::is_archived;
use crate::model::OldNew;
use crate::vfs::VersionOrder;

/// An old file that may have the schema of a new one.
pub(super) struct Namesake<'f> {
    pub(super) files: OldNew<&'f VersionedFile>,
    /// The number of leading directories that both paths have.
    fork: usize,
    /// The versions after the fork, without those that both paths end with: none and 2 for `s3/a.avsc` and `v2/s3/a.avsc`.
    versions: OldNew<Vec<&'f PathVersion>>,
    /// Whether the first name after the fork is the file, a version or an archive, unlike `sdk` in `sdk/v1/order.avsc`.
    is_entry: OldNew<bool>,
}

/// Names only give an order among versions that are counted alike.
#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub(super) enum Numbering {
    Version,
    Ordinal,
    Date,
}

impl<'f> Namesake<'f> {
    /// Returns `None` if the files are different schemas. Without its types, the old file must be a sibling. The baseline
    /// has the first `known_depth` directories of the new file.
    pub(super) fn of(
        files: OldNew<&'f VersionedFile>,
        new_types: &DeclaredTypes,
        known_depth: usize,
    ) -> Option<Self> {
        let OldNew { old, new } = files;
        let names = old.path.iter().zip(&new.path);
        let fork = names.take_while(|(old, new)| old == new).count();
        let mut versions = files.map(|file| versions_after(fork, file));
        let sides = files.zip(files.swapped());
        let mut is_entry = sides.map(|(file, other)| is_entry(fork, file, other));
        // A team that starts to keep versions often gives them a new directory, as with `api/v2/`.
        let is_second = |version: &&PathVersion| version.depth == fork + 1;
        is_entry.new |= fork == known_depth && versions.new.first().is_some_and(is_second);
        while let Some(OldNew { old, new }) = versions.as_ref().map(|side| side.last()).both()
            && old.name.prefix == new.name.prefix
            && old.order == new.order
        {
            versions.old.pop();
            versions.new.pop();
        }

        let namesake = Self {
            files,
            fork,
            versions,
            is_entry,
        };
        let is_one_schema = match &old.types {
            Ok(old) => namesake.is_one_schema(OldNew {
                old,
                new: new_types,
            }),
            Err(_) => namesake.are_siblings(),
        };
        is_one_schema.then_some(namesake)
    }

    fn is_one_schema(&self, types: OldNew<&DeclaredTypes>) -> bool {
        let shared = types.old.count_shared(types.new);
        if shared == 0 {
            return self.may_rename_package() && types.old.shares_simple_name(types.new);
        }
        // Far apart, `users/service.proto` and `files/v2/service.proto` need more than a `Request`.
        if !self.is_near() && types.old.namespaces().all(str::is_empty) {
            return false;
        }
        if self.have_same_title() {
            if self.is_near() || shared == types.old.names.len() {
                return true;
            }
        } else if self.has_only_ordinals() {
            // `flags_hmp155.avsc` is the schema of a sensor, which has kept the record's name from `flags.avsc`.
            return false;
        }

        // Either file can be named after a shared type, or two versions can add to its name, as `user_with_email_v2` does.
        let OldNew { old, new } = self.files.map(|file| &*file.title);
        let mut names = types.old.names.intersection(&types.new.names);
        names.any(|name| {
            let title = words_of(name.simple().as_ref()).concat();
            let is_prefix = old.starts_with(&title) && new.starts_with(&title);
            let is_described = is_prefix && self.numbering().is_some();
            !title.is_empty() && (old == title || new == title || is_described)
        })
    }

    /// Only the same path suggests a new package: any two packages can have a `types.proto` with an `Error`.
    fn may_rename_package(&self) -> bool {
        let entries = || self.files.map(|file| words_of(name_at(self.fork, file)));
        self.gained_version().is_some()
            && self.have_same_title()
            && (self.are_siblings() || entries().old == entries().new)
    }

    /// Whether there are versions, and all are plain numbers like the 7 in `order-7`.
    fn has_only_ordinals(&self) -> bool {
        let mut versions = self.versions.old.iter().chain(&self.versions.new);
        !self.is_same_version()
            && versions.all(|version| version.name.is_ordinal && version.name.suffix.is_empty())
    }

    pub(super) fn have_same_title(&self) -> bool {
        let OldNew { old, new } = self.files;
        new.titles().any(|title| title == old.title)
    }

    /// Whether the old file, or the version of the new one, is directly in the directory that has both.
    pub(super) fn is_beside(&self) -> bool {
        let is_first = |version: &PathVersion| version.depth == self.fork;
        self.is_entry.old || self.new_version().is_some_and(is_first)
    }

    /// Unlike [`Self::is_beside`], this also holds for a new `order.avsc` and `old/order_v1.avsc`.
    pub(super) fn is_near(&self) -> bool {
        self.is_entry.old || self.is_entry.new
    }

    /// Whether both are entries of one directory, and have one title, like `order.avsc` and `v2/order.avsc`.
    pub(super) fn are_siblings(&self) -> bool {
        self.is_entry.old && self.is_entry.new && self.have_same_title()
    }

    /// Whether the new file is in an archive that the old one is not in.
    pub(super) fn enters_archive(&self) -> bool {
        is_archived(name_at(self.fork, self.files.new))
    }

    /// Returns the outermost version of the new file.
    pub(super) fn new_version(&self) -> Option<&'f PathVersion> {
        self.versions.new.first().copied()
    }

    /// Like [`Self::new_version`], if the old file has none.
    pub(super) fn gained_version(&self) -> Option<&'f PathVersion> {
        self.new_version().filter(|_| self.versions.old.is_empty())
    }

    pub(super) fn is_same_version(&self) -> bool {
        let sides = self.versions.as_ref().map(|side| side.iter());
        let OldNew { old, new } = sides.map(|side| side.map(|version| version.name.numbers()));
        old.eq(new)
    }

    pub(super) fn may_precede(&self) -> bool {
        let OldNew { old, new } = self.orders();
        match (old.last(), new.last()) {
            (None, last) => last.is_some(),
            // Far from `api/v2/order.proto`, a new `sdk/proto/order.proto` is a client's copy.
            (Some(_), None) => self.is_near(),
            // The year of `archive/2024/order.avsc` is no later than a `v2`, nor is the release in `3.1/order_v1.avsc`.
            (Some(old_last), Some(new_last)) => {
                self.numbering() != self.new_version().map(numbering_of)
                    || old < new
                    || (old.len() != new.len() && old_last < new_last)
            }
        }
    }

    /// `None` if the old file has no version.
    pub(super) fn numbering(&self) -> Option<Numbering> {
        self.versions.old.first().copied().map(numbering_of)
    }

    /// Among namesakes with one numbering, the greatest is the likeliest predecessor.
    pub(super) fn rank(&self) -> impl Ord + use<'f> {
        let is_live = !is_archived(&self.files.old.path);
        let place = (is_live, self.is_entry.old);
        (self.have_same_title(), self.fork, self.orders().old, place)
    }

    fn orders(&self) -> OldNew<Vec<&'f VersionOrder>> {
        let orders = |side: &Vec<&'f PathVersion>| side.iter().map(|each| &each.order).collect();
        self.versions.as_ref().map(orders)
    }
}

/// A doubtful version only counts at the `fork`, or in an archive.
fn versions_after(fork: usize, file: &VersionedFile) -> Vec<&PathVersion> {
    let is_in_archive = is_archived(name_at(fork, file));
    let counts = |version: &&PathVersion| {
        version.depth == fork || (version.depth > fork && (!version.is_doubtful || is_in_archive))
    };
    file.versions.iter().filter(counts).collect()
}

/// A doubtful version needs a peer in the `other` path: `batch-7/` can follow `batch-6/`, `latest/` or a file, but `s3/`
/// does not follow `users/`.
fn is_entry(fork: usize, file: &VersionedFile, other: &VersionedFile) -> bool {
    let has_peer = || {
        let words = words_of(name_at(fork, other));
        ends_at(fork, other) || words.is_empty() || words == words_of(name_at(fork, file))
    };
    let is_version = |each: &PathVersion| each.depth == fork && (!each.is_doubtful || has_peer());
    ends_at(fork, file) || is_archived(name_at(fork, file)) || file.versions.iter().any(is_version)
}

fn numbering_of(version: &PathVersion) -> Numbering {
    match &version.name {
        name if name.is_dated() => Numbering::Date,
        name if name.is_ordinal => Numbering::Ordinal,
        _ => Numbering::Version,
    }
}

fn name_at(depth: usize, file: &VersionedFile) -> &Path {
    Path::new(file.path.iter().nth(depth).unwrap_or_default())
}

fn ends_at(depth: usize, file: &VersionedFile) -> bool {
    file.path.iter().count() == depth + 1
}
