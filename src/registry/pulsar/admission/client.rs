//! Existing clients that the broker may reject once it enforces PIP-246.
//!
//! Older brokers only compare root message names, so a topic can contain versions that the strict
//! checker would never have accepted. The problem surfaces when a client connects with such a
//! version.

use std::ops::Range;

use crate::model::{Broker, Checker, Operation, Strategy};
use crate::registry::request::compared_version_count;

/// A client that connects with an already registered schema.
///
/// This excludes producers that send the exact registered bytes. Their version is reused, so they
/// are never rejected.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReturningClient {
    /// A consumer, which is checked even though its schema is registered.
    Consumer,
    /// A producer that serializes the schema differently, as a client in another language might.
    /// The registry treats this as a new version.
    ProducerWithOtherBytes,
}

impl ReturningClient {
    /// Returns the broker request made when this client connects.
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

    /// Returns the indices of the versions the broker examines on a topic with `count` versions.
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
