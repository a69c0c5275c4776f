//! An enum value has a different name in JSON. `JSON_ENUM_VALUE_RENAMED.md` explains it to users.

use std::collections::HashMap;

use super::rule::{Change, Context, Facts, ReadRule};
use crate::model::{Description, Edit, Impact, OldNew, rule};
use crate::protobuf::schema::Enum;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(JSON_ENUM_VALUE_RENAMED, Json, "an enum value has a different name in JSON"),
    impact: |_, _| Impact::Refused,
    edit: |_| Some(Edit::Identity),
    describe,
    ..ReadRule::DEFAULT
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

fn describe(change: &Change<'_>, values: OldNew<&str>, context: &mut Context<'_, '_>) -> Description {
    let OldNew { old, new } = values;
    let help = format!("keep `{old}`, and add `{new}` after it as an alias (`option allow_alias = true;`)");
    Description::new(format!("value `{old}` was renamed to {}", change.subject()), help)
        .compare(values.map(|name| format!("`{name}`")))
        .consequence(format!(
            "JSON contains `{old}` {} and `{new}` {}",
            context.places.old, context.places.new
        ))
}
