//! An enum was removed. `ENUM_REMOVED.md` explains it to users.

use super::field_removed::describe;
use super::rule::{Diff, DiffRule, Hit};
use crate::model::{OldNew, rule};
use crate::protobuf::schema::ElementId;

/// The rule.
pub static RULE: DiffRule = DiffRule { rule: rule!(ENUM_REMOVED, Api, "an enum was removed"), find };

fn find(diff: &Diff<'_>) -> Vec<Hit> {
    let enums = diff.removed.iter().filter(|(removed, _)| matches!(removed, ElementId::Enum(_)));
    let hits = enums.map(|&(removed, file)| {
        let name = diff.pools.old.full_name(removed);
        let at = OldNew { old: Some(removed), new: file };
        Hit { element: name.clone(), ..Hit::at(diff, at, move |_, _| describe("enum", &name)) }
    });
    hits.collect()
}
