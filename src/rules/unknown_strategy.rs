#![doc = include_str!("unknown_strategy.md")]

use super::Rule;

/// The rule. The element is the name of the strategy.
pub static RULE: Rule = Rule {
    id: "UNKNOWN_STRATEGY",
    summary: "the strategy does not exist",
    page: include_str!("unknown_strategy.md"),
    message: |change| format!("there is no strategy `{}`", change.element),
    help: |change| match &*change.element {
        "UNDEFINED" => "use the strategy that the topic inherits from its namespace or the broker".to_owned(),
        _ => "use BACKWARD, FORWARD or FULL, or one of them with _TRANSITIVE".to_owned(),
    },
    ..Rule::DEFAULT
};
