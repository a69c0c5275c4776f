//! Reads `.proto` files in proto2, proto3 and all editions.
//!
//! [`parse`] turns one file into its descriptor and reports what is wrong with it. It never looks
//! at other files: the names of types are resolved when the schema is linked. Everything that
//! `protoc` accepts is accepted. Errors that do not affect how values are read are left to
//! `protoc`.
//!
//! | file | contents |
//! |---|---|
//! | `lexer` | tokens, and the values of numbers and strings |
//! | `parser` | the parser's state, and the parts that all statements share |
//! | `statements` | the grammar; start here |
//! | `value` | the values of options |
//! | `checks` | duplicate and reserved names and numbers, enums without a zero value |
//! | `span`, `tag`, `outline`, `insertion` | positions |
//! | `header` | the package and the imports of a file, without parsing it |
//! | `excerpt` | the text of some types, without parsing it |
//! | `bundled` | `google/protobuf/*.proto` |

mod bundled;
mod span;
mod tag;
mod lexer;
mod header;
mod excerpt;
mod insertion;
mod parser;
mod value;
mod checks;
mod statements;
mod outline;
mod type_names;

#[cfg(test)]
pub use bundled::bundled_paths;
pub use bundled::{bundled, bundled_path_of_type};
pub use excerpt::Excerpt;
pub use header::{Extends, FileHeader};
pub use insertion::Insertion;
pub use outline::Outline;
use parser::{ParseMode, Parser};
pub use span::{Diagnostic, Span};
pub use statements::ParsedProto;
#[cfg(any(test, fuzzing))]
pub use statements::spans;
pub use type_names::scan_type_names;
pub use value::{MAX_NAME_LENGTH, MAX_OPTION_DEPTH, MAX_OPTION_VALUES, OptionAssignment};

/// The version of `protoc` whose behavior this module follows.
pub const PROTOC: &str = "36.2";

/// Parses one file. `name` is its import path.
pub fn parse<'a>(name: &'a str, text: &'a [u8]) -> ParsedProto<'a> {
    Parser::new(text).parse_file(name)
}

/// Like [`parse`], for a text that a registry printed from a descriptor. Such a text may declare
/// the entries of maps like other messages.
pub fn parse_generated<'a>(name: &'a str, text: &'a [u8]) -> ParsedProto<'a> {
    let mut parser = Parser::new(text);
    parser.mode = ParseMode::Generated;
    parser.parse_file(name)
}

/// Returns the tokens of a source, without its comments and white space.
pub fn tokens(text: &[u8]) -> impl Iterator<Item = &[u8]> {
    let mut lexer = lexer::Lexer::new(text);
    std::iter::repeat_with(move || lexer.next_token())
        .take_while(|token| token.kind != lexer::TokenKind::End)
        .map(|token| &text[token.span.range()])
}
