//! A declaration was added.
//!
//! This rule is shared by all languages. See `model/rules/ADDED.md`.

use std::cell::LazyCell;

use foldhash::HashSet;

use super::prelude::*;
pub use crate::model::rules::added::RULE;
use crate::model::rules::added::{self, describe_copy};

/// Reports the additions that no other rule reports.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    if !violations.wants(&RULE) {
        return;
    }
    let old_names = LazyCell::new(|| declared_names(diff.pools.old));
    for edit in diff.edits() {
        if is_plain_addition(edit, violations) {
            // An added declaration has no location to point to in the old version.
            let node = NodePair {
                containers: OldNew::default(),
                ..edit.node
            };
            let violation = if let (Some(copy), Some(name)) =
                (edit.added(), edit.change(&Property::Name))
                && old_names.contains(name.texts().new)
            {
                let pool = diff.pools.new;
                let changes = vec![Change::added(Property::File, &pool[pool.file(copy)].name)];
                Violation::about(&RULE, diff.pools, node, changes, |context| {
                    describe_copy(context.node.noun(), context.element, context.values().new)
                })
            } else {
                Violation::about(&RULE, diff.pools, node, edit.changes.clone(), describe)
            };
            violations.add_explaining(violation, edit.located_changes());
        }
    }
}

/// Names the oneof of a new field, because that can be why readers must be upgraded first.
fn describe(context: &mut Context<'_, '_>) -> Description {
    let element = context.element;
    if let Some(ElementId::Field(id, index, _)) = context.node.declarations.new
        && let message = &context.pools.new[id]
        && let Some(oneof) = message.declared_oneof_of(&message.fields[index as usize])
    {
        let name = &message.oneofs[oneof as usize].name;
        return Description::new(format!("field `{element}` was added to oneof `{name}`"), "");
    }
    added::describe(context.node.noun(), element)
}

fn declared_names(pool: &Pool) -> HashSet<&str> {
    let services = pool.services.iter().map(|service| &*service.name);
    let names: HashSet<_> = pool.type_names().chain(services).collect();
    &names - &pool.unknown_types().collect()
}

/// Whether an edit is an addition that no more specific violation covers.
pub fn is_plain_addition(edit: &Edit, violations: &Collector<'_>) -> bool {
    let mut changes = edit.changes.iter();
    edit.is_addition() && !changes.any(|change| violations.reports(edit.node, change))
}
