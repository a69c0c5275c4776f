//! An enum value has a new number, and a new prefix or case. `ENUM_VALUE_RENUMBERED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        ENUM_VALUE_RENUMBERED,
        Loss,
        "an enum value has a new number, and a new prefix or case"
    ),
    find,
};

/// Fields are never paired if both their name and their number differ.
fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let types = diff.edited.iter().chain(&diff.renamed);
    let all = types.flat_map(|edited| edited.changed.iter().map(move |values| (edited, *values)));
    let renumbered =
        all.filter(|(_, it)| it.old.number != it.new.number && it.old.name != it.new.name);
    renumbered
        .map(|(edited, values)| hit(diff, edited, values))
        .collect()
}

fn hit(diff: &Diff<'_>, edited: &Edited<'_>, values: OldNew<Member<'_>>) -> Hit {
    let (was, numbers) = (values.old.name.to_owned(), values.map(|it| it.number));
    let read = edited
        .new
        .numbered(numbers.old)
        .map_or("an unknown value".to_owned(), |it| format!("`{}`", it.name));
    let hit = Hit::new(diff, values.map(|it| it.id), move |change, context| {
        let (OldNew { old, new }, places) = (numbers, &context.places);
        let message = format!(
            "the number of {} (was `{was}`) changed from {old} to {new}",
            change.subject()
        );
        let help = format!(
            "change `{}` back to number {old}, and give new values unused numbers",
            change.name()
        );
        Description::new(message, help)
            .label_values(numbers.map(|number| format!("number {number}")))
            .consequence(format!(
                "`{was}` written {} reads as {read} {}",
                places.old, places.new
            ))
    });
    hit.edit(Concern::Identity).values(numbers)
}
