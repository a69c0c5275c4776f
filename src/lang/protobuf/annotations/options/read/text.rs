//! Parses an option from a source file, normalizing equivalent spellings of its value.

use std::collections::BTreeMap;

use crate::compiler::{MAX_OPTION_VALUES, OptionAssignment};
use crate::lang::protobuf::annotations::options::OptionValue;
use crate::lang::protobuf::annotations::options::definitions::FieldDefinition;
use crate::lang::protobuf::annotations::options::value::ValuesByName;

/// Parses an option from the text after its name in each statement that sets it. Returns `None` if
/// a statement is malformed or a limit is exceeded.
pub(super) fn read(
    statements: &[&[u8]],
    definition: Option<FieldDefinition<'_>>,
) -> Option<Vec<OptionValue>> {
    let mut values_left = MAX_OPTION_VALUES;
    let mut assignments = Vec::new();
    for statement in statements {
        assignments.push(OptionAssignment::parse(statement, &mut values_left)?);
    }
    Some(normalize_field(assemble(assignments), definition))
}

/// Merges all assignments to a field and its subfields.
///
/// `(a).b = 1` and `(a).c = 2` produce the single value `{b: 1, c: 2}`. No definition is needed,
/// because a path cannot traverse a repeated field.
fn assemble(assignments: Vec<OptionAssignment>) -> Vec<OptionValue> {
    // An assignment sets either the whole value or a subfield.
    let mut values = Vec::new();
    let mut inner_assignments = Vec::new();
    for mut assignment in assignments {
        match assignment.path.pop_front() {
            Some(field) => inner_assignments.push((field, assignment)),
            None => values.extend(assignment.values),
        }
    }
    if inner_assignments.is_empty() {
        return values;
    }

    // After `(a) = {b: 1}`, `(a).c = 2` extends the same message, so split that message into
    // assignments and merge them with the rest.
    let mut by_field: BTreeMap<String, Vec<OptionAssignment>> = BTreeMap::new();
    if let Some(OptionValue::Message(fields)) = values.last_mut() {
        for (field, value) in fields.drain(..) {
            by_field
                .entry(field)
                .or_default()
                .push(OptionAssignment::whole(value));
        }
        values.pop();
    }
    for (field, assignment) in inner_assignments {
        by_field.entry(field).or_default().push(assignment);
    }

    let fields = by_field
        .into_iter()
        .map(|(field, assignments)| (field, assemble(assignments)));
    values.push(OptionValue::from_fields(fields.collect()));
    values
}

/// Normalizes a field's values, merging messages if the field is known to be singular.
fn normalize_field(
    mut values: Vec<OptionValue>,
    definition: Option<FieldDefinition<'_>>,
) -> Vec<OptionValue> {
    if definition.is_some_and(|definition| !definition.field.is_repeated) {
        values.dedup_by(|later, earlier| match (later, earlier) {
            (OptionValue::Message(later), OptionValue::Message(earlier)) => {
                earlier.append(later);
                true
            }
            _ => false,
        });
    }
    values
        .into_iter()
        .map(|value| normalize(value, definition))
        .collect()
}

/// Sorts a value's fields by name and canonicalizes its words. A scalar is marked as malformed if
/// `definition` requires a message.
fn normalize(value: OptionValue, definition: Option<FieldDefinition<'_>>) -> OptionValue {
    let message_type = definition.and_then(FieldDefinition::message);
    match value {
        OptionValue::Message(fields) => {
            let mut by_name = ValuesByName::new();
            for (name, value) in fields {
                by_name.entry(name).or_default().push(value);
            }
            for (name, values) in &mut by_name {
                let field = message_type.and_then(|message| message.by_name(name));
                *values = normalize_field(std::mem::take(values), field);
            }
            OptionValue::from_fields(by_name)
        }
        scalar if message_type.is_some() => OptionValue::malformed(scalar),
        OptionValue::Word(word) => {
            let spelling = match definition {
                Some(definition) => definition.usual_spelling(&word),
                None => spell_without_type(&word),
            };
            OptionValue::Word(spelling.unwrap_or(word))
        }
        OptionValue::Text(_) => value,
    }
}

/// Returns the canonical spelling of a boolean or float whose declared type is unknown. Integers
/// are already normalized to decimal.
fn spell_without_type(word: &str) -> Option<String> {
    if matches!(word, "True" | "False") {
        return Some(word.to_lowercase());
    }

    // Parsing an integer as a float would lose precision. The only identifiers that are floats are
    // `inf` and `nan`.
    let is_float = word.contains(['.', 'e', 'E']);
    if !is_float {
        return None;
    }
    Some(word.parse::<f64>().ok()?.to_string())
}
