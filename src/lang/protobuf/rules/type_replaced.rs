//! A field or method switched to a type that is missing some fields or values.
//!
//! See `TYPE_REPLACED.md` for the user documentation.

use std::cell::LazyCell;
use std::iter;

use foldhash::{HashMap, HashSet};
use itertools::Itertools;

use super::json_form_changed::message_forms;
use super::prelude::*;
use crate::lang::protobuf::compare::diff::Switch;
use crate::lang::protobuf::compare::matching::{OneSidedImport, without_name_of};
use crate::wording;

pub static RULE: Rule = rule!(
    TYPE_REPLACED,
    Risk | Loss,
    "a field or method switched to a type that lacks some members"
);

/// The maximum number of missing members to list. Fields can switch from one large type to many small ones.
const MAX_NAMES: usize = 5;

/// A field or enum value that is missing from the new type.
#[derive(Clone)]
struct LackingMember {
    name: String,
    number: i32,
}

/// Reports fields and methods whose new type is missing members or has a different JSON
/// representation.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    // Cache the replacement for each pair of types, because many fields can share the same large types.
    let mut by_types = HashMap::default();
    let inner_types = LazyCell::new(|| {
        let pairs = diff
            .switch_diffs
            .iter()
            .map(|inner| (inner.outermost, inner.diff.ids));
        pairs.into_group_map()
    });
    let declared = LazyCell::new(|| diff.pools.map(|pool| pool.type_names().collect()));

    for switch in &diff.switches {
        let replacement = by_types.entry(switch.types).or_insert_with(|| {
            let inner = inner_types
                .get(&switch.types)
                .into_iter()
                .flatten()
                .copied();
            let used = inner.flat_map(|types| types_of_common_fields(diff.pools, types));
            let switched = used
                .filter(|&types| !diff.matching.are_versions(types))
                .unique();
            iter::once(switch.types)
                .chain(switched)
                .find_map(|types| Replacement::of(diff.pools, types))
        });
        if let Some(replacement) = replacement {
            let harm = replacement.harm(diff, switch, &declared);
            violations.add_with_harm(|| violation(diff.pools, switch, replacement.clone()), harm);
        }
    }
}

/// Returns the old and new types of the fields that two messages have at the same number.
fn types_of_common_fields(pools: OldNew<&Pool>, types: OldNew<Target>) -> Vec<OldNew<Target>> {
    let Some(ids) = types.map(Target::message).both() else {
        return Vec::new();
    };
    let OldNew { old, new } = pools.get(ids);
    let fields = old
        .fields
        .iter()
        .filter_map(|field| Some(OldNew::from([field, new.field(field.number)?])));
    fields
        .map(|fields| pools.zip(fields).map(|(pool, field)| pool.used_type(field)))
        .collect()
}

/// Two types whose values do not carry over. They are those of a switch, or of two fields inside those.
#[derive(Clone)]
struct Replacement {
    types: OldNew<Target>,
    /// Empty if the new type has all members, but another meaning.
    lacking: Vec<LackingMember>,
}

impl Replacement {
    fn of(pools: OldNew<&Pool>, types: OldNew<Target>) -> Option<Self> {
        let lacking = first_lacking_members(pools, types);
        (!lacking.is_empty() || has_other_meaning(pools, types)).then_some(Self { types, lacking })
    }

    /// Returns what happens to the values, as far as the schemas tell. `declared` has the type names of each version.
    fn harm(
        &self,
        diff: &Diff<'_>,
        switch: &Switch,
        declared: &OldNew<HashSet<&str>>,
    ) -> &'static [(Direction, Impact)] {
        const MISREAD: &[(Direction, Impact)] = &[
            (Direction::Backward, Impact::Misread),
            (Direction::Forward, Impact::Misread),
        ];
        let Some(names) = diff.pools.type_names(self.types) else {
            return &[];
        };
        // Other types with the same members only differ in JSON, like a project's own `BoolValue` and the standard one.
        if self.lacking.is_empty() {
            let OldNew { old, new } = names.map(wording::simple_name);
            return match (old, new) {
                ("Timestamp", "Duration") | ("Duration", "Timestamp") => MISREAD,
                _ => &[],
            };
        }

        // A file that only one version imports is not loaded for the other, which may well have it.
        let imports = diff.matching.are_imported_by_one_version(self.types);
        let is_imported = imports.map(|import| match import {
            OneSidedImport::No => false,
            OneSidedImport::Possibly => !looks_renamed(diff, self.types, names),
            OneSidedImport::Certainly => true,
        });
        let old_stays = is_imported.old || declared.new.contains(names.old);
        let new_existed = is_imported.new || declared.old.contains(names.new);
        let drops_response =
            switch.change.property == Property::Response && names.new == "google.protobuf.Empty";
        if !(old_stays || new_existed) || drops_response {
            return &[];
        }
        let successors = Members::of(diff.pools.new, self.types.new);
        let has_successor = |member: &LackingMember| {
            successors
                .as_ref()
                .is_some_and(|new| new.numbered(member.number).is_some())
        };
        if self.lacking.iter().any(has_successor) {
            MISREAD
        } else {
            &[(Direction::Backward, Impact::Lost)]
        }
    }
}

/// Whether two types are in versions of one file, or have similar `names`, or most of their members do.
///
/// `Place { lat, lon }` can have become `Position { latitude, longitude }` along with its file, but nothing suggests that
/// `Address { street }` became `Person { name }`.
fn looks_renamed(diff: &Diff<'_>, types: OldNew<Target>, names: OldNew<&str>) -> bool {
    let Some(OldNew { old, new }) = Members::of_both(diff.pools, types) else {
        return false;
    };
    let files = OldNew {
        old: diff.pools.old.file(old.owner),
        new: diff.pools.new.file(new.owner),
    };
    if diff.matching.files.contains(&files) {
        return true;
    }

    let names = names.map(wording::simple_name);
    let kept = old.iter().filter(|member| {
        new.numbered(member.number).is_some_and(|successor| {
            wording::differs_by_affix(
                without_name_of(names.old, member.name),
                without_name_of(names.new, successor.name),
            )
        })
    });
    wording::differs_by_affix(names.old, names.new) || 2 * kept.count() > old.len()
}

