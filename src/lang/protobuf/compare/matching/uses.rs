//! Follows the fields of matched messages to the types they use.
//!
//! This discovers the relevant imported types. It also provides the strongest evidence of a move or
//! rename: a field that switched from a removed type to an added one.

use std::iter::zip;

use foldhash::HashSet;

use super::members::Members;
use super::pairs::TypePairs;
use super::places::{Coverage, Places};
use crate::compiler::schema::{ElementId, MessageId, Pool, Target};
use crate::model::OldNew;
use crate::wording::simple_name;

/// The maximum number of members examined to detect renamed types. Past this limit, types are
/// treated as switched and compared structurally.
const MAX_MEMBERS: usize = 2_000_000;

/// Grows a set of type pairs by following fields until it reaches a fixed point.
pub(super) struct UseSearch<'s, 'p> {
    pub(super) pairs: TypePairs,
    /// Unmatched types that may have been moved or renamed.
    pub(super) unmatched: OldNew<HashSet<Target>>,
    pools: OldNew<&'p Pool>,
    places: &'s Places<'p>,
    /// The numbers of declared and used type pairs whose fields have been followed so far.
    followed_declared: usize,
    followed_used: usize,
    members_left: usize,
}

impl<'s, 'p> UseSearch<'s, 'p> {
    pub(super) fn new(pools: OldNew<&'p Pool>, places: &'s Places<'p>) -> Self {
        Self {
            pairs: TypePairs::new(pools.new),
            unmatched: OldNew::default(),
            pools,
            places,
            followed_declared: 0,
            followed_used: 0,
            members_left: MAX_MEMBERS,
        }
    }

    /// Records a pair of types that is already known to match.
    pub(super) fn add(&mut self, types: OldNew<Target>) {
        self.unmatched.old.remove(&types.old);
        self.unmatched.new.remove(&types.new);
        self.pairs.add_declared(types);
    }

    /// Lets a field reveal that a type without a namesake has moved, but never that it was renamed.
    pub(super) fn look_for_moves_only(&mut self) {
        let sides = self.pools.zip(self.pools.swapped());
        self.unmatched = sides.map(|(pool, other)| {
            let other_names: HashSet<&str> = other.type_names().collect();
            let is_alone = |target: &Target| {
                pool.target_name(*target)
                    .is_some_and(|name| !other_names.contains(name))
            };
            pool.types().filter(is_alone).collect()
        });
        self.members_left = 0;
    }

    /// Follows the fields of all pending pairs, including pairs discovered along the way.
    pub(super) fn follow_fields(&mut self) {
        while let Some(types) = self.next_to_follow() {
            if let Some(messages) = types.map(Target::message).both() {
                self.follow_fields_of(messages);
            }
        }
    }

    fn next_to_follow(&mut self) -> Option<OldNew<Target>> {
        if let Some(&types) = self.pairs.declared.get(self.followed_declared) {
            self.followed_declared += 1;
            return Some(types);
        }
        let &types = self.pairs.used.get(self.followed_used)?;
        self.followed_used += 1;
        Some(types)
    }

    fn follow_fields_of(&mut self, ids: OldNew<MessageId>) {
        let pools = self.pools;
        if let Some(shapes) = self.places.shapes()
            && shapes.are_same(ids.map(Target::Message))
        {
            for (&old, &new) in zip(shapes.old.uses(ids.old), shapes.new.uses(ids.new)) {
                self.follow_field(OldNew { old, new });
            }
            return;
        }

        // Many messages have only scalar fields, so there is no point in pairing their members.
        let new_fields = &pools.new[pools.new.with_extensions(ids.new)].fields;
        if new_fields
            .iter()
            .all(|field| field.target == Target::Scalar)
        {
            return;
        }
        let Some(members) = Members::of_both(pools, ids.map(Target::Message)) else {
            return;
        };

        for pair in members.pairs(self.places) {
            if let Some(fields) = pair.map(|member| member?.field).both() {
                self.follow_field(pools.used_types(fields));
            }
        }
    }

    /// Pairs a field's old and new types if they are versions of the same type.
    fn follow_field(&mut self, types: OldNew<Target>) {
        self.follow_names(types);
        if self.are_unmatched(types) && self.keeps_most_members(types) {
            self.add(types);
        }
    }

    /// Pairs the old and new types at a use site if their names match.
    pub(super) fn follow_names(&mut self, types: OldNew<Target>) {
        if self.pairs.contains(types) || !types.are_same_kind() {
            return;
        }
        let Some(OldNew { old, new }) = self.pools.type_names(types) else {
            return;
        };

        if old == new {
            if self.has_members_to_compare(types) {
                self.pairs.add_used(types);
            }
        } else if self.are_unmatched(types) && simple_name(old) == simple_name(new) {
            self.add(types);
        }
    }

    fn are_unmatched(&self, types: OldNew<Target>) -> bool {
        self.unmatched.old.contains(&types.old)
            && self.unmatched.new.contains(&types.new)
            && types.are_same_kind()
    }

    /// Whether both types are fully known and not excluded from reporting.
    fn has_members_to_compare(&self, types: OldNew<Target>) -> bool {
        let Some(declarations) = types.map(ElementId::from_target).both() else {
            return false;
        };
        let file_ids = self.pools.file_ids(declarations);
        let files = self.pools.get(file_ids);

        let is_covered = self.places.coverage(file_ids.map(Some)) > Coverage::Nothing;
        is_covered && !files.old.is_broken && !files.new.is_broken
    }

    fn keeps_most_members(&mut self, types: OldNew<Target>) -> bool {
        let Some(members) = Members::of_both(self.pools, types) else {
            return false;
        };
        let member_count = members.old.len() + members.new.len();
        let Some(members_left) = self.members_left.checked_sub(member_count) else {
            return false;
        };

        self.members_left = members_left;
        members.keeps_most()
    }
}
