//! The lines that the broker logs when it rejects a schema (contract, section 3).
//!
//! Reports show them exactly as the broker would, so none of this wording is ours to improve.

use std::fmt::Display;

use super::refusal::Refusal;
use crate::model::{BrokerFacts, Difference, Fingerprint, Rule, Strategy};
use crate::wording::cut_utf16;

/// The length of the longest line, in UTF-16 units.
const MAX_LINE_LENGTH: usize = 2_048;

/// Returns the line for a difference between two native schemas.
///
/// The number and the fingerprint of the existing version are left out if they are not known.
pub fn for_protobuf(
    difference: &Difference,
    strategy: Strategy,
    existing_version: Option<u64>,
    existing_fingerprint: Option<Fingerprint>,
) -> String {
    let mut line = RuleLine::new(difference.rule);
    line.add_existing_version(existing_version);
    line.add("strategy", strategy);
    line.add_if_known("direction", difference.direction);
    line.add_if_known("existingSchemaSha256", existing_fingerprint);
    line.add_facts(&difference.facts);
    line.finish()
}

/// Returns the first line of the message about Avro schemas, which gives no reason.
pub fn for_avro(strategy: Strategy) -> String {
    format!(
        "Error during schema compatibility check with strategy {strategy}: \
         org.apache.avro.SchemaValidationException: Unable to read schema:"
    )
}

/// Returns the line for a schema that is rejected without a comparison.
///
/// `difference` is what [`Refusal::difference`] made of the refusal. `existing_version` is the
/// number of the version that the refusal is about, if any.
pub fn for_refusal(
    refusal: &Refusal,
    difference: &Difference,
    existing_version: Option<u64>,
) -> String {
    match refusal {
        Refusal::AlwaysIncompatible | Refusal::UnknownStrategy => {
            let mut line = RuleLine::new(difference.rule);
            // The element of these two differences is the name of the strategy.
            line.add("strategy", &difference.element);
            line.finish()
        }
        Refusal::Invalid(schema_type, unreadable) if schema_type.is_native() => {
            let mut line = RuleLine::new(difference.rule);
            line.add_existing_version(existing_version);
            if unreadable.unsupported {
                line.add_facts(&difference.facts);
            } else {
                line.add_text("invalid native descriptor");
            }
            line.finish()
        }
        Refusal::Invalid(schema_type, _) => {
            format!("Invalid schema definition data for {schema_type} schema")
        }
        Refusal::Union => "Avro schema typed [UNION] is not supported".to_owned(),
        Refusal::Other(reason) => cut_utf16(&reason.broker_line(), MAX_LINE_LENGTH),
    }
}

/// Builds a line of the checker for native schemas: `RULE: key=value, key=value`.
struct RuleLine {
    rule: &'static Rule,
    /// What follows the colon, without the commas.
    items: Vec<String>,
}

impl RuleLine {
    fn new(rule: &'static Rule) -> Self {
        Self {
            rule,
            items: Vec::new(),
        }
    }

    fn add_existing_version(&mut self, number: Option<u64>) {
        self.add_if_known("existingSchemaVersion", number);
    }

    fn add(&mut self, key: &str, value: impl Display) {
        self.items.push(format!("{key}={value}"));
    }

    fn add_if_known(&mut self, key: &str, value: Option<impl Display>) {
        if let Some(value) = value {
            self.add(key, value);
        }
    }

    fn add_text(&mut self, text: &str) {
        self.items.push(text.to_owned());
    }

    /// Adds the facts that are known, in the broker's order.
    fn add_facts(&mut self, facts: &BrokerFacts) {
        self.add_if_known("schema", facts.schema);
        self.add_if_known("path", facts.path.as_ref());
        self.add_if_known("field", facts.field);
        self.add_if_known("writer", facts.writer.as_ref());
        self.add_if_known("reader", facts.reader.as_ref());
        self.add_if_known("side", facts.side);
        self.add_if_known("detail", facts.detail.as_ref());
        self.add_if_known("work", facts.work);
        self.add_if_known("limit", facts.limit);
    }

    /// Returns the line, cut where the broker cuts it.
    fn finish(self) -> String {
        let line = format!("{}: {}", self.rule.id, self.items.join(", "));
        cut_utf16(&line, MAX_LINE_LENGTH)
    }
}
