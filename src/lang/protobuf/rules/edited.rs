//! A change is known to hurt nobody.
//!
//! The rule is shared by all languages, and documented in `model/rules/EDITED.md`.

use super::prelude::*;
use crate::lang::protobuf::options::{self, OptionMeaning};
pub use crate::model::rules::edited::RULE;

/// Reports the changes that no other rule objects to, if they are known to be harmless. So this has
/// to come after all rules that look for harm.
pub(super) fn check(diff: &Diff<'_>, violations: &mut Collector<'_>) {
    if !violations.wants(&RULE) {
        return;
    }
    for edit in diff.edits().filter(|edit| !edit.is_addition()) {
        for change in &edit.changes {
            if !violations.objects_to(edit.node, change) && is_harmless(edit, change, violations) {
                violations.add(violation(diff, edit, change));
            }
        }
    }
}

/// Reports a change that is known to be harmless.
pub(super) fn violation(diff: &Diff<'_>, edit: &Edit, change: &Change) -> ProtobufViolation {
    diff.violation(&RULE, edit, change, |context| context.describe_change(""))
}

/// Whether a change hurts nobody, given that no rule reports it.
pub(super) fn is_harmless(edit: &Edit, change: &Change, violations: &Collector<'_>) -> bool {
    // A rule knows whom it affects, and the user does not ask about them.
    if violations.understands(edit.node, change) {
        return true;
    }

    match &change.property {
        // These always matter to someone, so a rule should have said to whom.
        Property::Number
        | Property::Type
        | Property::Request
        | Property::Response
        | Property::Streaming
        | Property::Presence
        | Property::EnumType
        | Property::Utf8Validation
        | Property::JsonForm
        | Property::Content
        | Property::Inside(_) => false,

        Property::Option(name) => options::meaning(name) != OptionMeaning::Unknown,

        // Rules handle these in all cases in which they do harm.
        Property::Name
        | Property::JsonName
        | Property::File
        | Property::Parent
        | Property::Package
        | Property::Label
        | Property::Default
        | Property::FieldOrder
        | Property::Oneof
        | Property::Packed
        | Property::Reserved
        | Property::Extensions
        | Property::Visibility
        | Property::Deprecated
        | Property::Syntax
        | Property::PublicImports => true,
    }
}
