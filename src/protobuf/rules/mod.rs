//! The rules for Protobuf: one file and one page each.
//!
//! A rule decides what changed, and says it. `compare` and `diff` decide where to look, and the
//! profile how much it matters. To add a rule, write its file and its page, declare its module, and
//! add it to one of the lists below. A [`ReadRule`] without a `check` also needs a call in
//! `compare`.

#![expect(
    clippy::disallowed_names,
    clippy::fn_params_excessive_bools,
    clippy::type_complexity,
    reason = "old style, to be replaced"
)]

mod rule;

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
pub mod field_removed;
pub mod field_renamed;
pub mod generated_code_changed;
pub mod http_route_changed;
pub mod json_enum_value_renamed;
pub mod json_form_changed;
pub mod json_name_changed;
pub mod map_changed;
pub mod message_removed;
pub mod method_removed;
pub mod method_streaming_changed;
pub mod name_reused;
pub mod not_compared;
pub mod not_reserved;
pub mod number_reused;
pub mod oneof_conflict;
pub mod option_changed;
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

pub use rule::{DiffRule, Facts, Hit, MAX_VALUE, ReadRule};

/// What rules are written with.
mod prelude {
    pub use super::rule::{DiffRule, Facts, Hit, ReadRule};
    pub(crate) use crate::model::{Concern, Description, Impact, OldNew, rule};
    pub use crate::protobuf::change::{Change, Context};
    pub use crate::protobuf::diff::{Diff, Edited, Member};
    pub use crate::protobuf::impact::Impacts;
    pub use crate::protobuf::schema::{
        Aspect, ElementId, Enum, EnumId, Field, Kind, Message, MessageId, Pool, Target,
    };
}

/// In the order in which a comparison applies them (contract, section 2).
pub static READ_RULES: &[&ReadRule] = &[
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
];

/// Of several rules with the same level that describe one edit, the first is reported.
pub static DIFF_RULES: &[&DiffRule] = &[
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
    &field_removed::RULE,
    &enum_value_removed::RULE,
    &enum_removed::RULE,
    &generated_code_changed::RULE,
    &added::RULE,
    &deprecated::RULE,
];
