//! The rule for removed or renamed messages.

use super::copy_conflict::CopySite;
use super::not_compared;
use crate::model::finding::described::Description;
use crate::model::options::rule::{Rule, rule};
use crate::model::{Cause, FileViolation, OldNew, RuleClass};

pub static RULE: Rule = rule!(MESSAGE_REMOVED, Risk, "a message was removed");

/// Describes a removed Avro schema or type.
pub fn describe_removed(noun: &str, name: &str) -> Description {
    Description::new(
        format!("{noun} `{name}` was removed"),
        "restore it if stored data or other programs use it",
    )
}

/// Warns that a removed type would cause `first_break`, if the new one is the same type.
pub fn possibly_renamed(sites: OldNew<CopySite>, first_break: &str) -> FileViolation {
    let description = describe_rename(&sites, first_break);
    let mut violation = FileViolation::file_level(&RULE, &sites.new.name, description);
    violation.class = RuleClass::Warning;
    between(sites, violation)
}

/// Like [`possibly_renamed`], but stops the check until the user accepts that the two types are unrelated.
pub fn undecided_rename(sites: OldNew<CopySite>, first_break: &str) -> FileViolation {
    let description =
        describe_rename(&sites, first_break).or("if they are unrelated, accept the removal");
    let violation = FileViolation::file_level(&not_compared::RULE, &sites.old.name, description)
        .caused_by(Cause::PossibleRename)
        .with_content(sites.as_ref().map(|site| site.name.clone()));
    between(sites, violation)
}

/// Reports that a new type, and the ones after it, were not compared with the removed types that they may replace.
pub fn too_many_renames(CopySite { name, location, .. }: CopySite) -> FileViolation {
    let message = format!("too many removed types may have been renamed, for example to `{name}`");
    let help = "split the change into smaller ones";
    not_compared::change(Cause::Limit, name, message, help).located(location)
}

fn describe_rename(sites: &OldNew<CopySite>, first_break: &str) -> Description {
    let OldNew { old, new } = sites.as_ref().map(|site| &site.name);
    Description::new(
        format!("if `{old}` became `{new}`, that is a break: {first_break}"),
        "if they are the same type, keep its fields compatible",
    )
}

fn between(OldNew { old, new }: OldNew<CopySite>, violation: FileViolation) -> FileViolation {
    violation
        .located(new.location)
        .formerly_at(old.location)
        .affecting([new.file, old.file])
}
