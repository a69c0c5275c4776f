//! The parsed form of an Avro schema, and static checks on it.
//!
//! Start at [`AvroSchema`], in `types`.
//!
//! | module | purpose |
//! |---|---|
//! | `types` | the schema, its types and their fields |
//! | `describe` | types as findings show them |
//! | `equality` | structural type comparison |
//! | `defaults` | default value validation |
//! | `validity` | names and defaults that some registries reject |
//! | `extract` | extraction of a type into a standalone schema |
//! | `write` | JSON serialization |

mod types;
mod describe;
mod equality;
mod defaults;
mod validity;
mod extract;
mod unresolved;
mod write;

pub use defaults::{DefaultChecker, DefaultCriterion};
pub use equality::TypeRelation;
pub use types::{
    AvroDeclaration, AvroField, AvroKind, AvroSchema, AvroType, DeclaredName, FieldOrder,
    Primitive, TypeId, namespace_of,
};
pub use validity::{InvalidPart, InvalidPartKind};
