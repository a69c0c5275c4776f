//! Decides whether values that were written with one Avro schema can be read with another, in the
//! same way as Pulsar's registry.
//!
//! [`AvroSchema::parse_all`] parses a schema, [`compare`] lists the problems between two schemas,
//! and [`rules`] puts those into words.
//!
//! The behavior was measured on Avro for Java, which Pulsar uses. In this module, "the contract"
//! means its description in `docs/contributing/avro-contract.md`, not the contract for Protobuf.

mod error;
mod json;
mod schema;
mod equality;
mod defaults;
mod parse;
mod document;
mod resolve;
pub mod rules;

pub use document::{AvroDocument, AvroFile};
pub use error::ParseError;
pub use parse::AvroNames;
pub use resolve::{AvroEncoding, Problem, compare};
pub use schema::AvroSchema;
