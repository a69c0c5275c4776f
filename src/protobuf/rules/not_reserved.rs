//! A field or enum value was removed, but its number or name is not reserved. `NOT_RESERVED.md` explains it to users.

use super::rule::{Change, Diff, DiffRule, Edited, Hit};
use crate::model::{Description, Edit, OldNew, rule};

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        NOT_RESERVED,
        Risk,
        "a field or enum value was removed, but its number or name is not reserved"
    ),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    // The removed fields may be extensions now, whose numbers cannot be reserved.
    let edited = diff.edited.iter().filter(|it| it.old.is_extensible || !it.new.is_extensible);
    edited
        .flat_map(|edited| removed_members(diff, edited).chain(removed_reservations(diff, edited)))
        .collect()
}

fn removed_members<'a>(diff: &'a Diff<'_>, edited: &'a Edited<'_>) -> impl Iterator<Item = Hit> + 'a {
    let Edited { new, .. } = edited;
    // A number that is still in use cannot be reserved, and neither can that of an extension.
    let removed = edited.removed.iter().filter(|it| new.numbered(it.number).is_none() && !it.is_extension());
    removed.filter_map(move |member| {
        let number = new.is_free(member.number).then_some((member.number, member.number));
        let name = new.is_free_name(member.name).then_some(member.name);
        let how = match (number, name) {
            (None, None) => return None,
            (None, _) => "reserved only by number",
            (_, None) => "reserved only by name",
            _ => "not reserved",
        };
        let (what, lines) = (member.id.noun(), new.reserving(number.as_slice(), name.as_slice()));
        let hit = Hit::new(diff, OldNew { old: member.id, new: new.id }, move |change, _| {
            let message = format!("{what} {} was removed but {how}", change.subject());
            Description::new(message, format!("add `{lines}`"))
                .labels("", format!("without `{}` now", change.name()))
        });
        Some(hit.edit(Edit::Identity))
    })
}

/// What was reserved should stay reserved.
fn removed_reservations(diff: &Diff<'_>, Edited { old, new, .. }: &Edited<'_>) -> Option<Hit> {
    let numbers = old.reserved.numbers().iter().copied();
    let numbers: Vec<_> = numbers.filter(|(first, last)| new.is_free(*first) && new.is_free(*last)).collect();
    let names: Vec<_> =
        old.reserved.names().iter().map(|name| &**name).filter(|name| new.is_free_name(name)).collect();
    if numbers.is_empty() && names.is_empty() {
        return None;
    }
    let lines = new.reserving(&numbers, &names);
    let describe = move |change: &Change<'_>| {
        Description::new(format!("`{lines}` was removed from {}", change.subject()), format!("add `{lines}`"))
    };
    Some(Hit::new(diff, OldNew { old: old.id, new: new.id }, move |change, _| describe(change)))
}
