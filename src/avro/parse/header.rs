//! What a collection says besides its named types: its protocol with the messages, or which schema
//! it stands for.
//!
//! No rule judges these. They are kept as texts that do not depend on the form, which is enough to
//! say that they changed.

use std::collections::BTreeMap;

/// The protocol or the `schema` statement of a collection.
#[derive(Debug, Default)]
pub struct AvroHeader {
    /// The full name of the protocol, if there is one.
    pub protocol: Option<String>,
    /// The byte offset of the protocol's name, or of the type after `schema`.
    pub offset: usize,
    /// The `doc` and the properties of the protocol, or the type after `schema`.
    pub attributes: String,
    /// The messages of the protocol, by their names.
    pub messages: BTreeMap<String, AvroMessage>,
}

impl AvroHeader {
    /// Whether it is a `schema` statement.
    pub fn names_schema(&self) -> bool {
        self.protocol.is_none() && !self.attributes.is_empty()
    }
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
