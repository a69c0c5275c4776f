//! An option changed, and nothing says what that means.
//!
//! `OPTION_CHANGED.md` explains it to users.

use super::prelude::*;
use crate::protobuf::diff::TypeDiff;
use crate::protobuf::http;
use crate::protobuf::options::OptionMeaning;

/// The rule.
pub static RULE: Rule = rule!(
    OPTION_CHANGED,
    Warning,
    "an option changed, and its effect is not known"
);

const HELP: &str = "find out what it means for the programs that use the schema; \
                    if it hurts none of them, accept the change";

/// How many options inside the type that replaces another one are reported.
const MAX_INNER_CHANGES: usize = 10;

/// Claims the changes of options that no other rule understands.
pub(super) fn check(diff: &Diff<'_>, claims: &mut Claims<'_>) {
    for edit in diff.edits() {
        for (change, meaning) in edit.option_changes() {
            if is_unknown(diff, edit, meaning) && !claims.understands(edit.site, change) {
                claims.add(claim(diff.pools, edit.site_of(change), change.clone()));
            }
        }
    }

    for replacement in &diff.replacements {
        let Some(substitute) = diff.substitutes.get(&replacement.types) else {
            continue;
        };
        for change in unknown_inside(diff, substitute, claims) {
            claims.add(claim(diff.pools, replacement.site, change));
        }
    }
}

/// Returns the first changes of unknown options between a type and the one that replaces it.
fn unknown_inside(diff: &Diff<'_>, substitute: &TypeDiff<'_>, claims: &Claims<'_>) -> Vec<Change> {
    let mut changes = Vec::new();
    for edit in &substitute.edits {
        for (change, meaning) in edit.option_changes() {
            if meaning != OptionMeaning::Unknown || claims.understands(edit.site, change) {
                continue;
            }
            changes.push(change.inside(edit.site.element(diff.pools)));
            if changes.len() == MAX_INNER_CHANGES {
                return changes;
            }
        }
    }
    changes
}

fn is_unknown(diff: &Diff<'_>, edit: &Edit, meaning: OptionMeaning) -> bool {
    match meaning {
        OptionMeaning::Unknown => true,
        OptionMeaning::Route => edit
            .kept()
            .is_some_and(|methods| http::gains_malformed_route(diff.pools, methods)),
        _ => false,
    }
}

/// Claims the change of an option whose effect cannot be decided.
pub(super) fn claim(pools: OldNew<&Pool>, site: Site, change: Change) -> ProtobufClaim {
    Claim::about(&RULE, pools, site, vec![change], |context| {
        context.describe_change(HELP)
    })
}

/// Shows both values of an attribute of Avro.
pub fn describe(element: &str, change: &Change) -> Description {
    Description::of_change(element, change, HELP)
}
