//! A new field or enum value has the number of a removed one. `NUMBER_REUSED.md` explains it to users.

use super::prelude::*;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        NUMBER_REUSED,
        Risk,
        "a new field or enum value has the number of a removed one"
    ),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let types = diff.edited.iter().chain(&diff.renamed);
    types
        .flat_map(|edited| {
            edited
                .newcomers()
                .filter_map(|member| reuse(diff, edited, member))
        })
        .collect()
}

fn reuse(diff: &Diff<'_>, edited: &Edited<'_>, member: Member<'_>) -> Option<Hit> {
    let (Edited { old, new, .. }, Member { id, number, .. }) = (edited, member);
    if old.numbered(number).is_some() || diff.memory.is_restored(&member, diff.pools.new) {
        return None;
    }
    let former = diff.memory.of_number(&member);
    let was = match former {
        Some(it) if it.name == member.name => {
            format!("`{} {}` {}", it.simple_type, it.name, it.when)
        }
        Some(it) => format!("`{}` {}", it.name, it.when),
        None => old
            .reserved
            .has_number(number)
            .then(|| "reserved".to_owned())?,
    };
    let old_name = former
        .map(|it| &*it.name)
        .filter(|name| new.is_free_name(name));
    let lines = new
        .reserving(&[(number, number)], old_name.as_slice())
        .join(" ");
    let hit = Hit::new(
        diff,
        OldNew {
            old: old.id,
            new: id,
        },
        move |change, context| {
            let example = context
                .numbers
                .next(change)
                .map_or(String::new(), |free| format!(", for example {free}"));
            let message = format!("{} uses number {number}, which was {was}", change.subject());
            Description::new(
                message,
                format!("use a new number{example}, and add `{lines}`"),
            )
        },
    );
    Some(
        hit.edit(Concern::Identity)
            .values(["absent".to_owned(), number.to_string()].into()),
    )
}
