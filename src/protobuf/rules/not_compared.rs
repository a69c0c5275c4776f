//! Something changed, but cannot be compared. `NOT_COMPARED.md` explains it to users.

use super::prelude::*;
use crate::model::StatedClaim;

/// The rule.
pub static RULE: ReadRule = ReadRule {
    rule: rule!(
        NOT_COMPARED,
        Undecided,
        "something changed, but cannot be compared"
    ),
    aspect: Aspect::Type,
    edit: |_| Some(Concern::Property(crate::model::Property::Type)),
    values,
    describe: |change, OldNew { old, new }, _| {
        let help = "check the names of the types, or add the directory with their files: `-I DIR`";
        let what = format!("{} changed from `{old}` to `{new}`", change.subject());
        Description::new(what + ", but a type cannot be found", help)
    },
    ..ReadRule::DEFAULT
};

/// The types of two fields as in a source.
fn values(change: &Change<'_>) -> Option<OldNew<String>> {
    let fields = change.pools.zip(change.at.both()?).zip(change.fields()?);
    Some(fields.map(|((pool, at), field)| pool.type_name(pool.file(at), field)))
}

/// Something other than a pair of declarations that cannot be compared.
pub fn change(element: impl Into<String>, message: String, help: impl Into<String>) -> StatedClaim {
    StatedClaim::stated(&RULE.rule, element, Description::new(message, help))
}
