//! A new field or enum value reuses a removed number, or a number taken on another branch.
//!
//! This rule is shared by all languages. See `model/rules/NUMBER_REUSED.md`.

use std::iter;

use super::prelude::*;
use crate::compiler::schema::Reserved;
use crate::lang::InheritedReuse;
use crate::lang::protobuf::compare::diff::{
    BranchPrecedent, FormerMember, MemberHistory, TypeDiff, UsedMembers,
};
use crate::lang::protobuf::rules::violation::Reuse;
use crate::model::rules::not_compared::{self, cause_of_hidden_past};
pub use crate::model::rules::number_reused::RULE;
use crate::model::{Incomplete, RuleClass};

/// The reason an added member's number is unavailable.
struct NumberConflict {
    /// The text that follows "uses number 3, which" in the finding's message.
    reason: String,
    /// A suffix for the help text: either empty or ``, and add `reserved 3;` ``.
    further_help: String,
    /// Whether another member had the number, as opposed to this one in another form.
    is_harmful: bool,
}

/// Reports added fields and enum values whose number another version reserves or assigns to a
/// different member.
pub(super) fn check(diff: &Diff<'_>, used_members: &UsedMembers, violations: &mut Collector<'_>) {
    for types in &diff.types {
        let (old, new) = (&types.members.old, &types.members.new);
        for (edit, member) in diff.added_members(types) {
            // If the number exists in the old version, the reading rules compare the two members.
            if old.numbered(member.number).is_some() {
                continue;
            }
            let added = AddedMember {
                member,
                node: edit.node,
                siblings: new,
                old_reserved: old.reserved,
            };
            if let Some(violation) = added.violation(diff, used_members) {
                // This violation also covers the removal of the number's reservation, if any.
                violations.add_explaining(violation, types.reserved_change());
            }
        }
    }

    for target in &used_members.recreated {
        if let Some(members) = Members::of(diff.pools.new, *target) {
            check_recreated(diff, &members, used_members, violations);
        }
    }
}

/// Reports the members of an added type whose numbers meant something else before the type was deleted.
fn check_recreated(
    diff: &Diff<'_>,
    members: &Members<'_>,
    used_members: &UsedMembers,
    violations: &mut Collector<'_>,
) {
    let nothing_reserved = Reserved::default();
    for member in members.iter() {
        let history = used_members.of(&member);
        let past = history
            .past()
            .of_number
            .as_ref()
            .or(history.before_tips.of_number.as_ref());
        if past.is_some_and(|past| member.is_unset_like(&past.member.name)) {
            continue;
        }
        let added = AddedMember {
            member,
            node: NodePair {
                declarations: [None, Some(member.id)].into(),
                containers: [None, Some(members.owner)].into(),
            },
            siblings: members,
            old_reserved: &nothing_reserved,
        };
        if let Some(violation) = added.violation(diff, used_members) {
            violations.add(violation);
        }
    }
}

/// Reports the members that read the values of another one, which the old version had at their number.
///
/// This is a break between the two versions, unlike those of [`check`], which compares with the
/// version that left the number free.
pub(super) fn check_former_owners(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for types in diff.all_type_diffs() {
        for (edit, member) in diff.added_members(types) {
            // The aliases of an enum value count as one member, which has all of their names.
            let (OldNew { old, new }, number) = (&types.members, member.number);
            if let Some(former) = old.numbered(number)
                && new.numbered(number).map(|first| first.id) == Some(member.id)
                && new.named(former.name).map(|kept| kept.number) != Some(number)
            {
                match (violations.options().find_reuse)(types.ids, member) {
                    Some(Reuse::Break) => {
                        violations.reusing_members.insert(member.id.whole());
                        let rename = edit
                            .change(&Property::Name)
                            .map(|change| (edit.node, change));
                        violations
                            .add_explaining(misread(diff, edit, [former, member].into()), rename);
                    }
                    Some(Reuse::Inherited) => {
                        violations
                            .inherited_reuse
                            .get_or_insert_with(|| InheritedReuse {
                                element: edit.node.element(diff.pools),
                                number,
                                former_name: former.name.to_owned(),
                            });
                    }
                    None => {}
                }
            }
        }
    }
}

/// Reports each type with an added member whose past `is_hidden`, because commits are `missing`.
pub fn with_hidden_past(
    diff: &Diff<'_>,
    missing: &Incomplete,
    is_hidden: impl Fn(&TypeDiff<'_>, Member<'_>) -> bool,
) -> Vec<ProtobufViolation> {
    let cause = cause_of_hidden_past(missing);
    let mut violations = Vec::new();
    for types in &diff.types {
        let mut changes = Vec::new();
        for (edit, member) in diff.added_members(types) {
            if is_hidden(types, member) {
                changes.push(
                    Change::added(Property::Number, member.number)
                        .inside(edit.node.element(diff.pools)),
                );
            }
        }
        if changes.is_empty() {
            continue;
        }
        let node = NodePair::of(types.members.as_ref().map(|members| members.owner));
        let missing = missing.clone();
        let violation = Violation::about(
            &not_compared::RULE,
            diff.pools,
            node,
            changes,
            move |context| not_compared::describe_hidden_past(context.element, &missing, &RULE),
        );
        violations.push(
            violation
                .caused_by(cause)
                .with_dedup_key(DedupKey::Rule(RULE.id)),
        );
    }
    violations
}

