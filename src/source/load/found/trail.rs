//! Follows one type from each commit to its parent.
//!
//! Only a single commit is ever evidence of a move or a rename, so two types that existed side by side
//! are never taken for one.

use std::path::Path;

use foldhash::HashSet;
use itertools::Itertools;

use super::index::{Declaration, RepositoryTypes, UndoneCommit, file_name};
use crate::model::shared_parts;
use crate::wording::simple_name;

/// Tells the declarations of tests, third parties and excluded paths from all others.
pub type IsAuxiliary<'a> = &'a dyn Fn(&Declaration) -> bool;

/// Where a type is at the current point of a walk.
pub struct Trail {
    /// The declaration from which the walk started.
    pub first: Declaration,
    /// The oldest one so far.
    pub last: Declaration,
    /// Older commits can have an absent type, because it may have been removed and restored.
    pub is_present: bool,
    /// Whether the name alone does not identify the type.
    has_copies: bool,
}

impl Trail {
    pub fn new(first: Declaration, types: &RepositoryTypes, is_auxiliary: IsAuxiliary<'_>) -> Self {
        let is_copy =
            |other: &Declaration| other.file != first.file && is_peer(other, &first, is_auxiliary);
        let has_copies = first.name().simple.is_empty() || types.named(first.name()).any(is_copy);
        Self {
            has_copies,
            last: first.clone(),
            first,
            is_present: true,
        }
    }

    /// Finds the type in `types`, which are the state before the `undone` commit.
    pub fn step_back(
        &mut self,
        types: &RepositoryTypes,
        undone: &UndoneCommit,
        is_auxiliary: IsAuxiliary<'_>,
    ) {
        let in_place = types
            .named(self.last.name())
            .find(|other| other.file == self.last.file);
        let found = in_place.or_else(|| self.find_elsewhere(types, undone, is_auxiliary));
        let found = found.cloned();

        self.is_present = found.is_some();
        if let Some(found) = found {
            self.last = found;
        }
    }

    /// Tries each kind of evidence in turn, the strongest first.
    fn find_elsewhere<'t>(
        &self,
        types: &'t RepositoryTypes,
        undone: &'t UndoneCommit,
        is_auxiliary: IsAuxiliary<'_>,
    ) -> Option<&'t Declaration> {
        let choose = |mut candidates: Vec<&'t Declaration>| {
            candidates.retain(|other| is_peer(other, &self.first, is_auxiliary));
            self.nearest(candidates)
        };
        let lasting = || choose(self.by_name(types)).or_else(|| choose(self.by_alias(undone)));
        if !self.is_present {
            return lasting();
        }
        choose(self.moved(undone))
            .or_else(lasting)
            .or_else(|| choose(self.in_other_package(undone)))
            .or_else(|| choose(self.replaced_in_members(undone)))
    }

    /// Returns the copies that the commit removed, and that have the same file name or contents.
    fn moved<'t>(&self, undone: &'t UndoneCommit) -> Vec<&'t Declaration> {
        let last = &self.last;
        let namesakes = |declarations: &'t [Declaration]| {
            let all = declarations.iter();
            all.filter(|other| other.name() == last.name())
        };
        let kept: HashSet<&str> = namesakes(&undone.later).map(|copy| &*copy.file).collect();
        let removed = namesakes(&undone.earlier).filter(|copy| !kept.contains(&*copy.file));
        removed
            .filter(|copy| {
                file_name(&copy.file) == file_name(&last.file)
                    || copy.scanned.digest == last.scanned.digest
            })
            .collect()
    }

    fn by_name<'t>(&self, types: &'t RepositoryTypes) -> Vec<&'t Declaration> {
        if self.has_copies {
            return Vec::new();
        }
        let names = [self.last.name(), self.first.name()];
        let found = names.into_iter().flat_map(|name| types.named(name));
        found.unique_by(|found| found.id()).collect()
    }

    fn by_alias<'t>(&self, undone: &'t UndoneCommit) -> Vec<&'t Declaration> {
        let aliases = [&self.first, &self.last].map(|known| &known.scanned.aliases);
        let retired = undone.retired.iter();
        retired
            .filter(|other| aliases.iter().any(|aliases| aliases.contains(other.name())))
            .collect()
    }

    /// Returns the types with the same simple name whose file got another package. If the file also
    /// moved, it must have kept its name and most of its types.
    fn in_other_package<'t>(&self, undone: &'t UndoneCommit) -> Vec<&'t Declaration> {
        let last = &self.last;
        let is_same_file = |file: &str| {
            let [earlier, later] = [(&undone.earlier, file), (&undone.later, &*last.file)].map(
                |(declarations, file)| -> HashSet<_> {
                    let in_file = declarations.iter().filter(|other| *other.file == *file);
                    in_file.map(|other| &other.name().simple).collect()
                },
            );
            *file == *last.file || 2 * earlier.intersection(&later).count() > earlier.len()
        };

        let retired = undone.retired.iter();
        retired
            .filter(|other| other.name().simple == last.name().simple)
            .filter(|other| file_name(&other.file) == file_name(&last.file))
            .filter(|other| is_same_file(&other.file))
            .collect()
    }

    /// Returns the types that the commit removed, and whose place in a field or method this one took.
    fn replaced_in_members<'t>(&self, undone: &'t UndoneCommit) -> Vec<&'t Declaration> {
        if undone.retired.is_empty() {
            return Vec::new();
        }
        let uses = |declarations: &'t [Declaration]| {
            declarations.iter().flat_map(|user| {
                let uses = user.scanned.uses.iter();
                uses.map(|used| ((&user.name().simple, used.member), simple_name(&used.name)))
            })
        };
        let members: HashSet<_> = uses(&undone.later)
            .filter(|(_, name)| *name == self.last.name().simple)
            .map(|(member, _)| member)
            .collect();
        let former_names: HashSet<&str> = uses(&undone.earlier)
            .filter(|(member, _)| members.contains(member))
            .map(|(_, name)| name)
            .collect();

        let retired = undone.retired.iter();
        retired
            .filter(|other| former_names.contains(&*other.name().simple))
            .collect()
    }

    /// Chooses the candidate with the most similar path. Those that differ must not tie.
    fn nearest<'t>(&self, candidates: Vec<&'t Declaration>) -> Option<&'t Declaration> {
        let similarity = |other: &&Declaration| {
            shared_parts(Path::new(&*other.file), Path::new(&*self.last.file))
        };
        let nearest = candidates.into_iter().max_set_by_key(similarity);
        let are_same = nearest.iter().map(|other| other.scanned.digest).all_equal();
        let first = nearest.into_iter().min_by_key(|other| &other.file);
        first.filter(|_| are_same)
    }
}

/// Whether one can be a version of the other. A fixture is no earlier version of the real thing.
fn is_peer(one: &Declaration, other: &Declaration, is_auxiliary: IsAuxiliary<'_>) -> bool {
    one.language() == other.language() && is_auxiliary(one) == is_auxiliary(other)
}
