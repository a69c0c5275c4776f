//! A field or enum value has the name of a removed one, but a different number. `NAME_REUSED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        NAME_REUSED,
        Risk,
        "a removed name is back, with another number"
    ),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let types = diff.edited.iter();
    types
        .flat_map(|edited| {
            edited
                .newcomers()
                .filter_map(|member| reuse(diff, edited, member))
        })
        .collect()
}

fn reuse(diff: &Diff<'_>, edited: &Edited<'_>, member: Member<'_>) -> Option<Hit> {
    let (
        Edited { old, new, .. },
        Member {
            id, number, name, ..
        },
    ) = (edited, member);
    let rename = || {
        format!(
            "use a new name, and add `{}`",
            new.reserving(&[], &[name]).concat()
        )
    };
    let (before, help) = match (old.named(name), diff.memory.of_name(&member)) {
        // That is `FIELD_NUMBER_CHANGED`.
        (Some(_), _) if !new.is_enum() => return None,
        // This only shows for enums that no field uses: otherwise, a reader is affected.
        (Some(Member { number, .. }), _) => (
            format!("had number {number}"),
            format!("change `{name}` back to number {number}"),
        ),
        (None, Some(former)) if former.number == number => return None,
        (None, Some(former)) => (
            format!("had number {} {}", former.number, former.when),
            rename(),
        ),
        (None, None) if old.reserved.has_name(name) => ("was reserved".to_owned(), rename()),
        (None, None) => return None,
    };
    let at = OldNew {
        old: old.named(name).map_or(old.id, |was| was.id),
        new: id,
    };
    let hit = Hit::new(diff, at, move |change, _| {
        Description::new(
            format!(
                "{} has number {number}, but its name {before}",
                change.subject()
            ),
            &help,
        )
    });
    Some(hit.edit(Concern::Identity))
}
