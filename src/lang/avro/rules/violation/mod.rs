//! Turns read problems and diff changes into violations. Start at [`AvroCollector`].
//!
//! `problems` maps each kind of read problem to a rule. `collector` attaches the changes that
//! caused each violation, `generated_code` finds those that alter a getter or class, and `leftovers`
//! classifies the remaining changes. `switch_message` has the messages for a field that switched to another type,
//! and `switches` finds those fields.

mod problems;
mod switch_message;
mod switches;
mod node;
mod unneeded_defaults;
mod displaced_fields;
mod moves;
mod generated_code;
mod leftovers;
mod collector;

pub use collector::AvroCollector;
pub use node::{AvroNode, limit_exceeded};
