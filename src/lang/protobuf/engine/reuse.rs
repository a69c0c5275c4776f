//! Distinguishes a reused number from a rename.
//!
//! If v1 has `string email = 2` and v3 has `string phone = 2`, those two versions alone cannot show
//! what happened. If v2 has no field 2, the number was freed and reused, and v3 reads stored email
//! addresses as phone numbers. If every version has a field 2, the field was only renamed.

use std::ops::Range;
use std::sync::Arc;

use foldhash::HashSet;

use super::ProtobufEngine;
use super::lineage::Ancestor;
use crate::compiler::schema::{ElementId, Pool, Target};
use crate::lang::engine::Mode;
use crate::lang::found::{FoundTypes, TypeAddress};
use crate::lang::protobuf::compare::matching::{Member, Members};
use crate::lang::protobuf::rules::violation::Reuse;
use crate::lang::protobuf::{Earlier, Occasion};
use crate::lang::request::ComparisonRequest;
use crate::model::rules::number_reused;
use crate::model::{Level, OldNew};
use crate::parallel::lock;
use crate::vfs::{FileTree, memoized};
use crate::wording::simple_name;

/// The field or enum value that took a number, as declared in the first version since which the number
/// has been in use without a gap.
struct Taker {
    version: usize,
    owner: Target,
    name: String,
    number: i32,
}

impl ProtobufEngine {
    /// Returns how a `member` of the new type reuses a number of the old type. Returns `None` if the
    /// member may only have been renamed, or if reuse does not matter to the `request`.
    pub(super) fn find_reuse(
        &self,
        request: &ComparisonRequest<'_>,
        types: OldNew<Target>,
        member: Member<'_>,
    ) -> Option<Reuse> {
        let OldNew { old, new } = request.indices;
        let is_check = self.options.mode == Mode::Check;
        let are_adjacent = request.is_latest() && !self.options.is_found(old);
        // Between adjacent versions, the number cannot have been free. That does not hold for a found
        // version, which other commits may follow. A consumer does not change the schema, and the broker
        // accepts a reused number.
        let is_consumer = is_check && !request.applies_edit_rules;
        if are_adjacent || is_consumer || request.levels.profile.mirrors_broker() {
            return None;
        }

        let earlier = memoized(&self.versions_before_reuse, (new, member.id), || {
            self.versions_before_reuse(new, types.new, member)
        })?;
        // The range never includes found versions, but they precede all versions in it.
        let predates_reuse = earlier.contains(&old) || self.options.is_found(old);
        if !predates_reuse || !self.is_certainly_same_type(request.indices, types) {
            return None;
        }
        Some(
            if is_check && earlier.end < new && !self.blames_inherited_reuse(request, earlier.end) {
                Reuse::Inherited
            } else {
                Reuse::Break
            },
        )
    }

    /// Whether a check also fails for a number that the existing version `taker` took. The user can ask for that. And
    /// a range such as `git:v1..HEAD` ends with the very version that is checked.
    fn blames_inherited_reuse(&self, request: &ComparisonRequest<'_>, taker: usize) -> bool {
        let is_checked = taker + 1 == request.indices.new
            && self.pool(taker) == self.pool(request.indices.new)
            && self.options.trees[taker]
                .as_ref()
                .is_some_and(FileTree::is_checked_out_commit);
        is_checked || request.levels.level_of(&number_reused::RULE) == Some(Level::Error)
    }

    /// Returns the versions of a type in which the number of a `member` of version `new` was free, or
    /// belonged to another member. The range ends at the version that took the number, under any name.
    ///
    /// Returns `None` if no version shows that the number was free, or if the member was only restored.
    fn versions_before_reuse(
        &self,
        new: usize,
        owner: Target,
        member: Member<'_>,
    ) -> Option<Range<usize>> {
        let mut taker = Taker {
            version: new,
            owner,
            name: member.name.to_owned(),
            number: member.number,
        };
        // Walk back to the version that took the number.
        for ancestor in self.known_ancestors(new, owner) {
            let Some((owner, former)) = ancestor.target.zip(ancestor.numbered(member.number))
            else {
                break;
            };
            // The baseline already used this number, so the branch did not add the reuse.
            if !self.options.found.is_empty() {
                return None;
            }
            if let Some(known) =
                lock(&self.versions_before_reuse).get(&(ancestor.version, former.id))
            {
                return known.clone();
            }
            taker = Taker {
                version: ancestor.version,
                owner,
                name: former.name.to_owned(),
                ..taker
            };
        }

        let before: Vec<_> = self.known_ancestors(taker.version, taker.owner).collect();
        let may_be_renamed = before
            .first()
            .is_some_and(|previous| self.may_have_number(previous, &taker));
        if may_be_renamed || self.is_restored(&taker, &before) {
            return None;
        }
        let oldest = before
            .last()
            .map_or(taker.version, |ancestor| ancestor.version);
        Some(oldest..taker.version)
    }

    /// Like [`Self::ancestors`], but skips versions that lack the type while its file has errors. A
    /// syntax error would otherwise make all numbers of the type look free.
    fn known_ancestors(&self, new: usize, target: Target) -> impl Iterator<Item = Ancestor> {
        let address = self
            .pool(new)
            .and_then(|pool| TypeAddress::of(&pool, target));
        self.ancestors(new, target).filter(move |ancestor| {
            let files = self.files(ancestor.version).zip(address.as_ref());
            let has_errors = files.is_some_and(|(files, address)| files.is_broken(&address.file));
            ancestor.target.is_some() || !has_errors
        })
    }

