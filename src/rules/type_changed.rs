#![doc = include_str!("type_changed.md")]

use super::{Change, Facts, Rule, fields};
use crate::schema::element::Aspect;
use crate::schema::{ElementId, Field, Pool};

/// The rule.
pub static RULE: Rule = Rule {
    id: "TYPE_CHANGED",
    summary: "a field's type changed",
    page: include_str!("type_changed.md"),
    check: Some(check),
    aspect: Aspect::Type,
    labels: |change| super::labels(&type_name(&change.existing), &type_name(&change.proposed)),
    clarify,
    message,
    help,
    ..Rule::DEFAULT
};

/// What to do if one of two types cannot be found.
pub const UNKNOWN_TYPE_HELP: &str =
    "check the name of the type; to compare its contents, add the directory with its file: `-I DIR`";

/// The types differ. A message with the delimited encoding has the type `GROUP`.
fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    (writer.kind != reader.kind).then(|| Facts::change(writer.kind.name(), reader.kind.name()))
}

/// Shows the whole map if its keys and its values changed. Otherwise, accepting one change would accept both.
fn clarify(change: &Change, pools: [&Pool; 2]) -> Option<Change> {
    let [Some(ElementId::Field(old, ..)), Some(ElementId::Field(new, ..))] = change.declarations else {
        return None;
    };
    let maps = [pools[0].field_of_entry(old), pools[1].field_of_entry(new)];
    let [was, is] = fields(pools, maps)?;
    let mut parts = pools[0][old].fields.iter().zip(&pools[1][new].fields);
    parts.all(|(was, is)| was.kind != is.kind).then_some(())?;
    Some(Change {
        element: pools[1].full_name(maps[1]?),
        existing: pools[0].type_name(pools[0][old].file, was),
        proposed: pools[1].type_name(pools[1][new].file, is),
        declarations: maps,
        ..change.clone()
    })
}

fn message(change: &Change) -> String {
    let [was, is] = [&change.existing, &change.proposed].map(|kind| type_name(kind));
    format!("`{}`{} changed from {was} to {is}", change.element, change.was())
}

fn help(change: &Change) -> String {
    let suffix = match &*change.proposed {
        "STRING" => "_text".to_owned(),
        "MESSAGE" | "GROUP" | "ENUM" => "_v2".to_owned(),
        map if map.starts_with("map<") => "_v2".to_owned(),
        // Types are named only if one of them is unknown.
        name if name.contains(char::is_lowercase) => return UNKNOWN_TYPE_HELP.to_owned(),
        scalar => format!("_{}", type_name(scalar)),
    };
    change.keep_and_add(&suffix)
}

/// The name of a type as in a source, such as `int32`. The names of messages stay the same.
fn type_name(broker: &str) -> String {
    if broker.contains(char::is_lowercase) { broker.to_owned() } else { broker.to_lowercase() }
}
