//! Parses options and compares them by value.
//!
//! Declarations store their options unparsed. If the raw bytes differ, [`changes`] parses them into
//! normalized values that are independent of spelling and file format. [`meaning()`] classifies an
//! option by its effect.
//!
//! | file | contents |
//! |---|---|
//! | `compare` | changes between two versions of a declaration; start here |
//! | `read` | parsing bytes into values |
//! | `value` | value accessors and formatting |
//! | `definitions` | option names, numbers and types |
//! | `names` | name resolution for custom options |
//! | `features` | features and their inheritance |
//! | `formats` | limits on comparing a source file with a descriptor |
//! | `identity` | whether two versions compile to the same bytes |

mod value;
mod definitions;
mod features;
mod read;
mod names;
mod formats;
mod compare;
mod identity;
pub mod client_library;
mod meaning;

pub use compare::changes;
pub use formats::{has_uncompared_options, is_visibility_comparable};
pub use identity::are_identical;
pub use meaning::{ENUM_VALUE_JSON, OptionMeaning, meaning};

pub use crate::compiler::descriptor::options::OptionValue;
use crate::compiler::descriptor::options::file_option_tag;
use crate::compiler::schema::{ElementId, FileId};

/// Returns the element that locates a file option, which must be set in `file`. `name` is the
/// property name, such as `go_package`, `(acme.auth)` or `features.json_format`.
pub fn file_option_element(file: FileId, name: &str) -> ElementId {
    ElementId::FileOption(file, file_option_tag(name))
}
