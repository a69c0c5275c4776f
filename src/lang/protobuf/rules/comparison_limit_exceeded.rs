//! A comparison takes too much work.
//!
//! The rule is shared by all languages, and documented in
//! `model/rules/COMPARISON_LIMIT_EXCEEDED.md`.

use super::prelude::*;
pub use crate::model::rules::comparison_limit_exceeded::RULE;
use crate::model::rules::comparison_limit_exceeded::describe;

/// Reports that the work ran out at an element.
pub fn violation(reading: &Reading<'_>, element: String) -> ProtobufViolation {
    let violation = reading.violation(&RULE, NodePair::default(), Vec::new(), None, |context| {
        describe(context.element)
    });
    violation.named(element)
}
