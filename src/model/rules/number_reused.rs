//! The rule for a new field or enum value whose number was used before or is in use on a different
//! branch.

use crate::model::options::rule::{Rule, rule};

/// The warning comes from the comparison with the previous version. The error is a violation of the class
/// [`Loss`](crate::model::RuleClass::Loss), against a version that has the number's former owner. For
/// Protobuf, `engine/reuse.rs` decides that it is not a rename.
pub static RULE: Rule = Rule {
    fails_transitively: true,
    ..rule!(
        NUMBER_REUSED,
        Risk,
        "a new field or enum value reuses a removed number"
    )
};
