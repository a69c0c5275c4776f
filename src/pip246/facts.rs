//! The values the broker logs for each rule, in its own wording (contract, section 3).

use std::fmt::Display;

use super::budget::Excess;
use crate::compiler::schema::{Enum, Field};
use crate::lang::protobuf::rules::{
    cardinality_changed, default_changed, map_changed, utf8_validation_added,
};
use crate::lang::protobuf::{ProtobufViolation, UnreadableValue};
use crate::model::{BrokerFacts, Rule, RuleClass, WriterReader};
use crate::wording::cut_utf16;

/// The maximum length of a logged path, in UTF-16 code units.
const MAX_PATH: usize = 768;

/// The maximum length of a logged value.
const MAX_VALUE: usize = 256;

/// The maximum length of a logged default.
const MAX_DEFAULT: usize = 64;

impl ProtobufViolation {
    /// Whether PIP-246 has the readability rule that this violates. We have some more.
    pub(super) fn is_in_contract(&self) -> bool {
        self.class == RuleClass::Break
    }

    /// Marks the violation as rejected by the broker, which logs `facts`.
    pub(super) fn rejected(mut self, facts: BrokerFacts) -> Self {
        self.pulsar_rejection = Some(Box::new(facts));
        self
    }
}

/// Creates the details for a broker log line that has only a path and an optional field number.
pub(super) fn at_path(path: &str, field: Option<i32>) -> BrokerFacts {
    BrokerFacts {
        path: Some(cut_utf16(path, MAX_PATH)),
        field,
        ..BrokerFacts::default()
    }
}

/// Creates the details for a broker log line about a value that differs between writer and reader.
pub(super) fn of_values(
    path: &str,
    field: Option<i32>,
    values: WriterReader<impl Display>,
) -> BrokerFacts {
    let WriterReader { writer, reader } = values.map(|value| Some(cut_value(&value)));
    BrokerFacts {
        writer,
        reader,
        ..at_path(path, field)
    }
}

pub(super) fn of_excess(path: &str, excess: Excess) -> BrokerFacts {
    BrokerFacts {
        work: Some(excess.work),
        limit: Some(excess.limit),
        ..at_path(path, None)
    }
}

pub(super) fn cut_value(value: &impl Display) -> String {
    cut_utf16(&value.to_string(), MAX_VALUE)
}

/// Returns the writer and reader values logged when two fields violate `rule`.
pub(super) fn field_values(rule: &Rule, fields: WriterReader<&Field>) -> WriterReader<String> {
    fields.map(|field| {
        if *rule == map_changed::RULE {
            field.is_map.to_string()
        } else if *rule == cardinality_changed::RULE {
            cardinality_changed::cardinality(field).to_owned()
        } else if *rule == default_changed::RULE {
            let default = field.default_value().map(ToString::to_string);
            cut_utf16(&default.unwrap_or_default(), MAX_DEFAULT)
        } else if *rule == utf8_validation_added::RULE {
            let state = if field.utf8_validated {
                "checked"
            } else {
                "unchecked"
            };
            state.to_owned()
        } else {
            field.kind.name().to_owned()
        }
    })
}

/// Returns the writer and reader values logged for an unreadable enum value.
pub(super) fn enum_values(
    enums: WriterReader<&Enum>,
    value: UnreadableValue,
) -> WriterReader<String> {
    match value {
        UnreadableValue::Renumbered(indices) => enums.zip(indices).map(|(owner, index)| {
            let value = &owner.values[index as usize];
            format!("{}={}", value.name, value.number)
        }),
        UnreadableValue::AnyNumber => WriterReader {
            writer: "open".to_owned(),
            reader: "closed".to_owned(),
        },
        UnreadableValue::Unknown(index) => WriterReader {
            writer: enums.writer.values[index as usize].number.to_string(),
            reader: "absent".to_owned(),
        },
    }
}
