//! Compares two versions of an Avro schema to find their differences and check whether each can
//! read the other's data.
//!
//! | module | job |
//! |---|---|
//! | `compiler` | parses JSON and IDL to a schema |
//! | `load` | finds the files of a version and their dependencies |
//! | `compare` | matches old declarations with new ones, and lists their differences |
//! | `readability` | finds the values that are not read back as written, in each direction |
//! | `confluent_check` | Avro's other compatibility check, which Confluent's registry uses |
//! | `explain` | builds examples and fixes, and finds the users of a declaration |
//! | `rules` | one file and one page per rule |
//! | `engine` | runs these steps for the pipeline |
//!
//! Start at `engine/compare.rs`.
//!
//! The behavior was measured against Avro for Java, which Pulsar uses. In this module, "the
//! contract" means `docs/contributing/avro-contract.md`, not the Protobuf contract.

mod compiler;
mod stack;
mod load;
mod compare;
mod readability;
mod confluent_check;
mod explain;
pub mod rules;
mod engine;

pub use compiler::{
    AvroForm, AvroHeader, AvroImport, AvroMessage, AvroNames, AvroOutline, AvroProtocol,
    AvroSchema, AvroShape, InvalidPart, InvalidPartKind, ParseError, scan_file, starts_like_idl,
};
pub use confluent_check::{AvroMismatch, AvroMismatchKind, incompatibilities};
#[cfg(any(test, fuzzing))]
pub use engine::compare::{AvroOptions, compare};
pub use engine::{AvroEngine, AvroPlan, TopLevelSchema};
#[cfg(feature = "cli")]
pub use explain::fix::objection;
pub use load::document::{AvroDocument, AvroFile, AvroRoot};
pub use load::{
    AvroCache, AvroFiles, AvroInJson, AvroSet, holds_avro, is_json_avro, load_directory, load_file,
    may_hold_avro, scan_digests, scan_namespace, scan_type_names,
};
pub use readability::AvroEncoding;
pub use rules::violation::{AvroNode, limit_exceeded};