    /// Whether the `previous` version lacks the taker's type, but may have it under another name.
    ///
    /// If `Limits limits` becomes `SeatLimits limits`, and the only field of that message is renamed too, the
    /// two messages do not match. Number 1 would then look new, although it was never free.
    fn may_have_number(&self, previous: &Ancestor, taker: &Taker) -> bool {
        if previous.target.is_some() {
            return false;
        }
        let step = OldNew {
            old: previous.version,
            new: taker.version,
        };
        let replaced = self.types_before_switch(step, taker.owner).into_iter();
        let mut members = replaced.filter_map(|former| Members::of(&previous.pool, former));
        members.any(|members| members.numbered(taker.number).is_some())
    }

    /// Whether a version `before` the taker, or a found version, has a member with the same name and
    /// number. Removing `email = 2` and adding it back later is not a reuse.
    fn is_restored(&self, taker: &Taker, before: &[Ancestor]) -> bool {
        let has_taker = |earlier: &Ancestor| {
            let namesake = earlier
                .members()
                .and_then(|members| members.named(&taker.name));
            namesake.is_some_and(|namesake| namesake.number == taker.number)
        };
        let mut found = (0..self.options.found.len()).filter_map(|old| {
            let predecessors = self.predecessors(OldNew {
                old,
                new: taker.version,
            });
            Some(Ancestor {
                version: old,
                pool: self.pool(old)?,
                target: predecessors.get(&taker.owner).copied(),
            })
        });
        before.iter().any(has_taker) || found.any(|earlier| has_taker(&earlier))
    }

    /// Whether two matched types are known to be the same type: they have the same simple name, or the
    /// new type is used by another declaration and can be traced back to the old one.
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

        // If nothing uses a message, its rename is only guessed from the names of its fields. That is
        // too uncertain to report a break.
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
        self.is_ancestor(indices, types)
    }
}

/// Like [`ProtobufEngine::find_reuse`], for a number that was only free in commits that are no versions of the history.
pub(super) fn find_reuse_in_git(
    request: &ComparisonRequest<'_>,
    in_git: &[Earlier],
    pool: &Pool,
    old: Target,
    member: Member<'_>,
) -> Option<Reuse> {
    // The broker accepts a reused number.
    if request.levels.profile.mirrors_broker() {
        return None;
    }
    (was_freed(in_git, pool, old, member) || was_taken_twice(in_git, pool, old, member))
        .then_some(Reuse::Break)
}

/// Whether the branch took the number of `member`, which was free where it forked, and never had the member that the `old` type has
/// at that number.
fn was_taken_twice(in_git: &[Earlier], pool: &Pool, old: Target, member: Member<'_>) -> bool {
    let Some(former) = Members::of(pool, old).and_then(|members| members.numbered(member.number))
    else {
        return false;
    };
    let on_branch = in_git
        .iter()
        .filter(|version| matches!(version.occasion, Occasion::Own));
    let names: Vec<_> = names_in(on_branch, pool, old, member.number).collect();
    names.iter().any(Option::is_some)
        && names.contains(&None)
        && !names.contains(&Some(former.name))
}

/// Whether the commits between the two versions show that the number of `member` was free, after the `old` type had
/// another member at it. A member that was only removed and restored, before or after a rename, is no other one.
fn was_freed(in_git: &[Earlier], pool: &Pool, old: Target, member: Member<'_>) -> bool {
    let Some(former) = Members::of(pool, old).and_then(|members| members.numbered(member.number))
    else {
        return false;
    };
    let mut names = landed_names(in_git, pool, old, member.number);

    // The versions come newest first, so this ends at the last one in which the number was free.
    let mut own_names: HashSet<&str> = names.by_ref().map_while(|name| name).collect();
    own_names.insert(member.name);
    let mut before = names.flatten();
    !own_names.contains(former.name)
        && before.find(|name| *name == former.name || own_names.contains(name)) == Some(former.name)
}

/// Whether the commits that were found `in_git` end before the `former` member of the `old` type, whose number has another
/// name now. The missing ones could then show that the number was free.
pub(super) fn ends_before(
    in_git: &[Earlier],
    pool: &Pool,
    old: Target,
    former: Member<'_>,
) -> bool {
    let mut names = landed_names(in_git, pool, old, former.number).peekable();
    names.peek().is_some() && names.all(|name| name != Some(former.name))
}

/// Returns the name that a `number` of the `old` type had in each commit between the two versions, newest first.
fn landed_names<'e>(
    in_git: &'e [Earlier],
    pool: &Pool,
    old: Target,
    number: i32,
) -> impl Iterator<Item = Option<&'e str>> {
    let landed = in_git
        .iter()
        .filter(|version| matches!(version.occasion, Occasion::Landed));
    names_in(landed, pool, old, number)
}

/// Returns `None` for a version in which the number was free.
fn names_in<'e>(
    versions: impl Iterator<Item = &'e Earlier>,
    pool: &Pool,
    old: Target,
    number: i32,
) -> impl Iterator<Item = Option<&'e str>> {
    let address = TypeAddress::of(pool, old);
    versions.filter_map(move |version| {
        let (_, target) = version
            .types
            .iter()
            .find(|(start, _)| Some(start) == address.as_ref())?;
        let members = Members::of(&version.pool, *target);
        Some(members.and_then(|members| Some(members.numbered(number)?.name)))
    })
}
