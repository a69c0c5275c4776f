//! Everything that knows Pulsar: the schemas that its registry stores, what it does with a new one, and what its broker logs.

pub mod base_64;
pub mod envelope;
mod schema_type;
mod stored_schema;
pub mod rules;
mod refusal;
pub mod line;
mod registry;

pub use refusal::Refusal;
pub use registry::{Action, Plan, Request, Step, compared, parts, protobuf};
pub use schema_type::SchemaType;
pub use stored_schema::{AvroFile, StoredSchema, Unreadable};
