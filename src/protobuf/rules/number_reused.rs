//! A new field or enum value has the number of a removed one. `NUMBER_REUSED.md` explains it to users.

use super::rule::{Diff, DiffRule, Edited, Hit, Member};
use crate::model::{Description, Edit, OldNew, rule};

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(NUMBER_REUSED, Risk, "a new field or enum value has the number of a removed one"),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let types = diff.edited.iter().chain(&diff.renamed);
    types.flat_map(|edited| edited.added().filter_map(|member| reuse(diff, edited, member))).collect()
}

fn reuse(diff: &Diff<'_>, edited: &Edited<'_>, Member { id, number, name }: Member<'_>) -> Option<Hit> {
    let Edited { old, new, .. } = edited;
    if old.numbered(number).is_some() || edited.is_restored(number, name) {
        return None;
    }
    let earlier = edited.earlier_name(number);
    let was = match earlier {
        Some((name, version)) => format!("`{name}` in {}", version.name()),
        None => old.reserved.has_number(number).then(|| "reserved".to_owned())?,
    };
    let old_name = earlier.map(|(name, _)| name).filter(|name| new.is_free_name(name));
    let lines = new.reserving(&[(number, number)], old_name.as_slice());
    let hit = Hit::new(diff, OldNew { old: old.id, new: id }, move |change, context| {
        let example =
            context.numbers.next(change).map_or(String::new(), |free| format!(", for example {free}"));
        let message = format!("{} uses number {number}, which was {was}", change.subject());
        Description::new(message, format!("use a new number{example}, and add `{lines}`"))
    });
    Some(hit.edit(Edit::Identity))
}
