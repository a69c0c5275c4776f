#![doc = include_str!("avro_type_not_readable.md")]

use super::{Change, Rule};

/// The rule.
pub static RULE: Rule = Rule {
    id: "AVRO_TYPE_NOT_READABLE",
    summary: "an Avro type changed, and readers cannot convert the writer's values",
    page: include_str!("avro_type_not_readable.md"),
    labels: |change| super::labels(&change.existing, &change.proposed),
    message,
    help,
    ..Rule::DEFAULT
};

fn message(Change { element, existing, proposed, reason, .. }: &Change) -> String {
    match reason {
        Some(reason) => format!("`{element}` cannot be read ({reason})"),
        None if element == proposed || element == existing => {
            format!("the schema changed from {existing} to {proposed}")
        }
        None => format!("`{element}` changed from {existing} to {proposed}"),
    }
}

fn help(Change { element, existing, proposed, .. }: &Change) -> String {
    if element == proposed || element == existing {
        return "keep the type, or use a new topic".to_owned();
    }
    let are_named =
        [existing, proposed].iter().all(|name| name.contains('.') || name.starts_with(char::is_uppercase));
    let rank = |name: &str| ["int", "long", "float", "double"].iter().position(|number| *number == name);
    let alternative = match (rank(existing), rank(proposed)) {
        (Some(was), Some(is)) if was < is => "; or upgrade readers first, and use BACKWARD",
        _ if are_named => "; if it was only renamed, add the old name to its `aliases`",
        _ => "",
    };
    format!("keep the type, and add a new field of type {proposed}, with a default{alternative}")
}
