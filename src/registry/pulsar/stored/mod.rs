//! Schemas stored in Pulsar's registry, parsed the way the broker parses them (contract, section
//! 7).
//!
//! Start with [`StoredSchema`], which is one version of a topic's schema, of any [`SchemaType`].
//! For Protobuf, `native` reconstructs declarations from the stored data: a JSON `envelope`
//! containing a base64-encoded descriptor set.

mod schema_type;
pub mod envelope;
mod key_value;
mod unreadable;
mod native;
mod stored_schema;

pub use key_value::KeyValue;
pub use schema_type::SchemaType;
pub use stored_schema::{SchemaPart, StoredSchema, Wrapper};
pub use unreadable::Unreadable;
