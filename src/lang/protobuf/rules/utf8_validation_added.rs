//! A reader rejects strings that are not valid UTF-8, and the writer does not check them.
//!
//! See `UTF8_VALIDATION_ADDED.md` for the user documentation.

use super::prelude::*;
use super::violation::Feature;
use crate::model::RuleClass;

pub static RULE: Rule = rule!(
    UTF8_VALIDATION_ADDED,
    Break,
    "only the reader requires valid UTF-8"
);

/// Reports two fields with the same number and type if only the reader validates UTF-8.
pub fn check(reading: &mut Reading<'_>, pair: &FieldPair<'_>) -> Option<ProtobufViolation> {
    if pair.fields.writer.utf8_validated || !pair.fields.reader.utf8_validated {
        return None;
    }
    let describe = match reading.direction {
        Direction::Backward => describe_gained,
        Direction::Forward => describe_lost,
    };
    let mut violation =
        reading.fields_violation(&RULE, pair, &[Property::Utf8Validation], describe);
    // Java validates all strings in maps, so the broker sees no change (contract, section 6).
    if reading.pools.reader[pair.owners.reader].map_entry {
        violation.class = RuleClass::Loss;
    }
    Some(violation)
}

fn describe_gained(context: &mut Context<'_, '_>) -> Description {
    let message = format!("{} must now be valid UTF-8", context.subject());
    let allow = format!(
        "check that all stored text is valid UTF-8, then {}",
        context.how_to_allow()
    );
    let description = match context.restore_feature(Feature::Utf8Validation, "NONE") {
        Some(help) => Description::new(message, help).or(allow),
        None => Description::new(message, allow).or("keep validation off"),
    };
    description
        .labels("any bytes", "valid UTF-8 only now")
        .consequence(consequence_for_reader(&context.places.new))
}

fn describe_lost(context: &mut Context<'_, '_>) -> Description {
    Description::new(
        format!("{} no longer has to be valid UTF-8", context.subject()),
        context
            .restore_feature(Feature::Utf8Validation, "VERIFY")
            .as_deref()
            .unwrap_or("keep validation on and use `bytes` for content that may not be UTF-8"),
    )
    .labels("valid UTF-8 only", "any bytes now")
    .consequence(consequence_for_reader(&context.places.old))
}

fn consequence_for_reader(place_of_reader: &str) -> String {
    format!("text that is not valid UTF-8 cannot be parsed {place_of_reader}")
}
