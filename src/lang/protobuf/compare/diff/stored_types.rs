//! Tells which types may be stored or sent by themselves, such as events.
//!
//! If such a message is deleted and recreated, it reads the data of its former self. A request or the type of a field does
//! not: its data stays with the method or field, whatever type takes the name later. A field that returns with its type
//! has its own check.

use std::iter;

use foldhash::HashSet;

use super::Diff;
use crate::compiler::schema::{ElementId, MessageId, Pool, Target};
use crate::wording::simple_name;

impl Diff<'_> {
    /// Returns the added messages and enums that no method or older message uses, unless the old version has their
    /// name elsewhere.
    pub fn added_stored_types(&self) -> Vec<Target> {
        if self.matching.added.is_empty() {
            return Vec::new();
        }
        let pool = self.pools.new;
        let added: HashSet<ElementId> = self.matching.added.iter().copied().collect();
        let is_added = |id: ElementId| {
            let mut enclosing = iter::successors(Some(id), |&id| pool.enclosing(id));
            enclosing.any(|id| added.contains(&id))
        };

        let used = used_types(pool, |id| !is_added(ElementId::Message(id)));
        let old_names: HashSet<&str> = self.pools.old.type_names().collect();
        let is_stored = |target: &Target| {
            let name = pool.target_name(*target);
            ElementId::from_target(*target).is_some_and(is_added)
                && !used.contains(target)
                && name.is_some_and(|name| !old_names.contains(name))
        };
        pool.types().filter(is_stored).collect()
    }

    /// Returns the types of an `earlier` version that a method used, or a message that the old version still has. Its package
    /// may have been renamed since.
    pub(super) fn types_used_in_earlier(&self, earlier: &Pool) -> HashSet<Target> {
        let old_names: HashSet<&str> = self.pools.old.type_names().map(simple_name).collect();
        used_types(earlier, |id| {
            old_names.contains(simple_name(&earlier[id].name))
        })
    }
}

/// Returns the types that are reachable from the methods, or from the messages for which `is_user` holds.
fn used_types(pool: &Pool, is_user: impl Fn(MessageId) -> bool) -> HashSet<Target> {
    let methods = pool.methods();
    let payloads = methods.flat_map(|method| [method.request, method.response]);
    let users = pool.message_ids().filter(|&id| is_user(id));
    HashSet::from_iter(pool.reachable_types(payloads.chain(users)))
}
