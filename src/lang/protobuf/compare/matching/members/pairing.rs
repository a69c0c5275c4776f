//! Pairs the members of two versions of a type: by name, then by normalized name, then by number.

use std::hash::Hash;

use foldhash::{HashMap, HashMapExt as _, HashSet};

use super::prefixes::Prefixes;
use super::{Member, Members};
use crate::lang::protobuf::compare::matching::places::Places;
use crate::model::OldNew;

impl<'p> OldNew<Members<'p>> {
    /// Returns each member with its counterpart, if any.
    pub(in crate::lang::protobuf::compare::matching) fn pairs(
        &self,
        places: &Places<'_>,
    ) -> impl Iterator<Item = OldNew<Option<Member<'p>>>> + use<'_, 'p> {
        self.pairs_from(0, places)
    }

    /// Like [`Self::pairs`], but skips leading fields that are known to be unchanged.
    pub(in crate::lang::protobuf::compare::matching) fn pairs_to_compare(
        &self,
        places: &Places<'_>,
    ) -> impl Iterator<Item = OldNew<Option<Member<'p>>>> + use<'_, 'p> {
        let fields = self.old.fields.iter().zip(self.new.fields);
        let unchanged = fields.take_while(|(old, new)| old.is_self_contained() && old == new);
        self.pairs_from(unchanged.count(), places)
    }

    fn pairs_from(
        &self,
        start: usize,
        places: &Places<'_>,
    ) -> impl Iterator<Item = OldNew<Option<Member<'p>>>> + use<'_, 'p> {
        // Most edits only append members, so pair the leading members by position instead of
        // looking them up.
        let in_place = self.old.iter_from(start).zip(self.new.iter_from(start));
        let in_place_count = in_place
            .take_while(|(old, new)| old.number == new.number && old.name == new.name)
            .count();
        let end = start + in_place_count;

        let mut pairing = MemberPairing {
            versions: self,
            unpaired: OldNew {
                old: self.old.iter_from(end).collect(),
                new: self.new.iter_from(end).collect(),
            },
            pairs: Vec::new(),
        };
        pairing.pair_all(places);

        let in_place = (start..end).map(|index| OldNew {
            old: Some(self.old.get(index)),
            new: Some(self.new.get(index)),
        });
        in_place.chain(pairing.finish())
    }

    /// Whether a name moved to a different field: the old field was retired, keeping its number and
    /// kind of type, and a field with a new number took over the name. A retired field is deprecated, or
    /// its name contains the old one. Without either sign, the old field was renumbered.
    ///
    /// ```proto
    /// int32 id = 1;  // becomes: int32 legacy_id = 1; string id = 2;
    /// ```
    pub(crate) fn passes_name_on(&self, same_named: OldNew<Member<'_>>) -> bool {
        if same_named.old.field.is_none() || self.old.numbered(same_named.new.number).is_some() {
            return false;
        }
        let Some(renamed) = self.new.numbered(same_named.old.number) else {
            return false;
        };

        let has_new_name = self.old.named(renamed.name).is_none();
        let is_deprecated = renamed.field.is_some_and(|field| field.is_deprecated);
        let recalls_name =
            delimit_words(renamed.name).contains(&delimit_words(same_named.old.name));
        // If the old type moved with the name, `billing_address` is not a retired `address`.
        let old_type = same_named.old.simple_type(self.old.pool);
        let type_moved = renamed.simple_type(self.new.pool) != old_type
            && same_named.new.simple_type(self.new.pool) == old_type;
        let is_retired = is_deprecated || (recalls_name && !type_moved);
        // A message or enum may be renamed with the field. The two are then compared as usual.
        let shape = |member: Member<'_>| member.field.map(|field| (field.kind, field.is_repeated));
        has_new_name && is_retired && shape(renamed) == shape(same_named.old)
    }

    /// Whether more than half of the old members still exist under the same or an equivalent name.
    /// Always true if the old type is empty.
    pub(in crate::lang::protobuf::compare::matching) fn keeps_most(&self) -> bool {
        let kept_count = if self.old.is_enum() {
            self.count_kept_meanings()
        } else {
            self.count_kept_names()
        };
        let old_count = self.old.len();
        old_count == 0 || 2 * kept_count > old_count
    }

    fn count_kept_names(&self) -> usize {
        self.old
            .iter()
            .filter(|member| self.new.named(member.name).is_some())
            .count()
    }

    fn count_kept_meanings(&self) -> usize {
        let old_prefixes = prefixes_of(&self.old, &[]);
        let new_prefixes = prefixes_of(&self.new, &[]);

        let mut new_meanings = HashSet::default();
        for value in self.new.iter() {
            new_meanings.extend(new_prefixes.meanings(value.name));
        }

        let mut count = 0;
        for value in self.old.iter() {
            let meanings = old_prefixes.meanings(value.name);
            if meanings
                .iter()
                .any(|meaning| new_meanings.contains(meaning))
            {
                count += 1;
            }
        }
        count
    }
}

/// Pairs the members that could not be matched by position.
struct MemberPairing<'m, 'p> {
    versions: &'m OldNew<Members<'p>>,
    unpaired: OldNew<Vec<Member<'p>>>,
    pairs: Vec<OldNew<Member<'p>>>,
}

