//! Finds the types that have the same place in two versions of a field.
//!
//! A type that is no union counts as a union with one member, so that `long` has the place of the
//! `long` in `null | long`. Members correspond if they have the same label. Of the others,
//! primitives correspond if one can be promoted to the other. Named types do if they are related:
//! they have the same short name, or one has an alias for the other, or most members were kept.

use std::collections::VecDeque;
use std::slice;

use foldhash::{HashMap, HashSet};

use super::AvroMatching;
use crate::lang::avro::budget::AvroBudget;
use crate::lang::avro::schema::{AvroKind, AvroSchema, AvroType, TypeId};
use crate::model::OldNew;

impl AvroMatching<'_> {
    /// Goes through two versions of a type, and pairs the named types that have the same place in
    /// them. Unnamed types with the same place are returned instead, if either has attributes.
    pub(super) fn pair_by_place(
        &mut self,
        ids: OldNew<TypeId>,
        budget: &mut AvroBudget,
    ) -> Vec<OldNew<TypeId>> {
        let mut parts = Vec::new();
        self.visit_place(ids, &mut parts, budget);
        parts
    }

    /// Visits the members that correspond in two types. This does not enter named types, so it
    /// nests no deeper than the text does.
    fn visit_place(
        &mut self,
        ids: OldNew<TypeId>,
        parts: &mut Vec<OldNew<TypeId>>,
        budget: &mut AvroBudget,
    ) {
        let members = self
            .schemas
            .types(ids)
            .zip(ids.as_ref())
            .map(|(avro_type, id)| match &avro_type.kind {
                AvroKind::Union(members) => members,
                _ => slice::from_ref(id),
            });
        budget.spend_steps(members.old.len() + members.new.len());

        if has_same_labels(self.schemas, members) {
            for (&old, &new) in members.old.iter().zip(members.new) {
                self.visit_member(OldNew { old, new }, parts, budget);
            }
        } else {
            for ids in corresponding_members(self.schemas, members, budget) {
                self.visit_member(ids, parts, budget);
            }
        }
    }

    /// Records two members that correspond, and goes on with their contents.
    fn visit_member(
        &mut self,
        ids: OldNew<TypeId>,
        parts: &mut Vec<OldNew<TypeId>>,
        budget: &mut AvroBudget,
    ) {
        let types = self.schemas.types(ids);
        if types.old.name.is_some() || types.new.name.is_some() {
            self.pair(ids);
            return;
        }

        if has_attributes(types.old) || has_attributes(types.new) {
            parts.push(ids);
        }
        if let (&AvroKind::Array(old), &AvroKind::Array(new))
        | (&AvroKind::Map(old), &AvroKind::Map(new)) = (&types.old.kind, &types.new.kind)
        {
            self.visit_place(OldNew { old, new }, parts, budget);
        }
    }
}

fn has_attributes(avro_type: &AvroType) -> bool {
    !avro_type.properties.is_empty() || !avro_type.annotations.is_empty()
}

/// Returns whether two unions have the same labels in the same order, as most do.
fn has_same_labels(schemas: OldNew<&AvroSchema>, members: OldNew<&[TypeId]>) -> bool {
    let labels = schemas
        .zip(members)
        .map(|(schema, members)| members.iter().map(|&id| schema.types[id].label()));
    labels.old.eq(labels.new)
}

/// Returns the members of two unions that correspond to each other. The strongest evidence comes
/// first, and each later step only looks at the old members that are still unpaired.
fn corresponding_members(
    schemas: OldNew<&AvroSchema>,
    members: OldNew<&[TypeId]>,
    budget: &mut AvroBudget,
) -> Vec<OldNew<TypeId>> {
    let mut pairing = AvroMemberPairing {
        schemas,
        unpaired: members.map(|members| members.iter().copied().collect()),
        pairs: Vec::new(),
    };
    pairing.pair_by_key(AvroType::label);
    pairing.pair_by_key(|avro_type| avro_type.short_name().unwrap_or(avro_type.label()));
    pairing.pair_first(has_alias_for_other, budget);
    pairing.pair_first(is_similar, budget);
    if pairing.unpaired.old.len() == 1 && pairing.unpaired.new.len() == 1 {
        pairing.pair_first(are_enums_or_fixed, budget);
    }
    pairing.pair_by_promotion(members.new);
    pairing.pairs
}

