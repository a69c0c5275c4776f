//! A new field or enum value reuses a removed number, or a number taken on another branch.
//!
//! This rule is shared by all languages. See `model/rules/NUMBER_REUSED.md`.

use super::prelude::*;
use crate::lang::InheritedReuse;
use crate::lang::protobuf::compare::diff::{BranchPrecedent, FormerMember, TypeDiff, UsedMembers};
use crate::lang::protobuf::rules::violation::Reuse;
use crate::model::rules::not_compared;
pub use crate::model::rules::number_reused::RULE;
use crate::model::{Cause, Incomplete, RuleClass};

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
        for (edit, member) in diff.added_members(types) {
            if let Some(conflict) =
                find_conflict(diff.pools.new, &types.members, member, used_members)
            {
                let changes = edit.changes_among(&[Property::Number]);
                let impact = conflict.is_harmful.then_some(Impact::Misread);
                let describe = describer(types, member, used_members, conflict);
                let mut violation =
                    Violation::about(&RULE, diff.pools, edit.node, changes, describe)
                        .with_impact(impact);
                violation.harms_other_version = true;
                // That a new field is required is a break of its own.
                if member.field.is_some_and(|field| field.is_required) {
                    violation.dedup_key = DedupKey::Rule(RULE.id);
                }
                // This violation also covers the removal of the number's reservation, if any.
                violations.add_explaining(violation, types.reserved_change());
            }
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

/// Reports each type that has a new number, although its past is `missing`.
pub fn with_hidden_past(diff: &Diff<'_>, missing: &Incomplete) -> Vec<ProtobufViolation> {
    let mut violations = Vec::new();
    for types in &diff.types {
        let mut changes = Vec::new();
        for (edit, member) in diff.added_members(types) {
            if types.members.old.numbered(member.number).is_none() {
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
                .caused_by(Cause::MissingHistory)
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
    let changes = vec![Change::added(Property::Number, number)];
    Violation {
        class: RuleClass::Loss,
        impact: (wire_types.old == wire_types.new).then_some(Impact::Misread),
        ..Violation::about(&RULE, diff.pools, edit.node, changes, describe)
    }
}

fn find_conflict(
    new_pool: &Pool,
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    used_members: &UsedMembers,
) -> Option<NumberConflict> {
    // If the number exists in the old version, the reading rules compare the two members.
    if members.old.numbered(member.number).is_some() {
        return None;
    }
    // The aliases of an enum value count as one member, which is restored if any of them is.
    if members.new.numbered(member.number)?.id != member.id {
        return None;
    }
    let named_again = used_members
        .of_number(&member)
        .and_then(|past| members.new.named(&past.member.name));
    let member = named_again
        .filter(|alias| alias.number == member.number)
        .unwrap_or(member);
    conflict_with_past(new_pool, members, member, used_members)
        .or_else(|| conflict_with_branch(new_pool, members, member, used_members))
}

/// Returns a closure that describes a conflict. The closure outlives `used_members`, so it copies
/// the data it needs.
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
    let past = used_members.of_number(&member);
    let former_name = past.map(|past| past.member.name.clone());
    let was_reserved = types.members.old.reserved.has_number(number);

    move |context| {
        let example = context.example_number_above(highest);
        let help = match &former_name {
            Some(former) if context.needs_zero(number) => context.restore_zero(former),
            _ => format!("use {needs}{example}{}", conflict.further_help),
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
            None if was_reserved => {
                description.or("accept the change if the number was only reserved for future use")
            }
            None => description,
        }
    }
}

/// Whether another version uses or reserves an added member's name. If so, changing only the number
/// would result in a reused name.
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

/// Checks whether an added member's number was reserved or belonged to a removed member.
fn conflict_with_past(
    new_pool: &Pool,
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    used_members: &UsedMembers,
) -> Option<NumberConflict> {
    let number = member.number;
    let past = used_members.of_number(&member);
    let (reason, is_harmful) = match past {
        Some(past) => {
            let other = name_if_different(&past.member, member, new_pool)?;
            (format!("was {other} {}", past.when), !past.is_restored)
        }
        // If the name was reserved too, the member is probably back from a past that no version shows.
        None if members.old.reserved.has_number(number) => (
            "was reserved".to_owned(),
            !members.old.reserved.has_name(member.name),
        ),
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
        is_harmful,
    })
}

/// Checks whether another branch has taken an added member's number. Reserving it would not help,
/// because the merged file would not compile.
fn conflict_with_branch(
    new_pool: &Pool,
    members: &OldNew<Members<'_>>,
    member: Member<'_>,
    used_members: &UsedMembers,
) -> Option<NumberConflict> {
    // A removed member can be restored even though other branches still reserve its number.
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
            is_harmful: !used_members.was_on_both_branches(&member),
        });
    }
    None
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
            "`{}`, with other members at the numbers of `{}`,",
            former.name, former.simple_type
        ));
    }
    None
}
