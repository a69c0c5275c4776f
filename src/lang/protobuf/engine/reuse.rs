//! Tells a reused number from a rename.
//!
//! Both look the same between two versions. Only the versions in between show whether the number was
//! ever free, and so went to another member.

use std::sync::Arc;

use super::ProtobufEngine;
use super::lineage::Ancestor;
use crate::compiler::schema::{ElementId, Target};
use crate::lang::engine::Mode;
use crate::lang::found::FoundTypes;
use crate::lang::protobuf::compare::matching::Member;
use crate::lang::request::ComparisonRequest;
use crate::model::OldNew;
use crate::vfs::memoized;
use crate::wording::simple_name;

/// How a member came to have the number of another one.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Reuse {
    Break,
    /// A version before the checked one took the number, and no later version can undo that.
    Inherited,
}

impl ProtobufEngine {
    /// Returns how a `member` of the new type reuses a number of the old type, unless it was only renamed.
    pub(super) fn find_reuse(
        &self,
        request: &ComparisonRequest<'_>,
        types: OldNew<Target>,
        member: Member<'_>,
    ) -> Option<Reuse> {
        let OldNew { old, new } = request.indices;
        let is_check = self.options.mode == Mode::Check;
        let is_previous = request.is_latest() && !self.options.is_found(old);
        // The broker accepts a reused number, and a consumer does not change the schema.
        let is_consumer = is_check && !request.is_about_edits;
        if is_previous || is_consumer || request.levels.profile.mirrors_broker() {
            return None;
        }

        let taken_in = memoized(&self.takers, (new, member.id), || {
            self.number_taken_in(new, types.new, member)
        });
        let taken_in = taken_in.filter(|&taken_in| old < taken_in)?;
        if !self.is_certainly_same_type(request.indices, types) {
            return None;
        }
        Some(if is_check && taken_in < new {
            Reuse::Inherited
        } else {
            Reuse::Break
        })
    }

    /// Returns the version since which the number of a `member` of version `new` has been in use, under any
    /// name. Returns `None` if that version only restored a member.
    fn number_taken_in(&self, new: usize, owner: Target, member: Member<'_>) -> Option<usize> {
        let ancestors = Vec::from_iter(self.ancestors(new, owner));
        let (mut taken_in, mut taker) = (new, member);
        for ancestor in &ancestors {
            let members = ancestor.members();
            let Some(former) = members.and_then(|members| members.numbered(member.number)) else {
                break;
            };
            (taken_in, taker) = (ancestor.version, former);
        }
        // In a found history, that would be an old break.
        if taken_in < new && !self.options.found.is_empty() {
            return None;
        }

        let has_taker = |earlier: &Ancestor| {
            let namesake = earlier
                .members()
                .and_then(|members| members.named(taker.name));
            namesake.is_some_and(|namesake| namesake.number == taker.number)
        };
        let mut before = ancestors
            .iter()
            .filter(|ancestor| ancestor.version < taken_in);
        let mut found = (0..self.options.found.len()).filter_map(|old| {
            Some(Ancestor {
                version: old,
                pool: self.pool(old)?,
                target: self.predecessors(OldNew { old, new }).get(&owner).copied(),
            })
        });
        let is_restored = before.any(has_taker) || found.any(|earlier| has_taker(&earlier));
        (!is_restored).then_some(taken_in)
    }

    /// Whether two types have the same simple name, or a user shows that one was renamed to the other.
    fn is_certainly_same_type(&self, indices: OldNew<usize>, types: OldNew<Target>) -> bool {
        let pools = self.pools(indices);
        let Some(names) = pools
            .as_ref()
            .and_then(|pools| pools.as_ref().map(Arc::as_ref).type_names(types))
        else {
            return false;
        };
        if simple_name(names.old) == simple_name(names.new) {
            return true;
        }

        // A rename of a message that nothing uses is guessed from the names of its fields.
        let is_unused = self.with_users(indices.new, |users| {
            let itself = ElementId::from_target(types.new)?;
            Some(users.users_of(itself)?.iter().all(|&user| user == itself))
        });
        if is_unused == Some(true) {
            return false;
        }
        if let Some(FoundTypes::Followed(followed)) = self.options.found.get(indices.old) {
            let mut former_names = followed
                .iter()
                .filter_map(|followed| followed.name_in_found(names.new));
            return former_names.any(|name| name == names.old);
        }
        let mut ancestors = self.ancestors(indices.new, types.new);
        let ancestor = ancestors.find(|ancestor| ancestor.version == indices.old);
        ancestor.is_some_and(|ancestor| ancestor.target == Some(types.old))
    }
}
