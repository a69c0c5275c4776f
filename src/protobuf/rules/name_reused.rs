//! A field or enum value has the name of a removed one, but a different number.
//!
//! `NAME_REUSED.md` explains it to users.

use super::prelude::*;
use crate::protobuf::diff::Memory;

/// The rule.
pub static RULE: Rule = rule!(
    NAME_REUSED,
    Risk,
    "a removed name is back, with another number"
);

pub(super) fn check(diff: &Diff<'_>, memory: &Memory, claims: &mut Claims<'_>) {
    for types in &diff.types {
        for (edit, member) in diff.newcomers(types) {
            let Some(past) = past_of_name(&types.members.old, member, memory) else {
                continue;
            };

            let number = member.number;
            let statement = types.members.new.reserving(&[], &[member.name]).concat();
            let describe = move |context: &mut Context<'_, '_>| {
                let subject = context.subject();
                Description::new(
                    format!("{subject} has number {number}, but its name {past}"),
                    format!("use a new name, and add `{statement}`"),
                )
            };
            let changes = edit.changes_among(&[Property::Number, Property::Name]);
            let claim = Claim::about(&RULE, diff.pools, edit.site, changes, describe);
            // If it was reserved, dropping the reservation is part of this.
            claims.add_covering(claim, types.reserved_change());
        }
    }
}

/// Says what was the matter with the name of a new member, if anything: `was reserved`.
fn past_of_name(old: &Members<'_>, member: Member<'_>, memory: &Memory) -> Option<String> {
    let past = match memory.of_name(&member) {
        Some(former) if former.number == member.number => return None,
        Some(former) => format!("had number {} {}", former.number, former.when),
        None if old.reserved.has_name(member.name) => "was reserved".to_owned(),
        None => return None,
    };

    // If the old version still has the name, it has a new number. Readers are affected by that.
    if old.named(member.name).is_some() {
        return None;
    }
    Some(past)
}
