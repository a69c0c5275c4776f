//! A field or enum value was removed, but its number or name is not reserved. `NOT_RESERVED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        NOT_RESERVED,
        Risk,
        "a removed number or name is not reserved"
    ),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let hits = |edited| removed_members(diff, edited).chain(removed_reservations(diff, edited));
    diff.edited.iter().flat_map(hits).collect()
}

fn removed_members<'a>(
    diff: &'a Diff<'_>,
    edited: &'a Edited<'_>,
) -> impl Iterator<Item = Hit> + 'a {
    let Edited { new, .. } = edited;
    // A number that is still in use cannot be reserved, and neither can that of an extension.
    let is_extension = |it: &Member<'_>| {
        it.is_extension()
            || new
                .extension_ranges()
                .is_some_and(|all| all.has_number(it.number))
    };
    let removed = edited
        .removed
        .iter()
        .filter(move |it| new.numbered(it.number).is_none() && !is_extension(it));
    removed.filter_map(move |member| {
        let number = new
            .is_free(member.number)
            .then_some((member.number, member.number));
        let name = new.is_free_name(member.name).then_some(member.name);
        let how = match (number, name) {
            (None, None) => return None,
            (None, _) => "reserved only by number",
            (_, None) => "reserved only by name",
            _ => "not reserved",
        };
        let fix = new.reserving(number.as_slice(), name.as_slice());
        let (what, lines) = (member.id.noun(), fix.join(" "));
        let hit = Hit::new(
            diff,
            OldNew {
                old: member.id,
                new: new.id,
            },
            move |change, _| {
                let message = format!("{what} {} was removed but {how}", change.subject());
                Description::new(message, format!("add `{lines}`"))
                    .labels("", change.without() + " now")
            },
        );
        Some(Hit { fix, ..hit }.edit(Concern::Identity))
    })
}

/// What was reserved should stay reserved.
fn removed_reservations(diff: &Diff<'_>, Edited { old, new, .. }: &Edited<'_>) -> Option<Hit> {
    let taken = (old.reserved != new.reserved).then(|| new.taken())?;
    let numbers: Vec<_> = old
        .reserved
        .numbers()
        .iter()
        .flat_map(|range| taken.gaps(*range))
        .collect();
    let names: Vec<_> = old
        .reserved
        .names()
        .iter()
        .map(|name| &**name)
        .filter(|name| new.is_free_name(name))
        .collect();
    let fix = Some(new.reserving(&numbers, &names)).filter(|fix| !fix.is_empty())?;
    let (lines, values) = (fix.join(" "), [fix.join(" "), "absent".to_owned()].into());
    let hit = Hit::new(
        diff,
        OldNew {
            old: old.id,
            new: new.id,
        },
        move |change, _| {
            Description::new(
                format!("`{lines}` was removed from {}", change.subject()),
                format!("add `{lines}`"),
            )
        },
    );
    Some(Hit { fix, ..hit }.values(values))
}
