//! Pairs types that occupy the same position in two versions of a field.
//!
//! A non-union type is treated as a single-member union, so `long` corresponds to the `long` in
//! `null | long`. Members are first paired by label. Remaining primitives are paired if one is
//! promotable to the other. Remaining named types are paired if they share a short name, are linked
//! by an alias, or kept most of their members.

use std::collections::VecDeque;
use std::slice;

use foldhash::{HashMap, HashSet};

use super::AvroMatching;
use crate::lang::avro::compare::budget::AvroBudget;
use crate::lang::avro::compiler::{AvroKind, AvroSchema, AvroType, TypeId};
use crate::model::OldNew;

impl AvroMatching<'_> {
    /// Walks two versions of a type and pairs the named types in corresponding positions. Returns
    /// the corresponding unnamed types where either side has attributes.
    pub(super) fn pair_by_place(
        &mut self,
        ids: OldNew<TypeId>,
        budget: &mut AvroBudget,
    ) -> Vec<OldNew<TypeId>> {
        let mut parts = Vec::new();
        self.visit_place(ids, &mut parts, budget);
        parts
    }

    /// Visits the corresponding members of two types. Does not descend into named types, so
    /// recursion is bounded by the nesting depth of the source.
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

    /// Records a pair of corresponding members and descends into their contents.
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

/// Pairs the members of two unions, trying the strongest evidence first. Each step considers only
/// the old members that are still unpaired.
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

struct AvroMemberPairing<'a> {
    schemas: OldNew<&'a AvroSchema>,
    unpaired: OldNew<VecDeque<TypeId>>,
    pairs: Vec<OldNew<TypeId>>,
}

impl AvroMemberPairing<'_> {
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

    /// Pairs each old member with the first new member that satisfies `holds`.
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

    /// Pairs each remaining old primitive with the first new member it can be promoted to, even if
    /// that member is already paired. If `int | long` becomes `long`, both are read as `long`.
    fn pair_by_promotion(&mut self, all_new_members: &[TypeId]) {
        for &old in &self.unpaired.old {
            // Skip named types. A union can contain thousands, and they are never promoted.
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

/// Returns the cost of checking whether this type is related to another.
fn steps_to_compare(avro_type: &AvroType) -> usize {
    let aliases = avro_type.name.as_ref().map_or(0, |name| name.aliases.len());
    1 + aliases + avro_type.kind.fields().len() + avro_type.kind.symbols().len()
}

/// Whether both types are enums or both are fixed types.
///
/// Readers reject a renamed enum or fixed type based on its name alone. If the two types were not
/// paired, accepting the rename would hide any change to their symbols or size.
fn are_enums_or_fixed(types: OldNew<&AvroType>) -> bool {
    matches!(
        (&types.old.kind, &types.new.kind),
        (AvroKind::Enum { .. }, AvroKind::Enum { .. }) | (AvroKind::Fixed(_), AvroKind::Fixed(_))
    )
}

fn has_alias_for_other(types: OldNew<&AvroType>) -> bool {
    types.new.has_alias(types.old.label()) || types.old.has_alias(types.new.label())
}

/// Returns whether one primitive is promotable to the other, or a named type kept its size or most
/// of its members.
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
