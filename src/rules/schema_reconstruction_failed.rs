#![doc = include_str!("schema_reconstruction_failed.md")]

use super::{Rule, Verdict};

/// The rule. The element is the input, `existing` its version, such as ` (version 3)`, and `proposed` the reason.
pub static RULE: Rule = Rule {
    id: "SCHEMA_RECONSTRUCTION_FAILED",
    summary: "stored data is not a valid schema",
    page: include_str!("schema_reconstruction_failed.md"),
    verdict: Verdict::Undecided,
    message: |change| {
        format!("`{}`{} is not a valid schema: {}", change.element, change.existing, change.proposed)
    },
    help: |_| "correct the schema, or generate it again; the broker cannot read it either".to_owned(),
    ..Rule::DEFAULT
};
