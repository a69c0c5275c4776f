//! The header of a collection: its protocol and messages, or its `schema` statement.
//!
//! No rule analyzes headers. They are stored as form-independent strings, which is enough to detect
//! changes.

use std::collections::BTreeMap;

/// The protocol or the `schema` statement of a collection.
#[derive(Debug)]
pub enum AvroHeader {
    Empty,
    Schema {
        /// The byte offset of the type after `schema`.
        offset: usize,
        /// The type as JSON, with named types reduced to their names.
        json: String,
    },
    Protocol(AvroProtocol),
}

impl AvroHeader {
    pub fn protocol(&self) -> Option<&AvroProtocol> {
        match self {
            Self::Protocol(protocol) => Some(protocol),
            Self::Empty | Self::Schema { .. } => None,
        }
    }

    /// Returns the byte offset to report in findings.
    pub fn offset(&self) -> usize {
        match self {
            Self::Empty => 0,
            Self::Schema { offset, .. } => *offset,
            Self::Protocol(protocol) => protocol.offset,
        }
    }
}

/// A protocol, without its types.
#[derive(Debug)]
pub struct AvroProtocol {
    /// The full name.
    pub name: String,
    /// The byte offset of `name`.
    pub offset: usize,
    /// The protocol's `doc` and properties.
    pub attributes: String,
    /// Keyed by message name.
    pub messages: BTreeMap<String, AvroMessage>,
}

/// A remote procedure of a protocol.
#[derive(Debug)]
pub struct AvroMessage {
    /// A byte offset within the message's first line.
    pub offset: usize,
    /// The message's definition without its documentation, with named types reduced to their names.
    pub signature: String,
    /// The `doc` of the message and its parameters.
    pub docs: String,
    /// The full names of the types in its response and errors.
    pub returned: Vec<String>,
}
