//! Avro values and their size limits.

use serde_json::Value;

use crate::lang::avro::compiler::TypeId;

/// The maximum number of values in one example. Long names and strings count as several values.
const MAX_VALUES: usize = 1_000;
const BYTES_PER_VALUE: usize = 32;

/// The maximum number of values across all examples for a schema. Each example repeats the whole
/// record, so the total grows quadratically.
const MAX_TOTAL_VALUES: usize = 200_000;

/// The maximum nesting depth of an example, both around and inside the value that triggers the
/// problem.
pub(super) const MAX_DEPTH: usize = 24;

/// An Avro value.
pub(super) struct Datum {
    /// The value's type. This is never a union, since a value always belongs to a specific member.
    pub type_id: TypeId,
    pub content: DatumValue,
    /// Whether this value, or one nested in it, demonstrates the problem.
    pub is_relevant: bool,
}

pub(super) enum DatumValue {
    /// A primitive, symbol or fixed value. Bytes are stored as a string with one character per
    /// byte.
    Scalar(Value),
    Array(Vec<Datum>),
    Map(Vec<(String, Datum)>),
    /// The values of all fields, in order.
    Record(Vec<Datum>),
}

impl Datum {
    pub fn new(type_id: TypeId, content: DatumValue) -> Self {
        Self {
            type_id,
            content,
            is_relevant: false,
        }
    }

    pub fn relevant(self) -> Self {
        Self {
            is_relevant: true,
            ..self
        }
    }
}

/// Limits the size of an example. The smallest value of a schema can be exponentially large.
#[derive(Clone, Copy, Debug)]
pub(super) struct SizeBudget {
    values: usize,
    limit: usize,
}

impl SizeBudget {
    /// Creates the budget for one of `example_count` examples. Each gets an equal share of the
    /// total, so the order in which they are built does not matter.
    pub fn for_one_of(example_count: usize) -> Self {
        let limit = MAX_VALUES.min(MAX_TOTAL_VALUES / example_count.max(1));
        Self { values: 0, limit }
    }

    /// Charges for one value and its name or text. Returns `None` if the limit is exceeded.
    pub fn spend_value(&mut self, bytes: usize) -> Option<()> {
        self.values += 1;
        self.spend_bytes(bytes)
    }

    /// Charges for additional text in the current value. Returns `None` if the limit is exceeded.
    pub fn spend_bytes(&mut self, bytes: usize) -> Option<()> {
        self.values = self.values.saturating_add(bytes / BYTES_PER_VALUE);
        (self.values <= self.limit).then_some(())
    }
}
