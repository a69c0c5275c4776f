//! The broker does not cover something that a schema uses.
//!
//! `UNSUPPORTED_FEATURE.md` explains it to users.

use super::prelude::*;
use crate::lang::protobuf::schema::Unsupported;
use crate::model::Version;

/// The rule.
pub static RULE: Rule = rule!(
    UNSUPPORTED_FEATURE,
    Undecided,
    "the broker does not cover something that a schema uses"
);

/// Reports that an element cannot be compared because of a construct at a node.
pub fn violation(
    reading: &Reading<'_>,
    node: NodePair,
    element: String,
    construct: Unsupported,
) -> ProtobufViolation {
    let violation = reading.violation(&RULE, node, Vec::new(), None, move |context| {
        describe(context.element, &construct)
    });
    violation.named(element)
}

fn describe(element: &str, construct: &Unsupported) -> Description {
    let help = match construct {
        Unsupported::Language { .. } => "use proto2, proto3, or Edition 2023 or 2024",
        Unsupported::Extensible => {
            "remove the extension ranges, or compare with `--profile standard`, which covers them"
        }
        Unsupported::LegacyClosedEnum => "use an enum from a file with the same syntax",
        Unsupported::Feature(_) => "remove the feature setting",
    };
    Description::new(format!("`{element}` cannot be compared: {construct}"), help)
}

/// Says why the broker cannot build a whole schema.
pub fn describe_schema(version: &Version, why: &str) -> Description {
    Description::new(
        format!("`{}` cannot be compared: {why}", version.name()),
        "use proto2, proto3, or Edition 2023 or 2024, with the features that the broker knows",
    )
}
