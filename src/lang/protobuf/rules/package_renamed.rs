//! A package was renamed.
//!
//! This rule is shared by all languages. See `model/rules/PACKAGE_RENAMED.md`.

use std::collections::BTreeMap;

use super::edited;
use super::prelude::*;
use crate::lang::protobuf::compare::diff::LocatedChange;
use crate::model::RuleClass;
pub use crate::model::rules::package_renamed::RULE;
use crate::model::rules::package_renamed::describe_names;

/// Reports messages and enums whose package changed. Each pair of old and new package gets one
/// violation, located at its first type.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    for (rename, edits) in edits_by_rename(diff) {
        if let Some(first_type) = edits.iter().find(|edit| !is_edit_of_file(edit)) {
            let changes = first_type.changes_among(&[Property::Package]);
            let mut types = edits.iter().filter(|edit| !is_edit_of_file(edit));
            let violation = if types.all(|edit| is_edit_of_enum(edit)) {
                // No data contains the name of an enum, so only generated code is affected.
                Violation {
                    class: RuleClass::Api,
                    ..Violation::about(&RULE, diff.pools, first_type.node, changes, describe_enums)
                }
            } else {
                Violation::about(&RULE, diff.pools, first_type.node, changes, describe)
            };

            let explained = edits.iter().flat_map(|edit| changes_due_to_rename(edit));
            violations.add_explaining(violation.named(rename.new.to_owned()), explained);
            for edit in edits {
                if let Some(ElementId::Message(_)) = edit.node.declarations.new {
                    violations.add(renamed_message(diff, edit));
                }
            }
        }
    }
}

/// Names one of the messages, so that a reader can tell whether it travels in an `Any`.
fn renamed_message(diff: &Diff<'_>, edit: &Edit) -> ProtobufViolation {
    let changes = edit.changes_among(&[Property::Package]);
    Violation::about(&edited::RULE, diff.pools, edit.node, changes, |context| {
        let old = context.values().old;
        Description::new(
            format!("{} moved from package `{old}`", context.subject()),
            "",
        )
        .in_changelog(format!("moved from package `{old}`"))
    })
}

#[derive(PartialEq, Eq, PartialOrd, Ord)]
struct PackageRename<'d> {
    old: &'d str,
    new: &'d str,
}

/// Groups file and type edits by their old and new package.
fn edits_by_rename<'d>(diff: &'d Diff<'_>) -> BTreeMap<PackageRename<'d>, Vec<&'d Edit>> {
    let mut groups: BTreeMap<PackageRename<'_>, Vec<&Edit>> = BTreeMap::new();
    for (edit, change) in diff.changes_of(Property::Package) {
        let OldNew { old, new } = change.texts();
        groups
            .entry(PackageRename { old, new })
            .or_default()
            .push(edit);
    }
    groups
}

fn is_edit_of_file(edit: &Edit) -> bool {
    matches!(edit.node.declarations.new, Some(ElementId::File(_)))
}

fn is_edit_of_enum(edit: &Edit) -> bool {
    matches!(edit.node.declarations.new, Some(ElementId::Enum(_)))
}

/// Returns the changes explained by a package rename. Files usually move to the new package's
/// directory, so this includes renamed files and moved types.
fn changes_due_to_rename(edit: &Edit) -> impl Iterator<Item = LocatedChange<'_>> {
    let changes = edit.located_changes();
    changes.filter(|(_, change)| match change.property {
        Property::Package | Property::File => true,
        Property::Name => is_edit_of_file(edit),
        _ => false,
    })
}

fn describe_enums(context: &mut Context<'_, '_>) -> Description {
    let help = "keep the old package if generated code depends on it";
    describe_names("enums", "package", context.values()).with_only_help(help)
}

fn describe(context: &mut Context<'_, '_>) -> Description {
    let help = "keep the old package if these messages are used in a schema registry \
                or a `google.protobuf.Any`";
    describe_names("messages", "package", context.values()).with_only_help(help)
}
