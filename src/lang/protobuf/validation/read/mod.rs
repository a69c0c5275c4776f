//! Reads the rules in the options of a declaration.
//!
//! Nothing here fails. What cannot be read is kept as text, so that it is still noticed if it
//! changes.
//!
//! Start at [`FieldRules::read`] in `field`. `typed` knows the rules for each type, and `message`
//! those of messages and oneofs.

mod typed;
mod message;
mod field;

pub use field::{FieldPart, FieldRules, ValueRules};
pub use message::{FieldGroup, MessageRules};
pub use typed::defined_values;
