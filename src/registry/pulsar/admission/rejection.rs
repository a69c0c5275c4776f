//! The reasons for rejecting a schema without comparing it.
//!
//! A rejection becomes a finding like any other violation, so it needs a rule and a description.

use crate::lang::protobuf::rules::unsupported_feature;
use crate::model::rules::{
    always_incompatible, not_compared, schema_reconstruction_failed, unknown_strategy,
};
use crate::model::{
    BrokerFacts, Cause, DedupKey, Description, FileViolation, LineForm, Profile, Role, Rule,
    Strategy, Version,
};
use crate::registry::pulsar::line::{self, RuleLine};
use crate::registry::pulsar::rules::registry_rejects::{self, RejectionReason};
use crate::registry::pulsar::stored::{SchemaType, Unreadable};

/// The detail the broker logs when it cannot build a schema that contains an unsupported construct
/// (contract, section 3).
const UNSUPPORTED_DETAIL: &str = "unsupported Protobuf language or feature";

/// Why a schema is rejected as a whole.
#[derive(Clone, Debug)]
pub enum SchemaRejection {
    /// The strategy rejects every schema.
    AlwaysIncompatible,
    /// The checker does not recognize the strategy.
    UnknownStrategy,
    /// A schema of this type cannot be built.
    Invalid(SchemaType, Unreadable),
    /// The schema of an AVRO topic is a union.
    Union,
    /// The broker's answer is unknown, because it depends on the client's schema class.
    UnknownClass,
    /// Any other rejection, reported under `REGISTRY_REJECTS`.
    Other(RejectionReason),
}

impl SchemaRejection {
    /// Converts the rejection into a violation. With the `pulsar` profile, this includes the
    /// broker's log line.
    ///
    /// `existing` is the version that caused the rejection, for example by being unreadable. It is
    /// `None` if `proposed` is rejected on its own.
    pub fn violation(
        &self,
        existing: Option<&Version>,
        proposed: &Version,
        profile: Profile,
    ) -> FileViolation {
        let culprit = existing.unwrap_or(proposed);
        let element = match self {
            Self::AlwaysIncompatible => Strategy::AlwaysIncompatible.to_string(),
            Self::UnknownStrategy => Strategy::Undefined.to_string(),
            Self::Invalid(..) | Self::Union => culprit.origin.to_string(),
            Self::UnknownClass | Self::Other(_) => proposed.origin.to_string(),
        };

        let mut violation = FileViolation::file_level(self.rule(), element, self.describe(culprit));
        violation.blames_existing = self.is_about_validity() && existing.is_some();
        // The comparison also detects a changed root message. Share its deduplication key so that
        // the user sees only one finding.
        if matches!(self, Self::Other(RejectionReason::OtherRoot(_))) {
            violation.dedup_key = DedupKey::Root;
        }
        if matches!(self, Self::UnknownClass) {
            violation.cause = Some(Cause::NoRule);
        }
        if profile == Profile::Pulsar {
            violation.pulsar_rejection = self.facts(existing).map(Box::new);
        }
        violation
    }

    fn rule(&self) -> &'static Rule {
        match self {
            Self::AlwaysIncompatible => &always_incompatible::RULE,
            Self::UnknownStrategy => &unknown_strategy::RULE,
            Self::Invalid(_, unreadable) if unreadable.unsupported => &unsupported_feature::RULE,
            Self::Invalid(..) | Self::Union => &schema_reconstruction_failed::RULE,
            Self::UnknownClass => &not_compared::RULE,
            Self::Other(_) => &registry_rejects::RULE,
        }
    }

    /// Whether one version is invalid or unsupported on its own.
    fn is_about_validity(&self) -> bool {
        matches!(self, Self::Invalid(..) | Self::Union)
    }

    /// Returns the details the broker logs. `existing` is the version that caused the rejection, if
    /// any.
    fn facts(&self, existing: Option<&Version>) -> Option<BrokerFacts> {
        let mut facts = BrokerFacts::default();
        if self.is_about_validity() {
            facts.schema = Some(match existing {
                Some(_) => Role::Existing,
                None => Role::Proposed,
            });
        }
        if matches!(self, Self::Invalid(_, unreadable) if unreadable.unsupported) {
            facts.detail = Some(UNSUPPORTED_DETAIL.to_owned());
        }

        let existing_version = existing.and_then(|version| version.number);
        facts.form = LineForm::Verbatim(self.broker_line(&facts, existing_version)?);
        Some(facts)
    }

    /// Returns the broker's log line (contract, section 3).
    ///
    /// `existing_version` is the number of the version that caused the rejection, if any.
    fn broker_line(&self, facts: &BrokerFacts, existing_version: Option<u64>) -> Option<String> {
        let mut line = RuleLine::new(self.rule());
        match self {
            Self::AlwaysIncompatible => line.add("strategy", Strategy::AlwaysIncompatible),
            Self::UnknownStrategy => line.add("strategy", Strategy::Undefined),
            Self::Invalid(schema_type, unreadable) if schema_type.is_native() => {
                line.add_existing_version(existing_version);
                if unreadable.unsupported {
                    line.add_facts(facts);
                } else {
                    line.add_text("invalid native descriptor");
                }
            }
            Self::Invalid(schema_type, _) => {
                return Some(format!(
                    "Invalid schema definition data for {schema_type} schema"
                ));
            }
            Self::Union => return Some("Avro schema typed [UNION] is not supported".to_owned()),
            Self::Other(reason) => return Some(line::cut(&reason.broker_line())),
            Self::UnknownClass => return None,
        }
        Some(line.finish())
    }

    /// Describes the rejection. `version` is the existing or proposed version that caused it.
    fn describe(&self, version: &Version) -> Description {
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
            Self::UnknownClass => Description::new(
                "the topic has a legacy PROTOBUF schema, so the broker's answer depends on whether the \
                 client uses `Schema.PROTOBUF` or `Schema.PROTOBUF_NATIVE`",
                "compare with the earlier `.proto` files instead",
            )
            .or("check the schema that the client sends"),
            Self::Other(reason) => reason.describe(),
        }
    }
}

impl From<RejectionReason> for SchemaRejection {
    fn from(reason: RejectionReason) -> Self {
        Self::Other(reason)
    }
}
