//! A registry rejects the schema for a reason that is no other rule. `REGISTRY_REJECTS.md` explains it to users.

use crate::model::{Description, FileChange, OldNew, Rule, rule};
use crate::pulsar::SchemaType;

/// The rule.
pub static RULE: Rule = rule!(
    REGISTRY_REJECTS,
    Break,
    "a registry rejects the schema for a reason that is no other rule"
);

/// Why the registry rejects a schema (contract, section 8).
#[derive(Clone, Debug)]
pub enum Reason {
    /// An existing version has another type.
    OtherType(OldNew<SchemaType>),
    /// Its key or its value has another type. Stored data without a key and a value has none.
    OtherComponents(OldNew<Option<[SchemaType; 2]>>),
    /// The root-name checker finds another name.
    OtherRoot(OldNew<String>),
    /// A type that needs no schema has one.
    PrimitiveWithData(SchemaType),
    /// The strategy rejects everything, and the type has no checker that would say so.
    AlwaysIncompatible,
    /// A consumer connects to a topic without a schema.
    NoSchema,
    /// The schema is new, and auto-update is off.
    NoAutoUpdate,
}

impl Reason {
    /// Puts it into words.
    pub fn describe(&self) -> Description {
        match self {
            Self::OtherType(OldNew { old, new }) => Description::new(
                format!("the type of the schema changed from {old} to {new}"),
                "keep the schema type, or use a new topic",
            ),
            Self::OtherComponents(types) => {
                let OldNew { old, new } = types
                    .as_ref()
                    .map(|types| names(types.as_ref()).join(" / "));
                Description::new(
                    format!("the types of key and value changed from {old} to {new}"),
                    "keep the types in `key.schema.type` and `value.schema.type`, or use a new topic",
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
            Self::AlwaysIncompatible => super::always_incompatible::describe(),
            Self::NoSchema => Description::new(
                "the topic has no schema to check the consumer against",
                "upload a schema first; on an unused topic, the broker registers this one: check that with `--as register`",
            ),
            Self::NoAutoUpdate => Description::new(
                "the schema is not registered, and auto-update is off",
                "check it without `--no-auto-update`; if it is compatible, upload it, or let clients register new schemas",
            ),
        }
    }

    /// What the broker says.
    pub fn line(&self) -> String {
        match self {
            Self::OtherType(OldNew { old, new }) => {
                format!("Incompatible schema: exists schema type {old}, new schema type {new}")
            }
            Self::OtherComponents(types) => {
                let OldNew {
                    old: [old_key, old_value],
                    new: [key, value],
                } = types.as_ref().map(|it| names(it.as_ref()));
                format!(
                    "Key schemas or Value schemas are different schema type, from key schema type is {old_key} and to key \
                     schema is {key}, from value schema is {old_value} and to value schema is {value}"
                )
            }
            Self::OtherRoot(_) => "Protobuf root message isn't allow change!".to_owned(),
            Self::PrimitiveWithData(schema_type) => {
                format!("Invalid schema definition data: a {schema_type} schema has none")
            }
            Self::AlwaysIncompatible => {
                "Schema compatibility strategy is ALWAYS_INCOMPATIBLE".to_owned()
            }
            Self::NoSchema => "Topic does not have schema to check".to_owned(),
            Self::NoAutoUpdate => {
                "Schema not found and schema auto updating is disabled.".to_owned()
            }
        }
    }
}

/// The refusal of a registry with Confluent's interface. Its `reasons` may be empty.
pub fn subject_refusal(subject: &str, reasons: &str) -> FileChange {
    let message = format!("the registry would refuse this schema for `{subject}`");
    let help = "undo what the registry objects to, change the subject's compatibility level, or use a new subject";
    let usual = "it gives no reason; removed fields and messages are common ones";
    let reasons = if reasons.is_empty() { usual } else { reasons };
    FileChange::new(
        &RULE,
        subject,
        Description::new(format!("{message}: {reasons}"), help),
    )
}

fn names(types: Option<&[SchemaType; 2]>) -> [&str; 2] {
    types.map_or(["nothing"; 2], |types| {
        types.each_ref().map(SchemaType::name)
    })
}
