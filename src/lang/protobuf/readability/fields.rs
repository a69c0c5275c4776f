//! Applies the reading rules to two fields with the same number.

use crate::compiler::schema::{Message, Target};
use crate::lang::protobuf::rules::violation::{FieldPair, ProtobufViolation, Reading};
use crate::lang::protobuf::rules::{
    cardinality_changed, default_changed, map_changed, not_compared, type_changed,
    utf8_validation_added,
};
use crate::model::WriterReader;

/// The result of comparing two fields.
#[derive(Default)]
pub struct FieldViolations {
    /// The violations, in contract order (section 2.3).
    pub violations: Vec<ProtobufViolation>,
    /// The pair of messages or enums to compare next, if any.
    pub types: Option<WriterReader<Target>>,
}

/// Compares two fields without descending into their types.
pub fn compare_fields(reading: &mut Reading<'_>, pair: &FieldPair<'_>) -> FieldViolations {
    let WriterReader { writer, reader } = pair.fields;
    let types = pair.fields.map(|field| field.target);
    if types.writer == Target::Scalar && writer == reader {
        return FieldViolations::default();
    }

    // The other rules would take the placeholder for a real message, and so would an example.
    let versions = reading.versions(types);
    if reading.matching.is_enum_and_placeholder(versions) {
        let violation = cardinality_changed::check(reading, pair);
        return FieldViolations {
            violations: Vec::from_iter(violation.map(|found| found.with_evidence(None))),
            types: None,
        };
    }

    // The broker stops at the first violation. We keep going, because that violation might be
    // accepted and must not hide independent changes.
    let mut violations = Vec::new();
    let has_other_type;
    if let Some(violation) = map_changed::check(reading, pair) {
        has_other_type = true;
        violations.push(violation);
    } else {
        violations.extend(cardinality_changed::check(reading, pair));

        let about_type = not_compared::check_fields(reading, pair)
            .or_else(|| type_changed::check(reading, pair));
        has_other_type = about_type.is_some();
        violations.extend(about_type);

        violations.extend(default_changed::check(reading, pair));
        if !has_other_type {
            violations.extend(utf8_validation_added::check(reading, pair));
        }
    }

    let are_types_compared = match (types.writer, types.reader) {
        (Target::Enum(_), Target::Enum(_)) => true,
        // Still compare the message type if the field merely became a group.
        (Target::Message(writer), Target::Message(reader)) => {
            !has_other_type || is_same_message(reading.pools.get(WriterReader { writer, reader }))
        }
        _ => false,
    };
    FieldViolations {
        violations,
        types: if are_types_compared {
            Some(types)
        } else {
            None
        },
    }
}

/// Whether two messages have the same full name and neither is a map entry.
fn is_same_message(messages: WriterReader<&Message>) -> bool {
    let WriterReader { writer, reader } = messages;
    writer.name == reader.name && !writer.map_entry && !reader.map_entry
}
