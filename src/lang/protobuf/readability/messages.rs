//! Applies the binary and JSON reading rules to a pair of messages or enums.

use super::fields::compare_fields;
use crate::compiler::schema::{EnumId, Field, MessageId, Target};
use crate::lang::protobuf::compare::impact::{UnreadableValue, unreadable_values};
use crate::lang::protobuf::rules::violation::{
    FieldPair, MessagePair, ProtobufViolation, Reading, Renames,
};
use crate::lang::protobuf::rules::{
    enum_value_not_readable, field_number_changed, json_enum_value_renamed, json_form_changed,
    json_name_changed, oneof_conflict, required_field_not_guaranteed,
};
use crate::model::WriterReader;

/// The result of comparing two messages.
#[derive(Default)]
pub(super) struct MessageViolations<'a> {
    pub(super) violations: Vec<ProtobufViolation>,
    /// The fields whose types need to be compared next.
    pub(super) uses: Vec<TypeUse<'a>>,
}

/// Two fields with the same number, and their message or enum types.
pub(super) struct TypeUse<'a> {
    pub(super) fields: FieldPair<'a>,
    pub(super) types: WriterReader<Target>,
}

/// Compares two messages, including extension fields and maps, without descending into field types.
pub(super) fn compare_messages<'a>(
    reading: &mut Reading<'a>,
    ids: WriterReader<MessageId>,
) -> MessageViolations<'a> {
    let extended = reading
        .pools
        .zip(ids)
        .map(|(pool, id)| pool.with_extensions(id));
    let pair = reading.messages(extended);

    let mut found = MessageViolations::default();
    compare_members(reading, &pair, &mut found);
    found.violations.extend(compare_in_json(reading, &pair));

    // A map's key and value are treated as part of the map field.
    for type_use in std::mem::take(&mut found.uses) {
        match type_use.fields.fields.map(Field::map_entry).both() {
            Some(entries) => compare_members(reading, &reading.messages(entries), &mut found),
            None => found.uses.push(type_use),
        }
    }
    found
}

/// Applies the binary rules to the fields and oneofs of two messages, appending the results to
/// `found`.
fn compare_members<'a>(
    reading: &mut Reading<'a>,
    pair: &MessagePair<'a>,
    found: &mut MessageViolations<'a>,
) {
    // If a message comes from a missing import, only its extension fields are known.
    let is_incomplete = reading.pools.has_incomplete(pair.ids);
    let field_indices = pair
        .reader_indices()
        .filter(|index| !is_incomplete || pair.reader_field(*index).is_extension());

    for index in field_indices.clone() {
        let mut moved = field_number_changed::moved(pair, index);
        if moved.is_none() && reading.renames == Renames::Recognized {
            moved = field_number_changed::moved_and_respelled(pair, index);
        }
        if let Some(moved) = moved {
            let violation = field_number_changed::violation(reading, pair, &moved);
            found.violations.push(violation);
        }
    }
    for index in field_indices.clone() {
        let violation = required_field_not_guaranteed::check(reading, pair, index);
        found.violations.extend(violation);
    }
    for oneof_index in pair.messages.reader.oneofs_by_member() {
        let violation = oneof_conflict::check(reading, pair, oneof_index);
        found.violations.extend(violation);
    }
    for fields in field_indices.filter_map(|index| pair.by_number(index)) {
        let compared = compare_fields(reading, &fields);
        found.violations.extend(compared.violations);
        if let Some(types) = compared.types {
            found.uses.push(TypeUse { fields, types });
        }
    }
}

fn compare_in_json(reading: &Reading<'_>, pair: &MessagePair<'_>) -> Vec<ProtobufViolation> {
    if let Some(violation) = json_form_changed::check_messages(reading, pair) {
        return vec![violation];
    }

    let mut violations = json_form_changed::check_reused_names(reading, pair);
    for fields in pair
        .reader_indices()
        .filter_map(|index| pair.by_number(index))
    {
        violations.extend(json_name_changed::check(reading, pair, &fields));
    }
    violations
}

/// How an enum's values reach its readers.
#[derive(Clone, Copy)]
pub(super) enum EnumUse<'u> {
    /// The enum is read through this pair of fields.
    Field(&'u FieldPair<'u>),
    /// The enum is read through a field that is unsuitable for an example, such as a field inside a
    /// switched type.
    Elsewhere,
    /// No field uses the enum, but its values may be sent as plain integers. Unknown values are
    /// never dropped, so the enum is treated as open.
    None,
}

pub(super) fn compare_enums(
    reading: &mut Reading<'_>,
    ids: WriterReader<EnumId>,
    enum_use: EnumUse<'_>,
) -> Vec<ProtobufViolation> {
    let mut violations = Vec::new();
    for value in unreadable_values(reading.pools.get(ids)) {
        let user = match (enum_use, value) {
            (EnumUse::Field(fields), _) => Some(fields),
            (EnumUse::Elsewhere, _) | (EnumUse::None, UnreadableValue::Renumbered(_)) => None,
            (EnumUse::None, _) => continue,
        };
        violations.push(enum_value_not_readable::violation(
            reading, ids, value, user,
        ));
    }
    violations.extend(json_enum_value_renamed::check(reading, ids));
    violations
}
