//! The reasons for rejecting a schema without comparing it.
//!
//! A refusal becomes a finding like any other difference, so it needs a rule and a description.

use super::rules::registry_rejects::{self, RejectionReason};
use super::rules::{always_incompatible, schema_reconstruction_failed, unknown_strategy};
use super::schema_type::SchemaType;
use super::unreadable::Unreadable;
use crate::model::{Description, Difference, Edit, Role, Rule, Strategy, Version};
use crate::protobuf::rules::unsupported_feature;

/// What the broker says about a schema that it cannot build, if that has an unsupported construct
/// anywhere (contract, section 3).
const UNSUPPORTED_DETAIL: &str = "unsupported Protobuf language or feature";

/// Why a schema is rejected as a whole.
#[derive(Clone, Debug)]
pub enum Refusal {
    /// The strategy rejects every schema.
    AlwaysIncompatible,
    /// The checker does not know the strategy.
    UnknownStrategy,
    /// A schema of this type cannot be built.
    Invalid(SchemaType, Unreadable),
    /// The schema of an AVRO topic is a union.
    Union,
    /// There is a reason that has no rule of its own.
    Other(RejectionReason),
}

impl Refusal {
    /// Turns the refusal into a difference with the rule that reports it.
    ///
    /// `existing` is the version that caused the refusal, such as one that cannot be read. It is
    /// `None` if the `proposed` version is refused whatever exists.
    pub fn difference(&self, existing: Option<&Version>, proposed: &Version) -> Difference {
        match self {
            Self::AlwaysIncompatible => {
                let strategy = Strategy::AlwaysIncompatible.to_string();
                Difference::new(&always_incompatible::RULE, strategy)
            }
            Self::UnknownStrategy => {
                let strategy = Strategy::Undefined.to_string();
                Difference::new(&unknown_strategy::RULE, strategy)
            }
            Self::Invalid(_, unreadable) if unreadable.unsupported => {
                let rule = &unsupported_feature::RULE.rule;
                let mut difference = blame_version(rule, existing, proposed);
                difference.facts.detail = Some(UNSUPPORTED_DETAIL.to_owned());
                difference
            }
            Self::Invalid(..) | Self::Union => {
                blame_version(&schema_reconstruction_failed::RULE, existing, proposed)
            }
            Self::Other(reason) => {
                let input = proposed.origin.to_string();
                let mut difference = Difference::new(&registry_rejects::RULE, input);
                // Comparing the two schemas reports a changed root message as `Edit::Root`, too.
                // Differences with the same edit are merged, so the user gets only one finding.
                if matches!(reason, RejectionReason::OtherRoot(_)) {
                    difference.edit = Edit::Root;
                }
                difference
            }
        }
    }

    /// Puts the refusal into words.
    ///
    /// `version` is the existing version that it is about, or else the proposed one.
    pub fn describe(&self, version: &Version) -> Description {
        match self {
            Self::AlwaysIncompatible => always_incompatible::describe(),
            Self::UnknownStrategy => unknown_strategy::describe(),
            Self::Invalid(_, unreadable) if unreadable.unsupported => {
                unsupported_feature::describe_schema(version, &unreadable.why)
            }
            Self::Invalid(_, unreadable) => {
                schema_reconstruction_failed::describe(version, &unreadable.why)
            }
            Self::Union => {
                schema_reconstruction_failed::describe(version, "an AVRO schema cannot be a union")
            }
            Self::Other(reason) => reason.describe(),
        }
    }
}

impl From<RejectionReason> for Refusal {
    fn from(reason: RejectionReason) -> Self {
        Self::Other(reason)
    }
}

/// Makes a difference that names a whole version as the invalid or unsupported one: `existing` if
/// it is given, and otherwise `proposed`.
fn blame_version(
    rule: &'static Rule,
    existing: Option<&Version>,
    proposed: &Version,
) -> Difference {
    let (version, blamed_role) = match existing {
        Some(existing) => (existing, Role::Existing),
        None => (proposed, Role::Proposed),
    };

    let mut difference = Difference::new(rule, version.origin.to_string());
    difference.facts.schema = Some(blamed_role);
    difference
}
