#![doc = include_str!("method_removed.md")]

use super::Rule;

/// The rule.
pub static RULE: Rule = Rule {
    id: "METHOD_REMOVED",
    summary: "a method was removed from a service, or renamed",
    page: include_str!("method_removed.md"),
    consequence: Some(|_, _| "old clients get the error UNIMPLEMENTED".to_owned()),
    labels: |change| [String::new(), format!("without `{}` now", change.name())],
    message: |change| format!("method `{}` was removed", change.element),
    help: |change| {
        if change.was_removed {
            return "older versions have it: restore it, or accept the change (`-v` shows how)".to_owned();
        }
        "keep it, marked as deprecated, until no client calls it any more; a renamed method is a new one"
            .to_owned()
    },
    ..Rule::DEFAULT
};
