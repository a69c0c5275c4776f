//! A new field or enum value has the number of a removed one.
//!
//! `NUMBER_REUSED.md` explains it to users.

use super::prelude::*;
use crate::protobuf::diff::Memory;

/// The rule.
pub static RULE: Rule = rule!(
    NUMBER_REUSED,
    Risk,
    "a new field or enum value has the number of a removed one"
);

pub(super) fn check(diff: &Diff<'_>, memory: &Memory, claims: &mut Claims<'_>) {
    for types in &diff.types {
        let OldNew { old, new } = &types.members;
        for (edit, member) in diff.newcomers(types) {
            let Some(past) = past_of_number(diff.pools.new, old, member, memory) else {
                continue;
            };

            let number = member.number;
            let former_name = memory.of_number(&member).map(|former| &*former.name);
            let free_name = former_name.filter(|name| new.is_free_name(name));
            let lines = new
                .reserving(&[(number, number)], free_name.as_slice())
                .join(" ");

            let describe = move |context: &mut Context<'_, '_>| {
                let example = context.example_number();
                let subject = context.subject();
                Description::new(
                    format!("{subject} uses number {number}, which was {past}"),
                    format!("use a new number{example}, and add `{lines}`"),
                )
            };
            let changes = edit.changes_among(&[Property::Number]);
            let claim = Claim::about(&RULE, diff.pools, edit.site, changes, describe);
            // If it was reserved, dropping the reservation is part of this.
            claims.add_covering(claim, types.reserved_change());
        }
    }
}

/// Says what the number of a new member was before, if anything: `reserved`, or `` `note` in v1 ``.
fn past_of_number(
    new_pool: &Pool,
    old: &Members<'_>,
    member: Member<'_>,
    memory: &Memory,
) -> Option<String> {
    let former = memory.of_number(&member);
    if former.is_none() && !old.reserved.has_number(member.number) {
        return None;
    }
    // If the old version still has the number, the two members are compared with each other.
    if old.numbered(member.number).is_some() {
        return None;
    }

    let Some(former) = former else {
        return Some("reserved".to_owned());
    };
    if former.name != member.name {
        return Some(format!("`{}` {}", former.name, former.when));
    }
    // A member may come back as it was.
    if former.simple_type == member.simple_type(new_pool) {
        return None;
    }
    Some(format!(
        "`{} {}` {}",
        former.simple_type, former.name, former.when
    ))
}
