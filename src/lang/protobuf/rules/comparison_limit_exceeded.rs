//! A comparison takes too much work.
//!
//! The rule is shared by all languages, and documented in `model/rules/COMPARISON_LIMIT_EXCEEDED.md`.

use super::prelude::*;
pub use crate::model::rules::comparison_limit_exceeded::RULE;
use crate::model::rules::comparison_limit_exceeded::describe;

/// Claims that the work ran out at an element.
pub fn claim(reading: &Reading<'_>, element: String) -> ProtobufClaim {
    let claim = reading.claim(&RULE, Site::default(), Vec::new(), None, |context| {
        describe(context.element)
    });
    claim.named(element)
}
