//! Relates a violation against a found version to the field that took the number of another one.
//!
//! If `Coupon coupon = 2` gave way to `Refund refund = 2` long ago, every field that `Refund` gains can
//! clash with one of `Coupon`. `check/old_breaks.rs` decides whether the branch is to blame for that.

use std::iter::successors;

use foldhash::HashSet;

use crate::compiler::field_key;
use crate::compiler::schema::{ElementId, Pool};
use crate::lang::found::FollowedType;
use crate::lang::node::FieldReplacement;
use crate::model::OldNew;

/// Returns the replacement if the declarations are fields with different names.
pub(super) fn of_fields(
    pools: OldNew<&Pool>,
    ids: OldNew<ElementId>,
    followed: &[FollowedType],
) -> Option<FieldReplacement> {
    let OldNew { old, new } = pools.fields(ids)?;
    if old.name == new.name {
        return None;
    }

    let owner = pools.old.target_name(pools.old.owner(ids.old))?;
    let outer_name = pools.old.full_name(outermost_type(pools.old, ids.old)?);
    let nested = owner.strip_prefix(&outer_name)?.split('.').skip(1);
    let key = field_key(nested, old.number);
    let is_reuse = followed.iter().any(|followed| {
        *followed.in_found.name == outer_name && followed.interrupted.contains(&key)
    });
    Some(FieldReplacement {
        old_name: pools.old.full_name(ids.old),
        is_reuse,
    })
}

/// Returns the replacement if the declarations are in types whose names differ, as do those of all fields
/// that use them.
///
/// If one commit replaces the field and deletes `Coupon`, the search takes `Refund` for its new name. The
/// violations are then reported inside `Refund`, and not on the field.
pub(super) fn of_types(pools: OldNew<&Pool>, ids: OldNew<ElementId>) -> Option<FieldReplacement> {
    let types = pools.zip(ids).map(|(pool, id)| outermost_type(pool, id));
    let types = types.both()?;
    if pools.old.simple_name(types.old) == pools.new.simple_name(types.new) {
        return None;
    }

    let OldNew { old, new } = pools
        .zip(types)
        .map(|(pool, id)| names_of_fields_using(pool, id));
    let is_replaced = !old.is_empty() && !new.is_empty() && old.is_disjoint(&new);
    is_replaced.then(|| FieldReplacement {
        old_name: pools.old.full_name(types.old),
        is_reuse: false,
    })
}

/// Returns the top-level message or enum that contains a declaration.
fn outermost_type(pool: &Pool, declaration: ElementId) -> Option<ElementId> {
    let owner = ElementId::from_target(pool.owner(declaration));
    successors(owner, |&inner| pool.parent(inner).map(ElementId::Message)).last()
}

fn names_of_fields_using(pool: &Pool, used: ElementId) -> HashSet<&str> {
    let messages = pool.messages.iter().filter(|message| !message.map_entry);
    let fields = messages.flat_map(|message| &message.fields);
    fields
        .filter(|field| pool.used_type(field) == pool.owner(used))
        .map(|field| &*field.name)
        .collect()
}
