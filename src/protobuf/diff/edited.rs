//! Pairs the members of two versions of a message or an enum: by name, then by what the name means, and then by number.

use std::hash::Hash;

use foldhash::HashMap;

use super::members::{Member, Type};
use super::prefixes::Prefixes;
use crate::model::OldNew;
use crate::protobuf::schema::{ElementId, Pool, Target};

/// A message or an enum whose members or reservations differ between two versions.
#[derive(Debug)]
pub struct Edited<'p> {
    /// The old version.
    pub old: Type<'p>,
    /// The new version.
    pub new: Type<'p>,
    /// The new members without a counterpart.
    pub added: Vec<Member<'p>>,
    /// The old members without a counterpart.
    pub removed: Vec<Member<'p>>,
    /// The members that have another name, number or presence, or whose options are written differently.
    pub changed: Vec<OldNew<Member<'p>>>,
}

impl<'p> Edited<'p> {
    /// `None` if nothing was edited.
    pub(super) fn new(pools: OldNew<&'p Pool>, types: OldNew<Target>) -> Option<Self> {
        let OldNew { old, new } = pools
            .zip(types)
            .map(|(pool, target)| Type::new(pool, target))
            .both()?;
        // Most edits only append.
        let same = old
            .members()
            .zip(new.members())
            .take_while(|(was, is)| was.is_same(is))
            .count();
        let [removed, added] = [&old, &new].map(|it| it.members().skip(same).collect::<Vec<_>>());
        if removed.is_empty() && added.is_empty() && old.reserved == new.reserved {
            return None;
        }
        let mut edited = Self {
            old: old.indexed(),
            new: new.indexed(),
            added,
            removed,
            changed: Vec::new(),
        };
        if !edited.removed.is_empty() {
            edited.pair_members(pools);
        }
        Some(edited)
    }

    fn pair_members(&mut self, pools: OldNew<&Pool>) {
        let named = self
            .removed
            .iter()
            .filter(|was| !self.passes_name_on(was, pools))
            .map(|was| (was.id, was.name));
        let named: HashMap<ElementId, &str> = named.collect();
        self.pair(|was| named.get(&was.id).copied(), |is| Some(is.name));
        if self.new.is_enum() && !self.removed.is_empty() && !self.added.is_empty() {
            let (old, new) = (
                Prefixes::of(&self.old, &self.removed),
                Prefixes::of(&self.new, &self.added),
            );
            let numbered = |prefixes: &Prefixes<'_>, Member { name, number, .. }| {
                prefixes
                    .meanings(name)
                    .into_iter()
                    .map(move |meaning| (meaning, number))
            };
            self.pair(|was| numbered(&old, was), |is| numbered(&new, is));
            self.pair(|was| old.meanings(was.name), |is| new.meanings(is.name));
        }
        self.pair(|was| Some(was.number), |is| Some(is.number));
    }

    /// Whether a field keeps its number and type under a new name, while a field with a new number takes its old name.
    fn passes_name_on(&self, was: &Member<'_>, pools: OldNew<&Pool>) -> bool {
        let has_type = |is: &Member<'_>| {
            is.field.is_some() && is.simple_type(pools.new) == was.simple_type(pools.old)
        };
        let is_renamed = |is: Member<'_>| has_type(&is) && self.old.named(is.name).is_none();
        self.new
            .named(was.name)
            .is_some_and(|heir| self.old.numbered(heir.number).is_none())
            && self.new.numbered(was.number).is_some_and(is_renamed)
    }

    /// Pairs the removed and the added members that have a key in common.
    fn pair<K: Eq + Hash, I: IntoIterator<Item = K>, J: IntoIterator<Item = K>>(
        &mut self,
        old_keys: impl Fn(Member<'p>) -> I,
        new_keys: impl Fn(Member<'p>) -> J,
    ) {
        let keys = self.added.iter().enumerate().rev();
        let places: HashMap<K, usize> = keys
            .flat_map(|(at, is)| new_keys(*is).into_iter().map(move |key| (key, at)))
            .collect();
        let mut added: Vec<_> = self.added.drain(..).map(Some).collect();
        self.removed.retain(|old| {
            let new = old_keys(*old)
                .into_iter()
                .find_map(|key| added[*places.get(&key)?].take());
            self.changed.extend(
                new.filter(|new| !old.is_same(new))
                    .map(|new| OldNew { old: *old, new }),
            );
            new.is_none()
        });
        self.added.extend(added.into_iter().flatten());
    }

    /// Whether the type kept its name inside its package. Otherwise, the two may be unrelated.
    pub(super) fn has_same_name(&self) -> bool {
        let [old, new] = [&self.old, &self.new].map(|it| it.name.strip_prefix(&*it.file.package));
        old == new
    }

    /// The members that kept their number, but not their name.
    pub fn renamed(&self) -> impl Iterator<Item = OldNew<Member<'p>>> {
        self.changed
            .iter()
            .copied()
            .filter(|it| it.old.number == it.new.number && it.old.name != it.new.name)
    }

    /// The new members whose name did not have their number before.
    pub fn newcomers(&self) -> impl Iterator<Item = Member<'p>> {
        let changed = self
            .changed
            .iter()
            .filter(|it| (it.old.number, it.old.name) != (it.new.number, it.new.name));
        self.added.iter().copied().chain(changed.map(|it| it.new))
    }
}
