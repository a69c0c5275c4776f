//! Compiles [Avro's JSON and IDL](https://avro.apache.org/docs/1.12.0/specification/) to a `schema`, as
//! Avro for Java does. Start at `parse`.

mod error;
mod schema;
mod parse;

pub use error::*;
pub use parse::*;
pub use schema::*;
