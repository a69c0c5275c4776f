//! The inputs as specified by the user. Start at [`Inputs`], which lists the [`Source`]s.

mod locator;
mod buf_input;
mod argument;
mod input_type;
mod inputs;
mod load_options;
mod names;

pub use argument::Source;
pub use input_type::{InputType, is_input_name};
pub use inputs::Inputs;
pub use load_options::{Extent, LoadOptions, RuleLookup};
pub use locator::{Locator, Topic, is_name};
pub use names::NameResolver;