fn misread(diff: &Diff<'_>, edit: &Edit, members: OldNew<Member<'_>>) -> ProtobufViolation {
    let number = members.new.number;
    let former_name = members.old.name.to_owned();
    let describe = move |context: &mut Context<'_, '_>| {
        let help = if context.needs_zero(number) {
            context.restore_zero(&former_name)
        } else {
            context.leave_number("a new number", number)
        };
        let (element, name) = (context.element, context.name());
        let OldNew { old, new } = context.places;
        Description::new(
            format!("`{element}` uses number {number}, which was `{former_name}` {old}"),
            help,
        )
        .consequence(format!(
            "`{former_name}` written {old} reads as `{name}` {new}"
        ))
    };

    // If the wire types differ, the rules about types know what happens to a value.
    let wire_types = members.map(|member| member.field.map(|field| field.kind.wire_type()));
    let names = members.map(|member| member.name.to_owned());
    let changes = vec![Change::added(Property::Number, number).with_handover(Some(names))];
    Violation {
        class: RuleClass::Loss,
        impact: (wire_types.old == wire_types.new).then_some(Impact::Misread),
        ..Violation::about(&RULE, diff.pools, edit.node, changes, describe)
    }
}

/// A member with a number that the old version of its type does not use.
#[derive(Clone, Copy)]
struct AddedMember<'m, 'p> {
    member: Member<'p>,
    node: NodePair,
    /// All members of the new type.
    siblings: &'m Members<'p>,
    old_reserved: &'m Reserved,
}

impl AddedMember<'_, '_> {
    fn violation(self, diff: &Diff<'_>, used_members: &UsedMembers) -> Option<ProtobufViolation> {
        let conflict = self.find_conflict(diff.pools.new, used_members)?;
        let Member { name, number, .. } = self.member;
        let history = used_members.of(&self.member);
        let names = match &history.past().of_number {
            Some(past) if history.rivals.is_empty() => {
                Some([past.member.name.clone(), name.to_owned()].into())
            }
            _ => None,
        };
        let mut changes = vec![Change::added(Property::Number, number).with_handover(names)];
        // An accepted break lists who shares the number, or it would also cover a field that takes it on `main` later.
        // Past members are left out, because an audit of the same change can see more of them than `accept` did.
        let rivals = history.rivals.iter().cloned();
        let holders = iter::once(name.to_owned()).chain(rivals);
        changes.extend(holders.map(|holder| Change::holder_of_number(holder, number)));

        let impact = conflict.is_harmful.then_some(Impact::Misread);
        let describe = self.describer(diff.pools.new, used_members, conflict);
        let mut violation =
            Violation::about(&RULE, diff.pools, self.node, changes, describe).with_impact(impact);
        violation.harms_other_version = true;
        // That a new field is required is a break of its own.
        if self.member.field.is_some_and(|field| field.is_required) {
            violation.dedup_key = DedupKey::Rule(RULE.id);
        }
        Some(violation)
    }

    fn find_conflict(self, new_pool: &Pool, used_members: &UsedMembers) -> Option<NumberConflict> {
        let number = self.member.number;
        // The aliases of an enum value count as one member, which is restored if any of them is.
        if self.siblings.numbered(number)?.id != self.member.id {
            return None;
        }
        let named_again = used_members
            .of(&self.member)
            .past()
            .of_number
            .as_ref()
            .and_then(|past| self.siblings.named(&past.member.name));
        let added = match named_again {
            Some(member) if member.number == number => Self { member, ..self },
            _ => self,
        };
        let history = used_members.of(&added.member);
        // The past may be harmless or accepted, and must not hide a clash.
        if history.is_taken_on_other_branch() {
            return added.conflict_with_branch(new_pool, history);
        }
        added
            .conflict_with_past(new_pool, history)
            .or_else(|| added.conflict_with_branch(new_pool, history))
    }

    /// Returns a closure that describes a conflict. The closure outlives `used_members`, so it copies
    /// the data it needs.
    fn describer(
        self,
        new_pool: &Pool,
        used_members: &UsedMembers,
        conflict: NumberConflict,
    ) -> impl Fn(&mut Context<'_, '_>) -> Description + use<> {
        let number = self.member.number;
        let highest = used_members.highest_number(self.siblings);
        let history = used_members.of(&self.member);
        let needs = if self.has_known_name(history) {
            "a new name and a new number"
        } else {
            "a new number"
        };
        let former_name = history
            .past()
            .of_number
            .as_ref()
            .map(|past| past.member.name.clone());
        let was_reserved = self.old_reserved.has_number(number)
            || history.past().reservation.is_some()
            || history.before_tips.reservation.is_some();
        let as_on_branch = self.help_for_backport(new_pool, history);

        move |context| {
            let example = context.example_number_above(highest);
            let help = match &former_name {
                Some(former) if context.needs_zero(number) => context.restore_zero(former),
                _ => {
                    let other_number = as_on_branch
                        .clone()
                        .unwrap_or_else(|| format!("{needs}{example}"));
                    format!("use {other_number}{}", conflict.further_help)
                }
            };
            let subject = context.subject();
            let reuse = format!("uses number {number}, which {}", conflict.reason);
            let description = Description::new(format!("{subject} {reuse}"), help);
            if !conflict.is_harmful {
                return description;
            }
            let description = description.in_changelog(reuse);
            match &former_name {
                Some(former) => description.consequence(format!(
                    "`{former}` in older data reads as `{}`",
                    context.name()
                )),
                None if was_reserved => description
                    .or("accept the change if the number was only reserved for future use"),
                None => description,
            }
        }
    }

