#![doc = include_str!("comparison_limit_exceeded.md")]

use super::{Rule, Verdict};

/// The rule.
pub static RULE: Rule = Rule {
    id: "COMPARISON_LIMIT_EXCEEDED",
    summary: "the comparison takes more work than the broker allows",
    page: include_str!("comparison_limit_exceeded.md"),
    verdict: Verdict::Undecided,
    message: |change| format!("the comparison exceeds the work limit at `{}`", change.element),
    help: |_| {
        "use a root message that reaches fewer messages and fields, or check one directory at a time"
            .to_owned()
    },
    ..Rule::DEFAULT
};
