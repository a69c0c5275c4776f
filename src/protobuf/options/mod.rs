//! What options mean: validation rules.
//!
//! `read` turns the options of a declaration into a [`OptionValue`], which is the same for all spellings and for descriptors. Nothing here
//! fails: what cannot be read stays as it is, so that it can still be compared with its old version.

#![expect(
    clippy::disallowed_names,
    clippy::too_many_lines,
    reason = "old style, to be replaced"
)]

mod value;
mod read;

use super::descriptor::options::file_option_tag;
pub use super::descriptor::options::{Behavior, OptionValue};
use super::schema::{ElementId, FileId};

/// Returns the element that points at the line of an option of a file, which must have the option.
/// `name` is that of the property, such as `go_package`, `(acme.auth)` or `features.json_format`.
pub fn file_option_element(file: FileId, name: &str) -> ElementId {
    ElementId::FileOption(file, file_option_tag(name))
}
