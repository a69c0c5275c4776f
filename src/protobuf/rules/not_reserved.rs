//! A field or enum value was removed, but its number or name is not reserved.
//!
//! `NOT_RESERVED.md` explains it to users.

use super::prelude::*;
use super::{enum_value_removed, field_removed, name_reused};

/// The rule.
pub static RULE: Rule = rule!(
    NOT_RESERVED,
    Risk,
    "a removed number or name is not reserved"
);

pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    if !claims.wants(&RULE) {
        return;
    }
    // A name is only reserved so that nobody uses it again.
    let names_matter = claims.wants(&name_reused::RULE);

    for types in &diff.types {
        for edit in &types.edits {
            if let OldNew {
                old: Some(removed),
                new: None,
            } = diff.members_of(edit)
                && (names_matter || types.members.new.is_free_number(removed.number))
                && let Some(claim) = check_removed(diff, edit, removed, &types.members.new)
            {
                claims.add(claim);
            }
            if let Some(change) = edit.change(&Property::Reserved)
                && let Some(claim) = check_reservations(diff, edit, change, &types.members)
            {
                claims.add(claim);
            }
        }
    }
}

fn check_removed(
    diff: &Diff<'_>,
    edit: &Edit,
    removed: Member<'_>,
    members: &Members<'_>,
) -> Option<ProtobufClaim> {
    // A number that is still in use cannot be reserved, and neither can that of an extension.
    let Member { number, name, .. } = removed;
    if members.numbered(number).is_some()
        || removed.is_extension()
        || members.is_extension_number(number)
    {
        return None;
    }

    let mut free_ranges = Vec::new();
    if members.is_free_number(number) {
        free_ranges.push((number, number));
    }
    let mut free_names = Vec::new();
    if members.is_free_name(name) {
        free_names.push(name);
    }
    let state = match (&free_ranges[..], &free_names[..]) {
        ([], []) => return None,
        ([], _) => "reserved only by number",
        (_, []) => "reserved only by name",
        _ => "not reserved",
    };

    let statements = members.reserving(&free_ranges, &free_names);
    let reserve = format!("add `{}`", statements.join(" "));
    let removal = match removed.field {
        Some(_) => &field_removed::RULE,
        None => &enum_value_removed::RULE,
    };
    let describe = move |context: &mut Context<'_, '_>| {
        let noun = context.site.noun();
        let message = format!("{noun} {} was removed but {state}", context.subject());
        let help = if context.passes(removal) {
            reserve.clone()
        } else {
            let keep = context.keep_removed(field_removed::WHILE_USED);
            format!("{keep}; to remove it now, {reserve} and accept the change")
        };
        Description::new(message, help).labels("", context.without() + " now")
    };
    let claim = Claim::about(&RULE, diff.pools, edit.site, edit.changes.clone(), describe);
    Some(claim.with_fix(&free_ranges, &free_names))
}

/// What was reserved should stay reserved. If a member has it now, other rules say so.
fn check_reservations(
    diff: &Diff<'_>,
    edit: &Edit,
    change: &Change,
    members: &OldNew<Members<'_>>,
) -> Option<ProtobufClaim> {
    let OldNew { old, new } = members;
    let taken = new.taken_numbers();
    let old_ranges = old.reserved.numbers().iter();
    let free_ranges: Vec<(i32, i32)> = old_ranges.flat_map(|range| taken.gaps(*range)).collect();
    let old_names = old.reserved.names().iter().map(|name| &**name);
    let free_names: Vec<&str> = old_names.filter(|name| new.is_free_name(name)).collect();

    let statements = new.reserving(&free_ranges, &free_names);
    if statements.is_empty() {
        return None;
    }
    let lines = statements.join(" ");
    let describe = move |context: &mut Context<'_, '_>| {
        let message = format!("`{lines}` was removed from {}", context.subject());
        Description::new(message, format!("add `{lines}`"))
    };
    let claim = diff.claim(&RULE, edit, change, describe);
    Some(claim.with_fix(&free_ranges, &free_names))
}
