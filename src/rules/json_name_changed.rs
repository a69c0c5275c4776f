#![doc = include_str!("json_name_changed.md")]

use super::{Change, Facts, Impact, Rule};
use crate::schema::Field;

/// The rule.
pub static RULE: Rule = Rule {
    id: "JSON_NAME_CHANGED",
    summary: "a field has a different name in JSON (with --encoding json)",
    page: include_str!("json_name_changed.md"),
    impact: |_, _| Impact::Refused,
    consequence: Some(|change, [existing, proposed]| {
        format!("JSON contains `{}` {existing} and `{}` {proposed}", change.existing, change.proposed)
    }),
    labels: |change| super::labels(&quoted(&change.existing), &quoted(&change.proposed)),
    message,
    help: |change| {
        format!(
            "restore the old name, or set `[json_name = \"{}\"]` if all writers use JSON names, not field names",
            change.existing
        )
    },
    ..Rule::DEFAULT
};

/// The reader accepts neither the JSON name that the writer uses, nor a field with that name.
pub fn check(writer: &Field, reader: &Field) -> Option<Facts> {
    let (written, read) = (writer.json_name(), reader.json_name());
    (written != read && *written != *reader.name).then(|| Facts::change(written, read))
}

fn quoted(name: &str) -> String {
    format!("`{name}`")
}

fn message(change: &Change) -> String {
    let Change { element, existing, proposed, .. } = change;
    format!("the JSON name of `{element}` changed from `{existing}` to `{proposed}`")
}
