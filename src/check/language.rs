//! A history may change from Avro to Protobuf, or the other way. No engine can compare such
//! versions, and none needs to: the two languages cannot read each other's data.

use super::timeline::{Timeline, TimelineSchema};
use crate::avro::rules::avro_type_not_readable;
use crate::model::{Change, Description, OldNew, Property, StatedClaim};

/// Returns the change between two versions if only one of them is an Avro schema.
///
/// That is never so on a topic, whose registry refuses a schema of another type before it compares.
pub fn change(timeline: &Timeline<'_>, versions: OldNew<usize>) -> Option<StatedClaim> {
    let languages = versions.map(|index| match timeline.schemas[index] {
        Ok(TimelineSchema::Avro(_)) => "Avro",
        _ => "Protobuf",
    });
    let OldNew { old, new } = languages;
    if old == new {
        return None;
    }

    let description = Description::new(
        format!("the schema changed from {old} to {new}, so neither can read the other's data"),
        format!("keep the schema in {old}, or check that these are versions of the same schema"),
    );
    let proposed = &timeline.version(versions.new).origin;
    let rule = &avro_type_not_readable::RULE;
    let mut claim = StatedClaim::stated(rule, proposed.to_string(), description);
    claim.changes.push(Change::new(Property::Type, languages));
    Some(claim)
}
