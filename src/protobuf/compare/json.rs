//! Compares the names that JSON contains instead of numbers.

use std::cell::OnceCell;

use foldhash::{HashMap, HashSet, HashSetExt};

use super::violation::Violation;
use crate::model::{Impact, Levels};
use crate::protobuf::impact::Impacts;
use crate::protobuf::rules::{
    Facts, ReadRule, json_enum_value_renamed, json_form_changed, json_name_changed,
};
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, EnumId, Field, MessageId, Pool, Target};

/// Finds fields and enum values whose names in JSON are unknown to readers. Each pair of messages comes with the fields or methods
/// that use them, if they are not versions of each other. `enums` are compared even if no field uses them.
pub(super) fn changed_names(
    pools: [&Pool; 2],
    pairs: impl Iterator<Item = ([MessageId; 2], Option<[ElementId; 2]>)>,
    enums: &[[EnumId; 2]],
) -> Vec<Violation> {
    let [writer, reader] = pools;
    let (mut out, mut seen) = (Vec::new(), HashSet::new());
    for (pair, replaced) in pairs {
        if let Some(facts) = json_form_changed::check(&writer[pair[0]], &reader[pair[1]]) {
            let violation =
                violation(&json_form_changed::RULE, facts, pair.map(ElementId::Message), Some(pair));
            out.push(Violation { replaced, ..violation });
            continue;
        }
        if replaced.is_none() {
            out.extend(reused_names(pools, pair));
        }
        let names = OnceCell::new();
        for (at, field) in (0..).zip(&reader[pair[1]].fields) {
            let Some(written) = writer[pair[0]].position(field.number) else { continue };
            let written_at = u32::try_from(written).unwrap_or(u32::MAX);
            let written = &writer[pair[0]].fields[written];
            // If fields swapped their numbers, the names in JSON are still the same.
            let is_known = || {
                let fields = reader[pair[1]].fields.iter();
                let names: &HashMap<_, _> = names.get_or_init(|| fields.map(|it| (&it.name, it)).collect());
                names.get(&written.name).is_some_and(|it| json_name_changed::check(written, it).is_none())
            };
            if let Some(facts) = json_name_changed::check(written, field)
                && !is_known()
            {
                let fields = [written_at, at];
                let declarations =
                    [0, 1].map(|side| ElementId::Field(pair[side], fields[side], Aspect::Whole));
                let violation = violation(&json_name_changed::RULE, facts, declarations, Some(pair));
                out.push(Violation { field: Some(field.number), replaced, ..violation });
            }
            if let (Target::Enum(old), Target::Enum(new)) = (written.target, field.target)
                && seen.insert([old, new])
            {
                out.extend(renamed_values(pools, [old, new], Some(pair)));
            }
        }
    }
    out.extend(
        enums.iter().filter(|pair| seen.insert(**pair)).flat_map(|pair| renamed_values(pools, *pair, None)),
    );
    out
}

/// Whether [`changed_names`] may find anything in two versions of a message. In most, fields were at most appended, and this is
/// much faster.
pub(super) fn may_differ([writer, reader]: [&Pool; 2], pair: [MessageId; 2]) -> bool {
    let (written, read) = (&writer[pair[0]], &reader[pair[1]]);
    let has_same_values = |one: &Field, other: &Field| match (one.target, other.target) {
        // Many fields may use the same large enum, which is better compared once.
        (Target::Enum(one), Target::Enum(other)) => {
            writer[one].values.len() < 50 && writer[one].values == reader[other].values
        }
        _ => true,
    };
    let is_same = |(one, other): (&Field, &Field)| {
        one.number == other.number && one.is_named_like(other) && has_same_values(one, other)
    };
    // Only well-known types have forms of their own.
    writer[written.file].is_well_known() != reader[read.file].is_well_known()
        || !written.fields.iter().zip(&read.fields).all(is_same)
}

/// Finds fields with different numbers that have the same name in JSON, but different forms.
fn reused_names(pools: [&Pool; 2], pair: [MessageId; 2]) -> impl Iterator<Item = Violation> {
    let [written, read] = [0, 1].map(|side| {
        let other = &pools[1 - side][pair[1 - side]];
        let fields = (0..)
            .zip(&pools[side][pair[side]].fields)
            .filter(move |(_, field)| other.field(field.number).is_none());
        fields.map(move |(at, field)| (ElementId::Field(pair[side], at, Aspect::Whole), field))
    });
    let written: HashMap<_, _> = written.map(|(id, field)| (field.json_name(), (id, field))).collect();
    read.filter_map(move |(id, field)| {
        let (written_id, written) = written.get(&field.json_name())?;
        let facts = json_form_changed::check_fields(written, field)?;
        Some(violation(&json_form_changed::RULE, facts, [*written_id, id], Some(pair)))
    })
}

/// Adds the impact of changes that affect no value in binary, but its form in JSON: `"PAID"` is no number, and a list needs brackets.
pub(super) fn add_impacts<'v>(impacts: &Impacts<'_>, violations: impl Iterator<Item = &'v mut Violation>) {
    for violation in violations {
        let fields = impacts.fields(violation.declarations);
        let has_other_form =
            fields.is_some_and(|[writer, reader]| json_form_changed::check_fields(writer, reader).is_some());
        if has_other_form || violation.rule.rule.levels == Levels::Json {
            violation.impact = Some(Impact::Refused);
        }
    }
}

fn renamed_values(
    pools: [&Pool; 2],
    enums: [EnumId; 2],
    messages: Option<[MessageId; 2]>,
) -> impl Iterator<Item = Violation> {
    let renamed = json_enum_value_renamed::check(&pools[0][enums[0]], &pools[1][enums[1]]);
    renamed.into_iter().map(move |(facts, values)| {
        let declarations = [0, 1].map(|side| ElementId::EnumValue(enums[side], values[side]));
        violation(&json_enum_value_renamed::RULE, facts, declarations, messages)
    })
}

fn violation(
    rule: &'static ReadRule,
    facts: Facts,
    declarations: [ElementId; 2],
    messages: Option<[MessageId; 2]>,
) -> Violation {
    Violation {
        declarations: declarations.map(Some),
        messages,
        impact: Some(Impact::Refused),
        ..Violation::new(rule, String::new(), facts)
    }
}
