//! A field or method uses a different type, which lacks some fields or values.
//!
//! `TYPE_REPLACED.md` explains it to users.

use foldhash::{HashMap, HashSet};

use super::json_form_changed::message_forms;
use super::prelude::*;
use crate::protobuf::matching::without_name_of;
use crate::wording;

/// The rule.
pub static RULE: Rule = rule!(
    TYPE_REPLACED,
    Risk,
    "a new type lacks members of the old one"
);

/// How many of the lacking members are named. A large type may be replaced by many small ones.
const MAX_NAMES: usize = 5;

/// A field or value of the old type that the new one lacks.
#[derive(Clone)]
struct LackingMember {
    name: String,
    number: i32,
}

pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    // Many fields may use the same large types.
    let mut known = HashMap::default();

    for replacement in &diff.replacements {
        let types = replacement.types;
        let lacking = known
            .entry(types)
            .or_insert_with(|| lacking_members(diff.pools, types));
        let (Some(lacking), Some(names)) = (lacking.clone(), diff.pools.type_names(types)) else {
            continue;
        };

        let mut changes = vec![replacement.change.clone()];
        for LackingMember { name, number } in &lacking {
            let change = Change::removed(Property::Number, number);
            changes.push(change.inside(format!("{}.{name}", names.old)));
        }
        // If there may be more, the sizes show whether the same ones are lacking next time.
        if lacking.len() == MAX_NAMES
            && let Some(members) = Members::of_both(diff.pools, types)
        {
            let change = Change::new(Property::Content, members.map(|members| members.len()));
            changes.push(change.inside(names.new.to_owned()));
        }

        let describe = move |context: &mut Context<'_, '_>| describe(context, types, &lacking);
        claims.add(Claim::about(
            &RULE,
            diff.pools,
            replacement.site,
            changes,
            describe,
        ));
    }
}

/// Returns the first members that the new type lacks. `None` if it has everything that the old one
/// had and looks the same in JSON, or if that is not known.
fn lacking_members(pools: OldNew<&Pool>, types: OldNew<Target>) -> Option<Vec<LackingMember>> {
    let lacking = match (types.old, types.new) {
        (Target::Message(old), Target::Message(new)) if !pools.new.is_incomplete(new) => {
            let messages = pools.get(OldNew { old, new });
            let lacking = lacking_fields(messages);

            let as_read = WriterReader::from_versions(messages, Direction::Backward);
            if !pools.old.is_incomplete(old) && message_forms(as_read).is_some() {
                return Some(lacking);
            }
            lacking
        }
        (Target::Enum(old), Target::Enum(new)) => lacking_values(pools.get(OldNew { old, new })),
        _ => Vec::new(),
    };
    if lacking.is_empty() {
        return None;
    }
    Some(lacking)
}

fn lacking_fields(messages: OldNew<&Message>) -> Vec<LackingMember> {
    let OldNew { old, new } = messages;
    let is_kept = |field: &Field| {
        let counterpart = new.field(field.number);
        new.reserved.has_number(field.number)
            || counterpart.is_some_and(|counterpart| counterpart.name == field.name)
    };

    let lacking = old.fields.iter().filter(|field| !is_kept(field));
    let lacking = lacking.map(|field| LackingMember {
        name: field.name.to_string(),
        number: field.number,
    });
    lacking.take(MAX_NAMES).collect()
}

fn lacking_values(enums: OldNew<&Enum>) -> Vec<LackingMember> {
    let OldNew { old, new } = enums;
    let new_meanings: HashSet<(i32, &str)> = new
        .values
        .iter()
        .map(|value| (value.number, without_name_of(&new.name, &value.name)))
        .collect();

    let lacking = old.values.iter().filter(|value| {
        new.value_named(&value.name).is_none()
            && !new.reserved.has_number(value.number)
            && !new_meanings.contains(&(value.number, without_name_of(&old.name, &value.name)))
    });
    let lacking = lacking.map(|value| LackingMember {
        name: value.name.to_string(),
        number: value.number,
    });
    lacking.take(MAX_NAMES).collect()
}

fn describe(
    context: &Context<'_, '_>,
    types: OldNew<Target>,
    lacking: &[LackingMember],
) -> Description {
    let OldNew { old, new } = context.pools.type_names(types).unwrap_or_default();
    let names = wording::list(lacking.iter().map(|member| &member.name));
    let difference = match lacking.len() {
        0 => "may have a different meaning".to_owned(),
        MAX_NAMES => format!("lacks at least {names}"),
        _ => format!("lacks {names}"),
    };

    let subject = context.subject();
    Description::new(
        format!("{subject} changed from `{old}` to `{new}`, which {difference}"),
        "keep the old type while other programs rely on it; \
         if it was only renamed, binary data is not affected",
    )
}
