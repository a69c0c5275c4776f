#![doc = include_str!("enum_value_not_readable.md")]

use std::collections::{BTreeMap, HashMap, HashSet};

use super::{Change, DeclarationPair, Facts, Impact, Impacts, Rule};
use crate::schema::{ElementId, Enum, EnumId};

/// The rule.
pub static RULE: Rule = Rule {
    id: "ENUM_VALUE_NOT_READABLE",
    summary: "a reader does not know an enum value, or reads it as a different one",
    page: include_str!("enum_value_not_readable.md"),
    impact,
    labels,
    message,
    help,
    ..Rule::DEFAULT
};

/// All problems, the broker's first (contract, section 2.4): names with another number, an open enum that is read as a closed
/// one, and numbers that a closed enum does not have. Each comes with the index of the value in the writer's and in the
/// reader's enum. If there is no index, the problem concerns the whole enum.
pub fn check(writer: &Enum, reader: &Enum) -> Vec<(Facts, [Option<u32>; 2])> {
    let mut out = renumbered(writer, reader);
    if reader.closed && !writer.closed {
        out.push((Facts::change("open", "closed"), [None, None]));
    } else if reader.closed {
        out.extend(missing(writer, reader));
    }
    out
}

/// The reader's values whose name has a different number in the writer.
fn renumbered(writer: &Enum, reader: &Enum) -> Vec<(Facts, [Option<u32>; 2])> {
    let is_same = |at: usize| {
        let [written, read] = [writer, reader].map(|it| it.values.get(at).map(|v| (&v.name, v.number)));
        written == read
    };
    // Most values keep their places, so names are looked up only after the first difference.
    let Some(first) = (0..reader.values.len()).find(|at| !is_same(*at)) else { return Vec::new() };
    let written: HashMap<&str, u32> = writer.values.iter().map(|value| &*value.name).zip(0..).collect();
    let changed = (0..).zip(&reader.values).skip(first).filter_map(|(at, value)| {
        let written_at = *written.get(&*value.name)?;
        let number = writer.values[written_at as usize].number;
        let text = |number: i32| format!("{}={number}", value.name);
        let facts = || Facts::change(text(number), text(value.number));
        (number != value.number).then(|| (facts(), [Some(written_at), Some(at)]))
    });
    changed.collect()
}

/// The writer's numbers that the reader does not have, in ascending order.
fn missing(writer: &Enum, reader: &Enum) -> impl Iterator<Item = (Facts, [Option<u32>; 2])> {
    let readable: HashSet<i32> = reader.values.iter().map(|value| value.number).collect();
    let mut missing = BTreeMap::new();
    for (at, value) in (0..).zip(&writer.values).filter(|(_, value)| !readable.contains(&value.number)) {
        missing.entry(value.number).or_insert(at);
    }
    let facts = |number: i32| Facts::change(number.to_string(), "absent".to_owned());
    missing.into_iter().map(move |(number, at)| (facts(number), [Some(at), None]))
}

fn impact(pair: &DeclarationPair, impacts: &mut Impacts) -> Impact {
    let enums = pair.declarations.map(|declaration| match declaration {
        Some(ElementId::EnumValue(id, value)) => Some((id, Some(value))),
        Some(ElementId::Enum(id)) => Some((id, None)),
        _ => None,
    });
    let [Some((writer, written)), Some((reader, read))] = enums else { return Impact::Lost };
    match impact_of(impacts, [writer, reader], [written, read]) {
        // The field is missing for readers that do not know the value.
        Impact::Lost
            if impacts.pools[1][reader].closed && impacts.compared.required_enums.contains(&reader) =>
        {
            Impact::Refused
        }
        impact => impact,
    }
}

/// What readers get for a value that [`check`] reports.
pub(super) fn impact_of(impacts: &mut Impacts, enums: [EnumId; 2], values: [Option<u32>; 2]) -> Impact {
    let [Some(written), Some(read)] = values else { return Impact::Lost };
    let [writer, reader] = [0, 1].map(|side| &impacts.pools[side][enums[side]]);
    let (written, read) = (writer.values[written as usize].number, reader.values[read as usize].number);
    // One of the two numbers may belong to another value on the other side.
    let is_taken =
        impacts.numbers(1, enums[1]).contains(&written) || impacts.numbers(0, enums[0]).contains(&read);
    if is_taken { Impact::Misread } else { Impact::Lost }
}

fn message(change: &Change) -> String {
    let Change { element, existing, proposed, .. } = change;
    match (&**existing, &**proposed) {
        ("absent", _) => format!("`{element}` is a new value of a closed enum"),
        (_, "absent") => format!("value `{element}` of a closed enum was removed"),
        ("open" | "closed", _) => format!("enum `{element}` changed from {existing} to {proposed}"),
        _ => format!("the number of `{element}` changed from {} to {}", number(existing), number(proposed)),
    }
}

fn help(change: &Change) -> String {
    let name = change.name();
    match (&*change.existing, &*change.proposed) {
        ("absent", _) => format!("upgrade all readers before any writer uses `{name}`"),
        (_, "absent") => format!("keep `{name}` in the enum, and stop writing it"),
        (was @ ("open" | "closed"), _) => change.keep(&format!("the enum {was}"), ""),
        (was, _) => {
            format!("change `{name}` back to number {}, and give new values unused numbers", number(was))
        }
    }
}

fn labels(change: &Change) -> [String; 2] {
    let without = format!("without `{}`", change.name());
    match (&*change.existing, &*change.proposed) {
        ("absent", _) => [without, "new value".to_owned()],
        (_, "absent") => [String::new(), format!("{without} now")],
        (was @ ("open" | "closed"), is) => super::labels(was, is),
        (was, is) => super::labels(&format!("number {}", number(was)), &format!("number {}", number(is))),
    }
}

/// The number in `NAME=number`.
fn number(value: &str) -> &str {
    value.rsplit('=').next().unwrap_or(value)
}
