//! The reasons for rejecting a schema without comparing it.

use super::rules::registry_rejects::{self, Reason};
use super::rules::{always_incompatible, schema_reconstruction_failed, unknown_strategy};
use super::{SchemaType, Unreadable};
use crate::model::{Description, Difference, Edit, Facts, Role, Strategy, Version};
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
        let schema = Some(if existing.is_some() { Role::Existing } else { Role::Proposed });
        let invalid = Facts { schema, ..Facts::default() };
        match self {
            Self::AlwaysIncompatible => {
                Difference::new(&always_incompatible::RULE, Strategy::AlwaysIncompatible.to_string())
            }
            Self::UnknownStrategy => {
                Difference::new(&unknown_strategy::RULE, Strategy::Undefined.to_string())
            }
            Self::Invalid(_, Unreadable { unsupported: true, .. }) => {
                let facts = Facts { detail: Some(UNSUPPORTED.to_owned()), ..invalid };
                Difference { facts, ..Difference::new(&unsupported_feature::RULE.rule, input) }
            }
            Self::Invalid(..) | Self::Union => {
                Difference { facts: invalid, ..Difference::new(&schema_reconstruction_failed::RULE, input) }
            }
            Self::Other(reason) => {
                let difference = Difference::new(&registry_rejects::RULE, proposed.origin.to_string());
                let edit = if matches!(reason, Reason::OtherRoot(_)) { Edit::Root } else { difference.edit };
                Difference { edit, ..difference }
            }
        }
    }

    /// Puts it into words. `version` is the existing version that it is about, or else the proposed one.
    pub fn describe(&self, version: &Version) -> Description {
        match self {
            Self::AlwaysIncompatible => always_incompatible::describe(),
            Self::UnknownStrategy => unknown_strategy::describe(),
            Self::Invalid(_, Unreadable { unsupported: true, why }) => {
                unsupported_feature::describe_schema(version, why)
            }
            Self::Invalid(_, Unreadable { why, .. }) => schema_reconstruction_failed::describe(version, why),
            Self::Union => {
                schema_reconstruction_failed::describe(version, "an AVRO schema cannot be a union")
            }
            Self::Other(reason) => reason.describe(),
        }
    }
}
