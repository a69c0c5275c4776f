//! Avro values, and the limits on their size.

use serde_json::Value;

use crate::lang::avro::schema::TypeId;

/// The limit for the values in one example. Long names and strings count several times.
const MAX_VALUES: usize = 1_000;
const BYTES_PER_VALUE: usize = 32;

/// The limit for all examples of a schema. Each repeats the whole record, which is quadratic.
const MAX_TOTAL_VALUES: usize = 200_000;

/// The limit for nested values, both above and below a trigger.
pub(super) const MAX_DEPTH: usize = 24;

/// An Avro value.
pub(super) struct Datum {
    /// Never a union: a value has the type of one member.
    pub type_id: TypeId,
    pub content: Content,
    /// Whether the value shows the problem, or contains one that does.
    pub is_relevant: bool,
}

pub(super) enum Content {
    /// A primitive, a symbol or a fixed value. Bytes are a string with one character for each.
    Scalar(Value),
    Array(Vec<Datum>),
    Map(Vec<(String, Datum)>),
    /// The values of all fields, in order.
    Record(Vec<Datum>),
}

impl Datum {
    pub fn new(type_id: TypeId, content: Content) -> Self {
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
    /// Returns an equal share of the total, so that the order of requests does not matter.
    pub fn for_one_of(example_count: usize) -> Self {
        let limit = MAX_VALUES.min(MAX_TOTAL_VALUES / example_count.max(1));
        Self { values: 0, limit }
    }

    /// Counts a value with its name or its text. Returns `None` beyond the limit.
    pub fn spend_value(&mut self, bytes: usize) -> Option<()> {
        self.values += 1;
        self.spend_bytes(bytes)
    }

    /// Counts more text of the same value. Returns `None` beyond the limit.
    pub fn spend_bytes(&mut self, bytes: usize) -> Option<()> {
        self.values = self.values.saturating_add(bytes / BYTES_PER_VALUE);
        (self.values <= self.limit).then_some(())
    }
}
