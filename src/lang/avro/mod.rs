//! Compares two versions of an Avro schema: what differs, and whether values that were written with
//! one can be read with the other.
//!
//! An [`AvroDocument`] has the texts of one version, which `parse` turns into a `schema`.
//! [`compare`] then takes these steps:
//!
//! 1. `matching` decides which types and fields are versions of each other.
//! 2. `diff` lists all that differs between them.
//! 3. `resolve` finds out, for each direction, what a reader does not get as it was written.
//! 4. `violation` gives those problems to their [`rules`], with the changes that cause them, and
//!    then reports the other changes.
//!
//! A version can have many schemas. `load` reads their files, `pairing` decides which types are
//! versions of each other, and `engine` compares those that changed.
//!
//! `example` builds a value that shows a problem, and `fix` adds missing defaults.
//!
//! `compatibility` is another check of Avro's, which Confluent's registry uses.
//!
//! The behavior was measured on Avro for Java, which Pulsar uses. In this module, "the contract"
//! means its description in `docs/contributing/avro-contract.md`, not the contract for Protobuf.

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
    AvroCache, AvroSet, is_avro, load_directory, load_file, scan_namespace, scan_type_names,
};
pub use parse::{
    AvroForm, AvroHeader, AvroImport, AvroMessage, AvroNames, AvroOutline, AvroProtocol, AvroShape,
    starts_like_idl,
};
pub use resolve::AvroEncoding;
pub use schema::{AvroSchema, InvalidPart, InvalidPartKind};
pub use violation::{AvroNode, limit_exceeded};
