//! What to read, as the user wrote it. Start at [`Inputs`], whose schemas are [`Source`]s.

mod locator;
mod buf_input;
mod argument;
mod input_type;
mod inputs;
mod demand;

pub use argument::{GitPath, Revision, Source};
pub use demand::{Demand, Extent, RuleLookup, UnionFiles};
pub use input_type::InputType;
pub use inputs::Inputs;
pub use locator::{Locator, Topic, is_name};
