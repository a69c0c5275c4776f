//! Compares two versions of an Avro schema to find their differences and check whether each can
//! read the other's data.
//!
//! An [`AvroDocument`] holds the sources of one version, which `parse` turns into a `schema`.
//! [`compare`] then runs these stages:
//!
//! 1. `matching` pairs each type and field with its counterpart.
//! 2. `diff` lists every difference.
//! 3. `resolve` finds values that are not read back as written, in each direction.
//! 4. `violation` maps those problems and the changes behind them to [`rules`], then reports the
//!    remaining changes.
//!
//! A version can contain many schemas. `load` reads their files, `pairing` matches types across
//! versions, and `engine` compares the types that changed.
//!
//! `example` builds values that demonstrate a problem, and `fix` adds missing defaults.
//!
//! `compatibility` implements a separate Avro check, used by Confluent's registry.
//!
//! The behavior was measured against Avro for Java, which Pulsar uses. In this module, "the
//! contract" means `docs/contributing/avro-contract.md`, not the Protobuf contract.

mod error;
mod json;
mod schema;
mod parse;
mod document;
mod budget;
mod stack;
mod matching;
mod diff;
mod resolve;
mod example;
mod fix;
mod compatibility;
pub mod rules;
mod violation;
mod compare;
mod load;
mod pairing;
mod engine;

#[cfg(any(test, fuzzing))]
pub use compare::{AvroRequest, compare};
pub use compatibility::{Incompatibility, IncompatibilityKind, incompatibilities};
pub use document::{AvroDocument, AvroFile, AvroRoot};
pub use engine::{AvroEngine, AvroPlan, TopLevelSchema};
pub use error::ParseError;
#[cfg(feature = "cli")]
pub use fix::objection;
pub use load::{
    AvroCache, AvroSet, is_avro, load_directory, load_file, scan_digests, scan_namespace,
    scan_type_names,
};
pub use parse::{
    AvroForm, AvroHeader, AvroImport, AvroMessage, AvroNames, AvroOutline, AvroProtocol, AvroShape,
    starts_like_idl,
};
pub use resolve::AvroEncoding;
pub use schema::{AvroSchema, InvalidPart, InvalidPartKind};
pub use violation::{AvroNode, limit_exceeded};
