//! Compares the names that JSON contains instead of numbers.

use std::cell::OnceCell;

use foldhash::{HashMap, HashSet, HashSetExt};

use super::violation::Violation;
use crate::model::{Impact, to_u32};
use crate::protobuf::impact::Impacts;
use crate::protobuf::rules::{
    Facts, ReadRule, json_enum_value_renamed, json_form_changed, json_name_changed,
};
use crate::protobuf::schema::element::Aspect;
use crate::protobuf::schema::{ElementId, EnumId, Field, MessageId, Pool, Target};

/// Two messages that were compared, and their users if one replaces the other.
type Walked = ([MessageId; 2], Option<[ElementId; 2]>);

/// Finds fields and enum values whose names in JSON are unknown to readers. Each pair of messages comes with the fields or methods
/// that use them, if they are not versions of each other. `enums` are compared even if no field uses them.
pub(super) fn changed_names(
    pools: [&Pool; 2],
    pairs: Vec<Walked>,
    enums: &[[EnumId; 2]],
) -> Vec<Violation> {
    let [writer, reader] = pools;
    let (mut out, mut seen) = (Vec::new(), HashSet::new());
    for (pair, replaced) in pairs {
        let messages = Some(pair);
        if let Some(facts) = json_form_changed::check(&writer[pair[0]], &reader[pair[1]]) {
            let violation = violation(
                &json_form_changed::RULE,
                facts,
                pair.map(ElementId::Message),
            );
            out.push(Violation {
                messages,
                replaced,
                ..violation
            });
            continue;
        }
        if replaced.is_none() {
            out.extend(reused_names(pools, pair));
        }
        let names = OnceCell::new();
        for (at, field) in (0..).zip(&reader[pair[1]].fields) {
            let Some(written_at) = writer[pair[0]].position(field.number) else {
                continue;
            };
            let written = &writer[pair[0]].fields[written_at];
            // If fields swapped their numbers, the names in JSON are still the same.
            let is_known = || {
                let fields = reader[pair[1]].fields.iter();
                let names: &HashMap<_, _> =
                    names.get_or_init(|| fields.map(|it| (&it.name, it)).collect());
                names
                    .get(&written.name)
                    .is_some_and(|it| json_name_changed::check(written, it).is_none())
            };
            if let Some(facts) = json_name_changed::check(written, field).filter(|_| !is_known()) {
                let whole = |(id, at)| ElementId::Field(id, at, Aspect::Whole);
                let fields = [(pair[0], to_u32(written_at)), (pair[1], at)].map(whole);
                let violation = violation(&json_name_changed::RULE, facts, fields);
                out.push(Violation {
                    field: Some(field.number),
                    messages,
                    replaced,
                    ..violation
                });
            }
            if let (Target::Enum(old), Target::Enum(new)) = (written.target, field.target)
                && seen.insert([old, new])
            {
                out.extend(
                    renamed_values(pools, [old, new]).map(|it| Violation { messages, ..it }),
                );
            }
        }
    }
    out.extend(
        enums
            .iter()
            .filter(|it| seen.insert(**it))
            .flat_map(|it| renamed_values(pools, *it)),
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
        let fields = (0..).zip(&pools[side][pair[side]].fields);
        let fields = fields.filter(move |(_, field)| other.field(field.number).is_none());
        fields.map(move |(at, field)| (ElementId::Field(pair[side], at, Aspect::Whole), field))
    });
    let written: HashMap<_, _> = written
        .map(|(id, field)| (field.json_name(), (id, field)))
        .collect();
    read.filter_map(move |(id, field)| {
        let (written_id, written) = written.get(&field.json_name())?;
        let facts = json_form_changed::check_fields(written, field)?;
        let violation = violation(&json_form_changed::RULE, facts, [*written_id, id]);
        Some(Violation {
            messages: Some(pair),
            ..violation
        })
    })
}

/// Adds the impact of changes that affect no value in binary, but its form in JSON: `"PAID"` is no number, and a list needs brackets.
pub(super) fn add_impacts<'v>(
    impacts: &Impacts<'_>,
    violations: impl Iterator<Item = &'v mut Violation>,
) {
    for violation in violations {
        let fields = impacts.fields(violation.declarations);
        let has_other_form = fields.is_some_and(|[writer, reader]| {
            json_form_changed::check_fields(writer, reader).is_some()
        });
        if has_other_form || violation.is_json() {
            violation.impact = Some(Impact::Refused);
        }
    }
}

fn renamed_values(pools: [&Pool; 2], enums: [EnumId; 2]) -> impl Iterator<Item = Violation> {
    let renamed = json_enum_value_renamed::check(&pools[0][enums[0]], &pools[1][enums[1]]);
    renamed.into_iter().map(move |(facts, values)| {
        let declarations = [0, 1].map(|side| ElementId::EnumValue(enums[side], values[side]));
        violation(&json_enum_value_renamed::RULE, facts, declarations)
    })
}

fn violation(rule: &'static ReadRule, facts: Facts, at: [ElementId; 2]) -> Violation {
    Violation {
        impact: Some(Impact::Refused),
        ..Violation::new(rule, String::new(), facts).at(at.map(Some))
    }
}
