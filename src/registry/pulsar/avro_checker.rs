//! What the broker makes of the claims about two Avro schemas.
//!
//! It only asks Avro's own compatibility check, which misses some of what `avro` finds.

use crate::lang::avro::AvroSite;
use crate::model::{BrokerFacts, Claim, LineForm, WriterReader};

/// Returns what the broker logs for a claim about Avro schemas, or `None` if it accepts the change.
pub fn avro_rejection(claim: &Claim<AvroSite>) -> Option<Box<BrokerFacts>> {
    if !claim.site.is_rejected_by_avro() {
        return None;
    }
    let direction = claim.direction?;

    let mut facts = BrokerFacts {
        path: Some(claim.element.clone()),
        form: LineForm::Avro,
        ..BrokerFacts::default()
    };
    if let Some(change) = claim.changes.first() {
        let values = WriterReader::from_versions(change.values.clone(), direction);
        facts.writer = values.writer;
        facts.reader = values.reader;
    }
    Some(Box::new(facts))
}
