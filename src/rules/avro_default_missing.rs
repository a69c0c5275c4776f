#![doc = include_str!("avro_default_missing.md")]

use super::{Change, Rule};

/// The rule.
pub static RULE: Rule = Rule {
    id: "AVRO_DEFAULT_MISSING",
    summary: "an Avro field is missing from the data, and has no default",
    page: include_str!("avro_default_missing.md"),
    labels: |change| match &*change.existing {
        _ if has_invalid_default(change) => [String::new(), "new field".to_owned()],
        "absent" => [String::new(), "new field without a default".to_owned()],
        _ => ["no valid default".to_owned(), String::new()],
    },
    message,
    help: |change| {
        match &*change.existing {
        _ if has_invalid_default(change) => {
            "correct the `default`; `null` has no quotes, and needs a union with `\"null\"`"
                .to_owned()
        }
        "absent" => {
            "add a `default` that fits the type; if the field was renamed, add `aliases` to it, and to its record if that was renamed, too".to_owned()
        }
        _ => {
            "keep the field, or first give it a valid `default`; if readers are upgraded first, use BACKWARD"
                .to_owned()
        }
    }
    },
    ..Rule::DEFAULT
};

fn has_invalid_default(change: &Change) -> bool {
    change.existing == "absent" && change.reason.is_some()
}

fn message(change: &Change) -> String {
    match &*change.existing {
        _ if has_invalid_default(change) => {
            format!("the default of the new field `{}` does not fit its type", change.element)
        }
        "absent" => format!("new field `{}` has no default", change.element),
        _ => format!("field `{}` was removed, but readers have no valid default for it", change.element),
    }
}
