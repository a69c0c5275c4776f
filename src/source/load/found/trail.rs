//! Follows one type from each commit to its parent, across moves and renames.
//!
//! A rename is only recognized within a single commit. If one commit adds `Money` and a later one deletes
//! `Price`, the two existed side by side, so they are never taken for the same type.

use std::path::Path;
use std::sync::Arc;

use foldhash::HashSet;
use itertools::Itertools;

use super::commit::CommitChanges;
use super::declaration::{Declaration, RepoPath};
use super::index::RepositoryTypes;
use crate::model::{FullName, OldNew, file_name, is_test_or_third_party, shared_parts};

pub type IsExcluded<'a> = &'a dyn Fn(&Declaration) -> bool;

/// Where a type is at the current point of a walk.
pub struct Trail {
    /// The declaration from which the walk started.
    pub newest: Declaration,
    /// The oldest declaration found so far. It is the current one if `is_present` is set.
    pub oldest: Declaration,
    /// Whether the current commit has the type. The trail continues if not, because the type may have been
    /// removed and later restored.
    pub is_present: bool,
    /// Whether the name belongs to another type in all older commits.
    has_ended: bool,
    /// The files of the other copies of the type. Each copy has a history of its own, so the trail must not
    /// jump to one of them.
    other_copies: HashSet<RepoPath>,
    /// The Avro aliases of all declarations on the trail. They accumulate because an alias can be added
    /// many commits after the rename that it describes.
    aliases: HashSet<FullName>,
}

impl Trail {
    pub fn new(newest: Declaration) -> Self {
        Self {
            aliases: newest.scanned.aliases.iter().cloned().collect(),
            oldest: newest.clone(),
            newest,
            is_present: true,
            has_ended: false,
            other_copies: HashSet::default(),
        }
    }

    /// Records the other copies among `types`, which must be the current point of the walk. A test fixture
    /// does not count as a copy of a production type, because [`Self::by_name`] never confuses the two.
    pub fn record_copies(&mut self, types: &RepositoryTypes, is_excluded: IsExcluded<'_>) {
        let is_copy = |other: &&Declaration| {
            other.file != self.oldest.file
                && can_be_same_type(other, &self.oldest, is_excluded)
                && is_test_or_vendored(other) == is_test_or_vendored(&self.oldest)
        };
        let copies = types.named(self.oldest.name()).filter(is_copy);
        self.other_copies
            .extend(copies.map(|copy| Arc::clone(&copy.file)));
    }

    /// Finds the type in `types`, which are the state before a `commit`.
    pub fn step_back(
        &mut self,
        types: &RepositoryTypes,
        commit: &CommitChanges,
        is_excluded: IsExcluded<'_>,
    ) {
        if self.has_ended {
            return;
        }
        let in_place = types
            .named(self.oldest.name())
            .find(|other| other.file == self.oldest.file);
        let found = in_place.or_else(|| self.find_elsewhere(types, commit, is_excluded));

        self.is_present = found.is_some();
        if let Some(found) = found {
            self.oldest = found.clone();
            self.aliases.extend(found.scanned.aliases.iter().cloned());
        }
    }

    /// Makes the type absent from the current commit and all older ones.
    pub fn end(&mut self) {
        self.is_present = false;
        self.has_ended = true;
    }

