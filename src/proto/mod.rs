//! Reads `.proto` files in proto2, proto3 and all editions.
//!
//! [`parse`] turns one file into its descriptor and reports what is wrong with it. It never looks at other files: the
//! names of types are resolved when the schema is linked. Everything that `protoc` accepts is accepted. Errors that do
//! not affect how values are read are left to `protoc`.
//!
//! | file | contents |
//! |---|---|
//! | `lexer` | tokens, and the values of numbers and strings |
//! | `parser` | the parser's state, and the parts that all statements share |
//! | `file`, `message`, `field`, `options` | the statements |
//! | `checks` | duplicate and reserved names and numbers, enums without a zero value |
//! | `span`, `outline` | positions |
//! | `bundled` | `google/protobuf/*.proto` |

mod bundled;
mod checks;
mod field;
mod file;
mod lexer;
mod message;
mod options;
mod outline;
mod parser;
mod span;

use std::borrow::Cow;

pub use bundled::{bundled, bundled_paths};
pub use outline::Outline;
pub use span::{Lines, Position, Span, Spans, position};

use crate::schema::descriptor::FileDescriptor;

/// The version of `protoc` whose behavior this module follows.
pub const PROTOC: &str = "36.2";

/// An error in a source.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Diagnostic {
    /// Where the error is.
    pub span: Span,
    /// What is wrong.
    pub message: Cow<'static, str>,
    /// What to do about it.
    pub help: Option<Cow<'static, str>>,
}

/// A parsed source.
#[derive(Clone, Debug)]
pub struct Parsed<'a> {
    /// The descriptor. It is incomplete if there are errors.
    pub file: FileDescriptor<'a>,
    /// The position of each import. Those with `import option` come last.
    pub imports: Vec<Span>,
    /// What is wrong with the file, in source order.
    pub errors: Vec<Diagnostic>,
    /// How many elements the file declares, such as messages and fields. Long names count more than once.
    pub declared: usize,
}

/// Parses one file. `name` is its import path.
pub fn parse<'a>(name: &'a str, text: &'a [u8]) -> Parsed<'a> {
    parser::Parser::new(text, None).file(name).0
}

/// Like [`parse`], for a text that a registry printed from a descriptor. It may spell out the entries of maps.
pub fn parse_generated<'a>(name: &'a str, text: &'a [u8]) -> Parsed<'a> {
    let mut parser = parser::Parser::new(text, None);
    parser.allows_entries = true;
    parser.file(name).0
}

/// Finds the spans of all elements. If the file has errors, some are missing.
pub fn spans(text: &[u8]) -> Spans {
    parser::Parser::new(text, Some(Spans::default())).file("").1.unwrap_or_default()
}
