#![doc = include_str!("avro_value_not_readable.md")]

use super::{Change, Rule};
use crate::avro::UNION_MEMBER;

/// The rule.
pub static RULE: Rule = Rule {
    id: "AVRO_VALUE_NOT_READABLE",
    summary: "an Avro value is not read as written (with --contract wire)",
    page: include_str!("avro_value_not_readable.md"),
    message,
    help,
    ..Rule::DEFAULT
};

fn message(Change { element, existing, proposed, .. }: &Change) -> String {
    match (&**existing, &**proposed) {
        (UNION_MEMBER, other) => format!("`{element}` was removed from a union, so it is read as `{other}`"),
        (other, UNION_MEMBER) => {
            format!("`{element}` was added to a union, and old readers read it as `{other}`")
        }
        (_, "absent") => format!("symbol `{element}` was removed, so new readers fail on old data"),
        ("absent", _) => format!("symbol `{element}` was added, and old readers fail on it"),
        _ => format!("`{element}` changed from {existing} to {proposed}"),
    }
}

fn help(change: &Change) -> String {
    let help = match (&*change.existing, &*change.proposed) {
        (UNION_MEMBER, _) => "keep it as long as old data contains it; a renamed record needs `aliases`",
        (_, UNION_MEMBER) => "upgrade readers before writers use it, and use BACKWARD",
        (_, "absent") => {
            "keep the symbol, or give the enum a `default`, which readers then see instead; if you deny AVRO_VALUES_AFFECTED, also accept that note"
        }
        ("absent", _) => "give the enum a `default` first, and add the symbol in a later version",
        _ => "keep the type, and add a new field with a default",
    };
    help.to_owned()
}
