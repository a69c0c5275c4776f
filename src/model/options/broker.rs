//! What can be asked of Pulsar's broker, and the terms of its answers (contract, sections 3, 5
//! and 8).

use std::fmt;

use serde::Serialize;
use strum::Display;

use super::choice::{Choice, parse_by_name};

/// How the broker is set up, and what it is asked to do.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Broker {
    /// What the registry is asked to do. If it is `None`, only its checker is called.
    pub operation: Option<Operation>,
    /// The checker for native schemas.
    pub checker: Checker,
    /// Whether registering fails unless the schema is already registered.
    pub no_auto_update: bool,
}

/// What a registry is asked to do.
#[derive(
    Clone, Copy, Debug, PartialEq, Eq, strum::Display, strum::VariantArray, strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum Operation {
    /// Answer a compatibility request.
    Test,
    /// A producer connects. A schema that is already registered is reused.
    Register,
    /// A consumer connects, and must be able to read the topic's data.
    Consume,
}

impl Choice for Operation {}
parse_by_name!(Operation);

/// The broker's checker for native schemas.
#[derive(
    Clone,
    Copy,
    Debug,
    Default,
    PartialEq,
    Eq,
    strum::Display,
    strum::VariantArray,
    strum::EnumMessage,
)]
#[strum(serialize_all = "kebab-case")]
#[non_exhaustive]
pub enum Checker {
    /// All rules of PIP-246.
    #[default]
    Advanced,
    /// Only the names of the root messages. Brokers use it unless they are configured otherwise.
    RootName,
}

impl Choice for Checker {}
parse_by_name!(Checker);

/// A part of a `KEY_VALUE` schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Display, Serialize)]
#[strum(serialize_all = "lowercase")]
#[serde(rename_all = "lowercase")]
pub enum Component {
    /// The schema of keys.
    Key,
    /// The schema of values.
    Value,
}

/// A side of a comparison.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, Serialize)]
#[strum(serialize_all = "lowercase")]
#[serde(rename_all = "lowercase")]
pub enum Side {
    /// The schema that values were written with.
    Writer,
    /// The schema that values are read with.
    Reader,
}

/// One of the two schemas that the broker compares.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Display, Serialize)]
#[strum(serialize_all = "lowercase")]
#[serde(rename_all = "lowercase")]
pub enum Role {
    /// A version that is already there.
    Existing,
    /// The new one.
    Proposed,
}

/// The values in the line that the broker logs, in its order and shortened as it shortens them.
///
/// Which of them a line has depends on the rule (contract, section 3).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct BrokerFacts {
    /// The schema that is invalid, or that has an unsupported construct.
    pub schema: Option<Role>,
    /// The root message, and the names of the reader's fields that lead to the change.
    pub path: Option<String>,
    /// The field number.
    pub field: Option<i32>,
    /// What the writer has.
    pub writer: Option<String>,
    /// What the reader has.
    pub reader: Option<String>,
    /// The side with an unsupported construct.
    pub side: Option<Side>,
    /// The unsupported construct.
    pub detail: Option<String>,
    /// The work that exceeded the limit.
    pub work: Option<u64>,
    /// The limit that was exceeded.
    pub limit: Option<u64>,
    /// How they become a line.
    #[serde(skip)]
    pub(crate) form: LineForm,
}

/// The kinds of lines that the broker logs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum LineForm {
    /// The checker for native schemas names its rule, the comparison and the facts.
    #[default]
    Native,
    /// The checker for Avro only names the strategy.
    Avro,
    /// This whole line. It does not depend on a comparison, because none is made.
    Verbatim(String),
}

/// The work of a comparison, in the units in which the broker limits it (contract, section 5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Work {
    /// The cost of scanning both schemas for unsupported constructs. The contract calls it G.
    pub graph: u64,
    /// The cost of the whole comparison.
    pub total: u64,
    /// The most that the comparison may cost.
    pub limit: u64,
}

/// The SHA-256 of stored bytes. It is shown in hexadecimal.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub struct Fingerprint(pub [u8; 32]);

impl fmt::Display for Fingerprint {
    fn fmt(&self, formatter: &mut fmt::Formatter<'_>) -> fmt::Result {
        for byte in self.0 {
            write!(formatter, "{byte:02x}")?;
        }
        Ok(())
    }
}
