//! The lines the broker logs when it rejects a schema (contract, section 3).
//!
//! Reports reproduce these lines verbatim, so do not change their wording.

use std::fmt::Display;

use crate::model::{BrokerFacts, Fingerprint, LineForm, Rule, Strategy, Violation};
use crate::wording::cut_utf16;

/// The maximum line length, in UTF-16 code units.
const MAX_LINE_LENGTH: usize = 2_048;

/// The comparison in which the broker rejects a violation.
#[derive(Clone, Copy, Debug)]
pub struct LineContext {
    /// The strategy that the checker was called with.
    pub strategy: Option<Strategy>,
    /// The existing version's number, if known.
    pub existing_version: Option<u64>,
    /// The existing version's fingerprint, if known.
    pub existing_fingerprint: Option<Fingerprint>,
}

/// Returns the line for a violation, or `None` if the broker does not reject it.
pub fn for_violation<S>(violation: &Violation<S>, context: LineContext) -> Option<String> {
    let facts = violation.pulsar_rejection.as_deref()?;
    match &facts.form {
        LineForm::Native => {
            let mut line = RuleLine::new(violation.rule);
            line.add_existing_version(context.existing_version);
            line.add("strategy", context.strategy?);
            line.add_if_known("direction", violation.direction);
            line.add_if_known("existingSchemaSha256", context.existing_fingerprint);
            line.add_facts(facts);
            Some(line.finish())
        }
        // This is only the first line of the message, which gives no reason.
        LineForm::Avro => Some(format!(
            "Error during schema compatibility check with strategy {}: \
             org.apache.avro.SchemaValidationException: Unable to read schema:",
            context.strategy?
        )),
        LineForm::Verbatim(line) => Some(line.clone()),
    }
}

/// Truncates a line to the broker's limit.
pub(super) fn cut(line: &str) -> String {
    cut_utf16(line, MAX_LINE_LENGTH)
}

/// Builds a native checker log line: `RULE: key=value, key=value`.
pub(super) struct RuleLine {
    rule: &'static Rule,
    /// The comma-separated items after the colon.
    items: Vec<String>,
}

impl RuleLine {
    pub(super) fn new(rule: &'static Rule) -> Self {
        Self {
            rule,
            items: Vec::new(),
        }
    }

    pub(super) fn add_existing_version(&mut self, number: Option<u64>) {
        self.add_if_known("existingSchemaVersion", number);
    }

    pub(super) fn add(&mut self, key: &str, value: impl Display) {
        self.items.push(format!("{key}={value}"));
    }

    fn add_if_known(&mut self, key: &str, value: Option<impl Display>) {
        if let Some(value) = value {
            self.add(key, value);
        }
    }

    pub(super) fn add_text(&mut self, text: &str) {
        self.items.push(text.to_owned());
    }

    /// Appends a `key=value` item for each value set in `facts`, in the order that the broker logs
    /// them.
    pub(super) fn add_facts(&mut self, facts: &BrokerFacts) {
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

    /// Returns the line, truncated to the broker's limit.
    pub(super) fn finish(self) -> String {
        cut(&format!("{}: {}", self.rule.id, self.items.join(", ")))
    }
}
