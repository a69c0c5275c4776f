//! A field or method uses a different type, which lacks some fields or values. `TYPE_REPLACED.md` explains it to users.

use foldhash::{HashMap, HashSet};

use super::json_form_changed;
use super::prelude::*;
use crate::protobuf::diff::without_name_of;
use crate::wording;

/// The rule.
pub static RULE: DiffRule = DiffRule {
    rule: rule!(
        TYPE_REPLACED,
        Risk,
        "a new type lacks members of the old one"
    ),
    find,
};

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    // Many fields may use the same large types.
    let mut known = HashMap::default();
    let hits = diff.replaced.iter().filter_map(|(users, types)| {
        let lacking = known
            .entry(*types)
            .or_insert_with(|| lacking(diff.pools, *types))
            .clone()?;
        let (types, sizes) = (*types, diff.pools.zip(*types).map(size));
        let others =
            (lacking.len() == MAX_NAMES).then(|| format!("{} members to {}", sizes.old, sizes.new));
        let details = lacking
            .iter()
            .map(|name| format!("without {name}"))
            .chain(others)
            .collect();
        let hit = Hit::new(diff, *users, move |change, _| {
            describe(change, types, &lacking)
        });
        let hit = Hit { details, ..hit }.named(diff.pools.new.full_name(users.new));
        Some(
            hit.edit(Concern::Property(crate::model::Property::Type))
                .values(diff.pools.names(types)),
        )
    });
    hits.collect()
}

fn size((pool, it): (&Pool, Target)) -> usize {
    match it {
        Target::Message(id) => pool[id].fields.len(),
        Target::Enum(id) => pool[id].values.len(),
        Target::Scalar => 0,
    }
}

/// The first members that the new type lacks. `None` if it has everything that the old one had, and looks the same in JSON.
fn lacking(OldNew { old, new }: OldNew<&Pool>, types: OldNew<Target>) -> Option<Vec<String>> {
    let (lacking, has_other_form) = match (types.old, types.new) {
        (was, is) if old.target_name(was) == new.target_name(is) => return None,
        (Target::Message(was), Target::Message(is)) if !new.is_incomplete(is) => {
            let has_other_form =
                !old.is_incomplete(was) && json_form_changed::check(&old[was], &new[is]).is_some();
            (lacking_fields(&old[was], &new[is]), has_other_form)
        }
        (Target::Enum(was), Target::Enum(is)) => (lacking_values(&old[was], &new[is]), false),
        _ => return None,
    };
    (has_other_form || !lacking.is_empty()).then_some(lacking)
}

/// Other names are not counted: a large type may be replaced by many small ones.
const MAX_NAMES: usize = 5;

fn lacking_fields(was: &Message, is: &Message) -> Vec<String> {
    let is_kept = |field: &Field| {
        is.reserved.has_number(field.number)
            || is
                .field(field.number)
                .is_some_and(|it| it.name == field.name)
    };
    let lacking = was.fields.iter().filter(|field| !is_kept(field));
    lacking
        .take(MAX_NAMES)
        .map(|field| field.name.to_string())
        .collect()
}

fn lacking_values(was: &Enum, is: &Enum) -> Vec<String> {
    let values: HashSet<_> = is
        .values
        .iter()
        .map(|it| (it.number, without_name_of(&is.name, &it.name)))
        .collect();
    let lacking = was.values.iter().filter(|it| {
        is.value_named(&it.name).is_none()
            && !is.reserved.has_number(it.number)
            && !values.contains(&(it.number, without_name_of(&was.name, &it.name)))
    });
    lacking
        .take(MAX_NAMES)
        .map(|value| value.name.to_string())
        .collect()
}

fn describe(change: &Change<'_>, types: OldNew<Target>, lacking: &[String]) -> Description {
    let (OldNew { old, new }, names) = (change.pools.names(types), wording::list(lacking));
    let difference = match lacking.len() {
        0 => "may have a different meaning".to_owned(),
        MAX_NAMES => format!("lacks at least {names}"),
        _ => format!("lacks {names}"),
    };
    let help = "keep the old type while other programs rely on it; if it was only renamed, binary data is not affected";
    Description::new(
        format!(
            "{} changed from `{old}` to `{new}`, which {difference}",
            change.subject()
        ),
        help,
    )
}
