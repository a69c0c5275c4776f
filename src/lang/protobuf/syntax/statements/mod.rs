//! The grammar: each file adds the methods for some statements to the parser.
//!
//! Start with `file`, which parses a whole source and calls the others.

mod features;
mod options;
mod reserved;
mod enumeration;
mod field;
mod message;
mod service;
mod file;

pub use file::ParsedProto;
#[cfg(any(test, fuzzing))]
pub use file::spans;