/// The members of two unions while they are being paired.
struct AvroMemberPairing<'a> {
    schemas: OldNew<&'a AvroSchema>,
    /// The members that have no counterpart yet.
    unpaired: OldNew<VecDeque<TypeId>>,
    pairs: Vec<OldNew<TypeId>>,
}

impl AvroMemberPairing<'_> {
    /// Pairs the members that have the same key.
    fn pair_by_key(&mut self, key: fn(&AvroType) -> &str) {
        let mut candidates = HashMap::default();
        for &new in &self.unpaired.new {
            candidates
                .entry(key(&self.schemas.new.types[new]))
                .or_insert(new);
        }

        for &old in &self.unpaired.old {
            if let Some(new) = candidates.remove(key(&self.schemas.old.types[old])) {
                self.pairs.push(OldNew { old, new });
            }
        }
        self.forget_paired();
    }

    /// Pairs each old member with the first new one for which a condition holds.
    fn pair_first(&mut self, holds: fn(OldNew<&AvroType>) -> bool, budget: &mut AvroBudget) {
        for &old in &self.unpaired.old {
            for (position, &new) in self.unpaired.new.iter().enumerate() {
                let types = self.schemas.types(OldNew { old, new });
                budget.spend_steps(steps_to_compare(types.old) + steps_to_compare(types.new));
                if budget.is_exhausted() {
                    return;
                }
                if holds(types) {
                    self.pairs.push(OldNew { old, new });
                    self.unpaired.new.remove(position);
                    break;
                }
            }
        }
        self.forget_paired();
    }

    /// Pairs each remaining old primitive with the first of `all_new_members` that it is promoted
    /// to, even if that is paired already. If `int | long` becomes `long`, both are read as `long`.
    fn pair_by_promotion(&mut self, all_new_members: &[TypeId]) {
        for &old in &self.unpaired.old {
            // A union can have thousands of named types, and none of them is promoted.
            let removed = &self.schemas.old.types[old];
            if removed.name.is_some() {
                continue;
            }

            let mut candidates = all_new_members.iter().copied();
            let promoted =
                candidates.find(|&new| removed.promotes_to(&self.schemas.new.types[new]));
            if let Some(new) = promoted {
                self.pairs.push(OldNew { old, new });
            }
        }
    }

    fn forget_paired(&mut self) {
        let old: HashSet<TypeId> = self.pairs.iter().map(|ids| ids.old).collect();
        let new: HashSet<TypeId> = self.pairs.iter().map(|ids| ids.new).collect();
        self.unpaired.old.retain(|id| !old.contains(id));
        self.unpaired.new.retain(|id| !new.contains(id));
    }
}

/// Returns how much there is to look at in a type, to find out whether it is related to another.
fn steps_to_compare(avro_type: &AvroType) -> usize {
    let aliases = avro_type.name.as_ref().map_or(0, |name| name.aliases.len());
    1 + aliases + avro_type.kind.fields().len() + avro_type.kind.symbols().len()
}

/// Readers reject these types by name alone. Unless they are paired, accepting the new name would
/// hide every change to their symbols or size.
fn are_enums_or_fixed(types: OldNew<&AvroType>) -> bool {
    matches!(
        (&types.old.kind, &types.new.kind),
        (AvroKind::Enum { .. }, AvroKind::Enum { .. }) | (AvroKind::Fixed(_), AvroKind::Fixed(_))
    )
}

fn has_alias_for_other(types: OldNew<&AvroType>) -> bool {
    types.new.has_alias(types.old.label()) || types.old.has_alias(types.new.label())
}

/// Returns whether one of two primitives can be promoted to the other, or whether a named type has
/// kept its size or most of its members.
fn is_similar(types: OldNew<&AvroType>) -> bool {
    let OldNew { old, new } = types;
    if old.name.is_none() {
        return old.promotes_to(new) || new.promotes_to(old);
    }
    if old.kind.keyword() != new.kind.keyword() || old.kind.fixed_size() != new.kind.fixed_size() {
        return false;
    }

    let old_names: HashSet<&str> = old.kind.member_names().collect();
    if old_names.is_empty() {
        return new.kind.member_names().next().is_none();
    }
    let kept = new
        .kind
        .member_names()
        .filter(|name| old_names.contains(name));
    2 * kept.count() > old_names.len()
}
