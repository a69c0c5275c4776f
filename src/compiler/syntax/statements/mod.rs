//! The grammar. Each submodule implements the parser methods for a group of statements.
//!
//! The entry point is in `file`.

mod features;
mod options;
mod reserved;
mod enumeration;
mod field;
mod message;
mod service;
mod file;

pub use field::kind_of_keyword;
pub use file::ParsedProto;
#[cfg(any(test, fuzzing))]
pub use file::spans;
