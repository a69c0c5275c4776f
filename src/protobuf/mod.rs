//! Everything that knows Protobuf: how schemas are parsed and linked, and how two versions differ.
//!
//! `syntax` parses a source into a `descriptor`, `link` joins descriptors to a `schema`, and a
//! [`FileSet`] is the result. `matching` pairs the types of two versions. `options` reads routes
//! and validation rules.
//!
//! `compare` walks over the pairs as a reader would, `diff` lists the edits, and the `rules` say
//! what is wrong with either.

pub mod descriptor;
pub mod schema;
pub mod syntax;
pub mod link;
mod options;
mod validation;
mod http;
mod source_info;
mod source_text;
mod file_set;
pub mod descriptor_set;
mod paths;
mod packages;
mod former_root;
mod matching;
mod impact;
mod change;
mod diff;
pub mod rules;
pub mod compare;
mod example;
mod users;
mod routes;
mod difference;
mod comparison;
mod additions;
mod fix;

pub use additions::{changed_for_importers, only_adds};
pub use change::{Change, Context, FreeNumbers};
pub use comparison::{Compared, Options, adds_methods, compare_files, compare_roots};
pub use diff::{Earlier, files_with_new_members};
pub use difference::Cause;
pub use file_set::{BrokenFile, FileSet, MAX_ERRORS};
pub use fix::{FixEffect, Fixer, objection};
pub use former_root::former_root;
pub use packages::PackageHistory;
pub use paths::{is_test_or_third_party, shared_parts};
pub use source_info::SourceInfo;
pub use source_text::SourceText;
pub use users::{Usage, Users};
#[cfg(test)]
pub use {example::MatchBy, example::PooledMessage, example::ProtobufEvidence, matching::Start};
