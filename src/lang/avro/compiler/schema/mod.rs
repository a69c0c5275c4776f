//! The parsed form of an Avro schema, and static checks on it.
//!
//! Start at [`AvroSchema`], in `types`.
//!
//! | module | purpose |
//! |---|---|
//! | `types` | the schema, its types and their fields |
//! | `equality` | structural type comparison |
//! | `defaults` | default value validation |
//! | `validity` | names and defaults that some registries reject |
//! | `extract` | extraction of a type into a standalone schema |
//! | `write` | JSON serialization |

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
