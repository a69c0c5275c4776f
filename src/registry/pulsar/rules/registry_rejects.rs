//! Catch-all for registry rejections not covered by another rule. See `REGISTRY_REJECTS.md` for the
//! user documentation.
//!
//! This file defines Pulsar's reasons. `confluent` reports its rejections under the same rule.

use crate::model::rules::always_incompatible;
use crate::model::{Description, OldNew, Rejection, Rule, Strategy, rule};
use crate::registry::RegistryVerdict;
use crate::registry::pulsar::stored::{KeyValue, SchemaType};

pub static RULE: Rule = rule!(
    REGISTRY_REJECTS,
    Break,
    "the registry rejects the schema for another reason"
);

/// Why Pulsar's registry rejects a schema (contract, section 8).
#[derive(Clone, Debug)]
pub enum RejectionReason {
    /// An existing version has a different schema type.
    OtherType(OldNew<SchemaType>),
    /// An existing version has a different key or value type. `None` means the stored data has no
    /// key and value.
    OtherComponents(OldNew<Option<KeyValue<SchemaType>>>),
    /// The root-name checker found a different root message name.
    OtherRoot(OldNew<String>),
    /// A primitive type has a schema definition.
    PrimitiveWithData(SchemaType),
    /// The strategy rejects everything, and the type has no checker of its own to report it.
    AlwaysIncompatible,
    /// A consumer connects to a topic without a schema.
    NoSchema,
    /// The schema is new, and auto-update is off.
    NoAutoUpdate,
    /// A live topic rejects the schema under its own strategy, which differs from the
    /// user's. The verdict is unknown if a missing import may hide that the schema is registered,
    /// and for a topic's first consumer.
    TopicSettings(Strategy, Box<Rejection>, RegistryVerdict),
}

impl RejectionReason {
    /// Returns our own message and help text for the reason.
    pub fn describe(&self) -> Description {
        match self {
            Self::OtherType(OldNew { old, new }) => Description::new(
                format!("the schema type changed from {old} to {new}"),
                "keep the schema type",
            )
            .or("use a new topic"),
            Self::OtherComponents(types) => {
                let old = type_names(types.old.as_ref());
                let new = type_names(types.new.as_ref());
                Description::new(
                    format!(
                        "the key and value types changed from {} / {} to {} / {}",
                        old.key, old.value, new.key, new.value
                    ),
                    "keep the types in `key.schema.type` and `value.schema.type`",
                )
                .or("use a new topic")
            }
            Self::OtherRoot(OldNew { old, new }) => Description::new(
                format!("the root message changed from `{old}` to `{new}`"),
                "keep the full name of the root message",
            )
            .or("use a new topic for the new message"),
            Self::PrimitiveWithData(schema_type) => Description::new(
                format!("a {schema_type} schema cannot have a definition"),
                "leave the definition empty",
            ),
            Self::AlwaysIncompatible => always_incompatible::describe(),
            Self::NoSchema => Description::new(
                "the topic has no schema to check the consumer against",
                "upload a schema first",
            )
            .or("check with `--as register` if the topic is unused"),
            Self::NoAutoUpdate => Description::new(
                "the schema matches no registered version, and auto-update is off",
                "check it with `--as test`, and have an admin upload it before producers use it",
            ),
            Self::TopicSettings(strategy, rejection, verdict) => Description::new(
                format!(
                    "{} {} the schema under {strategy}: {}",
                    rejection.broker_name(),
                    match verdict {
                        RegistryVerdict::Rejected => "rejects",
                        _ => "may reject",
                    },
                    rejection.cause()
                ),
                format!("for details, check with `--strategy {strategy}`"),
            ),
        }
    }

    /// Returns the broker's message verbatim, including its grammatical errors.
    pub fn broker_line(&self) -> String {
        match self {
            Self::OtherType(OldNew { old, new }) => {
                format!("Incompatible schema: exists schema type {old}, new schema type {new}")
            }
            Self::OtherComponents(types) => {
                let old = type_names(types.old.as_ref());
                let new = type_names(types.new.as_ref());
                format!(
                    "Key schemas or Value schemas are different schema type, \
                     from key schema type is {} and to key schema is {}, \
                     from value schema is {} and to value schema is {}",
                    old.key, new.key, old.value, new.value
                )
            }
            Self::OtherRoot(_) => "Protobuf root message isn't allow change!".to_owned(),
            Self::PrimitiveWithData(schema_type) => {
                format!("Invalid schema definition data: a {schema_type} schema has none")
            }
            Self::AlwaysIncompatible => {
                "Schema compatibility strategy is ALWAYS_INCOMPATIBLE".to_owned()
            }
            Self::TopicSettings(_, rejection, _) => rejection.broker_line.clone(),
            Self::NoSchema => "Topic does not have schema to check".to_owned(),
            Self::NoAutoUpdate => {
                "Schema not found and schema auto updating is disabled.".to_owned()
            }
        }
    }
}

/// Returns the key and value type names, or `nothing` for both if absent.
fn type_names(types: Option<&KeyValue<SchemaType>>) -> KeyValue<&str> {
    match types {
        Some(types) => KeyValue {
            key: types.key.name(),
            value: types.value.name(),
        },
        None => KeyValue {
            key: "nothing",
            value: "nothing",
        },
    }
}
