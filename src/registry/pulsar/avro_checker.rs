//! Determines which Avro violations the broker rejects.
//!
//! The broker relies on Avro's own compatibility check, which misses some problems that `avro`
//! finds.

use crate::lang::avro::AvroNode;
use crate::model::{BrokerFacts, LineForm, Violation, WriterReader};

/// Returns the details the broker logs for an Avro violation, or `None` if it accepts the change.
pub fn avro_rejection(violation: &Violation<AvroNode>) -> Option<Box<BrokerFacts>> {
    if !violation.node.is_rejected_by_avro() {
        return None;
    }
    let direction = violation.direction?;

    let mut facts = BrokerFacts {
        path: Some(violation.element.clone()),
        form: LineForm::Avro,
        ..BrokerFacts::default()
    };
    if let Some(change) = violation.changes.first() {
        let values = WriterReader::from_versions(change.values.clone(), direction);
        facts.writer = values.writer;
        facts.reader = values.reader;
    }
    Some(Box::new(facts))
}
