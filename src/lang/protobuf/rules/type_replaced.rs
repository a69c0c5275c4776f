//! A field or method uses a different type, which lacks some fields or values.
//!
//! `TYPE_REPLACED.md` explains it to users.

use foldhash::{HashMap, HashSet};

use super::json_form_changed::message_forms;
use super::prelude::*;
use crate::lang::protobuf::diff::Replacement;
use crate::lang::protobuf::matching::without_name_of;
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

/// Reports each field or method that uses another message or enum than before, if the new type
/// lacks members of the old one, or looks different in JSON.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    // Many fields may use the same large types.
    let mut lacking_by_types = HashMap::default();

    for replacement in &diff.replacements {
        let types = replacement.types;
        let lacking = lacking_by_types
            .entry(types)
            .or_insert_with(|| first_lacking_members(diff.pools, types));

        if !lacking.is_empty() || has_other_json_form(diff.pools, types) {
            violations.add(violation(diff.pools, replacement, lacking.clone()));
        }
    }
}

/// Reports a replacement. Its changes include the `lacking` members, so that accepting it does not
/// also accept a type that lacks other ones.
fn violation(
    pools: OldNew<&Pool>,
    replacement: &Replacement,
    lacking: Vec<LackingMember>,
) -> ProtobufViolation {
    let types = replacement.types;
    let type_names = pools.type_names(types).unwrap_or_default();

    let mut changes = vec![replacement.change.clone()];
    for LackingMember { name, number } in &lacking {
        let full_name = format!("{}.{name}", type_names.old);
        changes.push(Change::removed(Property::Number, number).inside(full_name));
    }

    // If the list may be cut off, the sizes of both types stand for the members that it leaves out.
    if lacking.len() == MAX_NAMES
        && let Some(members) = Members::of_both(pools, types)
    {
        let sizes = Change::new(Property::Content, members.map(|members| members.len()));
        changes.push(sizes.inside(type_names.new.to_owned()));
    }

    Violation::about(&RULE, pools, replacement.node, changes, move |context| {
        describe(context, types, &lacking)
    })
}

/// Whether a new message cannot parse the JSON of an old one, as a `Duration` cannot parse a
/// `Timestamp`. Such messages may have the same fields, but these mean something else.
fn has_other_json_form(pools: OldNew<&Pool>, types: OldNew<Target>) -> bool {
    let Some(ids) = types.map(Target::message).both() else {
        return false;
    };
    if pools.old.is_incomplete(ids.old) || pools.new.is_incomplete(ids.new) {
        return false;
    }
    let messages = WriterReader::from_versions(pools.get(ids), Direction::Backward);
    message_forms(messages).is_some()
}

/// Returns up to [`MAX_NAMES`] members of the old type that the new one lacks. Returns none if only
/// the name of the new type is known.
fn first_lacking_members(pools: OldNew<&Pool>, types: OldNew<Target>) -> Vec<LackingMember> {
    match (types.old, types.new) {
        (Target::Message(old), Target::Message(new)) if !pools.new.is_incomplete(new) => {
            lacking_fields(pools.get(OldNew { old, new }))
        }
        (Target::Enum(old), Target::Enum(new)) => lacking_values(pools.get(OldNew { old, new })),
        _ => Vec::new(),
    }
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
