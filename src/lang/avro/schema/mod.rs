//! The parsed form of an Avro schema, and what can be said about it without reading any data.
//!
//! Start at [`AvroSchema`], in `types`.
//!
//! | file | job |
//! |---|---|
//! | `types` | the schema, its types and their fields |
//! | `equality` | whether two types are the same |
//! | `defaults` | whether a default value fits its type |
//! | `validity` | the names and defaults that not every registry takes |
//! | `extract` | makes one of the types a schema of its own |
//! | `write` | writes types as JSON |

mod types;
mod equality;
mod defaults;
mod validity;
mod extract;
mod unresolved;
mod write;

pub(super) use defaults::{DefaultChecker, DefaultCriterion};
pub(super) use equality::TypeRelation;
pub use types::AvroSchema;
pub(super) use types::{
    AvroDeclaration, AvroField, AvroKind, AvroType, DeclaredName, FieldOrder, Primitive, TypeId,
    namespace_of,
};
pub use validity::{InvalidPart, InvalidPartKind};
