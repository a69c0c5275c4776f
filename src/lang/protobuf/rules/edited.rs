//! A change is known to be harmless.
//!
//! This rule is shared by all languages. See `model/rules/EDITED.md`.

use super::prelude::*;
use crate::lang::protobuf::annotations::options::{self, OptionMeaning};
pub use crate::model::rules::edited::RULE;

/// Reports known-harmless changes that no other rule flags. Must run after all rules that detect
/// breakage.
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

/// Whether a change is harmless, assuming that no rule reports it.
pub(super) fn is_harmless(edit: &Edit, change: &Change, violations: &Collector<'_>) -> bool {
    // A rule handled the change, but it only affects readers that are not being checked.
    if violations.understands(edit.node, change) {
        return true;
    }

    match &change.property {
        // Changes to the following properties are never harmless, so another rule should have
        // handled them.
        Property::Number
        | Property::Type
        | Property::UsedType
        | Property::UnionMember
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

        // Other rules cover every harmful change to these properties.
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
