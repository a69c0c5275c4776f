//! Follows one type from each commit to its parent.
//!
//! Only a single commit is ever evidence of a rename, so two types that existed side by side are never
//! taken for one.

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
    /// The declaration that it has seen last.
    pub oldest: Declaration,
    /// Older commits can have an absent type, because it may have been removed and restored.
    pub is_present: bool,
    /// Whether the name belongs to another type in all older commits.
    has_ended: bool,
    /// The files of the other copies, each of which has a history of its own.
    rivals: HashSet<RepoPath>,
    /// The aliases of all declarations that it has seen. One can be added long after its rename.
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
            rivals: HashSet::default(),
        }
    }

    /// Records the other copies among `types`, which must be the current point of the walk.
    pub fn add_rivals(&mut self, types: &RepositoryTypes, is_excluded: IsExcluded<'_>) {
        let is_copy = |other: &&Declaration| {
            other.file != self.oldest.file
                && is_peer(other, &self.oldest, is_excluded)
                && is_auxiliary(other) == is_auxiliary(&self.oldest)
        };
        let copies = types.named(self.oldest.name()).filter(is_copy);
        self.rivals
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

    /// Tries each kind of evidence in turn, the strongest first.
    fn find_elsewhere<'t>(
        &self,
        types: &'t RepositoryTypes,
        commit: &'t CommitChanges,
        is_excluded: IsExcluded<'_>,
    ) -> Option<&'t Declaration> {
        let choose = |mut candidates: Vec<&'t Declaration>| {
            candidates.retain(|other| is_peer(other, &self.oldest, is_excluded));
            self.nearest(candidates)
        };
        let named = || choose(self.by_name(types)).or_else(|| choose(self.by_alias(commit)));

        // The other evidence needs the commit that added the declaration.
        if !self.is_present {
            return named();
        }
        choose(self.moved(commit))
            .or_else(named)
            .or_else(|| choose(self.in_other_package(commit)))
            .or_else(|| choose(commit.replaced_by(&self.oldest.name().simple).collect()))
    }

    fn moved<'t>(&self, commit: &'t CommitChanges) -> Vec<&'t Declaration> {
        let removed = commit.removed(&self.oldest.name().simple);
        removed
            .filter(|copy| copy.name() == self.oldest.name() && self.resembles(copy))
            .collect()
    }

    /// A test fixture is never an earlier version of a production type. Among copies, the name alone is not enough.
    fn by_name<'t>(&self, types: &'t RepositoryTypes) -> Vec<&'t Declaration> {
        let is_unique = self.rivals.is_empty() && !self.oldest.name().simple.is_empty();
        let names = [self.oldest.name(), self.newest.name()].into_iter().dedup();
        names
            .flat_map(|name| types.named(name))
            .filter(|other| is_auxiliary(other) == is_auxiliary(&self.oldest))
            .filter(|other| {
                is_unique || (!self.rivals.contains(&other.file) && self.resembles(other))
            })
            .collect()
    }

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

    /// Chooses the candidate with the most similar path. Those that differ must not tie.
    fn nearest<'t>(&self, candidates: Vec<&'t Declaration>) -> Option<&'t Declaration> {
        let similarity = |other: &&Declaration| {
            shared_parts(Path::new(&*other.file), Path::new(&*self.oldest.file))
        };
        let nearest = candidates.into_iter().max_set_by_key(similarity);
        let are_same = nearest.iter().map(|other| other.scanned.digest).all_equal();
        let first = nearest
            .into_iter()
            .min_by_key(|other| (&other.file, &other.name().simple));
        first.filter(|_| are_same)
    }
}

/// Whether one can be a version of the other. An excluded file has no compatibility guarantee.
fn is_peer(one: &Declaration, other: &Declaration, is_excluded: IsExcluded<'_>) -> bool {
    one.language() == other.language() && is_excluded(one) == is_excluded(other)
}

fn is_auxiliary(declaration: &Declaration) -> bool {
    is_test_or_third_party(&declaration.file, &declaration.name().namespace)
}
