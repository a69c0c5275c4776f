//! Options and result types for Pulsar's broker (contract, sections 3, 5 and 8).

use std::fmt;

use serde::Serialize;
use strum::Display;

use super::choice::{Choice, parse_by_name};

/// The broker's configuration and the operation to perform.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
#[non_exhaustive]
pub struct Broker {
    /// The registry operation. If `None`, only the checker runs.
    pub operation: Option<Operation>,
    /// The checker for native schemas.
    pub checker: Checker,
    /// Whether registering fails unless the schema is already registered.
    pub no_auto_update: bool,
}

impl Broker {
    /// What a check against a live topic emulates unless it is told otherwise: a producer that connects.
    pub(crate) const OF_LIVE_TOPIC: Self = Self {
        operation: Some(Operation::Register),
        checker: Checker::Advanced,
        no_auto_update: false,
    };
}

/// A schema registry operation.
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
    /// Compare only root message names. This is the default on brokers.
    RootName,
}

impl Choice for Checker {}
parse_by_name!(Checker);

/// The key or the value of a `KEY_VALUE` schema.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, Display, Serialize)]
#[strum(serialize_all = "lowercase")]
#[serde(rename_all = "lowercase")]
pub enum Component {
    /// The key schema.
    Key,
    /// The value schema.
    Value,
}

/// The writer's or the reader's side of a comparison.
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
    /// An existing version.
    Existing,
    /// The proposed version.
    Proposed,
}

/// The values in the broker's log line, ordered and truncated as the broker logs them.
///
/// The rule determines which values are present (contract, section 3).
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct BrokerFacts {
    /// The schema that is invalid or uses an unsupported construct.
    pub schema: Option<Role>,
    /// The path from the root message to the change, using the reader's field names.
    pub path: Option<String>,
    /// The field number.
    pub field: Option<i32>,
    /// The value in the writer's schema.
    pub writer: Option<String>,
    /// The value in the reader's schema.
    pub reader: Option<String>,
    /// The side with an unsupported construct.
    pub side: Option<Side>,
    /// The unsupported construct.
    pub detail: Option<String>,
    /// The number of work units used by a comparison that exceeded the limit.
    pub work: Option<u64>,
    /// The work limit that the comparison exceeded.
    pub limit: Option<u64>,
    /// The format of the log line.
    #[serde(skip)]
    pub(crate) form: LineForm,
}

/// The kinds of lines that the broker logs.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub enum LineForm {
    /// The native schema checker's line, which contains the rule, the comparison and the values in
    /// `BrokerFacts`.
    #[default]
    Native,
    /// The Avro checker logs only the strategy.
    Avro,
    /// A fixed line, logged when no comparison takes place.
    Verbatim(String),
}

/// The cost of a comparison, in the broker's work units (contract, section 5).
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize)]
#[non_exhaustive]
pub struct Work {
    /// The cost of scanning both schemas for unsupported constructs. The contract calls it G.
    pub graph: u64,
    /// The cost of the whole comparison.
    pub total: u64,
    /// The maximum allowed cost.
    pub limit: u64,
}

/// The SHA-256 hash of a stored schema, displayed in hexadecimal.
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
