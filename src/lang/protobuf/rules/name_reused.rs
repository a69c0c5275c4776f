//! A field or enum value reuses a removed name, or a name from another branch, with a different
//! number.
//!
//! This rule is shared by all languages. See `model/rules/NAME_REUSED.md`.

use super::prelude::*;
use crate::lang::protobuf::compare::diff::{BranchPrecedent, MemberHistory, UsedMembers};
pub use crate::model::rules::name_reused::RULE;

/// The reason an added member's name is unavailable.
struct NameConflict {
    /// The text that follows "but its name" in the finding's message.
    reason: String,
    help: String,
    /// Whether another member had the name, as opposed to this one in a past that no version shows.
    is_harmful: bool,
}

/// Reports added fields and enum values whose name is reserved or numbered differently in another
/// version.
pub(super) fn check(
    diff: &Diff<'_>,
    used_members: &UsedMembers,
    is_json: IsJson<'_>,
    violations: &mut Collector<'_>,
) {
    for types in &diff.types {
        for (edit, member) in diff.added_members(types) {
            let history = used_members.of(&member);
            let conflict = find_conflict(&types.members, member, history).or_else(|| {
                conflict_with_key(&types.members.old, member, history)
                    .filter(|_| is_json(types.ids.old))
            });
            if let Some(conflict) = conflict {
                let changes = edit.changes_among(&[Property::Number, Property::Name]);
                let number = member.number;
                // Binary data has no names.
                let is_misread = conflict.is_harmful && is_json(types.ids.old);
                let mut violation =
                    Violation::about(&RULE, diff.pools, edit.node, changes, move |context| {
                        describe(context, number, &conflict)
                    })
                    .with_impact(is_misread.then_some(Impact::Misread));
                violation.only_affects_json = is_misread;
                violation.harms_other_version = true;
                // This violation also covers the removal of the name's reservation, if any.
                violations.add_explaining(violation, types.reserved_change());
            }
        }
    }
}

fn find_conflict(
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    history: &MemberHistory,
) -> Option<NameConflict> {
    // If the name exists in the old version, the reading rules report the renumbering.
    if members.old.named(member.name).is_some() {
        return None;
    }
    conflict_with_past(members, member, history)
        .or_else(|| conflict_with_branch(members, member, history))
}

/// Checks whether an added member's name was previously reserved or used with a different number.
fn conflict_with_past(
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    history: &MemberHistory,
) -> Option<NameConflict> {
    let past = history.past().of_name.as_ref();
    let reason = match past {
        Some(past) if past.member.number == member.number => return None,
        Some(past) => format!("had number {} {}", past.member.number, past.when),
        None if members.old.reserved.has_name(member.name) => "was reserved".to_owned(),
        None => return None,
    };

    let statement = members.new.reserving(&[], &[member.name]).concat();
    let help = format!("use a new name and add `{statement}`");
    let is_harmful = past.is_some() || !members.old.reserved.has_number(member.number);
    Some(NameConflict {
        reason,
        help,
        is_harmful,
    })
}

/// Checks whether a removed field of another name had an added field's JSON key, as `card_no` has that of `cardNo`.
fn conflict_with_key(
    old: &Members<'_>,
    member: Member<'_>,
    history: &MemberHistory,
) -> Option<NameConflict> {
    let on_branch = history.before_tips.of_key.as_ref();
    let past = history.past().of_key.as_ref().or(on_branch)?;
    // If the key exists in the old version, the rules about JSON compare the two fields.
    if past.member.number == member.number || old.with_key_of(member).is_some() {
        return None;
    }
    Some(NameConflict {
        reason: format!("in JSON was that of `{}` {}", past.member.name, past.when),
        help: "use another name or `json_name`".to_owned(),
        is_harmful: true,
    })
}

/// Checks whether another branch reserves an added member's name, or has used it with a different
/// number.
fn conflict_with_branch(
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    history: &MemberHistory,
) -> Option<NameConflict> {
    // A removed member can be restored even though other branches still reserve its name.
    let was_reserved = members.old.reserved.has_name(member.name);

    for BranchPrecedent { branch, precedent } in &history.at_tips {
        if let Some(other) = &precedent.with_name
            && other.number != member.number
        {
            let number = other.number;
            return Some(NameConflict {
                reason: format!("has number {number} on {branch}"),
                help: format!("use number {number} if it means the same, otherwise rename it"),
                is_harmful: true,
            });
        }
        if precedent.reserves_name && !was_reserved {
            return Some(NameConflict {
                reason: format!("is reserved on {branch}"),
                help: "use a new name".to_owned(),
                is_harmful: true,
            });
        }
    }

    let past = history.before_tips.of_name.as_ref()?;
    (past.member.number != member.number).then(|| NameConflict {
        reason: format!("had number {} {}", past.member.number, past.when),
        help: "use a new name".to_owned(),
        is_harmful: true,
    })
}

fn describe(context: &Context<'_, '_>, number: i32, conflict: &NameConflict) -> Description {
    let NameConflict { reason, help, .. } = conflict;
    let subject = context.subject();
    let reuse = format!("has number {number}, but its name {reason}");
    Description::new(format!("{subject} {reuse}"), help.clone()).in_changelog(reuse)
}
