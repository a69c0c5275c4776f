//! Traces a violation against a found version to a field that was replaced before the branch.
//!
//! If `Refund refund = 2` replaced `Coupon coupon = 2` long ago, every field that a branch adds to
//! `Refund` can conflict with a field of `Coupon`. `check/old_breaks.rs` uses the replacement to decide
//! whether such a violation is an old break.

use std::iter::successors;
use std::sync::Arc;

use foldhash::HashSet;

use super::ProtobufEngine;
use crate::compiler::field_key;
use crate::compiler::schema::{ElementId, Pool};
use crate::lang::found::{FollowedType, FoundTypes, TypeAddress};
use crate::lang::node::FieldReplacement;
use crate::lang::protobuf::compare::diff::NodePair;
use crate::lang::protobuf::compare::matching::Members;
use crate::model::OldNew;

impl ProtobufEngine {
    /// See [`Node::field_replacement`](crate::lang::node::Node::field_replacement).
    pub(super) fn field_replacement(
        &self,
        indices: OldNew<usize>,
        node: NodePair,
    ) -> Option<FieldReplacement> {
        let FoundTypes::Followed(followed) = self.options.found.get(indices.old)? else {
            return None;
        };
        let pools = self.pools(indices)?;
        let pools = pools.as_ref().map(Arc::as_ref);
        let replaced = replaced_type(pools, node).or_else(|| replaced_field(pools, node))?;

        let baseline = self.options.found.len();
        let last_version = (indices.old..=baseline)
            .rfind(|&version| self.still_has(version, pools.old, replaced))?;
        if last_version == baseline {
            // The branch itself replaces the field.
            return None;
        }
        Some(FieldReplacement {
            old_name: pools.old.full_name(replaced),
            last_version,
            is_reuse: was_freed(pools.old, replaced, followed),
        })
    }

    /// Whether `version` has the type or field `id` of `pool`, under the same name.
    ///
    /// A field must also have the same number. If `paths` moved from 3 to 2 and was replaced there, that
    /// break would otherwise excuse a branch that reuses 3.
    fn still_has(&self, version: usize, pool: &Pool, id: ElementId) -> bool {
        let address = TypeAddress::of(pool, pool.owner(id));
        let owner = address.and_then(|address| self.find_type(version, &address));
        let (Some(owner), Some(other)) = (owner, self.pool(version)) else {
            return false;
        };
        pool.field(id).is_none_or(|field| {
            let kept = Members::of(&other, owner).and_then(|members| members.named(&field.name));
            kept.is_some_and(|kept| kept.number == field.number)
        })
    }
}

/// Returns the old field, if the new one has another name.
fn replaced_field(pools: OldNew<&Pool>, node: NodePair) -> Option<ElementId> {
    let ids = node.declarations.both()?;
    let OldNew { old, new } = pools.fields(ids)?;
    (old.name != new.name).then_some(ids.old)
}

/// Returns the old top-level type that contains `node`, if the new type has another name, and the
/// fields that use the two types have no name in common.
///
/// If one commit replaces `Coupon coupon = 2` with `Refund refund = 2` and deletes `Coupon`, the search
/// for found versions concludes that `Coupon` was renamed to `Refund`. The violations are then reported
/// inside `Refund` instead of on the field, so [`replaced_field`] would miss the replacement.
fn replaced_type(pools: OldNew<&Pool>, node: NodePair) -> Option<ElementId> {
    let types = pools
        .zip(node.positions())
        .map(|(pool, id)| outermost_type(pool, id?));
    let types = types.both()?;
    if pools.old.simple_name(types.old) == pools.new.simple_name(types.new) {
        return None;
    }

    let OldNew { old, new } = pools.zip(types).map(|(pool, id)| -> HashSet<_> {
        let fields = pool.fields_using(pool.owner(id));
        fields.map(|(_, field)| &field.name).collect()
    });
    (!old.is_empty() && !new.is_empty() && old.is_disjoint(&new)).then_some(types.old)
}

/// Whether `id` is a field whose number was free in some commit between the found version and the
/// baseline.
fn was_freed(pool: &Pool, id: ElementId, followed: &[FollowedType]) -> bool {
    let (Some(field), Some(outermost)) = (pool.field(id), outermost_type(pool, id)) else {
        return false;
    };
    let outer_name = pool.full_name(outermost);
    let owner_name = pool.target_name(pool.owner(id)).unwrap_or_default();
    let nested = owner_name.split('.').skip(outer_name.split('.').count());
    let key = field_key(nested, field.number);

    let mut owners = followed
        .iter()
        .filter(|followed| *followed.in_found.name == outer_name);
    owners.any(|owner| owner.interrupted.contains(&key))
}

/// Returns the top-level message or enum that contains a declaration.
fn outermost_type(pool: &Pool, declaration: ElementId) -> Option<ElementId> {
    let owner = ElementId::from_target(pool.owner(declaration));
    successors(owner, |&inner| pool.parent(inner).map(ElementId::Message)).last()
}
