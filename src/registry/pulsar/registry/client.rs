//! The clients of an existing topic that the broker may reject once it applies PIP-246.
//!
//! Older brokers only compare the names of root messages, so a topic may have versions that the
//! strict checker would never have accepted. That shows when a client connects with one of them.

use std::ops::Range;

use crate::model::{Broker, Checker, Operation, Strategy};
use crate::registry::request::compared_version_count;

/// A client that connects with a schema that is already registered.
///
/// A producer that sends the registered bytes is not among them. Its version is reused, so it is
/// never rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReturningClient {
    /// A consumer, which is checked even though its schema is registered.
    Consumer,
    /// A producer that encodes the schema in other bytes, as one in another language may. The
    /// registry takes that for a new version.
    ProducerWithOtherBytes,
}

impl ReturningClient {
    /// Returns what a broker with this `checker` is asked when the client connects.
    pub fn request(self, checker: Checker) -> Broker {
        let operation = match self {
            Self::Consumer => Operation::Consume,
            Self::ProducerWithOtherBytes => Operation::Register,
        };
        Broker {
            operation: Some(operation),
            checker,
            no_auto_update: false,
        }
    }

    /// Returns the indices of the versions that the broker looks at, on a topic with `count`.
    pub fn relevant_versions(self, strategy: Strategy, count: usize) -> Range<usize> {
        match self {
            Self::Consumer => {
                let compared = compared_version_count(strategy, Some(Operation::Consume));
                count.saturating_sub(compared)..count
            }
            // The registry searches all versions for one that it can reuse.
            Self::ProducerWithOtherBytes => 0..count,
        }
    }
}