    /// Finds the type when its file no longer declares it under the same name. Tries the strongest evidence
    /// first: a move, the same full name, an alias, a change of package, and a change of a field's
    /// type, as when the commit removes `Price` and turns `Price total` into `Money total`.
    fn find_elsewhere<'t>(
        &self,
        types: &'t RepositoryTypes,
        commit: &'t CommitChanges,
        is_excluded: IsExcluded<'_>,
    ) -> Option<&'t Declaration> {
        let choose = |mut candidates: Vec<&'t Declaration>| {
            candidates.retain(|other| can_be_same_type(other, &self.oldest, is_excluded));
            self.nearest(candidates)
        };
        let named = || choose(self.by_name(types)).or_else(|| choose(self.by_alias(commit)));

        // The other kinds of evidence only apply if `commit` added the declaration, which it did not if the
        // type was already absent.
        if !self.is_present {
            return named();
        }
        choose(self.moved(commit))
            .or_else(named)
            .or_else(|| choose(self.in_other_package(commit)))
            .or_else(|| choose(commit.replaced_by(&self.oldest.name().simple).collect()))
    }

    /// Returns the similar declarations with the same full name that `commit` removed from other files.
    fn moved<'t>(&self, commit: &'t CommitChanges) -> Vec<&'t Declaration> {
        let removed = commit.removed(&self.oldest.name().simple);
        removed
            .filter(|copy| copy.name() == self.oldest.name() && self.resembles(copy))
            .collect()
    }

    /// Returns the declarations with the full name of the trail's oldest or newest declaration.
    ///
    /// A test fixture is never an earlier version of a production type. If the type has copies, such as
    /// `a/order.proto` and `b/order.proto`, the name alone is not enough: a candidate must resemble the
    /// type, and must not be one of the other copies. The same goes for an Avro schema without a name.
    fn by_name<'t>(&self, types: &'t RepositoryTypes) -> Vec<&'t Declaration> {
        let is_unique = self.other_copies.is_empty() && !self.oldest.name().simple.is_empty();
        let names = [self.oldest.name(), self.newest.name()].into_iter().dedup();
        names
            .flat_map(|name| types.named(name))
            .filter(|other| is_test_or_vendored(other) == is_test_or_vendored(&self.oldest))
            .filter(|other| {
                is_unique || (!self.other_copies.contains(&other.file) && self.resembles(other))
            })
            .collect()
    }

    /// Returns the types that `commit` retired and that an alias names.
    fn by_alias<'t>(&self, commit: &'t CommitChanges) -> Vec<&'t Declaration> {
        let mut found = Vec::new();
        for alias in &self.aliases {
            let retired = commit.retired(&alias.simple);
            found.extend(retired.filter(|other| other.name() == alias));
        }
        found
    }

    /// Returns the types with the same simple name whose file got another package. If the file also
    /// moved, it must have kept most of its types.
    fn in_other_package<'t>(&self, commit: &'t CommitChanges) -> Vec<&'t Declaration> {
        let is_same_file = |other: &&Declaration| {
            let (old, new) = (&*other.file, &*self.oldest.file);
            old == new || commit.keeps_most_types(OldNew { old, new })
        };
        let retired = commit.retired(&self.oldest.name().simple);
        retired.filter(is_same_file).collect()
    }

    /// Whether a declaration has the same file name or contents.
    fn resembles(&self, other: &Declaration) -> bool {
        file_name(&other.file) == file_name(&self.oldest.file)
            || other.scanned.digest == self.oldest.scanned.digest
    }

    /// Chooses the candidate with the most similar path. Returns `None` if the best candidates tie and
    /// differ in their contents.
    fn nearest<'t>(&self, candidates: Vec<&'t Declaration>) -> Option<&'t Declaration> {
        let similarity = |other: &&Declaration| {
            shared_parts(Path::new(&*other.file), Path::new(&*self.oldest.file))
        };
        let nearest = candidates.into_iter().max_set_by_key(similarity);
        if !nearest.iter().map(|other| other.scanned.digest).all_equal() {
            return None;
        }
        nearest
            .into_iter()
            .min_by_key(|other| (&other.file, &other.name().simple))
    }
}

/// Whether two declarations can be versions of one type. An excluded file has no compatibility guarantee,
/// so it is never an earlier version of a checked one, or the reverse.
fn can_be_same_type(one: &Declaration, other: &Declaration, is_excluded: IsExcluded<'_>) -> bool {
    one.language() == other.language() && is_excluded(one) == is_excluded(other)
}

fn is_test_or_vendored(declaration: &Declaration) -> bool {
    is_test_or_third_party(&declaration.file, &declaration.name().namespace)
}
