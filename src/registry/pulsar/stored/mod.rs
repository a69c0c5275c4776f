//! What Pulsar's registry stores, read as the broker reads it (contract, section 7).
//!
//! Start with [`StoredSchema`], which is one version of a topic's schema, of any [`SchemaType`].
//! For a Protobuf schema, `native` gets the declarations back from the stored data: a JSON
//! `envelope` with a descriptor set in `base_64`.

pub mod envelope;
mod schema_type;
mod key_value;
mod unreadable;
mod native;
mod stored_schema;

pub use key_value::KeyValue;
pub use schema_type::SchemaType;
pub use stored_schema::{SchemaPart, StoredSchema};
pub use unreadable::Unreadable;
