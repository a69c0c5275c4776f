//! What one commit did to the types, as evidence of moves and renames.

use ecow::EcoString;
use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::declaration::Declaration;
use crate::model::{FullName, OldNew};
use crate::wording::simple_name;

pub struct CommitChanges {
    /// The declarations that the commit removed from their files, by simple name.
    removed: HashMap<EcoString, Vec<Declaration>>,
    /// The names of those that no later commit has. Only they can be former names of another type.
    retired: HashSet<FullName>,
    /// For the simple name of each type, those of the types that it replaced in a field or a method.
    replaced: HashMap<EcoString, HashSet<EcoString>>,
    /// The simple names in each changed file. Empty unless a name is retired.
    names_by_file: OldNew<HashMap<String, HashSet<EcoString>>>,
}

impl CommitChanges {
    /// Compares the `declarations` in the changed files, before and after the commit. `later_names` are
    /// those in this commit and in all later ones.
    pub fn new(declarations: &OldNew<Vec<Declaration>>, later_names: &HashSet<FullName>) -> Self {
        let kept: HashSet<_> = declarations.new.iter().map(Declaration::key).collect();
        let mut changes = Self {
            removed: HashMap::default(),
            retired: HashSet::default(),
            replaced: HashMap::default(),
            names_by_file: OldNew::default(),
        };
        for old in &declarations.old {
            if !kept.contains(&old.key()) {
                let namesakes = changes.removed.entry(old.name().simple.clone());
                namesakes.or_default().push(old.clone());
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

    /// Whether a file after the commit has most of the simple names that another had before it.
    pub fn keeps_most_types(&self, files: OldNew<&str>) -> bool {
        let names = self.names_by_file.as_ref().zip(files);
        let names = names.map(|(by_file, file)| by_file.get(file)).both();
        names.is_some_and(|OldNew { old, new }| 2 * old.intersection(new).count() > old.len())
    }
}

fn replaced_types(
    declarations: &OldNew<Vec<Declaration>>,
) -> HashMap<EcoString, HashSet<EcoString>> {
    let OldNew { old, new } = declarations.as_ref().map(|side| {
        let mut by_member: HashMap<_, HashSet<&str>> = HashMap::default();
        for user in side {
            for used in &user.scanned.uses {
                let names = by_member.entry((&user.name().simple, used.member));
                names.or_default().insert(simple_name(&used.name));
            }
        }
        by_member
    });

    let mut replaced: HashMap<EcoString, HashSet<EcoString>> = HashMap::default();
    for (member, new) in &new {
        if let Some(old) = old.get(member)
            && let Ok(former) = old.difference(new).exactly_one()
            && let Ok(successor) = new.difference(old).exactly_one()
        {
            let former_names = replaced.entry((*successor).into()).or_default();
            former_names.insert((*former).into());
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