impl<'p> MemberPairing<'_, 'p> {
    /// Applies each pairing heuristic, from strongest to weakest.
    fn pair_all(&mut self, places: &Places<'_>) {
        if self.unpaired.old.is_empty() || self.unpaired.new.is_empty() {
            return;
        }

        self.pair_by_name();
        if self.versions.new.is_enum() {
            let prefixes = OldNew {
                old: prefixes_of(&self.versions.old, &self.unpaired.old),
                new: prefixes_of(&self.versions.new, &self.unpaired.new),
            };
            self.pair_by_meaning_and_number(&prefixes);
            self.pair_by_meaning(&prefixes);
        }
        self.pair_by_number(places);
    }

    fn pair_by_name(&mut self) {
        let versions = self.versions;
        self.pair_if(
            |old| [old.name],
            |new| [new.name],
            |pair| !versions.passes_name_on(pair),
        );
    }

    fn pair_by_meaning_and_number(&mut self, prefixes: &OldNew<Prefixes<'_>>) {
        self.pair(
            |old| numbered_meanings(&prefixes.old, old),
            |new| numbered_meanings(&prefixes.new, new),
        );
    }

    /// Pairs enum values whose names differ only in prefix or case.
    fn pair_by_meaning(&mut self, prefixes: &OldNew<Prefixes<'_>>) {
        self.pair(
            |old| prefixes.old.meanings(old.name),
            |new| prefixes.new.meanings(new.name),
        );
    }

    fn pair_by_number(&mut self, places: &Places<'_>) {
        self.pair_if(
            |old| [old.number],
            |new| [new.number],
            |pair| !places.are_unrelated_extensions(pair.map(|member| member.id)),
        );
    }

    /// Pairs each old member with the first new member that shares a key.
    fn pair<K: Eq + Hash>(
        &mut self,
        old_keys: impl Fn(Member<'p>) -> Vec<K>,
        new_keys: impl Fn(Member<'p>) -> Vec<K>,
    ) {
        self.pair_if(old_keys, new_keys, |_| true);
    }

    /// Pairs each unpaired old member with the first new member that shares a key, provided it is
    /// still available and `is_plausible` accepts the pair.
    fn pair_if<K: Eq + Hash, Keys: IntoIterator<Item = K>>(
        &mut self,
        old_keys: impl Fn(Member<'p>) -> Keys,
        new_keys: impl Fn(Member<'p>) -> Keys,
        is_plausible: impl Fn(OldNew<Member<'p>>) -> bool,
    ) {
        let members = std::mem::take(&mut self.unpaired);

        let mut index_by_key = HashMap::with_capacity(members.new.len());
        for (index, new) in members.new.iter().enumerate() {
            for key in new_keys(*new) {
                index_by_key.entry(key).or_insert(index);
            }
        }

        let mut available: Vec<Option<Member<'p>>> = members.new.into_iter().map(Some).collect();
        self.unpaired.old.reserve(members.old.len());
        for old in members.old {
            let counterpart = old_keys(old).into_iter().find_map(|key| {
                let index = *index_by_key.get(&key)?;
                available[index].take_if(|new| is_plausible(OldNew { old, new: *new }))
            });
            match counterpart {
                Some(new) => self.pairs.push(OldNew { old, new }),
                None => self.unpaired.old.push(old),
            }
        }
        self.unpaired.new = available.into_iter().flatten().collect();
    }

    /// Returns the pairs, then the removed members, and then the added ones.
    fn finish(self) -> impl Iterator<Item = OldNew<Option<Member<'p>>>> + use<'p> {
        let paired = self.pairs.into_iter().map(|pair| pair.map(Some));
        let removed = self.unpaired.old.into_iter().map(OldNew::only_old);
        let added = self.unpaired.new.into_iter().map(OldNew::only_new);
        paired.chain(removed).chain(added)
    }
}

/// Returns `_old_city_` for `old_city` and `oldCity`, so that `city` is not found in `capacity`.
fn delimit_words(name: &str) -> String {
    let mut words = String::from("_");
    let mut previous = '_';
    for letter in name.chars() {
        if previous.is_ascii_lowercase() && (letter.is_ascii_uppercase() || letter.is_ascii_digit())
        {
            words.push('_');
        }
        words.push(letter.to_ascii_lowercase());
        previous = letter;
    }
    words + "_"
}

/// Returns the prefixes shared by most of an enum's values, or by most of the `unpaired` values.
fn prefixes_of<'p>(values: &Members<'p>, unpaired: &[Member<'p>]) -> Prefixes<'p> {
    let all_names: Vec<&str> = values.iter().map(|value| value.name).collect();
    let unpaired_names: Vec<&str> = unpaired.iter().map(|value| value.name).collect();
    Prefixes::new(values.owner_name(), &[&all_names, &unpaired_names])
}

/// Returns each normalized form of an enum value's name, paired with its number.
fn numbered_meanings(prefixes: &Prefixes<'_>, value: Member<'_>) -> Vec<(String, i32)> {
    let meanings = prefixes.meanings(value.name).into_iter();
    meanings.map(|meaning| (meaning, value.number)).collect()
}
