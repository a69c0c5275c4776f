//! Translates Avro IDL into schema and protocol JSON.
//!
//! This implements the Avro 1.12 grammar. Because old commits must remain readable, it also accepts
//! legacy syntax, such as annotations on type references.
//!
//! `lexer` tokenizes the input, using `literal` and `doc`. `value` parses JSON values and
//! annotations, `types` parses field types, and `file` parses declarations.

mod doc;
mod literal;
mod lexer;
mod value;
mod types;
mod file;

pub(super) use file::parse;
pub use lexer::starts_like_idl;
