//! The Protobuf rules, each with its own module and documentation page.
//!
//! The diff lists changes, rules interpret them, and the profile assigns their severity. There are
//! two kinds of rules:
//!
//! - A *reading* rule compares a writer's declaration with a reader's. `readability` selects the
//!   pairs to compare in each direction.
//! - An *edit* rule scans the whole diff, and is called from [`handle_edits`].
//!
//! To add a rule, write its module and page, declare the module here, add the rule to [`RULES`],
//! and call it. If the rule is about reading, check that `engine/focus.rs` leaves its changes in the diff.

pub(super) mod violation;
/// Common imports for rules.
mod prelude {
    pub use crate::compiler::schema::{
        Aspect, ElementId, Enum, EnumId, Field, Kind, Message, MessageId, Pool, Target,
    };
    pub use crate::lang::protobuf::compare::diff::{Diff, Edit, NodePair};
    pub use crate::lang::protobuf::compare::matching::{Matching, Member, Members};
    pub use crate::lang::protobuf::rules::violation::{
        Collector, Context, FieldPair, IsJson, MessagePair, ProtobufViolation, Reading,
    };
    pub(crate) use crate::model::{
        Change, DedupKey, Description, Direction, Impact, OldNew, Property, Rule, Violation,
        WriterReader, rule,
    };
}

// A rule may only depend on rules declared above it. The following rules come first because other
// rules use them.
pub mod name_reused;

pub mod field_removed;
pub mod field_renamed;
pub mod json_name_changed;
pub mod message_removed;
pub mod option_changed;

pub mod added;
pub mod cardinality_changed;
pub mod comparison_limit_exceeded;
pub mod default_changed;
pub mod deprecated;
pub mod edited;
pub mod enum_removed;
pub mod enum_value_not_readable;
pub mod enum_value_removed;
pub mod enum_value_renamed;
pub mod enum_value_renumbered;
pub mod field_behavior_changed;
pub mod field_number_changed;
pub mod generated_code_changed;
pub mod http_route_changed;
pub mod http_route_shadowed;
pub mod json_enum_value_renamed;
pub mod json_form_changed;
pub mod map_changed;
pub mod method_removed;
pub mod method_streaming_changed;
pub mod not_compared;
pub mod not_reserved;
pub mod number_reused;
pub mod oneof_conflict;
pub mod package_renamed;
pub mod presence_changed;
pub mod required_field_not_guaranteed;
pub mod root_message_changed;
pub mod service_removed;
pub mod type_changed;
pub mod type_replaced;
pub mod unsupported_feature;
pub mod utf8_validation_added;
pub mod validation_tightened;

use violation::IsJson;

use super::compare::diff::{Diff, UsedMembers};
use super::rules::violation::Collector;
use crate::model::Rule;

/// All rules. Reading rules come first, in contract order (section 2).
pub static RULES: &[&Rule] = &[
    &root_message_changed::RULE,
    &field_number_changed::RULE,
    &required_field_not_guaranteed::RULE,
    &oneof_conflict::RULE,
    &map_changed::RULE,
    &cardinality_changed::RULE,
    &type_changed::RULE,
    &default_changed::RULE,
    &utf8_validation_added::RULE,
    &enum_value_not_readable::RULE,
    &service_removed::RULE,
    &method_removed::RULE,
    &method_streaming_changed::RULE,
    &json_name_changed::RULE,
    &json_enum_value_renamed::RULE,
    &json_form_changed::RULE,
    &not_compared::RULE,
    &unsupported_feature::RULE,
    &comparison_limit_exceeded::RULE,
    &enum_value_renumbered::RULE,
    &http_route_changed::RULE,
    &validation_tightened::RULE,
    &field_behavior_changed::RULE,
    &presence_changed::RULE,
    &field_renamed::RULE,
    &enum_value_renamed::RULE,
    &package_renamed::RULE,
    &type_replaced::RULE,
    &message_removed::RULE,
    &not_reserved::RULE,
    &number_reused::RULE,
    &name_reused::RULE,
    &http_route_shadowed::RULE,
    &option_changed::RULE,
    &field_removed::RULE,
    &enum_value_removed::RULE,
    &enum_removed::RULE,
    &generated_code_changed::RULE,
    &added::RULE,
    &deprecated::RULE,
    &edited::RULE,
];

/// Applies the edit rules. `violations` must already contain the results of the reading rules.
///
/// Afterwards, every change in the diff is covered by a violation, unless the user disabled it.
pub fn handle_edits(diff: &Diff<'_>, is_json: IsJson<'_>, violations: &mut Collector<'_>) {
    // The order of the rules matters: of several violations with the same deduplication key and
    // level, only the first is reported.
    not_compared::check_unknown_types(diff, violations);
    enum_value_renumbered::check(diff, violations);
    number_reused::check_former_owners(diff, violations);
    http_route_changed::check(diff, violations);
    validation_tightened::check(diff, violations);
    field_behavior_changed::check(diff, violations);
    presence_changed::check(diff, violations);
    field_renamed::check(diff, violations);
    enum_value_renamed::check(diff, violations);
    package_renamed::check(diff, violations);
    type_replaced::check(diff, violations);
    message_removed::check(diff, violations);
    not_reserved::check(diff, is_json, violations);
    if violations.wants(&number_reused::RULE) || violations.wants(&name_reused::RULE) {
        let used_members = UsedMembers::new(diff, violations.options().earlier);
        number_reused::check(diff, &used_members, violations);
        name_reused::check(diff, &used_members, is_json, violations);
    }
    http_route_shadowed::check(diff, violations);
    field_removed::check(diff, is_json, violations);
    enum_value_removed::check(diff, is_json, violations);
    enum_removed::check(diff, violations);
    generated_code_changed::check(diff, violations);
    deprecated::check(diff, violations);

    // Fallback rules for changes that are still unhandled.
    added::check(diff, violations);
    option_changed::check(diff, violations);
    edited::check(diff, violations);
    not_compared::check_rest(diff, violations);
}
