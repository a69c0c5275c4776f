//! An enum value has a different name in JSON. `JSON_ENUM_VALUE_RENAMED.md` explains it to users.

use std::collections::HashMap;

use super::json_name_changed::describe_names;
use super::prelude::*;
use crate::model::to_u32;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        JSON_ENUM_VALUE_RENAMED,
        Json,
        "an enum value has a different name in JSON"
    ),
    impact: |_, _| Impact::Refused,
    edit: |_| Some(Concern::Identity),
    describe,
    ..ReadRule::DEFAULT
};

/// The values whose name the reader does not know, although it has the number. Each comes with the index of the value in the
/// writer's and in the reader's enum.
pub fn check(writer: &Enum, reader: &Enum) -> Vec<(Facts, [u32; 2])> {
    if writer.values == reader.values {
        return Vec::new();
    }
    // Of several values with one number, the first one stays in the table.
    let first = |it: &Enum| -> HashMap<i32, usize> {
        it.values
            .iter()
            .enumerate()
            .rev()
            .map(|(at, it)| (it.number, at))
            .collect()
    };
    let (written, read) = (first(writer), first(reader));
    let renamed = writer.values.iter().enumerate().filter_map(|(at, value)| {
        let now = *read
            .get(&value.number)
            .filter(|_| written[&value.number] == at)?;
        // Writers use the first name, and readers know all of them.
        let facts = || Facts::change(&*value.name, &*reader.values[now].name);
        reader
            .value_named(&value.name)
            .is_none()
            .then(|| (facts(), [at, now].map(to_u32)))
    });
    renamed.collect()
}

fn describe(
    change: &Change<'_>,
    values: OldNew<&str>,
    context: &mut Context<'_, '_>,
) -> Description {
    let OldNew { old, new } = values;
    let help = format!(
        "keep `{old}`, and add `{new}` after it as an alias (`option allow_alias = true;`)"
    );
    let message = format!("value `{old}` was renamed to {}", change.subject());
    describe_names(Description::new(message, help), values, &context.places)
}
