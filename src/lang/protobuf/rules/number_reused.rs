//! A new field or enum value has the number of a removed one, or of one on another branch.
//!
//! The rule is shared by all languages, and documented in `model/rules/NUMBER_REUSED.md`.

use super::prelude::*;
use crate::lang::protobuf::diff::{BranchPrecedent, FormerMember, TypeDiff, UsedMembers};
pub use crate::model::rules::number_reused::RULE;

/// Why a new member cannot have its number.
struct NumberConflict {
    /// Completes "uses number 3, which …".
    reason: String,
    /// What to do besides choosing another number: nothing, or ``, and add `reserved 3;` ``.
    further_help: String,
}

/// Reports each field or enum value with a new number that another version reserves, or has for a
/// different member.
pub(super) fn check(diff: &Diff<'_>, used_members: &UsedMembers, violations: &mut Collector<'_>) {
    for types in &diff.types {
        for (edit, member) in diff.added_members(types) {
            if let Some(conflict) =
                find_conflict(diff.pools.new, &types.members, member, used_members)
            {
                let changes = edit.changes_among(&[Property::Number]);
                let describe = describer(types, member, used_members, conflict);
                let violation = Violation::about(&RULE, diff.pools, edit.node, changes, describe);
                // If the number was reserved, dropping the reservation is part of this.
                violations.add_explaining(violation, types.reserved_change());
            }
        }
    }
}

fn find_conflict(
    new_pool: &Pool,
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    used_members: &UsedMembers,
) -> Option<NumberConflict> {
    let conflict = conflict_with_past(new_pool, members, member, used_members)
        .or_else(|| conflict_with_branch(new_pool, members, member, used_members))?;

    // If the old version still has the number, the rules about reading compare the two members.
    if members.old.numbered(member.number).is_some() {
        return None;
    }
    Some(conflict)
}

/// Returns the function that puts a conflict into words. It keeps what it needs of the
/// `used_members`, which is gone by the time that it is called.
fn describer(
    types: &TypeDiff<'_>,
    member: Member<'_>,
    used_members: &UsedMembers,
    conflict: NumberConflict,
) -> impl Fn(&mut Context<'_, '_>) -> Description + use<> {
    let number = member.number;
    let highest = used_members.highest_number(types);
    let needs = if has_known_name(&types.members, member, used_members) {
        "a new name and a new number"
    } else {
        "a new number"
    };

    move |context| {
        let example = context.example_number_above(highest);
        let subject = context.subject();
        Description::new(
            format!("{subject} uses number {number}, which {}", conflict.reason),
            format!("use {needs}{example}{}", conflict.further_help),
        )
    }
}

/// Whether another version uses or reserves the name of a new member. With another number, it would
/// then be a reused name.
fn has_known_name(
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    used_members: &UsedMembers,
) -> bool {
    let is_on_branch = used_members.on_branches(&member).iter().any(|on_branch| {
        on_branch.precedent.with_name.is_some() || on_branch.precedent.reserves_name
    });
    is_on_branch
        || used_members.of_name(&member).is_some()
        || members.old.reserved.has_name(member.name)
}

/// Finds out whether the number of a new member was reserved, or that of a removed one.
fn conflict_with_past(
    new_pool: &Pool,
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    used_members: &UsedMembers,
) -> Option<NumberConflict> {
    let number = member.number;
    let past = used_members.of_number(&member);
    let reason = match past {
        Some(past) => {
            let other = name_if_different(&past.member, member, new_pool)?;
            format!("was {other} {}", past.when)
        }
        None if members.old.reserved.has_number(number) => "was reserved".to_owned(),
        None => return None,
    };

    let former_name = past.map(|past| &*past.member.name);
    let free_name = former_name.filter(|name| members.new.is_free_name(name));
    let statements = members
        .new
        .reserving(&[(number, number)], free_name.as_slice());
    Some(NumberConflict {
        reason,
        further_help: format!(", and add `{}`", statements.join(" ")),
    })
}

/// Finds out whether another branch has given the number of a new member away. Reserving it would
/// not help then: after the merge, the file would not compile.
fn conflict_with_branch(
    new_pool: &Pool,
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    used_members: &UsedMembers,
) -> Option<NumberConflict> {
    // A removed member may come back, although the other branches still reserve its number.
    let was_reserved = members.old.reserved.has_number(member.number);

    for BranchPrecedent { branch, precedent } in used_members.on_branches(&member) {
        let reason = if let Some(former) = &precedent.with_number
            && let Some(other) = name_if_different(former, member, new_pool)
        {
            format!("is {other} on {branch}")
        } else if precedent.reserves_number && !was_reserved {
            format!("is reserved on {branch}")
        } else {
            continue;
        };

        return Some(NumberConflict {
            reason,
            further_help: String::new(),
        });
    }
    None
}

/// Names a member that has the number of a new one, with its type if only that differs. Returns
/// `None` if it is the same member, which has come back or was cherry-picked.
fn name_if_different(former: &FormerMember, member: Member<'_>, new_pool: &Pool) -> Option<String> {
    if former.name != member.name {
        return Some(format!("`{}`", former.name));
    }
    if former.simple_type != member.simple_type(new_pool) {
        return Some(format!("`{} {}`", former.simple_type, former.name));
    }
    None
}
