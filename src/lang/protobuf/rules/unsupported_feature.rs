//! A schema uses a feature that the broker does not support.
//!
//! See `UNSUPPORTED_FEATURE.md` for the user documentation.

use super::prelude::*;
use crate::compiler::schema::Unsupported;
use crate::model::Version;

pub static RULE: Rule = rule!(
    UNSUPPORTED_FEATURE,
    Undecided,
    "a schema uses a feature that the broker does not support"
);

/// Reports that `element` cannot be compared because of an unsupported `construct` at `node`.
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
        Unsupported::Extensible => "remove the extension ranges",
        Unsupported::LegacyClosedEnum => "use an enum from a file with the same syntax",
        Unsupported::Feature(_) => "remove the feature setting",
    };
    let message = format!("`{element}` cannot be compared: {construct}");
    let description = Description::new(message, help);
    if matches!(construct, Unsupported::Extensible) {
        return description.or("use `--profile standard`, which supports extensions");
    }
    description
}

/// Describes why the broker cannot build a schema at all.
pub fn describe_schema(version: &Version, why: &str) -> Description {
    Description::new(
        format!("`{}` cannot be compared: {why}", version.name()),
        "use proto2, proto3, or Edition 2023 or 2024, and only features that the broker supports",
    )
}
