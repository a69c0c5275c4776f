//! Compiles `.proto` text and descriptor sets to a linked schema.
//!
//! You can skip this directory: it knows nothing about rules, findings, git or the file system. It
//! exists because protox and prost-reflect do not support [Editions], which PIP-246 requires.
//!
//! | step | function | result |
//! |---|---|---|
//! | parse a file | [`parse`] | a [`descriptor`] |
//! | or decode a set | [`decode_set`](descriptor::decode::decode_set) | one descriptor per file |
//! | link | [`link()`] | a [`schema::Pool`], with names and features resolved |
//!
//! The parser and the linker are private, so another compiler would only have to provide the items
//! below. Besides these steps, they locate declarations and scan text without parsing it.
//!
//! [Editions]: https://protobuf.dev/editions/overview/

mod bundled;
pub mod descriptor;
pub mod schema;
mod syntax;
mod link;

pub use bundled::bundled;
#[cfg(test)]
pub use bundled::bundled_paths;
pub use link::{Declarations, OPTION_FILES, import_root, link};
#[cfg(test)]
pub use syntax::ParsedProto;
#[cfg(any(test, fuzzing))]
pub use syntax::spans;
pub use syntax::{
    Extends, FileHeader, Insertion, MAX_NAME_LENGTH, MAX_OPTION_DEPTH, MAX_OPTION_VALUES,
    OptionAssignment, Outline, PROTOC, Span, SyntaxError, VersionScanner, field_key, parse,
    parse_generated, scan_extension_names, scan_file, scan_tokens, scan_type_names, tokens,
};
