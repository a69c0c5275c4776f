//! A field or enum value has the name of a removed one, but a different number. `NAME_REUSED.md` explains it to users.

use super::rule::{Diff, DiffRule, Edited, Hit, Member};
use crate::model::{Description, Edit, OldNew, rule};

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        NAME_REUSED,
        Risk,
        "a field or enum value has the name of a removed one, but a different number"
    ),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    diff.edited
        .iter()
        .flat_map(|edited| edited.added().filter_map(|member| reuse(diff, edited, member)))
        .collect()
}

fn reuse(diff: &Diff<'_>, edited: &Edited<'_>, Member { id, number, name }: Member<'_>) -> Option<Hit> {
    let Edited { old, new, .. } = edited;
    let rename = || format!("use a new name, and add `{}`", new.reserving(&[], &[name]));
    let (before, help) = match (old.named(name), edited.earlier_number(name)) {
        // This only shows for enums that no field uses: otherwise, a reader is affected.
        (Some(was), _) => {
            (format!("had number {}", was.number), format!("change `{name}` back to number {}", was.number))
        }
        _ if edited.is_restored(number, name) => return None,
        (None, Some((was, version))) => (format!("had number {was} in {}", version.name()), rename()),
        (None, None) if old.reserved.has_name(name) => ("was reserved".to_owned(), rename()),
        (None, None) => return None,
    };
    let hit = Hit::new(
        diff,
        OldNew { old: old.named(name).map_or(old.id, |was| was.id), new: id },
        move |change, _| {
            Description::new(
                format!("{} has number {number}, but its name {before}", change.subject()),
                &help,
            )
        },
    );
    Some(hit.edit(Edit::Identity))
}
