//! Parses validation rules from a declaration's options.
//!
//! Parsing is infallible. Malformed rules are kept as text, so that changes to them are still
//! detected.
//!
//! The entry point is [`FieldRules::read`] in `field`. `typed` handles type-specific rules, and
//! `message` handles rules on messages and oneofs.

mod typed;
mod message;
mod field;

pub use field::{FieldPart, FieldRules, ValueRules};
pub use message::{FieldGroup, MessageRules};
pub use typed::defined_values;
