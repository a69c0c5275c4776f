//! Checks whether data written with one schema version can be read with the other.
//!
//! The checks follow the Protobuf specification for binary and JSON, and visit only declarations
//! listed in the diff. Readers identify fields by number, so fields are paired by number even if
//! they are otherwise unrelated.
//!
//! `fields` applies the rules to two fields, and `messages` to two messages. If a field's type was
//! switched, `switches` compares the two types structurally. `audience` accounts for RPC and HTTP
//! clients. Start with `reader`, which ties everything together.
//!
//! The Pulsar broker has its own traversal order and limits. [`pip246`](crate::pip246) implements
//! that traversal with the same rules.

mod fields;
mod audience;
mod messages;
mod switches;
mod reader;

pub use audience::Audience;
pub use fields::compare_fields;
pub use reader::violations;
pub use switches::{InnerViolations, TypeUser};
