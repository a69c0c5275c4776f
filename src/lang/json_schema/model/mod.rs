//! What a schema means, whatever its draft.
//!
//! A schema is a [`Graph`] of constraints on a JSON [`Value`]. There are fewer kinds of constraints than keywords, so the
//! validator and the search need no rule for each keyword.

mod decimal;
mod value;
mod format;
mod graph;
mod outline;
mod identity;

pub use decimal::Decimal;
pub use format::Format;
pub use graph::{Bound, Graph, Id, MAX_SIZE, Measure, Node, Obstacle, Test};
pub use identity::{Identities, Interner};
pub use outline::{Outline, Reach};
pub use value::{Kind, Kinds, Member, Name, Value};
