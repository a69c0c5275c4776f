//! Protobuf support: parsing, linking and comparing schemas.
//!
//! `syntax` parses a source file into a `descriptor`, `link` combines descriptors into a `schema`,
//! and `files` adds source text and errors to form a [`FileSet`]. `options` compares options by
//! value, while `validation` and `http` interpret specific options.
//!
//! A `comparison` has three steps:
//!
//! 1. `matching` pairs old declarations with new ones.
//! 2. `diff` lists their differences.
//! 3. `rules` handles the changes it recognizes and reports the rest. For the readability rules,
//!    `read` selects the declarations and `impact` determines the effect on values.
//!
//! `load` and `engine` connect these steps to the pipeline.

pub mod descriptor;
pub mod schema;
pub mod syntax;
pub mod link;
pub mod options;
mod equality;
mod validation;
mod http;
mod files;
mod matching;
mod diff;
mod impact;
mod example;
mod violation;
pub mod rules;
pub mod read;
mod rollout;
mod comparison;
mod users;
mod fix;
mod taken_members;
mod load;
mod history_search;
mod engine;

pub use comparison::RuleResults;
pub use diff::{
    Diff, Earlier, Edit, NodePair, Occasion, TypeAddress, oneof_membership, type_texts,
};
pub use engine::{ProtobufEngine, ProtobufVersion, RootedSchema};
#[cfg(test)]
pub use example::{MatchBy, PooledMessage, ProtobufEvidence};
pub use files::descriptor_set::{is_descriptor_set, is_truncated_set};
pub use files::{
    BrokenFile, FileSelection, FileSet, MAX_ERRORS, PackageHistory, SourceInfo, SourceText,
    descriptor_set,
};
#[cfg(feature = "cli")]
pub use fix::objection;
pub use impact::{ImpactDepth, UnreadableValue, set_with_another, unreadable_values};
pub use load::{
    ChosenFiles, ImportResolver, InputSources, affected_files, is_import_path, is_proto,
    load_directory, load_file, load_text,
};
pub use matching::{Coverage, Matching, former_root};
pub use taken_members::TakenMembers;
pub use violation::{
    Collector, FieldPair, MessagePair, ProtobufViolation, Reading, Renames, RuleOptions,
};
