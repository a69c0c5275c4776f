//! The text of an `.avsc` file. Unlike the data in Pulsar's registry, it has lines that findings
//! and errors can point at.

use std::sync::OnceLock;

use crate::model::{Lines, Location, Origin};

/// The bytes that end a JSON key or a simple value.
const TOKEN_ENDS: &[u8] = b",:]}\n";

/// An Avro schema that is not stored in Pulsar's registry.
#[derive(Debug)]
pub struct AvroFile {
    /// Where it was read.
    pub(super) origin: Origin,
    /// Its JSON text.
    pub(super) text: Vec<u8>,
    /// The lines of the text, once a position was needed.
    lines: OnceLock<Lines>,
}

impl AvroFile {
    /// Wraps a text, without parsing it.
    pub fn new(origin: Origin, text: Vec<u8>) -> Self {
        Self {
            origin,
            text,
            lines: OnceLock::new(),
        }
    }

    /// Returns the range from a byte offset in the text to the end of the JSON token there.
    pub(super) fn locate_token(&self, start: usize) -> Location {
        let rest = self.text.iter().skip(start);
        let length = rest.take_while(|byte| !TOKEN_ENDS.contains(byte)).count();

        let lines = self.lines.get_or_init(|| Lines::new(&self.text));
        lines.locate(&self.origin, &self.text, start..start + length)
    }
}
