#![doc = include_str!("always_incompatible.md")]

use super::Rule;

/// The rule.
pub static RULE: Rule = Rule {
    id: "ALWAYS_INCOMPATIBLE",
    summary: "the strategy rejects every schema",
    page: include_str!("always_incompatible.md"),
    message: |_| "strategy ALWAYS_INCOMPATIBLE rejects the schema without comparing it".to_owned(),
    help: |_| "choose another strategy".to_owned(),
    ..Rule::DEFAULT
};
