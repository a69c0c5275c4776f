//! Avro schemas: can values written with one schema be read with another, as Pulsar's registry decides it?
//!
//! The rules were measured on Avro for Java, which Pulsar uses. In this module, "contract" means the description of these
//! rules, not the contract for Protobuf.

mod json;
mod schema;
mod equality;
mod defaults;
mod parse;
mod resolve;
pub mod rules;

pub use json::ParseError;
pub use parse::AvroNames;
pub use resolve::{AvroEncoding, Problem, compare};
pub use schema::AvroSchema;
