//! Compares two versions of a Protobuf schema, which the [`compiler`](crate::compiler) has linked.
//!
//! | module | job |
//! |---|---|
//! | `annotations` | interprets options, validation constraints and HTTP routes |
//! | `load` | finds the files of a version and their imports, and compiles them |
//! | `compare` | matches old declarations with new ones, and lists their differences |
//! | `explain` | builds examples and fixes, and finds the users of a declaration |
//! | `rules` | one file and one page per rule |
//! | `readability` | applies PIP-246's rules to a diff, in every profile |
//! | `engine` | runs these steps for the pipeline |
//!
//! Start at `engine/compare.rs`.

pub mod annotations;
mod load;
mod compare;
mod explain;
pub mod rules;
pub mod readability;
mod engine;

pub use compare::diff::{Diff, Earlier, Edit, NodePair, Occasion, oneof_membership, type_texts};
pub use compare::equality::changed_beyond_root;
pub use compare::impact::{ImpactDepth, UnreadableValue, set_with_another, unreadable_values};
pub use compare::matching::{Coverage, Matching, former_root};
pub use engine::missing_types::imports_of_unknown_types;
pub use engine::rule_results::RuleResults;
pub use engine::{ProtobufEngine, ProtobufVersion, RootedSchema};
#[cfg(test)]
pub use explain::example::{MatchBy, PooledMessage, ProtobufEvidence};
#[cfg(feature = "cli")]
pub use explain::fix::objection;
pub use explain::taken_members::TakenMembers;
pub use load::files::descriptor_set::starts_like_descriptor_set;
pub use load::files::image::is_image;
pub use load::files::{
    BrokenFile, FileSelection, FileSet, MAX_ERRORS, PackageHistory, SourceInfo, SourceText,
    descriptor_set, image,
};
pub use load::{
    ChosenFiles, ImportResolver, InputSources, ProtobufCache, affected_files, is_import_path,
    load_directory, load_file, load_text,
};
pub use rules::violation::{
    Collector, FieldPair, MessagePair, ProtobufViolation, Reading, Renames, RuleOptions,
};