    /// Names the number that another branch has given to the same member, if that is free here. With any other number, an
    /// upgrade from a backport would lose the value.
    fn help_for_backport(self, new_pool: &Pool, history: &MemberHistory) -> Option<String> {
        history
            .at_tips
            .iter()
            .find_map(|BranchPrecedent { branch, precedent }| {
                let original = precedent.with_name.as_ref()?;
                let number = original.number;
                let is_free = self.siblings.numbered(number).is_none()
                    && !self.siblings.reserved.has_number(number);
                let is_same = name_if_different(original, self.member, new_pool).is_none();
                (is_free && is_same)
                    .then(|| format!("number {number}, which `{}` has on {branch}", original.name))
            })
    }

    /// Whether another version uses or reserves the member's name. If so, changing only the number
    /// would result in a reused name.
    fn has_known_name(self, history: &MemberHistory) -> bool {
        let is_on_branch = history.at_tips.iter().any(|on_branch| {
            on_branch.precedent.with_name.is_some() || on_branch.precedent.reserves_name
        });
        is_on_branch
            || history.past().of_name.is_some()
            || history.before_tips.of_name.is_some()
            || self.old_reserved.has_name(self.member.name)
    }

    /// Checks whether the number was reserved or belonged to a removed member.
    fn conflict_with_past(
        self,
        new_pool: &Pool,
        history: &MemberHistory,
    ) -> Option<NumberConflict> {
        let Self { member, .. } = self;
        let past = history.past().of_number.as_ref();
        // If the name was reserved too, the member is probably back from a past that no version shows.
        let (reason, is_harmful) = if let Some(past) = past {
            let other = name_if_different(&past.member, member, new_pool)?;
            (format!("was {other} {}", past.when), !past.is_restored)
        } else if self.old_reserved.has_number(member.number) {
            let has_name = self.old_reserved.has_name(member.name);
            ("was reserved".to_owned(), !has_name)
        } else {
            let when = history.past().reservation.as_ref()?;
            (format!("was reserved {when}"), true)
        };

        let former_name = past.map(|past| &*past.member.name);
        let free_name = former_name.filter(|name| self.siblings.is_free_name(name));
        let statements = self
            .siblings
            .reserving(&[(member.number, member.number)], free_name.as_slice());
        Some(NumberConflict {
            reason,
            further_help: format!(", and add `{}`", statements.join(" ")),
            is_harmful,
        })
    }

    /// Checks whether another branch has taken the number since the baseline. Reserving it would not help while that
    /// branch has it, because the merged file would not compile.
    fn conflict_with_branch(
        self,
        new_pool: &Pool,
        history: &MemberHistory,
    ) -> Option<NumberConflict> {
        let Self { member, .. } = self;
        let conflict = |reason| NumberConflict {
            reason,
            further_help: String::new(),
            is_harmful: !history.was_on_both_branches(),
        };

        // A removed member can be restored even though other branches still reserve its number.
        let was_reserved = self.old_reserved.has_number(member.number);
        for BranchPrecedent { branch, precedent } in &history.at_tips {
            if let Some(former) = &precedent.with_number
                && let Some(other) = name_if_different(former, member, new_pool)
            {
                return Some(conflict(format!("is {other} on {branch}")));
            }
            if precedent.reserves_number && !was_reserved {
                return Some(conflict(format!("is reserved on {branch}")));
            }
        }

        if let Some(past) = &history.before_tips.of_number {
            let other = name_if_different(&past.member, member, new_pool)?;
            return Some(conflict(format!("was {other} {}", past.when)));
        }
        let is_restored = was_reserved || history.past().of_number.as_ref().is_some();
        let when = history.before_tips.reservation.as_ref()?;
        (!is_restored).then(|| conflict(format!("was reserved {when}")))
    }
}

/// Formats the name of the member that previously used a number, including its type if only the
/// type differs. Returns `None` if the same member was restored or cherry-picked.
fn name_if_different(former: &FormerMember, member: Member<'_>, new_pool: &Pool) -> Option<String> {
    if former.name != member.name {
        return Some(format!("`{}`", former.name));
    }
    if former.simple_type != member.simple_type(new_pool) {
        return Some(format!("`{} {}`", former.simple_type, former.name));
    }
    if former.has_recreated_type {
        return Some(format!(
            "`{}` of another `{}`",
            former.name, former.simple_type
        ));
    }
    None
}
