//! Reads options, and compares them by value.
//!
//! Declarations keep their options as they were written. Only where those bytes differ does
//! [`changes`] read them, into values that are the same for all spellings, and for sources and
//! descriptors. [`meaning()`] says what we know about the effect of an option.
//!
//! | file | contents |
//! |---|---|
//! | `compare` | the changes between two versions of a declaration; start here |
//! | `read` | from bytes to values |
//! | `value` | looks into values, and prints them |
//! | `definitions` | the names, numbers and types of options |
//! | `names` | the spellings of the name of a custom option |
//! | `features` | features, and the values that declarations inherit |
//! | `implied` | the values that follow from the package of a file |
//! | `formats` | what cannot be compared between a source and a descriptor |
//! | `identity` | whether two versions would be compiled to the same bytes |

mod value;
mod definitions;
mod features;
mod read;
mod implied;
mod names;
mod formats;
mod compare;
mod identity;
mod meaning;

pub use compare::changes;
pub use formats::{has_uncompared_options, is_visibility_comparable};
pub use identity::are_identical;
pub use meaning::{OptionMeaning, meaning};

pub use super::descriptor::options::OptionValue;
use super::descriptor::options::file_option_tag;
use super::schema::{ElementId, FileId};

/// Returns the element that points at the line of an option of a file, which must have the option.
/// `name` is that of the property, such as `go_package`, `(acme.auth)` or `features.json_format`.
pub fn file_option_element(file: FileId, name: &str) -> ElementId {
    ElementId::FileOption(file, file_option_tag(name))
}
