//! What the versions before the old one say about the numbers and names of fields and enum values.

use std::collections::BTreeSet;
use std::sync::Arc;

use foldhash::HashMap;
use itertools::Itertools;

use super::{Diff, TypeDiff};
use crate::protobuf::matching::{Member, Members};
use crate::protobuf::schema::{ElementId, FileId, Pool};

/// A version before the old one, or one of its files.
#[derive(Clone, Debug)]
pub struct Earlier {
    /// Its declarations.
    pub pool: Arc<Pool>,
    /// When they existed, for a sentence: `in v2.proto`, `until commit 71aa48a`.
    pub when: Arc<str>,
}

/// A field or enum value of an earlier version.
#[derive(Clone, Debug)]
pub struct FormerMember {
    /// Its number.
    pub number: i32,
    /// Its simple name.
    pub name: String,
    /// See [`Member::simple_type`].
    pub simple_type: String,
    /// See [`Earlier::when`].
    pub when: Arc<str>,
}

/// For each new member, the latest earlier ones that had its number and its name.
#[derive(Debug, Default)]
pub struct Memory {
    by_number: HashMap<ElementId, FormerMember>,
    by_name: HashMap<ElementId, FormerMember>,
}

impl Memory {
    /// Looks through the versions that `earlier` returns, newest first. It is only called if there
    /// are new members.
    pub fn new(diff: &Diff<'_>, earlier: impl FnOnce() -> Vec<Earlier>) -> Self {
        let mut memory = Self::default();
        let types_by_name = diff
            .types_with_newcomers()
            .into_group_map_by(|types| types.members.old.owner_name());
        if types_by_name.is_empty() {
            return memory;
        }

        for version in earlier() {
            let copies_by_name = version
                .pool
                .types()
                .filter_map(|target| Members::of(&version.pool, target))
                .filter(|members| types_by_name.contains_key(members.owner_name()))
                .into_group_map_by(Members::owner_name);

            for (name, copies) in &copies_by_name {
                memory.recall_copies(diff, &types_by_name[name], copies, &version);
            }
        }
        memory
    }

    /// Remembers what the copies of a type in an earlier version say about those that are edited.
    fn recall_copies<'a>(
        &mut self,
        diff: &Diff<'a>,
        edited: &[&TypeDiff<'a>],
        copies: &[Members<'_>],
        version: &Earlier,
    ) {
        let by_file: HashMap<&str, &Members<'_>> = copies
            .iter()
            .map(|copy| (&*copy.file().name, copy))
            .collect();

        for types in edited {
            // Other files may have unrelated copies, so one of those only counts without a choice.
            let former = match by_file.get(&*types.members.old.file().name) {
                Some(in_same_file) => Some(*in_same_file),
                None if edited.len() == 1 => copies.last(),
                None => None,
            };
            if let Some(former) = former
                && former.is_enum() == types.members.old.is_enum()
            {
                for (_, newcomer) in diff.newcomers(types) {
                    self.recall(newcomer, former, version);
                }
            }
        }
    }

    fn recall(&mut self, newcomer: Member<'_>, former: &Members<'_>, version: &Earlier) {
        let remember = |member: Member<'_>| FormerMember {
            number: member.number,
            name: member.name.to_owned(),
            simple_type: member.simple_type(&version.pool),
            when: Arc::clone(&version.when),
        };

        let named = former.named(newcomer.name);
        if let Some(member) = named {
            let entry = self.by_name.entry(newcomer.id);
            entry.or_insert_with(|| remember(member));
        }

        // With aliases, one number has several names. The one that is back counts.
        let same = named.filter(|member| member.number == newcomer.number);
        if let Some(member) = same.or_else(|| former.numbered(newcomer.number)) {
            let entry = self.by_number.entry(newcomer.id);
            entry.or_insert_with(|| remember(member));
        }
    }

    /// Returns the latest member that had the number of a new one.
    pub fn of_number(&self, member: &Member<'_>) -> Option<&FormerMember> {
        self.by_number.get(&member.id)
    }

    /// Returns the latest member that had the name of a new one.
    pub fn of_name(&self, member: &Member<'_>) -> Option<&FormerMember> {
        self.by_name.get(&member.id)
    }
}

impl<'a> Diff<'a> {
    /// Returns the old files whose earlier versions matter, because one of their types has a member
    /// with a new number or name.
    pub fn files_with_newcomers(&self) -> BTreeSet<FileId> {
        self.types_with_newcomers()
            .map(|types| self.pools.old.file(types.members.old.owner))
            .collect()
    }

    fn types_with_newcomers(&self) -> impl Iterator<Item = &TypeDiff<'a>> {
        self.types
            .iter()
            .filter(|types| self.newcomers(types).next().is_some())
    }
}
