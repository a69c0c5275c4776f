//! Recognizes directories of numbered versions, from file names and a scan of their types.
//!
//! [`Series::in_directory`] is the only detector. All commands use it, so they see the same
//! versions in the same order.

mod version_name;
mod declared_types;
mod entry;
mod series;
mod argument_order;

pub use argument_order::{are_versions_of_one_schema, in_version_order};
pub use declared_types::{DeclaredTypes, TypeName};
pub use entry::{VersionEntry, is_hidden_or_document};
pub use series::{Intent, Series, holds_histories, naming_error};
pub use version_name::VersionName;
