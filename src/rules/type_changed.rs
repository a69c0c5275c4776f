#![doc = include_str!("type_changed.md")]

use super::{Change, Facts, Rule};
use crate::schema::Field;
use crate::schema::element::Aspect;

/// The rule.
pub static RULE: Rule = Rule {
    id: "TYPE_CHANGED",
    summary: "a field's type changed",
    page: include_str!("type_changed.md"),
    check: Some(check),
    aspect: Aspect::Type,
    labels: |change| super::labels(&type_name(&change.existing), &type_name(&change.proposed)),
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

fn message(change: &Change) -> String {
    let [was, is] = [&change.existing, &change.proposed].map(|kind| type_name(kind));
    format!("`{}`{} changed from {was} to {is}", change.element, change.was())
}

fn help(change: &Change) -> String {
    let suffix = match &*change.proposed {
        "STRING" => "_text".to_owned(),
        "MESSAGE" | "GROUP" | "ENUM" => "_v2".to_owned(),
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
