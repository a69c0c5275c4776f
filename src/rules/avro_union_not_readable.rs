#![doc = include_str!("avro_union_not_readable.md")]

use super::Rule;

/// The rule.
pub static RULE: Rule = Rule {
    id: "AVRO_UNION_NOT_READABLE",
    summary: "readers do not accept all members of an Avro union",
    page: include_str!("avro_union_not_readable.md"),
    labels: |change| super::labels(&change.existing, &change.proposed),
    message: |change| format!("`{}` changed from {} to {}", change.element, change.existing, change.proposed),
    help: |_| {
        "keep all members of the union, and upgrade readers before writers use a new one; a renamed type needs `aliases`".to_owned()
    },
    ..Rule::DEFAULT
};
