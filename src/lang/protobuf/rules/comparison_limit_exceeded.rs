//! A comparison takes too much work.
//!
//! This rule is shared by all languages. See `model/rules/COMPARISON_LIMIT_EXCEEDED.md`.

use super::prelude::*;
pub use crate::model::rules::comparison_limit_exceeded::RULE;
use crate::model::rules::comparison_limit_exceeded::describe;

/// Reports that the work budget ran out at `element`.
pub fn violation(reading: &Reading<'_>, element: String) -> ProtobufViolation {
    let violation = reading.violation(&RULE, NodePair::default(), Vec::new(), None, |context| {
        describe(context.element)
    });
    violation.named(element)
}
