//! An Avro type changed, and readers cannot convert the writer's values. `AVRO_TYPE_NOT_READABLE.md` explains it to users.

use crate::avro::resolve::{Kind, Problem};
use crate::model::{Description, OldNew, Rule, rule};

/// The rule.
pub static RULE: Rule = rule!(
    AVRO_TYPE_NOT_READABLE,
    Break,
    "an Avro type changed, and readers cannot convert the writer's values"
);

pub(super) fn describe(Problem { kind, element, values, .. }: &Problem) -> Description {
    let OldNew { old, new } = values;
    let description = match kind {
        Kind::Unresolvable(reason) => {
            return Description::new(
                format!("`{element}` cannot be read ({reason})"),
                "correct its definition or its aliases",
            );
        }
        Kind::Root => Description::new(
            format!("the schema changed from {old} to {new}"),
            "keep the type, or use a new topic",
        ),
        _ => {
            let help = format!("keep the type, and add a new field of type {new}, with a default");
            Description::new(format!("`{element}` changed from {old} to {new}"), help)
        }
    };
    description.compare(values.as_ref())
}