/// Reports a switch. The `lacking` members are recorded as changes, so that accepting it does
/// not also accept a type with different members missing.
fn violation(
    pools: OldNew<&Pool>,
    switch: &Switch,
    Replacement { types, lacking }: Replacement,
) -> ProtobufViolation {
    let outermost = switch.types;
    let type_names = pools.type_names(types).unwrap_or_default();

    let mut changes = vec![switch.change.clone()];
    let successors = Members::of(pools.new, types.new);
    for LackingMember { name, number } in &lacking {
        let full_name = format!("{}.{name}", type_names.old);
        let successor = successors.as_ref().and_then(|new| new.numbered(*number));
        let names = successor.map(|new| {
            [
                full_name.clone(),
                format!("{}.{}", type_names.new, new.name),
            ]
            .into()
        });
        changes.push(
            Change::removed(Property::Number, number)
                .with_handover(names)
                .inside(full_name),
        );
    }

    // The list of missing members may be truncated, so also record each type's member count as a
    // proxy for the unlisted members.
    if lacking.len() == MAX_NAMES
        && let Some(members) = Members::of_both(pools, types)
    {
        let sizes = Change::new(Property::Content, members.map(|members| members.len()));
        changes.push(sizes.inside(type_names.new.to_owned()));
    }

    Violation::about(&RULE, pools, switch.node, changes, move |context| {
        describe(context, outermost, types, &lacking)
    })
}

/// Whether the new message has a different JSON representation for the old message's values. For
/// example, `Duration` and `Timestamp` have the same fields but different meanings.
fn has_other_meaning(pools: OldNew<&Pool>, types: OldNew<Target>) -> bool {
    let Some(ids) = types.map(Target::message).both() else {
        return false;
    };
    if pools.old.is_incomplete(ids.old) || pools.new.is_incomplete(ids.new) {
        return false;
    }
    let messages = WriterReader::from_versions(pools.get(ids), Direction::Backward);
    !messages.writer.fields.is_empty() && message_forms(messages).is_some()
}

/// Returns up to [`MAX_NAMES`] members that are missing from the new type. The list is empty if the
/// new type is unresolved.
fn first_lacking_members(pools: OldNew<&Pool>, types: OldNew<Target>) -> Vec<LackingMember> {
    match (types.old, types.new) {
        (Target::Message(old), Target::Message(new)) if !pools.new.is_incomplete(new) => {
            lacking_fields(pools.get(OldNew { old, new }))
        }
        (Target::Enum(old), Target::Enum(new)) => {
            let zero = Members::of(pools.new, types.new).and_then(|values| values.numbered(0));
            lacking_values(pools.get(OldNew { old, new }), zero)
        }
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

fn lacking_values(enums: OldNew<&Enum>, new_zero: Option<Member<'_>>) -> Vec<LackingMember> {
    let OldNew { old, new } = enums;
    let new_meanings: HashSet<(i32, &str)> = new
        .values
        .iter()
        .map(|value| (value.number, without_name_of(&new.name, &value.name)))
        .collect();

    let stays_unset = |name: &str| new_zero.is_some_and(|zero| zero.is_unset_like(name));

    let lacking = old.values.iter().filter(|value| {
        let is_kept = new.value_named(&value.name).is_some()
            || new.reserved.has_number(value.number)
            || new_meanings.contains(&(value.number, without_name_of(&old.name, &value.name)))
            || (value.number == 0 && stays_unset(&value.name));
        !is_kept
    });
    let lacking = lacking.map(|value| LackingMember {
        name: value.name.to_string(),
        number: value.number,
    });
    lacking.take(MAX_NAMES).collect()
}

fn describe(
    context: &Context<'_, '_>,
    outermost: OldNew<Target>,
    types: OldNew<Target>,
    lacking: &[LackingMember],
) -> Description {
    let OldNew { old, new } = context.pools.type_names(types).unwrap_or_default();
    let successors = Members::of(context.pools.new, types.new);
    let (mut missing, mut renamed) = (Vec::new(), Vec::new());
    for LackingMember { name, number } in lacking {
        match successors.as_ref().and_then(|new| new.numbered(*number)) {
            Some(new) => renamed.push(format!("`{}` in place of `{name}`", new.name)),
            None => missing.push(name),
        }
    }
    let at_least = if lacking.len() == MAX_NAMES {
        "at least "
    } else {
        ""
    };
    let (missing, renamed) = (wording::list(missing), wording::join_with_and(&renamed));
    let difference = match (&*missing, &*renamed) {
        ("", "") => "may have a different meaning".to_owned(),
        (_, "") => format!("is missing {at_least}{missing}"),
        ("", _) => format!("has {at_least}{renamed}"),
        _ => format!("is missing {at_least}{missing}, and has {renamed}"),
    };

    let mut change = format!("`{old}` to `{new}`");
    if outermost != types {
        let outer = context.pools.type_names(outermost).unwrap_or_default();
        change = format!(
            "`{}` to `{}`, and inside it from {change}",
            outer.old, outer.new
        );
    }
    let keep = context.with_deleted_types(vec![outermost.old], "keep using it".to_owned());
    let subject = context.subject();
    Description::new(
        format!("{subject} changed from {change}, which {difference}"),
        format!("if other programs rely on the old type, {keep}"),
    )
}
