//! The rule for removed or renamed messages.

use super::copy_conflict::CopySite;
use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};
use crate::model::{FileViolation, OldNew, RuleClass};

pub static RULE: Rule = rule!(MESSAGE_REMOVED, Risk, "a message was removed");

/// Describes a removed Avro schema or type.
pub fn describe_removed(noun: &str, name: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` was removed"),
        "restore it if stored data or other programs use it",
    )
}

/// Reports that a removed type would cause `first_break`, if the new one is the same type.
pub fn possibly_renamed(OldNew { old, new }: OldNew<CopySite>, first_break: &str) -> FileViolation {
    let description = Description::new(
        format!(
            "if `{}` became `{}`, that is a break: {first_break}",
            old.name, new.name
        ),
        "if they are the same type, keep its fields compatible",
    );
    let mut violation = FileViolation::file_level(&RULE, new.name, description);
    violation.class = RuleClass::Warning;
    violation
        .located(new.location)
        .formerly_at(old.location)
        .affecting([new.file, old.file])
}
