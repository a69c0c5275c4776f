//! The inputs as specified by the user. Start at [`Inputs`], which lists the [`Source`]s.

mod buf_input;
mod source;
mod history_pattern;
mod json_schema_pattern;
mod input_type;
mod inputs;
mod load_options;
mod names;

pub use history_pattern::{HistoryPattern, PatternMatch};
pub use input_type::{InputType, input_stem, is_input_name, is_set_name};
pub use inputs::{FILE_TYPES, Inputs};
pub use json_schema_pattern::JsonSchemaPattern;
pub use load_options::{Extent, LoadOptions, RuleLookup};
pub use names::NameResolver;
pub use source::{Source, place_of};
