//! Recognizes directories of numbered versions, from file names and a scan of their types.
//!
//! `version_name` parses a name, `declared_types` scans the contents, and `entry` combines the two.
//! `declared` applies the `histories` setting, `series` groups the other entries into histories, and `argument_order` handles versions that are listed on
//! the command line. `searches` keeps each subject from scanning the same entries again.
//!
//! All commands detect histories through [`Series::in_directory`], so they see the same versions in the
//! same order.

mod version_name;
mod declared_types;
mod entry;
mod declared;
mod searches;
mod series;
mod argument_order;
mod patterns;

use std::path::Path;

pub use argument_order::in_version_order;
pub use declared::{declaration_of, ensure_patterns_match};
pub use declared_types::{DeclaredTypes, TypeName};
pub use entry::{VersionEntry, are_ordered, is_hidden_or_document, is_packed, schemas_below};
pub use patterns::patterns_for;
pub use searches::Intent;
pub use series::{
    NAMING_HELP, Series, declare_same_name, entries_of, forms_of, holds_histories, is_within,
    naming_error, possible_versions,
};
pub use version_name::{VersionName, unversioned, unversioned_with_suffixes};

/// Whether the last part of `path` has a version number, as `v2` and `order-1.4.proto` do.
pub fn is_named_like_version(path: &Path) -> bool {
    VersionName::of_path(path).is_some()
}
