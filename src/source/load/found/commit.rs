//! The changes that one commit made to the types, as evidence of moves and renames.
//!
//! A declaration is *removed* if its file no longer has it, which includes a move to another file. Its name
//! is *retired* if no type has that full name in this commit or in any later one.

use ecow::EcoString;
use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::declaration::Declaration;
use crate::model::{FullName, OldNew};
use crate::wording::simple_name;

pub struct CommitChanges {
    /// The declarations in the changed files, before and after the commit.
    pub declarations: OldNew<Vec<Declaration>>,
    /// The declarations that the commit removed from their files, by simple name.
    removed: HashMap<EcoString, Vec<Declaration>>,
    /// The retired names. Only these can be former names of another type.
    retired: HashSet<FullName>,
    /// Maps a simple name to the simple names that it replaced in a field or a method. If `Price total = 1`
    /// became `Money total = 1`, then `Money` maps to `Price`.
    replaced: HashMap<EcoString, HashSet<EcoString>>,
    /// The simple names in each changed file. Empty unless a name is retired.
    names_by_file: OldNew<HashMap<String, HashSet<EcoString>>>,
}

impl CommitChanges {
    /// Compares the `declarations` in the changed files, before and after the commit. `later_names` has the
    /// names of all types in this commit and in later ones.
    pub fn new(declarations: OldNew<Vec<Declaration>>, later_names: &HashSet<FullName>) -> Self {
        let mut changes = Self {
            declarations,
            removed: HashMap::default(),
            retired: HashSet::default(),
            replaced: HashMap::default(),
            names_by_file: OldNew::default(),
        };
        let declarations = &changes.declarations;
        let kept: HashSet<_> = declarations.new.iter().map(Declaration::key).collect();
        for old in &declarations.old {
            if !kept.contains(&old.key()) {
                let entries = changes.removed.entry(old.name().simple.clone());
                entries.or_default().push(old.clone());
            }
            if !later_names.contains(old.name()) {
                changes.retired.insert(old.name().clone());
            }
        }

        if !changes.retired.is_empty() {
            changes.replaced = replaced_types(declarations);
            changes.names_by_file = declarations.as_ref().map(|side| names_by_file(side));
        }
        changes
    }

    pub fn removed(&self, simple_name: &str) -> impl Iterator<Item = &Declaration> + use<'_> {
        self.removed.get(simple_name).into_iter().flatten()
    }

    pub fn retired(&self, simple_name: &str) -> impl Iterator<Item = &Declaration> + use<'_> {
        self.removed(simple_name)
            .filter(|removed| self.is_retired(removed))
    }

    /// Returns all removed declarations, in the order of their files and names.
    pub fn all_removed(&self) -> Vec<Declaration> {
        let removed = self.removed.values().flatten();
        removed
            .sorted_by_key(|removed| removed.key())
            .cloned()
            .collect()
    }

    pub fn is_retired(&self, removed: &Declaration) -> bool {
        self.retired.contains(removed.name())
    }

    /// Returns the retired types whose place in a field or a method was taken by a type of this name.
    pub fn replaced_by(&self, simple_name: &str) -> impl Iterator<Item = &Declaration> + use<'_> {
        let former_names = self.replaced.get(simple_name).into_iter().flatten();
        former_names.flat_map(|name| self.retired(name))
    }

    /// Whether the file `files.new` declares more than half of the simple names that `files.old` declared
    /// before the commit. That suggests that the file moved.
    pub fn keeps_most_types(&self, files: OldNew<&str>) -> bool {
        let names = self.names_by_file.as_ref().zip(files);
        let names = names.map(|(by_file, file)| by_file.get(file)).both();
        names.is_some_and(|OldNew { old, new }| 2 * old.intersection(new).count() > old.len())
    }
}

/// Identifies a field or a method before and after a commit.
#[derive(PartialEq, Eq, Hash)]
pub struct MemberKey<'d> {
    /// `None` if the owner's full name exists on only one side, so the owner may have changed its
    /// namespace.
    namespace: Option<&'d str>,
    owner: &'d str,
    pub member: u64,
}

/// Maps a member to the declaration that owns it, and to the name of its type as written. A member has
/// several entries if its owner has copies, or if it names several types.
pub type UsesByMember<'d> = HashMap<MemberKey<'d>, Vec<(&'d Declaration, &'d str)>>;

/// Indexes the uses of types before and after a commit.
///
/// The namespace is part of the key for a type that exists on both sides. Otherwise, if a commit deleted
/// `v1.Order` and edited `v2.Order`, their unrelated fields with the same number would be paired.
pub fn uses_by_member(declarations: &OldNew<Vec<Declaration>>) -> OldNew<UsesByMember<'_>> {
    let names = declarations
        .as_ref()
        .map(|side| side.iter().map(Declaration::name).collect::<HashSet<_>>());
    declarations.as_ref().map(|side| {
        let mut by_member = UsesByMember::default();
        for user in side {
            let name = user.name();
            let stays = names.old.contains(name) && names.new.contains(name);
            for used in &user.scanned.uses {
                let key = MemberKey {
                    namespace: stays.then_some(&*name.namespace),
                    owner: &name.simple,
                    member: used.member,
                };
                by_member.entry(key).or_default().push((user, &used.name));
            }
        }
        by_member
    })
}

/// Computes [`CommitChanges::replaced`]. A member only counts if it swapped exactly one type for another.
fn replaced_types(
    declarations: &OldNew<Vec<Declaration>>,
) -> HashMap<EcoString, HashSet<EcoString>> {
    let OldNew { old, new } = uses_by_member(declarations);
    let simple_names = |uses: &[(_, &str)]| -> HashSet<EcoString> {
        uses.iter()
            .map(|(_, name)| simple_name(name).into())
            .collect()
    };

    let mut replaced: HashMap<EcoString, HashSet<EcoString>> = HashMap::default();
    for (member, new) in &new {
        let Some(old) = old.get(member) else {
            continue;
        };
        let (old, new) = (simple_names(old), simple_names(new));
        if let Ok(former) = old.difference(&new).exactly_one()
            && let Ok(new_name) = new.difference(&old).exactly_one()
        {
            let former_names = replaced.entry(new_name.clone()).or_default();
            former_names.insert(former.clone());
        }
    }
    replaced
}

fn names_by_file(declarations: &[Declaration]) -> HashMap<String, HashSet<EcoString>> {
    let mut by_file: HashMap<_, HashSet<_>> = HashMap::default();
    for declaration in declarations {
        let names = by_file.entry(declaration.file.to_string()).or_default();
        names.insert(declaration.name().simple.clone());
    }
    by_file
}
