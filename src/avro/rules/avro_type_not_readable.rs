//! An Avro type changed, and readers cannot convert the writer's values. `AVRO_TYPE_NOT_READABLE.md` explains it to users.

use crate::avro::resolve::{Kind, Problem};
use crate::model::{Description, OldNew, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    AVRO_TYPE_NOT_READABLE,
    Break,
    "readers cannot convert a changed Avro type"
);

pub(super) fn describe(
    Problem {
        kind,
        element,
        values,
        ..
    }: &Problem,
) -> Description {
    let OldNew { old, new } = values;
    if let Kind::Unresolvable(reason) = kind {
        let help = "correct its definition or its aliases";
        return Description::new(format!("`{element}` cannot be read ({reason})"), help);
    }
    let (what, help) = match kind {
        Kind::Root => (
            "the schema".to_owned(),
            "keep the type, or use a new topic".to_owned(),
        ),
        _ => (
            format!("`{element}`"),
            format!("keep the type, and add a new field of type {new}, with a default"),
        ),
    };
    Description::new(format!("{what} changed from {old} to {new}"), help)
        .label_values(values.as_ref())
}
