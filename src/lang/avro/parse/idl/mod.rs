//! Translates Avro IDL into the JSON of schemas and protocols.
//!
//! This is the language of Avro 1.12. It also accepts what earlier versions did, such as
//! annotations on the name of a type, because old commits have to be read, too.
//!
//! `lexer` splits the text into tokens, with the help of `literal` and `doc`. `value` parses JSON
//! values and annotations, `types` the types of fields, and `file` the declarations.

mod doc;
mod literal;
mod lexer;
mod value;
mod types;
mod file;

pub(super) use file::parse;
pub use lexer::starts_like_idl;
