//! Compiles Avro's JSON and IDL to a `schema`, as Avro for Java does. Start at `parse`.
//!
//! See the [specification](https://avro.apache.org/docs/1.12.0/specification/).

pub mod error;
pub mod json;
pub mod schema;
pub mod parse;
