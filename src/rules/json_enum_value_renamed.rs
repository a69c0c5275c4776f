#![doc = include_str!("json_enum_value_renamed.md")]

use std::collections::HashMap;

use super::{Facts, Impact, Rule};
use crate::schema::Enum;

/// The rule.
pub static RULE: Rule = Rule {
    id: "JSON_ENUM_VALUE_RENAMED",
    summary: "an enum value has a different name in JSON (with --encoding json)",
    page: include_str!("json_enum_value_renamed.md"),
    impact: |_, _| Impact::Refused,
    consequence: Some(|change, [existing, proposed]| {
        format!("JSON contains `{}` {existing} and `{}` {proposed}", change.existing, change.proposed)
    }),
    labels: |change| super::labels(&format!("`{}`", change.existing), &format!("`{}`", change.proposed)),
    message: |change| format!("value `{}` was renamed to `{}`", change.existing, change.element),
    help: |change| {
        format!(
            "keep `{}`, and add `{}` after it as an alias (`option allow_alias = true;`)",
            change.existing, change.proposed
        )
    },
    ..Rule::DEFAULT
};

/// The values whose name the reader does not know, although it has the number. Each comes with the index of the value in the
/// writer's and in the reader's enum.
pub fn check(writer: &Enum, reader: &Enum) -> Vec<(Facts, [u32; 2])> {
    if writer.values == reader.values {
        return Vec::new();
    }
    let first = |found: &Enum| {
        let mut out = HashMap::new();
        for (at, value) in (0..).zip(&found.values) {
            out.entry(value.number).or_insert(at);
        }
        out
    };
    let (written, read) = (first(writer), first(reader));
    let renamed = (0..).zip(&writer.values).filter_map(|(at, value)| {
        let now = *read.get(&value.number).filter(|_| written[&value.number] == at)?;
        // Writers use the first name, and readers know all of them.
        let facts = || Facts::change(&*value.name, &*reader.values[now as usize].name);
        reader.value_named(&value.name).is_none().then(|| (facts(), [at, now]))
    });
    renamed.collect()
}
