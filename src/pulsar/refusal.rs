//! The reasons for rejecting a schema without comparing it.

use super::rules::registry_rejects::{self, Reason};
use super::rules::{always_incompatible, schema_reconstruction_failed, unknown_strategy};
use super::{SchemaType, Unreadable};
use crate::model::{BrokerFacts, Description, Difference, Edit, Role, Strategy, Version};
use crate::protobuf::rules::unsupported_feature;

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
    /// A reason that has no rule of its own.
    Other(Reason),
}

impl From<Reason> for Refusal {
    fn from(reason: Reason) -> Self {
        Self::Other(reason)
    }
}

/// What the broker says about a schema that it cannot build, if it has an unsupported construct anywhere.
const UNSUPPORTED: &str = "unsupported Protobuf language or feature";

impl Refusal {
    /// The refusal as a difference. `existing` is the version that it is about, if any.
    pub fn difference(&self, existing: Option<&Version>, proposed: &Version) -> Difference {
        let input = existing.unwrap_or(proposed).origin.to_string();
        let role = if existing.is_some() {
            Role::Existing
        } else {
            Role::Proposed
        };
        let (rule, element) = match self {
            Self::AlwaysIncompatible => (
                &always_incompatible::RULE,
                Strategy::AlwaysIncompatible.to_string(),
            ),
            Self::UnknownStrategy => (&unknown_strategy::RULE, Strategy::Undefined.to_string()),
            Self::Invalid(
                _,
                Unreadable {
                    unsupported: true, ..
                },
            ) => (&unsupported_feature::RULE.rule, input),
            Self::Invalid(..) | Self::Union => (&schema_reconstruction_failed::RULE, input),
            Self::Other(_) => (&registry_rejects::RULE, proposed.origin.to_string()),
        };
        let detail = (*rule == unsupported_feature::RULE.rule).then(|| UNSUPPORTED.to_owned());
        let schema = matches!(self, Self::Invalid(..) | Self::Union).then_some(role);
        let edit = if matches!(self, Self::Other(Reason::OtherRoot(_))) {
            Edit::Root
        } else {
            Edit::Other(rule.id)
        };
        let facts = BrokerFacts {
            schema,
            detail,
            ..BrokerFacts::default()
        };
        Difference {
            edit,
            facts,
            ..Difference::new(rule, element)
        }
    }

    /// Puts it into words. `version` is the existing version that it is about, or else the proposed one.
    pub fn describe(&self, version: &Version) -> Description {
        match self {
            Self::AlwaysIncompatible => always_incompatible::describe(),
            Self::UnknownStrategy => unknown_strategy::describe(),
            Self::Invalid(_, it) if it.unsupported => {
                unsupported_feature::describe_schema(version, &it.why)
            }
            Self::Invalid(_, it) => schema_reconstruction_failed::describe(version, &it.why),
            Self::Union => {
                schema_reconstruction_failed::describe(version, "an AVRO schema cannot be a union")
            }
            Self::Other(reason) => reason.describe(),
        }
    }
}
