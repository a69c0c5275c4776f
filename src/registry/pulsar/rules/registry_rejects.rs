//! A registry rejects the schema for a reason that is no other rule. `REGISTRY_REJECTS.md` explains
//! it to users.
//!
//! The rule is not only Pulsar's: `confluent` reports the rejections of its registry with it, too.
//! The reasons in this file are those of Pulsar.

use crate::model::rules::always_incompatible;
use crate::model::{Description, OldNew, Rejection, Rule, Strategy, rule};
use crate::registry::pulsar::stored::{KeyValue, SchemaType};

/// The rule.
pub static RULE: Rule = rule!(
    REGISTRY_REJECTS,
    Break,
    "a registry rejects the schema for a reason that is no other rule"
);

/// Why Pulsar's registry rejects a schema (contract, section 8).
#[derive(Clone, Debug)]
pub enum RejectionReason {
    /// An existing version has another type.
    OtherType(OldNew<SchemaType>),
    /// The key or the value of an existing version has another type. `None` stands for stored data
    /// without a key and a value.
    OtherComponents(OldNew<Option<KeyValue<SchemaType>>>),
    /// The root-name checker finds that the root message has another name.
    OtherRoot(OldNew<String>),
    /// A type that needs no schema has one.
    PrimitiveWithData(SchemaType),
    /// The strategy rejects everything, and the type has no checker that would say so.
    AlwaysIncompatible,
    /// A consumer connects to a topic without a schema.
    NoSchema,
    /// The schema is new, and auto-update is off.
    NoAutoUpdate,
    /// The user chose another profile or strategy, but a live topic applies its own.
    TopicSettings(Strategy, Box<Rejection>),
}

impl RejectionReason {
    /// Puts the reason into our own words, and says what to do about it.
    pub fn describe(&self) -> Description {
        match self {
            Self::OtherType(OldNew { old, new }) => Description::new(
                format!("the type of the schema changed from {old} to {new}"),
                "keep the schema type, or use a new topic",
            ),
            Self::OtherComponents(types) => {
                let old = type_names(types.old.as_ref());
                let new = type_names(types.new.as_ref());
                Description::new(
                    format!(
                        "the types of key and value changed from {} / {} to {} / {}",
                        old.key, old.value, new.key, new.value
                    ),
                    "keep the types in `key.schema.type` and `value.schema.type`, or use a new \
                     topic",
                )
            }
            Self::OtherRoot(OldNew { old, new }) => Description::new(
                format!("the root message changed from `{old}` to `{new}`"),
                "keep the full name of the root message, or use a new topic for the new message",
            ),
            Self::PrimitiveWithData(schema_type) => Description::new(
                format!("a {schema_type} schema cannot have a definition"),
                "leave the definition empty",
            ),
            Self::AlwaysIncompatible => always_incompatible::describe(),
            Self::NoSchema => Description::new(
                "the topic has no schema to check the consumer against",
                "upload a schema first; on an unused topic, the broker registers this one: check \
                 that with `--as register`",
            ),
            Self::NoAutoUpdate => Description::new(
                "the schema is not registered, and auto-update is off",
                "check it with `--as test`, and have an admin upload it before producers use it",
            ),
            Self::TopicSettings(strategy, rejection) => Description::new(
                format!(
                    "{} rejects the schema under {strategy}: {}",
                    rejection.broker_name(),
                    rejection.cause()
                ),
                format!("for details, check with `--profile pulsar --strategy {strategy}`"),
            ),
        }
    }

    /// Returns the reason in the broker's words, including their mistakes.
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
            Self::TopicSettings(_, rejection) => rejection.broker_line.clone(),
            Self::NoSchema => "Topic does not have schema to check".to_owned(),
            Self::NoAutoUpdate => {
                "Schema not found and schema auto updating is disabled.".to_owned()
            }
        }
    }
}

/// Returns the names of the types of a key and a value, or `nothing` twice if there are none.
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
