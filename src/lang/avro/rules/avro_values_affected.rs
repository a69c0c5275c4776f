//! Readers accept an Avro schema change but see different values.
//!
//! See `AVRO_VALUES_AFFECTED.md` for the user documentation.

use crate::lang::avro::readability::{Problem, ProblemKind};
use crate::model::{Description, Direction, Impact, OldNew, Rule, rule};

pub static RULE: Rule = rule!(
    AVRO_VALUES_AFFECTED,
    Risk | Loss,
    "readers accept an Avro schema change but see different values"
);

/// Describes a change after which readers get a default or a rounded value.
pub(in crate::lang::avro) fn describe(problem: &Problem) -> Description {
    let element = &problem.element;
    let OldNew { old, new } = problem.change.texts();
    let read_as = problem.read_as.as_deref().unwrap_or_default();
    match problem.kind {
        ProblemKind::ReplacedSymbol => Description::new(
            format!("symbol `{element}` was removed, so it is read as `{read_as}`"),
            "keep the symbol if readers need to distinguish the two",
        )
        .naming_successor(),
        ProblemKind::RenamedField => Description::new(
            format!(
                "field `{old}` was replaced by `{element}`: if it was renamed, its values are lost"
            ),
            "",
        )
        .in_changelog(format!(
            "replaces `{old}`: if it was renamed, its values are lost"
        )),
        ProblemKind::NotUuid => {
            let (change, readers) = match problem.direction {
                Direction::Backward => ("now", "new"),
                Direction::Forward => ("no longer", "old"),
            };
            Description::new(
                format!(
                    "`{element}` is {change} a `uuid`, so {readers} readers fail on any other text"
                ),
                "keep the type, or accept the change if all values are UUIDs",
            )
        }
        // The only remaining case is a lossy promotion.
        _ => Description::new(
            format!(
                "`{element}` changed from {old} to {new}, \
                 so readers cannot represent every value exactly"
            ),
            "keep the type unless you know that all values fit",
        ),
    }
}

/// Describes a default that fits no member of its type or, without an `impact`, only a later member of a union.
pub(in crate::lang::avro) fn describe_unneeded_default(
    element: &str,
    impact: Option<Impact>,
) -> Description {
    if impact.is_some() {
        let message = format!("the default of `{element}` does not match its type");
        return Description::new(
            message,
            "use a default that is a value of the type, or undo the change to the type",
        )
        .consequence(
            "a reader that needs the default fails, and Avro for Java may refuse the schema",
        );
    }
    Description::new(
        format!(
            "the default of `{element}` does not match its type (in a union, the first member)"
        ),
        "fix the default before a reader needs it",
    )
}

/// Describes a field whose values are redirected to `taker` by an alias.
pub(in crate::lang::avro) fn describe_displaced(element: &str, taker: &str) -> Description {
    Description::new(
        format!("`{element}` no longer receives old values because `{taker}` has an alias for it"),
        "remove the alias while the record has both fields",
    )
}
