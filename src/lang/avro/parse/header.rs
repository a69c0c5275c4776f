//! What a collection says besides its named types: its protocol with the messages, or which schema
//! it stands for.
//!
//! No rule judges these. They are kept as texts that do not depend on the form, which is enough to
//! say that they changed.

use std::collections::BTreeMap;

/// The protocol or the `schema` statement of a collection.
#[derive(Debug)]
pub enum AvroHeader {
    /// It has neither.
    Empty,
    /// It says which schema it stands for.
    Schema {
        /// The byte offset of the type after `schema`.
        offset: usize,
        /// That type. Of named types, it has only the names.
        json: String,
    },
    /// It is a protocol.
    Protocol(AvroProtocol),
}

impl AvroHeader {
    /// Returns the protocol, if it is one.
    pub fn protocol(&self) -> Option<&AvroProtocol> {
        match self {
            Self::Protocol(protocol) => Some(protocol),
            Self::Empty | Self::Schema { .. } => None,
        }
    }

    /// Returns the byte offset that findings about it point to.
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
    /// Its full name.
    pub name: String,
    /// The byte offset of that name.
    pub offset: usize,
    /// Its `doc` and its properties.
    pub attributes: String,
    /// Its messages, by their names.
    pub messages: BTreeMap<String, AvroMessage>,
}

/// A remote procedure of a protocol.
#[derive(Debug)]
pub struct AvroMessage {
    /// A byte offset in its first line.
    pub offset: usize,
    /// All of it but its documentation. Of named types, it has only the names.
    pub signature: String,
    /// Its `doc`, and those of its parameters.
    pub docs: String,
}
