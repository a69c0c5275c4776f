//! A parser for `.proto` files in proto2, proto3 and all editions.
//!
//! The entry point, [`parse`], turns a single file into a descriptor and a list of errors. It never
//! reads other files, since type names are resolved during linking. It accepts everything that
//! `protoc` accepts, and leaves errors that do not affect decoding to `protoc`.
//!
//! | file | contents |
//! |---|---|
//! | `lexer` | tokens and literals |
//! | `parser` | parser state and shared primitives |
//! | `statements` | the grammar; start here |
//! | `value` | option values |
//! | `checks` | duplicate and reserved names and numbers, enums without a zero value |
//! | `span`, `tag`, `outline`, `insertion` | source locations |
//! | `header` | fast scan for a file's package and imports |
//! | `scan` | fast scan for the types of a file, and their uses of each other |

mod span;
mod tag;
mod lexer;
mod header;
mod insertion;
mod parser;
mod value;
mod checks;
mod statements;
mod outline;
mod scan;
mod type_names;

pub use header::{Extends, FileHeader};
pub use insertion::Insertion;
pub use outline::Outline;
use parser::{ParseMode, Parser};
pub use scan::{VersionScanner, field_key, scan_file};
pub use span::{Span, SyntaxError};
pub use statements::ParsedProto;
#[cfg(any(test, fuzzing))]
pub use statements::spans;
pub use type_names::{scan_extension_names, scan_tokens, scan_type_names};
pub use value::{MAX_NAME_LENGTH, MAX_OPTION_DEPTH, MAX_OPTION_VALUES, OptionAssignment};

/// The version of `protoc` whose behavior this module follows.
pub const PROTOC: &str = "36.2";

/// Parses one file. `name` is its import path.
pub fn parse<'a>(name: &'a str, text: &'a [u8]) -> ParsedProto<'a> {
    Parser::new(text).parse_file(name)
}

/// Like [`parse`], but for source that a registry generated from a descriptor, which can declare
/// map entry messages explicitly.
pub fn parse_generated<'a>(name: &'a str, text: &'a [u8]) -> ParsedProto<'a> {
    let mut parser = Parser::new(text);
    parser.mode = ParseMode::Generated;
    parser.parse_file(name)
}

/// Returns the tokens in `text`, skipping comments and whitespace.
pub fn tokens(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut lexer = lexer::Lexer::new(text);
    std::iter::repeat_with(move || lexer.next_token())
        .take_while(|token| token.kind != lexer::TokenKind::End)
        .map(|token| &text[token.span.range()])
}
