//! The rules for Protobuf: one file and one page each.
//!
//! A rule decides what changed, and says it. `compare` and `diff` decide where to look, and the profile how much it matters. To add
//! a rule, write its file and its page, and list it below. A [`ReadRule`] without a `check` also needs a call in `compare`.

mod rule;

pub use rule::{DiffRule, Facts, Hit, MAX_VALUE, ReadRule};

use crate::model::rules;

/// What rules are written with.
mod prelude {
    pub use super::rule::{DiffRule, Facts, Hit, ReadRule};
    pub(crate) use crate::model::{Description, Edit, Impact, OldNew, rule};
    pub use crate::protobuf::change::{Change, Context};
    pub use crate::protobuf::diff::{Diff, Edited, Member};
    pub use crate::protobuf::impact::Impacts;
    pub use crate::protobuf::schema::{
        Aspect, ElementId, Enum, EnumId, Field, Kind, Message, MessageId, Pool, Target,
    };
}

rules! {
    /// In the order in which a comparison applies them (contract, section 2).
    READ_RULES: ReadRule =
    root_message_changed,
    field_number_changed,
    required_field_not_guaranteed,
    oneof_conflict,
    map_changed,
    cardinality_changed,
    type_changed,
    default_changed,
    utf8_validation_added,
    enum_value_not_readable,
    service_removed,
    method_removed,
    method_streaming_changed,
    json_name_changed,
    json_enum_value_renamed,
    json_form_changed,
    not_compared,
    unsupported_feature,
    comparison_limit_exceeded,
}

rules! {
    /// Of several rules with the same level that describe one edit, the first is reported.
    DIFF_RULES: DiffRule =
    enum_value_renumbered,
    http_route_changed,
    validation_tightened,
    field_behavior_changed,
    presence_changed,
    field_renamed,
    enum_value_renamed,
    package_renamed,
    type_replaced,
    message_removed,
    not_reserved,
    number_reused,
    name_reused,
    field_removed,
    enum_value_removed,
    enum_removed,
    generated_code_changed,
    added,
    deprecated,
}
